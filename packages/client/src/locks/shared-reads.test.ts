// @module-tag locks
// @module-tag needs/node

import { setImmediate } from "node:timers/promises";
import { VirtualClock } from "@conclave/base";
import { expect, test, vi } from "vitest";
import { ConclaveError } from "../errors/errors.ts";
import { SharedReads } from "./shared-reads.ts";

test.each([
  { why: "requests share a read, which an outage fails once", lateMs: 0, sinceMs: -1, count: 1 },
  { why: "a blocked process repeats a read, up to a limit", lateMs: 300, sinceMs: -1, count: 3 },
  { why: "a read from before a request is not used for it", lateMs: 0, sinceMs: 0, count: 2 },
])("$why", async ({ lateMs, sinceMs, count }) => {
  const time = new VirtualClock();
  const setTimer = (ms: number, callback: () => void) => time.setTimer(ms + lateMs, callback);
  const reads = new SharedReads({ runtime: { clock: { nowMs: () => time.nowMs(), setTimer } } });
  const timeout = new ConclaveError("TIMEOUT", "not-applied", "no response");
  const start = vi.fn(() => new Promise((_, reject) => setTimer(500, () => reject(timeout))));
  const results = Promise.allSettled([1, 2].map(() => reads.read("seat", sinceMs, start)));
  while (time.fireNext(10_000)) await setImmediate();
  expect(await results).toMatchObject([{ reason: timeout }, { reason: timeout }]);
  expect(start).toHaveBeenCalledTimes(count);
});
