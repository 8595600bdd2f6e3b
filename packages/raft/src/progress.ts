import { assert } from "@conclave/base";
import type { LogIndex } from "./message.ts";

export interface InflightLimits {
  readonly inflightMessagesMax: number;
  readonly inflightBytesMax: number;
}

/** A follower's flow control window: a ring of unacknowledged append messages, oldest first. */
export class Inflight {
  readonly #limits: InflightLimits;
  readonly #lastIndexes: Float64Array;
  readonly #sizes: Float64Array;
  #head = 0;
  #count = 0;
  #bytes = 0;

  constructor(limits: InflightLimits) {
    this.#limits = limits;
    this.#lastIndexes = new Float64Array(limits.inflightMessagesMax);
    this.#sizes = new Float64Array(limits.inflightMessagesMax);
  }

  get count(): number {
    return this.#count;
  }

  get isFull(): boolean {
    return (
      this.#count >= this.#limits.inflightMessagesMax ||
      this.#bytes >= this.#limits.inflightBytesMax
    );
  }

  push(lastIndex: LogIndex, bytes: number): void {
    assert(!this.isFull, "the in-flight window is full");
    const at = (this.#head + this.#count) % this.#limits.inflightMessagesMax;
    this.#lastIndexes[at] = lastIndex;
    this.#sizes[at] = bytes;
    this.#count += 1;
    this.#bytes += bytes;
  }

  /** Frees every message whose entries are all at or below `index`. */
  onMatch(index: LogIndex): void {
    while (this.#count > 0 && this.#lastIndexes[this.#head]! <= index) {
      this.#bytes -= this.#sizes[this.#head]!;
      this.#head = (this.#head + 1) % this.#limits.inflightMessagesMax;
      this.#count -= 1;
    }
  }

  clear(): void {
    this.#head = 0;
    this.#count = 0;
    this.#bytes = 0;
  }
}

/**
 * The leader's view of one member's log.
 *
 * - `probe`: the last matching index is unknown, so one append is sent at a time.
 * - `replicate`: appends are pipelined, and `next` runs ahead of the acknowledgements.
 * - `snapshot`: the required entries are compacted. Nothing is sent until the result of the snapshot is reported.
 */
export type ProgressState = "probe" | "replicate" | "snapshot";

export class Progress {
  state: ProgressState = "probe";
  /** The highest index known to be durable on the member. Within a term it decreases only if that disk loses entries. */
  match: LogIndex = 0;
  /** The first index to send next. Always above `match`. */
  next: LogIndex;
  /** Valid in `probe`: an append is in flight, and the next waits for an append or heartbeat response. */
  isProbeSent = false;
  /** Lower bound of the last snapshot's index. 0 if none was sent or it failed. */
  snapshotIndex: LogIndex = 0;
  /** Whether the member has responded since the last quorum check. */
  isActive: boolean;
  /** Ticks since the member's last response in this term. Infinite before the first. */
  silentTicks: number = Number.POSITIVE_INFINITY;
  /** The commit index last sent in an append. */
  sentCommit: LogIndex = 0;
  /** The latest read round that the member has acknowledged. */
  readSequence = 0;
  /** The member's latest recovery known to this leader (0 if none), and the leader's last index at that time. */
  recoveryId = 0;
  recoveryIndex: LogIndex = 0;
  /** Number of times that `match` was lowered. */
  takenBack = 0;
  readonly inflight: Inflight;
  /** Appends with entries since the last tick. */
  sentInTick = 0;

  constructor(next: LogIndex, isActive: boolean, limits: InflightLimits) {
    this.next = next;
    this.isActive = isActive;
    this.inflight = new Inflight(limits);
  }

  /** Whether appends with entries must wait. */
  get isPaused(): boolean {
    if (this.state === "probe") return this.isProbeSent;
    return this.state === "snapshot" || this.inflight.isFull;
  }

  becomeProbe(): void {
    // After a snapshot, resume probing from its index.
    const known = this.state === "snapshot" ? Math.max(this.match, this.snapshotIndex) : this.match;
    this.#enter("probe");
    this.next = known + 1;
  }

  becomeReplicate(): void {
    this.#enter("replicate");
    this.next = this.match + 1;
  }

  becomeSnapshot(snapshotIndex: LogIndex): void {
    this.#enter("snapshot");
    this.snapshotIndex = snapshotIndex;
  }

  /** The snapshot was not delivered, so probing restarts from the match index. */
  onSnapshotFailure(): void {
    this.snapshotIndex = 0;
    this.becomeProbe();
    this.isProbeSent = true;
  }

  onSent(lastIndex: LogIndex, bytes: number): void {
    if (this.state === "probe") {
      this.isProbeSent = true;
      return;
    }
    assert(this.state === "replicate", "cannot append while a snapshot is in flight");
    if (lastIndex < this.next) return;
    this.inflight.push(lastIndex, bytes);
    this.sentInTick += 1;
    this.next = lastIndex + 1;
  }

  /** @returns whether the match index advanced. */
  onAccepted(index: LogIndex): boolean {
    const isNews = index > this.match;
    if (isNews) this.match = index;
    this.next = Math.max(this.next, this.match + 1);
    this.inflight.onMatch(index);
    return isNews;
  }

  /**
   * Records that the logs differ at `refused` and may match at `hint`.
   * @returns false for a stale rejection, which is ignored.
   */
  onRejected(refused: LogIndex, hint: LogIndex): boolean {
    if (this.state === "replicate") {
      if (refused <= this.match) return false;
      this.becomeProbe();
      return true;
    }
    if (this.state !== "probe" || this.next - 1 !== refused) return false;
    this.next = Math.max(Math.min(refused, hint + 1), this.match + 1);
    this.isProbeSent = false;
    return true;
  }

  /** The member lost acknowledged entries. Its log is verified up to `verifiedIndex`, and may match up to `hint`. */
  onLogLost(
    recoveryId: number,
    verifiedIndex: LogIndex,
    hint: LogIndex,
    ownLastIndex: LogIndex,
  ): void {
    if (recoveryId !== this.recoveryId) {
      this.recoveryId = recoveryId;
      this.recoveryIndex = ownLastIndex;
    }
    if (verifiedIndex >= this.match) return;
    this.match = verifiedIndex;
    this.takenBack += 1;
    // Probing starts when the result of the snapshot in flight is reported.
    if (this.state === "snapshot") return;
    this.#enter("probe");
    this.next = Math.max(hint, this.match) + 1;
  }

  #enter(state: ProgressState): void {
    this.state = state;
    this.isProbeSent = false;
    this.inflight.clear();
  }
}
