// @module-tag leases
// @module-tag needs/node

import { expect, test } from "vitest";
import { decodeLeaseExpire } from "./command.ts";
import {
  encodeLeaseCheckpoint,
  LeaseCheckpoints,
  leaseCheckpointOf,
  RENEWED,
} from "./lease-checkpoints.ts";

const LEASE = 7n;

/** A member that has applied the first entry of term 2, at index 10. */
function inTerm2() {
  const checkpoints = new LeaseCheckpoints();
  checkpoints.onLoaded(9, 1);
  checkpoints.onEntry(10, 2);
  const record = (index: number, ms: number): void =>
    checkpoints.record({ index, usedMs: new Map([[LEASE, ms]]) }, () => true);
  const inheritedIn = (term: number): number => {
    checkpoints.onEntry(10 * term, term);
    return checkpoints.inheritedMs(LEASE);
  };
  return { checkpoints, record, inheritedIn };
}

test("a checkpoint is stored as an expiry of term 0, which every release ignores", () => {
  const checkpoint = { index: 300, usedMs: new Map([[-2n, 4_500]]) };
  const bytes = encodeLeaseCheckpoint(checkpoint);
  expect(Buffer.from(bytes).toString("hex")).toBe(
    "0000000000000000000000000000012cfffffffffffffffe0000000000001194",
  );
  expect(leaseCheckpointOf(decodeLeaseExpire(bytes))).toEqual(checkpoint);
  expect(leaseCheckpointOf({ term: 1, leases: [1n, 2n, 3n] })).toBeNull();
});

test("the next term inherits the latest checkpoint, even if terms were skipped", () => {
  const { record, inheritedIn } = inTerm2();
  record(10, 1_000);
  record(11, 2_000);
  expect(inheritedIn(5)).toBe(2_000);
});

test("a term without a checkpoint passes nothing on, because its leader may have renewed the lease", () => {
  const { record, inheritedIn } = inTerm2();
  record(10, 1_000);
  expect([inheritedIn(3), inheritedIn(4)]).toEqual([1_000, 0]);
});

test("a renewal withdraws the checkpoints of its term, in any order", () => {
  const { record, inheritedIn } = inTerm2();
  record(10, 1_000);
  record(11, RENEWED);
  record(11, 2_000);
  expect(inheritedIn(3)).toBe(0);
});

test("a checkpoint is ignored if it was measured in an earlier term", () => {
  const { record, inheritedIn } = inTerm2();
  record(9, 1_000);
  expect(inheritedIn(3)).toBe(0);
});

test("a checkpoint is ignored if it was measured before the member's snapshot", () => {
  const { checkpoints, record, inheritedIn } = inTerm2();
  record(10, 1_000);
  checkpoints.onLoaded(15, 2);
  record(14, 2_000);
  expect(inheritedIn(3)).toBe(0);
});

test("a lease that reuses an id does not inherit the time of the previous one", () => {
  const { checkpoints, record, inheritedIn } = inTerm2();
  record(10, 1_000);
  checkpoints.onRevoked(LEASE);
  checkpoints.onGranted(LEASE);
  record(11, 2_000);
  expect(inheritedIn(3)).toBe(0);
});
