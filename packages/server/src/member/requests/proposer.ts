import { assert, type ByteString, type Clock } from "@conclave/base";
import type { PeerAddress } from "@conclave/rpc";
import { CommandBatch, type CommandKind, type CommandResult } from "@conclave/state-machine";
import type { EtcdError } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";

/** Commands that are proposed together as one log entry, with their sequence numbers. */
export interface ProposalBatch {
  readonly entryData: Uint8Array;
  /** Sequences `[first, last]`, all from this member and boot. */
  readonly first: number;
  readonly last: number;
  /** The address of the client of each command, for the log of slow requests. */
  readonly peers: readonly (PeerAddress | undefined)[];
  /** When the first command arrived. Monotonic milliseconds. */
  readonly sinceMs: number;
}

export interface ProposerLimits {
  /** Commands waiting for an answer before new ones are refused with "too many requests". Count. */
  readonly waitersMax: number;
  /** Bytes not yet handed to Raft before new ones are refused. */
  readonly unsentBytesMax: number;
  /** A batch is closed once it holds this many bytes; one larger command still fits alone. */
  readonly batchBytesMax: number;
  /** How long a waiter waits: etcd's 5 s + 2 election timeouts. Milliseconds. */
  readonly timeoutMs: number;
}

export const DEFAULT_PROPOSER_LIMITS: Omit<ProposerLimits, "timeoutMs"> = {
  // Less than a second of work. A longer queue would only add latency and timeouts.
  waitersMax: 30_000,
  unsentBytesMax: 64 * 1024 * 1024,
  batchBytesMax: 128 * 1024,
};

/**
 * Assigns each local command an id and a waiter, and batches the commands of one turn into one log entry. A command with an unknown outcome
 * stays pending until its deadline, because its entry may still commit under another leader.
 */
export class Proposer {
  /** Distinguishes this boot of this member from all others, so that a replayed id finds no waiter. */
  readonly origin: number;
  readonly #limits: ProposerLimits;
  readonly #clock: Clock;
  readonly #waiting = new WaitingProposals();
  /** Failed commands that want a late result, by sequence. The newest `waitersMax` are kept. */
  readonly #failed = new Map<number, (result: CommandResult) => void>();
  readonly #closed: ProposalBatch[] = [];
  readonly #open: CommandBatch;
  #openFirst = 1;
  #openSinceMs = 0;
  #openPeers: (PeerAddress | undefined)[] = [];
  #nextSequence = 1;
  #closedBytes = 0;
  /** Accepted commands that timed out or whose outcome is unknown. Count. */
  failures = 0;

  constructor(options: { origin: number; limits: ProposerLimits; clock: Clock }) {
    this.origin = options.origin;
    this.#limits = options.limits;
    this.#clock = options.clock;
    this.#open = new CommandBatch(options.limits.batchBytesMax);
  }

  /** Commands that wait for an answer. */
  get pending(): number {
    return this.#waiting.count;
  }

  get unsentBytes(): number {
    return this.#closedBytes + this.#open.sizeBytes;
  }

  get hasUnsent(): boolean {
    return this.#closed.length > 0 || this.#open.count > 0;
  }

  /**
   * Adds a command. The bytes are copied before this returns.
   * @param isUrgent bypasses the queue limits, for lease checkpoints and alarms. The caller must
   *   bound their number.
   */
  submit(kind: CommandKind, body: Uint8Array, waiter: ProposalWaiter, isUrgent = false): void {
    if (!isUrgent && !this.#hasRoomFor(body)) {
      waiter.onRefused(EtcdErrors.tooManyRequests);
      return;
    }
    const sequence = this.#nextSequence;
    if (!this.#open.append(kind, this.origin, sequence, body, waiter.user)) {
      this.#closeBatch();
      const isTaken = this.#open.append(kind, this.origin, sequence, body, waiter.user);
      assert(isTaken, "an empty batch must accept any command");
    }
    this.#nextSequence += 1;
    this.#openPeers.push(waiter.peer);
    const nowMs = this.#clock.nowMs();
    if (sequence === this.#openFirst) this.#openSinceMs = nowMs;
    this.#waiting.add(sequence, waiter, nowMs + this.#limits.timeoutMs);
  }

  #hasRoomFor(body: Uint8Array): boolean {
    return (
      this.#waiting.count < this.#limits.waitersMax &&
      this.unsentBytes + body.length <= this.#limits.unsentBytesMax
    );
  }

