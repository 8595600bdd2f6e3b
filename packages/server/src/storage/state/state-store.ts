import { assert, type Histogram } from "@conclave/base";
import type { LogIndex } from "@conclave/raft";
import { MemoryStateStore, type StateStore } from "@conclave/state-machine";
import { diskDurations } from "../disk/disk-durations.ts";
import type { RecordVisitor, TableOnDisk } from "../level-files/read-tables.ts";

/** Keys from here on are the store's own. */
export const RESERVED_KEYS = "\xff";

/**
 * The state store as its owner, the raft driver, sees it: what the state machine writes between two seals lands
 * atomically, with the applied index it belongs to; later, all of it up to some index is durable.
 */
export interface DurableStateStore extends StateStore {
  /** Applied index of the last seal. */
  readonly appliedIndex: LogIndex;
  /** Applied index of what survives a power cut: the log may be released up to here. */
  readonly durableIndex: LogIndex;
  /** Closes the open batch: it holds the effects of everything up to `appliedIndex`. May start a write; never waits. */
  seal(appliedIndex: LogIndex): void;
  /** Makes everything sealed so far durable. @returns the durable index, not below the applied index at the call. */
  sync(): Promise<LogIndex>;
  /** What is not durable yet exceeds its limit: hold further entries back until {@link whenBelowLimit} calls. */
  readonly isOverlayFull: boolean;
  /** Memory held by writes that are not durable yet. Bytes, estimated. */
  readonly overlayBytes: number;
  /** Seconds that each write to the disk took. */
  readonly writeDurations: Histogram;
  /**
   * Calls back once, never from within this call, when the overlay is below its limit.
   * Requires: the open batch is sealed. It is not written before, and would keep the overlay full for ever.
   */
  whenBelowLimit(callback: () => void): void;
  /** The content at one point, not older than the last seal. Must be closed. */
  snapshot(): Promise<StateSnapshot>;
  /** As {@link snapshot}, in files that another thread can read. Null, or absent, if there are none. Must be released. */
  snapshotTables?(): Promise<TableSnapshot | null>;
  /** Gives the space of deleted records back to the file system, in [from, to). May take long; writes go on beside it. */
  compactRange(from: string, to: string): Promise<void>;
  /** Bytes on disk, estimated. */
  sizeBytes(): Promise<number>;
  /** Makes what is sealed durable and closes. The open batch is dropped: the log has it. */
  close(): Promise<void>;
}

export interface HeldTables {
  readonly tables: readonly TableOnDisk[];
  release(): Promise<void>;
}

/** A consistent view of the store as LevelDB's files, beside the record that is not in them. */
export interface TableSnapshot extends HeldTables {
  /** See META.applied; null: there is none yet. */
  readonly applied: Uint8Array | null;
}

/** A consistent view of the store that later writes do not change. */
export interface StateSnapshot {
  readonly appliedIndex: LogIndex;
  get(key: string): Uint8Array | undefined;
  /** Records with keys in [from, to), in order, in chunks of bounded size; an absent end means to the last. */
  scan(from?: string, to?: string): AsyncIterable<readonly (readonly [string, Uint8Array])[]>;
  /**
   * Visits all records in order, quicker than {@link scan} does. Absent where there is no quicker way.
   * @returns false if there is none now: scan from the beginning then, for some may have been visited
   */
  visitAll?(visit: RecordVisitor): Promise<boolean>;
  close(): Promise<void>;
}

const CHUNK_RECORDS_MAX = 1000;

/** The state store of a member without a directory: "durable" is what is sealed, for as long as the process lives. */
export class VolatileStore implements DurableStateStore {
  readonly #records = new MemoryStateStore();
  #appliedIndex: LogIndex = 0;
  /** Nothing waits for a disk here, so nothing piles up. */
  readonly overlayBytes = 0;
  readonly isOverlayFull = false;
  readonly writeDurations = diskDurations();
  #bytes = 0;

  get appliedIndex(): LogIndex {
    return this.#appliedIndex;
  }

  get durableIndex(): LogIndex {
    return this.#appliedIndex;
  }

  get(key: string): Uint8Array | undefined {
    return this.#records.get(key);
  }

  put(key: string, value: Uint8Array): void {
    assert(key < RESERVED_KEYS, "this key is reserved");
    this.#forgetSize(key);
    this.#bytes += key.length + value.length;
    this.#records.put(key, value);
  }

  delete(key: string): void {
    this.#forgetSize(key);
    this.#records.delete(key);
  }

  #forgetSize(key: string): void {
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
  async snapshot(): Promise<StateSnapshot> {
    return new VolatileSnapshot(new Map(this.#records.entries()), this.#appliedIndex);
  }

  async compactRange(): Promise<void> {}

  async sizeBytes(): Promise<number> {
    return this.#bytes;
  }

  async close(): Promise<void> {}
}

class VolatileSnapshot implements StateSnapshot {
  readonly appliedIndex: LogIndex;
  /** In key order. */
  readonly #records: ReadonlyMap<string, Uint8Array>;

  constructor(records: ReadonlyMap<string, Uint8Array>, appliedIndex: LogIndex) {
    this.#records = records;
    this.appliedIndex = appliedIndex;
  }

  get(key: string): Uint8Array | undefined {
    return this.#records.get(key);
  }

  async *scan(from = "", to = RESERVED_KEYS): AsyncGenerator<[string, Uint8Array][]> {
    let chunk: [string, Uint8Array][] = [];
    for (const record of this.#records) {
      if (record[0] < from || record[0] >= to) continue;
      chunk.push(record);
      if (chunk.length < CHUNK_RECORDS_MAX) continue;
      yield chunk;
      chunk = [];
    }
    if (chunk.length > 0) yield chunk;
  }

  async close(): Promise<void> {}
}

/** The store that the state machine keeps for life, whatever database an installed snapshot puts behind it. */
export class SwitchableStore implements DurableStateStore {
  #store: DurableStateStore;

  constructor(store: DurableStateStore) {
    this.#store = store;
  }

  /** @returns the store that was behind it, for the caller to close. */
  switchTo(store: DurableStateStore): DurableStateStore {
    const before = this.#store;
    this.#store = store;
    return before;
  }

  get appliedIndex(): LogIndex {
    return this.#store.appliedIndex;
  }
  get durableIndex(): LogIndex {
    return this.#store.durableIndex;
  }
  get overlayBytes(): number {
    return this.#store.overlayBytes;
  }
  get isOverlayFull(): boolean {
    return this.#store.isOverlayFull;
  }
  get writeDurations(): Histogram {
    return this.#store.writeDurations;
  }

  get(key: string): Uint8Array | undefined {
    return this.#store.get(key);
  }
  put(key: string, value: Uint8Array): void {
    this.#store.put(key, value);
  }
  delete(key: string): void {
    this.#store.delete(key);
  }
  seal(appliedIndex: LogIndex): void {
    this.#store.seal(appliedIndex);
  }
  sync(): Promise<LogIndex> {
    return this.#store.sync();
  }
  whenBelowLimit(callback: () => void): void {
    this.#store.whenBelowLimit(callback);
  }
  snapshot(): Promise<StateSnapshot> {
    return this.#store.snapshot();
  }
  async snapshotTables(): Promise<TableSnapshot | null> {
    return (await this.#store.snapshotTables?.()) ?? null;
  }
  compactRange(from: string, to: string): Promise<void> {
    return this.#store.compactRange(from, to);
  }
  sizeBytes(): Promise<number> {
    return this.#store.sizeBytes();
  }
  close(): Promise<void> {
    return this.#store.close();
  }
}
