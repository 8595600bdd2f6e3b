import { assert } from "@conclave/base";
import type { LogIndex, MemberId } from "@conclave/raft";
import type { Disk, DiskFile } from "../disk/disk.ts";
import { type SegmentHeader, segmentName } from "./wal-format.ts";
import type { Replay, SegmentSummary, SegmentTail } from "./wal-replay.ts";

/** Appended to the names of the segments of a damaged log. */
export const DAMAGED_SUFFIX = ".damaged";

/** Name of a preallocated segment that is not in use yet. A leftover can be deleted. */
export const PREPARED_NAME = "prepared.tmp";

const FILL_CHUNK_BYTES = 1024 * 1024;
const ZEROS = new Uint8Array(FILL_CHUNK_BYTES);

/** The segment that groups are appended to. */
interface CurrentSegment {
  readonly file: DiskFile;
  readonly summary: SegmentSummary;
  readonly seed: number;
}

export interface SegmentOptions {
  readonly clusterId: bigint;
  readonly memberId: MemberId;
  /** Preallocated size of a segment. Bytes. */
  readonly segmentBytes: number;
}

/** Manages the files of the log: tracks the current segment, preallocates the next one and removes old ones. */
export class WalSegments {
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #options: SegmentOptions;
  readonly #summaries: SegmentSummary[];
  #current: CurrentSegment | null = null;
  #prepared: Promise<DiskFile> | null = null;
  /** Resolves when all requested removals are done. They run in sequence. */
  #releases: Promise<void> = Promise.resolve();

  constructor(
    disk: Disk,
    directory: string,
    options: SegmentOptions,
    summaries: readonly SegmentSummary[],
  ) {
    this.#disk = disk;
    this.#directory = directory;
    this.#options = options;
    this.#summaries = [...summaries];
  }

  get current(): CurrentSegment | null {
    return this.#current;
  }

  /** Oldest first. */
  get names(): readonly string[] {
    return this.#summaries.map((summary) => summary.name);
  }

  /**
   * Prepares a validated log for appending: removes a leftover segment, zeroes the torn tail, rewrites the last group (rule 5 of the
   * format: its fsync may have failed unnoticed) and syncs these changes.
   */
  async repair(replay: Replay): Promise<void> {
    const names = await this.#disk.list(this.#directory);
    await removePrepared(this.#disk, this.#directory);
    await this.#setAside(names, replay.obsoleteNames);
    const summary = this.#summaries.at(-1);
    if (replay.tail !== null && summary !== undefined) {
      const file = await this.#disk.open(this.#path(summary.name), { create: false, isLog: true });
      await repairTail(file, replay.tail);
      this.#current = { file, summary, seed: replay.tail.seed };
    }
    // Also makes a rename durable that the previous process had not synced.
    await this.#disk.syncDirectory(this.#directory);
  }

  /** Starts preallocating the next segment, unless already started. Errors surface in {@link begin}. */
  prepareNext(): Promise<DiskFile> {
    if (this.#prepared === null) {
      this.#prepared = this.#makePrepared();
      this.#prepared.catch(() => {});
    }
    return this.#prepared;
  }

  /** The header of the segment that would be begun now. */
  nextHeader(tail: Pick<SegmentHeader, "previousCrc" | "tailIndex" | "tailTerm">): SegmentHeader {
    const { clusterId, memberId } = this.#options;
    const sequence = (this.#summaries.at(-1)?.sequence ?? 0) + 1;
    return { replacesLog: false, clusterId, memberId, sequence, ...tail };
  }

  /**
   * Puts the prepared segment into use. `bytes` are its header and first group. They become durable before the rename, so a named segment
   * always has a valid header.
   */
  async begin(header: SegmentHeader, seed: number, bytes: Uint8Array): Promise<void> {
    const file = await this.prepareNext();
    this.#prepared = null;
    await file.writeDurably(0, bytes);
    const name = segmentName(header.sequence, header.tailIndex + 1);
    await this.#disk.rename(this.#path(PREPARED_NAME), this.#path(name));
    await this.#disk.syncDirectory(this.#directory);
    const before = this.#current;
    const summary = { name, sequence: header.sequence, maxIndex: 0 };
    this.#summaries.push(summary);
    this.#current = { file, summary, seed };
    await before?.file.close();
  }

  /**
   * Removes the segments that hold nothing above `floorIndex`, oldest first, each durably before the next: a crash must not
   * leave a hole in the sequence. The current segment stays. Requires: the floor is durable.
   */
  release(floorIndex: LogIndex): Promise<void> {
    this.#releases = this.#releases.then(() => this.#removeBelow(floorIndex));
    return this.#releases;
  }

  async close(): Promise<void> {
    await this.#releases.catch(() => {});
    const prepared = await this.#prepared?.catch(() => null);
    await prepared?.close();
    await this.#current?.file.close();
    this.#current = null;
  }

  /** Keeps the segments of a damaged log for inspection, and deletes those of any earlier damage. */
  async #setAside(names: readonly string[], obsoleteNames: readonly string[]): Promise<void> {
    if (obsoleteNames.length === 0) return;
    for (const name of names) {
      if (name.endsWith(DAMAGED_SUFFIX)) await this.#disk.remove(this.#path(name));
    }
    for (const name of obsoleteNames) {
      await this.#disk.rename(this.#path(name), this.#path(name + DAMAGED_SUFFIX));
    }
  }

  async #removeBelow(floorIndex: LogIndex): Promise<void> {
    for (;;) {
      const oldest = this.#summaries[0];
      assert(oldest !== undefined, "a log with a durable floor must have a segment");
      if (this.#summaries.length === 1 || oldest.maxIndex > floorIndex) return;
      this.#summaries.shift();
      await this.#disk.remove(this.#path(oldest.name));
      await this.#disk.syncDirectory(this.#directory);
    }
  }

  async #makePrepared(): Promise<DiskFile> {
    const file = await this.#disk.open(this.#path(PREPARED_NAME), { create: true, isLog: true });
    // Sync in steps, so that concurrent appends never wait behind one long flush.
    for (let at = 0; at < this.#options.segmentBytes; at += FILL_CHUNK_BYTES) {
      const chunkBytes = Math.min(FILL_CHUNK_BYTES, this.#options.segmentBytes - at);
      await file.write(at, [ZEROS.subarray(0, chunkBytes)]);
      await file.sync();
    }
    return file;
  }

  #path(name: string): string {
    return `${this.#directory}/${name}`;
  }
}

/** Removes a preallocated segment that was never used. */
export async function removePrepared(disk: Disk, directory: string): Promise<void> {
  const isThere = (await disk.list(directory)).includes(PREPARED_NAME);
  if (isThere) await disk.remove(`${directory}/${PREPARED_NAME}`);
}

async function repairTail(file: DiskFile, tail: SegmentTail): Promise<void> {
  for (let at = tail.endOffset; at < tail.dirtyEnd; at += FILL_CHUNK_BYTES) {
    const chunkBytes = Math.min(FILL_CHUNK_BYTES, tail.dirtyEnd - at);
    await file.write(at, [ZEROS.subarray(0, chunkBytes)]);
  }
  if (tail.lastGroup !== null) await file.write(tail.lastGroup.offset, [tail.lastGroup.bytes]);
  await file.sync();
}
