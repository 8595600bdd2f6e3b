import { Lease, type LeaseKeepAliveRequestInit, type LeaseKeepAliveResponse } from "@conclave/wire";
import type { ConclaveError } from "../../support/errors/errors.ts";
import type { MessageHandler, MessageStream } from "../transport/message-stream.ts";
import type { StreamOptions, Transport } from "../transport/transport.ts";
import type { Obstacle } from "./stall-cause.ts";

/** A newly granted lease. */
export interface LeaseToKeep {
  readonly leaseId: bigint;
  /** When the grant was sent, monotonic ms. */
  readonly sentAtMs: number;
  /** The granted TTL. */
  readonly ttlMs: number;
  /** A renewal must be acknowledged this long before the lease expires. */
  readonly marginMs: number;
}

/** An acknowledged renewal: the server reset the lease's TTL after `sentAtMs`. */
export interface Renewal {
  /** Monotonic ms. */
  readonly sentAtMs: number;
  readonly ttlMs: number;
  /** Time from when the renewal was due until any attempt was acknowledged, ms. */
  readonly tookMs: number;
}

/** The notifications that a session receives. */
export interface KeepAliveListener {
  /** {@link KeepAlive.takeUpdate} has a result. */
  onUpdate(): void;
  /** A renewal is late or withheld. May be called several times before the next acknowledgement. */
  onLate(): void;
  /** A renewal was rejected or its stream broke. It will be retried. */
  onFailed(error: ConclaveError): void;
  /** The server reports that the lease no longer exists. No notification follows. */
  onGone(): void;
}

/** Renews one lease. It never gives up: its owner stops it at the deadline. */
export interface KeepAlive {
  /** Returns the latest renewal acknowledged since the previous call, possibly by the standby thread while this one was busy. */
  takeUpdate(): Renewal | null;
  /**
   * A lease that is found to have run out after this time did so because the renewing thread was
   * blocked. Before it, the renewals had their chance and were not answered. Monotonic ms.
   */
  stalledAfterMs(): number;
  /** Renews immediately, unless a renewal is in flight. */
  renewNow(): void;
  /**
   * Only with a thread: a lock or a job needs the lease until then, also if this thread is blocked.
   * Monotonic ms.
   */
  protect?(untilMs: number): void;
  /** Only with a thread: why that has missed a renewal; null if it has not run either. */
  obstacle?(): Obstacle | null;
  /** Only with a thread: starts or stops renewing another lease after each renewal of this one. */
  setCompanion?(leaseId: bigint, isRenewed: boolean): void;
  stop(): void;
}

export type StartKeepAlive = (lease: LeaseToKeep, listener: KeepAliveListener) => KeepAlive;

export interface KeepAliveStreamListener {
  /** The renewal sent at `sentAtMs` was answered; `ttlSeconds` 0 means that the lease is gone. */
  onResponse(stream: KeepAliveStream, sentAtMs: number, ttlSeconds: number): void;
  /** The stream broke, and any renewal in flight on it is lost. */
  onBroken(stream: KeepAliveStream, error: ConclaveError): void;
}

/**
 * One keep-alive stream of one lease. Responses do not identify their requests, but each request gets one response, in order. A
 * response is therefore matched with the oldest outstanding request, which never overestimates the lease's validity.
 */
export class KeepAliveStream {
  readonly #leaseId: bigint;
  readonly #stream: MessageStream<LeaseKeepAliveRequestInit>;
  /** Send times of the outstanding requests, oldest first. Monotonic ms. */
  readonly #sentAtMs: number[] = [];

  constructor(
    transport: Transport,
    leaseId: bigint,
    listener: KeepAliveStreamListener,
    options: Pick<StreamOptions, "avoidEndpoint" | "isUrgent" | "avoidsBacklog">,
  ) {
    this.#leaseId = leaseId;
    let isFirst = true;
    const onBroken = (error: ConclaveError): void => listener.onBroken(this, error);
    const handler: MessageHandler<LeaseKeepAliveResponse> = {
      onMessage: (answer) => {
        if (isFirst) void transport.restores.verify(answer.header);
        isFirst = false;
        const sentAtMs = answer.ID === leaseId ? this.#sentAtMs.shift() : undefined;
        if (sentAtMs !== undefined) listener.onResponse(this, sentAtMs, answer.TTL);
      },
      onEnd(error) {
        const isConnection = error.code === "UNAVAILABLE";
        onBroken(isConnection ? transport.explained(error, "Lease/LeaseKeepAlive", {}) : error);
      },
    };
    this.#stream = transport.stream(Lease.LeaseKeepAlive, handler, { ...options, failover: {} });
  }

  get endpoint(): string | null {
    return this.#stream.endpoint;
  }

  get isIdle(): boolean {
    return this.#sentAtMs.length === 0;
  }

  renew(nowMs: number): void {
    this.#sentAtMs.push(nowMs);
    this.#stream.send({ ID: this.#leaseId });
  }

  /** Renews another lease, and ignores the response. */
  renewCompanion(leaseId: bigint): void {
    this.#stream.send({ ID: leaseId });
  }

  close(): void {
    this.#stream.cancel();
  }
}