  /** The next batch to hand to Raft or to the leader; null if there is none. */
  takeBatch(): ProposalBatch | null {
    if (this.#closed.length === 0) {
      if (this.#open.count === 0) return null;
      this.#closeBatch();
    }
    const batch = this.#closed.shift();
    assert(batch !== undefined, "there must be a closed batch");
    this.#closedBytes -= batch.entryData.length;
    return batch;
  }

  /** Returns a batch that is in no log to the queue, before all that were submitted after it. */
  giveBack(batch: ProposalBatch): void {
    const at = this.#closed.findIndex(({ first }) => first > batch.first);
    this.#closed.splice(at === -1 ? this.#closed.length : at, 0, batch);
    this.#closedBytes += batch.entryData.length;
  }

  /** Later commands go into another batch. */
  endBatch(): void {
    if (this.#open.count > 0) this.#closeBatch();
  }

  #closeBatch(): void {
    const last = this.#nextSequence - 1;
    const entryData = this.#open.take();
    const peers = this.#openPeers;
    this.#closed.push({
      entryData,
      first: this.#openFirst,
      last,
      peers,
      sinceMs: this.#openSinceMs,
    });
    this.#openPeers = [];
    this.#closedBytes += entryData.length;
    this.#openFirst = this.#nextSequence;
  }

  /** See ApplyObserver: results of other members' commands need not be computed. */
  wantsResults(origin: number): boolean {
    return origin === this.origin;
  }

  /** Called for every applied command that {@link wantsResults}. */
  onResult(origin: number, sequence: number, result: CommandResult): void {
    if (origin !== this.origin) return;
    const waiter = this.#waiting.take(sequence);
    if (waiter !== null) {
      waiter.onResult(result);
      return;
    }
    this.#failed.get(sequence)?.(result);
    this.#failed.delete(sequence);
  }

  /** Whether the batch still has waiters. Its last command is the last to complete or time out. */
  isAwaited(batch: ProposalBatch): boolean {
    return this.#waiting.has(batch.last);
  }

  /** Rejects the waiters of a batch whose results will never arrive. */
  refuse(batch: ProposalBatch, error: EtcdError): void {
    this.#refuseRange(batch.first, batch.last, error);
  }

  #refuseRange(first: number, last: number, error: EtcdError): void {
    for (let sequence = first; sequence <= last; sequence += 1) {
      this.#fail(sequence, this.#waiting.take(sequence), error);
    }
  }

  /** Rejects the waiters whose deadlines have passed. */
  expire(nowMs: number, error: EtcdError): void {
    for (;;) {
      const sequence = this.#waiting.oldestSequence;
      const waiter = this.#waiting.takeExpired(nowMs);
      if (waiter === null) return;
      this.#fail(sequence, waiter, error);
    }
  }

  #fail(sequence: number, waiter: ProposalWaiter | null, error: EtcdError): void {
    if (waiter === null) return;
    this.failures += 1;
    if (waiter.onLateResult !== undefined) {
      this.#failed.set(sequence, waiter.onLateResult);
      const isFull = this.#failed.size > this.#limits.waitersMax;
      if (isFull) this.#failed.delete(this.#failed.keys().next().value!);
    }
    waiter.onRefused(error);
  }

  /** Rejects all waiters, because the member is stopping. */
  close(): void {
    for (const waiter of this.#waiting.takeAll()) waiter.onRefused(EtcdErrors.stopped);
  }
}

/**
 * The callbacks of a proposal. Either `onResult` or `onRefused` is called, once. None may throw.
 */
