/**
 * Decides when a channel probes, dials and moves calls. It does no I/O and reads no clock; docs/inside/sdk.md has the diagram.
 *
 * 1. Only an answer from a member proves that it is alive, and only an answer on a stream proves that the stream is. A PING proves
 *    the next hop.
 * 2. A call is moved only when something that began later has overtaken it: a probe, a connection or a leader. So none is moved if the
 *    whole cluster is distant, overloaded or electing, or if this process was blocked.
 * 3. Only repeatable calls are moved, and they end as possibly applied.
 * 4. A connection is replaced only after its successor is established.
 * 5. Busy members get fewer probes and dials, never more.
 */
import { nextBelow, type Prng } from "@conclave/base";
import type { Cause, Failure, ProbeResult, Report, Survey } from "../grpc/call.ts";
import {
  type Attempt,
  type BackoffOptions,
  INTERVAL_MS,
  type MemberTable,
  NEVER,
  type Path,
  type Probe,
  type WatchedCall,
} from "./member-table.ts";
import { onSurvey, onTerm, pathsToSurvey } from "./survey.ts";

export type PathEvent =
  | Report
  | { readonly kind: "reached" | "established"; readonly attempt: Attempt }
  | { readonly kind: "dialFailed"; readonly attempt: Attempt; readonly failure: Failure }
  /** The connection accepts no more calls. */
  | { readonly kind: "lost"; readonly failure: Failure; readonly wasRecycled: boolean }
  /** The delay of the last `wait` has passed. */
  | { readonly kind: "due" }
  | { readonly kind: "probed"; readonly probe: Probe; readonly result: ProbeResult }
  | { readonly kind: "surveyed"; readonly survey: Survey | null };

export type Event =
  | { readonly kind: "start" }
  | { readonly kind: "paths"; readonly paths: readonly Path[] }
  /** `called`: a call begins. `sent`: it has sent a message. `waiting`: no path takes it. */
  | { readonly kind: "called" | "sent" | "waiting"; readonly call: WatchedCall }
  | { readonly kind: "tick"; readonly waiting: readonly WatchedCall[] }
  | (PathEvent & { readonly path: Path });

/** `wait` and `tickAfter` replace the previous timer of the path or the table. An infinite delay only cancels it. */
export type Action =
  | { readonly kind: "dial" | "adopt" | "abandon"; readonly path: Path; readonly attempt: Attempt }
  | { readonly kind: "wait"; readonly path: Path; readonly delayMs: number }
  | { readonly kind: "ping" | "survey" | "retire"; readonly path: Path }
  | { readonly kind: "probe"; readonly path: Path; readonly probe: Probe }
  | { readonly kind: "heartbeat"; readonly call: WatchedCall }
  | {
      readonly kind: "move";
      readonly call: WatchedCall;
      readonly cause: Cause;
      readonly why: string;
    }
  | { readonly kind: "tickAfter"; readonly delayMs: number };

/** Time between two ticks while a response is outstanding. A call that is seen by two of them is late. ms */
const TICK_MS = 150;
/** Probes that other paths answer first, before a path is unresponsive. Count. */
const ROUNDS = 3;
/** A probe can be queued behind the requests that would be moved, so one more round is allowed per this many of their bytes. */
const BYTES_PER_ROUND = 16 * 1024;
/** Intervals between two probes of a path that is not ready. Count. */
const RECOVERY_INTERVALS = 4;
/** After this many slow probes in a row, the interval is this many round trips. An election causes one slow probe per path. */
const CONGESTION = { probes: 9, roundTrips: 20 } as const;
/** A connection is pinged when a call has waited for this long, and nothing has been received meanwhile. ms */
const SILENT_MS = 900;
/** With a single endpoint, only a new connection leaves a hung member, and it must do so before a default session ends. ms */
const SINGLE_PATIENCE_MAX_MS = 600;
/** A subscription whose member has been silent for this long is asked for a heartbeat. That replaces the keepalive PING at 7 s. ms */
const HEARTBEAT_MS = 6_800;
/** After this many answers of one member on a connection, no proxy is assumed to choose the member for each call. Count. */
const PINNED_ANSWERS = 8;
/** While a proxy uses a hung member: the tick, a call's time, and the moves after which that doubles, because the call may be slow. */
const HUNG = { tickMs: 50, afterMs: 40, moves: 7 } as const;
/** Without proof of a hung member behind a proxy: a call's time, and how rarely unary calls are moved. ms */
const GUESS = { afterMs: 400, everyMs: 30_000 } as const;
/** Time between two concurrent attempts to connect. TCP repeats a lost SYN only after a second. ms */
const REDIAL_MS = 250;
/** Concurrent attempts that a load balancer has accepted: it may have chosen a hung member. A member itself gets one. Count. */
const BALANCER_ATTEMPTS_MAX = 5;
/** How long a silent connection may still respond after its successor is established: as long as that took, within these bounds. ms */
const LATE_RESPONSE_MS = { min: 20, max: 500 } as const;

