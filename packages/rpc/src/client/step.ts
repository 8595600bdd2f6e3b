/**
 * Decides when a channel dials, probes and moves calls. It does no I/O and reads no clock; docs/reference/connections.md has the diagram.
 *
 * 1. Only an answer from a member proves that it is alive, and only an answer on a stream proves that the stream is. A PING proves
 *    the next hop.
 * 2. A call is moved only on evidence that something else works: answered probes, a new connection or a new leader. So none is moved
 *    if the whole cluster is distant, overloaded or electing, or if this process was blocked.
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
  type Path,
  type Probe,
  type WatchedCall,
} from "./member-table.ts";
import { rankOf } from "./pick.ts";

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

/** `called`: a call begins. `sent`: it has sent a message. `waiting`: no path takes it. `diverted`: only a doubted or avoided one does. */
interface CallEvent {
  readonly kind: "called" | "sent" | "waiting" | "diverted";
  readonly call: WatchedCall;
}

export type Event =
  | { readonly kind: "start" }
  | { readonly kind: "paths"; readonly paths: readonly Path[] }
  | CallEvent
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

const NEVER = Number.POSITIVE_INFINITY;
/** Time between two ticks while a response is outstanding. A call that is seen by two of them is late. ms */
const TICK_MS = 150;
/** Probes that others answer first, before calls move. Count. */
const ROUNDS = 3;
/** A probe can be queued behind the requests that would be moved, so one more round is allowed per this many of their bytes. */
const BYTES_PER_ROUND = 16 * 1024;
/** Intervals between two probes of a doubted path. Count. */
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
/** Writes that were moved this many times in a row are more likely slow than unlucky. Count. */
const MOVED_WRITES_MAX = 8;
/** How long {@link Path.leniency} lasts. ms */
const LENIENCY_MS = 30_000;
/** Time between two concurrent attempts to connect. TCP repeats a lost SYN only after a second. ms */
const REDIAL_MS = 250;
/** Concurrent attempts that a load balancer has accepted: it may have chosen a hung member. A member itself gets one. Count. */
const BALANCER_ATTEMPTS_MAX = 5;
/** How long a silent connection may still respond after its successor is established: as long as that took, within these bounds. ms */
const LATE_RESPONSE_MS = { min: 20, max: 500 } as const;
/** Time between two surveys. It doubles while calls keep missing the leader, which may not be among the endpoints. ms */
const SURVEY_DELAY_MS = { min: 100, max: 5_000 } as const;
/** In a fleet, a survey takes this many calls that missed the leader. Most of its clients make too few to benefit. */
const FLEET_MISSES = 16;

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
  else if ("call" in event) onCall(s, event);
  else if (table.paths.includes(event.path)) onPathEvent(s, event.path, event);
  const serves = (path: Path) => path.isConnected && !path.failure && !isUnproven(table, path);
  if (table.paths.some(serves)) table.reachability = "connected";
  else if (table.paths.every((path) => path.failure !== null)) table.reachability = "disconnected";
  return s.actions;
}

/** A new connection does not end an outage: its member may have no leader, and a proxy may have no member. */
const isUnproven = (table: MemberTable, path: Path): boolean =>
  table.reachability === "disconnected" && table.canProbe && path.answeredAtMs < path.connectedAtMs;

function onPathEvent(s: Step, path: Path, event: PathEvent): void {
  if ("attempt" in event && !path.attempts.includes(event.attempt)) return;
  if (event.kind === "answered") onAnswered(s, path, event);
  else if (event.kind === "leaderless") onFailure(s, path, event.failure);
  else if (event.kind === "unavailable") maybeProbe(s, path, s.table.intervalMs);
  else if (event.kind === "reached") event.attempt.stage = "reached";
  else if (event.kind === "established") onEstablished(s, path, event.attempt);
  else if (event.kind === "dialFailed") onDialFailed(s, path, event.attempt, event.failure);
  else if (event.kind === "lost") onLost(s, path, event.failure, event.wasRecycled);
  else if (event.kind === "due") onDue(s, path);
  else if (event.kind === "probed") onProbed(s, path, event.probe, event.result);
  else if (event.kind === "surveyed") onSurveyed(s, path, event.survey);
}

