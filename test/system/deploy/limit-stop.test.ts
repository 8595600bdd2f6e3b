import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { expect, test } from "vitest";
import { DEPLOY } from "./image.ts";

function start(seconds: number, script: string) {
  const args = [`${seconds}`, "sh", "-c", script];
  return spawn(join(DEPLOY, "chart/scripts/limit-stop"), args, { stdio: "pipe" });
}

test("a member's exit code is passed on", async () => {
  expect(await once(start(1, "exit 7"), "close")).toEqual([7, null]);
});

test.each([
  ["that handles SIGTERM ends with its own code", 3_600, "trap 'exit 7' TERM", 7],
  ["that hangs at SIGTERM is killed", 1, "trap '' TERM", 137],
])("a member %s", async (_, seconds, trap, code) => {
  const child = start(seconds, `${trap}; echo ready; while :; do sleep 0.1; done`);
  await once(child.stdout, "data");
  child.kill("SIGTERM");
  expect(await once(child, "close")).toEqual([code, null]);
});
