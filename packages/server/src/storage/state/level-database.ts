import type { Stats } from "node:fs";
import { readdir, rename, rm, stat, truncate } from "node:fs/promises";
import { assert, isError } from "@conclave/base";
import type { Level } from "level";
import { errorCode, textOf } from "../disk/errors.ts";
import { checkDirectoryAccess, diskSpaceOf, nodeDisk } from "../disk/node-disk.ts";
import type { LevelDamage } from "../level-files/find-damage.ts";
import { findLevelDamage } from "../level-files/find-damage.ts";
import { LogFlusher } from "../level-files/log-flusher.ts";
import { ManifestFollower } from "../level-files/manifest-follower.ts";
import { prepareFiles } from "../level-files/prepare-files.ts";
import { readLogs } from "../level-files/read-logs.ts";
import { tablesOf } from "../level-files/read-tables.ts";
import { isHeldTable, TableHolds } from "../level-files/table-holds.ts";
import { type HeldRecords, type KeyRange, recordsInFiles } from "./held-records.ts";
import { loadLevel } from "./load-level.ts";

/** An atomic chained batch. Much faster than an array batch (1.9 µs per operation instead of 8). */
export interface LevelBatch {
  put(key: string, value: Uint8Array): unknown;
  del(key: string): unknown;
  write(options: { readonly sync: boolean }): Promise<void>;
  close(): Promise<void>;
}

/** What the store needs of LevelDB. */
export interface LevelDatabase {
  getSync(key: string): Uint8Array | undefined;
  batch(): LevelBatch;
  /** The first `count` records of a range. Requires: no concurrent writes. */
  firstRecords(range: KeyRange, count: number): Promise<[string, Uint8Array][]>;
  /** Keeps the current records readable until they are released. Requires: no writes until it has settled. */
  hold(): Promise<HeldRecords>;
  /** The size of all its files, including held tables. Absent if the database has no table files. */
  filesBytes?(): Promise<number>;
  /** Empties LevelDB's diagnostic log if it is large. Never rejects. Absent if there is no such log. */
  trimDiagnostics?(): Promise<void>;
  compactRange(from: string, to: string): Promise<void>;
  approximateSize(from: string, to: string): Promise<number>;
  close(): Promise<void>;
}

const MIB = 1024 * 1024;
const DIAGNOSTICS_BYTES_MAX = 4 * MIB;
/** Free space for a new table, and for the largest merge that it can start (25 tables). */
const FLUSH_ROOM_BYTES = 256 * MIB;
/** Sorts after every key. */
const BEYOND_KEYS = "\xff\xff\xff";

/** The package's types cover only the API shared with browsers. In Node this is classic-level, which has further methods. */
type ClassicLevel = Level<string, Uint8Array> &
  Pick<LevelDatabase, "compactRange" | "approximateSize">;

/** Bytes. Tests reduce them, so that merges are frequent. */
export interface LevelSizes {
  readonly writeBufferSize: number;
  readonly blockSize: number;
  readonly maxFileSize: number;
}

const SIZES: LevelSizes = { writeBufferSize: 8 * MIB, blockSize: 32 * 1024, maxFileSize: 8 * MIB };

/**
 * Opens or creates a database. Keys are latin1 byte strings stored as UTF-8. This preserves their order and avoids a buffer per key, at the
 * cost of an extra byte for each byte above 0x7f.
 *
 * The settings were measured with 1 M puts of 16 B keys and 256 B values, in synced batches of 4,000. Write buffers of 4 to 32 MiB all take
 * 1.7 to 2.4 s and 75 to 113 MB. In a server under puts to 10,000 keys, LevelDB's thread uses 2.3 µs of CPU per put with 8 MiB, and 5.2 µs
 * with 4 MiB. Tables are written with one system call per block: a record costs 3.0 µs of CPU with 32 KiB blocks and 3.6 µs with 4 KiB, and
 * an uncached read takes 5.0 µs with both. Compression is off, because it adds a tenth to that cost and makes each uncached read decompress
 * a block on the main thread.
 */
export async function openLevel(
  directory: string,
  sizes: LevelSizes = SIZES,
): Promise<LevelDatabase> {
  const { Level } = await loadLevel();
  const level = new Level<string, Uint8Array>(directory, {
    keyEncoding: "utf8",
    valueEncoding: "buffer",
    compression: false,
    cacheSize: 32 * MIB,
    ...sizes,
  });
  await level.open();
  return new OpenLevel(level as ClassicLevel, directory);
}

/**
 * The only code with access to LevelDB. It never writes while a snapshot or an iterator, which is a snapshot too, is open, because LevelDB
 * 1.20 could then bring deleted records back (see split-records.ts). Readers hold the table files instead.
 */
class OpenLevel implements LevelDatabase {
  readonly #level: ClassicLevel;
  readonly #directory: string;
  readonly #manifest: ManifestFollower;
  readonly #flusher: LogFlusher;
  readonly #holds = new TableHolds();
  /** Iterators that are open, and holds that are being taken. Count. */
  #reads = 0;
  /** Batches that are being written. Count. */
  #writes = 0;

