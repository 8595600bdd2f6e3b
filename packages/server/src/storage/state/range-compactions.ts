import type { LevelBatch, LevelDatabase } from "./level-database.ts";
import { RESERVED_KEYS } from "./state-store.ts";

/** Sorts after every key that is ever stored. */
const END_PREFIX = `${RESERVED_KEYS}z`;

/**
 * Compacts key ranges, and ensures that this ends although writes continue.
 *
 * LevelDB repeats a manual compaction of level 0 while a table there starts before the range's end, and ends after the tables of the
 * previous round (`DBImpl::BackgroundCompaction`). A table with a lease and a new revision does both. Under load, every round would find
 * such a table, and would rewrite an ever larger level 1. So these writes also delete a key that sorts after all stored keys, and before
 * that of the previous write. No later table then ends after theirs.
 */
export class RangeCompactions {
  readonly #level: Pick<LevelDatabase, "compactRange">;
  readonly #running = new Set<Promise<void>>();
  /** The greatest end of the ranges in progress; null if there is none. */
  #end: string | null = null;
  /** Whether the open batch has a key that is not after that end. */
  #isOverlapping = false;

  constructor(level: Pick<LevelDatabase, "compactRange">) {
    this.#level = level;
  }

  async run(from: string, to: string): Promise<void> {
    const compaction = this.#level.compactRange(from, to);
    this.#running.add(compaction);
    if (this.#end === null || to > this.#end) this.#end = to;
    try {
      await compaction;
    } finally {
      this.#running.delete(compaction);
      if (this.#running.size === 0) this.#end = null;
    }
  }

  /** Called for each key that is added to the open batch. */
  onKey(key: string): void {
    if (this.#end !== null && key <= this.#end) this.#isOverlapping = true;
  }

  /** Called before a batch is written. @param write its number */
  onWrite(batch: LevelBatch, write: number): void {
    if (this.#isOverlapping) batch.del(`${END_PREFIX}${Number.MAX_SAFE_INTEGER - write}`);
    this.#isOverlapping = false;
  }
}
