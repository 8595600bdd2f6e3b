// @module-tag consensus
// @module-tag needs/node

import { byteStringOf } from "@conclave/base";
import type { Entry } from "@conclave/raft";
import { CommandBatch, CommandKind } from "@conclave/state-machine";
import { LeaseRevokeRequest } from "@conclave/wire";
import { expect, test } from "vitest";
import { PendingRevocations } from "./pending-revocations.ts";

/** An entry with a put, a malformed revocation, and a user's revocation of each lease. */
function revoking(index: number, ...leases: bigint[]): Entry {
  const batch = new CommandBatch(1_000);
  batch.append(CommandKind.PUT, 1, 1, LeaseRevokeRequest.encode({ ID: 9n }));
  batch.append(CommandKind.LEASE_REVOKE, 1, 1, Uint8Array.of(0xff));
  const user = byteStringOf(Buffer.from("ann"));
  for (const ID of leases) {
    batch.append(CommandKind.LEASE_REVOKE, 1, 1, LeaseRevokeRequest.encode({ ID }), user);
  }
  return { kind: "command", index, term: 1, data: batch.take() };
}

test("a revocation is pending from its commit until its last entry is applied", () => {
  const revocations = new PendingRevocations();
  const log = [revoking(11, 1n, 2n), revoking(12, 1n), revoking(13), revoking(14, 3n)];
  const pendingIn = (unapplied: Entry[]) =>
    [1n, 2n, 3n, 9n].filter((id) => revocations.has(id, unapplied));
  expect(pendingIn(log.slice(0, 1))).toEqual([1n, 2n]);
  expect(pendingIn(log.slice(0, 3))).toEqual([1n, 2n]);
  expect(pendingIn(log.slice(1))).toEqual([1n, 3n]);
  expect(pendingIn(log.slice(2))).toEqual([3n]);
  expect(pendingIn([])).toEqual([]);
  expect(pendingIn([revoking(20, 2n)])).toEqual([2n]);
});
