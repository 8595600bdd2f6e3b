/** What the table does when a call begins, has to wait for a path, or stays unanswered. */
import type { Failover } from "../../grpc/call.ts";
import { isDownloading } from "./backlog.ts";
import { hastenDials, maybeRedial } from "./dialing.ts";
import type { Step } from "./events.ts";
import { replaceFullConnection } from "./full-connection.ts";
import { askForHeartbeats } from "./heartbeats.ts";
import { closeInquiry, isOverdue } from "./hung-member.ts";
import type { MemberTable } from "./member-table.ts";
import { type ConnectedPath, doubt, isConnected } from "./path.ts";
import { probeIfDue } from "./probing.ts";
import { HUNG, hasHungMember } from "./proxy.ts";
import { replaceSilentConnections } from "./replacing.ts";
import { rerouteCallsOfPreviousLeader } from "./rerouting.ts";
import { onTickFired, TICK_MS, tickWithin, toleratedDelayMsOf } from "./ticks.ts";
import { isWatched, type WatchedCall } from "./watched-call.ts";

export function onCalled(s: Step, call: WatchedCall): void {
  watchCall(s, call);
  const { isUrgent, avoidEndpoint } = call.options;
  // Busy members get no additional connections.
  if (!isUrgent || s.table.isBusy) return;
  // The call has failed on that endpoint before. Behind a balancer, a new connection may reach
  // another member in time for the next retry.
  const avoided = s.table.find(avoidEndpoint);
  if (avoided === undefined || !isConnected(avoided)) return;
  // A replacement would restart the download of a watch. The call can bypass it instead.
  if (!isDownloading(avoided, s.nowMs)) maybeRedial(s, avoided, { isForced: true });
}

export function onWaiting(s: Step, call: WatchedCall): void {
  watchCall(s, call);
  const { endpoint, isUrgent, isProbe } = call.options;
  for (const path of s.table.eligible(call.options)) {
    // No other path can serve this call. A probe only examines the path, and does not need it.
    if (endpoint !== undefined && !isProbe) hastenDials(s, [path]);
    // An urgent call would miss its deadline during a backoff.
    if (isUrgent) maybeRedial(s, path, { isForced: false });
    // A stale connection takes calls again once it has answered a PING.
    if (path.link.connection?.isStale) s.actions.push({ kind: "ping", path });
  }
}

/** Makes sure that a tick will notice if the response to the call is late. */
export function watchCall(s: Step, call: WatchedCall): void {
  const { failover } = call.options;
  if (failover === undefined) return;
  takeProbesFrom(s.table, failover);
  tickWithin(s, tickDelayMsFor(s.table, call));
}

/** The probes of a subscription are kept, because those of a later sign-in have no token. */
function takeProbesFrom(table: MemberTable, failover: Failover): void {
  if (failover.isSubscribed || !table.failover?.isSubscribed) table.failover = failover;
}

function tickDelayMsFor(table: MemberTable, call: WatchedCall): number {
  // In a fleet, frequent ticks for renewals would saturate the processes that wait.
  if (!call.isUnary) return Math.max(TICK_MS, toleratedDelayMsOf(table) / 2);
  // A proxy with a hung member loses many calls, so each is noticed sooner.
  return table.paths.some(hasHungMember) ? HUNG.tickMs : TICK_MS;
}

/** @param waiting the calls that no path has taken */
export function onTick(s: Step, waiting: readonly WatchedCall[]): void {
  onTickFired(s);
  const connected = s.table.paths.filter(isConnected);
  if (connected.length === 0) return;
  const calls = [...connected.flatMap(({ link }) => link.calls), ...waiting].filter(isWatched);
  if (connected.length === 1) {
    // An inquiry needs another path to compare with.
    closeInquiry(connected[0]!);
    // The last connection may be hung, and only another one can show that.
    const isSlow = waiting.length > 0 || calls.some(({ seenAtMs }) => seenAtMs !== null);
    if (isSlow) hastenDials(s, s.table.paths);
  }
  replaceSilentConnections(s, connected, waiting);
  examinePaths(s, connected);
  // This comes last, so that a call is late only from the second tick that sees it.
  for (const call of calls.filter(({ isAwaited }) => isAwaited)) {
    call.seenAtMs ??= s.nowMs;
    tickWithin(s, tickDelayMsFor(s.table, call));
  }
}

function examinePaths(s: Step, connected: readonly ConnectedPath[]): void {
  // Inquiries that this tick opens are not overdue yet: most of them end with their first probe.
  const overdue = connected.filter((path) => isOverdue(s, path));
  for (const path of overdue) doubt(path);
  for (const path of connected) {
    probeIfDue(s, path, { isAlone: connected.length === 1, overdue });
    askForHeartbeats(s, path);
    rerouteCallsOfPreviousLeader(s, path);
    replaceFullConnection(s, path);
  }
}
