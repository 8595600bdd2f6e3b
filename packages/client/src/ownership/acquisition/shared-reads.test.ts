// @module-tag locks
// @module-tag needs/node

import { setImmediate } from "node:timers/promises";
import { VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import { ConclaveError } from "../../support/errors/errors.ts";
import { BURST_MIN, SharedReads } from "./shared-reads.ts";

const DEFAULTS = { startsMs: [0, 0], sinceMs: -1, answersAtMs: Infinity, lateMs: 0 };

test.each([
  { why: "requests share a read", answersAtMs: 9, ends: ["read 9", "read 9"], count: 1 },
  {
    why: "a read from before a request is not used for it",
    sinceMs: 0,
    ends: ["TIMEOUT 500", "TIMEOUT 500"],
    count: 2,
  },
  {
    why: "a few requests get no more time in a blocked process",
    lateMs: 300,
    ends: ["TIMEOUT 800", "TIMEOUT 800"],
    count: 1,
  },
  {
    why: "a burst gets no more time in an outage",
    startsMs: Array(BURST_MIN).fill(0),
    ends: Array(BURST_MIN).fill("TIMEOUT 500"),
    count: 1,
  },
  {
    why: "a burst that blocks the process repeats its read, up to a limit",
    startsMs: Array(BURST_MIN).fill(0),
    lateMs: 300,
    ends: Array(BURST_MIN).fill("TIMEOUT 2400"),
    count: 3,
  },
  {
    why: "a request that joins late waits until its own deadline",
    startsMs: [0, 50, 400, 450],
    answersAtMs: 600,
    ends: ["TIMEOUT 500", "TIMEOUT 550", "read 600", "read 600"],
    count: 2,
  },
])("$why", async ({ ends, count, ...given }) => {
  const { startsMs, sinceMs, answersAtMs, lateMs } = { ...DEFAULTS, ...given };
  const time = new VirtualClock();
  const setTimer = (ms: number, callback: () => void) => time.setTimer(ms + lateMs, callback);
  const reads = new SharedReads({ runtime: { clock: { nowMs: () => time.nowMs(), setTimer } } });
  const seen = { ends: [] as string[], count: 0 };
  const start = (timeoutMs: number) =>
    new Promise((resolve, reject) => {
      seen.count += 1;
      const neededMs = answersAtMs - time.nowMs();
      if (neededMs < timeoutMs) setTimer(neededMs, () => resolve("read"));
      else setTimer(timeoutMs, () => reject(new ConclaveError("TIMEOUT", "not-applied", "")));
    });
  for (const ms of startsMs) {
    time.setTimer(ms, async () => {
      const period = { sinceMs, deadlineMs: ms + 500 };
      const result = await reads.read("seat", period, start).catch(({ code }) => code);
      seen.ends.push(`${result} ${time.nowMs()}`);
    });
  }
  while (time.fireNext(10_000)) await setImmediate();
  expect(seen).toEqual({ ends, count });
});
