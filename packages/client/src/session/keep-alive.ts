import { Lease, type LeaseKeepAliveRequestInit, type LeaseKeepAliveResponse } from "@conclave/wire";
import type { ConclaveError } from "../errors.ts";
import type { MessageHandler, MessageStream } from "../transport/message-stream.ts";
import type { StreamTerms, Transport } from "../transport/transport.ts";

/** A lease as its session knows it when its first time was granted. */
export interface LeaseToKeep {
  readonly leaseId: bigint;
  /** When the grant was sent, monotonic ms. */
  readonly sentAtMs: number;
  /** As granted. */
  readonly ttlMs: number;
  /** A renewal has to be acknowledged this long before the lease's end. */
  readonly marginMs: number;
}

/** An acknowledged renewal: the server restarted the lease's time after `sentAtMs`. */
export interface Renewal {
  /** Monotonic ms. */
  readonly sentAtMs: number;
  readonly ttlMs: number;
  /** From when it was due until it was acknowledged, whichever attempt that was. ms. */
  readonly tookMs: number;
}

/** What a session is told. */
export interface KeepAliveListener {
  /** There is something to {@link KeepAlive.takeNews}. */
  onNews(): void;
  /** A renewal is late, or withheld. May come several times until the next is acknowledged. */
  onLate(): void;
  /** A renewal failed, and will be tried again: the server refused it, or its stream broke. */
  onFailed(error: ConclaveError): void;
  /** The server says that the lease is gone. Last. */
  onGone(): void;
  /** A worker found that the cluster was restored, and renews no more. Last. */
  onRestored?(): void;
}

/** The effort to keep one lease alive. It never gives up by itself: its owner stops it at the deadline. */
export interface KeepAlive {
  /**
   * The last renewal that was acknowledged since the last look, also by another thread while this one was busy;
   * `"stalled"` if this thread was silent for longer than it may be, so that the lease is renewed no more.
   */
  takeNews(): Renewal | "stalled" | null;
  /** Renews at once, unless a renewal is under way. */
  renewNow(): void;
  stop(): void;
}

export type StartKeepAlive = (lease: LeaseToKeep, listener: KeepAliveListener) => KeepAlive;

/** What a lane reports. */
export interface LaneListener {
  /** The renewal sent at `sentAtMs` was answered; `ttlSeconds` 0 means that the lease is gone. */
  onAnswer(lane: KeepAliveLane, sentAtMs: number, ttlSeconds: number): void;
  /** The stream broke; a renewal under way on it is lost. */
  onBroken(lane: KeepAliveLane, error: ConclaveError): void;
}

/**
 * One keep-alive stream of one lease. An answer carries no mark of the request it belongs to. There is one for each, in order, so
 * it is counted from when the oldest one without an answer was sent: that never claims too much.
 */
export class KeepAliveLane {
  readonly #leaseId: bigint;
  readonly #stream: MessageStream<LeaseKeepAliveRequestInit>;
  /** Of the requests that were not answered, the oldest first. Monotonic ms. */
  readonly #sentAtMs: number[] = [];

  constructor(
    transport: Transport,
    leaseId: bigint,
    listener: LaneListener,
    terms: Pick<StreamTerms, "avoidEndpoint" | "isUrgent">,
  ) {
    this.#leaseId = leaseId;
    let isFirst = true;
    const handler: MessageHandler<LeaseKeepAliveResponse> = {
      onMessage: (answer) => {
        if (isFirst) void transport.restores.verify(answer.header);
        isFirst = false;
        const sentAtMs = answer.ID === leaseId ? this.#sentAtMs.shift() : undefined;
        if (sentAtMs !== undefined) listener.onAnswer(this, sentAtMs, answer.TTL);
      },
      onEnd: (error) => listener.onBroken(this, error),
    };
    this.#stream = transport.stream(Lease.LeaseKeepAlive, handler, { ...terms, failover: {} });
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

  close(): void {
    this.#stream.cancel();
  }
}
