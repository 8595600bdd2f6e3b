// @module-tag kv
// @module-tag limits
// @module-tag needs/node

import { nextBelow, seededPrng, VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import { LONG_READ_LIMITS, type LongRead, LongReads } from "./long-reads.ts";

const TIMEOUTS_MS = [-1, 5, 50, 55, 400, Number.POSITIVE_INFINITY];

/** Reads block, resume each other, expire, are abandoned and submit further reads at random. */
function run(seed: number): void {
  const prng = seededPrng(seed);
  const below = (bound: number): number => nextBelow(prng, bound);
  const clock = new VirtualClock();
  const turns: (() => void)[] = [];
  const reads = new LongReads({
    limits: { ...LONG_READ_LIMITS, runningMax: 1 + below(4), gatheredBytesMax: 2_000 },
    clock,
    defer: (callback) => turns.push(callback),
    isReadable: () => true,
  });
  const connections = Array.from({ length: 1 + below(20) }, () => ({}));
  const open = new Set<LongRead>();
  const blocked: LongRead[] = [];
  let submitsLeft = 300;

  const act = (): void => {
    if (below(2) === 0) submit();
    else for (const read of blocked.splice(below(blocked.length + 1), 1)) reads.resume(read);
  };
  const end = (read: LongRead): void => {
    if (!open.delete(read)) throw new Error("a read has ended twice");
    act();
  };
  function submit(): void {
    if (submitsLeft === 0) return;
    submitsLeft -= 1;
    const deadlineMs = clock.nowMs() + TIMEOUTS_MS[below(TIMEOUTS_MS.length)]!;
    const abandonedMs = below(10) === 0 ? clock.nowMs() + below(30) : deadlineMs;
    let stepsLeft = 1 + below(20);
    const read = {
      connection: connections[below(connections.length)]!,
      deadlineMs,
      gatheredBytes: below(50),
      get isWanted() {
        return clock.nowMs() < abandonedMs;
      },
      step() {
        if (!open.has(read)) throw new Error("a read runs after its end");
        clock.advance(0.5);
        stepsLeft -= 1;
        read.gatheredBytes += below(50);
        if (stepsLeft === 0) end(read);
        if (stepsLeft === 0) return "done" as const;
        if (below(8) > 0) return "more" as const;
        blocked.push(read);
        return "blocked" as const;
      },
      restart() {
        read.gatheredBytes = 0;
      },
      releaseRevision() {},
      refuse: () => end(read),
    };
    open.add(read);
    reads.submit(read);
  }

  const closesAt = below(4) === 0 ? below(100) : -1;
  for (let turn = 0; turn < 10_000 && (submitsLeft > 0 || open.size > 0); turn += 1) {
    for (let count = below(8); count > 0; count -= 1) act();
    for (const callback of turns.splice(0)) callback();
    if (turn === closesAt) {
      submitsLeft = 0;
      reads.close();
    }
    if (reads.pending !== open.size) throw new Error(`seed ${seed} has lost count of its reads`);
  }
  expect({ seed, open: open.size, isFull: reads.isFull }).toEqual({ seed, open: 0, isFull: false });
}

test("every read ends exactly once, whatever happens within its callbacks", () => {
  for (let seed = 1; seed <= 100; seed += 1) run(seed);
});
