import type { Clock, Timer } from "@conclave/base";
import type { EtcdError } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { ReadDescription, SlowRequests } from "../requests/slow-requests.ts";
import { LongReadQueue, type QueuedRead, TIMEOUT_TOLERANCE } from "./long-read-queue.ts";

/** The result of a step of a {@link LongRead}: it has more work, is waiting for its client, or is complete. */
export type Progress = "more" | "blocked" | "done";

/** A large read that runs in steps. It ends with either a "done" step or a call of `refuse`. */
export interface LongRead {
  /** Identifies the connection of the caller. Connections take turns. */
  readonly connection: object;
  /** In monotonic ms, or Infinity if the read must keep its place however many others expire. */
  readonly deadlineMs: number;
  /** Memory that it holds outside the response budget, in which large selections are counted. */
  readonly gatheredBytes: number;
  /** Whether it is blocked by the response budget, and not by its client. Default false. */
  readonly awaitsMemory?: boolean;
  /** False once the caller has stopped waiting. */
  readonly isWanted: boolean;
  /** Runs for about as long as scanning `work` keys takes. A "blocked" read calls {@link LongReads.resume} later. */
  step(work: number): Progress;
  /** When its client was last seen to take a part of the queued response. Monotonic ms. */
  progressedAtMs?(nowMs: number): number;
  /** Frees the collected results and starts over at the next step. No effect once it has started responding. */
  restart(): void;
  /** Stops protecting its revision from compaction, so the next step may fail. */
  releaseRevision(): void;
  refuse(error: EtcdError): void;
  /** Describes the read for the slow request log. If absent, it is not logged. */
  describe?(): ReadDescription;
}

export interface LongReadLimits {
  /** Reads that run concurrently in each of the two lanes of {@link LongReadQueue}. Count. */
  readonly runningMax: number;
  /** Pending reads before a connection that has one is refused with "too many requests". Count. */
  readonly pendingMax: number;
  /**
   * Total memory that cannot wait for the response budget: requests, small responses, and those
   * that their clients do not read. Above it, the newest reads are restarted, and then those whose
   * clients have been stalled the longest are refused. Bytes.
   */
  readonly gatheredBytesMax: number;
  /** Event loop time per turn, shared by all reads. Milliseconds. */
  readonly sliceMs: number;
  /** How long a client may stall before its read is refused. Milliseconds. */
  readonly blockedMsMax: number;
  /** How long a read may protect its revision from compaction. Milliseconds. */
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

/** Finished selections may fill this part of `gatheredBytesMax`. The rest is for new reads. */
const SELECTIONS_PART = 3 / 4;
/** Work per step, after which the clock is checked and the next read runs: a fraction of a millisecond. */
const STEP_WORK = 1_000;
/** Steps in one slice, however slowly the clock moves. Count. */
const STEPS_MAX = 64;
/** Interval between checks for overdue reads. Milliseconds. */
const CHECK_MS = 5_000;

/** How many reads a connection has. */
interface ReadCounts {
  pending: number;
  awaitingMemory: number;
}

class PendingRead implements QueuedRead {
  readonly read: LongRead;
  readonly counts: ReadCounts;
  readonly connection: object;
  readonly timeoutMs: number;
  readonly beganMs: number;
  blockedSinceMs: number;
  /** Total time spent waiting for its client. */
  blockedMs = 0;
  /** Its share of the total, as last counted. */
  gatheredBytes = 0;
  /** Whether it is counted in {@link ReadCounts.awaitingMemory}. */
  awaitsMemory = false;
  hasAwaitedMemory = false;

  constructor(read: LongRead, counts: ReadCounts, nowMs: number) {
    this.read = read;
    this.counts = counts;
    this.connection = read.connection;
    this.timeoutMs = read.deadlineMs - nowMs;
    this.beganMs = nowMs;
    this.blockedSinceMs = nowMs;
  }

