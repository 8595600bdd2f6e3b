/**
 * Tells a member that hangs from a cluster that is slow. While a path's calls depend on an
 * unanswered probe, the path has an inquiry. Each later probe that another path answers is a round
 * that it has lost, and after three its calls are rerouted. If all members are slow, no round is
 * lost.
 */
import type { Step } from "./events.ts";
import {
  type ConnectedPath,
  type Inquiry,
  isReceivingSince,
  type Probe,
  setHealth,
} from "./path.ts";
import { NOT_RESPONDING, rerouteCalls, strandCalls, uploadTicks } from "./rerouting.ts";
import { lateCalls, TICK_MS, tickWithin, toleratedDelayMsOf } from "./ticks.ts";

/** Lost rounds after which a path is unresponsive. One or two can be a short pause. Count. */
const ROUNDS = 3;

/** Opens an inquiry, unless the path has one. */
export function openInquiry({ nowMs }: Step, { state }: ConnectedPath): void {
  state.inquiry ??= { sinceMs: nowMs, roundBeganMs: nowMs, lostRounds: 0 };
}

export function closeInquiry({ state }: ConnectedPath): void {
  state.inquiry = null;
}

/**
 * Whether the other paths must be probed for a comparison. A busy member may delay a routine
 * probe, but not while a call is late.
 */
export function isOverdue(s: Step, path: ConnectedPath): boolean {
  const { inquiry } = path.state;
  if (inquiry === null) return false;
  return s.nowMs >= inquiry.sinceMs + toleratedDelayMsOf(s.table) || lateCalls(s, path).length > 0;
}

/** Requests a tick for the time at which the path's inquiry is overdue, or for its next round. */
export function tickForInquiry(s: Step, { state: { inquiry } }: ConnectedPath): void {
  if (inquiry === null) return;
  tickWithin(s, Math.max(TICK_MS, inquiry.sinceMs + toleratedDelayMsOf(s.table) - s.nowMs));
}

/**
 * Another path has answered `probe`.
 * @param isRefusal whether the answer was an error, which a member without a majority can give too
 */
export function onOvertaken(s: Step, path: ConnectedPath, probe: Probe, isRefusal: boolean): void {
  const { inquiry } = path.state;
  // Only a probe that started later proves anything. If this process was blocked, the responses to
  // earlier probes arrive together, in any order.
  if (inquiry === null || probe.sentAtMs <= inquiry.roundBeganMs) return;
  inquiry.lostRounds = isReceivingSince(path, inquiry.roundBeganMs) ? 0 : inquiry.lostRounds + 1;
  inquiry.roundBeganMs = probe.sentAtMs;
  // New calls avoid the path at once, while large requests in progress get more rounds.
  if (inquiry.lostRounds >= ROUNDS) setUnresponsive(path, isRefusal);
  if (inquiry.lostRounds >= ROUNDS + uploadTicks(path)) leaveMember(s, path, inquiry);
}

function setUnresponsive(path: ConnectedPath, isRefusal: boolean): void {
  const { state } = path;
  const hasLostToAnswers = state.health === "unresponsive" && !state.hasLostToRefusals;
  state.hasLostToRefusals = isRefusal && !hasLostToAnswers;
  setHealth(path, "unresponsive");
}

/** The connection stays open, so that a later probe can show that the member has recovered. */
function leaveMember(s: Step, path: ConnectedPath, { sinceMs }: Inquiry): void {
  closeInquiry(path);
  // Behind another proxy, the repeated calls may reach the same member again.
  const cause = path.isProxied ? "rerouted" : NOT_RESPONDING.cause;
  rerouteCalls(s, path, { ...NOT_RESPONDING, cause }, () => true);
  // If calls are still answered, the probe may only be queued behind them on a slow link.
  if (path.state.answeredAtMs <= sinceMs) strandCalls(s, path.link.calls);
}
