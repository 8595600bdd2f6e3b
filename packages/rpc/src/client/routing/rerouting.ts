/**
 * Reroutes calls: ends them with UNAVAILABLE, so that their callers repeat them. A rerouted call
 * may have been applied, so only repeatable calls and probes are ever rerouted. The others are
 * stranded: they keep waiting, and their callers stop counting them as work in progress.
 */
import type { Cause } from "../../grpc/call.ts";
import type { Step } from "./events.ts";
import type { Path } from "./path.ts";
import { TICK_MS } from "./ticks.ts";
import { isPatient, isRepeatable, type WatchedCall, waitedMsOf } from "./watched-call.ts";

/** The bytes that even a slow network sends within a tick. */
const BYTES_PER_TICK = 16 * 1024;
/** The time that a new leader gets to answer the calls that were sent before its election. ms */
const NEW_LEADER_MS = 2 * TICK_MS;

/** The status of a rerouted call. `why` continues a sentence that starts with the endpoint. */
export interface RerouteReason {
  readonly cause: Cause;
  readonly why: string;
}

export const NOT_RESPONDING: RerouteReason = {
  cause: "unresponsive",
  why: "is not responding, while other endpoints are",
};
const REPLACED: RerouteReason = { cause: "rerouted", why: "has been replaced" };
const LEADER_CHANGED: RerouteReason = {
  cause: "rerouted",
  why: "has not responded since the leader changed",
};

/** Reroutes the repeatable calls of a path that `applies` to. @returns those calls */
export function rerouteCalls(
  { actions }: Step,
  { endpoint, link }: Path,
  { cause, why }: RerouteReason,
  applies: (call: WatchedCall) => boolean,
): WatchedCall[] {
  const calls = link.calls.filter((call) => isRepeatable(call) && applies(call));
  for (const call of calls)
    actions.push({ kind: "reroute", call, cause, why: `${endpoint} ${why}` });
  return calls;
}

export const isLarge = ({ requestBytes }: WatchedCall): boolean => requestBytes > BYTES_PER_TICK;

/**
 * Strands those of `calls` that cannot be rerouted. The caller of a large one is not notified,
 * because an upload over a slow link looks like a hung member, and more uploads would delay it.
 */
export function strandCalls({ actions }: Step, calls: readonly WatchedCall[]): void {
  for (const call of calls.filter((each) => isPatient(each) && !each.isStranded)) {
    call.isStranded = true;
    if (!isLarge(call)) actions.push({ kind: "strand", call });
  }
}

/**
 * The ticks that it may take to send the requests that would be rerouted. A probe or a PING can be
 * queued behind them, so every rule that reroutes calls waits that much longer. Count.
 */
export function uploadTicks({ link }: Path): number {
  const bytes = link.calls.filter(isRepeatable).reduce((sum, call) => sum + call.requestBytes, 0);
  return Math.floor(bytes / BYTES_PER_TICK);
}

/**
 * etcd drops a request that it has forwarded to the previous leader, and reports that after 7 s.
 */
export function rerouteCallsOfPreviousLeader(s: Step, path: Path): void {
  const { electedAtMs } = s.table;
  if (s.nowMs < electedAtMs + NEW_LEADER_MS) return;
  const isEarlier = (call: WatchedCall): boolean =>
    call.isUnary && waitedMsOf(call, electedAtMs) > 0;
  rerouteCalls(s, path, LEADER_CHANGED, isEarlier);
  const stranded = path.link.calls.filter(isEarlier).filter(isPatient);
  strandCalls(s, stranded);
  // A slow upload causes no election, so this evidence also counts for large calls.
  for (const call of stranded.filter(isLarge)) s.actions.push({ kind: "strand", call });
}

/** Reroutes calls off a connection that the path gives up. */
export function leaveConnection(s: Step, path: Path, wasDead: boolean): void {
  const reason = wasDead ? NOT_RESPONDING : REPLACED;
  rerouteCalls(s, path, reason, (call) => wasDead || wouldStayOpen(call));
  if (wasDead) strandCalls(s, path.link.calls);
  // The result of a probe would be attributed to the next connection.
  for (const call of path.link.calls) {
    if (call.options.isProbe) s.actions.push({ kind: "reroute", call, ...reason });
  }
}

/**
 * On a connection that still responds, a call that awaits a response can finish. An idle stream or
 * a subscription never would.
 */
function wouldStayOpen(call: WatchedCall): boolean {
  return !call.isAwaited || call.options.failover?.isSubscribed !== undefined;
}
