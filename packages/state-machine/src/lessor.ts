import { assert, type ByteString, exponentialBounds, Histogram } from "@conclave/base";
import type { KeysOnLease } from "./auth/rights.ts";
import type { LeaseAttachments } from "./mvcc/store.ts";
import { hashOfRecord, type StateDigest } from "./store/digest.ts";
import { encodeCounts, idAt, leaseKey, TABLE } from "./store/records.ts";
import type { Outcome } from "./store/refusal.ts";
import type { StateStore } from "./store/state-store.ts";

/** etcd's longest TTL: 285 years. Seconds. */
export const LEASE_TTL_SECONDS_MAX = 9_000_000_000;

/** No lease. */
export const NO_LEASE = 0n;

/** The keys on a lease. */
class AttachedKeys extends Set<ByteString> implements KeysOnLease {
  first: ByteString | undefined;
  last: ByteString | undefined;

  override add(key: ByteString): this {
    if (this.first === undefined || key < this.first) this.first = key;
    if (this.last === undefined || key > this.last) this.last = key;
    return super.add(key);
  }
}

class Lease {
  readonly id: bigint;
  readonly ttlSeconds: number;
  /** Made with the first key: most leases have one key or none yet. */
  keys: AttachedKeys | null = null;

  constructor(id: bigint, ttlSeconds: number) {
    this.id = id;
    this.ttlSeconds = ttlSeconds;
  }
}

/** A lease with keys that its owner did not release. */
export interface LeaseEnd {
  readonly id: bigint;
  readonly cause: "exited" | "expired";
  readonly keyCount: number;
  /** The oldest of its keys. */
  readonly firstKey: ByteString;
}

/** Told of leases that come and go, by the one who watches their time. */
export interface LeaseObserver {
  onLeaseGranted(id: bigint, ttlSeconds: number): void;
  onLeaseRevoked(id: bigint): void;
}

/**
 * Which leases exist and which keys hang on them: the replicated part of leases. Time is not here; see `lease-expiry.ts`.
 * A key hangs on one lease at most, and a lease knows exactly the keys that hang on it.
 */
export class Lessor implements LeaseAttachments {
  /** What a shorter TTL is raised to. Seconds. Must be the same on all members. */
  readonly #ttlSecondsMin: number;
  readonly #store: StateStore;
  readonly #digest: StateDigest;
  readonly #leases = new Map<bigint, Lease>();
  readonly #leaseOfKey = new Map<ByteString, Lease>();
  /** What became of leases since the start: of those that ended, some expired. */
  readonly counts = { granted: 0, ended: 0, expired: 0 };
  /** Of leases granted since the start. */
  readonly grantedSeconds = new Histogram(exponentialBounds(1, 2, 24));
  #observer: LeaseObserver | null = null;
  onEnd: ((end: LeaseEnd) => void) | null = null;

  constructor(store: StateStore, ttlSecondsMin: number, digest: StateDigest) {
    this.#store = store;
    this.#digest = digest;
    this.#ttlSecondsMin = ttlSecondsMin;
  }

