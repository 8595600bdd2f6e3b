/** Decides which long reads run, and which one starts next. */
import { assert, Fifo } from "@conclave/base";

export interface QueuedRead {
  /** Identifies the connection of the caller. */
  readonly connection: object;
  /** The time that it had left when it was submitted, or Infinity. Milliseconds. */
  readonly timeoutMs: number;
  /** When it was submitted. Monotonic ms. */
  readonly beganMs: number;
  /** False once the caller has stopped waiting. */
  readonly isWanted: boolean;
}

/**
 * Timeouts that differ by less than this factor count as equal. Calls with the same timeout arrive
 * with slightly different times left, and a client's timer can fire before the member's.
 */
export const TIMEOUT_TOLERANCE = 1.125;

/** Under overload, a connection loses its turn if its newest read has used this part of its time. */
const STALE_PART = 1 / 3;

/** The times left of one load can differ by this factor, because reads first wait elsewhere. */
const OUTLIER_FACTOR = 4;

/** The reads of one connection. */
class ConnectionReads<Read> {
  /** In the order of their arrival or resumption. */
  readonly queued = new Fifo<Read>();
  /** Its reads that run, or are in {@link Lane.resumed}. */
  activeCount = 0;
  /** The lane in which it waits. Invariant: null if and only if no read is queued. */
  lane: Lane<Read> | null = null;

  get next(): Read | undefined {
    return this.queued.at(0);
  }
}

/** Reads have expired while others were waiting. */
interface Overload {
  /** Reads with at most this timeout are *at risk*. */
  readonly timeoutMs: number;
  /**
   * Until then, the newest read starts in place of one that is at risk. It is half a timeout
   * after the expiry, so the reads that were passed over still have time: a queue that is never
   * empty, but short enough to be served in order, recovers. Monotonic ms.
   */
  readonly newestFirstUntilMs: number;
  /**
   * Whether the read expired before it could start. Otherwise it may just have been too large, or
   * have had a slow client, and an expiry with a much shorter timeout is better evidence.
   */
  readonly isCertain: boolean;
}

/** Connections that wait for the same group of slots. */
class Lane<Read> {
  readonly connections = new Fifo<ConnectionReads<Read>>();
  /** Reads at risk that had to wait for their client. They go first, as they are partly done. */
  readonly resumed = new Fifo<Read>();
  readonly running = new Set<Read>();
  /** Invariant: null if no read waits. */
  overload: Overload | null = null;
}

/**
 * Connections take turns, and the reads of each start in order. The first read of an idle
 * connection has a lane of its own, so that it does not wait for the slots of busy connections.
 *
 * In a queue that is longer than the timeout of its reads, the oldest read has no time left, and
 * serving it first finishes nothing. So after a read has expired, the newest read takes the turn of
 * one with no longer a timeout (Maurer, "Fail at Scale", 2015: adaptive LIFO), and such reads run
 * one at a time. A read with a longer timeout keeps its place, and so cannot starve.
 */
export class LongReadQueue<Read extends QueuedRead> {
  /** In the order in which they started. */
  readonly running: Read[] = [];
  waitingCount = 0;
  readonly #runningMax: number;
  readonly #onUnwanted: (read: Read) => void;
  /** Invariant: each has a read that runs or waits. */
  readonly #connections = new Map<object, ConnectionReads<Read>>();
  /** Connections that count as busy until no read waits, because one of their reads has expired. */
  #withExpiry = new WeakSet<object>();
  /** Reads that have had a slot. */
  readonly #started = new WeakSet<Read>();
  #promotedMs = Number.NEGATIVE_INFINITY;
  readonly #idle = new Lane<Read>();
  readonly #busy = new Lane<Read>();

  /**
   * @param runningMax the slots of each of the two lanes
   * @param onUnwanted receives a read that was abandoned while it waited, and has left the queue
   */
  constructor(runningMax: number, onUnwanted: (read: Read) => void) {
    this.#runningMax = runningMax;
    this.#onUnwanted = onUnwanted;
  }

