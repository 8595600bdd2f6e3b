import type { ClientContext } from "../context.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { type Op, op } from "../kv/op.ts";
import { isKind } from "../retry.ts";
import { wallNowMs } from "../runtime.ts";
import type { QueueKeys } from "./format.ts";

/** Ids of jobs that finish within this fraction of `keep` share a lease. */
const LEASE_SHARE = 1 / 4;

/**
 * Keeps the ids of finished jobs on leases that are never renewed. A restart or leader change resets the time to live of a lease,
 * so each lease also has a key `expiry/MS/LEASE`. Producers and the sweeper revoke the lease once that time has passed.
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

  /** The operation that marks an id as finished. */
  async finish(id: string): Promise<Op<unknown>> {
    const key = this.#keys.id(id);
    if (this.#keepMs === 0) return op.delete(key);
    return op.put(key, "", { leaseId: await this.#leaseId() });
  }

  onLeaseNotFound(): void {
    this.#lease = null;
  }

  async #leaseId(): Promise<bigint> {
    const { kv, leases, runtime } = this.#context;
    const nowMs = runtime.clock.nowMs();
    if (this.#lease !== null && nowMs <= this.#lease.usableUntilMs) return this.#lease.id;
    const sharedMs = this.#keepMs * LEASE_SHARE;
    const { leaseId, ttl } = await leases.grant(Math.max(1_000, this.#keepMs + sharedMs));
    const expiryKey = this.#keys.at("expiry", wallNowMs(runtime) + ttl, leaseId.toString(16));
    await kv.put(expiryKey, "", { leaseId });
    this.#lease = { id: leaseId, usableUntilMs: nowMs + sharedMs };
    return leaseId;
  }
}

/** Revokes the leases of these `expiry/` keys, which frees their ids. Returns whether any had a lease. @throws ConclaveError */
export async function expireIds(
  { leases }: ClientContext,
  expiries: readonly KeyValue[],
  signal: AbortSignal,
): Promise<boolean> {
  const leased = expiries.filter(({ leaseId }) => leaseId !== 0n);
  for (const { leaseId } of leased) {
    await leases.revoke(leaseId, { signal }).catch((error: unknown) => {
      if (!isKind(error, "lost")) throw error;
    });
  }
  return leased.length > 0;
}
