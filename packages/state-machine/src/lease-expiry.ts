import { assert, Heap } from "@conclave/base";
import type { LeaseObserver } from "./lessor.ts";

interface TimedLease {
  readonly id: bigint;
  readonly ttlMs: number;
  /** The part of the TTL that was used under earlier leaders. Valid only until the first renewal. */
  inheritedMs: number;
  /** It existed when this member became the leader, and has not been renewed since. */
  isUnrenewed: boolean;
  /** When the lease expires. */
  dueMs: number;
  /** When to check it next: `dueMs`, or later if proposing its expiry failed. */
  wakeMs: number;
  /** Its key in the heap, never later than `wakeMs`, or {@link NOT_QUEUED}. */
  queuedMs: number;
  /** Its expiry was proposed, so it can no longer be renewed. */
  isExpiring: boolean;
  isRevoked: boolean;
}

/**
 * The times are fractions from the start. V8 would otherwise change the layout of every lease when
 * this member becomes the leader, which takes a second for a million.
 */
const NOT_QUEUED = -0.5;
/** The heap is rebuilt when its size exceeds twice the number of leases by this much. */
const REVOKED_QUEUED_MAX = 1_024;
/** Renewed or revoked leases that one call moves in the heap (about 3 ms). Count. */
const MOVED_MAX = 4_096;

/**
 * Tracks lease deadlines. Only the leader does so, using its own monotonic clock, which is passed in as `nowMs`. A lease never expires
 * before its TTL has passed since the last grant or renewal (L1).
 */
export class LeaseExpiry implements LeaseObserver {
  readonly #leases = new Map<bigint, TimedLease>();
  #queue = newQueue();
  #isLeader = false;
  #nowMs = 0;
  #promotedMs = 0;

  get isLeader(): boolean {
    return this.#isLeader;
  }

  get count(): number {
    return this.#leases.size;
  }

  /** Leases in the heap, revoked ones included. */
  get queuedCount(): number {
    return this.#queue.size;
  }

