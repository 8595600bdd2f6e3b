import type { Clock } from "@conclave/base";
import { ConnectionFault, ErrorCode } from "./frame.ts";
import type { HeaderLimits } from "./hpack.ts";

/** A rate that may be exceeded for a moment. */
export interface RateLimit {
  /** Events allowed at once. Count. */
  readonly burst: number;
  /** Events allowed in the long run. Count per second. */
  readonly perSecond: number;
}

/** Counts events of a peer against a rate. The clock is read only when the burst is used up. */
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

  /** Gives tokens back: useful work justifies some of the events counted here. */
  earn(tokens: number): void {
    this.#tokens = Math.min(this.#limit.burst, this.#tokens + tokens);
  }

  #refill(): void {
    const nowMs = this.#clock.nowMs();
    this.earn(((nowMs - this.#filledAtMs) / 1000) * this.#limit.perSecond);
    this.#filledAtMs = nowMs;
  }
}

/** What a connection lets its peer do, at either end. */
export interface ConnectionLimits extends HeaderLimits {
  /** Octets of one message, read from its prefix before anything is buffered. Over: RESOURCE_EXHAUSTED. */
  readonly messageBytesMax: number;
  /** Octets of one header block before decoding, its CONTINUATIONs included. Over: the connection ends. */
  readonly headerBlockBytesMax: number;
  /** CONTINUATION frames of one header block (CVE-2024-27316 and its kin). Over: the connection ends. */
  readonly continuationFramesMax: number;
  /**
   * Calls that the peer resets in the same breath as it makes them, and those beyond the streams it may have (CVE-2023-44487). Calls
   * that it waited for may be given up by the thousand. Over: the connection ends.
   */
  readonly resets: RateLimit;
  /** Streams that faults of the peer made us reset (CVE-2025-8671). Over: the connection ends. */
  readonly faults: RateLimit;
  /**
   * Frames that cost the peer nothing and us work: PING, SETTINGS, PRIORITY, WINDOW_UPDATE, empty DATA, unknown types
   * (CVE-2019-9511 to 9518). Each request, each DATA frame and each piece of a long answer earns some back. Over: the
   * connection ends.
   */
  readonly controlFrames: RateLimit;
  /**
   * Octets waiting in memory for peers to read them, the largest message not counted: of all connections of a server, or of a channel.
   * Over: those that read nothing are cut, then those for which the most waits.
   */
  readonly outputBytesMax: number;
  /** Octets waiting on the socket above which no stream may add to it: they wait in their streams. */
  readonly outputHighWaterBytes: number;
  /**
   * The same with what cannot wait in streams: their heads and ends, answers to PINGs. Over: nothing is read from the peer until
   * it reads.
   */
  readonly outputFullBytes: number;
  /** Time for the socket to take a write while that much waits. Over: the connection is cut. ms */
  readonly outputStallTimeoutMs: number;
  /** Octets waiting in one stream above which `send` returns false. */
  readonly streamHighWaterBytes: number;
  /** Octets the peer may send on one stream, and on the connection, before we read them. */
  readonly streamWindowBytes: number;
  readonly connectionWindowBytes: number;
  /** Time for the peer's preface and SETTINGS. Over: the socket is closed. ms */
  readonly handshakeTimeoutMs: number;
  /** Silence of the peer after which it is asked for a sign of life. ms; Infinity: never. */
  readonly keepaliveTimeMs: number;
  /** Time for that sign to come. Over: the connection is dead. ms */
  readonly keepaliveTimeoutMs: number;
}

/** What a server allows besides. */
export interface ServerLimits extends ConnectionLimits {
  /** Connections at once: more than files may be open, on most machines. Over: closed as they come. Count. */
  readonly connectionsMax: number;
  /** Streams open on one connection. Over: RST_STREAM REFUSED_STREAM. Count. */
  readonly concurrentStreamsMax: number;
  /**
   * What all connections together bring in, in one turn of the event loop. Over: the rest waits for the next turn, with its
   * sockets held back, while small chunks are let through. Octets.
   */
  readonly turnIntakeBytesMax: number;
  /** Shortest time between PINGs of a client that are not answers to our own work. ms (etcd: 5 s) */
  readonly pingIntervalMinMs: number;
  /** PINGs in excess of that, in a row, before GOAWAY `too_many_pings`. Count. (grpc-go: 2) */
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
  outputBytesMax: 256 * MIB,
  outputHighWaterBytes: 256 * KIB,
  outputFullBytes: 1 * MIB,
  outputStallTimeoutMs: 60_000,
  streamHighWaterBytes: 128 * KIB,
  streamWindowBytes: 1 * MIB,
  connectionWindowBytes: 4 * MIB,
  handshakeTimeoutMs: 10_000,
  keepaliveTimeMs: 2 * 60 * 60 * 1000,
  keepaliveTimeoutMs: 20_000,
  connectionsMax: 100_000,
  concurrentStreamsMax: 1_000,
  turnIntakeBytesMax: 128 * KIB,
  pingIntervalMinMs: 5_000,
  pingStrikesMax: 2,
};

/** A client trusts the server it chose more than a server trusts whoever connects. */
export const CLIENT_LIMITS: ConnectionLimits = {
  ...SERVER_LIMITS,
  messageBytesMax: 2 ** 31 - 1,
  outputBytesMax: 512 * MIB,
  faults: { burst: 2_000, perSecond: 500 },
  controlFrames: { burst: 10_000, perSecond: 1_000 },
  streamWindowBytes: 4 * MIB,
  connectionWindowBytes: 16 * MIB,
  keepaliveTimeMs: 30_000,
  keepaliveTimeoutMs: 10_000,
};

/** Streams that we reset and whose late frames are therefore no fault of the peer (RFC 9113 5.4.2). Count. */
const REMEMBERED_RESETS = 2_048;

interface ResetLimits {
  readonly resets: RateLimit;
  readonly faults: RateLimit;
}

/** Remembers the streams we reset, and counts the resets that the peer is to blame for. */
export class ResetLedger {
  readonly #resets: TokenBucket;
  readonly #faults: TokenBucket;
  readonly #ids: number[] = [];

  constructor(limits: ResetLimits, clock: Clock) {
    this.#resets = new TokenBucket(limits.resets, clock);
    this.#faults = new TokenBucket(limits.faults, clock);
  }

  /** One more call that the peer made in vain. Throws ConnectionFault when it is one too many. */
  chargeReset(): void {
    if (!this.#resets.take()) throw tooMany();
  }

  /** One more that its faults made us reset. Throws as {@link chargeReset}. */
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
