/**
 * Records the parts of a built checkout. The recorder's imports from `packages/` resolve to the
 * checkout, so it runs that commit's code.
 */

import { rmSync } from "node:fs";
import { isAbsolute, join, relative } from "node:path";
import type { Plugin } from "esbuild";
import { build } from "esbuild";
import { CommandFailed, root, run } from "../../../../scripts/commands.ts";
import { recordFencing, recordRedlockAdapter, recordSdk } from "./sdk.ts";

export const PARTS = ["alone", "cluster", "backups", "offered", "sdk", "redlock", "fencing"];

/** @param target the folder for the files */
export async function recordParts(checkout: string, target: string, parts: readonly string[]) {
  if (parts.includes("sdk")) await recordSdk(checkout, target);
  if (parts.includes("redlock")) await recordRedlockAdapter(checkout, target);
  if (parts.includes("fencing")) await recordFencing(checkout, target);

  // At the same depth as test/support, because its modules load files by relative path.
  const program = join(root, `test/dist/record-${process.pid}.mjs`);
  try {
    await build({
      entryPoints: [join(root, "test/compat/golden/recorder/main.ts")],
      outfile: program,
      bundle: true,
      platform: "node",
      format: "esm",
      target: "node26",
      conditions: ["conclave-source"],
      plugins: [noThreads, packagesOf(checkout)],
      sourcemap: "inline",
    });
    const args = ["--enable-source-maps", program, checkout, target, ...parts];
    const { code } = await run(process.execPath, args);
    if (code !== 0) throw new CommandFailed("the recorder failed; nothing was added to the index");
  } finally {
    rmSync(program, { force: true });
  }
}

const packagesOf = (checkout: string): Plugin => ({
  name: "packages-of-checkout",
  setup({ onResolve, resolve }) {
    onResolve({ filter: /./ }, async ({ path, pluginData, ...args }) => {
      if (pluginData === "asked" || args.kind === "entry-point") return undefined;
      const found = await resolve(path, { ...args, pluginData: "asked" });
      if (found.errors.length > 0 || !isAbsolute(found.path)) return found;
      // Installed packages stay external, because some load files relative to their code.
      if (found.path.includes("/node_modules/")) return { path: found.path, external: true };
      const place = relative(root, found.path);
      return place.startsWith("packages/") ? { path: join(checkout, place) } : found;
    });
  },
});

/**
 * The recorded servers run as separate processes, so the recorder needs no worker scripts or
 * console page.
 */
const noThreads: Plugin = {
  name: "no-threads",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /\?(script|page)$/ }, ({ path }) => ({ path, namespace: "thread" }));
    onLoad({ filter: /./, namespace: "thread" }, () => ({
      contents: "export default ''; export const script = '', style = '';",
    }));
  },
};
