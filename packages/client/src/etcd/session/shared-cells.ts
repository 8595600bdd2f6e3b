import { type Clock, suspendedMs, systemClock } from "@conclave/base";
import type { ErrorCode } from "../../support/errors/errors.ts";
import type { TlsOptions } from "../transport/h2.ts";
import type { ClusterMark } from "../transport/restore-detector.ts";
import type { TokenRefresher } from "../transport/tokens.ts";
import type { LeaseToKeep, Renewal } from "./keep-alive.ts";

const US_PER_MS = 1_000;

/** The main thread's heartbeat, which the worker reads. */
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
const STALLED_AFTER_MS = 2;
const PROTECTED_UNTIL_MS = 3;
const EXCUSED_AT_MS = 4;
const MAIN_DUE_MS = 5;
const TIMES = 6;
/** Indexes of the 32-bit cells, which follow the 64-bit cells. */
const RENEWALS = 12;
const IS_STALLED = 13;
const IS_WITHHELD = 14;
const TOOK_MS = 15;
const MAIN_RENEWALS = 16;
const IS_STOPPED = 17;
const BYTES = 72;

/** How long the main thread may be unresponsive, ms. */
export interface StallLimits {
  readonly stallLimitMs: number;
  /** The same while the lease is protected, if that is longer. */
  readonly blockLimitMs: number;
}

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

  /** Called by the worker, with shared time. */
  onRenewed({ sentAtMs, ttlMs, tookMs }: Renewal): void {
    Atomics.store(this.#cells, TOOK_MS, Math.ceil(tookMs));
    Atomics.store(this.#times, TTL_MS, BigInt(ttlMs));
    Atomics.store(this.#times, EXPIRES_AT_US, BigInt(Math.floor((sentAtMs + ttlMs) * US_PER_MS)));
    Atomics.add(this.#cells, RENEWALS, 1);
  }

  /** Requires: `renewals > 0`. */
  lastRenewal(): Renewal {
    const ttlMs = Number(Atomics.load(this.#times, TTL_MS));
    const expiresAtMs = Number(Atomics.load(this.#times, EXPIRES_AT_US)) / US_PER_MS;
    return { sentAtMs: expiresAtMs - ttlMs, ttlMs, tookMs: Atomics.load(this.#cells, TOOK_MS) };
  }

  /** The worker's `KeepAlive.stalledAfterMs`, in shared time. */
  get stalledAfterMs(): number {
    return Number(Atomics.load(this.#times, STALLED_AFTER_MS));
  }

  set stalledAfterMs(timeMs: number) {
    this.#setTime(STALLED_AFTER_MS, timeMs);
  }

  /** See `KeepAlive.protect`. Shared time; 0 if it is not protected. */
  get protectedUntilMs(): number {
    return Number(Atomics.load(this.#times, PROTECTED_UNTIL_MS));
  }

  set protectedUntilMs(timeMs: number) {
    this.#setTime(PROTECTED_UNTIL_MS, timeMs);
  }

  /** Counts as a heartbeat for this lease only. Shared time. */
  excuse(nowMs: number): void {
    this.#setTime(EXCUSED_AT_MS, nowMs);
  }

  /** Whether the main thread has been silent for too long since its heartbeat. Shared time. */
  exceeds({ stallLimitMs, blockLimitMs }: StallLimits, nowMs: number, beatMs: number): boolean {
    if (nowMs - beatMs <= stallLimitMs) return false;
    // Read first, because the main thread excuses the lease before it ends a protection.
    const isProtected = nowMs < this.protectedUntilMs;
    const silentMs = nowMs - Math.max(beatMs, Number(Atomics.load(this.#times, EXCUSED_AT_MS)));
    return silentMs > stallLimitMs && !(isProtected && silentMs <= blockLimitMs);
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
  }

  /** For the standby thread: whether the session has ended. Never reset. */
  get isStopped(): boolean {
    return Atomics.load(this.#cells, IS_STOPPED) === 1;
  }

  stop(): void {
    Atomics.store(this.#cells, IS_STOPPED, 1);
  }

  /** Whether the worker has seen the main thread exceed the stall limit. Never reset. */
  get isStalled(): boolean {
    return Atomics.load(this.#cells, IS_STALLED) === 1;
  }

  stall(): void {
    Atomics.store(this.#cells, IS_STALLED, 1);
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

/** The worker's connection options. */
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

/** The `workerData` of a client's worker. */
export interface WorkerStart extends ThreadConnectionOptions {
  readonly kind: "worker";
  readonly heartbeat: SharedArrayBuffer;
}

/** A message to the worker. Times are shared time. */
export type WorkerRequest =
  | {
      readonly kind: "keep";
      readonly lease: LeaseToKeep;
      /** See {@link SharedLease}. */
      readonly cells: SharedArrayBuffer;
      readonly limits: StallLimits;
    }
  | { readonly kind: "cluster"; readonly cluster: ClusterMark }
  | { readonly kind: "renew"; readonly leaseId: bigint }
  | {
      readonly kind: "companion";
      readonly leaseId: bigint;
      readonly companionId: bigint;
      readonly isRenewed: boolean;
    }
  | { readonly kind: "trust"; readonly certificates: readonly string[] }
  | { readonly kind: "token"; readonly token: string }
  | { readonly kind: "drop"; readonly leaseId: bigint }
  | { readonly kind: "close" };

/** A message from the worker. Renewals go through the {@link SharedLease} instead, because messages wait for the event loop. */
export type WorkerReport =
  | { readonly kind: "ready" }
  | { readonly kind: "refused"; readonly token: string }
  | { readonly kind: "late"; readonly leaseId: bigint; readonly afterRenewals: number }
  | {
      readonly kind: "failed";
      readonly leaseId: bigint;
      readonly code: ErrorCode;
      readonly message: string;
    }
  | { readonly kind: "gone" | "restored"; readonly leaseId: bigint };

/** The shared time as the main thread reads it: monotonic, ms. Unlike `performance.now()`, it has one origin for all threads on Node. */
export function sharedNowMs(): number {
  return hrtimeMs() + suspendedMs();
}

const hrtimeMs = (): number => Number(process.hrtime.bigint()) / 1e6;

/**
 * The shared time as the worker reads it. Its timers do not keep the process alive.
 *
 * On Bun and Deno `hrtime` starts at zero in each thread, so the worker moves its clock forward to the latest heartbeat. The result
 * is never ahead of the main thread's clock, so a lease is never believed to last longer than it
 * does. The worker learns of a suspend in the same way.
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
