// @module-tag tooling
// @module-tag needs/processes

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { pauseDescendants } from "./pauses.ts";

const isStopped = (pid: number) => /^State:\s+T/m.test(readFileSync(`/proc/${pid}/status`, "utf8"));

test.skipIf(process.platform !== "linux")(
  "pauses stop only descendants, and at their end resume only what they stopped",
  async () => {
    const script = "sleep 600 & a=$!; sleep 600 & echo $a $!; wait";
    const root = spawn("sh", ["-c", script], { detached: true });
    onTestFinished(() => void process.kill(-root.pid!, "SIGKILL"));
    const [line] = await once(root.stdout, "data");
    const [running = 0, stoppedByTest = 0] = String(line).split(" ").map(Number);
    process.kill(stoppedByTest, "SIGSTOP");

    const end = pauseDescendants(root.pid!, 600_000, 600_001);
    try {
      await expect.poll(() => isStopped(running), { timeout: 10_000 }).toBe(true);
      expect(isStopped(root.pid!)).toBe(false);
    } finally {
      await end();
    }
    expect([running, stoppedByTest].map(isStopped)).toEqual([false, true]);
  },
);