export interface ProposalWaiter {
  /** The authenticated user who issued the command. Default: this member. */
  readonly user?: ByteString;
  /** The address of the client, for the log. */
  readonly peer?: PeerAddress | undefined;
  /** The command was applied locally. `result` may be reused by the next command: read it before returning. */
  onResult(result: CommandResult): void;
  /** No result will arrive. `error` has etcd's semantics: after a timeout the command may still take effect. */
  onRefused(error: EtcdError): void;
  /** The command was applied after `onRefused`. Not called if a snapshot replaces its entry. */
  onLateResult?: (result: CommandResult) => void;
}

/** Initial size of the ring. Must be a power of two. */
const SLOTS_MIN = 1_024;
assert(Number.isInteger(Math.log2(SLOTS_MIN)), "the size of the ring must be a power of two");

/**
 * The waiters, indexed by sequence number. Sequences are consecutive and complete roughly in order, so a ring buffer avoids the garbage
 * that a map would create. It spans the oldest to the newest pending sequence; the owner bounds their number and age.
 */
export class WaitingProposals {
  #waiters: (ProposalWaiter | null)[] = new Array<ProposalWaiter | null>(SLOTS_MIN).fill(null);
  #deadlinesMs = new Float64Array(SLOTS_MIN);
  #mask = SLOTS_MIN - 1;
  /** No lower sequence has a waiter. */
  #first = 1;
  #next = 1;
  #count = 0;

  get count(): number {
    return this.#count;
  }

  /** Valid while there are waiters. */
  get oldestSequence(): number {
    return this.#first;
  }

  /** Requires: sequences are consecutive from 1, and deadlines do not decrease. */
  add(sequence: number, waiter: ProposalWaiter, deadlineMs: number): void {
    assert(sequence === this.#next, "sequences must be consecutive");
    if (this.#next - this.#first > this.#mask) this.#grow();
    this.#waiters[sequence & this.#mask] = waiter;
    this.#deadlinesMs[sequence & this.#mask] = deadlineMs;
    this.#next += 1;
    this.#count += 1;
  }

  has(sequence: number): boolean {
    if (sequence < this.#first || sequence >= this.#next) return false;
    return this.#waiters[sequence & this.#mask] !== null;
  }

  /** Removes and returns the waiter for `sequence`, or null. */
  take(sequence: number): ProposalWaiter | null {
    if (sequence < this.#first || sequence >= this.#next) return null;
    const slot = sequence & this.#mask;
    const waiter = this.#waiters[slot]!;
    if (waiter === null) return null;
    this.#waiters[slot] = null;
    this.#count -= 1;
    if (sequence === this.#first) this.#skipGone();
    return waiter;
  }

  /** Removes and returns the oldest waiter if its deadline has passed; otherwise null. */
  takeExpired(nowMs: number): ProposalWaiter | null {
    if (this.#count === 0 || this.#deadlinesMs[this.#first & this.#mask]! > nowMs) return null;
    return this.take(this.#first);
  }

  takeAll(): ProposalWaiter[] {
    const all: ProposalWaiter[] = [];
    for (;;) {
      const waiter = this.takeExpired(Number.POSITIVE_INFINITY);
      if (waiter === null) return all;
      all.push(waiter);
    }
  }

  #skipGone(): void {
    while (this.#first < this.#next && this.#waiters[this.#first & this.#mask] === null) {
      this.#first += 1;
    }
  }

  #grow(): void {
    const slots = 2 * (this.#mask + 1);
    const waiters = new Array<ProposalWaiter | null>(slots).fill(null);
    const deadlinesMs = new Float64Array(slots);
    for (let sequence = this.#first; sequence < this.#next; sequence += 1) {
      waiters[sequence & (slots - 1)] = this.#waiters[sequence & this.#mask]!;
      deadlinesMs[sequence & (slots - 1)] = this.#deadlinesMs[sequence & this.#mask]!;
    }
    this.#waiters = waiters;
    this.#deadlinesMs = deadlinesMs;
    this.#mask = slots - 1;
  }
}
