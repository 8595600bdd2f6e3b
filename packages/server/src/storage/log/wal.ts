import { assert, type Clock, type Timer } from "@conclave/base";
import type {
  Entry,
  HardState,
  LogIndex,
  LogPosition,
  MemberId,
  Membership,
  SnapshotMark,
} from "@conclave/raft";
import type { Disk } from "../disk/disk.ts";
import { diskDurations } from "../disk/disk-durations.ts";
import { DurableWriter } from "../disk/durable-writer.ts";
import { StorageFailure } from "../disk/errors.ts";
import { newerHardState, VoteFile } from "./vote-file.ts";
import { groupStride, parseSegmentName, type SegmentHeader } from "./wal-format.ts";
import {
  batchBytes,
  type EncodedGroup,
  GroupEncoder,
  lastHardState,
  type WalBatch,
  type WalTail,
} from "./wal-group.ts";
import { type Replay, type ReplayOptions, replayLog, segmentNames } from "./wal-replay.ts";
import { salvageLog } from "./wal-salvage.ts";
import { removePrepared, WalSegments } from "./wal-segments.ts";

export interface WalOptions {
  readonly clusterId: bigint;
  readonly memberId: MemberId;
  readonly clock: Clock;
  /** Called once, when a write or sync fails. The process must exit. */
  readonly onFatal: (error: StorageFailure) => void;
  /** Index up to which the log is known to have been durable, from the state store. Default 0. */
  readonly durableIndex?: LogIndex;
  /** Preallocated size of a segment. Bytes. Default 32 MiB. */
  readonly segmentBytes?: number;
  /** Maximum size of a group; further batches wait for a later group. Bytes. Default 4 MiB. */
  readonly groupBytesMax?: number;
  /** Size of the pending batches at which {@link Wal.isFull} becomes true. Bytes. Default 64 MiB. */
  readonly pendingBytesMax?: number;
  /** Idle time after which the tail is sealed. Milliseconds. Default 50. */
  readonly sealAfterIdleMs?: number;
  /** Schedules a flush. Default: a microtask, so that the appends of one callback form one group. A member uses the end of the turn. */
  readonly schedule?: (task: () => void) => void;
}

/** The contents of the log at startup. */
export interface WalRecovery {
  /** Null in a log that never held one. */
  readonly hardState: HardState | null;
  /** Null in a new log. */
  readonly floor: SnapshotMark | null;
  /** Consecutive, from floor + 1. */
  readonly entries: readonly Entry[];
  /** Non-null while acknowledged entries up to this position may be lost. See `Restored.lostTail` in the raft package. */
  readonly lostTail: LogPosition | null;
  /** Bytes of a torn write that were cut from the end. */
  readonly tornBytes: number;
}

interface PendingBatch {
  readonly batch: WalBatch;
  /** An upper bound. */
  readonly bodyBytes: number;
  readonly onDurable: (() => void) | null;
}

const MIB = 1024 * 1024;
export const GROUP_BYTES_USUAL = 4 * MIB;
const NO_HARD_STATE: HardState = { term: 0, vote: 0n, commit: 0 };

function replayOptions(options: WalOptions, { reading }: VoteFile): ReplayOptions {
  const { clusterId, memberId, durableIndex = 0 } = options;
  const known = Math.max(durableIndex, reading.record?.commit ?? 0);
  const newestSegment = reading.record?.segment ?? 0;
  return { clusterId, memberId, durableIndex: known, newestSegment };
}

/** Encodes the first segment of a replacement log, as arguments for `WalSegments.begin`. */
function encodeReplacement(
  place: { readonly clusterId: bigint; readonly memberId: MemberId; readonly sequence: number },
  content: WalBatch,
  encoder: GroupEncoder,
): [SegmentHeader, number, Uint8Array] {
  const header = { ...place, replacesLog: true, previousCrc: 0, tailIndex: 0, tailTerm: 0 };
  const nothing = {
    previousCrc: 0,
    index: 0,
    term: 0,
    hardState: null,
    floor: null,
    lostTail: null,
  };
  const { bytes, seed } = encoder.encodeSegment([content], nothing, header);
  return [header, seed, bytes];
}