  constructor(level: ClassicLevel, directory: string) {
    this.#level = level;
    this.#directory = directory;
    this.#manifest = new ManifestFollower(nodeDisk, directory);
    // Compacting an empty range makes LevelDB flush its log to a table.
    const requestFlush = (): Promise<void> => level.compactRange(BEYOND_KEYS, BEYOND_KEYS);
    this.#flusher = new LogFlusher(directory, this.#manifest, requestFlush);
  }

  getSync(key: string): Uint8Array | undefined {
    return this.#level.getSync(key);
  }

  batch(): LevelBatch {
    const batch = this.#level.batch();
    return {
      put: (key, value) => batch.put(key, value),
      del: (key) => batch.del(key),
      close: () => batch.close(),
      write: (options) => this.#withoutReads(() => batch.write(options)),
    };
  }

  #withoutReads(write: () => Promise<void>): Promise<void> {
    assert(
      this.#reads === 0,
      "LevelDB must not be written while an iterator is open or a hold is being taken",
    );
    this.#writes += 1;
    return write().finally(() => {
      this.#writes -= 1;
    });
  }

  firstRecords(range: KeyRange, count: number): Promise<[string, Uint8Array][]> {
    return this.#withoutWrites(() => this.#level.iterator({ ...range, limit: count }).all());
  }

  hold(): Promise<HeldRecords> {
    const currentTables = async () => tablesOf(await this.#manifest.liveFiles(), this.#directory);
    return this.#withoutWrites(async () => {
      const logs = await this.#flushOrReadLogs();
      // Merges continue, but without writes every version of the database has the same records.
      const { tables, release } = await this.#holds.hold(currentTables);
      return recordsInFiles({ tables, logs }, release);
    });
  }

  /**
   * A table is cheaper to read than a log. But if LevelDB fails to write one, it refuses all later
   * writes, which ends the member.
   * @returns the logs that were not moved into tables
   */
  async #flushOrReadLogs(): Promise<readonly Uint8Array[]> {
    const space = await diskSpaceOf(this.#directory).catch(() => null);
    if (space === null || space.availableBytes < FLUSH_ROOM_BYTES) {
      return readLogs(this.#directory, this.#manifest);
    }
    await this.#flusher.flush();
    return [];
  }

  async #withoutWrites<T>(read: () => Promise<T>): Promise<T> {
    assert(this.#writes === 0, "an iterator or a hold must not begin while LevelDB is written");
    this.#reads += 1;
    try {
      return await read();
    } finally {
      this.#reads -= 1;
    }
  }

  /** LevelDB may remove a file meanwhile, and a received snapshot the whole directory. */
  async filesBytes(): Promise<number> {
    const sizes = new Map(this.#holds.sizesBytes());
    const names = await readdir(this.#directory).catch((): string[] => []);
    const paths = names
      .filter((name) => !isHeldTable(name))
      .map((name) => `${this.#directory}/${name}`);
    await Promise.allSettled(
      paths.map(async (path) => sizes.set(path, usedBytesOf(await stat(path)))),
    );
    return [...sizes.values()].reduce((sum, bytes) => sum + bytes, 0);
  }

  trimDiagnostics(): Promise<void> {
    return trimDiagnostics(`${this.#directory}/LOG`).catch(() => {});
  }

  compactRange(from: string, to: string): Promise<void> {
    return this.#level.compactRange(from, to);
  }

  approximateSize(from: string, to: string): Promise<number> {
    return this.#level.approximateSize(from, to);
  }

  async close(): Promise<void> {
    await this.#level.close();
    await this.#holds.removeLinks();
  }
}

/** LevelDB rotates this file only when it is opened. It keeps writing at its old offset, which leaves a hole that takes no space. */
async function trimDiagnostics(path: string): Promise<void> {
  if (usedBytesOf(await stat(path)) > DIAGNOSTICS_BYTES_MAX) await truncate(path);
}

/** Without holes. */
const usedBytesOf = ({ size, blocks }: Stats): number => Math.min(size, 512 * blocks);

/** Operations on whole databases. LevelDB bypasses `Disk`, so tests substitute this interface instead. */
export interface DatabaseHost {
  /** Opens or creates a database. */
  open(path: string): Promise<LevelDatabase>;
  /** Verifies a closed database. @returns the location of the first damage, or null */
  findDamage(path: string): Promise<LevelDamage | null>;
  /** Prepares a closed database for opening. See {@link prepareFiles}. */
  prepare(path: string): Promise<number>;
  remove(path: string): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  /** Rejects unless this user, and no other, can create databases in the directory. */
  checkAccess(directory: string): Promise<void>;
}

/** Whether LevelDB reported damaged files, as opposed to a system error (permissions, space, a lock). */
export function isCorruption(error: unknown): boolean {
  const cause = isError(error) ? error.cause : undefined;
  const isMissing = /No such file|does not match|missing files/.test(textOf(cause));
  return errorCode(cause) === "LEVEL_CORRUPTION" || isMissing;
}

export const levelDatabases: DatabaseHost = {
  open: openLevel,
  findDamage: (path) => findLevelDamage(nodeDisk, path),
  prepare: (path) => prepareFiles(nodeDisk, path),
  remove: (path) => rm(path, { recursive: true }),
  rename,
  checkAccess: checkDirectoryAccess,
};
