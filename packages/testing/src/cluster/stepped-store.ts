import type { ByteString, Histogram } from "@conclave/base";
import type { LogIndex } from "@conclave/raft";
import {
  type DurableStateStore,
  LevelStore,
  type StateSnapshot,
  type StorageFailure,
} from "@conclave/server/simulation";
import type { IncarnationClock } from "./clock.ts";
import type { Steps } from "./failpoints.ts";
import type { SimulatedDatabase } from "./simulated-database.ts";

/** The tables in the state machine's records.ts, by prefix. */
const TABLES: Readonly<Record<string, string>> = {
  a: "meta",
  b: "alarm",
  c: "lease",
  d: "member",
  k: "revision",
};
const PUTS = pointsOf("apply put");
const DELETES = pointsOf("apply delete");

export interface StoreSettings {
  readonly clock: IncarnationClock;
  readonly steps: Steps;
  /** How long sealed state waits in memory before it is written. Milliseconds. */
  readonly flushAfterMs: number;
  /** The limit of state that is not durable yet. Bytes. */
  readonly overlayBytesMax: number;
  readonly onFatal: (error: StorageFailure) => void;
}

/** The production store on a simulated database, with failpoints in its calls. */
export class SteppedStore implements DurableStateStore {
  readonly #store: LevelStore;
  readonly #database: SimulatedDatabase;
  readonly #steps: Steps;

  private constructor(store: LevelStore, database: SimulatedDatabase, steps: Steps) {
    this.#store = store;
    this.#database = database;
    this.#steps = steps;
  }

  static async open(database: SimulatedDatabase, settings: StoreSettings): Promise<SteppedStore> {
    const { clock, steps, flushAfterMs, overlayBytesMax, onFatal } = settings;
    const store = await LevelStore.open("/state", {
      clock,
      onFatal,
      flushAfterMs,
      flushBytes: overlayBytesMax / 4,
      overlayBytesMax,
      openDatabase: async () => database,
    });
    return new SteppedStore(store, database, steps);
  }

  get appliedIndex(): LogIndex {
    return this.#store.appliedIndex;
  }

  get durableIndex(): LogIndex {
    return this.#store.durableIndex;
  }

  get stalledMs(): number {
    return this.#store.stalledMs;
  }

  get writeDurations(): Histogram {
    return this.#store.writeDurations;
  }

  get overlayBytes(): number {
    return this.#store.overlayBytes;
  }

  get isOverlayFull(): boolean {
    return this.#store.isOverlayFull;
  }

  get(key: ByteString): Uint8Array | undefined {
    return this.#store.get(key);
  }

  put(key: ByteString, value: Uint8Array): void {
    this.#pass(this.#database.isIncoming ? "install put" : PUTS[key[0] ?? ""]);
    this.#store.put(key, value);
  }

  delete(key: ByteString): void {
    this.#pass(DELETES[key[0] ?? ""]);
    this.#store.delete(key);
  }

  seal(appliedIndex: LogIndex): void {
    if (!this.#database.isIncoming) this.#pass("apply seal: before");
    this.#store.seal(appliedIndex);
    if (!this.#database.isIncoming) this.#pass("apply seal: after");
  }

  sync(): Promise<LogIndex> {
    if (!this.#database.isIncoming) this.#pass("state sync");
    return this.#store.sync();
  }

  whenBelowLimit(callback: () => void): void {
    this.#store.whenBelowLimit(callback);
  }

  snapshot(onTaken?: () => void): Promise<StateSnapshot> {
    return this.#store.snapshot(onTaken);
  }

  compactRange(from: string, to: string): Promise<void> {
    return this.#store.compactRange(from, to);
  }

  sizeBytes(): Promise<number> {
    return this.#store.sizeBytes();
  }

  rangeBytes(from: string, to: string): Promise<number> {
    return this.#store.rangeBytes(from, to);
  }

  close(): Promise<void> {
    return this.#store.close();
  }

  /** A failpoint at which the step cannot fail. */
  #pass(point: string | undefined): void {
    if (point !== undefined) this.#steps.reach(point);
  }
}

function pointsOf(step: string): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(TABLES).map(([prefix, table]) => [prefix, `${step} ${table}`]),
  );
}
