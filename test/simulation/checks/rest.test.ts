// @module-tag tooling
// @module-tag needs/cpu

import { expect, test } from "vitest";
import { restIndex, type Standing } from "./rest.ts";

interface Position {
  readonly leader?: bigint;
  readonly last?: number;
  readonly committed?: number;
  readonly applied?: number;
}

/** It has everything up to 248, unless a test says otherwise. */
function member({ leader = 1n, last = 248, committed = 248, applied = 248 }: Position): Standing {
  const raft = { leader, lastIndex: last, commitIndex: committed };
  return { raft, machine: { appliedIndex: applied } };
}

test("members are settled when they have committed and applied the same log", () => {
  expect(restIndex([member({}), member({}), member({})])).toBe(248);
});

test("members are not settled while the leader has applied entries that the others have only stored (seed 436)", () => {
  const leader = member({ last: 249, committed: 249, applied: 249 });
  const follower = member({ last: 249 });
  expect(restIndex([follower, leader, follower])).toBeNull();
});

test("members are not settled while one has stored or committed more than it has applied", () => {
  expect(restIndex([member({}), member({ last: 249 })])).toBeNull();
  expect(restIndex([member({}), member({ last: 249, committed: 249 })])).toBeNull();
});

test("members are not settled while one is behind the others", () => {
  const behind = member({ last: 247, committed: 247, applied: 247 });
  expect(restIndex([member({}), behind])).toBeNull();
  expect(restIndex([behind, member({})])).toBeNull();
});

test("members are not settled while one is down or has no leader", () => {
  expect(restIndex([member({}), null])).toBeNull();
  expect(restIndex([null, member({})])).toBeNull();
  expect(restIndex([member({}), member({ leader: 0n })])).toBeNull();
  expect(restIndex([])).toBeNull();
});
