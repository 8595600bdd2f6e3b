import { type Clock, Status, type Timer } from "@conclave/base";
import { NOT_RESPONDING, type ProbeResult, type Prober } from "../grpc/call.ts";
import { type ClientCall, UnaryClientCall } from "./client-call.ts";
import type { EndpointHealth } from "./endpoint-health.ts";
import type { Subchannel } from "./subchannel.ts";

/** Time between two inspections while a response is outstanding. A call that is seen by two of them is late. ms */
const TICK_MS = 150;
/** Time between two probes of an endpoint that has a subscription or a long call, unless a server asks for more. ms */
const INTERVAL_MIN_MS = 800;
/** Longest such time that a server can request. ms */
const INTERVAL_MAX_MS = 10_000;
/** This many slow probes in a row mean that all endpoints are overloaded or distant. An election causes one per endpoint. Count. */
const CONGESTED_PROBES = 9;
/** The interval is then this many round trips. A slow probe has the other endpoints probed too, which must not add load. */
const CONGESTED_ROUND_TRIPS = 20;
/** Intervals between two probes of a suspect endpoint. Count. */
const RECOVERY_INTERVALS = 4;
/** Rounds that an endpoint loses before it is suspect, and its movable calls end. Count. */
const SUSPECT_ROUNDS = 3;
/** A probe can be queued behind the requests that would be moved, so one more round is allowed per this many of their bytes. */
const BYTES_PER_ROUND = 16 * 1024;
/** A connection is challenged when a call has waited for this long, and nothing has been received meanwhile. ms */
const SILENT_MS = 900;
/** With a single endpoint, only a new connection leaves a hung server, and it must do so before a default session ends. ms */
const SINGLE_PATIENCE_MAX_MS = 600;

/**
 * Finds endpoints that keep their connection open but do not serve, and moves calls away from them.
 *
 * An endpoint is probed when a call to it is late, and regularly while it carries a subscription. While that probe is
 * unanswered, the other endpoints are probed once per tick, and each success is a round that the endpoint has lost. The verdict
 * counts rounds, not time. So there is none if the whole cluster is distant, overloaded or electing a leader, if this process
 * was blocked, or if there is only one endpoint.
 *
 * Without a verdict, a silent connection is compared with a new one to the same endpoint: it is replaced if that is established
 * before it answers a PING. This leaves a dead server behind a load balancer, and does not wait for TCP's retransmissions.
 *
 * One timer serves all calls, and it runs only while there are calls.
 */
export class HealthMonitor {
  readonly #clock: Clock;
  readonly #subchannels: () => readonly Subchannel[];
  readonly #hasPendingCalls: () => boolean;
  #prober: Prober | null = null;
  #intervalMs = INTERVAL_MIN_MS;
  /** Consecutive successful probes, of any endpoint, that took longer than a tick. */
  #slowProbes = 0;
  #timer: Timer | null = null;
  /** The delay with which the timer was set; infinite without one. ms */
  #delayMs = Number.POSITIVE_INFINITY;
  #isStopped = false;

  constructor(
    clock: Clock,
    subchannels: () => readonly Subchannel[],
    hasPendingCalls: () => boolean,
  ) {
    this.#clock = clock;
    this.#hasPendingCalls = hasPendingCalls;
    this.#subchannels = subchannels;
  }

  /** The time between probes if the endpoints have many clients or are slow; otherwise 0. ms */
  get busyIntervalMs(): number {
    return this.#intervalMs > INTERVAL_MIN_MS ? this.#intervalMs : 0;
  }

