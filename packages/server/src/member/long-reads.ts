import type { Clock, Timer } from "@conclave/base";
import type { EtcdError } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { ReadDescription, SlowRequests } from "./slow-requests.ts";

/** After a step of a {@link LongRead}: it has more to do now; it waits for its client; it has answered. */
export type Progress = "more" | "blocked" | "done";

/** A read of so much that it is done in steps. Exactly one of a step that is "done" and `refuse` ends it. */
export interface LongRead {
  /** Memory that it holds. */
  readonly gatheredBytes: number;
  /** False once nobody waits for the answer. */
  readonly isWanted: boolean;
  /** Goes on for about as long as passing over `work` keys takes. Who is "blocked" calls {@link LongReads.goOn} later. */
  step(work: number): Progress;
  /** Gives back what it has gathered, to begin anew with its next step. What has begun to answer goes on. */
  beginAnew(): void;
  /** Lets compactions remove what it reads from now on: the next step may end it. */
  letGo(): void;
  refuse(error: EtcdError): void;
  /** What the log tells if it took long. Absent: nothing. */
  describe?(): ReadDescription;
}

export interface LongReadLimits {
  /** Reads that make progress at once; others wait in order. Count. */
  readonly runningMax: number;
  /** Reads that are not answered yet before new ones are refused with "too many requests". Count. */
  readonly pendingMax: number;
  /**
   * What all of them together may hold in memory. Over: the youngest begin anew at their turn, and those whose clients have read
   * nothing for the longest time are refused. Bytes.
   */
  readonly gatheredBytesMax: number;
  /** Time of the event loop for all of them at a time. Milliseconds. */
  readonly sliceMs: number;
  /** Time for a client to take in what waits for it. Over: the read is refused. Milliseconds. */
  readonly blockedMsMax: number;
  /** Time for which a read keeps what it reads from being compacted. Milliseconds. */
  readonly heldMsMax: number;
}

export const LONG_READ_LIMITS: LongReadLimits = {
  runningMax: 4,
  pendingMax: 30_000,
  gatheredBytesMax: 256 * 1024 * 1024,
  sliceMs: 3,
  blockedMsMax: 60_000,
  heldMsMax: 10 * 60_000,
};

/** Work of one read before the next one's turn, and between two looks at the clock: a fraction of a millisecond. */
const STEP_WORK = 1_000;
/** Steps in one slice, however slowly the clock moves. Count. */
const STEPS_MAX = 64;
/** How often it is looked for reads that take too long. Milliseconds. */
const CHECK_MS = 5_000;

interface PendingRead {
  readonly read: LongRead;
  readonly beganMs: number;
  blockedSinceMs: number;
  /** How long it waited for its client in all. */
  blockedMs: number;
  /** As it is counted. */
  gatheredBytes: number;
}

/**
 * Lets long reads get on a slice in each turn of the event loop, so that a client that asks for a million keys keeps
 * nobody waiting: neither heartbeats, nor keep-alives, nor other clients. A read whose client is slow waits aside.
 */
export class LongReads {
  readonly #limits: LongReadLimits;
  readonly #clock: Clock;
  readonly #defer: (callback: () => void) => void;
  readonly #isReadable: () => boolean;
  readonly #slowRequests: SlowRequests | null;
  /** In the order in which they came, or went on; the first `runningMax` of them run. */
  #ready: PendingRead[] = [];
  /** Those that wait for their clients, the longest first. */
  readonly #blocked = new Map<LongRead, PendingRead>();
  #next = 0;
  /** Of all of them together. */
  #gatheredBytes = 0;
  #isScheduled = false;
  #timer: Timer | null = null;

  constructor(options: {
    limits?: LongReadLimits;
    clock: Clock;
    defer: (callback: () => void) => void;
    /** False while another state is loaded: {@link wake} when it is. */
    isReadable: () => boolean;
    /** Is told of those that took long. Default: nobody is. */
    slowRequests?: SlowRequests;
  }) {
    this.#limits = options.limits ?? LONG_READ_LIMITS;
    this.#clock = options.clock;
    this.#defer = options.defer;
    this.#isReadable = options.isReadable;
    this.#slowRequests = options.slowRequests ?? null;
  }

  get pending(): number {
    return this.#ready.length + this.#blocked.size;
  }

