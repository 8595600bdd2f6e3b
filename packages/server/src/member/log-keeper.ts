import type { Entry, LogIndex, MemberId, MemberProgress, Raft } from "@conclave/raft";
import type { Wal } from "../storage/log/wal.ts";
import type { DurableStateStore } from "../storage/state/state-store.ts";

/** How much of the log is kept. */
export interface LogLimits {
  /** Bytes of entries after which the log is cut, whatever their number. */
  readonly cutBytes: number;
  /**
   * Bytes of entries in a stretch. {@link STRETCHES_KEPT} of them stay in memory behind the cut, so that a follower a
   * little behind needs no snapshot: seconds of full load, where etcd's 5,000 entries are a fraction of one. A member
   * without others keeps none.
   */
  readonly stretchBytes: number;
  /** Entries kept in memory behind the cut at most, however small. Count. */
  readonly keptEntriesMax: number;
  /**
   * Bytes of entries, and their number, that the leader keeps at most for members that still need them: those that were written
   * while a snapshot was on its way. A member that needs more gets another snapshot.
   */
  readonly neededBytesMax: number;
  readonly neededEntriesMax: number;
}

export const DEFAULT_LOG_LIMITS: LogLimits = {
  cutBytes: 16 * 1024 * 1024,
  stretchBytes: 8 * 1024 * 1024,
  keptEntriesMax: 50_000,
  neededBytesMax: 256 * 1024 * 1024,
  neededEntriesMax: 500_000,
};

const STRETCHES_KEPT = 4;
/** A member without others keeps its whole log in memory up to this size: a member that joins then needs no snapshot. Bytes. */
const WHOLE_LOG_BYTES_MAX = 1024 * 1024;

/**
 * Keeps the log short: now and then the state is made durable and what it covers is dropped, from the disk at once and
 * from memory but for a tail. Of that tail the leader keeps more while a member is behind: without the entries after its
 * snapshot a member would need the next snapshot as soon as it had one, for ever under a steady load.
 */
export class LogKeeper {
  readonly #raft: Raft;
  readonly #wal: Pick<Wal, "release">;
  readonly #store: Pick<DurableStateStore, "sync" | "durableIndex">;
  readonly #entriesMax: number;
  readonly #isLost: (member: MemberId) => boolean;
  readonly #limits: LogLimits;
  #floorIndex: number;
  #bytesSinceCut = 0;
  /** First indexes of the newest stretches, oldest first, as far back as entries may be kept. */
  #stretches: LogIndex[] = [];
  #stretchBytes = 0;
  #isCutting = false;
  #isStopped = false;

  /** @param entriesMax applied entries between two cuts: etcd's `--snapshot-count` */
  constructor(options: {
    raft: Raft;
    wal: Pick<Wal, "release">;
    store: Pick<DurableStateStore, "sync" | "durableIndex">;
    entriesMax: number;
    /** Nobody could reach this member for a while: nothing is kept for it. */
    isLost: (member: MemberId) => boolean;
    limits?: LogLimits;
  }) {
    this.#raft = options.raft;
    this.#wal = options.wal;
    this.#store = options.store;
    this.#entriesMax = options.entriesMax;
    this.#isLost = options.isLost;
    this.#limits = options.limits ?? DEFAULT_LOG_LIMITS;
    this.#floorIndex = options.raft.firstIndex - 1;
  }

  /** Called with everything handed to the log. */
  onAppended(entries: readonly Entry[]): void {
    const { stretchBytes } = this.#limits;
    for (const { index, data } of entries) {
      this.#bytesSinceCut += data.length;
      this.#stretchBytes += data.length;
      if (this.#stretchBytes < stretchBytes) continue;
      this.#stretchBytes = 0;
      this.#stretches.push(index);
      if (this.#stretches.length > this.#stretchesNeededMax) this.#stretches.shift();
    }
  }

  /** Called after entries were applied. */
  onApplied(appliedIndex: LogIndex): void {
    this.#dropIfAlone(appliedIndex);
    const isDue =
      appliedIndex - this.#floorIndex >= this.#entriesMax ||
      this.#bytesSinceCut >= this.#limits.cutBytes;
    if (!isDue || this.#isCutting || this.#isStopped) return;
    this.#isCutting = true;
    this.#bytesSinceCut = 0;
    const done = (): void => {
      this.#isCutting = false;
    };
    // A failure needs no answer here: the log or the store has reported it as fatal.
    this.#cut().then(done, done);
  }

  async #cut(): Promise<void> {
    const durableIndex = await this.#store.sync();
    // A snapshot may have been installed meanwhile: the log then begins after it already.
    if (this.#isStopped || durableIndex <= this.#floorIndex) return;
    if (durableIndex < this.#raft.firstIndex - 1) return;
    this.#floorIndex = durableIndex;
    await this.#wal.release(this.#raft.snapshotMark(durableIndex));
    this.#drop();
  }

  /** Called at every heartbeat interval: members catch up, or are given up. */
  onTick(): void {
    if (!this.#isStopped) this.#drop();
  }

  #drop(): void {
    const index = Math.min(this.#dropUpTo(this.#floorIndex), this.#floorIndex);
    if (index >= this.#raft.firstIndex) this.#raft.compactLog(index);
  }

  /** Entries that stay until the cut are moved to the old generation of the heap, and cause a full collection every second or two. */
  #dropIfAlone(appliedIndex: LogIndex): void {
    const { firstIndex } = this.#raft;
    const index = Math.min(this.#store.durableIndex, appliedIndex);
    if (index < firstIndex || !this.#isAlone) return;
    if (firstIndex > 1 || this.#bytesSinceCut > WHOLE_LOG_BYTES_MAX) this.#raft.compactLog(index);
  }

  get #isAlone(): boolean {
    const { voters, learners } = this.#raft.membership;
    return voters.length + learners.length === 1;
  }

  /** Last entry that need not stay in memory behind a cut. */
  #dropUpTo(cutIndex: LogIndex): LogIndex {
    if (this.#isAlone) return cutIndex;
    const { keptEntriesMax, neededEntriesMax } = this.#limits;
    const usual = this.#beginOf(STRETCHES_KEPT, cutIndex - keptEntriesMax);
    const least = this.#beginOf(this.#stretchesNeededMax, cutIndex - neededEntriesMax);
    return Math.max(least, Math.min(usual, ...this.#neededAfter()));
  }

  /** Where so many of the newest stretches begin, but not before `index`. */
  #beginOf(stretches: number, index: LogIndex): LogIndex {
    return Math.max(this.#stretches.at(-stretches) ?? 0, index);
  }

  get #stretchesNeededMax(): number {
    const { neededBytesMax, stretchBytes } = this.#limits;
    return Math.max(STRETCHES_KEPT, Math.floor(neededBytesMax / stretchBytes));
  }

  /** For each member that the log can bring up to date: the last entry that it has, or will have with its snapshot. */
  #neededAfter(): LogIndex[] {
    const { firstIndex, progress } = this.#raft;
    return progress
      .filter(({ id }) => !this.#isLost(id))
      .map(lastKnown)
      .filter((index) => index >= firstIndex - 1);
  }

  stop(): void {
    this.#isStopped = true;
  }
}

function lastKnown({ match, snapshotIndex }: MemberProgress): LogIndex {
  return Math.max(match, snapshotIndex);
}
