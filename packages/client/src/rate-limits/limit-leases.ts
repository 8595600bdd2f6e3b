import type { Clock } from "@conclave/base";
import type { Leases } from "../session/leases.ts";

/** Keeps a per-second limit from requesting a lease every second. */
const LEASE_MS_MIN = 60_000;
/** The server reports the remaining time of a lease in whole seconds, rounded down. */
export const ROUNDING_MS = 1_000;
/** The maximum assumed ratio between the rates of two clocks. */
export const DRIFT = 1.001;
/** Other processes' leases whose age is cached: about one per recent writer. Count. */
const AGES_MAX = 1_000;

/** A lease on which permits are written. */
export interface LimitLease {
  readonly leaseId: bigint;
  /** When the lease was requested. It was granted at that time or later. */
  readonly askedAtMs: number;
  /** The earliest time at which it can expire. */
  readonly untilMs: number;
}

/**
 * Leases that are never renewed, so that the keys of a limit disappear even if every process dies. Each is used for half of its
 * TTL. The server knows their age, which tells a process that has been idle how old the permits are.
 */
export class LimitLeases {
  readonly #clock: Clock;
  readonly #leases: Leases;
  #last: LimitLease | null = null;
  #granting: Promise<LimitLease> | null = null;
  /** For each lease of another process, the latest time at which it can have been granted; infinity if it is gone. */
  readonly #grantedByMs = new Map<bigint, number>();

  constructor(clock: Clock, leases: Leases) {
    this.#clock = clock;
    this.#leases = leases;
  }

  /** Returns a lease that lasts at least another `lifeMs`. @throws ConclaveError */
  async lasting(lifeMs: number, timeoutMs: number): Promise<LimitLease> {
    for (;;) {
      if (this.#last && this.#last.untilMs - this.#clock.nowMs() >= lifeMs) return this.#last;
      this.#granting ??= this.#grant(2 * lifeMs, timeoutMs).finally(() => {
        this.#granting = null;
      });
      this.#last = await this.#granting;
    }
  }

  /** Call after a failed write: the lease may have been revoked. */
  forget(leaseId: bigint): void {
    if (this.#last?.leaseId === leaseId) this.#last = null;
  }

  /** Requests the age of a lease, unless it is known. Returns whether it did. @throws ConclaveError */
  async learnAge(leaseId: bigint, timeoutMs: number): Promise<boolean> {
    if (this.#last?.leaseId === leaseId || this.#grantedByMs.has(leaseId)) return false;
    const lease = await this.#leases.timeToLive(leaseId, { timeout: timeoutMs });
    // A new leader restarts the TTL. The lease then seems younger than it is, which is safe.
    const ageMs = lease === null ? 0 : lease.grantedTtl - lease.remaining - ROUNDING_MS;
    const byMs = this.#clock.nowMs() - Math.max(0, ageMs) / DRIFT;
    this.#grantedByMs.set(leaseId, lease === null ? Number.POSITIVE_INFINITY : byMs);
    const [oldest] = this.#grantedByMs.keys();
    if (this.#grantedByMs.size > AGES_MAX) this.#grantedByMs.delete(oldest as bigint);
    return true;
  }

  /** The latest time at which a lease reaches `ageMs`; infinity if its age is not known. */
  timeAtAge(leaseId: bigint, ageMs: number): number {
    if (this.#last?.leaseId === leaseId) return this.#last.askedAtMs + ageMs; // Counted by this clock.
    return (this.#grantedByMs.get(leaseId) ?? Number.POSITIVE_INFINITY) + ageMs * DRIFT;
  }

  async #grant(ttlMs: number, timeoutMs: number): Promise<LimitLease> {
    const askedAtMs = this.#clock.nowMs();
    const ttl = Math.max(LEASE_MS_MIN, ttlMs);
    const { leaseId } = await this.#leases.grant(ttl, { timeout: timeoutMs });
    return { leaseId, askedAtMs, untilMs: askedAtMs + ttl };
  }
}
