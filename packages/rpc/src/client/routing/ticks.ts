/**
 * When the table looks at its calls, and which of them are late. Calls have no timers of their own:
 * one tick notes that a response is outstanding, and a later one finds that it still is.
 */
import type { Step } from "./events.ts";
import { INTERVAL_MS, type MemberTable } from "./member-table.ts";
import type { Path } from "./path.ts";
import { NEVER } from "./time.ts";
import { type WatchedCall, waitedMsOf } from "./watched-call.ts";

/** Time between two ticks while a response is outstanding. ms */
export const TICK_MS = 150;
/** The tolerated delay, as a fraction of the time that busy members add to the probe interval. */
const TOLERATED_DELAY_PART = 1 / 4;
/**
 * Limits the tolerated delay of a client that has only one endpoint. That client can escape a hung
 * member only by opening a new connection, and must do so before a default session is lost. ms
 */
const SINGLE_ENDPOINT_DELAY_MS_MAX = 600;

/** Requests a tick, unless one with at most this delay has been requested. */
export function tickWithin({ table, actions }: Step, delayMs: number): void {
  // A tick is only useful on a channel that can send probes.
  if (table.failover === null || table.tickDelayMs <= delayMs) return;
  table.tickDelayMs = delayMs;
  actions.push({ kind: "tickAfter", delayMs });
}

export function onTickFired({ table }: Step): void {
  table.tickDelayMs = NEVER;
}

/**
 * How long the response to a renewal or a routine probe may take before it counts as late. Busy
 * members answer these in batches, so their delay does not mean that they hang. 0 if the members
 * are not busy. ms
 */
export function toleratedDelayMsOf({ intervalMs, paths }: MemberTable): number {
  const addedIntervalMs = intervalMs - INTERVAL_MS.min;
  const delayMs = addedIntervalMs * TOLERATED_DELAY_PART;
  return paths.length === 1 ? Math.min(delayMs, SINGLE_ENDPOINT_DELAY_MS_MAX) : delayMs;
}

export function lateCalls(s: Step, { link }: Path): WatchedCall[] {
  return link.calls.filter((call) => isLate(s, call));
}

/** The wait counts from the first tick that found the response outstanding. */
function isLate({ table, nowMs }: Step, call: WatchedCall): boolean {
  // Renewals are sent on streams. No delay is tolerated for a unary call.
  const toleratedMs = call.isUnary ? 0 : toleratedDelayMsOf(table);
  return waitedMsOf(call, nowMs) >= toleratedMs;
}