/** One call of {@link step}. */
interface Step {
  readonly table: MemberTable;
  readonly nowMs: number;
  readonly actions: Action[];
}

/** Applies an event to the table. @returns what the channel must do, in order */
export function step(table: MemberTable, event: Event, nowMs: number): Action[] {
  const s: Step = { table, nowMs, actions: [] };
  if (event.kind === "start") onStart(s);
  else if (event.kind === "paths") onPaths(s, event.paths);
  else if (event.kind === "tick") onTick(s, event.waiting);
  else if ("call" in event) onCall(s, event.kind, event.call);
  else if (table.paths.includes(event.path)) onPathEvent(s, event.path, event);
  // These hold after every event.
  const { paths } = table;
  if (!paths.some(isReady)) hasten(s, paths);
  if (event.kind !== "tick" && paths.some(needsProof)) tickWithin(s, TICK_MS);
  if (paths.some(serves)) table.reachability = "connected";
  else if (paths.every(({ failure }) => failure !== null)) table.reachability = "disconnected";
  return s.actions;
}

const isReady = (path: Path): boolean => path.state === "ready";
const serves = (path: Path): boolean => path.isConnected && path.failure === null;
const needsProof = (path: Path): boolean => path.isConnected && !(isReady(path) && serves(path));

function onPathEvent(s: Step, path: Path, event: PathEvent): void {
  if ("attempt" in event && !path.attempts.includes(event.attempt)) return;
  if (event.kind === "answered") onAnswered(s, path, event);
  else if (event.kind === "leaderless") onFailure(s, path, event.failure);
  else if (event.kind === "unavailable") maybeProbe(s, path, s.table.intervalMs, false);
  else if (event.kind === "reached") event.attempt.stage = "reached";
  else if (event.kind === "established") onEstablished(s, path, event.attempt);
  else if (event.kind === "dialFailed") onDialFailed(s, path, event.attempt, event.failure);
  else if (event.kind === "lost") onLost(s, path, event.failure, event.wasRecycled);
  else if (event.kind === "due") onDue(s, path);
  else if (event.kind === "probed") onProbed(s, path, event.probe, event.result);
  else if (event.kind === "surveyed") {
    if (event.survey !== null && !path.link.isDraining) identify(s, path, event.survey.memberId);
    onSurvey(s.table, path, event.survey, s.nowMs);
  }
}

// ---- calls and ticks --------------------------------------------------------------------------------------------

const isWatched = ({ options }: WatchedCall): boolean => options.failover !== undefined;
const isMovable = ({ options }: WatchedCall): boolean => options.failover?.kind === "repeatable";
const isSubscribed = ({ options }: WatchedCall) => options.failover?.isSubscribed?.() === true;
/** Negative if no tick has seen the call wait. ms */
const waitedMsOf = (call: WatchedCall, atMs: number): number => atMs - (call.seenAtMs ?? NEVER);

function uploadRounds({ link }: Path): number {
  const bytes = link.calls.filter(isMovable).reduce((sum, call) => sum + call.requestBytes, 0);
  return Math.floor(bytes / BYTES_PER_ROUND);
}

/** How long a renewal or a routine probe may take. ms */
function patienceMsOf({ intervalMs, paths }: MemberTable): number {
  const patienceMs = (intervalMs - INTERVAL_MS.min) / 4;
  return paths.length === 1 ? Math.min(patienceMs, SINGLE_PATIENCE_MAX_MS) : patienceMs;
}

