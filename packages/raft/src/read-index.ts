import { assert, nextBelow, type Prng } from "@conclave/base";
import type { LogIndex, MemberId } from "./message.ts";

/**
 * Linearizable reads without a log entry (thesis 6.4). The leader records its commit index and confirms its leadership with one round of
 * heartbeats. The read is served once that index is applied.
 *
 * Rounds have increasing sequence numbers, and a response counts only for reads that arrived before its round was sent. etcd identified
 * rounds by the caller's request id and reused it for retries, so late responses to the first round could confirm the second on a deposed
 * leader (etcd #20418).
 */
export interface LeaderRead {
  readonly readId: number;
  /** The requesting member. */
  readonly from: MemberId;
  /** The leader's commit index when this read arrived. Each read needs its own (TiKV #7971). */
  readonly index: LogIndex;
  /** The first round that can confirm this read. */
  readonly sequence: number;
}

interface HeldRead {
  readonly readId: number;
  readonly from: MemberId;
}

/** The reads for which a leader is confirming its leadership. */
export class LeaderReads {
  /** Reads that arrived before an entry of this term was committed, when the commit index may be stale (etcd #7331). */
  #held: HeldRead[] = [];
  /** In ascending order of sequence. */
  #waiting: LeaderRead[] = [];
  /** The last round sent. */
  #sequence = 0;

  get count(): number {
    return this.#held.length + this.#waiting.length;
  }

  get sequence(): number {
    return this.#sequence;
  }

  /** Whether a read waits for a round that has not been sent. */
  get isRoundDue(): boolean {
    const last = this.#waiting.at(-1);
    return last !== undefined && last.sequence > this.#sequence;
  }

  hold(readId: number, from: MemberId): void {
    this.#held.push({ readId, from });
  }

  wait(readId: number, from: MemberId, index: LogIndex): void {
    assert(index >= (this.#waiting.at(-1)?.index ?? 0), "the commit index must not decrease");
    this.#waiting.push({ readId, from, index, sequence: this.#sequence + 1 });
  }

  /** Assigns an index to the held reads, once the first entry of this term is committed. */
  releaseHeld(index: LogIndex): void {
    const held = this.#held;
    this.#held = [];
    for (const { readId, from } of held) this.wait(readId, from, index);
  }

  /** Starts a round for all waiting reads. @returns its sequence. */
  startRound(): number {
    this.#sequence += 1;
    return this.#sequence;
  }

  /** Removes and returns the reads that are confirmed by a quorum's responses to round `sequence`. */
  takeConfirmed(sequence: number): LeaderRead[] {
    assert(sequence <= this.#sequence, "received a response to a read round that was never sent");
    let count = 0;
    while (count < this.#waiting.length && this.#waiting[count]!.sequence <= sequence) count += 1;
    return this.#waiting.splice(0, count);
  }

  /** Removes and returns all reads, so that they can be refused. */
  takeAll(): HeldRead[] {
    const all: HeldRead[] = [...this.#held, ...this.#waiting];
    this.#held = [];
    this.#waiting = [];
    return all;
  }
}

interface ForwardedGroup {
  readonly readIds: readonly number[];
  ageTicks: number;
}

/**
 * The reads that a follower has forwarded to its leader. Reads that arrive in the same turn share one request. It is sent after all of them
 * arrived, so its index is valid for each.
 *
 * Request ids start at a random value, because the caller's ids repeat after a restart, and a response to the previous process must not
 * serve a read of this one.
 */
export class ForwardedReads {
  #waiting: number[] = [];
  /** By request id, oldest first. */
  readonly #groups = new Map<number, ForwardedGroup>();
  #groupedCount = 0;
  #nextRequestId: number;

  constructor(prng: Prng) {
    this.#nextRequestId = nextBelow(prng, 2 ** 31) * 2 ** 21 + nextBelow(prng, 2 ** 21);
  }

  get count(): number {
    return this.#waiting.length + this.#groupedCount;
  }

  get isRequestDue(): boolean {
    return this.#waiting.length > 0;
  }

  add(readId: number): void {
    this.#waiting.push(readId);
  }

  /** Groups all waiting reads into one request. @returns the request id. */
  startRequest(): number {
    const requestId = this.#nextRequestId;
    this.#nextRequestId += 1;
    this.#groups.set(requestId, { readIds: this.#waiting, ageTicks: 0 });
    this.#groupedCount += this.#waiting.length;
    this.#waiting = [];
    return requestId;
  }

  /** Removes and returns the reads of a request. Empty if it was already answered or has expired. */
  takeGroup(requestId: number): readonly number[] {
    const group = this.#groups.get(requestId);
    if (group === undefined) return [];
    this.#groups.delete(requestId);
    this.#groupedCount -= group.readIds.length;
    return group.readIds;
  }

  /** @returns the reads whose request has gone unanswered for `ageTicksMax` ticks. */
  tick(ageTicksMax: number): number[] {
    const expired: number[] = [];
    for (const [requestId, group] of this.#groups) {
      group.ageTicks += 1;
      if (group.ageTicks >= ageTicksMax) expired.push(...this.takeGroup(requestId));
    }
    return expired;
  }

  takeAll(): number[] {
    const all: number[] = [];
    for (const requestId of [...this.#groups.keys()]) all.push(...this.takeGroup(requestId));
    all.push(...this.#waiting);
    this.#waiting = [];
    return all;
  }
}