  submit(read: LongRead): void {
    const { pendingMax, gatheredBytesMax } = this.#limits;
    // Requests, and the results of writes, hold memory that beginning anew does not free.
    if (this.pending >= pendingMax || this.#gatheredBytes > 1.5 * gatheredBytesMax) {
      read.refuse(EtcdErrors.tooManyRequests);
      return;
    }
    const beganMs = this.#clock.nowMs();
    const pending = { read, beganMs, blockedSinceMs: beganMs, blockedMs: 0, gatheredBytes: 0 };
    this.#ready.push(pending);
    this.#count(pending);
    this.#timer ??= this.#clock.setTimer(CHECK_MS, this.#onTimer);
    this.wake();
  }

  /** The client of a blocked read takes more, or is gone. */
  goOn(read: LongRead): void {
    const pending = this.#blocked.get(read);
    if (pending === undefined) return;
    this.#blocked.delete(read);
    pending.blockedMs += this.#clock.nowMs() - pending.blockedSinceMs;
    this.#ready.push(pending);
    this.wake();
  }

  /** There is a state to read from. */
  wake(): void {
    if (this.#isScheduled || this.#ready.length === 0) return;
    this.#isScheduled = true;
    this.#defer(() => {
      this.#isScheduled = false;
      if (!this.#isReadable()) return;
      this.#slice();
      this.wake();
    });
  }

  /** The member stops: everyone is told so. */
  close(): void {
    this.#timer?.cancel();
    this.#timer = null;
    const all = [...this.#ready, ...this.#blocked.values()];
    this.#ready = [];
    this.#blocked.clear();
    for (const pending of all) this.#refuse(pending, EtcdErrors.stopped);
  }

  #slice(): void {
    const untilMs = this.#clock.nowMs() + this.#limits.sliceMs;
    for (let steps = 0; steps < STEPS_MAX && this.#ready.length > 0; steps += 1) {
      this.#stepNext();
      if (this.#clock.nowMs() >= untilMs) break;
    }
    this.#shed();
  }

  /** Each of those that run in turn. */
  #stepNext(): void {
    const running = Math.min(this.#limits.runningMax, this.#ready.length);
    const at = this.#next % running;
    this.#next = at + 1;
    const pending = this.#ready[at]!;
    const { read } = pending;
    const progress = read.isWanted ? read.step(STEP_WORK) : "unwanted";
    this.#count(pending);
    if (progress === "more") return;
    this.#ready.splice(at, 1);
    if (progress === "unwanted") this.#refuse(pending, EtcdErrors.requestCanceled);
    else if (progress === "done") this.#finish(pending);
    else {
      pending.blockedSinceMs = this.#clock.nowMs();
      this.#blocked.set(read, pending);
    }
  }

  #count(pending: PendingRead): void {
    const { gatheredBytes } = pending.read;
    this.#gatheredBytes += gatheredBytes - pending.gatheredBytes;
    pending.gatheredBytes = gatheredBytes;
  }

  #finish(pending: PendingRead): void {
    this.#forget(pending);
    const nowMs = this.#clock.nowMs();
    const tookMs = nowMs - pending.beganMs - pending.blockedMs;
    const slowest = { part: "read", ms: tookMs } as const;
    this.#slowRequests?.onRead(pending.read.describe?.(), tookMs, slowest, nowMs);
  }

  #forget(pending: PendingRead): void {
    this.#gatheredBytes -= pending.gatheredBytes;
  }

  #refuse(pending: PendingRead, error: EtcdError): void {
    this.#forget(pending);
    pending.read.refuse(error);
  }

  #refuseBlocked(pending: PendingRead, error: EtcdError): void {
    this.#blocked.delete(pending.read);
    this.#refuse(pending, error);
  }

  #shed(): void {
    const { gatheredBytesMax } = this.#limits;
    for (let at = this.#ready.length - 1; at > 0; at -= 1) {
      if (this.#gatheredBytes <= gatheredBytesMax) return;
      const pending = this.#ready[at]!;
      pending.read.beginAnew();
      this.#count(pending);
    }
    for (const pending of this.#blocked.values()) {
      if (this.#gatheredBytes <= gatheredBytesMax) return;
      this.#refuseBlocked(pending, EtcdErrors.tooManyRequests);
    }
  }

  readonly #onTimer = (): void => {
    this.#timer = null;
    const nowMs = this.#clock.nowMs();
    const { blockedMsMax, heldMsMax } = this.#limits;
    for (const pending of this.#blocked.values()) {
      if (nowMs - pending.blockedSinceMs < blockedMsMax) break;
      this.#refuseBlocked(pending, EtcdErrors.timeout);
    }
    for (const { read, beganMs } of [...this.#ready, ...this.#blocked.values()]) {
      if (nowMs - beganMs >= heldMsMax) read.letGo();
    }
    if (this.pending > 0) this.#timer = this.#clock.setTimer(CHECK_MS, this.#onTimer);
  };
}
