import { assert, type ByteString } from "@conclave/base";
import type { SnapshotMark } from "@conclave/raft";
import type { DurableStateStore } from "./state-store.ts";

/**
 * A snapshot being received. Its records go to a separate store, which replaces the state atomically. After an earlier crash the old state
 * remains, and the received data is removed at the next start.
 */
export class StateInstall {
  readonly mark: SnapshotMark;
  readonly #store: DurableStateStore;
  readonly #onCommit: (store: DurableStateStore, mark: SnapshotMark) => Promise<void>;
  readonly #onAbort: () => Promise<void>;
  readonly #ended = Promise.withResolvers<void>();
  #phase: "receiving" | "accepted" | "committing" | "ended" = "receiving";

  constructor(
    mark: SnapshotMark,
    store: DurableStateStore,
    ends: {
      readonly onCommit: (store: DurableStateStore, mark: SnapshotMark) => Promise<void>;
      readonly onAbort: () => Promise<void>;
    },
  ) {
    this.mark = mark;
    this.#store = store;
    this.#onCommit = ends.onCommit;
    this.#onAbort = ends.onAbort;
  }

  /** Whether the disk is behind. {@link whenBelowLimit} signals when to continue. */
  get isFull(): boolean {
    return this.#store.isOverlayFull;
  }

  /** See {@link DurableStateStore.stalledMs}. */
  get stalledMs(): number {
    return this.#store.stalledMs;
  }

  /** Not yet accepted, committed or aborted. */
  get isReceiving(): boolean {
    return this.#phase === "receiving";
  }

  /** Accepted by Raft or being committed, so another install must not replace it. */
  get isDue(): boolean {
    return this.#phase === "accepted" || this.#phase === "committing";
  }

  /** Marks the snapshot as complete and accepted by Raft. A commit must follow. */
  accept(): void {
    assert(this.#phase === "receiving", "the install has ended");
    this.#phase = "accepted";
  }

  /** Resolves when the install is committed or aborted. */
  get ended(): Promise<void> {
    return this.#ended.promise;
  }

  put(key: ByteString, value: Uint8Array): void {
    assert(this.#phase === "receiving", "the install has ended");
    this.#store.put(key, value);
    // A partial snapshot is never read, so each record may be flushed at any time.
    this.#store.seal(0);
  }

  whenBelowLimit(callback: () => void): void {
    this.#store.whenBelowLimit(callback);
  }

  /**
   * Durably makes the received records the state. The caller must then append a `reset` with this mark to the log, along with the Ready
   * that requested the install; after a crash in between, startup does so. If this rejects, `onFatal` has been called, and the next start
   * determines whether the old or the new state is current.
   */
  async commit(): Promise<void> {
    assert(this.#phase === "receiving" || this.#phase === "accepted", "the install has ended");
    this.#phase = "committing";
    try {
      this.#store.seal(this.mark.index);
      await this.#store.sync();
      await this.#onCommit(this.#store, this.mark);
    } catch (error) {
      await this.#store.close();
      throw error;
    } finally {
      this.#phase = "ended";
      this.#ended.resolve();
    }
  }

  /** Discards the received records. Does nothing once the install is accepted or being committed. */
  async abort(): Promise<void> {
    if (this.#phase === "receiving") await this.#drop();
  }

  /** Like {@link abort}, but also discards an accepted snapshot, which is received again after the restart. */
  async stop(): Promise<void> {
    if (this.#phase === "receiving" || this.#phase === "accepted") await this.#drop();
  }

  async #drop(): Promise<void> {
    this.#phase = "ended";
    try {
      await this.#store.close();
      await this.#onAbort();
    } finally {
      this.#ended.resolve();
    }
  }
}