  get isWanted(): boolean {
    return this.read.isWanted;
  }
}

/**
 * Runs long reads for one time slice per turn of the event loop, so that a read of a million keys does not delay heartbeats, keep-alives or
 * other clients. A read with a slow client is parked.
 */
export class LongReads {
  readonly #limits: LongReadLimits;
  readonly #clock: Clock;
  readonly #defer: (callback: () => void) => void;
  readonly #isReadable: () => boolean;
  readonly #slowRequests: SlowRequests | null;
  /** The reads that run or wait for their turn. */
  readonly #queue: LongReadQueue<PendingRead>;
  /** Reads that are waiting for their clients, longest wait first. */
  readonly #blocked = new Map<LongRead, PendingRead>();
  readonly #counts = new WeakMap<object, ReadCounts>();
  /** The last read that expired after it had to wait for memory. */
  #expiredWithoutMemory: Pick<PendingRead, "beganMs" | "timeoutMs"> | null = null;
  #next = 0;
  /** Total of all reads. */
  #gatheredBytes = 0;
  #isScheduled = false;
  #timer: Timer | null = null;

  constructor(options: {
    limits?: LongReadLimits;
    clock: Clock;
    defer: (callback: () => void) => void;
    /** False while a new state is being loaded. Call {@link wake} afterwards. */
    isReadable: () => boolean;
    /** Logs slow reads. Default: none. */
    slowRequests?: SlowRequests;
  }) {
    this.#limits = options.limits ?? LONG_READ_LIMITS;
    this.#clock = options.clock;
    this.#defer = options.defer;
    this.#isReadable = options.isReadable;
    this.#slowRequests = options.slowRequests ?? null;
    this.#queue = new LongReadQueue(this.#limits.runningMax, (pending) => {
      this.#reportIfExpired(pending);
      this.#refuse(pending, EtcdErrors.requestCanceled);
    });
  }

  get pending(): number {
    return this.#queue.running.length + this.#queue.waitingCount + this.#blocked.size;
  }

  /** Whether a new read should gather nothing before its turn. */
  get isFull(): boolean {
    return this.#gatheredBytes > this.#limits.gatheredBytesMax;
  }

  /** Whether a response of this size can leave the response budget without causing a refusal. */
  hasRoomFor(bytes: number): boolean {
    return this.#gatheredBytes + bytes <= SELECTIONS_PART * this.#limits.gatheredBytesMax;
  }

  submit(read: LongRead): void {
    const { pendingMax, gatheredBytesMax } = this.#limits;
    // Requests and the results of writes hold memory that a restart does not free. The oldest read may have any size.
    const heldBytes = this.#gatheredBytes - (this.#queue.oldest?.gatheredBytes ?? 0);
    const counts = this.#counts.get(read.connection) ?? { pending: 0, awaitingMemory: 0 };
    const isFull = this.pending >= pendingMax && counts.pending > 0;
    if (isFull || heldBytes > 1.5 * gatheredBytesMax) {
      read.refuse(EtcdErrors.tooManyRequests);
      return;
    }
    this.#counts.set(read.connection, counts);
    counts.pending += 1;
    const pending = new PendingRead(read, counts, this.#clock.nowMs());
    this.#count(pending);
    this.#timer ??= this.#clock.setTimer(CHECK_MS, this.#onTimer);
    this.#queue.add(pending, counts.awaitingMemory > 0);
    this.wake();
  }

  /** Resumes a blocked read, whose client can accept more data or has disconnected. */
  resume(read: LongRead): void {
    const pending = this.#blocked.get(read);
    if (pending === undefined) return;
    this.#blocked.delete(read);
    pending.blockedMs += this.#clock.nowMs() - pending.blockedSinceMs;
    this.#setAwaitsMemory(pending, false);
    this.#queue.add(pending, pending.counts.awaitingMemory > 0);
    this.wake();
  }

  /**
   * Whether a blocked read has no longer a timeout than one that has expired after a wait for
   * memory. As in {@link LongReadQueue}, that lasts for half a timeout after the expiry.
   */
  isAtRisk(read: LongRead): boolean {
    const pending = this.#blocked.get(read);
    if (pending === undefined || this.#expiredWithoutMemory === null) return false;
    const { beganMs, timeoutMs } = this.#expiredWithoutMemory;
    const isRecent = this.#clock.nowMs() < beganMs + 1.5 * timeoutMs;
    return isRecent && pending.timeoutMs <= TIMEOUT_TOLERANCE * timeoutMs;
  }

  /** Schedules the next slice. Call it when the state becomes readable. */
  wake(): void {
    if (this.#isScheduled || this.pending === this.#blocked.size) return;
    this.#isScheduled = true;
    this.#defer(() => {
      this.#isScheduled = false;
      if (!this.#isReadable()) return;
      this.#slice();
      this.wake();
    });
  }

  /** Rejects all reads, because the member is stopping. */
  close(): void {
    this.#timer?.cancel();
    this.#timer = null;
    const all = [...this.#queue.takeAll(), ...this.#blocked.values()];
    this.#blocked.clear();
    for (const pending of all) this.#refuse(pending, EtcdErrors.stopped);
  }

  #slice(): void {
    const untilMs = this.#clock.nowMs() + this.#limits.sliceMs;
    this.#queue.fill(this.#clock.nowMs());
    for (let steps = 0; steps < STEPS_MAX && this.#queue.running.length > 0; steps += 1) {
      this.#stepNext();
      if (this.#clock.nowMs() >= untilMs) break;
    }
    this.#shed();
  }

  /** Steps the running reads in round-robin order. */
  #stepNext(): void {
    const { running } = this.#queue;
    const at = this.#next % running.length;
    this.#next = at + 1;
    const pending = running[at]!;
    const { read } = pending;
    const progress = read.isWanted ? read.step(STEP_WORK) : "unwanted";
    this.#count(pending);
    if (progress === "more") return;
    if (progress === "unwanted") this.#reportIfExpired(pending);
    this.#queue.remove(pending);
    if (progress === "unwanted") this.#refuse(pending, EtcdErrors.requestCanceled);
    else if (progress === "done") this.#finish(pending);
    else {
      pending.blockedSinceMs = this.#clock.nowMs();
      this.#blocked.set(read, pending);
      this.#setAwaitsMemory(pending, read.awaitsMemory ?? false);
    }
    this.#queue.fill(this.#clock.nowMs());
  }

  /** A read that is abandoned before its time is up says nothing about the load. */
  #reportIfExpired(pending: PendingRead): void {
    const { beganMs, timeoutMs } = pending;
    if (TIMEOUT_TOLERANCE * (this.#clock.nowMs() - beganMs) < timeoutMs) return;
    this.#queue.onExpired(pending, beganMs + timeoutMs);
    if (pending.hasAwaitedMemory) this.#expiredWithoutMemory = { beganMs, timeoutMs };
  }

  #setAwaitsMemory(pending: PendingRead, awaitsMemory: boolean): void {
    pending.counts.awaitingMemory += Number(awaitsMemory) - Number(pending.awaitsMemory);
    pending.awaitsMemory = awaitsMemory;
    pending.hasAwaitedMemory ||= awaitsMemory;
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
    pending.counts.pending -= 1;
    this.#setAwaitsMemory(pending, false);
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
    if (this.#gatheredBytes <= gatheredBytesMax) return;
    for (const pending of [...this.#queue.waiting(), ...this.#queue.running.slice(1).reverse()]) {
      if (this.#gatheredBytes <= gatheredBytesMax) return;
      pending.read.restart();
      this.#count(pending);
    }
    for (const pending of this.#blocked.values()) {
      if (this.#gatheredBytes <= gatheredBytesMax) return;
      if (!pending.read.awaitsMemory) this.#refuseBlocked(pending, EtcdErrors.tooManyRequests);
    }
  }

  readonly #onTimer = (): void => {
    this.#timer = null;
    const nowMs = this.#clock.nowMs();
    const { blockedMsMax, heldMsMax } = this.#limits;
    for (const pending of this.#blocked.values()) {
      if (nowMs - pending.blockedSinceMs < blockedMsMax) break;
      if (pending.read.awaitsMemory) continue;
      const stalledMs = nowMs - (pending.read.progressedAtMs?.(nowMs) ?? pending.blockedSinceMs);
      if (stalledMs >= blockedMsMax) this.#refuseBlocked(pending, EtcdErrors.timeout);
    }
    const all = [...this.#queue.running, ...this.#queue.waiting(), ...this.#blocked.values()];
    for (const { read, beganMs } of all) {
      if (nowMs - beganMs >= heldMsMax) read.releaseRevision();
    }
    if (this.pending > 0) this.#timer = this.#clock.setTimer(CHECK_MS, this.#onTimer);
  };
}
