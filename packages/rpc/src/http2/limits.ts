import type { Clock } from "@conclave/base";
import { ConnectionFault, ErrorCode } from "./frame.ts";
import type { HeaderLimits } from "./hpack.ts";

/** A rate limit that allows bursts. */
export interface RateLimit {
  /** Number of events allowed in a burst. */
  readonly burst: number;
  /** The sustained rate. */
  readonly perSecond: number;
}

/** Rate-limits a peer's events. Reads the clock only when the bucket is empty. */
export class TokenBucket {
  readonly #clock: Clock;
  readonly #limit: RateLimit;
  #tokens: number;
  #filledAtMs: number;

  constructor(limit: RateLimit, clock: Clock) {
    this.#limit = limit;
    this.#clock = clock;
    this.#tokens = limit.burst;
    this.#filledAtMs = clock.nowMs();
  }

  /** @returns false when the rate is exceeded. */
  take(): boolean {
    if (this.#tokens < 1) this.#refill();
    if (this.#tokens < 1) return false;
    this.#tokens -= 1;
    return true;
  }

  /** Adds tokens, because useful work justifies some of the counted events. */
  earn(tokens: number): void {
    this.#tokens = Math.min(this.#limit.burst, this.#tokens + tokens);
  }

  #refill(): void {
    const nowMs = this.#clock.nowMs();
    this.earn(((nowMs - this.#filledAtMs) / 1000) * this.#limit.perSecond);
    this.#filledAtMs = nowMs;
  }
}

/** Limits on the peer, for both clients and servers. */
export interface ConnectionLimits extends HeaderLimits {
  /** Size of one message, checked against its prefix before buffering. A larger message fails with RESOURCE_EXHAUSTED. */
  readonly messageBytesMax: number;
  /** Size of an encoded header block, including CONTINUATION frames. Exceeding it closes the connection. */
  readonly headerBlockBytesMax: number;
  /** CONTINUATION frames per header block (CVE-2024-27316 and related attacks). Exceeding it closes the connection. */
  readonly continuationFramesMax: number;
  /**
   * Streams that the peer resets as soon as it opens them, or opens beyond the concurrency limit (CVE-2023-44487). Cancelling a pending
   * call does not count. Exceeding it closes the connection.
   */
  readonly resets: RateLimit;
  /** Streams that we reset because of the peer's errors (CVE-2025-8671). Exceeding it closes the connection. */
  readonly faults: RateLimit;
  /**
   * Frames that are cheap to send but cost us work: PING, SETTINGS, PRIORITY, WINDOW_UPDATE, empty DATA and unknown types (CVE-2019-9511 to
   * 9518). Each request, DATA frame and piece of a large response earns tokens. Exceeding it closes the connection.
   */
  readonly controlFrames: RateLimit;
  /**
   * Total output queued for all connections of a server or channel, excluding the largest message. Above it, stalled connections are closed
   * first, then those with the most output.
   */
  readonly outputBytesMax: number;
  /** Bytes buffered for the socket above which messages are queued in their streams. */
  readonly outputHighWaterBytes: number;
  /**
   * Bytes buffered for the socket, including frames that cannot be queued (headers, trailers, PING responses), above which reading from the
   * peer pauses.
   */
  readonly outputFullBytes: number;
  /** Time allowed for a write to complete above the high-water mark. The connection is then closed. */
  readonly outputStallTimeoutMs: number;
  /** Bytes queued in one stream above which `send` returns false. */
  readonly streamHighWaterBytes: number;
  /** The receive windows of each stream and of the connection. */
  readonly streamWindowBytes: number;
  readonly connectionWindowBytes: number;
  /** Time allowed for the peer's preface and SETTINGS. The socket is then closed. */
  readonly handshakeTimeoutMs: number;
  /** Idle time after which a PING is sent. Infinity disables keepalive. */
  readonly keepaliveTimeMs: number;
  /** Time allowed for the response to that PING. The connection is then closed. */
  readonly keepaliveTimeoutMs: number;
}

/** Additional limits of a server. */
export interface ServerLimits extends ConnectionLimits {
  /** Open streams per connection. Further ones get RST_STREAM REFUSED_STREAM. */
  readonly concurrentStreamsMax: number;
  /**
   * Input processed per event loop turn, across all connections. The rest waits for the next turn with its sockets paused. Small chunks are
   * exempt.
   */
  readonly turnIntakeBytesMax: number;
  /** Minimum interval between a client's PINGs, unless we have sent it data in between (etcd: 5 s). */
  readonly pingIntervalMinMs: number;
  /** Consecutive violations of that interval allowed before GOAWAY `too_many_pings` (grpc-go: 2). */
  readonly pingStrikesMax: number;
}

const KIB = 1024;
const MIB = 1024 * KIB;

export const SERVER_LIMITS: ServerLimits = {
  messageBytesMax: 2 * MIB,
  headerListBytesMax: 64 * KIB,
  headerListPairsMax: 512,
  headerBlockBytesMax: 128 * KIB,
  continuationFramesMax: 8,
  resets: { burst: 10_000, perSecond: 1_000 },
  faults: { burst: 200, perSecond: 50 },
  controlFrames: { burst: 1_000, perSecond: 100 },
  outputBytesMax: 512 * MIB,
  outputHighWaterBytes: 256 * KIB,
  outputFullBytes: 1 * MIB,
  outputStallTimeoutMs: 60_000,
  streamHighWaterBytes: 128 * KIB,
  streamWindowBytes: 1 * MIB,
  connectionWindowBytes: 4 * MIB,
  handshakeTimeoutMs: 10_000,
  keepaliveTimeMs: 2 * 60 * 60 * 1000,
  keepaliveTimeoutMs: 20_000,
  concurrentStreamsMax: 1_000,
  turnIntakeBytesMax: 128 * KIB,
  pingIntervalMinMs: 5_000,
  pingStrikesMax: 2,
};

/** The limits are looser, because a client chooses its server, whereas anyone can connect to a server. */
export const CLIENT_LIMITS: ConnectionLimits = {
  ...SERVER_LIMITS,
  messageBytesMax: 2 ** 31 - 1,
  faults: { burst: 2_000, perSecond: 500 },
  controlFrames: { burst: 10_000, perSecond: 1_000 },
  streamWindowBytes: 4 * MIB,
  connectionWindowBytes: 16 * MIB,
  keepaliveTimeMs: 30_000,
  keepaliveTimeoutMs: 10_000,
};

/** Number of recently reset streams whose late frames are tolerated (RFC 9113 5.4.2). */
const REMEMBERED_RESETS = 2_048;

interface ResetLimits {
  readonly resets: RateLimit;
  readonly faults: RateLimit;
}

/** Remembers the streams that we reset, and rate-limits the resets that the peer causes. */
export class ResetLedger {
  readonly #resets: TokenBucket;
  readonly #faults: TokenBucket;
  readonly #ids: number[] = [];

  constructor(limits: ResetLimits, clock: Clock) {
    this.#resets = new TokenBucket(limits.resets, clock);
    this.#faults = new TokenBucket(limits.faults, clock);
  }

  /** Counts a stream that was reset immediately or refused. Throws ConnectionFault above the limit. */
  chargeReset(): void {
    if (!this.#resets.take()) throw tooMany();
  }

  /** Counts a stream error. Throws like {@link chargeReset}. */
  chargeFault(): void {
    if (!this.#faults.take()) throw tooMany();
  }

  remember(id: number): void {
    this.#ids.push(id);
    if (this.#ids.length > REMEMBERED_RESETS) this.#ids.shift();
  }

  has(id: number): boolean {
    return this.#ids.includes(id);
  }
}

function tooMany(): ConnectionFault {
  return new ConnectionFault(ErrorCode.ENHANCE_YOUR_CALM, "too many resets");
}