// ---- calls ------------------------------------------------------------------------------------------------------

function onCall(s: Step, { kind, call }: CallEvent): void {
  const { table } = s;
  const { failover, endpoint, avoidEndpoint, isUrgent, isProbe } = call.options;
  table.canProbe ||= failover !== undefined;
  if (failover !== undefined) tickWithin(s, tickMsOf(table, call));
  if (kind === "called" && isUrgent && !table.isBusy) {
    const avoided = table.find(avoidEndpoint);
    if (avoided?.isConnected) redial(s, avoided, true);
  }
  if (kind === "called" || kind === "sent") return;
  const paths = table.eligible(call.options);
  const hasGoodPath = paths.some((path) => path.isConnected && rankOf(table, path, call) === 0);
  if (!hasGoodPath && !(isProbe && endpoint !== undefined)) hasten(s, paths);
  if (kind === "diverted") return;
  for (const path of paths) {
    if (isUrgent) redial(s, path, false);
    if (path.link.connection?.isStale) s.actions.push({ kind: "ping", path });
  }
}

function tickWithin({ table, actions }: Step, delayMs: number): void {
  if (table.tickDelayMs <= delayMs) return;
  table.tickDelayMs = delayMs;
  actions.push({ kind: "tickAfter", delayMs });
}

/** How long a renewal or a routine probe may take. ms */
function patienceMsOf({ intervalMs, paths }: MemberTable): number {
  const patienceMs = (intervalMs - INTERVAL_MS.min) / 4;
  return paths.length === 1 ? Math.min(patienceMs, SINGLE_PATIENCE_MAX_MS) : patienceMs;
}

/** In a fleet, frequent ticks would saturate the processes that wait. A proxy may send a call to its hung member several times in a row. */
function tickMsOf(table: MemberTable, call: WatchedCall): number {
  if (!call.isUnary) return Math.max(TICK_MS, patienceMsOf(table) / 2);
  return table.paths.some(hasHungMember) ? TICK_MS / 2 : TICK_MS;
}

const isWatched = ({ options }: WatchedCall): boolean => options.failover !== undefined;
const isMovable = ({ options }: WatchedCall): boolean => options.failover?.kind === "repeatable";
const isSubscribed = ({ options }: WatchedCall) => options.failover?.isSubscribed?.() === true;

/** Negative if no tick has seen the call wait. ms */
const waitedMsOf = ({ nowMs }: Step, call: WatchedCall): number => nowMs - (call.seenAtMs ?? NEVER);

const uploadRounds = (calls: readonly WatchedCall[]): number =>
  Math.floor(calls.reduce((sum, call) => sum + call.requestBytes, 0) / BYTES_PER_ROUND);

function move(s: Step, path: Path, calls: readonly WatchedCall[], cause: Cause, why: string): void {
  for (const call of calls)
    s.actions.push({ kind: "move", call, cause, why: `${path.endpoint} ${why}` });
}

// ---- ticks ------------------------------------------------------------------------------------------------------

function onTick(s: Step, waiting: readonly WatchedCall[]): void {
  const { table, nowMs } = s;
  table.tickDelayMs = NEVER;
  const connected = table.paths.filter(({ isConnected }) => isConnected);
  if (connected.length === 0) return;
  const calls = [...connected.flatMap(({ link }) => link.calls), ...waiting].filter(isWatched);
  if (connected.length === 1) {
    connected[0]!.inquiry = null;
    // The last connection may be hung, and only another one can show that.
    if (waiting.length > 0 || calls.some(({ seenAtMs }) => seenAtMs !== null))
      hasten(s, table.paths);
  }
  replaceSilentConnections(s, connected, waiting);
  // Before new inquiries begin: most of them end with their first probe. Unary calls do not wait for `compareFromMs`.
  const hasSlowCall = ({ link }: Path) => link.calls.some((c) => c.isUnary && c.seenAtMs !== null);
  const overdue = connected.filter(
    (path) => path.inquiry !== null && (nowMs >= path.inquiry.compareFromMs || hasSlowCall(path)),
  );
  for (const path of overdue) doubt(path);
  let delayMs = Math.min(...connected.map((path) => inspect(s, path, connected, overdue)));
  for (const call of calls.filter(({ isAwaited }) => isAwaited)) {
    call.seenAtMs ??= nowMs;
    delayMs = Math.min(delayMs, tickMsOf(table, call));
  }
  tickWithin(s, delayMs);
}