  /** A call has sent a request, or a stream was opened. */
  onRequest(call: ClientCall): void {
    const { failover } = call.options;
    if (failover === undefined || this.#delayMs <= this.#tickMs(call)) return;
    this.#prober = failover.probe;
    this.#wakeAfter(this.#tickMs(call));
  }

  /** A call is about to miss its deadline after it failed on `subchannel`, which may lead to another server next time. */
  onUrgent(subchannel: Subchannel | undefined): void {
    if (!subchannel?.connection) return;
    if (this.busyIntervalMs === 0) subchannel.redial(true);
    // A single endpoint is not probed otherwise, so this is how it reports that it has many clients.
    if (this.#subchannels().length === 1) this.#probe(subchannel, this.#clock.nowMs());
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #wakeAfter(delayMs: number): void {
    this.#timer?.cancel();
    this.#delayMs = delayMs;
    if (this.#isStopped || delayMs === Number.POSITIVE_INFINITY) return;
    this.#timer = this.#clock.setTimer(delayMs, () => this.#tick());
  }

  #tick(): void {
    const nowMs = this.#clock.nowMs();
    const subchannels = this.#subchannels();
    const canCompare = subchannels.filter(({ connection }) => connection !== null).length > 1;
    for (const { connection, health } of subchannels) {
      if (connection === null || !canCompare) health.inquiry = null;
    }
    // The last connection may be hung. Detecting that requires another one, so reconnections are no longer postponed.
    if (!canCompare && this.#isAnyCallSlow()) for (const each of subchannels) each.hasten();
    this.#replaceSilentConnections(nowMs);
    // Before new inquiries begin: most of them end with their first probe, and need no comparison.
    const overdue = subchannels.filter((subchannel) => this.#needsRound(subchannel, nowMs));
    for (const { health } of overdue) health.inquiry!.isOverdue = true;
    let delayMs = Number.POSITIVE_INFINITY;
    for (const subchannel of subchannels) {
      const { health, connection } = subchannel;
      const calls = monitoredCalls(subchannel);
      const isSubscribed = calls.some(({ options }) => options.failover?.isSubscribed?.() === true);
      const sinceProbeMs = nowMs - health.probedAtMs;
      const isDue = sinceProbeMs >= this.#intervalMs;
      if (canCompare && connection !== null) {
        const isLate = (call: ClientCall) => this.#isLate(call, health, nowMs);
        const hasLateCall = calls.some(isLate);
        const opens = health.inquiry === null && ((isSubscribed && isDue) || hasLateCall);
        // A probe that failed is not repeated before the interval has passed.
        const isWitness = overdue.length > 0 && (isDue || health.roundTripMs !== null);
        const mayRecover =
          health.isSuspect && sinceProbeMs >= RECOVERY_INTERVALS * this.#intervalMs;
        const compareFromMs = hasLateCall ? nowMs : nowMs + this.#patienceMs;
        if (opens) health.inquiry = { lostRounds: 0, roundBeganMs: nowMs, compareFromMs };
        if (opens || isWitness || mayRecover) this.#probe(subchannel, nowMs);
      }
      for (const call of calls.filter(({ isAwaited }) => isAwaited)) {
        call.seenAtMs ??= nowMs;
        delayMs = Math.min(delayMs, this.#tickMs(call));
      }
      if (health.inquiry !== null)
        delayMs = Math.min(delayMs, Math.max(TICK_MS, health.inquiry.compareFromMs - nowMs));
      else if (isSubscribed)
        delayMs = Math.min(delayMs, this.#intervalMs - (isDue ? 0 : sinceProbeMs));
    }
    this.#wakeAfter(delayMs);
  }

  #replaceSilentConnections(nowMs: number): void {
    const isServing = ({ connection, health }: Subchannel) => connection && !health.isSuspect;
    const serving = this.#subchannels().filter(isServing);
    const trusted = serving.length > 0 ? serving : this.#subchannels();
    const calls = trusted.flatMap(({ connection }) => connection?.calls ?? []);
    const sinceMs = nowMs - SILENT_MS - this.#patienceMs;
    if (!calls.some(({ seenAtMs }) => seenAtMs !== null && seenAtMs <= sinceMs)) return;
    for (const subchannel of trusted) {
      const { connection } = subchannel;
      if (connection === null) continue;
      if (connection.heardAtMs <= sinceMs) connection.challenge();
      const allowedMs = (1 + uploadRounds(connection.calls.filter(isMovable))) * TICK_MS;
      if ((connection.unansweredMs ?? 0) >= allowedMs) subchannel.redial(false);
    }
  }

  /** How long a renewal or a routine probe may take. A busy server must not get more probes whenever it is slow. ms */
  get #patienceMs(): number {
    const patienceMs = (this.#intervalMs - INTERVAL_MIN_MS) / 4;
    const isSingle = this.#subchannels().length === 1;
    return isSingle ? Math.min(patienceMs, SINGLE_PATIENCE_MAX_MS) : patienceMs;
  }

  /** The time between two inspections of a call. In a fleet, frequent ones would saturate the processes that wait. ms */
  #tickMs(call: ClientCall): number {
    return call instanceof UnaryClientCall ? TICK_MS : Math.max(TICK_MS, this.#patienceMs / 2);
  }

  /** Whether the other endpoints are probed for comparison. Unary calls are not made to wait for that. */
  #needsRound(subchannel: Subchannel, nowMs: number): boolean {
    const { inquiry } = subchannel.health;
    if (inquiry === null) return false;
    const isWaiting = (call: ClientCall) =>
      call instanceof UnaryClientCall && call.seenAtMs !== null;
    return nowMs >= inquiry.compareFromMs || monitoredCalls(subchannel).some(isWaiting);
  }

  /** Whether a call has waited for its response since an earlier tick, or has not been sent yet. */
  #isAnyCallSlow(): boolean {
    const calls = this.#subchannels().flatMap(monitoredCalls);
    return this.#hasPendingCalls() || calls.some(({ seenAtMs }) => seenAtMs !== null);
  }

  /** Whether a call has waited long enough to justify a probe. */
  #isLate(call: ClientCall, { probedAtMs, roundTripMs }: EndpointHealth, nowMs: number): boolean {
    if (call.seenAtMs === null) return false;
    const waitedMs = nowMs - call.seenAtMs;
    if (!(call instanceof UnaryClientCall) && waitedMs < this.#patienceMs) return false;
    if (nowMs - probedAtMs >= this.#intervalMs) return true;
    // Within the interval, only a call that is newer than the last probe and much slower says anything new.
    return roundTripMs !== null && call.seenAtMs >= probedAtMs && waitedMs >= 2 * roundTripMs;
  }

  /** The probes of one tick share `nowMs`, so that they decide one round. */
  #probe(subchannel: Subchannel, nowMs: number): void {
    const { health, target } = subchannel;
    if (health.isProbing) return;
    health.isProbing = true;
    health.probedAtMs = nowMs;
    this.#prober?.(target.endpoint, (result) => this.#onResult(subchannel, result));
  }

  #onResult(probed: Subchannel, { isHealthy, intervalMs }: ProbeResult): void {
    const { health } = probed;
    health.isProbing = false;
    if (!isHealthy) {
      health.roundTripMs = null;
      if (monitoredCalls(probed).length === 0) health.inquiry = null;
      return;
    }
    const roundTripMs = this.#clock.nowMs() - health.probedAtMs;
    this.#slowProbes = roundTripMs > TICK_MS ? this.#slowProbes + 1 : 0;
    const congestedMs =
      this.#slowProbes < CONGESTED_PROBES ? 0 : CONGESTED_ROUND_TRIPS * roundTripMs;
    this.#intervalMs = Math.min(
      INTERVAL_MAX_MS,
      Math.max(INTERVAL_MIN_MS, intervalMs, congestedMs),
    );
    health.inquiry = null;
    health.roundTripMs = roundTripMs;
    const others = this.#subchannels().filter((other) => other !== probed);
    if (roundTripMs <= 2 * (TICK_MS + fastestRoundTripMs(others))) health.isSuspect = false;
    for (const other of others) this.#onOvertaken(other, health.probedAtMs);
  }

  /** Another endpoint has answered the probe that it was sent at `probedAtMs`. */
  #onOvertaken(subchannel: Subchannel, probedAtMs: number): void {
    const { health, connection } = subchannel;
    const { inquiry } = health;
    if (inquiry === null || probedAtMs <= inquiry.roundBeganMs) return;
    const calls = monitoredCalls(subchannel);
    // The probe's response may be queued behind a large message that is still arriving.
    const isReceiving =
      (connection?.heardAtMs ?? 0) > inquiry.roundBeganMs &&
      calls.some(({ reader }) => reader.insideMessage);
    inquiry.roundBeganMs = probedAtMs;
    if (isReceiving) return;
    inquiry.lostRounds += 1;
    if (inquiry.lostRounds < SUSPECT_ROUNDS) return;
    health.isSuspect = true;
    const movable = calls.filter(isMovable);
    if (inquiry.lostRounds < SUSPECT_ROUNDS + uploadRounds(movable)) return;
    health.inquiry = null;
    const message = `${subchannel.target.endpoint} ${NOT_RESPONDING}`;
    for (const call of movable) call.abort(Status.UNAVAILABLE, message);
  }
}

function monitoredCalls(subchannel: Subchannel): ClientCall[] {
  return subchannel.calls.filter(({ options }) => options.failover !== undefined);
}

const isMovable = ({ options }: ClientCall): boolean => options.failover?.kind === "repeatable";

function uploadRounds(calls: readonly ClientCall[]): number {
  const unary = calls.filter((call) => call instanceof UnaryClientCall);
  return Math.floor(unary.reduce((sum, { request }) => sum + request.length, 0) / BYTES_PER_ROUND);
}

/** Of the endpoints that take calls; infinite if none is known to. ms */
function fastestRoundTripMs(subchannels: readonly Subchannel[]): number {
  const serving = subchannels.filter(({ connection, health }) => connection && !health.isSuspect);
  return Math.min(...serving.map(({ health }) => health.roundTripMs ?? Number.POSITIVE_INFINITY));
}
