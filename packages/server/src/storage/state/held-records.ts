import { type RecordVisitor, visitTables } from "../level-files/read-tables.ts";
import type { TableOnDisk } from "../level-files/table-file.ts";
import type { HeldTables } from "../level-files/table-holds.ts";

const CHUNK_RECORDS_MAX = 1000;

/** The records of a database at one point in time. Later writes do not change them. */
export interface HeldRecords {
  /** The files that contain them, which another thread can read. Null if they are in memory. */
  readonly tables: readonly TableOnDisk[] | null;
  /** Visits the records in [from, to) in order. Yields periodically, so that the caller can pause. */
  visit(from: string, to: string, visit: RecordVisitor): AsyncIterable<void>;
  release(): Promise<void>;
}

export function recordsInTables({ tables, release }: HeldTables): HeldRecords {
  return { tables, visit: (from, to, visit) => visitTables(tables, from, to, visit), release };
}

/** Requires: nobody changes the map. @param chunkRecords how many records are visited between two pauses */
export function recordsInMemory(
  records: ReadonlyMap<string, Uint8Array>,
  chunkRecords: number = CHUNK_RECORDS_MAX,
): HeldRecords {
  return {
    tables: null,
    async *visit(from, to, visit) {
      const keys = [...records.keys()].filter((key) => key >= from && key < to).sort();
      for (const [at, key] of keys.entries()) {
        if (at % chunkRecords === 0) yield;
        const value = records.get(key)!;
        visit(Buffer.from(key, "latin1"), key.length, value, 0, value.length);
      }
    },
    release: async () => {},
  };
}

export interface KeyRange {
  readonly gte: string;
  readonly lt?: string;
  /** From the last record to the first. Default false. */
  readonly reverse?: boolean;
}

/** The first `count` records of a range, for a database in memory. */
export function firstRecordsOf(
  records: ReadonlyMap<string, Uint8Array>,
  { gte, lt, reverse = false }: KeyRange,
  count: number,
): [string, Uint8Array][] {
  const keys = [...records.keys()].filter((key) => key >= gte && (lt === undefined || key < lt));
  keys.sort();
  if (reverse) keys.reverse();
  return keys.slice(0, count).map((key) => [key, records.get(key)!]);
}