/** Probes a path if its calls, its state or another path's inquiry ask for it. @returns the time until it needs the next tick */
function inspect(s: Step, path: Path, connected: Path[], overdue: Path[]): number {
  const { table, nowMs } = s;
  const { intervalMs } = table;
  const patienceMs = patienceMsOf(table);
  const calls = path.link.calls.filter(isWatched);
  const late = calls.filter((call) => waitedMsOf(s, call) >= (call.isUnary ? 0 : patienceMs));
  const isDue = nowMs - path.probedAtMs >= intervalMs;
  const isRoutine = connected.length > 1 && calls.some(isSubscribed);
  // Within the interval, only a call that is newer than the last probe and much slower says anything new.
  const isNews = (call: WatchedCall): boolean =>
    isDue ||
    unansweredRounds(path) > 0 ||
    (call.seenAtMs! >= path.probedAtMs && waitedMsOf(s, call) >= 2 * (path.roundTripMs ?? NEVER));
  const hasNews = late.some(isNews);
  if (connected.length > 1 && path.inquiry === null && (hasNews || (isRoutine && isDue))) {
    const compareFromMs = nowMs + (hasNews ? 0 : patienceMs);
    path.inquiry = { lostRounds: 0, roundBeganMs: nowMs, compareFromMs };
    maybeProbe(s, path, 0);
  }
  // A witness whose last probe failed is not asked again before the interval has passed.
  if (overdue.length > 0) maybeProbe(s, path, path.roundTripMs === null ? intervalMs : 0);
  // A returning fleet's own calls prove its connections, so they get an interval for that.
  const needsProof = isUnproven(table, path) && nowMs >= path.connectedAtMs + intervalMs;
  if (path.state.kind === "doubted" || needsProof)
    maybeProbe(s, path, RECOVERY_INTERVALS * intervalMs);
  // Behind a proxy, other probes may reach other members. On the only path, they find out whether there is a proxy.
  const isAlone = connected.length === 1 && late.some(({ options }) => !options.isSignIn);
  const mayBeShared = path.isShared || (isAlone && path.answers < PINNED_ANSWERS);
  // A call that gets more time still has its first rounds, which may prove a hung member.
  const needsRound = (call: WatchedCall): boolean =>
    mayBeStuck(s, path, call) || (isMovable(call) && call.lostRounds < ROUNDS - 1);
  if (mayBeShared && (overdue.includes(path) || late.some(needsRound)))
    probeAgain(s, path, TICK_MS, true);
  else if (isAlone && late.length > 0) probeAgain(s, path, intervalMs, false);
  // etcd drops a request that it has forwarded to the previous leader, and reports that only after 7 s.
  if (nowMs >= table.electedAtMs + 2 * TICK_MS) {
    const older = late.filter((call) => call.isUnary && call.seenAtMs! < table.electedAtMs);
    move(s, path, older.filter(isMovable), "moved", "has not responded since the leader changed");
  }
  const untilMs = (periodMs: number): number => {
    const leftMs = path.probedAtMs + periodMs - nowMs;
    return leftMs > 0 ? leftMs : periodMs;
  };
  return Math.min(
    ...calls.filter(isSubscribed).map((call) => maybeAskHeartbeat(s, path, call)),
    path.inquiry === null ? NEVER : Math.max(TICK_MS, path.inquiry.compareFromMs - nowMs),
    isRoutine && path.inquiry === null ? untilMs(intervalMs) : NEVER,
    // Without calls, only a probe notices the end of an outage.
    connected.some((each) => !each.failure && !isUnproven(table, each))
      ? NEVER
      : untilMs(RECOVERY_INTERVALS * intervalMs),
  );
}

