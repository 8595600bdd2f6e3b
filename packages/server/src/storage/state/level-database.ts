import { rename, rm } from "node:fs/promises";
import { errorCode, textOf } from "../disk/errors.ts";
import { checkDirectoryAccess, nodeDisk } from "../disk/node-disk.ts";
import type { LevelDamage } from "../level-files/find-damage.ts";
import { findLevelDamage } from "../level-files/find-damage.ts";
import type { RecordVisitor, TableOnDisk } from "../level-files/read-tables.ts";
import { liveTables, readTables } from "../level-files/read-tables.ts";
import { removeLeftovers } from "../level-files/remove-leftovers.ts";
import { TableUnreadable } from "../level-files/table-file.ts";
import { loadLevel } from "./load-level.ts";
import type { HeldTables } from "./state-store.ts";

/** A chained batch: everything put into it lands atomically. Faster by far than a batch of an array (1.9 µs to 8 an operation). */
export interface LevelBatch {
  put(key: string, value: Uint8Array): unknown;
  del(key: string): unknown;
  write(options: { readonly sync: boolean }): Promise<void>;
  close(): Promise<void>;
}

export interface LevelView {
  close(): Promise<void>;
}

export interface LevelIterator {
  /** Up to `size` records; none at the end. */
  nextv(size: number): Promise<[string, Uint8Array][]>;
  close(): Promise<void>;
}

/** What is used of LevelDB, and no more. */
export interface LevelDatabase {
  getSync(
    key: string,
    options?: { readonly snapshot: LevelView; readonly fillCache: boolean },
  ): Uint8Array | undefined;
  batch(): LevelBatch;
  snapshot(): LevelView;
  iterator(options: {
    readonly gte: string;
    readonly lt?: string;
    /** From the last record to the first. Default false. */
    readonly reverse?: boolean;
    readonly snapshot?: LevelView;
    readonly fillCache: boolean;
    readonly highWaterMarkBytes: number;
  }): LevelIterator;
  /**
   * Visits all records below a key, in order, past LevelDB. Requires: nothing was written since the database was opened, for then
   * what its log held is in tables. Absent where there are none.
   * @returns false if LevelDB has to be asked after all; perhaps after some visits
   */
  readTables?(end: string, visit: RecordVisitor): Promise<boolean>;
  /**
   * The files that hold all that was written, kept until they are released, so that another thread can read them. Requires: nothing is
   * written meanwhile. Null if they change too often. Absent where there are none.
   */
  holdTables?(): Promise<HeldTables | null>;
  compactRange(from: string, to: string): Promise<void>;
  approximateSize(from: string, to: string): Promise<number>;
  close(): Promise<void>;
}

const MIB = 1024 * 1024;
/** No key comes so late. */
const BEYOND_KEYS = "\xff\xff\xff";
/** Merges that end just then. Count. */
const HOLD_ATTEMPTS_MAX = 10;

/**
 * Opens or creates a database. Keys are latin1 byte strings stored as their UTF-8: that keeps their order, costs one more
 * byte for each byte above 0x7f, and spares a buffer for each key in and out.
 *
 * Measured with 1 M puts of 16 B keys and 256 B values in synced batches of 4,000: write buffers of 4 to 32 MiB all take 1.7 to
 * 2.4 s and 75 to 113 MB. Beside a server under puts of 10,000 keys its thread takes 2.3 µs of CPU for each with write buffers of
 * 8 MiB, and 5.2 with 4. It writes a table block by block, each with a call of the system: with blocks of 32 KiB a record takes
 * 3.0 µs of CPU in all, with 4 KiB 3.6, on a disk; a read that is not cached takes 5.0 µs either way. Compression costs a tenth
 * there and makes each uncached read unpack a block on the loop's thread: off.
 */
export async function openLevel(directory: string): Promise<LevelDatabase> {
  const { Level } = await loadLevel();
  const level = new Level<string, Uint8Array>(directory, {
    keyEncoding: "utf8",
    valueEncoding: "buffer",
    compression: false,
    writeBufferSize: 8 * MIB,
    cacheSize: 32 * MIB,
    blockSize: 32 * 1024,
    maxFileSize: 8 * MIB,
  });
  await level.open();
  // The package's types cover what browsers can do as well; in Node it is classic-level, which has the rest.
  const database = level as unknown as LevelDatabase;
  database.readTables = (end, visit) => readHeldTables(database, directory, end, visit);
  database.holdTables = () => holdTables(database, directory);
  return database;
}

/** While there is an iterator, LevelDB removes no table that was in use when it was made: compactions may go on. */
async function readHeldTables(
  database: LevelDatabase,
  directory: string,
  end: string,
  visit: RecordVisitor,
): Promise<boolean> {
  const hold = database.iterator({ gte: end, fillCache: false, highWaterMarkBytes: 1 });
  try {
    await readTables(nodeDisk, directory, end, visit);
    return true;
  } catch (error) {
    if (error instanceof TableUnreadable) return false;
    throw error;
  } finally {
    await hold.close();
  }
}

/** To compact a range LevelDB first writes what only its log holds to a table. */
async function holdTables(database: LevelDatabase, directory: string): Promise<HeldTables | null> {
  await database.compactRange(BEYOND_KEYS, BEYOND_KEYS);
  const numbers = (tables: readonly TableOnDisk[]) => tables.map(({ path }) => path).join();
  for (let attempt = 0; attempt < HOLD_ATTEMPTS_MAX; attempt += 1) {
    const before = await liveTables(nodeDisk, directory);
    const hold = database.iterator({ gte: BEYOND_KEYS, fillCache: false, highWaterMarkBytes: 1 });
    const tables = await liveTables(nodeDisk, directory);
    // The same before and after: these are the ones that the iterator keeps.
    if (numbers(before) === numbers(tables)) return { tables, release: () => hold.close() };
    await hold.close();
  }
  return null;
}

/** What is done with databases as a whole. LevelDB does its own I/O, past the `Disk`: a test gives it another medium here. */
export interface DatabaseHost {
  /** Opens or creates one. */
  open(path: string): Promise<LevelDatabase>;
  /** Reads a closed one whole. @returns the first place where it is not what was written; null: there is none */
  findDamage(path: string): Promise<LevelDamage | null>;
  /** Makes room in a closed one: see {@link removeLeftovers}. */
  removeLeftovers(path: string): Promise<void>;
  remove(path: string): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  /** Rejects unless databases may be made in this directory, and by nobody else. */
  checkAccess(directory: string): Promise<void>;
}

/** Whether LevelDB found its files wrong, and not the system that it asked for them (rights, space, another process). */
export function isCorruption(error: unknown): boolean {
  const cause = error instanceof Error ? error.cause : undefined;
  const isMissing = /No such file|does not match|missing files/.test(textOf(cause));
  return errorCode(cause) === "LEVEL_CORRUPTION" || isMissing;
}

export const levelDatabases: DatabaseHost = {
  open: openLevel,
  findDamage: (path) => findLevelDamage(nodeDisk, path),
  removeLeftovers: (path) => removeLeftovers(nodeDisk, path),
  remove: (path) => rm(path, { recursive: true }),
  rename,
  checkAccess: checkDirectoryAccess,
};
