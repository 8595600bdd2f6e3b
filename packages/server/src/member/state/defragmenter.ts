import type { Clock } from "@conclave/base";
import { revisionKey, type StateMachine } from "@conclave/state-machine";
import type { Logger } from "../../observe/logger.ts";
import { textOf } from "../../storage/disk/errors.ts";
import { type DurableStateStore, RESERVED_KEYS } from "../../storage/state/state-store.ts";
import type { DiskSpace } from "../resources/disk-space.ts";

const MIB = 1024 * 1024;
/** How much of the state is rewritten at a time. Bytes. */
const PIECE_BYTES = 16 * MIB;
/** Size of one LevelDB compaction: a table of deletions, and up to ten tables that it overlaps. Bytes. */
export const MERGE_BYTES = 96 * MIB;
/** How long a call waits for the sweep and for open snapshots, which a slow reader can delay by minutes. Milliseconds. */
const WAIT_MS_MAX = 30_000;
/** The same for a call without a deadline. An HTTP client has a timeout that it does not send. Milliseconds. */
const WAIT_WITHOUT_DEADLINE_MS_MAX = 2_000;
/** The part of its timeout after which a delayed call is answered. */
const TIMEOUT_SHARE = 0.8;
const POLL_MS = 20;

export interface DefragmenterOptions {
  readonly store: Pick<
    DurableStateStore,
    "hasOpenSnapshots" | "sync" | "sizeBytes" | "compactRange"
  >;
  readonly machine: Pick<
    StateMachine,
    "isLoaded" | "revision" | "compactRevision" | "sweptRevision" | "sizeBytes"
  >;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly diskSpace: (() => Promise<DiskSpace>) | null;
}

/** An error message if the store cannot be rewritten, otherwise null. */
type Refusal = string | null;

/**
 * Rewrites the whole store on request, to free all disk space of compacted records.
 * LevelDB can drop a record only after the sweep has deleted it. A snapshot keeps the old tables, so a rewrite beside one would double the store.
 * One rewrite runs at a time, because each occupies a thread that the store's writes also need.
 */
export class Defragmenter {
  readonly #o: DefragmenterOptions;
  /** Resolves when all requested rewrites have ended. */
  #idle: Promise<unknown> = Promise.resolve();
  /** The rewrite that has not started yet. It serves all calls that arrive before it starts. */
  #next: Promise<Refusal> | null = null;
  /** The compact revision at the latest call. Later compactions do not delay the rewrite. */
  #compactRevision = 0;
  /** The total time for which rewrites were blocked. Milliseconds. */
  #blockedMs = 0;
  #isRewriting = false;
  #isStopped = false;

  constructor(options: DefragmenterOptions) {
    this.#o = options;
  }

  get isRewriting(): boolean {
    return this.#isRewriting;
  }

  /** Resolves when the space is free. If other work delays the rewrite too long for the caller, resolves earlier and continues in the background. */
  async run(deadlineMs: number): Promise<Refusal> {
    const { clock, machine } = this.#o;
    const replyAtMs = clock.nowMs() + TIMEOUT_SHARE * (deadlineMs - clock.nowMs());
    const waitMsMax = Number.isFinite(deadlineMs) ? WAIT_MS_MAX : WAIT_WITHOUT_DEADLINE_MS_MAX;
    const blockedBeforeMs = this.#blockedMs;
    const isQueued = this.#isRewriting;
    this.#compactRevision = machine.compactRevision;
    const rewrite = this.#request();
    let hasEnded = false;
    const onEnd = (): void => {
      hasEnded = true;
    };
    rewrite.then(onEnd, onEnd);
    while (!hasEnded) {
      const delayMs = this.#blockedMs - blockedBeforeMs;
      if (delayMs >= waitMsMax || ((isQueued || delayMs > 0) && clock.nowMs() >= replyAtMs)) {
        void this.#logResult(rewrite);
        return this.#refusalFor(await this.#sizeBytes());
      }
      await this.#sleep();
    }
    return rewrite;
  }

  stop(): void {
    this.#isStopped = true;
  }

  #request(): Promise<Refusal> {
    this.#next ??= this.#idle.then(async () => {
      await this.#waitWhile(() => this.#isSweeping || this.#hasSnapshots);
      this.#next = null;
      this.#isRewriting = true;
      return this.#rewrite().finally(() => {
        this.#isRewriting = false;
      });
    });
    this.#idle = this.#next.catch(() => {});
    return this.#next;
  }

  get #isSweeping(): boolean {
    return this.#o.machine.sweptRevision < this.#compactRevision;
  }

  get #hasSnapshots(): boolean {
    return this.#o.store.hasOpenSnapshots === true;
  }

  async #waitWhile(isBlocked: () => boolean): Promise<void> {
    while (!this.#isStopped && this.#o.machine.isLoaded && isBlocked()) {
      this.#blockedMs += POLL_MS;
      await this.#sleep();
    }
  }

  #sleep(): Promise<void> {
    return new Promise((resolve) => this.#o.clock.setTimer(POLL_MS, resolve));
  }

  async #logResult(rewrite: Promise<Refusal>): Promise<void> {
    const { logger } = this.#o;
    logger.info(
      "defragmentation postponed: a compaction, backup, snapshot transfer or other defragmentation delays it",
    );
    const error = await rewrite.catch(textOf);
    if (error === null) logger.info("postponed defragmentation finished");
    else logger.warn("postponed defragmentation failed; run it again", { error });
  }

  /** Works on one key range at a time, because LevelDB rewrites a range before it deletes the old files. */
  async #rewrite(): Promise<Refusal> {
    const { store, machine } = this.#o;
    if (this.#isStopped) return "the member is stopping";
    await store.sync();
    const sizeBytes = await this.#sizeBytes();
    const { revision } = machine;
    const pieces = Math.ceil(sizeBytes / PIECE_BYTES);
    const cutAt = (nth: number): string => {
      if (nth === 0) return "";
      return nth === pieces ? RESERVED_KEYS : revisionKey(Math.floor((revision * nth) / pieces), 0);
    };
    for (let nth = 0; nth < pieces; nth += 1) {
      await this.#waitWhile(() => this.#hasSnapshots);
      const refusal = await this.#refusalFor(sizeBytes);
      // A received state is replacing this store, whose files are then deleted.
      if (!machine.isLoaded) return null;
      if (refusal !== null) return refusal;
      await store.compactRange(cutAt(nth), cutAt(nth + 1));
    }
    return null;
  }

  async #sizeBytes(): Promise<number> {
    return Math.max(await this.#o.store.sizeBytes(), this.#o.machine.sizeBytes, 1);
  }

  async #refusalFor(sizeBytes: number): Promise<Refusal> {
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
