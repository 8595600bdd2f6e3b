import { assert } from "@conclave/base";
import { decodeMembershipEntry, MembershipHistory } from "./membership.ts";
import type { Entry, LogIndex, MemberId, Membership, SnapshotMark, Term } from "./message.ts";

/** Approximate overhead of an entry in memory and in messages. */
const ENTRY_OVERHEAD_BYTES = 32;

export function entryBytes(entry: Entry): number {
  return entry.data.length + ENTRY_OVERHEAD_BYTES;
}

/**
 * The in-memory log after the compaction point: the entries that a follower may still need. The commit index is tracked in state.ts, and
 * durability by {@link Unstable}.
 */
export class RaftLog {
  /** Entries `compactedIndex + 1` to `lastIndex`, without a gap. */
  #entries: Entry[];
  #compactedIndex: LogIndex;
  #compactedTerm: Term;
  #memberships: MembershipHistory;

  constructor(base: SnapshotMark, entries: readonly Entry[]) {
    this.#entries = [];
    this.#compactedIndex = base.index;
    this.#compactedTerm = base.term;
    this.#memberships = new MembershipHistory(base.index, base.membership);
    this.append(entries);
  }

  /** The last compacted index. Its term is still known. */
  get compactedIndex(): LogIndex {
    return this.#compactedIndex;
  }

  get firstIndex(): LogIndex {
    return this.#compactedIndex + 1;
  }

  get lastIndex(): LogIndex {
    return this.#compactedIndex + this.#entries.length;
  }

  get lastTerm(): Term {
    return this.#entries.at(-1)?.term ?? this.#compactedTerm;
  }

  /** The memberships recorded in the log. The last one is in effect (see membership.ts). */
  get memberships(): Pick<MembershipHistory, "current" | "currentIndex" | "previous"> {
    return this.#memberships;
  }

