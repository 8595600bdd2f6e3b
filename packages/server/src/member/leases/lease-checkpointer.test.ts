// @module-tag leases
// @module-tag needs/node

import { expect, test } from "vitest";
import { CHECKPOINT_LEASES_MAX, LeaseCheckpointer } from "./lease-checkpointer.ts";

const EXPIRY = { usedMs: (_id: bigint, nowMs: number): number => nowMs };

test("a leader writes fewer than 60 checkpoints in a day, and none once every lease was renewed", () => {
  const checkpointer = new LeaseCheckpointer(EXPIRY, [1n], 0, 1_000);
  const seconds = Array.from({ length: 86_400 }, (_, second) => second);
  const due = seconds.filter((second) => checkpointer.takeDue(second * 1_000));
  expect(due.slice(0, 7)).toEqual([0, 1, 2, 3, 4, 5, 7]);
  expect(due.length).toBeLessThan(60);
  checkpointer.onRenewed(1n);
  expect(checkpointer.takeDue(10 * 86_400_000)).toBe(false);
});

test("only the renewal of a checkpointed lease has to be logged, until it is in the log", () => {
  const checkpointer = new LeaseCheckpointer(EXPIRY, [1n, 2n], 0, 1_000);
  expect(checkpointer.onRenewed(1n)).toBe(false);
  expect([...checkpointer.takeTimes(500)]).toEqual([[2n, 500]]);
  expect([checkpointer.onRenewed(2n), checkpointer.onRenewed(2n)]).toEqual([true, true]);
  checkpointer.forget(2n);
  expect(checkpointer.onRenewed(2n)).toBe(false);
});

test("beyond its limit, a checkpoint takes the next lease when an earlier one ends", () => {
  const leases = Array.from({ length: CHECKPOINT_LEASES_MAX + 1 }, (_, at) => BigInt(at));
  const last = BigInt(CHECKPOINT_LEASES_MAX);
  const checkpointer = new LeaseCheckpointer(EXPIRY, leases, 0, 1_000);
  expect(checkpointer.takeTimes(1).has(last)).toBe(false);
  checkpointer.forget(0n);
  expect(checkpointer.takeTimes(2).has(last)).toBe(true);
});
