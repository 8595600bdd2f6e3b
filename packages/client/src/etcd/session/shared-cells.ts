import { type Clock, suspendedMs, systemClock } from "@conclave/base";
import type { TlsOptions } from "../transport/h2.ts";
import type { TokenRefresher } from "../transport/tokens.ts";
import type { Renewal } from "./keep-alive.ts";
import { OBSTACLES, type Obstacle } from "./stall-cause.ts";

const US_PER_MS = 1_000;

/** The main thread's heartbeat, which the standby thread reads. */
export class Heartbeat {
  readonly buffer: SharedArrayBuffer;
  readonly #beatAtUs: BigInt64Array;

  constructor(buffer = new SharedArrayBuffer(8)) {
    this.buffer = buffer;
    this.#beatAtUs = new BigInt64Array(buffer);
  }

  /** Shared time, ms. */
  beat(nowMs: number): void {
    Atomics.store(this.#beatAtUs, 0, BigInt(Math.floor(nowMs * US_PER_MS)));
  }

  /** Shared time of the last heartbeat, ms. */
  get lastMs(): number {
    return Number(Atomics.load(this.#beatAtUs, 0)) / US_PER_MS;
  }
}

const EXPIRES_AT_US = 0;
const TTL_MS = 1;
const PROTECTED_UNTIL_MS = 2;
const MAIN_DUE_MS = 3;
const TIMES = 4;
/** Indexes of the 32-bit cells, which follow the 64-bit cells. */
const RENEWALS = 8;
const OBSTACLE = 9;
const IS_WITHHELD = 10;
const TOOK_MS = 11;
const MAIN_RENEWALS = 12;
const IS_STOPPED = 13;
const BYTES = 56;

/**
 * The state of one lease in shared memory. The main thread sees renewals without waiting for its event loop, so code that
 * continues after a long computation finds its session alive.
 */
export class SharedLease {
  readonly buffer: SharedArrayBuffer;
  readonly #times: BigInt64Array;
  readonly #cells: Int32Array;

  constructor(buffer = new SharedArrayBuffer(BYTES)) {
    this.buffer = buffer;
    this.#times = new BigInt64Array(buffer, 0, TIMES);
    this.#cells = new Int32Array(buffer);
  }

  /**
   * The number of acknowledged renewals. Each is written before it is counted. A reader that races with the next write may see the
   * new expiry time with the previous TTL, which is harmless because only the expiry time matters.
   */
  get renewals(): number {
    return Atomics.load(this.#cells, RENEWALS);
  }

  /**
   * {@link renewals} without the cost of an atomic load, which a lock would pay for each check of
   * its session. Missing a renewal that is being written only makes the deadline earlier.
   */
  get recentRenewals(): number {
    return this.#cells[RENEWALS]!;
  }

  /** Called by the standby thread, with shared time. */
  onRenewed({ sentAtMs, ttlMs, tookMs }: Renewal): void {
    Atomics.store(this.#cells, TOOK_MS, Math.ceil(tookMs));
    Atomics.store(this.#times, TTL_MS, BigInt(ttlMs));
    Atomics.store(this.#times, EXPIRES_AT_US, BigInt(Math.floor((sentAtMs + ttlMs) * US_PER_MS)));
    Atomics.add(this.#cells, RENEWALS, 1);
    this.obstacle = null;
  }

  /** Requires: `renewals > 0`. */
  lastRenewal(): Renewal {
    const ttlMs = Number(Atomics.load(this.#times, TTL_MS));
    const expiresAtMs = Number(Atomics.load(this.#times, EXPIRES_AT_US)) / US_PER_MS;
    return { sentAtMs: expiresAtMs - ttlMs, ttlMs, tookMs: Atomics.load(this.#cells, TOOK_MS) };
  }

  /** See `KeepAlive.protect`. Shared time; 0 if it is not protected. */
  get protectedUntilMs(): number {
    return Number(Atomics.load(this.#times, PROTECTED_UNTIL_MS));
  }

  set protectedUntilMs(timeMs: number) {
    this.#setTime(PROTECTED_UNTIL_MS, timeMs);
  }

  /** For the standby thread: when the main thread will next attempt a renewal. Shared time. */
  get mainDueMs(): number {
    return Number(Atomics.load(this.#times, MAIN_DUE_MS));
  }

  set mainDueMs(timeMs: number) {
    this.#setTime(MAIN_DUE_MS, timeMs);
  }

  /** For the standby thread: the number of the main thread's acknowledged renewals. */
  get mainRenewals(): number {
    return Atomics.load(this.#cells, MAIN_RENEWALS);
  }

  onMainRenewed(): void {
    Atomics.add(this.#cells, MAIN_RENEWALS, 1);
    this.obstacle = null;
  }

  /** For the standby thread: whether the session has ended. Never reset. */
  get isStopped(): boolean {
    return Atomics.load(this.#cells, IS_STOPPED) === 1;
  }

  stop(): void {
    Atomics.store(this.#cells, IS_STOPPED, 1);
  }

  /** Why the standby thread has missed a renewal. Any acknowledged renewal resets it. */
  get obstacle(): Obstacle | null {
    return OBSTACLES[Atomics.load(this.#cells, OBSTACLE) - 1] ?? null;
  }

  set obstacle(obstacle: Obstacle | null) {
    Atomics.store(this.#cells, OBSTACLE, obstacle === null ? 0 : OBSTACLES.indexOf(obstacle) + 1);
  }

  /** Whether the main thread has suspended renewals. */
  get isWithheld(): boolean {
    return Atomics.load(this.#cells, IS_WITHHELD) === 1;
  }

  withhold(isWithheld: boolean): void {
    Atomics.store(this.#cells, IS_WITHHELD, isWithheld ? 1 : 0);
  }

  #setTime(index: number, timeMs: number): void {
    const cellMs = Math.ceil(Math.min(Math.max(timeMs, 0), Number.MAX_SAFE_INTEGER));
    Atomics.store(this.#times, index, BigInt(cellMs));
  }
}

/** The standby thread's connection options for one client. */
export interface WorkerConnection {
  readonly endpoints: readonly string[];
  readonly tls: TlsOptions | undefined;
  /** Undefined if the client does not authenticate. */
  readonly tokens?: TokenRefresher;
}

/** The same, as they are copied to a thread. */
export interface ThreadConnectionOptions extends Omit<WorkerConnection, "tokens"> {
  /** If empty, renewals are sent without a token. */
  readonly token: string;
}

/** The shared time as the main thread reads it: monotonic, ms. Unlike `performance.now()`, it has one origin for all threads on Node. */
export function sharedNowMs(): number {
  return hrtimeMs() + suspendedMs();
}

const hrtimeMs = (): number => Number(process.hrtime.bigint()) / 1e6;

/**
 * The shared time as the standby thread reads it. Its timers do not keep the process alive.
 *
 * On Bun and Deno `hrtime` starts at zero in each thread, so it moves its clock forward to the latest heartbeat. The result
 * is never ahead of the main thread's clock, so a lease is never believed to last longer than it
 * does. It learns of a suspend in the same way.
 */
export function sharedClock(heartbeat: Heartbeat): Clock {
  let offsetMs = 0;
  const nowMs = () => {
    const beatMs = heartbeat.lastMs; // Read first, so that it is in the past.
    const localMs = hrtimeMs();
    offsetMs = Math.max(offsetMs, beatMs - localMs);
    return localMs + offsetMs;
  };
  return { nowMs, setTimer: systemClock().setTimer };
}