  /** Returns null if the index is compacted or beyond the log. */
  termAt(index: LogIndex): Term | null {
    if (index === this.#compactedIndex) return this.#compactedTerm;
    return this.#entries[index - this.firstIndex]?.term ?? null;
  }

  matches(index: LogIndex, term: Term): boolean {
    return this.termAt(index) === term;
  }

  /** The log with the later last term is more up to date. If the terms are equal, the longer log is (Raft 5.4.1). */
  isUpToDate(lastIndex: LogIndex, lastTerm: Term): boolean {
    if (lastTerm !== this.lastTerm) return lastTerm > this.lastTerm;
    return lastIndex >= this.lastIndex;
  }

  membershipAt(index: LogIndex): Membership {
    return this.#memberships.at(index);
  }

  /** Requires: the entries directly follow the log. A gap would corrupt it permanently (LogCabin #160). */
  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      assert(entry.index === this.lastIndex + 1, "an append would leave a gap in the log");
      assert(entry.term >= this.lastTerm, "terms must not decrease along the log");
      this.#entries.push(entry);
      if (entry.kind === "membership") {
        this.#memberships.push(entry.index, decodeMembershipEntry(entry.data).membership);
      }
    }
  }

  /** Drops the entries at `index` and after it. */
  truncate(index: LogIndex): void {
    assert(index > this.#compactedIndex, "cannot truncate a compacted entry");
    assert(index <= this.lastIndex, "nothing to truncate");
    this.#entries.length = index - this.firstIndex;
    this.#memberships.truncate(index);
  }

  /** Drops the entries up to `index`, and keeps the term and membership at that index. */
  compact(index: LogIndex): void {
    assert(index >= this.#compactedIndex, "the compaction point must not decrease");
    const term = this.termAt(index);
    assert(term !== null, "compacted past the log");
    this.#entries.splice(0, index - this.#compactedIndex);
    this.#memberships.compact(index);
    this.#compactedIndex = index;
    this.#compactedTerm = term;
  }

  /** Replaces the whole log with a snapshot. */
  replace(mark: SnapshotMark): void {
    this.#entries = [];
    this.#compactedIndex = mark.index;
    this.#compactedTerm = mark.term;
    this.#memberships = new MembershipHistory(mark.index, mark.membership);
  }

  at(index: LogIndex): Entry {
    const entry = this.#entries[index - this.firstIndex];
    assert(entry !== undefined, "entry is not in memory");
    return entry;
  }

  /** Entries of `[from, to)`. */
  slice(from: LogIndex, to: LogIndex): Entry[] {
    assert(from >= this.firstIndex, "requested entries below the compaction point");
    assert(to <= this.lastIndex + 1, "requested entries beyond the end of the log");
    return this.#entries.slice(from - this.firstIndex, to - this.firstIndex);
  }

  /** Entries of `[from, to)`, limited to `bytesMax`, but always including the first. */
  sliceWithin(from: LogIndex, to: LogIndex, bytesMax: number): Entry[] {
    let end = from;
    let bytes = 0;
    while (end < to) {
      bytes += entryBytes(this.at(end));
      if (bytes > bytesMax && end > from) break;
      end += 1;
    }
    return this.slice(from, end);
  }

  /** Whether the entries starting at `from` total at least `bytes`. Also true if `from` is compacted. */
  reaches(from: LogIndex, bytes: number): boolean {
    if (from < this.firstIndex) return true;
    let missing = bytes;
    for (let at = from; at <= this.lastIndex && missing > 0; at += 1) {
      missing -= entryBytes(this.at(at));
    }
    return missing <= 0;
  }

  /**
   * Returns the last index at or below `index` whose term is at most `term`. After a conflict, both sides use it to skip a whole term per
   * exchange (thesis 3.3).
   */
  lastIndexAtOrBelow(index: LogIndex, term: Term): LogIndex {
    let at = Math.min(index, this.lastIndex);
    while (at > this.#compactedIndex && this.at(at).term > term) at -= 1;
    return at;
  }
}

/** A Ready that is being written to disk. */
interface Write {
  readonly sequence: number;
  readonly term: Term;
  readonly vote: MemberId;
  /** The index up to which the disk matches the log after this write. A later truncation lowers it. */
  lastIndex: LogIndex;
  /** 0 when the write holds no snapshot. */
  readonly snapshotIndex: LogIndex;
}

/**
 * Tracks what is durable. The in-memory log runs ahead of the disk, but votes, append acknowledgements and the leader's own match index
 * wait for it.
 *
 * Writes are reported by sequence, not by index: entry 5 may be written, replaced by another entry 5 and written again, and a late report
 * of the first write must not count for the second. A truncation therefore lowers every pending write, and only a later write can raise the
 * durable index again.
 */
export class Unstable {
  /** Entries up to this index were handed to the disk. */
  handedIndex: LogIndex;
  /** Entries up to this index are on disk and match the current log. Never above `handedIndex`. */
  durableIndex: LogIndex;
  #durableTerm: Term;
  #durableVote: MemberId;
  /** In ascending order of sequence. */
  readonly #writes: Write[] = [];

  constructor(lastIndex: LogIndex, term: Term, vote: MemberId) {
    this.handedIndex = lastIndex;
    this.durableIndex = lastIndex;
    this.#durableTerm = term;
    this.#durableVote = vote;
  }

  get isWriting(): boolean {
    return this.#writes.length > 0;
  }

  /** Whether this term and vote are durable. Only then may they be sent to other members (Raft Figure 2, 5.2). */
  holds(term: Term, vote: MemberId): boolean {
    return this.#durableTerm === term && this.#durableVote === vote;
  }

  onTruncate(index: LogIndex): void {
    this.#lower(index - 1);
  }

  /** A snapshot replaces the log. Nothing is durable until the snapshot is installed. */
  onReplace(snapshotIndex: LogIndex): void {
    this.#lower(0);
    this.handedIndex = snapshotIndex;
  }

  onHandOut(write: {
    readonly sequence: number;
    readonly term: Term;
    readonly vote: MemberId;
    readonly lastIndex: LogIndex;
    readonly snapshotIndex: LogIndex;
  }): void {
    assert(write.lastIndex >= this.handedIndex, "the log must be handed to the disk in order");
    this.handedIndex = write.lastIndex;
    this.#writes.push({ ...write });
  }

  /** Records that all writes up to `sequence` are durable. @returns the index of the newest snapshot among them, or 0. */
  onDurable(sequence: number): LogIndex {
    let snapshotIndex = 0;
    while (this.#writes.length > 0 && this.#writes[0]!.sequence <= sequence) {
      const write = this.#writes.shift()!;
      this.#durableTerm = write.term;
      this.#durableVote = write.vote;
      this.durableIndex = Math.max(this.durableIndex, write.lastIndex);
      snapshotIndex = Math.max(snapshotIndex, write.snapshotIndex);
    }
    assert(
      this.durableIndex <= this.handedIndex,
      "the durable index is beyond the entries handed to the disk",
    );
    return snapshotIndex;
  }

  #lower(index: LogIndex): void {
    this.handedIndex = Math.min(this.handedIndex, index);
    this.durableIndex = Math.min(this.durableIndex, index);
    for (const write of this.#writes) write.lastIndex = Math.min(write.lastIndex, index);
  }
}
