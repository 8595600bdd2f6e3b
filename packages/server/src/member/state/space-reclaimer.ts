import type { Clock, Timer } from "@conclave/base";
import { revisionKey, type StateMachine } from "@conclave/state-machine";
import type { Logger } from "../../observe/logger.ts";
import { textOf } from "../../storage/disk/errors.ts";
import type { DurableStateStore } from "../../storage/state/state-store.ts";
import { type BallastController, type DiskSpace, reserveOf } from "../resources/disk-space.ts";
import type { Defragmenter } from "./defragmenter.ts";
import { diskBytesOf, joined, type Piece, piecesBelow, rewriteBytesOf } from "./store-pieces.ts";

const MIB = 1024 * 1024;
/** A piece is rewritten if at least this fraction is garbage, so at most two bytes are copied for each that is freed. */
const GARBAGE_PART_MIN = 1 / 3;
/** Less garbage than this fraction of the disk's reserve is left for later, because a rewrite also copies adjacent tables. */
const RESERVE_PART_MIN = 1 / 2;
/** The same for one piece. LevelDB's estimates are accurate only to a block. Bytes. */
const PIECE_GARBAGE_BYTES_MIN = MIB;
/** Adjacent pieces are rewritten together, because each rewrite first merges the newest tables. A stop waits for it. Bytes. */
const RUN_BYTES_MAX = 256 * MIB;
/** Only pieces with little to copy are joined, because copies take the time and the space. Bytes. */
const RUN_KEPT_BYTES_MAX = 16 * MIB;
/** Enough for a few rewrites. */
const TURN_MS = 2_000;
/** Space is short below this many reserves. */
const SPARE_RESERVES = 4;
const POLL_MS = 100;
const PAUSE_MS_MAX = 500;
const RETRY_MS = 30_000;
/** No transaction has this many changes. */
const UNUSED_SUB_REVISION = 0xffff_ffff;

export interface SpaceReclaimerOptions {
  readonly store: DurableStateStore;
  readonly machine: Pick<StateMachine, "isLoaded" | "sweptRevision" | "sizeBytes" | "bytesByRange">;
  readonly defragmenter: Pick<Defragmenter, "isRewriting">;
  /** This member's position among the members, in an order that all of them share. */
  readonly position: () => { readonly index: number; readonly count: number };
  readonly diskSpace: () => Promise<DiskSpace>;
  readonly ballast: Pick<BallastController, "dropToFree" | "heldBytes"> | null;
  readonly clock: Clock;
  readonly defer: (callback: () => void) => void;
  readonly logger: Logger;
}

/**
 * Returns the disk space of swept records. LevelDB drops a record only when it merges the record's table with that of its deletion, and it
 * merges by size. Deletions are small, and new revisions never overlap old ones, so it rarely does that by itself.
 *
 * Garbage is found by comparing the files with the index. Nothing is remembered, so it is also found after a crash or an upgrade.
 */
export class SpaceReclaimer {
  readonly #o: SpaceReclaimerOptions;
  /** The swept revision when the last pass began; 0 if the state was loaded since. */
  #sweptRevision = 0;
  #phase: "idle" | "running" | "failed" | "stopped" = "idle";
  /** When the first member's turn began in this pass; null if space is too short for waiting. */
  #turnsStartMs: number | null = null;
  #timer: Timer | null = null;

  constructor(options: SpaceReclaimerOptions) {
    this.#o = options;
  }

  /** Whether swept records may still take space that is going to be freed. */
  get isPending(): boolean {
    return this.#phase === "running";
  }

