// @module-tag console
// @module-tag needs/node

import { expect, test } from "vitest";
import { viewedMachine } from "../../testing/viewed-machine.ts";
import { ApplyTimes, GAP_MS } from "./apply-times.ts";

test("a follower's times are exact only once it has caught up after its start or a gap", () => {
  const { view, raft, reads, tickAfter } = viewedMachine({});
  const times = new ApplyTimes(view, view.beginReport("history"));
  const isExactAfter = (ms: number): boolean => {
    tickAfter(ms);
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