/**
 * The write-ahead log of one member, with group commit: one durable write is in flight, and the batches that arrive meanwhile form the next
 * group. See docs/inside/disk-format.md.
 */
export class Wal {
  readonly #clock: Clock;
  readonly #onFatal: (error: StorageFailure) => void;
  readonly #schedule: (task: () => void) => void;
  readonly #segmentBytes: number;
  readonly #groupBytesMax: number;
  readonly #pendingBytesMax: number;
  readonly #sealAfterIdleMs: number;
  readonly #segments: WalSegments;
  readonly #encoder = new GroupEncoder();
  readonly #writer: DurableWriter;
  readonly #votes: VoteFile;
  /** The write to the vote file that accompanies the group in flight; null if there is none. */
  #voting: Promise<void> | null = null;

  /** Batches not yet given to the disk, in order. */
  #pending: PendingBatch[] = [];
  #pendingBytes = 0;
  #isScheduled = false;
  /** The group being written; null when the disk is idle. */
  #inFlight: readonly PendingBatch[] | null = null;
  #idleWaiters: (() => void)[] = [];
  #failure: StorageFailure | null = null;
  #isClosed = false;

  /** The state of the log after the last written group. */
  #tail: WalTail;
  /** Where the next group goes in the current segment. */
  #offset: number;
  /** The last index after all appended batches, durable or not. */
  #appendedIndex: LogIndex;
  #appendedFloor: LogIndex;
  /** The last group is a seal, or there is no group. */
  #isSealed: boolean;
  #sealTimer: Timer | null = null;
  #lastWriteMs: number;
  #writeStartedMs = 0;
  /** Seconds that each group took to become durable. */
  readonly writeDurations = diskDurations();
  /** Total size of the groups written since startup. */
  bytesWritten = 0;