/** Any answer on a path proves its streams, unless they may be on another member. @returns the time until the next heartbeat */
function maybeAskHeartbeat({ nowMs, actions }: Step, path: Path, call: WatchedCall): number {
  if (call.options.failover?.heartbeat === undefined) return NEVER;
  const isAmbiguous = path.isShared || path.link.isDraining || call.isAwaited;
  call.checkedAtMs ??= nowMs;
  const provenAtMs = call.seenAtMs ?? (isAmbiguous ? call.checkedAtMs : path.answeredAtMs);
  const leftMs = Math.max(call.checkedAtMs, provenAtMs) + HEARTBEAT_MS - nowMs;
  if (leftMs > 0) return leftMs;
  call.checkedAtMs = nowMs;
  actions.push({ kind: "heartbeat", call });
  return HEARTBEAT_MS;
}

/** Compares a silent connection with a new one. That leaves a hung member behind a TCP balancer, and does not wait for TCP's retransmissions. */
function replaceSilentConnections(s: Step, paths: Path[], waiting: readonly WatchedCall[]): void {
  const responsive = paths.filter(({ isResponsive }) => isResponsive);
  const trusted = responsive.length > 0 ? responsive : paths;
  const silentMs = SILENT_MS + patienceMsOf(s.table);
  const calls = [...trusted.flatMap(({ link }) => link.calls), ...waiting];
  if (!calls.some((call) => waitedMsOf(s, call) >= silentMs)) return;
  for (const path of trusted) {
    const { heardAtMs = NEVER, pingedAtMs } = path.link.connection ?? {};
    const allowedMs = (1 + uploadRounds(path.link.calls.filter(isMovable))) * TICK_MS;
    if (s.nowMs - (pingedAtMs ?? NEVER) >= allowedMs) {
      doubt(path);
      redial(s, path, false);
    } else if (s.nowMs - heardAtMs >= silentMs) s.actions.push({ kind: "ping", path });
  }
}

// ---- probes -----------------------------------------------------------------------------------------------------

/** The times at which probes were sent since the newest one that was answered. Count. */
const unansweredRounds = ({ probes, lastAnswer }: Path): number =>
  new Set(probes.map(({ sentAtMs }) => sentAtMs).filter((ms) => ms > lastAnswer.sentAtMs)).size;

/** A later probe has overtaken an earlier one, so the proxy still sends calls to a member that does not answer. */
const hasHungMember = (path: Path): boolean =>
  path.isShared &&
  path.probes.some(({ sentAtMs }) => sentAtMs < path.lastAnswer.sentAtMs) &&
  path.movedWrites < MOVED_WRITES_MAX;

const leniencyMsOf = ({ nowMs }: Step, { leniency }: Path): number =>
  nowMs < leniency.sinceMs + LENIENCY_MS ? leniency.waitMs : 0;

/** Whether a late call on a shared path competes with the path's probes. */
function mayBeStuck(s: Step, path: Path, call: WatchedCall): boolean {
  const waitMs = call.isUnary && !hasHungMember(path) ? leniencyMsOf(s, path) : 0;
  return isMovable(call) && !call.isReceiving && waitedMsOf(s, call) >= waitMs;
}

function sendProbe({ nowMs, actions }: Step, path: Path): void {
  const probe = { sentAtMs: nowMs };
  path.probes.push(probe);
  path.probedAtMs = nowMs;
  actions.push({ kind: "probe", path, probe });
}

function maybeProbe(s: Step, path: Path, afterMs: number): void {
  const isIdle = path.isConnected && unansweredRounds(path) === 0;
  if (isIdle && s.nowMs - path.probedAtMs >= afterMs) sendProbe(s, path);
}

/** Probes although earlier rounds are unanswered. Each of them after the first doubles the pause. */
function probeAgain(s: Step, path: Path, afterMs: number, isBurst: boolean): void {
  const pauseMs = afterMs * 2 ** Math.max(0, unansweredRounds(path) - 1);
  if (s.nowMs - path.probedAtMs < pauseMs - TICK_MS / 2) return;
  // The size of a burst is random, or a proxy that takes turns could send every repetition of a call to the same member.
  for (let count = isBurst ? 2 + nextBelow(s.table.prng, 3) : 1; count > 0; count -= 1)
    sendProbe(s, path);
}

