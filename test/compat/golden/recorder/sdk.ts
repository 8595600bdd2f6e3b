/** Records the SDK of a release as one file that needs nothing but Node. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";
import type { BuildOptions } from "esbuild";
import { build } from "esbuild";

/**
 * @param checkout with its packages built
 * @param target the folder of the release
 */
export async function recordSdk(checkout: string, target: string) {
  const entryPoints = ["packages/client/dist/index.js"];
  writeFileSync(join(target, "sdk.cjs.gz"), await bundle(checkout, { entryPoints }));
}

/**
 * Records the Redlock adapter, as the baseline for the rates of a later one.
 * @param checkout with its packages built
 * @param target the folder of the release
 */
export async function recordRedlockAdapter(checkout: string, target: string) {
  const entryPoints = ["packages/client/dist/redlock.js"];
  writeFileSync(join(target, "redlock.cjs.gz"), await bundle(checkout, { entryPoints }));
}

/**
 * Records the schema for PostgreSQL, and the entry that presents fences to it.
 * @param checkout with its packages built
 * @param target the folder of the release
 */
export async function recordFencing(checkout: string, target: string) {
  const entry = join(checkout, "packages/client/dist/fencing.js");
  const { POSTGRES_FENCE_MIGRATION } = await import(pathToFileURL(entry).href);
  writeFileSync(join(target, "fencing.sql"), POSTGRES_FENCE_MIGRATION);
  writeFileSync(join(target, "fencing.cjs.gz"), await bundle(checkout, { entryPoints: [entry] }));
}

async function bundle(checkout: string, options: BuildOptions) {
  const { outputFiles } = await build({
    ...options,
    absWorkingDir: checkout,
    bundle: true,
    minify: true,
    keepNames: true,
    write: false,
    format: "cjs",
    platform: "node",
    target: "node26",
  });
  return gzipSync(outputFiles[0]?.text ?? "", { level: 9 });
}
