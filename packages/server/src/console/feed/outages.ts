import type { Outage } from "@conclave/console";
import { GAP_MS } from "./apply-times.ts";

/** Periods that are kept. Beyond it, the oldest is forgotten. Count. */
export const OUTAGES_MAX = 50;
/** How long a member usually takes to notice that it has no leader. Milliseconds. */
const UNNOTICED_MS = 2_000;

/** The recent periods in which this member had no leader. Times are milliseconds since 1970. */
export class Outages {
  /** Oldest first. Only the last can be open. */
  readonly periods: Outage[] = [];

  onTick(hasLeader: boolean, nowMs: number): void {
    const { periods } = this;
    const isOpen = periods.at(-1)?.endMs === null;
    if (hasLeader && isOpen) periods.push({ ...periods.pop()!, endMs: nowMs });
    if (!hasLeader && !isOpen) periods.push({ startMs: nowMs, endMs: null });
    if (periods.length > OUTAGES_MAX) periods.shift();
  }

  /**
   * Whether an outage may explain why a session has ended now. A new leader can give its
   * lease another TTL. An outage shorter than the interval between renewals explains nothing.
   * @param sinceMs when the session was first seen
   */
  mayExplain(sinceMs: number, ttlMs: number, nowMs: number): boolean {
    return this.periods.some(({ startMs, endMs }) => {
      if (endMs === null) return true;
      if (endMs <= sinceMs || nowMs - endMs > ttlMs + GAP_MS) return false;
      // A member that found the session when it started cannot tell how long the outage was.
      const isLengthUnknown = sinceMs >= startMs;
      return isLengthUnknown || endMs - startMs + UNNOTICED_MS >= ttlMs / 3;
    });
  }
}
