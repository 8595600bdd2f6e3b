import { lenientClock, type Timer } from "@conclave/base";
import type { ConclaveError } from "../errors.ts";
import { Backoff } from "../retry.ts";
import type { Runtime } from "../runtime.ts";
import type { Transport } from "../transport/transport.ts";
import {
  type KeepAlive,
  type KeepAliveListener,
  KeepAliveStream,
  type KeepAliveStreamListener,
  type LeaseToKeep,
  type Renewal,
} from "./keep-alive.ts";

/** A lease is renewed when this fraction of its TTL has passed since the last acknowledged renewal. */
const RENEW_AFTER_TTL_PART = 1 / 3;
/** A renewal without a response after this fraction of the margin is late, and is resent on another stream. */
const LATE_AFTER_MARGIN_PART = 1 / 2;
/**
 * A renewal is resent at intervals of this fraction of that time: on a new stream once it is late, and before that on the same one.
 * `etcd grpc-proxy` renews on its own schedule, and then answers all pending requests; the most recent one extends the deadline furthest.
 */
const RESEND_AFTER_LATE_PART = 1 / 4;
/** The maximum number of streams with an outstanding renewal. At the limit, the oldest is closed. */
const STREAMS_MAX = 8;
/**
 * Delays between attempts to open a stream: from this many ms up to this fraction of the margin. After an outage one attempt
 * reconnects and the next renews, so the longest delay decides how close to the deadline an outage may end.
 */
const REOPEN_MIN_MS = 20;
const REOPEN_MAX_MARGIN_PART = 1 / 12;
/**
 * Within this fraction of the TTL before the deadline, each attempt dials again, without waiting for the connection backoff.
 * Doing so earlier saves no session, and a fleet would slow down the member that it waits for.
 */
const URGENT_TTL_PART = 0.2;

/**
 * Keeps one lease alive by renewing it every third of its TTL on one stream. A late renewal is resent on a second stream,
 * which the channel opens on another member if there is one (failure mode 3: a renewal that hangs). The first response wins.
 */
export class Renewer implements KeepAlive, KeepAliveStreamListener {
  readonly #transport: Transport;
  readonly #runtime: Runtime;
  readonly #lease: LeaseToKeep;
  readonly #lateAfterMs: number;
  readonly #mayRenew: () => boolean;
  readonly #listener: KeepAliveListener;
  readonly #backoff: Backoff;
  readonly #streams: KeepAliveStream[] = [];
  #nextRound: Timer | null = null;
  #late: Timer | null = null;
  #resend: Timer | null = null;
  #reopening: Timer | null = null;
  /** The endpoint on which a renewal was last late or lost. */
  #failedEndpoint: string | null = null;
  #roundBeganMs = 0;
  /** See {@link URGENT_TTL_PART}. Monotonic ms. */
  #urgentFromMs = 0;
  #update: Renewal | null = null;
  #stopped = false;

  /** `mayRenew` is called before each renewal. While it returns false, the renewal counts as late and is retried. */
  constructor(
    transport: Transport,
    runtime: Runtime,
    lease: LeaseToKeep,
    listener: KeepAliveListener,
    mayRenew: () => boolean,
  ) {
    this.#transport = transport;
    this.#runtime = runtime;
    this.#lease = lease;
    this.#lateAfterMs = lease.marginMs * LATE_AFTER_MARGIN_PART;
    this.#mayRenew = mayRenew;
    this.#listener = listener;
    const reopenMaxMs = Math.max(REOPEN_MIN_MS, lease.marginMs * REOPEN_MAX_MARGIN_PART);
    this.#backoff = new Backoff(runtime.prng, REOPEN_MIN_MS, reopenMaxMs);
    this.#scheduleAfter(lease.sentAtMs, lease.ttlMs);
    // An open stream outlives its token, so a password change before the first renewal does not cost the session its locks.
    if (transport.isSignedIn) this.#openStream();
  }

  takeUpdate(): Renewal | null {
    const update = this.#update;
    this.#update = null;
    return update;
  }

