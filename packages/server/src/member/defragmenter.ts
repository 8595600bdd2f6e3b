import type { Clock } from "@conclave/base";
import { revisionKey, type StateMachine } from "@conclave/state-machine";
import type { Logger } from "../observe/logger.ts";
import { textOf } from "../storage/disk/errors.ts";
import { type DurableStateStore, RESERVED_KEYS } from "../storage/state/state-store.ts";
import type { DiskSpace } from "./disk-space.ts";

const MIB = 1024 * 1024;
/** How much of the state is rewritten at a time. Bytes. */
const PIECE_BYTES = 16 * MIB;
/** Size of one LevelDB compaction: a table of deletions, and up to ten tables that it overlaps. Bytes. */
const MERGE_BYTES = 96 * MIB;
/** How long a call waits for the sweep and for open snapshots, which a slow reader can delay by minutes. Milliseconds. */
const WAIT_MS_MAX = 30_000;
const POLL_MS = 20;

export interface DefragmenterOptions {
  readonly store: DurableStateStore;
  readonly machine: StateMachine;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly diskSpace: (() => Promise<DiskSpace>) | null;
}

/**
 * Frees the disk space of compacted records. LevelDB can drop a record only after the sweep has deleted it, and while no snapshot reads it.
 * A rewrite under a snapshot must be avoided: it takes more space, and moves the records to the last level, which LevelDB does not rewrite again.
 */
export class Defragmenter {
  readonly #o: DefragmenterOptions;
  /** A rewrite waits in the background. It serves all calls that end before it starts. */
  #isPostponed = false;
  #isStopped = false;

  constructor(options: DefragmenterOptions) {
    this.#o = options;
  }

  /**
   * Frees what can be freed now, and the rest in the background. Waits for at most half of the time until the caller's deadline.
   * @returns an error message if the store cannot be rewritten, otherwise null
   */
  async run(deadlineMs: number): Promise<string | null> {
    const { clock, store } = this.#o;
    const nowMs = clock.nowMs();
    await this.#waitUntilUnblocked(nowMs + Math.min(WAIT_MS_MAX, (deadlineMs - nowMs) / 2));
    const isIncomplete = this.#isBlocked;
    try {
      return store.hasOpenSnapshots === true ? null : await this.#rewrite();
    } finally {
      if (isIncomplete && !this.#isPostponed) void this.#runLater();
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  get #isBlocked(): boolean {
    return this.#o.machine.needsCompaction || this.#o.store.hasOpenSnapshots === true;
  }

  async #waitUntilUnblocked(untilMs: number): Promise<void> {
    const { clock } = this.#o;
    while (this.#isBlocked && !this.#isStopped && clock.nowMs() < untilMs) {
      await new Promise<void>((resolve) => clock.setTimer(POLL_MS, resolve));
    }
  }

  async #runLater(): Promise<void> {
    const { logger } = this.#o;
    this.#isPostponed = true;
    logger.info("defragmentation postponed: a compaction, backup or snapshot transfer is running");
    await this.#waitUntilUnblocked(Number.POSITIVE_INFINITY);
    this.#isPostponed = false;
    const error = await this.#rewrite().catch(textOf);
    if (error === null) logger.info("postponed defragmentation finished");
    else logger.warn("postponed defragmentation failed; run it again", { error });
  }

  /** Works on one key range at a time, because LevelDB rewrites a range before it deletes the old files. */
  async #rewrite(): Promise<string | null> {
    const { store, machine } = this.#o;
    if (this.#isStopped) return "the member is stopping";
    await store.sync();
    const sizeBytes = Math.max(await store.sizeBytes(), machine.sizeBytes, 1);
    const pieces = Math.ceil(sizeBytes / PIECE_BYTES);
    const cutAt = (nth: number): string => {
      if (nth === 0) return "";
      return nth === pieces
        ? RESERVED_KEYS
        : revisionKey(Math.floor((machine.revision * nth) / pieces), 0);
    };
    for (let nth = 0; nth < pieces; nth += 1) {
      const refusal = await this.#refusalFor(sizeBytes);
      // A received state is replacing this store, whose files are then deleted.
      if (!machine.isLoaded) return null;
      if (refusal !== null) return refusal;
      await store.compactRange(cutAt(nth), cutAt(nth + 1));
    }
    return null;
  }

  async #refusalFor(sizeBytes: number): Promise<string | null> {
    const space = await this.#o.diskSpace?.();
    if (this.#isStopped) return "the member is stopping";
    const neededBytes = this.#o.machine.sizeBytes * Math.min(1, MERGE_BYTES / sizeBytes);
    if (space === undefined || space.availableBytes >= neededBytes) return null;
    const [needed, left] = [neededBytes, space.availableBytes].map((bytes) =>
      Math.ceil(bytes / MIB),
    );
    return `defragmentation may need ${needed} MiB of disk space, but only ${left} MiB are free`;
  }
}