function onProbed(s: Step, path: Path, probe: Probe, result: ProbeResult): void {
  const { table, nowMs } = s;
  if (!path.probes.includes(probe)) return;
  path.probes = path.probes.filter((each) => each !== probe);
  if (!result.isHealthy) {
    path.roundTripMs = null;
    if (!path.link.calls.some(isWatched)) path.inquiry = null;
    const isAlive = path.answeredAtMs > probe.sentAtMs || isReceivingSince(path, probe.sentAtMs);
    if (result.failure && !isAlive) onFailure(s, path, result.failure);
    return;
  }
  const roundTripMs = nowMs - probe.sentAtMs;
  const others = table.paths.filter((other) => other !== path);
  const rivalsMs = others.map((each) => (each.isResponsive ? each.roundTripMs : null) ?? NEVER);
  const isNewRound = probe.sentAtMs >= path.lastAnswer.atMs;
  if (probe.sentAtMs > path.lastAnswer.sentAtMs) path.lastAnswer = { ...probe, atMs: nowMs };
  path.roundTripMs = roundTripMs;
  path.inquiry = null;
  if (roundTripMs <= 2 * (TICK_MS + Math.min(...rivalsMs))) path.state = { kind: "ready" };
  pace(table, result.intervalMs, roundTripMs);
  onServed(s, path);
  identify(s, path, result.answer?.memberId ?? 0n);
  if (result.answer && result.answer.raftTerm > table.term) {
    // A leader is usually replaced because it has failed.
    if (table.leader !== null && table.leader.path !== path) doubt(table.leader.path);
    onTerm(s, result.answer.raftTerm);
  }
  if (path.isShared && isNewRound) overtakeCalls(s, path, probe);
  for (const other of others) overtakePath(s, other, probe);
}

/** @param askedMs infinite if the member has refused the probe. It logs each refusal, so it is asked rarely. */
function pace(table: MemberTable, askedMs: number, roundTripMs: number): void {
  const { min, max } = INTERVAL_MS;
  if (askedMs !== NEVER) {
    // It falls gradually: a member that has just restarted has few clients, although the fleet is large.
    const fleetMs = Math.min(max, Math.max(askedMs, table.fleetMs * 0.85));
    table.fleetMs = fleetMs < min ? 0 : fleetMs;
  }
  table.slowProbes = roundTripMs > TICK_MS ? table.slowProbes + 1 : 0;
  const slowMs = table.slowProbes < CONGESTION.probes ? 0 : CONGESTION.roundTrips * roundTripMs;
  // A single path has no routine probes that would shorten the interval again.
  const ownMs = table.paths.length > 1 ? Math.max(askedMs, slowMs) : 0;
  table.intervalMs = Math.min(max, Math.max(min, table.fleetMs, ownMs));
}

/** A probe's response may be queued behind a large message that is still arriving. */
const isReceivingSince = ({ link }: Path, sinceMs: number): boolean =>
  (link.connection?.heardAtMs ?? 0) > sinceMs && link.calls.some(({ isReceiving }) => isReceiving);

/** Another path has answered `probe`. */
function overtakePath(s: Step, path: Path, probe: Probe): void {
  const { inquiry, link } = path;
  if (inquiry === null || probe.sentAtMs <= inquiry.roundBeganMs) return;
  const isReceiving = isReceivingSince(path, inquiry.roundBeganMs);
  inquiry.roundBeganMs = probe.sentAtMs;
  if (isReceiving) return;
  inquiry.lostRounds += 1;
  if (inquiry.lostRounds < ROUNDS) return;
  path.state = { kind: "doubted", isUnresponsive: true };
  const movable = link.calls.filter(isMovable);
  if (inquiry.lostRounds < ROUNDS + uploadRounds(movable)) return;
  path.inquiry = null;
  const cause = path.isShared ? "moved" : "unresponsive";
  move(s, path, movable, cause, "is not responding, while other endpoints are");
}