  /** The read that has run the longest, or else the one that starts next. */
  get oldest(): Read | undefined {
    const nextOf = (lane: Lane<Read>) => lane.resumed.at(0) ?? lane.connections.at(0)?.next;
    return this.running[0] ?? nextOf(this.#idle) ?? nextOf(this.#busy);
  }

  /** The reads that wait, roughly the newest first. */
  *waiting(): Generator<Read> {
    const queues = [...this.#connections.values()].reverse().map(({ queued }) => queued);
    for (const reads of [...queues, this.#busy.resumed, this.#idle.resumed]) {
      for (let at = reads.length - 1; at >= 0; at -= 1) yield reads.at(at)!;
    }
  }

  /**
   * Adds a new read, or one that has been removed because it was blocked.
   * @param isBusy whether its connection counts as busy, even if it has no other read here
   */
  add(read: Read, isBusy: boolean): void {
    const known = this.#connections.get(read.connection);
    const reads = known ?? new ConnectionReads<Read>();
    const isIdle = known === undefined && !isBusy && !this.#withExpiry.has(read.connection);
    this.#connections.set(read.connection, reads);
    const lane = reads.lane ?? (isIdle ? this.#idle : this.#busy);
    this.waitingCount += 1;
    if (this.#started.has(read) && isAtRisk(read, lane.overload)) {
      reads.activeCount += 1;
      lane.resumed.push(read);
      return;
    }
    // Otherwise each part of a patient response would wait until the reads before it have expired.
    const hasSpareSlot = lane.running.size < this.#runningMax - 1;
    if (this.#started.has(read) && lane.overload !== null && hasSpareSlot) {
      reads.activeCount += 1;
      this.#start(lane, read);
      return;
    }
    reads.queued.push(read);
    if (reads.lane === null) this.#enter(lane, reads);
  }

  /** Starts reads in the free slots. */
  fill(nowMs: number): void {
    for (const lane of [this.#idle, this.#busy]) {
      while (lane.running.size < this.#runningMax && this.#maybeStart(lane, nowMs));
    }
    if (this.#idle.connections.length === 0) this.#idle.overload = null;
    if (this.waitingCount > 0) return;
    this.#busy.overload = null;
    this.#withExpiry = new WeakSet();
  }

  /** Frees the slot of a running read. */
  remove(read: Read): void {
    const wasRunning = this.#idle.running.delete(read) || this.#busy.running.delete(read);
    assert(wasRunning, "only a running read has a slot");
    this.running.splice(this.running.indexOf(read), 1);
    this.#connections.get(read.connection)!.activeCount -= 1;
    this.#forgetIfIdle(read.connection);
  }

  /** Reports that a read has expired. Requires: it runs, or is being passed to `onUnwanted`. */
  onExpired(read: Read, deadlineMs: number): void {
    const lane = this.#laneOf(read);
    const { overload } = lane;
    this.#withExpiry.add(read.connection);
    const { timeoutMs } = read;
    const expiry = {
      timeoutMs,
      newestFirstUntilMs: deadlineMs + timeoutMs / 2,
      isCertain: !this.#started.has(read),
    };
    if (overload === null || supersedes(expiry, overload, deadlineMs)) lane.overload = expiry;
  }

  /** Removes and returns all reads. */
  takeAll(): Read[] {
    const all = [...this.running.splice(0), ...[...this.waiting()].reverse()];
    this.#connections.clear();
    this.waitingCount = 0;
    for (const lane of [this.#idle, this.#busy]) {
      lane.running.clear();
      while (lane.connections.shift() !== undefined);
      while (lane.resumed.shift() !== undefined);
    }
    return all;
  }

  #laneOf(read: Read): Lane<Read> {
    if (this.#idle.running.has(read)) return this.#idle;
    if (this.#busy.running.has(read)) return this.#busy;
    return this.#connections.get(read.connection)!.lane!;
  }

  #maybeStart(lane: Lane<Read>, nowMs: number): boolean {
    this.#dropUnwanted(lane);
    const { connections, overload, running } = lane;
    // Reads that share the processor each take longer, and could all expire.
    const isTaken = overload !== null && [...running].some((read) => isAtRisk(read, overload));
    if (!isTaken && lane.resumed.length > 0) {
      this.#start(lane, lane.resumed.shift()!);
      return true;
    }
    if (isTaken && lane === this.#busy && running.size === 1) this.#promotePatient(lane, nowMs);
    if (connections.length === 0) return false;
    if (isTaken && isAtRisk(connections.at(0)!.next!, overload)) return false;
    if (lane === this.#busy) passOverStale(lane, nowMs);
    const isNewestFirst = servesNewest(lane, nowMs);
    // An idle connection is as old as its read. A busy one keeps its turn.
    const reads =
      isNewestFirst && lane === this.#idle ? lane.connections.pop()! : lane.connections.shift()!;
    const read = isNewestFirst ? reads.queued.pop() : reads.queued.shift();
    assert(read !== undefined, "a connection waits without a read");
    reads.activeCount += 1;
    this.#start(lane, read);
    reads.lane = null;
    if (reads.next !== undefined) this.#enter(this.#busy, reads);
    return true;
  }

  /**
   * Moves the first connection whose read is not at risk to the front. Otherwise it would wait for
   * a turn of each overloading connection. This happens once per timeout, because the read that is
   * at risk then shares the processor, and may expire.
   */
  #promotePatient(lane: Lane<Read>, nowMs: number): void {
    const { connections, overload } = lane;
    if (nowMs - this.#promotedMs < overload!.timeoutMs) return;
    this.#promotedMs = nowMs;
    const all: ConnectionReads<Read>[] = [];
    while (connections.length > 0) {
      all.push(connections.shift()!);
      this.#dropUnwanted(lane);
    }
    const patient = all.find(({ next }) => !isAtRisk(next!, overload));
    if (patient !== undefined) connections.push(patient);
    for (const reads of all) if (reads !== patient) connections.push(reads);
  }

  #start(lane: Lane<Read>, read: Read): void {
    this.waitingCount -= 1;
    this.#started.add(read);
    lane.running.add(read);
    this.running.push(read);
  }

  #dropUnwanted(lane: Lane<Read>): void {
    const { connections } = lane;
    while (connections.length > 0) {
      const first = connections.at(0)!;
      if (first.next!.isWanted) return;
      const read = first.queued.shift()!;
      this.waitingCount -= 1;
      this.#onUnwanted(read);
      // An abandoned read costs a busy connection no turn.
      if (first.next !== undefined && lane === this.#busy) continue;
      connections.shift();
      first.lane = null;
      if (first.next !== undefined) this.#enter(this.#busy, first);
      this.#forgetIfIdle(read.connection);
    }
  }

  #enter(lane: Lane<Read>, reads: ConnectionReads<Read>): void {
    reads.lane = lane;
    lane.connections.push(reads);
  }

  #forgetIfIdle(connection: object): void {
    const { activeCount, lane } = this.#connections.get(connection)!;
    if (activeCount === 0 && lane === null) this.#connections.delete(connection);
  }
}

/** Whether the newest read takes the turn of the first connection's oldest. */
function servesNewest({ connections, overload }: Lane<QueuedRead>, nowMs: number): boolean {
  return isAtRisk(connections.at(0)!.next!, overload) && nowMs < overload!.newestFirstUntilMs;
}

/** If all connections are stale, the first keeps its turn. */
function passOverStale(lane: Lane<QueuedRead>, nowMs: number): void {
  const { connections } = lane;
  for (let count = connections.length; count > 0 && servesNewest(lane, nowMs); count -= 1) {
    const { queued } = connections.at(0)!;
    const { beganMs, timeoutMs } = queued.at(queued.length - 1)!;
    if (nowMs - beganMs < STALE_PART * timeoutMs) return;
    connections.push(connections.shift()!);
  }
}

/** One large read with a long timeout must not put all shorter timeouts at risk. */
function supersedes(expiry: Overload, overload: Overload, deadlineMs: number): boolean {
  if (!isAtRisk(expiry, overload)) return true;
  const isShorter = OUTLIER_FACTOR * expiry.timeoutMs < overload.timeoutMs;
  return deadlineMs > overload.newestFirstUntilMs || (isShorter && !overload.isCertain);
}

function isAtRisk(
  { timeoutMs }: Pick<QueuedRead, "timeoutMs">,
  overload: Overload | null,
): boolean {
  return overload !== null && timeoutMs <= TIMEOUT_TOLERANCE * overload.timeoutMs;
}
