/**
 * Leases that are never renewed, and that keep a record for a time. A restart or a leader change can reset such a lease to its full TTL,
 * so clients also revoke it by the wall clock. Both events begin a new Raft term: until then the server's time is exact, and a client
 * that finds the lease overdue has a wrong clock.
 */
import { Lease } from "@conclave/wire";
import { hasCode } from "../../support/errors/errors.ts";
import { isKind } from "../../support/runtime/retry.ts";
import { drawLeaseId, type Runtime } from "../../support/runtime/runtime.ts";
import type { Transport } from "../transport/transport.ts";
import { isFull } from "./full-store.ts";
import type { Leases } from "./leases.ts";

/** What these functions use of a client. */
interface LeaseContext {
  readonly leases: Leases;
  readonly runtime: Runtime;
  readonly transport: Transport;
}

export interface KeptLease {
  readonly leaseId: bigint;
  readonly ttlMs: number;
  /** The Raft term of the grant. */
  readonly term: number;
}

/** @returns null at the user's lease limit, or in a full store. The work is done by then, so the caller stores its record without a lease. */
export async function grantKeptLease(
  { transport, runtime }: LeaseContext,
  ttlMs: number,
): Promise<KeptLease | null> {
  const request = { TTL: Math.ceil(ttlMs / 1_000), ID: drawLeaseId(runtime.prng) };
  try {
    const { ID, TTL, header } = await transport.call(Lease.LeaseGrant, request, "once", {});
    return { leaseId: ID, ttlMs: TTL * 1_000, term: Number(header?.raftTerm) };
  } catch (error) {
    if (hasCode(error, "FAILED_PRECONDITION") || isFull(error)) return null;
    throw error;
  }
}

/** @returns the granted TTL and the current term; null if the lease does not exist */
export async function readKeptLease(
  { transport }: LeaseContext,
  leaseId: bigint,
  signal: AbortSignal,
): Promise<KeptLease | null> {
  const answer = await transport.call(Lease.LeaseTimeToLive, { ID: leaseId }, "read", { signal });
  if (answer.TTL < 0) return null;
  return { leaseId, ttlMs: answer.grantedTTL * 1_000, term: Number(answer.header?.raftTerm) };
}

/** Succeeds if the lease has already ended. */
export async function revokeKeptLease(
  { leases }: LeaseContext,
  leaseId: bigint,
  signal: AbortSignal,
): Promise<void> {
  await leases.revoke(leaseId, { signal }).catch((error: unknown) => {
    if (!isKind(error, "lost")) throw error;
  });
}