/** A member behind a shared path has answered `probe`. Calls may only be slow, so each move without proof makes the next ones wait longer. */
function overtakeCalls(s: Step, path: Path, probe: Probe): void {
  const isProven = hasHungMember(path);
  const calls = path.link.calls.filter((call) => isMovable(call) && call.seenAtMs !== null);
  const rounds = (isProven ? 1 : ROUNDS) + uploadRounds(calls);
  for (const call of calls) if (call.seenAtMs! < probe.sentAtMs) call.lostRounds += 1;
  // Without proof, a call moves only once: a slow one would otherwise be restarted until it times out.
  const mayMove = (call: WatchedCall): boolean =>
    mayBeStuck(s, path, call) && (isProven || !call.isUnary || !call.options.avoidEndpoint);
  const stuck = calls.filter((call) => call.lostRounds >= rounds && mayMove(call));
  if (stuck.length === 0) return;
  if (stuck.some(({ options }) => options.isWrite)) path.movedWrites += 1;
  move(s, path, stuck, "moved", "has not responded, while other members behind it have");
  if (isProven || !stuck.some((call) => call.isUnary && call.seenAtMs! > path.leniency.sinceMs))
    return;
  const waitMs = Math.max(SILENT_MS, 2 * leniencyMsOf(s, path));
  path.leniency = { waitMs, sinceMs: s.nowMs };
}

// ---- evidence ---------------------------------------------------------------------------------------------------

function doubt(path: Path): void {
  if (path.state.kind === "ready") path.state = { kind: "doubted", isUnresponsive: false };
}

/** A member that has a leader has answered. */
function onServed({ nowMs }: Step, path: Path): void {
  path.answeredAtMs = nowMs;
  path.failure = null;
  path.replacement = null;
  if (path.state.kind === "doubted" && !path.isUnresponsive && path.inquiry === null)
    path.state = { kind: "ready" };
}

function identify({ table }: Step, path: Path, memberId: bigint): void {
  path.answers += 1;
  if (memberId === 0n || memberId === path.memberId) return;
  path.isShared ||= path.memberId !== 0n;
  table.hasBalancers ||= table.paths.some((other) => other.memberId === memberId);
  path.memberId = memberId;
}

/** The member of a connected path cannot serve. If no other path can, a new connection may reach another member. */
function onFailure(s: Step, failed: Path, failure: Failure): void {
  const { table, nowMs } = s;
  const isSameMember = ({ memberId, isShared }: Path): boolean =>
    memberId !== 0n && memberId === failed.memberId && !isShared && !failed.isShared;
  const paths = table.paths.filter((p) => p.isConnected && (p === failed || isSameMember(p)));
  for (const path of paths) {
    path.failure = failure;
    doubt(path);
  }
  if (table.paths.some((path) => path.isResponsive && path.failure === null)) return;
  tickWithin(s, TICK_MS);
  const { mayBeBalanced, backoff, prng } = table;
  if (table.isBusy && !mayBeBalanced) return;
  for (const path of paths.filter(({ isShared }) => !isShared)) {
    // Endpoints that have led to different members are given the time for an election.
    path.replacement ??= { count: 0, fromMs: nowMs + (mayBeBalanced ? 0 : backoff.maxMs) };
    if (nowMs < path.replacement.fromMs) continue;
    const count = mayBeBalanced ? path.replacement.count + 1 : NEVER;
    path.replacement = { count, fromMs: nowMs + backoffMs(backoff, count, prng) };
    redial(s, path, true);
  }
}

// ---- the leader -------------------------------------------------------------------------------------------------

