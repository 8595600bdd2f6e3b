/** The settling time: how long a process must have stayed alive before a healthy owner gives up work to it. */
import { assert } from "@conclave/base";
import { type Duration, durationMs } from "../support/arguments/limits.ts";

const SETTLE_DEFAULT_MAX_MS = 10_000;

/** The settling time is multiplied by this after a short stay. Four times the default leaves time to recover within a minute. */
export const SETTLE_GROWTH = 4;
assert(SETTLE_GROWTH * SETTLE_DEFAULT_MAX_MS < 60_000, "a process must recover within a minute");
/** The largest multiple of the settling time. A process that lives this long loses about 3 % of its time to a crash. */
export const SETTLE_FACTOR_MAX = 32;

/**
 * The default is one TTL, so that the crash of a predecessor is known before its replacement has settled.
 * @throws TypeError, RangeError
 */
export function settleMsOf(settle: Duration | undefined, ttlMs: number): number {
  return durationMs(settle ?? Math.min(ttlMs, SETTLE_DEFAULT_MAX_MS), "settle");
}

/** Reads a stored multiple of the settling time. An invalid one counts as 1. */
export function settleFactorOf(stored: unknown): number {
  return typeof stored === "number" && stored > 1 ? Math.min(stored, SETTLE_FACTOR_MAX) : 1;
}
