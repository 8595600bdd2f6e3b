// @module-tag packaging
// @module-tag needs/cores

import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { run } from "../../../scripts/commands.mjs";
import { packageManagerEnvironment } from "../../../scripts/install.mjs";
import { LOCKED, lockingProgram } from "./programs.ts";

const built = (name: string) =>
  new URL(`../../../packages/${name}/dist/index.js`, import.meta.url).href;
const command = fileURLToPath(new URL("../../../packages/server/dist/cli.js", import.meta.url));

/** The path of a Node version, which npx downloads once. Null if it is unavailable. */
async function nodeOf(major: number): Promise<string | null> {
  if (process.versions.node.startsWith(`${major}.`)) return process.execPath;
  const args = ["--yes", "--prefer-offline", `node@${major}`, "-p", "process.execPath"];
  const { code, output } = await run("npx", args, {
    env: packageManagerEnvironment(),
    isQuiet: true,
  });
  return code === 0 ? output.trim() : null;
}

test.for([20, 22, 24])(
  "Node %i can run a member, acquire a lock, and run the command",
  { timeout: 120_000 },
  async (major, { skip }) => {
    const node = await nodeOf(major);
    if (node === null) return skip(`npm could not install node@${major}`);
    const program = lockingProgram(built("client"), built("server"));
    const locking = await run(node, ["--input-type=module", "--eval", program], { isQuiet: true });
    expect(locking.output).toMatch(LOCKED);
    const versions = await run(node, [command, "version"], { isQuiet: true });
    expect(versions.output).toMatch(new RegExp(`^Node Version: v${major}\\.`, "m"));
  },
);