function onAnswered(s: Step, path: Path, answer: Report & { kind: "answered" }): void {
  const { table, nowMs } = s;
  const { memberId, raftTerm, options: { destination, isWrite } = {} } = answer;
  if (isWrite) path.movedWrites = 0;
  if (path.isConnected && answer.hasLeader) onServed(s, path);
  if (path.isConnected && !path.link.isDraining) identify(s, path, memberId);
  if (destination === undefined || (destination !== "leader" && table.misses > 0)) return;
  if (raftTerm > 0 && raftTerm !== table.term) onTerm(s, raftTerm);
  if (table.paths.length < 2 || memberId === table.leader?.memberId) return;
  table.misses += 1;
  if (table.fleetMs > 0 && table.misses % FLEET_MISSES !== 0) return;
  const delayMs = Math.min(SURVEY_DELAY_MS.max, SURVEY_DELAY_MS.min * 2 ** table.surveys);
  if (nowMs < table.surveyedAtMs + delayMs) return;
  table.surveyedAtMs = nowMs;
  table.surveys += 1;
  // A known leader is usually missed because its connection has been idle, which a request ends.
  for (const each of table.leader === null ? table.paths : [table.leader.path]) {
    if (each.surveyedAtMs === null) s.actions.push({ kind: "survey", path: each });
    each.surveyedAtMs ??= nowMs;
  }
}

function onTerm({ table, nowMs }: Step, term: number): void {
  if (table.term > 0 && term > table.term) table.electedAtMs = nowMs;
  table.term = term;
  table.leader = null;
  table.surveys = 0;
}

function onSurveyed(s: Step, path: Path, survey: Survey | null): void {
  const { table, nowMs } = s;
  path.distanceMs = survey === null ? NEVER : nowMs - path.surveyedAtMs!;
  path.surveyedAtMs = null;
  if (path === table.leader?.path) table.leader = null;
  if (survey === null) return;
  if (path.isConnected && !path.link.isDraining) identify(s, path, survey.memberId);
  // A leader that is cut off reports itself for a while after it has been replaced.
  if (!survey.isLeader || survey.raftTerm < table.term) return;
  if (survey.raftTerm > table.term) onTerm(s, survey.raftTerm);
  table.leader = { path, memberId: survey.memberId };
}

// ---- connections ------------------------------------------------------------------------------------------------

/** The delay after `failures` consecutive failures, counted from 1 (gRPC's connection backoff). ms */
export function backoffMs(options: BackoffOptions, failures: number, prng: Prng): number {
  const waitMs = Math.min(options.initialMs * options.factor ** (failures - 1), options.maxMs);
  const drawn = (prng.nextUint32() / 2 ** 32) * 2 - 1;
  return waitMs * (1 + options.jitter * drawn);
}