function lateCalls({ table, nowMs }: Step, { link }: Path): WatchedCall[] {
  const patienceMs = patienceMsOf(table);
  return link.calls.filter((call) => waitedMsOf(call, nowMs) >= (call.isUnary ? 0 : patienceMs));
}

function onCall(s: Step, kind: "called" | "sent" | "waiting", call: WatchedCall): void {
  const { table } = s;
  const { failover, endpoint, avoidEndpoint, isUrgent, isProbe } = call.options;
  if (failover?.isSubscribed || !table.failover?.isSubscribed)
    table.failover = failover ?? table.failover;
  if (failover !== undefined) tickFor(s, call);
  const avoided = kind === "called" && isUrgent ? table.find(avoidEndpoint) : undefined;
  if (avoided?.isConnected && !table.isBusy) redial(s, avoided, true);
  if (kind !== "waiting") return;
  for (const path of table.eligible(call.options)) {
    if (endpoint !== undefined && !isProbe) hasten(s, [path]);
    if (isUrgent) redial(s, path, false);
    if (path.link.connection?.isStale) s.actions.push({ kind: "ping", path });
  }
}

function tickWithin({ table, actions }: Step, delayMs: number): void {
  if (table.tickDelayMs <= delayMs || table.failover === null) return;
  table.tickDelayMs = delayMs;
  actions.push({ kind: "tickAfter", delayMs });
}

/** In a fleet, frequent ticks for renewals would saturate the processes that wait. */
function tickFor(s: Step, call: WatchedCall): void {
  if (!call.isUnary) tickWithin(s, Math.max(TICK_MS, patienceMsOf(s.table) / 2));
  else tickWithin(s, s.table.paths.some(hasHungMember) ? HUNG.tickMs : TICK_MS);
}

function onTick(s: Step, waiting: readonly WatchedCall[]): void {
  const { table, nowMs } = s;
  table.tickDelayMs = NEVER;
  const connected = table.paths.filter(({ isConnected }) => isConnected);
  if (connected.length === 0) return;
  const calls = [...connected.flatMap(({ link }) => link.calls), ...waiting].filter(isWatched);
  const isAlone = connected.length === 1;
  if (isAlone) connected[0]!.inquiry = null;
  // The last connection may be hung, and only another one can show that.
  if (isAlone && (waiting.length > 0 || calls.some(({ seenAtMs }) => seenAtMs !== null)))
    hasten(s, table.paths);
  replaceSilentConnections(s, connected, waiting);
  // Before new inquiries begin: most of them end with their first probe.
  const overdue = connected.filter((path) => isOverdue(s, path));
  for (const path of overdue) doubt(path);
  for (const path of connected) {
    probeIfDue(s, path, isAlone, overdue);
    for (const call of path.link.calls.filter(isSubscribed)) maybeAskHeartbeat(s, path, call);
    // etcd drops a request that it has forwarded to the previous leader, and reports that only after 7 s.
    if (nowMs < table.electedAtMs + 2 * TICK_MS) continue;
    const isOlder = (call: WatchedCall) => call.isUnary && waitedMsOf(call, table.electedAtMs) > 0;
    move(s, path, isOlder, "moved", "has not responded since the leader changed");
  }
  for (const call of calls.filter(({ isAwaited }) => isAwaited)) {
    call.seenAtMs ??= nowMs;
    tickFor(s, call);
  }
}

/** Moves the repeatable calls that `applies` to. @returns those calls */
function move(
  { actions }: Step,
  { endpoint, link }: Path,
  applies: (call: WatchedCall) => boolean,
  cause: Cause,
  why: string,
): WatchedCall[] {
  const calls = link.calls.filter((call) => isMovable(call) && applies(call));
  for (const call of calls) actions.push({ kind: "move", call, cause, why: `${endpoint} ${why}` });
  return calls;
}

/** Any answer on a path proves its streams, unless they may be on another member. */
function maybeAskHeartbeat(s: Step, path: Path, call: WatchedCall): void {
  if (call.options.failover?.heartbeat === undefined) return;
  call.checkedAtMs ??= s.nowMs;
  const isAmbiguous = path.isShared || path.link.isDraining || call.isAwaited;
  const provenAtMs = call.seenAtMs ?? (isAmbiguous ? call.checkedAtMs : path.answeredAtMs);
  const leftMs = Math.max(call.checkedAtMs, provenAtMs) + HEARTBEAT_MS - s.nowMs;
  tickWithin(s, leftMs > 0 ? leftMs : HEARTBEAT_MS);
  if (leftMs > 0) return;
  call.checkedAtMs = s.nowMs;
  s.actions.push({ kind: "heartbeat", call });
}

