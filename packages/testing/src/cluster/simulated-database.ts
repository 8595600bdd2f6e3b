import { nextBelow, type Prng } from "@conclave/base";
import type {
  LevelBatch,
  LevelDatabase,
  LevelIterator,
  LevelView,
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

/** A point-in-time view. Later writes go to a copy. */
interface SimulatedView extends LevelView {
  readonly records: StateRecords;
}

/**
 * A database with the guarantees of LevelDB, on the disk and clock of a simulated member. A batch is applied atomically and
 * asynchronously, or fails. After a power failure during a write, the batch may or may not be present.
 */
export class SimulatedDatabase implements LevelDatabase {
  readonly #o: DatabaseSettings;
  #records: Map<string, Uint8Array>;
  /** The open views of the current records. If there are any, the next write copies the records. */
  readonly #views = new Set<SimulatedView>();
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

  getSync(key: string, options?: { readonly snapshot: LevelView }): Uint8Array | undefined {
    return this.#recordsOf(options?.snapshot).get(key);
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
    if (this.#views.size > 0) {
      this.#records = new Map(this.#records);
      this.#views.clear();
    }
    apply(changes, this.#records);
    await this.#reach(`${name}: after`);
  }

  snapshot(): LevelView {
    const view: SimulatedView = {
      records: this.#records,
      close: async () => void this.#views.delete(view),
    };
    this.#views.add(view);
    return view;
  }

  iterator(range: {
    readonly gte: string;
    readonly lt?: string;
    readonly reverse?: boolean;
    readonly snapshot?: LevelView;
  }): LevelIterator {
    const { gte, lt, reverse = false, snapshot } = range;
    const { clock, steps } = this.#o;
    const records = this.#recordsOf(snapshot);
    const keys = [...records.keys()].filter((key) => key >= gte && (lt === undefined || key < lt));
    keys.sort();
    if (reverse) keys.reverse();
    let at = 0;
    return {
      nextv: async (size) => {
        await clock.after(0);
        if (snapshot !== undefined && at < keys.length) steps.reach("snapshot scan");
        const from = at;
        at += snapshot === undefined ? size : Math.min(size, SNAPSHOT_CHUNK_RECORDS);
        return keys.slice(from, at).map((key) => [key, records.get(key) ?? new Uint8Array(0)]);
      },
      close: async () => {},
    };
  }

  #recordsOf(view: LevelView | undefined): StateRecords {
    return (view as SimulatedView | undefined)?.records ?? this.#records;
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