  private constructor(
    options: WalOptions,
    segments: WalSegments,
    votes: VoteFile,
    replay: Replay,
    hardState: HardState | null,
  ) {
    this.#clock = options.clock;
    this.#onFatal = options.onFatal;
    this.#schedule = options.schedule ?? queueMicrotask;
    this.#segmentBytes = options.segmentBytes ?? 32 * MIB;
    this.#groupBytesMax = options.groupBytesMax ?? GROUP_BYTES_USUAL;
    this.#pendingBytesMax = options.pendingBytesMax ?? 64 * MIB;
    this.#sealAfterIdleMs = options.sealAfterIdleMs ?? 50;
    this.#segments = segments;
    this.#votes = votes;
    this.#writer = new DurableWriter(options.clock);
    this.#tail = {
      previousCrc: replay.tail?.previousCrc ?? 0,
      index: replay.lastIndex,
      term: replay.lastTerm,
      hardState,
      floor: replay.floor,
      lostTail: replay.lostTail,
    };
    this.#offset = replay.tail?.endOffset ?? 0;
    this.#appendedIndex = replay.lastIndex;
    this.#appendedFloor = replay.floor?.index ?? 0;
    this.#isSealed = replay.tail?.lastGroup?.isSeal ?? true;
    this.#lastWriteMs = options.clock.nowMs();
    this.#armSeal();
  }

  /**
   * Reads, validates and repairs the log in an existing `directory`, and prepares it for appending.
   * @throws WalCorruption, WalMismatch, DataDirectoryError: the disk is unchanged
   * @throws StorageFailure
   */
  static async open(
    disk: Disk,
    directory: string,
    options: WalOptions,
  ): Promise<{ readonly wal: Wal; readonly recovered: WalRecovery }> {
    const votes = await VoteFile.open(disk, directory, options);
    try {
      return await Wal.#openWith(votes, disk, directory, options);
    } catch (error) {
      await votes.close();
      throw error;
    }
  }

  static async #openWith(
    votes: VoteFile,
    disk: Disk,
    directory: string,
    options: WalOptions,
  ): Promise<{ readonly wal: Wal; readonly recovered: WalRecovery }> {
    const { clusterId, memberId, segmentBytes = 32 * MIB } = options;
    const { record } = votes.reading;
    const replay = await replayLog(disk, directory, replayOptions(options, votes));
    const hardState = newerHardState(directory, replay.hardState, record);
    const segmentOptions = { clusterId, memberId, segmentBytes };
    const segments = new WalSegments(disk, directory, segmentOptions, replay.segments);
    try {
      await segments.repair(replay);
      const segment = replay.segments.at(-1)?.sequence ?? 0;
      await votes.settle({ ...(hardState ?? NO_HARD_STATE), segment });
      if (replay.tail === null) await segments.prepareNext();
    } catch (cause) {
      throw new StorageFailure("the write-ahead log cannot be prepared for writing", { cause });
    }
    const { floor, entries, lostTail, tail } = replay;
    const tornBytes = tail === null ? 0 : tail.dirtyEnd - tail.endOffset;
    const wal = new Wal(options, segments, votes, replay, hardState);
    return { wal, recovered: { hardState, floor, entries, lostTail, tornBytes } };
  }

  /**
   * Replaces a log that {@link open} rejected as corrupt with its reliable part. The damaged segments are kept.
   * @throws DataDirectoryError if a vote could be lost
   */
  static async salvage(
    disk: Disk,
    directory: string,
    options: WalOptions,
    membership: Membership,
  ): Promise<void> {
    const votes = await VoteFile.open(disk, directory, options);
    try {
      const replay = replayOptions(options, votes);
      const { durableIndex: appliedIndex = 0 } = options;
      const state = { appliedIndex, membership };
      const content = await salvageLog(disk, directory, replay, votes.reading, state);
      await Wal.replace(disk, directory, options, content, votes.reading.record?.segment ?? 0);
    } finally {
      await votes.close();
    }
  }

  /**
   * Replaces the log atomically: the old segments remain valid until the new segment is renamed into place.
   * Requires: the log is not open, and `content` is complete (reset, hard state, lost tail).
   */
  static async replace(
    disk: Disk,
    directory: string,
    options: WalOptions,
    content: WalBatch,
    newestSegment = 0,
  ): Promise<void> {
    const { clusterId, memberId, segmentBytes = 32 * MIB } = options;
    const names = await segmentNames(disk, directory);
    await removePrepared(disk, directory);
    const newest = parseSegmentName(names.at(-1) ?? "")?.sequence ?? 0;
    const sequence = Math.max(newest, newestSegment) + 1;
    const segmentOptions = { clusterId, memberId, segmentBytes };
    const segments = new WalSegments(disk, directory, segmentOptions, []);
    try {
      await segments.begin(
        ...encodeReplacement({ clusterId, memberId, sequence }, content, new GroupEncoder()),
      );
      await segments.close();
    } catch (cause) {
      throw new StorageFailure("the write-ahead log cannot be replaced by a new log", { cause });
    }
  }

  /** Last index of the log, durable or not yet. */
  get lastIndex(): LogIndex {
    return this.#appendedIndex;
  }

  /** Names of the segments on disk, oldest first. */
  get segmentNames(): readonly string[] {
    return this.#segments.names;
  }

  /** Whether the disk is behind. The caller should accept no new work until batches have become durable. */
  get isFull(): boolean {
    return this.#pendingBytes >= this.#pendingBytesMax;
  }

  /**
   * How long the current write has been in flight; 0 if the disk is idle. Used to detect a leader whose disk hangs while it still sends
   * heartbeats. Milliseconds.
   */
  get stalledMs(): number {
    return this.#inFlight === null ? 0 : this.#clock.nowMs() - this.#writeStartedMs;
  }

  /** Sets whether small writes may block the event loop, which makes them faster. By default they may. */
  allowBlocking(isAllowed: boolean): void {
    this.#writer.mayBlock = isAllowed;
  }

  /**
   * Queues a batch, and owns its arrays until it is durable. `onDurable` is called asynchronously, in append order. Batches are accepted
   * even when {@link isFull}, to preserve order. After a failed write the log calls `onFatal`, ignores further batches and reports none as
   * durable.
   */
  append(batch: WalBatch, onDurable: (() => void) | null): void {
    if (this.#failure !== null) return;
    assert(!this.#isClosed, "the log was closed");
    this.#checkContinues(batch);
    const bodyBytes = batchBytes(batch);
    this.#pending.push({ batch, bodyBytes, onDurable });
    this.#pendingBytes += bodyBytes;
    this.#scheduleFlush();
  }

  /**
   * Records that the state store durably holds everything up to `floor`, then removes the segments that hold nothing above
   * it. Resolves when that is done.
   */
  release(floor: SnapshotMark): Promise<void> {
    return new Promise((resolve) => {
      this.append({ floor }, () => {
        this.#segments.release(floor.index).then(resolve, (cause) => this.#fail(cause));
      });
    });
  }

  /** Waits for what was appended, seals the tail and closes the files. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#sealTimer?.cancel();
    await this.#whenIdle();
    if (this.#failure === null && !this.#isSealed) {
      this.#writeGroup([]);
      await this.#whenIdle();
    }
    await this.#segments.close();
    await this.#votes.close();
  }

  #checkContinues(batch: WalBatch): void {
    if (batch.reset) {
      this.#appendedIndex = batch.reset.index;
      this.#appendedFloor = batch.reset.index;
    }
    const first = batch.entries?.[0];
    if (first !== undefined && batch.entries !== undefined) {
      assert(first.index <= this.#appendedIndex + 1, "entries leave a gap in the log");
      assert(
        first.index > this.#appendedFloor,
        "entries must not overwrite the log below the floor",
      );
      this.#appendedIndex = first.index + batch.entries.length - 1;
    }
    if (batch.floor) {
      assert(batch.floor.index >= this.#appendedFloor, "the floor must not decrease");
      assert(batch.floor.index <= this.#appendedIndex, "the floor is above the log");
      this.#appendedFloor = batch.floor.index;
    }
    if (batch.hardState) {
      assert(batch.hardState.commit <= this.#appendedIndex, "committed past the log");
    }
  }

  #scheduleFlush(): void {
    if (this.#isScheduled || this.#inFlight !== null) return;
    this.#isScheduled = true;
    this.#schedule(() => {
      this.#isScheduled = false;
      this.#flush();
    });
  }

  #flush(): void {
    if (this.#inFlight !== null || this.#failure !== null || this.#pending.length === 0) return;
    this.#writeGroup(this.#takeGroup());
  }

  /** At least one batch; more as long as they fit. */
  #takeGroup(): PendingBatch[] {
    let bytes = 0;
    let count = 0;
    for (const { bodyBytes } of this.#pending) {
      if (count > 0 && bytes + bodyBytes > this.#groupBytesMax) break;
      bytes += bodyBytes;
      count += 1;
    }
    return this.#pending.splice(0, count);
  }

  /** No batches: a seal. */
  #writeGroup(group: readonly PendingBatch[]): void {
    assert(this.#inFlight === null, "only one group may be in flight");
    this.#inFlight = group;
    this.#writeStartedMs = this.#clock.nowMs();
    const batches = group.map((pending) => pending.batch);
    const bodyBytes = group.reduce((sum, pending) => sum + pending.bodyBytes, 0);
    const current = this.#segments.current;
    if (current === null || this.#offset + groupStride(bodyBytes) > this.#segmentBytes) {
      this.#beginSegment(batches).then(
        () => this.#complete(),
        (cause: unknown) => this.#fail(cause),
      );
      return;
    }
    this.#voting = this.#vote(lastHardState(batches), current.summary.sequence);
    const offset = this.#offset;
    const encoded = this.#encoder.encode(batches, this.#tail, offset, current.seed);
    this.#advance(encoded, offset + encoded.bytes.length);
    this.#isSealed = group.length === 0;
    this.#writer.write(current.file, offset, encoded.bytes, (failure) => {
      if (failure === null) this.#completeWithVote();
      else this.#fail(failure.cause);
    });
  }

  /** Starts writing the vote file concurrently with the group. Null if the file is already up to date. */
  #vote(hardState: HardState | null, segment: number): Promise<void> | null {
    if (hardState === null || !this.#votes.lacks(hardState)) return null;
    // The group's commit index may refer to entries in the same group, which could still be lost.
    const commit = Math.min(hardState.commit, this.#tail.index);
    const written = this.#votes.write({ ...hardState, commit, segment });
    written.catch(() => {}); // handled when the group is written
    return written;
  }

  #completeWithVote(): void {
    const voting = this.#voting;
    this.#voting = null;
    if (voting === null) this.#complete();
    else {
      voting.then(
        () => this.#complete(),
        (cause: unknown) => this.#fail(cause),
      );
    }
  }

  async #beginSegment(batches: readonly WalBatch[]): Promise<void> {
    const { previousCrc, index: tailIndex, term: tailTerm } = this.#tail;
    const header = this.#segments.nextHeader({ previousCrc, tailIndex, tailTerm });
    const encoded = this.#encoder.encodeSegment(batches, this.#tail, header);
    await this.#segments.begin(header, encoded.seed, encoded.bytes);
    this.#advance(encoded, encoded.bytes.length);
    this.#isSealed = false;
    const { sequence } = header;
    await this.#votes.write({ ...(this.#tail.hardState ?? NO_HARD_STATE), segment: sequence });
  }

  #advance(group: EncodedGroup, endOffset: number): void {
    this.bytesWritten += group.bytes.length;
    this.#tail = group.tail;
    this.#offset = endOffset;
    const summary = this.#segments.current?.summary;
    assert(summary !== undefined, "a written group must belong to a segment");
    summary.maxIndex = Math.max(summary.maxIndex, group.maxIndex);
    if (endOffset > this.#segmentBytes / 2) this.#segments.prepareNext();
  }

  /** The group in flight is durable. */
  #complete(): void {
    const group = this.#inFlight;
    assert(group !== null, "a completed write must have been in flight");
    this.#inFlight = null;
    this.#lastWriteMs = this.#clock.nowMs();
    this.writeDurations.observe((this.#lastWriteMs - this.#writeStartedMs) / 1_000);
    for (const { bodyBytes } of group) this.#pendingBytes -= bodyBytes;
    for (const { onDurable } of group) onDurable?.();
    if (this.#pending.length > 0) {
      this.#scheduleFlush();
      return;
    }
    this.#armSeal();
    this.#wakeIdleWaiters();
  }

  /** A failure is permanent: after a failed sync the disk's contents are unknown, and a second sync could falsely succeed. */
  #fail(cause: unknown): void {
    if (this.#failure !== null) return;
    this.#failure = new StorageFailure("the write-ahead log cannot be written", { cause });
    this.#sealTimer?.cancel();
    this.#pending = [];
    this.#inFlight = null;
    this.#wakeIdleWaiters();
    this.#onFatal(this.#failure);
  }

  /** Uses one timer for any number of groups, which is rearmed if the log was not idle. */
  #armSeal(): void {
    if (this.#isSealed || this.#isClosed || this.#sealTimer !== null) return;
    const quietMs = this.#clock.nowMs() - this.#lastWriteMs;
    // At least 1 ms: a delay as small as a rounding error would not advance the clock, and the timer would rearm forever.
    const delayMs = Math.max(1, this.#sealAfterIdleMs - quietMs);
    this.#sealTimer = this.#clock.setTimer(delayMs, () => {
      this.#sealTimer = null;
      if (this.#isClosed || this.#failure !== null || this.#isBusy) return;
      const isIdle = this.#clock.nowMs() - this.#lastWriteMs >= this.#sealAfterIdleMs;
      if (isIdle && !this.#isSealed) this.#writeGroup([]);
      else this.#armSeal();
    });
  }

  get #isBusy(): boolean {
    return this.#inFlight !== null || this.#pending.length > 0;
  }

  #whenIdle(): Promise<void> {
    if (!this.#isBusy || this.#failure !== null) return Promise.resolve();
    return new Promise((resolve) => this.#idleWaiters.push(resolve));
  }

  #wakeIdleWaiters(): void {
    if (this.#isBusy) return;
    const waiters = this.#idleWaiters;
    this.#idleWaiters = [];
    for (const wake of waiters) wake();
  }
}