// ---- when to probe ----------------------------------------------------------------------------------------------

/** The oldest probe that no later one has overtaken. */
const pendingProbe = ({ probes, respondedToMs }: Path): Probe | undefined =>
  probes.find(({ sentAtMs }) => sentAtMs > respondedToMs);

/** A later probe has overtaken an earlier one, so the proxy still sends calls to a member that does not answer. */
const hasHungMember = ({ isShared, probes, respondedToMs }: Path): boolean =>
  isShared && probes.some(({ sentAtMs }) => sentAtMs < respondedToMs);

function isOverdue(s: Step, path: Path): boolean {
  if (path.inquiry === null) return false;
  return s.nowMs >= path.inquiry.sinceMs + patienceMsOf(s.table) || lateCalls(s, path).length > 0;
}

/** Each reason to probe a path asks for a period, and the shortest one applies. */
function probeIfDue(s: Step, path: Path, isAlone: boolean, overdue: readonly Path[]): void {
  const { table, nowMs } = s;
  const { intervalMs } = table;
  const late = lateCalls(s, path).filter(({ options }) => !(isAlone && options.isSignIn));
  // Within the interval, only a call that is newer than the last probe and much slower says anything new.
  const isNews = (call: WatchedCall): boolean =>
    pendingProbe(path) !== undefined ||
    (call.seenAtMs! >= path.probedAtMs &&
      waitedMsOf(call, nowMs) >= 2 * (path.roundTripMs ?? NEVER));
  const ownMs = Math.min(
    late.length > 0 ? intervalMs : NEVER,
    !isAlone && late.some(isNews) ? 0 : NEVER,
    !isAlone && path.link.calls.some(isSubscribed) ? intervalMs : NEVER,
  );
  if (!isAlone && ownMs < NEVER && nowMs >= path.probedAtMs + ownMs)
    path.inquiry ??= { sinceMs: nowMs, roundBeganMs: nowMs, lostRounds: 0 };
  // Behind a proxy, other probes may reach other members. On the only path, they find out whether there is a proxy.
  const mayBeShared = path.isShared || (isAlone && path.answers < PINNED_ANSWERS);
  const isBurst = mayBeShared && (late.length > 0 || overdue.includes(path));
  const needsWitness = (call: WatchedCall): boolean =>
    waitedMsOf(call, nowMs) >= allowedMsOf(s, path, call) ||
    (isMovable(call) && !hasHungMember(path) && waitedMsOf(call, nowMs) < GUESS.afterMs);
  const periodMs = Math.min(
    ownMs,
    overdue.length === 0 ? NEVER : path.roundTripMs === null && !isBurst ? intervalMs : 0,
    isBurst && late.some(needsWitness) ? 0 : NEVER,
    needsProof(path) ? intervalMs * (isReady(path) ? 1 : RECOVERY_INTERVALS) : NEVER,
  );
  maybeProbe(s, path, periodMs, isBurst);
  // Late calls and inquiries have ticks of their own, which count the rounds.
  const leftMs = path.probedAtMs + periodMs - nowMs;
  if (late.length + overdue.length === 0) tickWithin(s, leftMs > 0 ? leftMs : periodMs);
  if (path.inquiry !== null)
    tickWithin(s, Math.max(TICK_MS, path.inquiry.sinceMs + patienceMsOf(table) - nowMs));
}

/** A member gets one probe at a time. Bursts go on while they are unanswered, with pauses that double. */
function maybeProbe(s: Step, path: Path, periodMs: number, isBurst: boolean): void {
  const pending = pendingProbe(path);
  if (!path.isConnected || periodMs === NEVER || (pending && !isBurst)) return;
  const pauseMs = pending ? path.probedAtMs - pending.sentAtMs : 0;
  if (s.nowMs < path.probedAtMs + Math.max(periodMs, pauseMs)) return;
  path.probedAtMs = s.nowMs;
  // The size of a burst is random, or a proxy that takes turns could send every repetition of a call to the same member.
  for (let count = isBurst ? 2 + nextBelow(s.table.prng, 3) : 1; count > 0; count -= 1) {
    const probe = { sentAtMs: s.nowMs };
    path.probes.push(probe);
    s.actions.push({ kind: "probe", path, probe });
  }
}

