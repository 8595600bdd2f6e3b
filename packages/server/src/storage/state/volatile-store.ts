import { assert, type ByteString } from "@conclave/base";
import type { LogIndex } from "@conclave/raft";
import { META, MemoryStateStore } from "@conclave/state-machine";
import { diskDurations } from "../disk/disk-durations.ts";
import { recordsInMemory } from "./held-records.ts";
import { type DurableStateStore, RESERVED_KEYS, type StateSnapshot } from "./state-store.ts";
import { StoreSnapshot } from "./store-snapshot.ts";

/** The state store of an in-memory member. Sealed data counts as durable. */
export class VolatileStore implements DurableStateStore {
  readonly #records = new MemoryStateStore();
  #appliedIndex: LogIndex = 0;
  /** Nothing waits for a disk here, so nothing piles up. */
  readonly overlayBytes = 0;
  readonly isOverlayFull = false;
  readonly writeDurations = diskDurations();
  readonly stalledMs = 0;
  #bytes = 0;

  get appliedIndex(): LogIndex {
    return this.#appliedIndex;
  }

  get durableIndex(): LogIndex {
    return this.#appliedIndex;
  }

  get(key: ByteString): Uint8Array | undefined {
    return this.#records.get(key);
  }

  put(key: ByteString, value: Uint8Array): void {
    assert(key < RESERVED_KEYS, "this key is reserved");
    this.#forgetSize(key);
    this.#bytes += key.length + value.length;
    this.#records.put(key, value);
  }

  delete(key: ByteString): void {
    this.#forgetSize(key);
    this.#records.delete(key);
  }

  #forgetSize(key: ByteString): void {
    const before = this.#records.get(key);
    if (before !== undefined) this.#bytes -= key.length + before.length;
  }

  seal(appliedIndex: LogIndex): void {
    assert(appliedIndex >= this.#appliedIndex, "the applied index must not decrease");
    this.#appliedIndex = appliedIndex;
    this.#records.seal();
  }

  async sync(): Promise<LogIndex> {
    return this.#appliedIndex;
  }

  whenBelowLimit(callback: () => void): void {
    queueMicrotask(callback);
  }

  /** Copies the keys and references to the values. */
  async snapshot(onTaken?: () => void): Promise<StateSnapshot> {
    onTaken?.();
    const records = new Map(this.#records.entries());
    const applied = records.get(META.applied) ?? null;
    return new StoreSnapshot(recordsInMemory(records), {
      appliedIndex: this.#appliedIndex,
      applied,
    });
  }

  async compactRange(): Promise<void> {}

  async sizeBytes(): Promise<number> {
    return this.#bytes;
  }

  async rangeBytes(): Promise<number> {
    return 0;
  }

  async close(): Promise<void> {}
}
