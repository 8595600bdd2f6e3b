/**
 * The rules for an address that several members share.
 *
 * A TCP load balancer chooses the member for each connection, so a new connection can leave a bad
 * member. An HTTP/2 proxy chooses it for each call, and answers PINGs itself. A path through such a
 * proxy is called proxied. It is compared with itself: a call is rerouted when a probe that was
 * sent later on the same path is answered first.
 */
import { nextBelow } from "@conclave/base";
import type { Step } from "./events.ts";
import type { MemberTable } from "./member-table.ts";
import {
  type ConnectedPath,
  isConnected,
  type Path,
  type Probe,
  type ProxyReroutes,
} from "./path.ts";
import { type RerouteReason, rerouteCalls, uploadTicks } from "./rerouting.ts";
import { TICK_MS } from "./ticks.ts";
import { LONG_AGO, NEVER } from "./time.ts";
import { isRepeatable, type WatchedCall, waitedMsOf } from "./watched-call.ts";

/** After this many answers of one member on a connection, the path is not proxied. Count. */
const PINNED_ANSWERS = 8;
/**
 * While a proxy uses a hung member: the time between two ticks, the time that a call gets, and the
 * number of reroutes after which that time doubles, because the call may only be slow.
 */
export const HUNG = { tickMs: 50, afterMs: 40, reroutes: 7 } as const;
/**
 * Without proof of a hung member: the time that a call gets, and how rarely calls are rerouted. ms
 */
const GUESS = { afterMs: 400, everyMs: 30_000 } as const;

const NO_REROUTES: Readonly<ProxyReroutes> = { reroutedWrites: 0, guessedAtMs: LONG_AGO };
const OVERTAKEN: RerouteReason = {
  cause: "rerouted",
  why: "has not responded, while other members behind it have",
};

// ---- recognizing balancers and proxies ---------------------------------------------------------

/** Notes which member has answered on the current connection; 0 if the answer does not say. */
export function identifyMember({ table }: Step, path: ConnectedPath, memberId: bigint): void {
  const { state } = path;
  state.answers += 1;
  if (memberId === 0n || memberId === state.memberId) return;
  // Two members on one connection prove a proxy.
  if (state.memberId !== 0n) path.proxy ??= { ...NO_REROUTES };
  // One member on two paths proves that the endpoints are not the members' own.
  table.hasBalancers ||= table.paths.some((other) => memberIdOf(other) === memberId);
  state.memberId = memberId;
}

function memberIdOf(path: Path): bigint {
  return isConnected(path) ? path.state.memberId : 0n;
}

/** Whether all calls on the two paths are known to reach one member. */
export function leadToSameMember(one: Path, other: Path): boolean {
  if (one.isProxied || other.isProxied) return false;
  return memberIdOf(one) !== 0n && memberIdOf(one) === memberIdOf(other);
}

/**
 * Whether a new connection to an endpoint may reach another member. A single endpoint has no other
 * path that could prove a balancer, so one is assumed.
 */
export function mayBeBalanced(table: MemberTable): boolean {
  return table.paths.length === 1 || table.hasBalancers;
}

/**
 * Whether further probes on a path may reach other members. The only connected path has nothing
 * else to be compared with, so it gets such probes until its answers have ruled out a proxy.
 */
export function mayBeProxied(path: ConnectedPath, isAlone: boolean): boolean {
  return path.isProxied || (isAlone && path.state.answers < PINNED_ANSWERS);
}

/** A later probe has overtaken an earlier one, so the proxy still uses a member that hangs. */
export function hasHungMember(path: Path): boolean {
  if (!path.isProxied || !isConnected(path)) return false;
  const { probes, respondedToMs } = path.state;
  return probes.some(({ sentAtMs }) => sentAtMs < respondedToMs);
}

// ---- probing -----------------------------------------------------------------------------------

/**
 * The number of probes to send at once, because a single one often reaches the hung member itself.
 * It is random, or a round-robin proxy could send every repetition of a call to the same member.
 */
export function burstSize({ table }: Step): number {
  return 2 + nextBelow(table.prng, 3);
}

/** Whether a burst of probes could reroute a late call now, or prove that a member hangs. */
export function needsBurst(s: Step, path: Path, call: WatchedCall): boolean {
  const waitedMs = waitedMsOf(call, s.nowMs);
  if (waitedMs >= allowedMsOf(s, path, call)) return true;
  // The search for a hung member is brief, so that a call that is only slow costs few probes.
  return isRepeatable(call) && !hasHungMember(path) && waitedMs < GUESS.afterMs;
}

// ---- rerouting calls ---------------------------------------------------------------------------

/** How long a call may wait before a later probe can overtake it. ms */
function allowedMsOf(s: Step, path: Path, call: WatchedCall): number {
  // A call whose response has begun to arrive is on a member that works.
  if (!isRepeatable(call) || call.isReceiving) return NEVER;
  const reroutes = path.proxy ?? NO_REROUTES;
  const ownMs = hasHungMember(path)
    ? msWithProof(reroutes, call)
    : msWithoutProof(s, reroutes, call);
  return ownMs + uploadTicks(path) * TICK_MS;
}

/** The time doubles for a call that is rerouted again and again, so that a slow one can finish. */
function msWithProof(
  { reroutedWrites }: Readonly<ProxyReroutes>,
  { options }: WatchedCall,
): number {
  // Writes share a log, so all of them are slow if one is, and their reroutes are counted together.
  const reroutes = options.isWrite ? reroutedWrites : (options.reroutes ?? 0);
  return HUNG.afterMs * 2 ** Math.max(0, reroutes - HUNG.reroutes);
}

/**
 * Rerouting a call that is only slow restarts its work, so a unary call is rarely rerouted on a
 * guess.
 */
function msWithoutProof(
  { nowMs }: Step,
  { guessedAtMs }: Readonly<ProxyReroutes>,
  call: WatchedCall,
): number {
  // A member answers a message on a stream without much work.
  if (!call.isUnary) return GUESS.afterMs;
  const wasRerouted = (call.options.reroutes ?? 0) > 0;
  // Calls that were already waiting at the last guess are part of it.
  const mayGuess = call.seenAtMs! <= guessedAtMs || nowMs >= guessedAtMs + GUESS.everyMs;
  return mayGuess && !wasRerouted ? GUESS.afterMs : NEVER;
}

/**
 * Reroutes the calls that had used up their time when `probe`, which has been answered, was sent.
 */
export function rerouteOvertakenCalls(s: Step, path: Path, probe: Probe): void {
  const { proxy } = path;
  if (proxy === null) return;
  const isStuck = (call: WatchedCall): boolean =>
    waitedMsOf(call, probe.sentAtMs) >= allowedMsOf(s, path, call);
  const rerouted = rerouteCalls(s, path, OVERTAKEN, isStuck);
  if (rerouted.some(({ options }) => options.isWrite)) proxy.reroutedWrites += 1;
  const isNewGuess = (call: WatchedCall): boolean =>
    call.isUnary && call.seenAtMs! > proxy.guessedAtMs;
  if (!hasHungMember(path) && rerouted.some(isNewGuess)) proxy.guessedAtMs = s.nowMs;
}

/** An answered write shows that writes get enough time. */
export function onWriteAnswered({ proxy }: Path): void {
  if (proxy !== null) proxy.reroutedWrites = 0;
}