/** @param askedMs infinite if the member has refused the probe. It logs each refusal, so it is asked rarely. */
function pace(table: MemberTable, askedMs: number, roundTripMs: number): void {
  const { min, max } = INTERVAL_MS;
  // It falls gradually: a member that has just restarted has few clients, although the fleet is large.
  const fleetMs = Math.min(max, Math.max(askedMs, table.fleetMs * 0.85));
  if (askedMs !== NEVER) table.fleetMs = fleetMs < min ? 0 : fleetMs;
  table.slowProbes = roundTripMs > TICK_MS ? table.slowProbes + 1 : 0;
  const slowMs = table.slowProbes < CONGESTION.probes ? 0 : CONGESTION.roundTrips * roundTripMs;
  // A single path has no routine probes that would shorten the interval again.
  const ownMs = table.paths.length > 1 ? Math.max(askedMs, slowMs) : 0;
  table.intervalMs = Math.min(max, Math.max(min, table.fleetMs, ownMs));
}

// ---- what an answer proves --------------------------------------------------------------------------------------

function doubt(path: Path): void {
  if (isReady(path)) path.state = "doubted";
}

function onAnswered(s: Step, path: Path, answer: Report & { kind: "answered" }): void {
  if (answer.options?.isWrite) path.movedWrites = 0;
  if (path.isConnected && answer.hasLeader) onServed(s, path);
  if (!path.link.isDraining) identify(s, path, answer.memberId);
  for (const each of pathsToSurvey(s.table, answer, s.nowMs)) {
    each.surveyedAtMs = s.nowMs;
    s.actions.push({ kind: "survey", path: each });
  }
}

/** A member that has a leader has answered. */
function onServed({ nowMs }: Step, path: Path): void {
  path.answeredAtMs = nowMs;
  path.failure = path.replaceFromMs = null;
  path.failedDials = 0;
  if (path.state === "doubted" && path.inquiry === null) path.state = "ready";
}

function identify({ table }: Step, path: Path, memberId: bigint): void {
  if (!path.isConnected) return;
  path.answers += 1;
  if (memberId === 0n || memberId === path.memberId) return;
  path.isShared ||= path.memberId !== 0n;
  table.hasBalancers ||= table.paths.some((other) => other.memberId === memberId);
  path.memberId = memberId;
}

/** A probe's response may be queued behind a large message that is still arriving. */
const isReceivingSince = ({ link }: Path, sinceMs: number): boolean =>
  (link.connection?.heardAtMs ?? 0) > sinceMs && link.calls.some(({ isReceiving }) => isReceiving);

function onProbed(s: Step, path: Path, probe: Probe, result: ProbeResult): void {
  const { table, nowMs } = s;
  const { isHealthy, failure, answer } = result;
  if (!path.probes.includes(probe)) return;
  path.probes = path.probes.filter((each) => each !== probe);
  if (isHealthy || failure?.waitedMs === 0)
    path.respondedToMs = Math.max(path.respondedToMs, probe.sentAtMs);
  path.roundTripMs = isHealthy ? nowMs - probe.sentAtMs : null;
  if (isHealthy || !path.link.calls.some(isWatched)) path.inquiry = null;
  if (path.roundTripMs === null) {
    const isAlive = path.answeredAtMs > probe.sentAtMs || isReceivingSince(path, probe.sentAtMs);
    if (failure && !isAlive) onFailure(s, path, failure);
    return;
  }
  const others = table.paths.filter((other) => other !== path);
  const rivalsMs = others.map((each) => (each.isResponsive ? each.roundTripMs : null) ?? NEVER);
  if (path.roundTripMs <= 2 * (TICK_MS + Math.min(...rivalsMs))) path.state = "ready";
  pace(table, result.intervalMs, path.roundTripMs);
  onServed(s, path);
  identify(s, path, answer?.memberId ?? 0n);
  if (answer && answer.raftTerm > table.term) {
    // A leader is usually replaced because it has failed.
    if (table.leader !== null && table.leader.path !== path) doubt(table.leader.path);
    onTerm(table, answer.raftTerm, nowMs);
  }
  if (path.isShared) overtakeCalls(s, path, probe);
  for (const other of others) overtakePath(s, other, probe);
}

