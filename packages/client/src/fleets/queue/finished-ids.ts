import type { ClientContext } from "../../etcd/context.ts";
import { compare, withPurpose } from "../../etcd/kv/compare.ts";
import { jsonIn, type KeyValue } from "../../etcd/kv/key-value.ts";
import { type Op, op } from "../../etcd/kv/op.ts";
import { AgreedClock } from "../../etcd/session/agreed-clock.ts";
import { grantKeptLease, readKeptLease, revokeKeptLease } from "../../etcd/session/kept-lease.ts";
import { drawNonce } from "../../support/runtime/runtime.ts";
import { parentOf, type QueueKeys } from "./format.ts";

/** Ids of jobs that finish within this fraction of `keep` share a lease. */
const LEASE_SHARE = 1 / 4;

/** The value of an `expiry/` key: the Raft term in which its lease was granted, or the ids if it has no lease. */
interface Expiry {
  readonly term?: number;
  readonly ids?: readonly string[];
}

/**
 * Keeps the ids of finished jobs on leases that are never renewed (see kept-lease.ts). Each lease has a key `expiry/MS/LEASE`, and producers
 * and the sweeper revoke the lease once that time has passed. Without a lease, such a key lists the ids instead.
 */
export class FinishedIds {
  readonly #context: ClientContext;
  readonly #keys: QueueKeys;
  readonly #keepMs: number;
  #lease: { readonly id: bigint; readonly usableUntilMs: number } | null = null;

  constructor(context: ClientContext, keys: QueueKeys, keepMs: number) {
    this.#context = context;
    this.#keys = keys;
    this.#keepMs = keepMs;
  }

  /** The operations that mark ids as finished. */
  async finish(ids: readonly string[]): Promise<Op<unknown>[]> {
    const keys = ids.map((id) => this.#keys.id(id));
    if (this.#keepMs === 0 || ids.length === 0) return keys.map((key) => op.delete(key));
    const leaseId = await this.#leaseId();
    const puts = keys.map((key) => op.put(key, "", { leaseId }));
    if (leaseId !== 0n) return puts;
    const { runtime } = this.#context;
    const dueMs = this.#context.singleton(AgreedClock).nowMs() + this.#keepMs;
    const expiryKey = this.#keys.at("expiry", dueMs, drawNonce(runtime.prng));
    return [...puts, op.put(expiryKey, JSON.stringify({ ids } satisfies Expiry))];
  }

  onLeaseNotFound(): void {
    this.#lease = null;
  }

  /** An id on a lease takes more of a member's index than its job did, so a backlog could not drain. */
  onNoSpace(): void {
    const nowMs = this.#context.runtime.clock.nowMs();
    this.#lease = { id: 0n, usableUntilMs: nowMs + this.#keepMs * LEASE_SHARE };
  }

  /** @returns 0 at the lease limit, or if space is short */
  async #leaseId(): Promise<bigint> {
    const context = this.#context;
    const nowMs = context.runtime.clock.nowMs();
    if (this.#lease !== null && nowMs <= this.#lease.usableUntilMs) return this.#lease.id;
    const sharedMs = this.#keepMs * LEASE_SHARE;
    const lease = await grantKeptLease(context, Math.max(1_000, this.#keepMs + sharedMs));
    if (lease === null) return 0n;
    const { leaseId, ttlMs, term } = lease;
    const dueMs = context.singleton(AgreedClock).nowMs() + ttlMs;
    const key = this.#keys.at("expiry", dueMs, leaseId.toString(16));
    const put = op.put(key, JSON.stringify({ term } satisfies Expiry), { leaseId });
    await context.txn().if(withPurpose(key, "finishing")).then(put).commit();
    this.#lease = { id: leaseId, usableUntilMs: nowMs + sharedMs };
    return leaseId;
  }
}

/** Frees the ids of these overdue `expiry/` keys. Returns whether it freed any. @throws ConclaveError */
export async function expireIds(
  context: ClientContext,
  keys: QueueKeys,
  expiries: readonly KeyValue[],
  signal: AbortSignal,
): Promise<boolean> {
  let hasFreed = false;
  for (const pair of expiries) {
    const { key, keyText, leaseId } = pair;
    const nowMs = await context.singleton(AgreedClock).check(keyText, signal);
    if (Number(parentOf(keyText)) > Math.min(nowMs, context.transport.server.memberTimeMs))
      continue;
    const { term, ids } = jsonIn<Expiry>(pair) ?? {};
    if (leaseId !== 0n) {
      const lease = await readKeptLease(context, leaseId, signal);
      if (lease !== null && lease.term === term) continue;
      await revokeKeptLease(context, leaseId, signal);
    } else if (Array.isArray(ids)) {
      const deletes = [key, ...ids.map((id) => keys.id(id))].map((each) => op.delete(each));
      await context
        .txn()
        .if(compare({ key }).exists())
        .then(...deletes)
        .commit({ signal });
    } else continue;
    hasFreed = true;
  }
  return hasFreed;
}
