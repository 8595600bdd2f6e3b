import type { LeaseTimes } from "./leases.ts";
import type { LeaseEnd } from "./replay.ts";

/** The sessions of the simulated applications, whose own clocks are exact. Milliseconds. */
export const SESSION = { ttl: 3_000, margin: 900 } as const;

/** When a lease expired. Infinity if it did not. */
export function expiredMs(end: LeaseEnd | undefined, times: LeaseTimes): number {
  return end?.isExpired ? times.appliedMs(end.index) : Number.POSITIVE_INFINITY;
}

/**
 * The only exception for holders: the session expired by `byMs`, and just before that a leader's
 * clock gained more than the margin. A session trusts a renewal for its TTL less the margin, so a
 * whole TTL must have passed on that clock in this time.
 */
export function isExpiredByDrift(
  end: LeaseEnd | undefined,
  byMs: number,
  times: LeaseTimes,
): boolean {
  const atMs = expiredMs(end, times);
  if (!Number.isFinite(atMs) || atMs > byMs) return false;
  return times.longestMs(atMs - (SESSION.ttl - SESSION.margin), atMs) >= SESSION.ttl;
}