const NOT_RESPONDING = "is not responding, while other endpoints are";

/** Another path has answered `probe`. */
function overtakePath(s: Step, path: Path, probe: Probe): void {
  const { inquiry } = path;
  if (inquiry === null || probe.sentAtMs <= inquiry.roundBeganMs) return;
  if (!isReceivingSince(path, inquiry.roundBeganMs)) inquiry.lostRounds += 1;
  inquiry.roundBeganMs = probe.sentAtMs;
  if (inquiry.lostRounds >= ROUNDS) path.state = "unresponsive";
  if (inquiry.lostRounds < ROUNDS + uploadRounds(path)) return;
  path.inquiry = null;
  move(s, path, () => true, path.isShared ? "moved" : "unresponsive", NOT_RESPONDING);
}

/** How long a call on a shared path may wait before a probe can overtake it. Writes share a log, so they are all slow if one is. ms */
function allowedMsOf({ nowMs }: Step, path: Path, call: WatchedCall): number {
  if (!isMovable(call) || call.isReceiving) return NEVER;
  const { isWrite, moves = 0 } = call.options;
  const uploadMs = uploadRounds(path) * TICK_MS;
  const doublings = Math.max(0, (isWrite ? path.movedWrites : moves) - HUNG.moves);
  if (hasHungMember(path)) return HUNG.afterMs * 2 ** doublings + uploadMs;
  const mayGuess = call.seenAtMs! <= path.guessedAtMs || nowMs >= path.guessedAtMs + GUESS.everyMs;
  return !call.isUnary || (mayGuess && moves === 0) ? GUESS.afterMs + uploadMs : NEVER;
}

/** A member behind a shared path has answered `probe`. */
function overtakeCalls(s: Step, path: Path, { sentAtMs }: Probe): void {
  const isStuck = (call: WatchedCall) => waitedMsOf(call, sentAtMs) >= allowedMsOf(s, path, call);
  const why = "has not responded, while other members behind it have";
  const moved = move(s, path, isStuck, "moved", why);
  if (moved.some(({ options }) => options.isWrite)) path.movedWrites += 1;
  const isNew = (call: WatchedCall) => call.isUnary && call.seenAtMs! > path.guessedAtMs;
  if (!hasHungMember(path) && moved.some(isNew)) path.guessedAtMs = s.nowMs;
}

// ---- when to dial -----------------------------------------------------------------------------------------------

/** The member of a connected path cannot serve. If no other path can, a new connection may reach another member. */
function onFailure(s: Step, failed: Path, failure: Failure): void {
  const { table, nowMs } = s;
  const { mayBeBalanced, backoff, prng } = table;
  const isSameMember = ({ memberId, isShared }: Path): boolean =>
    memberId !== 0n && memberId === failed.memberId && !isShared && !failed.isShared;
  const paths = table.paths.filter((p) => p.isConnected && (p === failed || isSameMember(p)));
  for (const path of paths) {
    path.failure = failure;
    doubt(path);
  }
  if (table.paths.some((path) => path.isResponsive && serves(path))) return;
  if (table.isBusy && !mayBeBalanced) return;
  for (const path of paths.filter(({ isShared }) => !isShared)) {
    // Endpoints that have led to different members are given the time for an election.
    path.replaceFromMs ??= nowMs + (mayBeBalanced ? 0 : backoff.maxMs);
    if (nowMs < path.replaceFromMs) continue;
    path.failedDials += 1;
    path.replaceFromMs = nowMs + backoffMs(backoff, mayBeBalanced ? path.failedDials : NEVER, prng);
    redial(s, path, true);
  }
}

