/**
 * When a connection is replaced, and when a new one is adopted. A path gives up its connection only
 * after the successor is established, because an address can refuse new connections while the old
 * ones still work, as a Kubernetes Service does while no pod is ready.
 */
import { backoffMs } from "./backoff.ts";
import { maybeRedial, stopDialing } from "./dialing.ts";
import type { Step } from "./events.ts";
import {
  type ConnectedPath,
  doubt,
  isConnected,
  isReceivingSince,
  isResponsive,
  newConnection,
  type Path,
  type PendingDial,
  pendingProbe,
  serves,
} from "./path.ts";
import { maybeProbe } from "./probing.ts";
import { mayBeBalanced } from "./proxy.ts";
import { leaveConnection, uploadTicks } from "./rerouting.ts";
import { TICK_MS, tickWithin, toleratedDelayMsOf } from "./ticks.ts";
import { NEVER } from "./time.ts";
import { type WatchedCall, waitedMsOf } from "./watched-call.ts";

/** A connection is pinged when a call has waited for this long, and nothing has arrived. ms */
const SILENT_MS = 900;
/** The bounds of the time for which a silent connection may still respond to its PING. ms */
const LATE_RESPONSE_MS = { min: 20, max: 500 } as const;
const NO_RESPONSE = { message: "no response" } as const;

// ---- the reasons to replace a connection -------------------------------------------------------

/**
 * Compares silent connections with new ones. That leaves a hung member behind a TCP balancer, and
 * does not wait for TCP's retransmissions after a network outage.
 */
export function replaceSilentConnections(
  s: Step,
  connected: readonly ConnectedPath[],
  waiting: readonly WatchedCall[],
): void {
  // An unresponsive path needs no new connection while calls can use another path.
  const responsive = connected.filter(isResponsive);
  const inUse = responsive.length > 0 ? responsive : connected;
  const sinceMs = s.nowMs - SILENT_MS - toleratedDelayMsOf(s.table);
  const calls = [...inUse.flatMap(({ link }) => link.calls), ...waiting];
  if (!calls.some((call) => waitedMsOf(call, sinceMs) >= 0)) return;
  for (const path of inUse) {
    // The response to a PING may be queued behind a large message.
    if (isReceivingSince(path, sinceMs)) continue;
    if (isPingOverdue(s, path)) {
      doubt(path);
      maybeRedial(s, path, { isForced: false });
    } else if ((path.link.connection?.heardAtMs ?? NEVER) <= sinceMs) {
      s.actions.push({ kind: "ping", path });
    }
  }
}

function isPingOverdue({ nowMs }: Step, path: Path): boolean {
  const pingedAtMs = path.link.connection?.pingedAtMs ?? NEVER;
  return nowMs - pingedAtMs >= (1 + uploadTicks(path)) * TICK_MS;
}

/** The member of these paths cannot serve. A new connection may reach another member. */
export function replaceFailedConnections(s: Step, failed: readonly ConnectedPath[]): void {
  const { table } = s;
  // Calls have somewhere to go.
  if (table.paths.some((path) => isResponsive(path) && serves(path))) return;
  // A whole fleet that reconnected to the same members would only add to their load.
  if (table.isBusy && !mayBeBalanced(table)) return;
  // A proxy chooses the member for each call, so a new connection to it changes nothing.
  for (const path of failed) if (!path.isProxied) replaceAfterBackoff(s, path);
}

/**
 * Behind a balancer, the first replacement is immediate. Endpoints that have led to different
 * members probably will again, so they get the longest backoff, which is enough for an election.
 */
function replaceAfterBackoff(s: Step, path: ConnectedPath): void {
  const { backoff, prng } = s.table;
  const isBalanced = mayBeBalanced(s.table);
  const { state } = path;
  state.replaceFromMs ??= s.nowMs + (isBalanced ? 0 : backoff.maxMs);
  if (s.nowMs < state.replaceFromMs) return;
  path.failedDials += 1;
  state.replaceFromMs = s.nowMs + backoffMs(backoff, isBalanced ? path.failedDials : NEVER, prng);
  maybeRedial(s, path, { isForced: true });
}

