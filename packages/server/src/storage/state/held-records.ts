import { decodeLogs, type LoggedRecords, visitWithLogged } from "../level-files/read-logs.ts";
import { type RecordVisitor, visitTables } from "../level-files/read-tables.ts";
import type { TableOnDisk } from "../level-files/table-file.ts";

const CHUNK_RECORDS_MAX = 1000;

/** The files of a database at one point in time, in a form that can be sent to another thread. */
export interface HeldFiles {
  readonly tables: readonly TableOnDisk[];
  /** The contents of the logs whose writes the tables may lack, oldest first. */
  readonly logs: readonly Uint8Array[];
}

/** The records of a database at one point in time. Later writes do not change them. */
export interface HeldRecords {
  /** Null if the records are in memory. */
  readonly files: HeldFiles | null;
  /** Visits the records in [from, to) in order. Yields periodically, so that the caller can pause. */
  visit(from: string, to: string, visit: RecordVisitor): AsyncIterable<void>;
  release(): Promise<void>;
}

/** The same files, for a reader that verifies the checksum of each block. */
export function withBlockChecks({ tables, logs }: HeldFiles): HeldFiles {
  return { tables: tables.map((table) => ({ ...table, checksBlocks: true })), logs };
}

export function recordsInFiles(files: HeldFiles, release: () => Promise<void>): HeldRecords {
  const { tables, logs } = files;
  /** Decoded on first use, so that the thread that reads them does that work. */
  let decoding: Promise<LoggedRecords> | undefined;
  return {
    files,
    async *visit(from, to, visit) {
      decoding ??= decodeLogs(logs);
      const logged = await decoding;
      if (logged.size === 0) yield* visitTables(tables, from, to, visit);
      else yield* visitWithLogged(tables, logged, from, to, visit);
    },
    release,
  };
}

/** Requires: nobody changes the map. @param chunkRecords how many records are visited between two pauses */
export function recordsInMemory(
  records: ReadonlyMap<string, Uint8Array>,
  chunkRecords: number = CHUNK_RECORDS_MAX,
): HeldRecords {
  return {
    files: null,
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
