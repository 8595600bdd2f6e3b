import { createHash } from "node:crypto";
import type { StateMachine } from "@conclave/state-machine";

const LEASE_ID_MASK = 2n ** 63n - 1n;
/** A lease is still found after this many restores during its life. Count. */
const RESTORES_MAX = 8;

/**
 * The ID that a restore gives to a lease, so that its client cannot renew it. It depends only on
 * the previous ID, so a member can find the lease again. Restored states depend on this formula.
 */
export function restoredLeaseId(id: bigint): bigint {
  return createHash("sha256").update(`restored ${id}`).digest().readBigInt64BE() & LEASE_ID_MASK;
}

/** The present ID of a lease that had `id` before a restore. Otherwise `id`, whether or not it exists. */
export function presentLeaseId(machine: Pick<StateMachine, "lease">, id: bigint): bigint {
  let candidate = id;
  for (let restores = 0; machine.lease(candidate) === null; restores += 1) {
    if (restores === RESTORES_MAX) return id;
    candidate = restoredLeaseId(candidate);
  }
  return candidate;
}
