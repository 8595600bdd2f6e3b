// @ts-check
/**
 * `node test/compat/golden/record.mjs CHECKOUT [alone] [cluster] [backups] [offered] [declarations] [sdk] [nestjs] [redlock]`: records a commit's data, messages and interfaces in
 * `test/compat/golden/releases/COMMIT`, where the tests in this folder find them. By default it records all seven parts.
 *
 * Record each release, and each commit that adds a stored format or a permanent interface:
 *
 *     git worktree add ../release COMMIT
 *     cd ../release && npm run build && cd -
 *     node test/compat/golden/record.mjs ../release
 *     git worktree remove --force ../release
 *
 * The recorder's imports from `packages/` resolve to the checkout, so it runs that commit's code.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync } from "node:fs";
import { isAbsolute, join, relative, resolve } from "node:path";
import { build } from "esbuild";
import { root, run } from "../../../scripts/commands.mjs";
import { recordDeclarations } from "./recorder/declarations.mjs";
import { recordNestAdapter, recordRedlockAdapter, recordSdk } from "./recorder/sdk.mjs";

const [checkoutPath = root, ...named] = process.argv.slice(2);
const parts =
  named.length > 0
    ? named
    : ["alone", "cluster", "backups", "offered", "declarations", "sdk", "nestjs", "redlock"];
const checkout = resolve(checkoutPath);
const head = execFileSync("git", ["rev-parse", "--short=7", "HEAD"], { cwd: checkout });
const target = join(root, "test/compat/golden/releases", head.toString().trim());
mkdirSync(target, { recursive: true });
if (parts.includes("declarations")) recordDeclarations(checkout, target);
if (parts.includes("sdk")) await recordSdk(checkout, target);
if (parts.includes("nestjs")) await recordNestAdapter(checkout, target);
if (parts.includes("redlock")) await recordRedlockAdapter(checkout, target);
// The other parts run the checkout's sources, which works only for recent commits.
if (parts.every((part) => part === "nestjs" || part === "redlock")) process.exit();

/** @type {import("esbuild").Plugin} */
const packagesOfCheckout = {
  name: "packages-of-checkout",
  setup({ onResolve, resolve: resolveFurther }) {
    onResolve({ filter: /./ }, async ({ path, pluginData, ...args }) => {
      if (pluginData === "asked" || args.kind === "entry-point") return undefined;
      const found = await resolveFurther(path, { ...args, pluginData: "asked" });
      if (found.errors.length > 0 || !isAbsolute(found.path)) return found;
      // Installed packages stay external, because some load files relative to their code.
      if (found.path.includes("/node_modules/")) return { path: found.path, external: true };
      const place = relative(root, found.path);
      return place.startsWith("packages/") ? { path: join(checkout, place) } : found;
    });
  },
};

/**
 * The recorded servers run as separate processes, so the recorder needs no worker scripts or console page.
 * @type {import("esbuild").Plugin}
 */
const noThreads = {
  name: "no-threads",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /\?(script|page)$/ }, ({ path }) => ({ path, namespace: "thread" }));
    onLoad({ filter: /./, namespace: "thread" }, () => ({
      contents: "export default ''; export const script = '', style = '';",
    }));
  },
};

// At the same depth as its source, because it loads files by relative path.
const program = join(root, `test/dist/record-${process.pid}.mjs`);
try {
  await build({
    entryPoints: [join(root, "test/compat/golden/recorder/main.ts")],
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
