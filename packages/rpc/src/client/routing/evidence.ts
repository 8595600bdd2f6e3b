/**
 * What a response, a silence or an error says about a member. Only an answer from a member proves
 * that it is alive. A PING proves the next hop, which may be a proxy.
 */
import type { Failure, ProbeResult, Report, Survey } from "../../grpc/call.ts";
import type { Step } from "./events.ts";
import { closeInquiry, onOvertaken } from "./hung-member.ts";
import { pace } from "./pacing.ts";
import {
  type ConnectedPath,
  doubt,
  isConnected,
  isReceivingSince,
  isResponsive,
  type Path,
  type Probe,
  setHealth,
} from "./path.ts";
import { maybeProbe } from "./probing.ts";
import {
  identifyMember,
  leadToSameMember,
  onWriteAnswered,
  rerouteOvertakenCalls,
} from "./proxy.ts";
import { replaceFailedConnections } from "./replacing.ts";
import { onRaftTerm, onSurveyResult, surveyIfMissed } from "./survey.ts";
import { TICK_MS } from "./ticks.ts";
import { NEVER } from "./time.ts";
import { isWatched } from "./watched-call.ts";

// ---- responses to calls and surveys ------------------------------------------------------------

export function onAnswered(s: Step, path: Path, answer: Report & { kind: "answered" }): void {
  if (answer.options?.isWrite) onWriteAnswered(path);
  if (isConnected(path) && answer.hasLeader) onServed(s, path);
  identifyUnlessAmbiguous(s, path, answer.memberId);
  surveyIfMissed(s, answer);
}

export function onSurveyed(s: Step, path: Path, survey: Survey | null): void {
  if (survey !== null) identifyUnlessAmbiguous(s, path, survey.memberId);
  onSurveyResult(s, path, survey);
}

/** While a path has two connections, an answer may come from the member of the earlier one. */
function identifyUnlessAmbiguous(s: Step, path: Path, memberId: bigint): void {
  if (isConnected(path) && !path.link.isDraining) identifyMember(s, path, memberId);
}

/** A member that has a leader has answered. */
function onServed({ nowMs }: Step, path: ConnectedPath): void {
  const { state } = path;
  state.answeredAtMs = nowMs;
  state.replaceFromMs = null;
  path.failure = null;
  path.failedDials = 0;
  // Only the probe ends an inquiry, because a member can answer some calls from its own state.
  if (state.health === "doubted" && state.inquiry === null) setHealth(path, "ready");
}

/** The error may come from the member, from a proxy or from the call itself. A probe decides. */
export function onUnavailable(s: Step, path: ConnectedPath): void {
  maybeProbe(s, path, s.table.intervalMs);
}

/** The member of a path has no leader, or has failed a probe. That holds for all paths to it. */
export function onCannotServe(s: Step, path: ConnectedPath, failure: Failure): void {
  const failed = s.table.paths
    .filter(isConnected)
    .filter((each) => each === path || leadToSameMember(each, path));
  for (const each of failed) {
    each.failure = failure;
    doubt(each);
  }
  replaceFailedConnections(s, failed);
}

// ---- results of probes -------------------------------------------------------------------------

export function onProbed(s: Step, path: ConnectedPath, probe: Probe, result: ProbeResult): void {
  const { state } = path;
  // The probe was sent on an earlier connection.
  if (!state.probes.includes(probe)) return;
  state.probes = state.probes.filter((each) => each !== probe);
  // A refusal is a response too: the member that sent it does not hang.
  if (result.isHealthy || result.failure?.waitedMs === 0) {
    state.respondedToMs = Math.max(state.respondedToMs, probe.sentAtMs);
  }
  if (result.isHealthy) onProbeAnswered(s, path, probe, result);
  else onProbeFailed(s, path, probe, result.failure);
}

/** @param failure undefined if the connection is the reason, which is reported separately */
function onProbeFailed(
  s: Step,
  path: ConnectedPath,
  probe: Probe,
  failure: Failure | undefined,
): void {
  path.roundTripMs = null;
  // The inquiry continues for as long as it has calls to reroute.
  if (!path.link.calls.some(isWatched)) closeInquiry(path);
  // An answer or a large message that has arrived meanwhile is newer evidence than the failure.
  const isAlive =
    path.state.answeredAtMs > probe.sentAtMs || isReceivingSince(path, probe.sentAtMs);
  if (failure !== undefined && !isAlive) onCannotServe(s, path, failure);
}

function onProbeAnswered(s: Step, path: ConnectedPath, probe: Probe, result: ProbeResult): void {
  const roundTripMs = s.nowMs - probe.sentAtMs;
  const others = s.table.paths.filter(isConnected).filter((other) => other !== path);
  path.roundTripMs = roundTripMs;
  closeInquiry(path);
  if (isPrompt(roundTripMs, others)) setHealth(path, "ready");
  pace(s.table, result.intervalMs, roundTripMs);
  onServed(s, path);
  identifyMember(s, path, result.answer?.memberId ?? 0n);
  if (result.answer) noticeElection(s, path, result.answer.raftTerm);
  rerouteOvertakenCalls(s, path, probe);
  for (const other of others) onOvertaken(s, other, probe, result.answer === undefined);
}

/**
 * Whether a round trip is comparable to that of the fastest other member. A member that answers
 * much later stays unresponsive, or calls would return to it only to be rerouted again.
 */
function isPrompt(roundTripMs: number, others: readonly Path[]): boolean {
  const othersMs = others.filter(isResponsive).map((other) => other.roundTripMs ?? NEVER);
  return roundTripMs <= 2 * (TICK_MS + Math.min(...othersMs));
}

function noticeElection(s: Step, answering: Path, raftTerm: number): void {
  const { leader } = s.table;
  if (raftTerm <= s.table.raftTerm) return;
  // A leader is usually replaced because it has failed.
  if (leader !== null && leader.path !== answering) doubt(leader.path);
  onRaftTerm(s, raftTerm);
}