/** Compares a silent connection with a new one. That leaves a hung member behind a TCP balancer, and does not wait for TCP's retransmissions. */
function replaceSilentConnections(s: Step, paths: Path[], waiting: readonly WatchedCall[]): void {
  const responsive = paths.filter(({ isResponsive }) => isResponsive);
  const trusted = responsive.length > 0 ? responsive : paths;
  const sinceMs = s.nowMs - SILENT_MS - patienceMsOf(s.table);
  const calls = [...trusted.flatMap(({ link }) => link.calls), ...waiting];
  if (!calls.some((call) => waitedMsOf(call, sinceMs) >= 0)) return;
  for (const path of trusted) {
    const { heardAtMs = NEVER, pingedAtMs } = path.link.connection ?? {};
    if (s.nowMs - (pingedAtMs ?? NEVER) >= (1 + uploadRounds(path)) * TICK_MS) {
      doubt(path);
      redial(s, path, false);
    } else if (heardAtMs <= sinceMs) s.actions.push({ kind: "ping", path });
  }
}

/** The delay after `failures` consecutive failures, counted from 1 (gRPC's connection backoff). ms */
export function backoffMs(options: BackoffOptions, failures: number, prng: Prng): number {
  const waitMs = Math.min(options.initialMs * options.factor ** (failures - 1), options.maxMs);
  const drawn = (prng.nextUint32() / 2 ** 32) * 2 - 1;
  return waitMs * (1 + options.jitter * drawn);
}

function onStart(s: Step): void {
  if (s.table.reachability === "idle") s.table.reachability = "connecting";
  for (const path of s.table.paths) if (path.state === "idle") dial(s, path, true);
}

function onPaths(s: Step, paths: readonly Path[]): void {
  const { table } = s;
  for (const path of table.paths.filter((each) => !paths.includes(each))) {
    if (path === table.leader?.path) table.leader = null;
    stopDialling(s, path);
    s.actions.push({ kind: "retire", path });
    leaveConnection(s, path, isDead(s, path, NEVER));
  }
  table.paths = paths;
  if (table.reachability !== "idle") onStart(s);
}

function dial(s: Step, path: Path, isForced: boolean): void {
  if (path.state === "down") stopDialling(s, path);
  if (!path.isConnected) path.state = "connecting";
  const attempt: Attempt = { isForced, startedMs: s.nowMs, stage: "dialled" };
  path.attempts.push(attempt);
  path.dialledAtMs = s.nowMs;
  s.actions.push({ kind: "dial", path, attempt });
}

/** Dials without waiting for the backoff or for earlier attempts. The current connection is kept if it responds, unless `isForced`. */
function redial(s: Step, path: Path, isForced: boolean): void {
  const { mayBeBalanced, backoff } = s.table;
  if (path.attempts.some(({ stage }) => stage === "established")) return;
  const reached = path.attempts.filter(({ stage }) => stage === "reached").length;
  if (reached >= (mayBeBalanced ? BALANCER_ATTEMPTS_MAX : 1)) return;
  const pauseMs = path.state === "down" ? backoff.initialMs : REDIAL_MS;
  if (s.nowMs - path.dialledAtMs >= pauseMs) dial(s, path, isForced);
}

/** Cancels the path's timer, and abandons its attempts except `kept`. */
function stopDialling({ actions }: Step, path: Path, kept?: Attempt): void {
  actions.push({ kind: "wait", path, delayMs: NEVER });
  for (const attempt of path.attempts)
    if (attempt !== kept) actions.push({ kind: "abandon", path, attempt });
  path.attempts = kept ? [kept] : [];
}

function onEstablished(s: Step, path: Path, attempt: Attempt): void {
  attempt.stage = "established";
  stopDialling(s, path, attempt);
  // A member that resumes, or that has become distant, can answer on the new connection just before the old one.
  const { min, max } = LATE_RESPONSE_MS;
  const delayMs = Math.min(max, Math.max(min, s.nowMs - attempt.startedMs));
  if (path.isConnected && !attempt.isForced) s.actions.push({ kind: "wait", path, delayMs });
  else adopt(s, path, attempt);
}

function onDue(s: Step, path: Path): void {
  const attempt = path.attempts.find(({ stage }) => stage === "established");
  if (attempt !== undefined) adopt(s, path, attempt);
  else if (path.state === "down") dial(s, path, true);
}

/** Whether a PING is unanswered. Other input excuses that only for `patienceMs`: after an outage, one direction can resume long before the other. */
function isDead({ nowMs }: Step, { link: { connection } }: Path, patienceMs: number): boolean {
  if (connection === null || connection.pingedAtMs === null) return false;
  return connection.heardAtMs < connection.pingedAtMs || nowMs - connection.pingedAtMs > patienceMs;
}

