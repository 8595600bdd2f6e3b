// @module-tag packaging
// @module-tag shutdown
// @module-tag needs/cores

import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { root } from "../../../scripts/commands.ts";
import { RunningCommand } from "../../support/run-command.ts";
import { succeed } from "./project.ts";

async function temporaryDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "conclave-clone-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return directory;
}

test("a checkout with the default settings of Git for Windows changes no byte", async () => {
  const checkOut = async (autocrlf: boolean): Promise<string> => {
    const directory = await temporaryDirectory();
    const git = ["git", "-c", `core.autocrlf=${autocrlf}`];
    await succeed(root, [...git, "checkout-index", "--all", `--prefix=${directory}/`]);
    return directory;
  };
  const [onLinux, onWindows] = [await checkOut(false), await checkOut(true)];
  const script = "examples/deploy/chart/templates/scripts.yaml";
  expect(await readFile(join(onWindows, script), "utf8")).not.toContain("\r");
  expect(await succeed(root, ["diff", "--recursive", "--brief", onLinux, onWindows])).toBe("");
});

test("SIGTERM to npm start stops the member before npm exits", async () => {
  const directory = await temporaryDirectory();
  const log = join(directory, "member.log");
  const anyPort = "http://127.0.0.1:0";
  await using npm = new RunningCommand("npm", [
    ...["start", "--prefix", root, "--ignore-scripts", "--"], // without another build
    ...["--data-dir", join(directory, "my data"), "--log-outputs", `stdout,${log}`],
    ...["--listen-client-urls", anyPort, "--listen-peer-urls", anyPort],
  ]);
  await npm.waitForOutput(/ready to serve clients/, 50_000);
  npm.kill("SIGTERM");
  expect(await npm.result()).toMatchObject({ code: 0 });
  expect(await readFile(log, "utf8")).toMatch(/stopping.*SIGTERM.*stopped/s);
});
