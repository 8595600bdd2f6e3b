import { type Clock, lenientClock, type Timer } from "@conclave/base";
import type { ConclaveError } from "../../support/errors/errors.ts";
import { Backoff } from "../../support/runtime/retry.ts";
import type { Runtime } from "../../support/runtime/runtime.ts";
import type { Transport } from "../transport/transport.ts";
import {
  type KeepAlive,
  type KeepAliveListener,
  KeepAliveStream,
  type LeaseToKeep,
  type Renewal,
} from "./keep-alive.ts";

/** A lease is renewed when this fraction of its TTL has passed since the last acknowledged renewal. */
export const RENEW_AFTER_TTL_PART: number = 1 / 3;
/** A renewal without a response after this fraction of the margin is late. */
const LATE_AFTER_MARGIN_PART = 1 / 2;
/**
 * A renewal is repeated at intervals of this fraction of the margin. `etcd grpc-proxy` renews on its own schedule, and then answers all
 * pending requests; the most recent one extends the deadline furthest.
 */
const REPEAT_MARGIN_PART = 1 / 8;
/** The maximum number of streams with an outstanding renewal. At the limit, the oldest is closed. */
const STREAMS_MAX = 8;
/**
 * Delays after a stream has broken: from `minMs` up to this fraction of the margin. After an outage one attempt reconnects and the next
 * renews, so the longest delay decides how close to the deadline an outage may end.
 */
const REOPEN = { minMs: 20, marginPart: 1 / 12 } as const;
/**
 * Within this fraction of the TTL before the deadline, each attempt dials again, without waiting for the connection backoff.
 * Doing so earlier saves no session, and a fleet would slow down the member that it waits for.
 */
const URGENT_TTL_PART = 0.2;
/** An attempt that is late by this fraction of the time for a renewal shows a blocked thread. */
const STALL_PART = 1 / 4;

/**
 * Keeps one lease alive. A renewal is repeated until it is answered: on the same stream at first, and on a new one once it is late, which
 * the channel opens on another member if there is one (failure mode 3: a renewal that hangs). The first response wins.
 */
export class Renewer implements KeepAlive {
  /** Leases that are renewed after each renewal. They share its stream, which outlives a token. */
  companions: Set<bigint> = new Set();
  readonly #transport: Transport;
  readonly #clock: Clock;
  readonly #lease: LeaseToKeep;
  readonly #mayRenew: () => boolean;
  readonly #listener: KeepAliveListener;
  readonly #backoff: Backoff;
  #streams: KeepAliveStream[] = [];
  /** The endpoint of the stream that broke last in this round. */
  #failedEndpoint: string | null = null;
  /** Makes the next attempt; null once stopped. */
  #timer: Timer | null = null;
  #nextAttemptMs = 0;
  /** When the unanswered renewal was first due; null if there is none. Monotonic ms. */
  #roundBeganMs: number | null = null;
  #urgentFromMs = 0;
  #update: Renewal | null = null;
  /** Until when the last acknowledged renewal is valid. Monotonic ms. */
  #deadlineMs = 0;
  #toleratedMs = 0;
  #stalledAfterMs = 0;
  /** Notices that the first attempt of a round is unanswered. */
  #probe: Timer | null = null;

  /** `mayRenew` is called before each renewal. While it returns false, the renewal counts as late and is retried. */
  constructor(
    transport: Transport,
    { clock, prng }: Runtime,
    lease: LeaseToKeep,
    listener: KeepAliveListener,
    mayRenew: () => boolean,
  ) {
    this.#transport = transport;
    this.#clock = clock;
    this.#lease = lease;
    this.#mayRenew = mayRenew;
    this.#listener = listener;
    const reopenMaxMs = Math.max(REOPEN.minMs, lease.marginMs * REOPEN.marginPart);
    this.#backoff = new Backoff(prng, REOPEN.minMs, reopenMaxMs);
    this.#scheduleAfter(lease);
    // A slow grant is no stall.
    this.#stalledAfterMs = Math.max(this.#stalledAfterMs, clock.nowMs() + this.#toleratedMs);
    // An open stream outlives its token, so a password change before the first renewal does not cost the session its locks.
    if (transport.isSignedIn) this.#openStream(false);
  }

  /** Monotonic ms. */
  get nextAttemptMs(): number {
    return this.#nextAttemptMs;
  }

  takeUpdate(): Renewal | null {
    const update = this.#update;
    this.#update = null;
    return update;
  }

  stalledAfterMs(): number {
    return this.#stalledAfterMs;
  }

