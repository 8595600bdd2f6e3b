import { assert, type ByteString, type Clock } from "@conclave/base";
import { CommandBatch, type CommandKind, type CommandResult } from "@conclave/state-machine";
import type { EtcdError } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";

/** Commands that leave together as the data of one log entry, with the sequences it carries. */
export interface ProposalBatch {
  readonly entryData: Uint8Array;
  /** Sequences `[first, last]`, all from this member and boot. */
  readonly first: number;
  readonly last: number;
  /** When the first of them came. Monotonic milliseconds. */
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
  // Under a second of work: more would only wait for longer, and be given up before it is answered.
  waitersMax: 30_000,
  unsentBytesMax: 64 * 1024 * 1024,
  batchBytesMax: 128 * 1024,
};

/**
 * Gives each command of this member an id and a waiter, and gathers what one turn of the event loop brought
 * into the data of one log entry. A command whose fate is unknown stays until its deadline: its entry may
 * still commit under another leader.
 */
export class Proposer {
  /** Distinguishes this boot of this member from all others, so that a replayed id finds no waiter. */
  readonly origin: number;
  readonly #limits: ProposerLimits;
  readonly #clock: Clock;
  readonly #waiting = new WaitingProposals();
  readonly #closed: ProposalBatch[] = [];
  readonly #open: CommandBatch;
  #openFirst = 1;
  #openSinceMs = 0;
  #nextSequence = 1;
  #closedBytes = 0;
  /** Commands that were taken, and of which nobody here will hear what became of them. Count. */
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

  get hasUnsent(): boolean {
    return this.#closed.length > 0 || this.#open.count > 0;
  }

  /**
   * Adds a command. The bytes are copied before this returns.
   * @param isUrgent a crowd of other commands does not keep it out: the end of leases, an alarm. Bounded by who proposes.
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
    const nowMs = this.#clock.nowMs();
    if (sequence === this.#openFirst) this.#openSinceMs = nowMs;
    this.#waiting.add(sequence, waiter, nowMs + this.#limits.timeoutMs);
  }

  #hasRoomFor(body: Uint8Array): boolean {
    const unsentBytes = this.#closedBytes + this.#open.sizeBytes;
    return (
      this.#waiting.count < this.#limits.waitersMax &&
      unsentBytes + body.length <= this.#limits.unsentBytesMax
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

  /** Puts a batch that Raft would not take now back in front. */
  giveBack(batch: ProposalBatch): void {
    this.#closed.unshift(batch);
    this.#closedBytes += batch.entryData.length;
  }

  #closeBatch(): void {
    const last = this.#nextSequence - 1;
    const entryData = this.#open.take();
    this.#closed.push({ entryData, first: this.#openFirst, last, sinceMs: this.#openSinceMs });
    this.#closedBytes += entryData.length;
    this.#openFirst = this.#nextSequence;
  }

  /** See ApplyObserver: results of other members' commands need not be computed. */
  wantsResults(origin: number): boolean {
    return origin === this.origin;
  }

  /** Called for every applied command that {@link wantsResults}. */
  onResult(origin: number, sequence: number, result: CommandResult): void {
    if (origin === this.origin) this.#waiting.take(sequence)?.onResult(result);
  }

  /** Whether anybody still waits for the batch. Its last command is the last to be answered, and to be given up. */
  isAwaited(batch: ProposalBatch): boolean {
    return this.#waiting.has(batch.last);
  }

  /** Ends the wait of a batch of which nothing will be heard any more. */
  refuse(batch: ProposalBatch, error: EtcdError): void {
    this.#refuseRange(batch.first, batch.last, error);
  }

  #refuseRange(first: number, last: number, error: EtcdError): void {
    for (let sequence = first; sequence <= last; sequence += 1) {
      this.#fail(this.#waiting.take(sequence), error);
    }
  }

  /** Ends the wait of everyone whose deadline has passed. */
  expire(nowMs: number, error: EtcdError): void {
    for (;;) {
      const waiter = this.#waiting.takeExpired(nowMs);
      if (waiter === null) return;
      this.#fail(waiter, error);
    }
  }

  #fail(waiter: ProposalWaiter | null, error: EtcdError): void {
    if (waiter === null) return;
    this.failures += 1;
    waiter.onRefused(error);
  }

  /** The member stops: everyone is told so. */
  close(): void {
    for (const waiter of this.#waiting.takeAll()) waiter.onRefused(EtcdErrors.stopped);
  }
}

/** Who waits for a proposal. Exactly one of the two is called, once; neither may throw. */
export interface ProposalWaiter {
  /** Who gives the command, where users are asked for. Default: this member. */
  readonly user?: ByteString;
  /** The command was applied here. `result` may be reused by the next command: read it before returning. */
  onResult(result: CommandResult): void;
  /** Nobody will answer any more. What `error` means for the command is etcd's: timeouts are ambiguous. */
  onRefused(error: EtcdError): void;
}

/** Places at the beginning. Count; a power of two. */
const PLACES_MIN = 1_024;

/**
 * Who waits for which command, by the command's sequence. Sequences follow each other, and waiters leave about in the order
 * in which they came: a ring of places, where a map would pay for each of them in garbage. It has as many places as
 * sequences lie between the oldest that waits and the newest: its owner bounds their number and how long one waits.
 */
export class WaitingProposals {
  #waiters: (ProposalWaiter | null)[] = new Array<ProposalWaiter | null>(PLACES_MIN).fill(null);
  #deadlinesMs = new Float64Array(PLACES_MIN);
  #mask = PLACES_MIN - 1;
  /** Nobody waits for a sequence below it. */
  #first = 1;
  #next = 1;
  #count = 0;

  get count(): number {
    return this.#count;
  }

  /** Requires: `sequence` is one more than the last, 1 at first, and deadlines do not fall. */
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

  /** Takes the one who waits for `sequence` out; null: nobody does. */
  take(sequence: number): ProposalWaiter | null {
    if (sequence < this.#first || sequence >= this.#next) return null;
    const place = sequence & this.#mask;
    const waiter = this.#waiters[place]!;
    if (waiter === null) return null;
    this.#waiters[place] = null;
    this.#count -= 1;
    if (sequence === this.#first) this.#skipGone();
    return waiter;
  }

  /** Takes the one out who waits longest; null: nobody's deadline has come. */
  takeExpired(nowMs: number): ProposalWaiter | null {
    if (this.#count === 0 || this.#deadlinesMs[this.#first & this.#mask]! > nowMs) return null;
    return this.take(this.#first);
  }

  /** Takes everyone out. */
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
    const places = 2 * (this.#mask + 1);
    const waiters = new Array<ProposalWaiter | null>(places).fill(null);
    const deadlinesMs = new Float64Array(places);
    for (let sequence = this.#first; sequence < this.#next; sequence += 1) {
      waiters[sequence & (places - 1)] = this.#waiters[sequence & this.#mask]!;
      deadlinesMs[sequence & (places - 1)] = this.#deadlinesMs[sequence & this.#mask]!;
    }
    this.#waiters = waiters;
    this.#deadlinesMs = deadlinesMs;
    this.#mask = places - 1;
  }
}