// ---- adopting a new connection -----------------------------------------------------------------

export function onEstablished(s: Step, path: Path, dial: PendingDial): void {
  dial.stage = "established";
  stopDialing(s, path, dial);
  if (!isConnected(path)) adoptFirst(s, path, dial);
  else if (dial.isForced) adoptSuccessor(s, path, dial);
  else awaitLateResponse(s, path, dial);
}

/**
 * A member that resumes, or that has become distant, can respond on the new connection just before
 * the old one. The old one therefore gets as much time again as the dial took.
 */
function awaitLateResponse({ nowMs, actions }: Step, path: Path, dial: PendingDial): void {
  const { min, max } = LATE_RESPONSE_MS;
  const delayMs = Math.min(max, Math.max(min, nowMs - dial.startedMs));
  actions.push({ kind: "wait", path, delayMs });
}

/** A connection that has responded after all is kept, so that its calls are not disturbed. */
export function onLateResponseDue(s: Step, path: ConnectedPath): void {
  const dial = path.dials.find(({ stage }) => stage === "established");
  if (dial === undefined) return;
  if (isOutrun(s, path, dial)) adoptSuccessor(s, path, dial);
  else stopDialing(s, path);
}

/** Whether the current connection is dead, judging by a PING that is unanswered. */
function isOutrun(s: Step, path: Path, dial: PendingDial): boolean {
  if (isReceivingSince(path, dial.startedMs)) return false;
  // A round trip on a working connection is shorter than a dial, unless it waits behind other data.
  return isDead(s, path, 2 * (s.nowMs - dial.startedMs));
}

/**
 * Whether a PING is unanswered. Other input excuses that only for `excusedMs`: after an outage, one
 * direction can resume long before the other.
 */
function isDead({ nowMs }: Step, { link: { connection } }: Path, excusedMs: number): boolean {
  if (connection === null || connection.pingedAtMs === null) return false;
  return connection.heardAtMs < connection.pingedAtMs || nowMs - connection.pingedAtMs > excusedMs;
}

function adoptFirst(s: Step, path: Path, dial: PendingDial): void {
  const { table, nowMs } = s;
  adopt(s, path, dial);
  path.enter(newConnection(nowMs, { health: "ready", replaceFromMs: null }));
  if (table.reachability !== "disconnected" || table.failover === null) {
    path.failure = null;
    return;
  }
  // A connection does not end an outage, because its member may have no leader. The client's own
  // calls get an interval to show that it has one, before the path is probed.
  path.failure ??= NO_RESPONSE;
  path.probedAtMs = nowMs;
}

/** The successor may reach the same member, so it inherits the doubts until a probe is answered. */
function adoptSuccessor(s: Step, path: ConnectedPath, dial: PendingDial): void {
  adopt(s, path, dial);
  if (pendingProbe(path) !== undefined) {
    doubt(path);
    path.failure ??= NO_RESPONSE;
  }
  leaveConnection(s, path, isOutrun(s, path, dial));
  path.enter(newConnection(s.nowMs, path.state));
  if (path.state.health !== "ready") maybeProbe(s, path, 0);
}

function adopt(s: Step, path: Path, dial: PendingDial): void {
  s.actions.push({ kind: "adopt", path, dial });
  // Calls can now be compared with this path, also those that remain on its earlier connections.
  tickWithin(s, s.table.intervalMs);
}

/** The endpoint is no longer listed. Calls that can finish on its connection do so. */
export function retirePath(s: Step, path: Path): void {
  stopDialing(s, path);
  s.actions.push({ kind: "retire", path });
  leaveConnection(s, path, isDead(s, path, NEVER));
}
