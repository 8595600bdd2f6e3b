// @module-tag shutdown
// @module-tag cli
// @module-tag needs/node

import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Lock } from "@conclave/client";
import { expect, onTestFinished, test } from "vitest";
import { commandToStart } from "./command-processes.ts";
import { type RunOptions, runCommand } from "./run.ts";
import { Watchdog } from "./watchdog.ts";

test("the watchdog keeps its deadline when the loss of the lock is reported late", async () => {
  const child = spawn("sleep", ["600"], { detached: true, stdio: "ignore" });
  onTestFinished(() => void child.kill("SIGKILL"));
  const starting = commandToStart({ isDetached: true, marker: "ETCD_LOCK_KEY=k", starter: null });
  const command = { ...starting, pid: child.pid! };
  using watchdog = new Watchdog(null, (error) => expect.fail(error.message));
  watchdog.watch(command, () => 100, 100);
  watchdog.watch(command, () => 0, 3_600_000);
  expect(await once(child, "exit")).toEqual([null, "SIGKILL"]);
});

test("a command is not started if the clock shows that the lock is already lost", async () => {
  const lost = new AbortController();
  const loss = new Error("expired");
  const remaining = (): number => {
    lost.abort(loss);
    return 0;
  };
  const hold = { lost: lost.signal, remaining } as Lock;
  // An attempt to start this command would end with 127.
  expect(await runCommand(["/no/such/program"], hold, {} as RunOptions)).toEqual({
    code: 76,
    loss: { reason: loss, outcome: "the command was not started" },
  });
});