function adopt(s: Step, path: Path, attempt: Attempt): void {
  const { table, nowMs } = s;
  // A round trip on a working connection is shorter than a dial, unless it waits behind other data.
  const wasDead = isDead(s, path, 2 * (nowMs - attempt.startedMs));
  if (path.isConnected && !wasDead && !attempt.isForced) {
    stopDialling(s, path);
    return;
  }
  path.attempts = [];
  path.connectedAtMs = nowMs;
  s.actions.push({ kind: "adopt", path, attempt });
  // Calls can now be compared with this path, also those that remain on its earlier connections.
  tickWithin(s, table.intervalMs);
  if (path.isConnected) {
    if (pendingProbe(path) !== undefined) {
      doubt(path);
      path.failure ??= { message: "no response" };
    }
    leaveConnection(s, path, wasDead);
    if (!isReady(path)) maybeProbe(s, path, 0, false);
    return;
  }
  path.state = "ready";
  path.replaceFromMs = null;
  // A connection does not end an outage: its member may have no leader. The client's own calls get an interval to show that it has.
  if (table.reachability === "disconnected" && table.failover !== null) {
    path.failure ??= { message: "no response" };
    path.probedAtMs = nowMs;
  } else path.failure = null;
}

/** If the connection responds, only the calls that await a response stay on it. */
function leaveConnection(s: Step, path: Path, wasDead: boolean): void {
  const cause = wasDead ? "unresponsive" : "moved";
  const why = wasDead ? NOT_RESPONDING : "has been replaced";
  const leaves = (call: WatchedCall) => !call.isAwaited || !!call.options.failover?.isSubscribed;
  move(s, path, (call) => wasDead || leaves(call), cause, why);
  for (const call of path.link.calls)
    if (call.options.isProbe) s.actions.push({ kind: "move", call, cause, why });
  forgetMember(path);
}

function forgetMember(path: Path): void {
  [path.memberId, path.answers, path.probes, path.inquiry] = [0n, 0, [], null];
}

function onDialFailed(s: Step, path: Path, attempt: Attempt, failure: Failure): void {
  path.attempts = path.attempts.filter((each) => each !== attempt);
  s.actions.push({ kind: "abandon", path, attempt });
  if (path.state === "connecting") goDown(s, path, failure);
}

/** A connection that has served for a while is replaced without a backoff. */
function onLost(s: Step, path: Path, failure: Failure, wasRecycled: boolean): void {
  forgetMember(path);
  const hasServed = wasRecycled || s.nowMs - path.connectedAtMs >= s.table.backoff.initialMs;
  goDown(s, path, hasServed ? null : failure);
  // Silence already shows a failure. The next attempt would take much longer to show it, because a hung member's host accepts it.
  if (failure.waitedMs !== undefined) path.failure = failure;
}

function goDown(s: Step, path: Path, failure: Failure | null): void {
  const { table, nowMs } = s;
  path.state = "down";
  path.failure = failure;
  path.failedDials = failure === null ? 0 : path.failedDials + 1;
  const delayMs = failure === null ? 0 : backoffMs(table.backoff, path.failedDials, table.prng);
  // All clients lose a member at the same moment. Those that have another one return to it gradually.
  const spreadMs = table.isBusy && table.paths.some(isReady) ? Math.floor(table.intervalMs) : 0;
  const waitMs = Math.max(delayMs, spreadMs && spreadMs / 2 + nextBelow(table.prng, spreadMs));
  path.backoffEndsMs = waitMs > delayMs ? nowMs + delayMs : null;
  if (waitMs === 0) dial(s, path, true);
  else {
    stopDialling(s, path);
    s.actions.push({ kind: "wait", path, delayMs: waitMs });
  }
}

/** Moves postponed attempts back to the end of their backoff. */
function hasten({ nowMs, actions }: Step, paths: readonly Path[]): void {
  for (const path of paths) {
    if (path.state !== "down" || path.backoffEndsMs === null) continue;
    actions.push({ kind: "wait", path, delayMs: Math.max(0, path.backoffEndsMs - nowMs) });
    path.backoffEndsMs = null;
  }
}