function onStart(s: Step): void {
  if (s.table.reachability === "idle") s.table.reachability = "connecting";
  for (const path of s.table.paths) if (path.state.kind === "idle") connect(s, path);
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

function connect(s: Step, path: Path): void {
  stopDialling(s, path);
  path.state = { kind: "connecting" };
  dial(s, path, true);
}

function dial({ nowMs, actions }: Step, path: Path, isForced: boolean): void {
  const attempt: Attempt = { isForced, startedMs: nowMs, stage: "dialled" };
  path.attempts.push(attempt);
  path.dialledAtMs = nowMs;
  actions.push({ kind: "dial", path, attempt });
}

/** Dials without waiting for the backoff or for earlier attempts. The current connection is kept if it responds, unless `isForced`. */
function redial(s: Step, path: Path, isForced: boolean): void {
  const { table, nowMs } = s;
  const { state, attempts } = path;
  if (state.kind === "down" && nowMs - state.sinceMs >= table.backoff.initialMs) connect(s, path);
  if (state.kind === "down" || attempts.some(({ stage }) => stage === "established")) return;
  const reached = attempts.filter(({ stage }) => stage === "reached").length;
  if (reached >= (table.mayBeBalanced ? BALANCER_ATTEMPTS_MAX : 1)) return;
  if (nowMs - path.dialledAtMs >= REDIAL_MS) dial(s, path, isForced);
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
  else if (path.state.kind === "down") connect(s, path);
}

/** Whether a PING is unanswered. Other input excuses that only for `patienceMs`: after an outage, one direction can resume long before the other. */
function isDead({ nowMs }: Step, { link: { connection } }: Path, patienceMs: number): boolean {
  if (connection === null || connection.pingedAtMs === null) return false;
  return connection.heardAtMs < connection.pingedAtMs || nowMs - connection.pingedAtMs > patienceMs;
}

function adopt(s: Step, path: Path, attempt: Attempt): void {
  // A round trip on a working connection is shorter than a dial, unless it waits behind other data.
  const wasDead = isDead(s, path, 2 * (s.nowMs - attempt.startedMs));
  if (path.isConnected && !wasDead && !attempt.isForced) {
    stopDialling(s, path);
    return;
  }
  path.attempts = [];
  path.connectedAtMs = s.nowMs;
  s.actions.push({ kind: "adopt", path, attempt });
  if (unansweredRounds(path) > 0) {
    doubt(path);
    path.failure ??= { message: "no response" };
  }
  if (path.isConnected) leaveConnection(s, path, wasDead);
  else [path.state, path.failure, path.replacement] = [{ kind: "ready" }, null, null];
  if (path.state.kind === "doubted") sendProbe(s, path);
  // Calls can now be compared with this path, also those that remain on its earlier connections.
  const hasCalls = s.table.paths.some(({ link }) => link.calls.some(isWatched));
  if (hasCalls || isUnproven(s.table, path)) tickWithin(s, s.table.intervalMs);
}

/** If the connection responds, only the movable calls that await a response stay on it. */
function leaveConnection(s: Step, path: Path, wasDead: boolean): void {
  const calls = path.link.calls.filter((call) => {
    const stays = !wasDead && call.isAwaited && !call.options.failover?.isSubscribed;
    return call.options.isProbe === true || (isMovable(call) && !stays);
  });
  if (wasDead) move(s, path, calls, "unresponsive", "is not responding, while other endpoints are");
  else move(s, path, calls, "moved", "has been replaced");
  forgetMember(path);
}

function forgetMember(path: Path): void {
  [path.memberId, path.answers, path.probes, path.inquiry] = [0n, 0, [], null];
}

function onDialFailed(s: Step, path: Path, attempt: Attempt, failure: Failure): void {
  path.attempts = path.attempts.filter((each) => each !== attempt);
  s.actions.push({ kind: "abandon", path, attempt });
  if (path.state.kind === "connecting") goDown(s, path, failure);
}

/** A connection that has served for a while is replaced without a backoff. */
function onLost(s: Step, path: Path, failure: Failure, wasRecycled: boolean): void {
  forgetMember(path);
  const hasServed = wasRecycled || s.nowMs - path.connectedAtMs >= s.table.backoff.initialMs;
  goDown(s, path, hasServed ? null : failure);
}

function goDown(s: Step, path: Path, failure: Failure | null): void {
  const { table, nowMs } = s;
  path.failure = failure;
  path.failedDials = failure === null ? 0 : path.failedDials + 1;
  const delayMs = failure === null ? 0 : backoffMs(table.backoff, path.failedDials, table.prng);
  // All clients lose a member at the same moment. Those that have another one return to it gradually.
  const hasOther = table.paths.some((other) => other !== path && other.isResponsive);
  const spreadMs = hasOther && table.isBusy ? Math.floor(table.intervalMs) : 0;
  const waitMs = Math.max(delayMs, spreadMs && spreadMs / 2 + nextBelow(table.prng, spreadMs));
  if (waitMs === 0) connect(s, path);
  else {
    stopDialling(s, path);
    const backoffEndsMs = waitMs > delayMs ? nowMs + delayMs : null;
    path.state = { kind: "down", sinceMs: nowMs, backoffEndsMs };
    s.actions.push({ kind: "wait", path, delayMs: waitMs });
  }
  if (!hasOther) hasten(s, table.paths);
  // The remaining paths may all have failed, and then need probes.
  if (table.paths.some((other) => other.isConnected && other.failure)) tickWithin(s, TICK_MS);
}

/** Moves postponed attempts back to the end of their backoff. */
function hasten({ nowMs, actions }: Step, paths: readonly Path[]): void {
  for (const path of paths) {
    const { state } = path;
    if (state.kind !== "down" || state.backoffEndsMs === null) continue;
    path.state = { ...state, backoffEndsMs: null };
    actions.push({ kind: "wait", path, delayMs: Math.max(0, state.backoffEndsMs - nowMs) });
  }
}