  /** Sets the current time, from which new leases count. Call it before applying entries. */
  advance(nowMs: number): void {
    assert(nowMs >= this.#nowMs, "monotonic time must not decrease");
    this.#nowMs = nowMs;
  }

  /** Called on every member. The lease's TTL starts now. */
  onLeaseGranted(id: bigint, ttlSeconds: number): void {
    const ttlMs = ttlSeconds * 1000;
    const lease: TimedLease = {
      id,
      ttlMs,
      inheritedMs: 0,
      dueMs: NOT_QUEUED,
      wakeMs: NOT_QUEUED,
      queuedMs: NOT_QUEUED,
      isUnrenewed: false,
      isExpiring: false,
      isRevoked: false,
    };
    this.#leases.set(id, lease);
    if (this.#isLeader) this.#schedule(lease, this.#nowMs + ttlMs);
  }

  onLeaseRevoked(id: bigint): void {
    const lease = this.#leases.get(id);
    if (lease !== undefined) lease.isRevoked = true;
    this.#leases.delete(id);
  }

  onLeasesCleared(): void {
    this.#leases.clear();
    this.#queue = newQueue();
  }

  /**
   * Called when this member becomes the leader. Every lease restarts with the part of its TTL that it is not known to have used, plus
   * `extendMs`, to cover the time in which renewals were impossible (etcd #14758).
   */
  promote(nowMs: number, extendMs: number, inheritedMsOf: (id: bigint) => number = () => 0): void {
    this.advance(nowMs);
    this.#isLeader = true;
    this.#promotedMs = nowMs;
    this.#queue = newQueue();
    for (const lease of this.#leases.values()) {
      lease.isExpiring = false;
      lease.queuedMs = NOT_QUEUED;
      lease.isUnrenewed = true;
      lease.inheritedMs = Math.min(lease.ttlMs, inheritedMsOf(lease.id));
      this.#schedule(lease, nowMs + lease.ttlMs - lease.inheritedMs + extendMs);
    }
  }

  /**
   * Of the leases that were not renewed since the promotion, the `countMax` with the earliest
   * deadlines, in that order. It takes one pass, and never sorts all of them. Requires: leader.
   */
  earliestUnrenewed(countMax: number): bigint[] {
    const earliest: TimedLease[] = [];
    const trim = (): void => void earliest.sort((a, b) => a.dueMs - b.dueMs).splice(countMax);
    let lastMs = Number.POSITIVE_INFINITY;
    for (const lease of this.#leases.values()) {
      if (!lease.isUnrenewed || lease.dueMs >= lastMs) continue;
      if (earliest.push(lease) < 2 * countMax) continue;
      trim();
      lastMs = earliest.at(-1)!.dueMs;
    }
    trim();
    return earliest.map(({ id }) => id);
  }

  /** The used part of a lease's TTL in whole milliseconds; 0 for an unknown lease. Requires: see {@link earliestUnrenewed}. */
  usedMs(id: bigint, nowMs: number): number {
    const lease = this.#leases.get(id);
    if (lease === undefined) return 0;
    return Math.min(
      lease.ttlMs,
      lease.inheritedMs + Math.max(0, Math.floor(nowMs - this.#promotedMs)),
    );
  }

  /** Called when this member stops being the leader. Leases no longer expire or renew here. */
  demote(): void {
    this.#isLeader = false;
    this.#queue = newQueue();
  }

  /**
   * Renews a lease for its full TTL, keeping any longer extension from a leader change.
   * @returns the TTL in seconds, or 0 if the lease is unknown or has expired
   */
  renew(id: bigint, nowMs: number): number {
    assert(this.#isLeader, "only the leader renews leases");
    this.advance(nowMs);
    const lease = this.#leases.get(id);
    if (lease === undefined || lease.isExpiring || lease.dueMs <= nowMs) return 0;
    lease.isUnrenewed = false;
    this.#schedule(lease, Math.max(lease.dueMs, nowMs + lease.ttlMs));
    return lease.ttlMs / 1000;
  }

  /** Whether a lease has expired but is not revoked yet. Responses about it wait for the revocation. */
  isExpiring(id: bigint, nowMs: number): boolean {
    const lease = this.#leases.get(id);
    return lease !== undefined && (lease.isExpiring || lease.dueMs <= nowMs);
  }

  /** Returns the remaining time, 0 for an expired lease, or null for an unknown one. Requires: leader. */
  remainingMs(id: bigint, nowMs: number): number | null {
    assert(this.#isLeader, "only the leader knows a lease's remaining time");
    const lease = this.#leases.get(id);
    return lease === undefined ? null : Math.max(0, lease.dueMs - nowMs);
  }

  /**
   * Returns up to `countMax` expired leases, the most overdue first, and marks them as expiring. The caller proposes their expiry, and
   * calls {@link retry} if that fails.
   * @param weightOf how much a lease counts toward `countMax`
   */
  takeDue(nowMs: number, countMax: number, weightOf: (id: bigint) => number = () => 1): bigint[] {
    this.advance(nowMs);
    const due: bigint[] = [];
    let moves = 0;
    let weight = 0;
    for (;;) {
      const first = this.#queue.peek();
      if (first === undefined || first.queuedMs > nowMs || weight >= countMax) return due;
      if (moves === MOVED_MAX) return due;
      if (first.isRevoked) {
        moves += 1;
        this.#queue.pop();
      } else if (first.wakeMs > first.queuedMs) {
        moves += 1;
        first.queuedMs = first.wakeMs;
        this.#queue.replaceFirst(first);
      } else {
        this.#queue.pop();
        first.queuedMs = NOT_QUEUED;
        first.isExpiring = true;
        due.push(first.id);
        weight += weightOf(first.id);
      }
    }
  }

  /** Whether {@link takeDue} stopped before it had checked every lease that may have expired. */
  get isBehind(): boolean {
    return (this.#queue.peek()?.queuedMs ?? Number.POSITIVE_INFINITY) <= this.#nowMs;
  }

  /** Reschedules a lease whose expiry could not be proposed. It still cannot be renewed. */
  retry(id: bigint, dueMs: number): void {
    const lease = this.#leases.get(id);
    if (lease === undefined || !lease.isExpiring || !this.#isLeader) return;
    this.#wakeAt(lease, dueMs);
  }

  #schedule(lease: TimedLease, dueMs: number): void {
    lease.dueMs = dueMs;
    this.#wakeAt(lease, dueMs);
  }

  /** A renewal does not touch the heap. The lease is repositioned when it reaches the front. */
  #wakeAt(lease: TimedLease, wakeMs: number): void {
    lease.wakeMs = wakeMs;
    if (lease.queuedMs === NOT_QUEUED) this.#enqueue(lease);
    else assert(wakeMs >= lease.queuedMs, "a queued lease's wake time must not decrease");
  }

  #enqueue(lease: TimedLease): void {
    lease.queuedMs = lease.wakeMs;
    this.#queue.push(lease);
    if (this.#queue.size > 2 * this.#leases.size + REVOKED_QUEUED_MAX) this.#rebuild();
  }

  #rebuild(): void {
    this.#queue = newQueue();
    for (const lease of this.#leases.values()) {
      if (lease.queuedMs !== NOT_QUEUED) this.#queue.push(lease);
    }
  }
}

function newQueue(): Heap<TimedLease> {
  return new Heap<TimedLease>((a, b) => a.queuedMs < b.queuedMs);
}
