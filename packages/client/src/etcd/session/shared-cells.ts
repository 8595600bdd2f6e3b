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
/** Indexes of the 32-bit cells, which follow the three 64-bit cells. */
const RENEWALS = 6;
const IS_STALLED = 7;
const IS_WITHHELD = 8;
const TOOK_MS = 9;
const BYTES = 40;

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
    this.#times = new BigInt64Array(buffer, 0, 3);
    this.#cells = new Int32Array(buffer);
  }

  /**
   * The number of acknowledged renewals. Each is written before it is counted. A reader that races with the next write may see the
   * new expiry time with the previous TTL, which is harmless because only the expiry time matters.
   */
  get renewals(): number {
    return Atomics.load(this.#cells, RENEWALS);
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
    const cell = BigInt(Math.ceil(Math.min(timeMs, Number.MAX_SAFE_INTEGER)));
    Atomics.store(this.#times, STALLED_AFTER_MS, cell);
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
}

/** The worker's connection options. */
export interface WorkerConnection {
  readonly endpoints: readonly string[];
  readonly tls: TlsOptions | undefined;
  /** Undefined if the client does not authenticate. */
  readonly tokens?: TokenRefresher;
}

/** The `workerData`, which is copied to the worker thread. */
export interface WorkerStart extends Omit<WorkerConnection, "tokens"> {
  readonly heartbeat: SharedArrayBuffer;
  /** If empty, renewals are sent without a token. */
  readonly token: string;
}

/** A message to the worker. Times are shared time. */
export type WorkerRequest =
  | {
      readonly kind: "keep";
      readonly lease: LeaseToKeep;
      /** See {@link SharedLease}. */
      readonly cells: SharedArrayBuffer;
      readonly stallLimitMs: number;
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
