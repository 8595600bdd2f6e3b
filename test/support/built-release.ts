import { spawnSync } from "node:child_process";
import { existsSync, globSync } from "node:fs";
import { mkdir, mkdtemp, rename, rm } from "node:fs/promises";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { run } from "../../scripts/commands.ts";
import { packageManagerEnvironment } from "../../scripts/install.ts";
import { withLock } from "../../scripts/lock.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));

export const isInHistory = (commit: string): boolean =>
  spawnSync("git", ["cat-file", "-e", commit], { cwd: root, stdio: "ignore" }).status === 0;

/** Outside the checkout, so that all clones share it. `.ci/run` keeps third-party programs there too. */
const cache = join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "conclave-tests");

/** Where {@link builtRelease} keeps a release. */
export const releaseFolder = (commit: string): string =>
  join(cache, "releases", commit.slice(0, 7));

async function succeed(cwd: string, command: string, ...args: readonly string[]): Promise<void> {
  const options = { cwd, env: packageManagerEnvironment(), isQuiet: true };
  const { code, output } = await run(command, args, options);
  if (code !== 0) throw new Error(`${command} ${args.join(" ")} exited with ${code}: ${output}`);
}

/** Adds the SDK to a release that {@link builtRelease} has built. */
export function buildReleasedSdk(commit: string): Promise<void> {
  const folder = releaseFolder(commit);
  // The script is JavaScript up to 2.0.0.
  const script = globSync("scripts/build.{ts,mjs}", { cwd: folder });
  return succeed(folder, process.execPath, ...script, "client");
}

/** The CLI of a release, built as its users built it. The build is kept for other tests and later runs. */
export function builtRelease(commit: string): Promise<string> {
  return withLock(`release-${commit}`, () => buildRelease(commit));
}

async function buildRelease(commit: string): Promise<string> {
  const kept = releaseFolder(commit);
  const cli = join(kept, "packages/server/dist/cli.js");
  if (existsSync(cli)) return cli;
  await mkdir(dirname(kept), { recursive: true });
  const directory = await mkdtemp(`${kept}-`);
  try {
    await succeed(directory, "git", "clone", "--quiet", "--no-checkout", root, ".");
    await succeed(directory, "git", "checkout", "--quiet", commit);
    await succeed(directory, "npm", "start", "--", "--help");
    await rename(directory, kept).catch((error: unknown) => {
      if (!existsSync(cli)) throw error; // otherwise a concurrent test has built it
    });
    return cli;
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