  renewNow(): void {
    if (this.#nextRound === null) return;
    this.#nextRound.cancel();
    this.#beginRound();
  }

  stop(): void {
    this.#stopped = true;
    this.#cancelTimers();
    for (const stream of this.#streams.splice(0)) stream.close();
  }

  /** @internal */
  onResponse(answering: KeepAliveStream, sentAtMs: number, ttlSeconds: number): void {
    if (this.#stopped) return;
    if (ttlSeconds <= 0) {
      this.stop();
      this.#listener.onGone();
      return;
    }
    const ttlMs = ttlSeconds * 1_000;
    this.#endRound(answering);
    this.#scheduleAfter(sentAtMs, ttlMs);
    const tookMs = this.#runtime.clock.nowMs() - this.#roundBeganMs;
    this.#update = { sentAtMs, ttlMs, tookMs };
    this.#listener.onUpdate();
  }

  /** @internal */
  onBroken(broken: KeepAliveStream, error: ConclaveError): void {
    const at = this.#streams.indexOf(broken);
    if (at === -1) return;
    if (!broken.isIdle) this.#listener.onFailed(error);
    this.#streams.splice(at, 1);
    this.#failedEndpoint = broken.endpoint;
    const roundIsOpen = this.#late !== null;
    if (this.#stopped || !roundIsOpen || this.#streams.some((stream) => !stream.isIdle)) return;
    this.#reopening ??= this.#runtime.clock.setTimer(this.#backoff.nextDelayMs(), () => {
      this.#reopening = null;
      this.#send();
    });
  }

  /** Schedules the next renewal of a lease that is known to have been alive at `provenAtMs`. */
  #scheduleAfter(provenAtMs: number, ttlMs: number): void {
    const { clock } = this.#runtime;
    const dueMs = provenAtMs + ttlMs * RENEW_AFTER_TTL_PART;
    this.#urgentFromMs = provenAtMs + ttlMs * (1 - URGENT_TTL_PART) - this.#lease.marginMs;
    this.#nextRound = clock.setTimer(dueMs - clock.nowMs(), () => this.#beginRound());
  }

  #beginRound(): void {
    this.#nextRound = null;
    this.#roundBeganMs = this.#runtime.clock.nowMs();
    this.#send();
    this.#resendUntilLate();
    this.#watchForLateness(this.#lateAfterMs);
  }

  #endRound(answering: KeepAliveStream): void {
    this.#cancelTimers();
    this.#backoff.reset();
    this.#failedEndpoint = null;
    for (const stream of this.#streams.splice(0)) {
      if (stream === answering) this.#streams.push(stream);
      else stream.close();
    }
  }

  #resendUntilLate(): void {
    const afterMs = this.#lateAfterMs * RESEND_AFTER_LATE_PART;
    this.#resend = lenientClock(this.#runtime.clock).setTimer(afterMs, () => {
      this.#resendUntilLate();
      // Only a member itself reports a large fleet, so there is no proxy, and repeating the request would add to its load.
      if (this.#transport.fleetSpreadMs > 0 || !this.#mayRenew()) return;
      for (const stream of this.#streams) stream.renew(this.#runtime.clock.nowMs());
    });
  }

  #watchForLateness(afterMs: number): void {
    this.#late = lenientClock(this.#runtime.clock).setTimer(afterMs, () => {
      this.#resend?.cancel();
      const isFleet = this.#transport.fleetSpreadMs > 0;
      this.#watchForLateness(this.#lateAfterMs * (isFleet ? 1 : RESEND_AFTER_LATE_PART));
      this.#failedEndpoint = this.#streams.at(-1)?.endpoint ?? null;
      this.#send();
      this.#listener.onLate();
    });
  }

  #send(): void {
    if (this.#stopped || !this.#mayRenew()) return;
    let stream = this.#streams.find((each) => each.isIdle);
    if (stream === undefined) {
      if (this.#streams.length === STREAMS_MAX) this.#streams.shift()?.close();
      stream = this.#openStream();
    }
    stream.renew(this.#runtime.clock.nowMs());
  }

  #openStream(): KeepAliveStream {
    const stream = new KeepAliveStream(this.#transport, this.#lease.leaseId, this, {
      avoidEndpoint: this.#failedEndpoint,
      isUrgent: this.#runtime.clock.nowMs() >= this.#urgentFromMs,
    });
    this.#streams.push(stream);
    return stream;
  }

  #cancelTimers(): void {
    this.#nextRound?.cancel();
    this.#late?.cancel();
    this.#resend?.cancel();
    this.#reopening?.cancel();
    this.#nextRound = null;
    this.#late = null;
    this.#resend = null;
    this.#reopening = null;
  }
}