  renewNow(): void {
    if (this.#timer !== null && this.#roundBeganMs === null) this.#attempt();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = null;
    this.#probe?.cancel();
    for (const stream of this.#streams.splice(0)) stream.close();
  }

  /** @internal */
  onResponse(answering: KeepAliveStream, sentAtMs: number, ttlSeconds: number): void {
    if (ttlSeconds <= 0) {
      this.stop();
      this.#listener.onGone();
      return;
    }
    for (const stream of this.#streams) if (stream !== answering) stream.close();
    this.#streams = [answering];
    for (const leaseId of this.companions) answering.renewCompanion(leaseId);
    const tookMs = this.#clock.nowMs() - (this.#roundBeganMs ?? sentAtMs);
    this.#update = { sentAtMs, ttlMs: ttlSeconds * 1_000, tookMs };
    this.#scheduleAfter(this.#update);
    this.#listener.onUpdate();
  }

  /** @internal */
  onBroken(broken: KeepAliveStream, error: ConclaveError): void {
    if (!broken.isIdle) this.#listener.onFailed(error);
    this.#streams = this.#streams.filter((stream) => stream !== broken);
    this.#failedEndpoint = broken.endpoint;
    if (this.#roundBeganMs !== null && this.#streams.length === 0)
      this.#attemptAfter(this.#backoff.nextDelayMs(), this.#clock);
  }

  #scheduleAfter({ sentAtMs, ttlMs }: Pick<Renewal, "sentAtMs" | "ttlMs">): void {
    this.#roundBeganMs = this.#failedEndpoint = null;
    this.#backoff.reset();
    this.#probe?.cancel();
    this.#urgentFromMs = sentAtMs + ttlMs * (1 - URGENT_TTL_PART) - this.#lease.marginMs;
    const dueMs = sentAtMs + ttlMs * RENEW_AFTER_TTL_PART;
    this.#deadlineMs = sentAtMs + ttlMs - this.#lease.marginMs;
    this.#toleratedMs = (this.#deadlineMs - dueMs) * STALL_PART;
    this.#stalledAfterMs = dueMs + this.#toleratedMs;
    this.#attemptAfter(dueMs - this.#clock.nowMs(), this.#clock);
  }

  #attemptAfter(delayMs: number, clock: Clock): void {
    this.#timer?.cancel();
    this.#nextAttemptMs = this.#clock.nowMs() + delayMs;
    this.#timer = clock.setTimer(delayMs, () => this.#attempt());
  }

  #attempt(): void {
    const nowMs = this.#clock.nowMs();
    const lateAfterMs = this.#lease.marginMs * LATE_AFTER_MARGIN_PART;
    const isRepeated = this.#roundBeganMs !== null;
    this.#roundBeganMs ??= nowMs;
    const untilLateMs = this.#roundBeganMs + lateAfterMs - nowMs;
    const isLate = untilLateMs < 1; // A timer can be that early.
    // Only a member itself reports a large fleet, so there is no proxy, and repeating the request would add to its load.
    const isFleet = this.#transport.fleetSpreadMs > 0;
    const repeatMs = isFleet ? lateAfterMs : this.#lease.marginMs * REPEAT_MARGIN_PART;
    const delayMs = isLate ? repeatMs : Math.min(repeatMs, untilLateMs);
    this.#attemptAfter(delayMs, lenientClock(this.#clock));
    if (isRepeated) this.#onUnanswered(nowMs);
    else this.#onFirstAttempt(nowMs, delayMs);
    if (this.#mayRenew() && this.#timer !== null) this.#streamFor(isRepeated, isLate).renew(nowMs);
    if (isLate) this.#listener.onLate();
  }

  /** Behind large messages, it leaves before it is late, because a slow link also dials slowly. */
  #streamFor(isRepeated: boolean, isLate: boolean): KeepAliveStream {
    const last = this.#streams.at(-1);
    if (last === undefined) return this.#openStream(isRepeated);
    if (!isRepeated) return this.#mayReturnFrom(last) ? this.#openStream(false) : last;
    const idle = this.#streams.findLast(({ isIdle }) => isIdle);
    const isStuck = isLate || this.#transport.members?.hasBacklog(last.endpoint);
    return idle ?? (isStuck ? this.#openStream(true) : last);
  }

  /**
   * Nothing probes the member of a second connection, so its hang is noticed late. That stream
   * stays open until another one has responded, because it outlives its token.
   */
  #mayReturnFrom({ endpoint }: KeepAliveStream): boolean {
    const { members, endpoints } = this.#transport;
    return endpoint === null && members !== undefined && !endpoints.some(members.hasBacklog);
  }

  /**
   * A busy thread defers the next attempt, perhaps past the deadline. The probe is not deferred: a
   * response that has arrived is read in the same iteration of the event loop.
   */
  #onFirstAttempt(nowMs: number, delayMs: number): void {
    if (nowMs <= this.#stalledAfterMs) {
      this.#stalledAfterMs = Math.min(nowMs + delayMs, this.#deadlineMs) + this.#toleratedMs;
    }
    this.#probe = this.#clock.setTimer(delayMs, () => this.#onUnanswered(this.#clock.nowMs()));
  }

  /**
   * This thread is running, and has no response. The cluster may still recover, so a block from
   * before the deadline until the lease expires remains the cause. A later block is not.
   */
  #onUnanswered(nowMs: number): void {
    if (nowMs < this.#deadlineMs) {
      const expiryMs = this.#deadlineMs + this.#lease.marginMs;
      this.#stalledAfterMs = Math.max(this.#stalledAfterMs, expiryMs);
    } else if (nowMs <= this.#stalledAfterMs) this.#stalledAfterMs = Number.POSITIVE_INFINITY;
  }

  /** A second connection has no endpoint. It gets one stream, because its member may hang too. */
  #openStream(isRepeated: boolean): KeepAliveStream {
    const endpoints = this.#streams.map(({ endpoint }) => endpoint);
    const stream = new KeepAliveStream(this.#transport, this.#lease.leaseId, this, {
      avoidEndpoint: endpoints.findLast(Boolean) ?? this.#failedEndpoint,
      isUrgent: this.#clock.nowMs() >= this.#urgentFromMs,
      avoidsBacklog: isRepeated && !endpoints.includes(null),
    });
    if (this.#streams.push(stream) > STREAMS_MAX) this.#streams.shift()?.close();
    return stream;
  }
}
