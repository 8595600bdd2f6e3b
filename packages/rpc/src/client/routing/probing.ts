/** When a path is probed. Each reason to probe asks for a period, and the shortest one applies. */
import type { Step } from "./events.ts";
import { openInquiry, tickForInquiry } from "./hung-member.ts";
import { type ConnectedPath, needsProof, pendingProbe } from "./path.ts";
import { burstSize, mayBeProxied, needsBurst } from "./proxy.ts";
import { lateCalls, tickWithin } from "./ticks.ts";
import { NEVER } from "./time.ts";
import { isSubscribed, type WatchedCall, waitedMsOf } from "./watched-call.ts";

/** The period that asks for a probe at every tick. ms */
const EVERY_TICK = 0;
/** Intervals between two probes of a path that is not ready. Count. */
const RECOVERY_INTERVALS = 4;

/** What a tick has found on all paths together. */
export interface Findings {
  /** Only one path is connected, so no other path can be compared with it. */
  readonly isAlone: boolean;
  /** The paths whose inquiry is overdue. */
  readonly overdue: readonly ConnectedPath[];
}

/** What a tick has found on one path. */
interface Situation extends Findings {
  readonly path: ConnectedPath;
  readonly late: readonly WatchedCall[];
  /** Whether the path gets several probes at once, because they may reach different members. */
  readonly isBurst: boolean;
}

export function probeIfDue(s: Step, path: ConnectedPath, findings: Findings): void {
  const situation = situationOf(s, path, findings);
  // The path's own calls depend on these probes, so they open an inquiry.
  const ownMs = Math.min(
    periodForLateCalls(s, situation),
    periodForNewlyLateCalls(s, situation),
    periodForSubscriptions(s, situation),
  );
  if (!findings.isAlone && ownMs < NEVER && s.nowMs >= path.probedAtMs + ownMs) {
    openInquiry(s, path);
  }
  const periodMs = Math.min(
    ownMs,
    periodForComparison(s, situation),
    periodBehindProxy(s, situation),
    periodForRecovery(s, situation),
  );
  if (situation.isBurst) maybeProbeInBurst(s, path, periodMs);
  else maybeProbe(s, path, periodMs);
  tickForNextProbe(s, situation, periodMs);
  tickForInquiry(s, path);
}

function situationOf(s: Step, path: ConnectedPath, { isAlone, overdue }: Findings): Situation {
  // A sign-in is slow by design, and the member would log each probe without a token as a refusal.
  // That is worthwhile only if there is another path for its calls.
  const late = lateCalls(s, path).filter(({ options }) => !(isAlone && options.isSignIn));
  const isBurst = mayBeProxied(path, isAlone) && (late.length > 0 || overdue.includes(path));
  return { path, isAlone, overdue, late, isBurst };
}

// ---- the reasons to probe ----------------------------------------------------------------------

/** A call that takes long, such as a wait for a lock, depends on its member for all that time. */
function periodForLateCalls({ table }: Step, { late }: Situation): number {
  return late.length > 0 ? table.intervalMs : NEVER;
}

/** A call that may have just met a hung member does not wait for the interval. */
function periodForNewlyLateCalls(s: Step, { path, late, isAlone }: Situation): number {
  return !isAlone && late.some((call) => isUnexplained(s, path, call)) ? EVERY_TICK : NEVER;
}

/**
 * An answered probe explains the calls that were already waiting when it was sent, and those that
 * are not much slower than it was. Another probe would say nothing new about them.
 */
function isUnexplained({ nowMs }: Step, path: ConnectedPath, call: WatchedCall): boolean {
  if (pendingProbe(path) !== undefined) return true;
  const isNewer = call.seenAtMs! >= path.probedAtMs;
  return isNewer && waitedMsOf(call, nowMs) >= 2 * (path.roundTripMs ?? NEVER);
}

/**
 * Silence on a subscription proves nothing, so its member is probed regularly. Without another path
 * for its calls, the rarer heartbeats are enough.
 */
function periodForSubscriptions({ table }: Step, { path, isAlone }: Situation): number {
  return !isAlone && path.link.calls.some(isSubscribed) ? table.intervalMs : NEVER;
}

/** An overdue inquiry on any path is decided by the probes that the other paths answer. */
function periodForComparison({ table }: Step, { path, overdue, isBurst }: Situation): number {
  if (overdue.length === 0) return NEVER;
  // A member that refuses probes at once, as in an election, must not get one at every tick.
  return path.roundTripMs === null && !isBurst ? table.intervalMs : EVERY_TICK;
}

/** Behind a proxy, a late call is compared with later probes on its own path. */
function periodBehindProxy(s: Step, { path, late, isBurst }: Situation): number {
  return isBurst && late.some((call) => needsBurst(s, path, call)) ? EVERY_TICK : NEVER;
}

/**
 * Calls avoid a path that is not ready, so only a probe can show that it has recovered. A ready
 * path with a failure is probed sooner, because its answer ends an outage.
 */
function periodForRecovery({ table }: Step, { path }: Situation): number {
  if (!needsProof(path)) return NEVER;
  return table.intervalMs * (path.state.health === "ready" ? 1 : RECOVERY_INTERVALS);
}

// ---- sending probes ----------------------------------------------------------------------------

/** A member gets one probe at a time, so that a slow one does not get more work for being slow. */
export function maybeProbe(s: Step, path: ConnectedPath, periodMs: number): void {
  if (pendingProbe(path) === undefined && hasElapsed(s, path, periodMs)) sendProbes(s, path, 1);
}

/**
 * Bursts continue while they are unanswered, because the next one may reach a member that works.
 * The pauses between them double, because all members may be slow.
 */
function maybeProbeInBurst(s: Step, path: ConnectedPath, periodMs: number): void {
  const pending = pendingProbe(path);
  const pauseMs = pending === undefined ? 0 : path.probedAtMs - pending.sentAtMs;
  if (hasElapsed(s, path, Math.max(periodMs, pauseMs))) sendProbes(s, path, burstSize(s));
}

function hasElapsed({ nowMs }: Step, path: ConnectedPath, periodMs: number): boolean {
  return periodMs !== NEVER && nowMs >= path.probedAtMs + periodMs;
}

function sendProbes({ nowMs, actions }: Step, path: ConnectedPath, count: number): void {
  const probes = Array.from({ length: count }, () => ({ sentAtMs: nowMs }));
  path.probedAtMs = nowMs;
  path.state.probes = [...path.state.probes, ...probes];
  for (const probe of probes) actions.push({ kind: "probe", path, probe });
}

function tickForNextProbe(s: Step, { path, late, overdue }: Situation, periodMs: number): void {
  // Late calls and inquiries have ticks of their own, which count the rounds.
  if (late.length > 0 || overdue.length > 0) return;
  const leftMs = path.probedAtMs + periodMs - s.nowMs;
  tickWithin(s, leftMs > 0 ? leftMs : periodMs);
}
