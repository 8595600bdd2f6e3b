// @module-tag console
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import type { ReadWaiter } from "../../member/requests/read-gate.ts";
import { ApplyTimes, GAP_MS } from "./apply-times.ts";

test("a follower's times are exact only once it has caught up after its start or a gap", () => {
  const clock = new VirtualClock();
  const reads: ReadWaiter[] = [];
  const raft = { leader: 2n };
  const consensus = {
    raft,
    isLeading: false,
    readLinearizable: (read: ReadWaiter) => reads.push(read),
  };
  let tick = () => {};
  const onTick = (callback: () => void) => {
    tick = callback;
  };
  const times = new ApplyTimes({ clock, consensus, onTick } as unknown as ConstructorParameters<
    typeof ApplyTimes
  >[0]);
  const isExactAfter = (ms: number): boolean => {
    clock.advance(ms);
    tick();
    return times.now().isExact;
  };
  expect(isExactAfter(100)).toBe(false);
  reads.pop()!.onReadable();
  expect([isExactAfter(GAP_MS), isExactAfter(GAP_MS), reads]).toEqual([true, true, []]);
  raft.leader = 0n;
  expect([isExactAfter(1_000), isExactAfter(GAP_MS)]).toEqual([true, false]);
  raft.leader = 3n;
  expect(isExactAfter(100)).toBe(false);
  reads.pop()!.onReadable();
  expect([times.now().isExact, isExactAfter(GAP_MS + 1)]).toEqual([true, false]);
});
