import { byteStringOf } from "@conclave/base";
import type { LogIndex } from "@conclave/raft";
import { META } from "@conclave/state-machine";
import type { RecordVisitor } from "../level-files/read-tables.ts";
import type { LevelDatabase, LevelView } from "./level-database.ts";
import { RESERVED_KEYS, type StateSnapshot } from "./state-store.ts";
import { isMilestone, isMilestoneBytes, type WriteChain } from "./write-chain.ts";

/** Limits of one scan chunk. The event loop runs between chunks. */
const CHUNK_RECORDS_MAX = 1000;
const CHUNK_BYTES_MAX = 256 * 1024;

/** Sorts before every other record of the state. */
const APPLIED_KEY = Buffer.from(META.applied);

/** Information about a snapshot that is not stored as an ordinary record. */
export interface SnapshotFacts {
  readonly appliedIndex: LogIndex;
  /** The applied record from the trace of the last write, or null. */
  readonly applied: Uint8Array | null;
  /** Nothing has been written since the database was opened, and nothing will be while the snapshot is read. */
  readonly isAsOpened: boolean;
}

/** LevelDB's contents at the time of construction, without the store's internal records. */
export class LevelSnapshot implements StateSnapshot {
  readonly #level: LevelDatabase;
  readonly #view: LevelView;
  readonly #facts: SnapshotFacts;
  readonly #chain: WriteChain;
  readonly #onClosed: () => void;

  constructor(level: LevelDatabase, facts: SnapshotFacts, chain: WriteChain, onClosed: () => void) {
    this.#level = level;
    this.#view = level.snapshot();
    this.#facts = facts;
    this.#chain = chain;
    this.#onClosed = onClosed;
  }

  get appliedIndex(): LogIndex {
    return this.#facts.appliedIndex;
  }

  get(key: string): Uint8Array | undefined {
    if (key === META.applied) return this.#facts.applied ?? undefined;
    return this.#level.getSync(key, { snapshot: this.#view, fillCache: false });
  }

  async visitAll(visit: RecordVisitor): Promise<boolean> {
    const { applied, isAsOpened } = this.#facts;
    if (!isAsOpened) return false;
    if (applied !== null) visit(APPLIED_KEY, APPLIED_KEY.length, applied, 0, applied.length);
    const visitState: RecordVisitor = (key, keyLength, source, start, end) => {
      if (isMilestoneBytes(key, keyLength)) {
        this.#chain.onMilestoneRead(byteStringOf(key, 0, keyLength));
      } else if (!isOldAppliedRecord(key, keyLength)) visit(key, keyLength, source, start, end);
    };
    return (await this.#level.readTables?.(RESERVED_KEYS, visitState)) ?? false;
  }

  async *scan(from = "", to = RESERVED_KEYS): AsyncGenerator<(readonly [string, Uint8Array])[]> {
    const { applied } = this.#facts;
    if (applied !== null && META.applied >= from && META.applied < to) {
      yield [[META.applied, applied]];
    }
    const iterator = this.#level.iterator({
      gte: from,
      lt: earlier(to, RESERVED_KEYS),
      snapshot: this.#view,
      // A full scan would evict the frequently read blocks.
      fillCache: false,
      highWaterMarkBytes: CHUNK_BYTES_MAX,
    });
    let next = iterator.nextv(CHUNK_RECORDS_MAX);
    try {
      for (;;) {
        const records = await next;
        if (records.length === 0) return;
        // LevelDB reads the next chunk on its own thread while this one is processed.
        next = iterator.nextv(CHUNK_RECORDS_MAX);
        next.catch(() => {}); // handled where it is awaited
        for (const [key] of records) if (isMilestone(key)) this.#chain.onMilestoneRead(key);
        yield records.filter(([key]) => key !== META.applied && !isMilestone(key));
      }
    } finally {
      await iterator.close();
    }
  }

  close(): Promise<void> {
    return this.#view.close().finally(this.#onClosed);
  }
}

function earlier(a: string, b: string): string {
  return a < b ? a : b;
}

/** Matches the applied record of the format that preceded milestones. */
function isOldAppliedRecord(key: Uint8Array, keyLength: number): boolean {
  return keyLength === APPLIED_KEY.length && APPLIED_KEY.every((byte, at) => key[at] === byte);
}
