// @module-tag leases
// @module-tag needs/node

import { LeaseExpiry } from "@conclave/state-machine";
import { expect, test } from "vitest";
import { CHECKPOINT_LEASES_MAX, LeaseCheckpointer } from "./lease-checkpointer.ts";

/** The checkpointer of a leader that is elected at time 0, with leases of these TTLs in seconds. */
function elected(...ttls: readonly (readonly [id: bigint, ttlSeconds: number])[]) {
  const expiry = new LeaseExpiry();
  for (const [id, ttlSeconds] of ttls) expiry.onLeaseGranted(id, ttlSeconds);
  expiry.promote(0, 0);
  return { expiry, checkpointer: new LeaseCheckpointer(expiry, true, 0, 1_000) };
}

test("a leader writes fewer than 60 checkpoints in a day, and none once every lease was renewed", () => {
  const { checkpointer } = elected([1n, 60]);
  const seconds = Array.from({ length: 86_400 }, (_, second) => second);
  const due = seconds.filter((second) => checkpointer.takeDue(second * 1_000));
  expect(due.slice(0, 7)).toEqual([0, 1, 2, 3, 4, 5, 7]);
  expect(due.length).toBeLessThan(60);
  checkpointer.onRenewed(1n);
  expect(checkpointer.takeDue(10 * 86_400_000)).toBe(false);
});

test("only the renewal of a checkpointed lease has to be logged, until it is in the log", () => {
  const { checkpointer } = elected([1n, 60], [2n, 60]);
  checkpointer.takeDue(0);
  expect(checkpointer.onRenewed(1n)).toBe(false);
  expect([...checkpointer.takeTimes(500)]).toEqual([[2n, 500]]);
  expect([checkpointer.onRenewed(2n), checkpointer.onRenewed(2n)]).toEqual([true, true]);
  checkpointer.forget(2n);
  expect(checkpointer.onRenewed(2n)).toBe(false);
});

test("beyond its limit, a checkpoint takes the next lease when an earlier one ends or is renewed", () => {
  const count = 3 * CHECKPOINT_LEASES_MAX;
  const { expiry, checkpointer } = elected();
  // The lower the id, the earlier the deadline. They are granted in another order.
  for (let at = 0; at < count; at += 1) {
    const id = (at * 7) % count;
    expiry.onLeaseGranted(BigInt(id), 60 + id);
  }
  expiry.promote(0, 0);
  const idsAt = (nowMs: number): number[] => {
    expect(checkpointer.takeDue(nowMs)).toBe(true);
    return [...checkpointer.takeTimes(nowMs).keys()].map(Number);
  };
  const idsFrom = (first: number): number[] =>
    Array.from({ length: CHECKPOINT_LEASES_MAX }, (_, at) => first + at);
  expect(idsAt(1)).toEqual(idsFrom(0));
  expiry.onLeaseRevoked(0n);
  checkpointer.forget(0n);
  expiry.renew(1n, 2);
  checkpointer.onRenewed(1n);
  expiry.onLeaseGranted(-1n, 5);
  expect(idsAt(2_000)).toEqual(idsFrom(2));
});
