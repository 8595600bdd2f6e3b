// @ts-check
/**
 * `node test/golden/record.mjs CHECKOUT [alone] [cluster] [backups] [offered] [declarations] [sdk]`: records what a commit stores, says and offers into
 * `test/golden/releases/COMMIT`, where the tests of this folder find it. All six parts, or those named.
 *
 * Record a release, and each commit that writes a new format or offers something new that is to stay:
 *
 *     git worktree add ../release COMMIT
 *     cd ../release && npm run build && cd -
 *     node test/golden/record.mjs ../release
 *     git worktree remove --force ../release
 *
 * The recorder runs with the packages of the checkout in place of our own: what it imports from `packages/` is that commit's.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync } from "node:fs";
import { isAbsolute, join, relative, resolve } from "node:path";
import { build } from "esbuild";
import { root, run } from "../../scripts/commands.mjs";
import { recordDeclarations } from "./recorder/declarations.mjs";
import { recordSdk } from "./recorder/sdk.mjs";

const [checkoutPath = root, ...named] = process.argv.slice(2);
const parts =
  named.length > 0 ? named : ["alone", "cluster", "backups", "offered", "declarations", "sdk"];
const checkout = resolve(checkoutPath);
const head = execFileSync("git", ["rev-parse", "--short=7", "HEAD"], { cwd: checkout });
const target = join(root, "test/golden/releases", head.toString().trim());
mkdirSync(target, { recursive: true });
if (parts.includes("declarations")) recordDeclarations(checkout, target);
if (parts.includes("sdk")) await recordSdk(checkout, target);

/** @type {import("esbuild").Plugin} */
const packagesOfCheckout = {
  name: "packages-of-checkout",
  setup({ onResolve, resolve: resolveFurther }) {
    onResolve({ filter: /./ }, async ({ path, pluginData, ...args }) => {
      if (pluginData === "asked" || args.kind === "entry-point") return undefined;
      const found = await resolveFurther(path, { ...args, pluginData: "asked" });
      if (found.errors.length > 0 || !isAbsolute(found.path)) return found;
      // Installed packages stay where they are: some have files beside their code.
      if (found.path.includes("/node_modules/")) return { path: found.path, external: true };
      const place = relative(root, found.path);
      return place.startsWith("packages/") ? { path: join(checkout, place) } : found;
    });
  },
};

/** What is recorded runs in processes of its own; this one starts no threads and has an empty console page. @type {import("esbuild").Plugin} */
const noThreads = {
  name: "no-threads",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /\?(script|page)$/ }, ({ path }) => ({ path, namespace: "thread" }));
    onLoad({ filter: /./, namespace: "thread" }, () => ({
      contents: "export default ''; export const script = '', style = '';",
    }));
  },
};

// As deep in the project as its source: it looks for files beside it.
const program = join(root, `test/dist/record-${process.pid}.mjs`);
try {
  await build({
    entryPoints: [join(root, "test/golden/recorder/main.ts")],
    outfile: program,
    bundle: true,
    platform: "node",
    format: "esm",
    target: "node20.15",
    conditions: ["conclave-source"],
    plugins: [noThreads, packagesOfCheckout],
    sourcemap: "inline",
  });
  const args = ["--enable-source-maps", program, checkout, target, ...parts];
  const { code } = await run(process.execPath, args);
  process.exitCode = code;
} finally {
  rmSync(program, { force: true });
}
