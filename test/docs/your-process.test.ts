// @module-tag docs
// @module-tag needs/processes
// @module-tag ci

import { join } from "node:path";
import { expect, test } from "vitest";
import { ProcessCluster } from "../support/process-cluster.ts";
import { runCommand } from "../support/run-command.ts";
import { conclaveServer, missingOf } from "../support/tools.ts";

const TIMEOUT_MS = 120_000;
const missing = missingOf([conclaveServer]);

test.skipIf(missing !== "")(
  `the SDK changes its process only at the times that your-process.md gives${missing}`,
  async () => {
    await using cluster = await ProcessCluster.start({ members: 1 });
    const args = [join(import.meta.dirname, "your-process.mjs"), ...cluster.endpoints];
    const { code, stdout, stderr } = await runCommand(process.execPath, args, {
      timeoutMs: TIMEOUT_MS,
    });
    expect(stdout.split(/ ?\n/), stderr).toEqual([
      "keys and a registration:",
      "standby thread",
      "acquire:",
      "acquire, lost read: hook",
      "released:",
      "request:",
      "request, signal read: hook",
      "transact:",
      "once: hook",
      "scheduled run: hook",
      "idle schedule:",
      "queue job: hook",
      "idle queue worker: hook",
      "after the callbacks:",
      "lead:",
      "lead, until: hook",
      "shard: hook",
      "shard, until: hook",
      "worker without shards: hook",
      "after the holds:",
      "keepalive:",
      "closeOnSignals: listeners",
      "shutdown: listeners,exit",
      "",
    ]);
    expect(code).toBe(0);
  },
  2 * TIMEOUT_MS,
);
