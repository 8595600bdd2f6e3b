/**
 * Keys on a lease that nobody renews, so that they outlive their client: those of timed locks and
 * of the redlock adapter. An extension reattaches them to a new lease. They never return to a lease
 * that they have left, so it is safe to revoke that lease.
 */
import { Lease } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { type Comparison, compare } from "../../etcd/kv/compare.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { op } from "../../etcd/kv/op.ts";
import type { CallLimits } from "../../etcd/transport/transport.ts";
import { waitAtMost } from "../../lifecycle/lifecycle.ts";
import { durationMs } from "../../support/arguments/limits.ts";
import { hasCode } from "../../support/errors/errors.ts";
import { BACKGROUND_DELAY, isUncertain, retry } from "../../support/runtime/retry.ts";
import { drawLeaseId } from "../../support/runtime/runtime.ts";

/** Further leases that are tried. Count. */
const LEASE_RETRIES = 3;
const CLEANUP_WAIT_MS = 500;

/** A write that is applied only if all its conditions are true. Requires: they are false once it has been applied. */
export interface KeysWrite {
  readonly conditions: readonly Comparison[];
  readonly pairs: readonly Pick<KeyValue, "keyText" | "text">[];
  /** See {@link CallLimits.onUncertainRetry}. */
  readonly onUncertainRetry?: (() => void) | undefined;
}

/** Keys that were written to a new lease. */
export interface Written {
  readonly leaseId: bigint;
  readonly revision: number;
  /** The lease cannot expire before this time, on the client's clock. */
  readonly validUntilMs: number;
}

/** @returns the revision of the write; null if a condition was false */
export async function putOnLease(
  context: ClientContext,
  { conditions, pairs, onUncertainRetry }: KeysWrite,
  leaseId: bigint,
  limits: CallLimits,
): Promise<number | null> {
  const result = await context
    .txn()
    .if(...conditions)
    .then(...pairs.map(({ keyText, text }) => op.put(keyText, text, { leaseId })))
    .else(op.get(pairs[0]!.keyText)) // Finds an earlier attempt whose response was lost.
    .commitAs("idempotent", { ...limits, onUncertainRetry });
  if (result.succeeded) return result.revision;
  const [own] = result.results;
  return own?.leaseId === leaseId ? own.modRevision : null;
}

/**
 * Writes keys to a new lease of `ttlMs`, rounded up to whole seconds.
 * @param ifInDoubt what happens to the keys if the write fails with an unknown outcome
 * @returns null if a condition was false
 */
export async function putOnNewLease(
  context: ClientContext,
  writeFor: (leaseId: bigint, validUntilMs: number) => KeysWrite,
  ttlMs: number,
  limits: CallLimits,
  ifInDoubt: "delete" | "keep" = "delete",
): Promise<Written | null> {
  const leaseId = drawLeaseId(context.runtime.prng);
  const request = { ID: leaseId, TTL: Math.ceil(durationMs(Math.max(1, ttlMs), "ttl") / 1_000) };
  // The server starts the time between the request and the response, so only the former is safe.
  const sentAtMs = context.runtime.clock.nowMs();
  const granted = await context.transport.call(Lease.LeaseGrant, request, "idempotent", limits);
  const validUntilMs = sentAtMs + granted.TTL * 1_000;
  try {
    const revision = await putOnLease(context, writeFor(leaseId, validUntilMs), leaseId, limits);
    if (revision !== null) return { leaseId, revision, validUntilMs };
  } catch (error) {
    if (ifInDoubt === "delete" || !isUncertain(error)) void revokeEventually(context, leaseId);
    throw error;
  }
  void revokeEventually(context, leaseId);
  return null;
}

/** Repeats `attempt` if the ID of its lease is in use, as after a lost response, or if the lease expires before the write arrives. */
export function retryOnNewLease<Result>(
  { runtime }: ClientContext,
  { signal }: CallLimits,
  attempt: () => Promise<Result>,
): Promise<Result> {
  const retryIf = (error: unknown) =>
    hasCode(error, "ALREADY_EXISTS") || hasCode(error, "LEASE_NOT_FOUND");
  return retry(runtime, { signal, retryIf, retries: LEASE_RETRIES }, attempt);
}

/**
 * Reattaches the keys that `find` returns to a new lease, so that they expire after `ttlMs`.
 * @param onUncertainRetry called if the keys may have been reattached, whatever the result is
 * @returns the new lease and the previous one; null if `find` returns no keys
 */
export async function extendKeys(
  context: ClientContext,
  find: () => Promise<readonly KeyValue[]>,
  ttlMs: number,
  limits: CallLimits,
  onUncertainRetry?: () => void,
): Promise<(Written & { readonly previousLeaseId: bigint }) | null> {
  for (;;) {
    const pairs = await find();
    if (pairs.length === 0) return null;
    // A delayed request must not reattach the keys back after a later extension.
    const write = { conditions: unchanged("modRevision", pairs), pairs, onUncertainRetry };
    const written = await putOnNewLease(context, () => write, ttlMs, limits, "keep");
    if (written !== null) return { ...written, previousLeaseId: pairs[0]!.leaseId };
  }
}

/** Deletes the keys, unless they have been deleted and created again. */
export async function deleteKeys(
  context: ClientContext,
  pairs: readonly KeyValue[],
  limits: CallLimits,
): Promise<void> {
  const txn = context.txn().if(...unchanged("createRevision", pairs));
  await txn.then(...pairs.map(({ key }) => op.delete(key))).commitAs("idempotent", limits);
}

function unchanged(field: `${"create" | "mod"}Revision`, pairs: readonly KeyValue[]): Comparison[] {
  return pairs.map((pair) => compare({ key: pair.key })[field].eq(pair[field]));
}

/** Continues through outages, until the client is closed. Never rejects: the lease expires by itself. */
export function revokeEventually(
  { runtime, closed, leases }: ClientContext,
  leaseId: bigint,
): Promise<void> {
  const plan = { signal: closed, delay: BACKGROUND_DELAY };
  return retry(runtime, plan, () => leases.revoke(leaseId)).catch(() => {});
}

/** Waits briefly for a cleanup, because the caller may close its client or be frozen next. In an outage, the cleanup continues in the background. */
export async function awaitCleanup(
  { runtime }: ClientContext,
  cleanup: Promise<void>,
): Promise<void> {
  await waitAtMost(runtime.clock, CLEANUP_WAIT_MS, cleanup);
}
