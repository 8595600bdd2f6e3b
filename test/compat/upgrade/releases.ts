import { spawnSync } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished } from "vitest";
import { run } from "../../../scripts/commands.mjs";
import { packageManagerEnvironment } from "../../../scripts/install.mjs";
import { dataPlace } from "../../support/data-place.ts";
import { recordedOffers } from "../golden/releases.ts";

const root = fileURLToPath(new URL("../../..", import.meta.url));

const isHere = (commit: string): boolean =>
  spawnSync("git", ["cat-file", "-e", commit], { cwd: root, stdio: "ignore" }).status === 0;

export const RELEASES = recordedOffers().map(({ commit }) => ({
  commit,
  title: isHere(commit) ? commit : `${commit} (not in this clone's history)`,
}));

/** It is removed when the test ends. */
export async function temporaryDirectory(): Promise<string> {
  const directory = await mkdtemp(join(await dataPlace(), "upgrade-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return directory;
}

async function succeed(cwd: string, command: string, ...args: readonly string[]): Promise<void> {
  const options = { cwd, env: packageManagerEnvironment(), isQuiet: true };
  const { code, output } = await run(command, args, options);
  expect(code, output).toBe(0);
}

/** The CLI of a release, built as its users built it. */
export async function builtRelease(commit: string): Promise<string> {
  const directory = await temporaryDirectory();
  await succeed(directory, "git", "clone", "--quiet", "--no-checkout", root, ".");
  await succeed(directory, "git", "checkout", "--quiet", commit);
  await succeed(directory, "npm", "start", "--", "--help");
  return join(directory, "packages/server/dist/cli.js");
}
