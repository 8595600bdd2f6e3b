// @ts-check
/** Records the SDK of a release as one file that needs nothing but Node. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";

/**
 * @param {string} checkout with its packages built
 * @param {string} target the folder of the release
 */
export async function recordSdk(checkout, target) {
  const { outputFiles } = await build({
    absWorkingDir: checkout,
    entryPoints: ["packages/client/dist/index.js"],
    bundle: true,
    minify: true,
    keepNames: true,
    write: false,
    format: "cjs",
    platform: "node",
    target: "node20.15",
  });
  writeFileSync(join(target, "sdk.cjs.gz"), gzipSync(outputFiles[0]?.text ?? "", { level: 9 }));
}
