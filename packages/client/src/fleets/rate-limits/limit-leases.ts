import type { Clock } from "@conclave/base";
import { Lease } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import type { ActiveClock } from "../../support/runtime/active-clock.ts";
import { drawLeaseId } from "../../support/runtime/runtime.ts";

/** Keeps a per-second limit from requesting a lease every second. */
const LEASE_MS_MIN = 60_000;
/** The server reports the remaining time of a lease in whole seconds, rounded down. */
export const ROUNDING_MS = 1_000;
/** The maximum assumed ratio between the rates of two clocks. */
export const DRIFT = 1.001;
/** Other processes' leases whose age is cached: about one per recent writer. Count. */
const AGES_MAX = 1_000;

/** The `timeout` of a limiter. It can switch the limit off, so a busy process must not reach it. */
export interface RequestLimits {
  readonly timeoutMs: number;
  readonly activeClock: ActiveClock;
}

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
  readonly #context: ClientContext;
  readonly #limits: RequestLimits;
  #last: LimitLease | null = null;
  #granting: Promise<LimitLease> | null = null;
  /** For each lease of another process, the latest time at which it can have been granted; infinity if it is gone. */
  readonly #grantedByMs = new Map<bigint, number>();

  constructor(context: ClientContext, limits: RequestLimits) {
    this.#clock = context.runtime.clock;
    this.#context = context;
    this.#limits = limits;
  }

  /** Returns a lease that lasts at least another `lifeMs`. @throws ConclaveError */
  async lasting(lifeMs: number): Promise<LimitLease> {
    for (;;) {
      if (this.#last && this.#last.untilMs - this.#clock.nowMs() >= lifeMs) return this.#last;
      this.#granting ??= this.#grant(2 * lifeMs).finally(() => {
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
  async learnAge(leaseId: bigint): Promise<boolean> {
    if (this.#last?.leaseId === leaseId || this.#grantedByMs.has(leaseId)) return false;
    const { transport } = this.#context;
    const request = { ID: leaseId };
    const lease = await transport.call(Lease.LeaseTimeToLive, request, "read", this.#limits);
    // A new leader restarts the TTL. The lease then seems younger than it is, which is safe.
    const ageMs = (lease.grantedTTL - lease.TTL) * 1_000 - ROUNDING_MS;
    const byMs = this.#clock.nowMs() - Math.max(0, ageMs) / DRIFT;
    this.#grantedByMs.set(leaseId, lease.TTL < 0 ? Number.POSITIVE_INFINITY : byMs);
    const [oldest] = this.#grantedByMs.keys();
    if (this.#grantedByMs.size > AGES_MAX) this.#grantedByMs.delete(oldest as bigint);
    return true;
  }

  /** The latest time at which a lease reaches `ageMs`; infinity if its age is not known. */
  timeAtAge(leaseId: bigint, ageMs: number): number {
    if (this.#last?.leaseId === leaseId) return this.#last.askedAtMs + ageMs; // Counted by this clock.
    return (this.#grantedByMs.get(leaseId) ?? Number.POSITIVE_INFINITY) + ageMs * DRIFT;
  }

  async #grant(ttlMs: number): Promise<LimitLease> {
    const askedAtMs = this.#clock.nowMs();
    const ttl = Math.max(LEASE_MS_MIN, ttlMs);
    const { transport, runtime } = this.#context;
    const request = { TTL: Math.ceil(ttl / 1_000), ID: drawLeaseId(runtime.prng) };
    const { ID } = await transport.call(Lease.LeaseGrant, request, "once", this.#limits);
    return { leaseId: ID, askedAtMs, untilMs: askedAtMs + ttl };
  }
}