  /** Starts a pass if a sweep has ended since the last one. */
  wake(): void {
    const { isLoaded, sweptRevision } = this.#o.machine;
    if (this.#phase !== "idle" || !isLoaded || sweptRevision <= this.#sweptRevision) return;
    this.#phase = "running";
    this.#sweptRevision = sweptRevision;
    void this.#reclaim()
      .catch((error: unknown) => this.#waitAfterFailure(error))
      .then(() => {
        if (this.#phase === "stopped") return;
        this.#phase = "idle";
        this.wake();
      });
  }

  onLoaded(): void {
    this.#sweptRevision = 0;
  }

  stop(): void {
    this.#phase = "stopped";
    this.#timer?.cancel();
  }

  /** Whether the member is stopping, or the store of this pass has been replaced. */
  get #isCancelled(): boolean {
    return this.#phase === "stopped" || !this.#o.machine.isLoaded || this.#sweptRevision === 0;
  }

  async #reclaim(): Promise<void> {
    const { store, machine, clock, logger } = this.#o;
    const startedMs = clock.nowMs();
    const { availableBytes, totalBytes } = await this.#o.diskSpace();
    // Some file systems report no size.
    const reserveBytes = reserveOf(totalBytes || Number.POSITIVE_INFINITY);
    const garbageBytesMin = RESERVE_PART_MIN * reserveBytes;
    if ((await store.sizeBytes()) - machine.sizeBytes < garbageBytesMin) return;
    const all = await piecesBelow(this.#sweptRevision, this.#o);
    const pieces = all.filter(isWasteful);
    const garbageBytes = pieces.reduce((sum, piece) => sum + garbageBytesOf(piece), 0);
    if (garbageBytes < garbageBytesMin) return;
    const canWait = hasSpare({ availableBytes, totalBytes }, garbageBytes);
    this.#turnsStartMs = canWait ? startedMs : null;
    const costOf = (run: Piece): number =>
      rewriteBytesOf(run, all, machine.sizeBytes, reserveBytes);
    const long = joined(pieces, RUN_BYTES_MAX, RUN_KEPT_BYTES_MAX);
    const hasRoom = totalBytes === 0 || long.some((run) => costOf(run) <= availableBytes);
    // On a full disk, the cheapest runs make room for the others.
    const runs = (hasRoom ? long : pieces).toSorted((a, b) => costOf(a) - costOf(b));
    for (const run of runs) {
      if (await this.#isStillWasteful(run)) await this.#rewrite(run, costOf(run));
    }
    let freedBytes = 0;
    for (const piece of pieces) {
      if (await this.#isStillWasteful(piece)) {
        this.#touch(piece);
        await this.#rewrite(piece, costOf(piece));
      }
      if (this.#isCancelled) return;
      freedBytes += piece.diskBytes - (await diskBytesOf(store, piece));
    }
    logger.info("reclaimed the disk space of compacted history", {
      freedMiB: Math.round(freedBytes / MIB),
      tookMs: Math.round(clock.nowMs() - startedMs),
    });
  }

  /** LevelDB rewrites whole tables, so an earlier rewrite may have included this piece. */
  async #isStillWasteful(piece: Piece): Promise<boolean> {
    const diskBytes = await diskBytesOf(this.#o.store, piece);
    return !this.#isCancelled && isWasteful({ ...piece, diskBytes });
  }

  /**
   * A table that was never merged, or that a release up to 0.7.0 merged during a backup, may contain both a record and its deletion. In
   * the last level, LevelDB rewrites it only if a newer table overlaps it. Deleting two keys that cannot exist creates that table.
   */
  #touch({ from, to }: Piece): void {
    const { store } = this.#o;
    store.delete(revisionKey(from, UNUSED_SUB_REVISION));
    store.delete(revisionKey(to - 1, UNUSED_SUB_REVISION));
    store.seal(store.appliedIndex);
  }

  /**
   * Deleting tables delays the writes to the log. All members compact at the same time, so they
   * take turns, and a majority stays fast. One that is a compaction behind stops waiting.
   */
  get #hasTurn(): boolean {
    const { machine, clock, position } = this.#o;
    if (this.#turnsStartMs === null || machine.sweptRevision > this.#sweptRevision) return true;
    const { index, count } = position();
    return Math.floor((clock.nowMs() - this.#turnsStartMs) / TURN_MS) % count === index;
  }

  get #mustWait(): boolean {
    return !this.#isCancelled && (this.#o.defragmenter.isRewriting || !this.#hasTurn);
  }

  async #rewrite({ from, to }: Piece, neededBytes: number): Promise<void> {
    const { store, clock } = this.#o;
    await store.sync();
    while (!(await this.#mayRewrite(neededBytes))) await this.#sleep(POLL_MS);
    if (this.#isCancelled) return;
    const startedMs = clock.nowMs();
    await store.compactRange(revisionKey(from, 0), revisionKey(to, 0));
    // LevelDB has one thread for merges, and new writes need it too.
    await this.#sleep(Math.min(clock.nowMs() - startedMs, PAUSE_MS_MAX));
  }

  /** Also true once the pass is cancelled. @throws Error if the disk is too full */
  async #mayRewrite(neededBytes: number): Promise<boolean> {
    if (this.#isCancelled) return true;
    if (this.#mustWait) return false;
    const space = await this.#o.diskSpace();
    // A snapshot keeps the old tables, so the rewrite would only take space until that is closed.
    if (this.#o.store.hasOpenSnapshots === true && !hasSpare(space, neededBytes)) return false;
    await this.#requireSpace(space, neededBytes);
    return !this.#mustWait;
  }

  /** LevelDB writes new tables before it deletes the old ones, and a failed write stops the member. */
  async #requireSpace(
    { availableBytes, totalBytes }: DiskSpace,
    neededBytes: number,
  ): Promise<void> {
    const { ballast } = this.#o;
    const missingBytes = neededBytes - availableBytes;
    if (missingBytes <= 0 || totalBytes === 0) return;
    if (await ballast?.dropToFree(missingBytes)) return;
    const missingMiB = Math.ceil((missingBytes - (ballast?.heldBytes ?? 0)) / MIB);
    throw new Error(`the disk is too full: free ${missingMiB} MiB on it`);
  }

  async #waitAfterFailure(error: unknown): Promise<void> {
    if (this.#isCancelled) return;
    this.#phase = "failed";
    this.#sweptRevision = 0;
    this.#o.logger.warn("cannot reclaim the disk space of compacted history; trying again later", {
      error: textOf(error),
      retryMs: RETRY_MS,
    });
    await this.#sleep(RETRY_MS);
  }

  /** Never resolves once the member is stopping. */
  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      if (this.#phase !== "stopped") this.#timer = this.#o.clock.setTimer(ms, resolve);
    });
  }
}

/** Whether space would not be short after `bytes` more were written. True for a file system that reports no size. */
function hasSpare({ availableBytes, totalBytes }: DiskSpace, bytes: number): boolean {
  return totalBytes === 0 || availableBytes >= SPARE_RESERVES * reserveOf(totalBytes) + bytes;
}

function garbageBytesOf({ diskBytes, keptBytes }: Piece): number {
  return diskBytes - keptBytes;
}

function isWasteful(piece: Piece): boolean {
  const bytesMin = Math.max(GARBAGE_PART_MIN * piece.diskBytes, PIECE_GARBAGE_BYTES_MIN);
  return garbageBytesOf(piece) >= bytesMin;
}
