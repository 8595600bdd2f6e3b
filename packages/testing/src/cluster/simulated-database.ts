import { nextBelow, type Prng } from "@conclave/base";
import {
  firstRecordsOf,
  type HeldRecords,
  type KeyRange,
  type LevelBatch,
  type LevelDatabase,
  recordsInMemory,
} from "@conclave/server/simulation";
import type { IncarnationClock } from "./clock.ts";
import type { Steps } from "./failpoints.ts";
import type { DiskTroubles } from "./member-log-disk.ts";
import { HANG_LOOK_MS } from "./member-log-disk.ts";

/** Small, so that other events interleave with the reading of a snapshot. Count. */
const SNAPSHOT_CHUNK_RECORDS = 7;

export type StateRecords = ReadonlyMap<string, Uint8Array>;

export interface DatabaseSettings {
  readonly clock: IncarnationClock;
  readonly troubles: DiskTroubles;
  readonly steps: Steps;
  readonly syncMs: () => number;
}

type Changes = readonly (readonly [key: string, value: Uint8Array | null])[];

/**
 * A database with the guarantees of LevelDB, on the disk and clock of a simulated member. A batch is applied atomically and
 * asynchronously, or fails. After a power failure during a write, the batch may or may not be present.
 */
export class SimulatedDatabase implements LevelDatabase {
  readonly #o: DatabaseSettings;
  #records: Map<string, Uint8Array>;
  /** The holds of the current records. If there are any, the next write copies the records. */
  readonly #holds = new Set<HeldRecords>();
  #inFlight: Changes = [];
  /** Whether it is receiving a snapshot. */
  isIncoming: boolean;

  constructor(settings: DatabaseSettings, records: StateRecords, isIncoming = false) {
    this.#o = settings;
    this.#records = new Map(records);
    this.isIncoming = isIncoming;
  }

  /** Copies the synced records. */
  durableCopy(): StateRecords {
    return new Map(this.#records);
  }

  /** The records that survive a power failure or the death of the process. Requires: nothing is written afterwards. */
  afterCrash(prng: Prng): StateRecords {
    if (this.#inFlight.length > 0 && nextBelow(prng, 2) === 1) apply(this.#inFlight, this.#records);
    return this.#records;
  }

  getSync(key: string): Uint8Array | undefined {
    return this.#records.get(key);
  }

  batch(): LevelBatch {
    const changes: [string, Uint8Array | null][] = [];
    return {
      put: (key, value) => changes.push([key, value]),
      del: (key) => changes.push([key, null]),
      write: () => this.#write(changes),
      close: async () => {},
    };
  }

  async #write(changes: Changes): Promise<void> {
    const { clock, troubles, syncMs } = this.#o;
    const name = this.isIncoming ? "install flush" : "state flush";
    await this.#reach(`${name}: before`);
    this.#inFlight = changes;
    await clock.after(syncMs() + troubles.slowMs);
    while (troubles.isHanging) await clock.after(HANG_LOOK_MS);
    // The process may have died at the same instant.
    if (!clock.isAlive) await clock.after(0);
    this.#inFlight = [];
    if (troubles.isFull) throw troubles.fail("ENOSPC", name);
    if (this.#holds.size > 0) {
      this.#records = new Map(this.#records);
      this.#holds.clear();
    }
    apply(changes, this.#records);
    await this.#reach(`${name}: after`);
  }

  async hold(): Promise<HeldRecords> {
    const { clock, steps } = this.#o;
    const records = recordsInMemory(this.#records, SNAPSHOT_CHUNK_RECORDS);
    const held: HeldRecords = {
      files: null,
      async *visit(from, to, visit) {
        for await (const _ of records.visit(from, to, visit)) {
          yield;
          await clock.after(0);
          steps.reach("snapshot scan");
        }
        await clock.after(0);
      },
      release: async () => void this.#holds.delete(held),
    };
    this.#holds.add(held);
    return held;
  }

  async firstRecords(range: KeyRange, count: number): Promise<[string, Uint8Array][]> {
    await this.#o.clock.after(0);
    return firstRecordsOf(this.#records, range, count);
  }

  async compactRange(): Promise<void> {}

  async approximateSize(): Promise<number> {
    let bytes = 0;
    for (const [key, value] of this.#records) bytes += key.length + value.length;
    return bytes;
  }

  async close(): Promise<void> {}

  async #reach(point: string): Promise<void> {
    const { clock, steps, troubles } = this.#o;
    const action = steps.reach(point);
    if (action === "delay") await clock.after(steps.drawDelayMs());
    // After a crash at that point, this never resolves.
    if (!clock.isAlive) await clock.after(0);
    if (action === "error") throw troubles.fail("EIO", point);
  }
}

function apply(changes: Changes, records: Map<string, Uint8Array>): void {
  for (const [key, value] of changes) {
    if (value === null) records.delete(key);
    else records.set(key, value);
  }
}