  /** From now on `observer` is told; first of every lease there is. */
  observe(observer: LeaseObserver | null): void {
    this.#observer = observer;
    if (observer === null) return;
    for (const lease of this.#leases.values()) observer.onLeaseGranted(lease.id, lease.ttlSeconds);
  }

  get count(): number {
    return this.#leases.size;
  }

  has(id: bigint): boolean {
    return this.#leases.has(id);
  }

  /** Seconds granted, or null for an unknown lease. */
  ttlSecondsOf(id: bigint): number | null {
    return this.#leases.get(id)?.ttlSeconds ?? null;
  }

  /** All leases, in the order of their grants. */
  ids(): IterableIterator<bigint> {
    return this.#leases.keys();
  }

  /** Keys that hang on a lease, in byte order. */
  keysOf(id: bigint): readonly ByteString[] {
    const keys = this.#leases.get(id)?.keys;
    return keys ? [...keys].sort() : [];
  }

  /** As {@link keysOf}, in no order. */
  attachedTo(id: bigint): KeysOnLease {
    return this.#leases.get(id)?.keys ?? [];
  }

  leaseOf(key: ByteString): bigint {
    if (this.#leaseOfKey.size === 0) return NO_LEASE;
    return this.#leaseOfKey.get(key)?.id ?? NO_LEASE;
  }

  /** @returns the TTL granted, in seconds: one too short, or not positive, is raised to the least there is */
  grant(id: bigint, ttlSeconds: number): Outcome<number> {
    // The server draws an id before it proposes; a command without one cannot be granted alike everywhere.
    if (id === NO_LEASE) return { ok: false, refusal: "leaseNotFound" };
    if (ttlSeconds > LEASE_TTL_SECONDS_MAX) return { ok: false, refusal: "leaseTtlTooLarge" };
    if (this.#leases.has(id)) return { ok: false, refusal: "leaseExists" };
    const granted = Math.max(ttlSeconds, this.#ttlSecondsMin);
    this.#leases.set(id, new Lease(id, granted));
    this.counts.granted += 1;
    this.grantedSeconds.observe(granted);
    this.#store.put(leaseKey(id), encodeCounts(granted));
    this.#digest.add(hashOfLease(id, granted));
    this.#observer?.onLeaseGranted(id, granted);
    return { ok: true, value: granted };
  }

  /** Tells {@link onEnd} why a lease is about to end, if it has keys. */
  announceEnd(id: bigint, cause: LeaseEnd["cause"]): void {
    const keys = this.#leases.get(id)?.keys;
    const [firstKey] = keys ?? [];
    if (keys && firstKey !== undefined) this.onEnd?.({ id, cause, keyCount: keys.size, firstKey });
  }

  /** Forgets a lease. Requires: no key hangs on it any more. */
  remove(id: bigint): void {
    const lease = this.#leases.get(id);
    assert(lease !== undefined, "removal of an unknown lease");
    assert((lease.keys?.size ?? 0) === 0, "removal of a lease with keys");
    this.#leases.delete(id);
    this.counts.ended += 1;
    this.#store.delete(leaseKey(id));
    this.#digest.remove(hashOfLease(id, lease.ttlSeconds));
    this.#observer?.onLeaseRevoked(id);
  }

  /**
   * A lease that is not there leaves the key without one: so it is while the history of a revoked lease's keys is read
   * at boot. A put is refused before it comes here.
   */
  attach(key: ByteString, id: bigint): boolean {
    if (id === NO_LEASE && this.#leaseOfKey.size === 0) return false;
    const before = this.#leaseOfKey.get(key);
    if (before?.id === id) return true;
    if (before !== undefined) {
      before.keys!.delete(key);
      this.#leaseOfKey.delete(key);
    }
    const lease = id === NO_LEASE ? undefined : this.#leases.get(id);
    if (lease === undefined) return before !== undefined;
    lease.keys ??= new AttachedKeys();
    lease.keys.add(key);
    this.#leaseOfKey.set(key, lease);
    return true;
  }

  /** Boot: takes in one record of the lease table. */
  load(key: string, ttlSeconds: number): void {
    const id = BigInt.asIntN(64, idAt(key, TABLE.lease.length));
    this.#leases.set(id, new Lease(id, ttlSeconds));
    this.#digest.add(hashOfLease(id, ttlSeconds));
    this.#observer?.onLeaseGranted(id, ttlSeconds);
  }

  clear(): void {
    const observer = this.#observer;
    if (observer !== null) for (const id of this.#leases.keys()) observer.onLeaseRevoked(id);
    this.#leases.clear();
    this.#leaseOfKey.clear();
  }
}

function hashOfLease(id: bigint, ttlSeconds: number): number {
  return hashOfRecord(leaseKey(id), encodeCounts(ttlSeconds));
}
