/**
 * Releases up to 0.7.0 wrote to LevelDB while a snapshot was open. A merge then keeps several versions of a record, and may split them
 * between adjacent tables of one level. LevelDB 1.20 can later move the newer version down without the older one, which then takes its place
 * (google/leveldb#320). For a deleted record, the loss is permanent once the deletion has reached the last level.
 */
import type { Disk } from "../disk/disk.ts";
import { fileName, numberOf, readWhole } from "./find-damage.ts";
import { encodeLog, type LiveFiles, readLogRecords } from "./formats.ts";
import { tablesOf } from "./read-tables.ts";
import type { TableOnDisk } from "./table-file.ts";
import { visitVersions } from "./table-merge.ts";
import { type BatchChange, decodeBatch, encodeBatch, type WriteBatch } from "./write-batch.ts";

/** Sorts after all keys, because they are UTF-8. */
const END_OF_KEYS = Buffer.of(0xff);

/**
 * Writes the newest version of each split record again. That copy enters above all older versions, and is merged with each of them on its
 * way down. LevelDB may start a merge as soon as it is opened, so the copies go into a new log, which it replays first.
 *
 * Requires: the database is closed, and its files are undamaged.
 * @returns the number of records that were written
 */
export async function rewriteSplitRecords(
  disk: Disk,
  directory: string,
  live: LiveFiles,
): Promise<number> {
  const tables = tablesOf(live, directory);
  const keys = await findSplitKeys(tables);
  if (keys.length === 0) return 0;
  const logs = (await disk.list(directory)).flatMap((name) => numberOf(name, "log") ?? []);
  const batches = await batchesIn(
    disk,
    directory,
    logs.filter((number) => number >= live.logNumber),
  );
  const logged = new Set(batches.flatMap(({ changes }) => changes.map(nameOf)));
  const newest = await newestBelowLevel0(tables, keys);
  const changes = newest.filter((change) => !logged.has(nameOf(change)));
  if (changes.length === 0) return 0;
  const sequence = batches.reduce(
    (next, batch) => Math.max(next, batch.sequence + batch.changes.length),
    live.lastSequence + 1,
  );
  const name = fileName(Math.max(live.logNumber, ...logs) + 1, "log");
  await writeLog(disk, directory, name, { sequence, changes });
  return changes.length;
}

const nameOf = ({ key }: BatchChange): string => key.toString("latin1");

/**
 * The keys that have an older version in another table, in the level of the newest version or above it. The MANIFEST would reveal only the
 * first kind. Level 0 is not written by merges, so its versions are always the newest. In ascending order.
 */
async function findSplitKeys(tables: readonly TableOnDisk[]): Promise<readonly Buffer[]> {
  const keys: Buffer[] = [];
  /** The table with the newest version of the current key; null once that key has been added. */
  let newest: TableOnDisk | null = null;
  const merged = overlapping(tables.filter(({ level }) => level > 0));
  const visiting = visitVersions(merged, END_OF_KEYS, ({ table, key, keyLength }, isNewest) => {
    if (isNewest) newest = table;
    else if (newest !== null && table !== newest && table.level <= newest.level) {
      keys.push(Buffer.from(key.subarray(0, keyLength)));
      newest = null;
    }
  });
  for await (const _ of visiting);
  return keys;
}

/** The tables whose key range overlaps that of another. */
function overlapping(tables: readonly TableOnDisk[]): readonly TableOnDisk[] {
  const found = new Set<TableOnDisk>();
  /** Of the tables so far, the one that ends last. */
  let furthest: TableOnDisk | null = null;
  for (const table of tables.toSorted((a, b) => Buffer.compare(a.firstKey, b.firstKey))) {
    if (furthest !== null && Buffer.compare(table.firstKey, furthest.lastKey) <= 0) {
      found.add(furthest).add(table);
    }
    if (furthest === null || Buffer.compare(table.lastKey, furthest.lastKey) > 0) furthest = table;
  }
  return [...found];
}

/** The newest version of each key, unless that is in level 0, where it is already safe. Requires: the keys exist, and are ascending. */
async function newestBelowLevel0(
  tables: readonly TableOnDisk[],
  keys: readonly Buffer[],
): Promise<readonly BatchChange[]> {
  const changes: BatchChange[] = [];
  let at = 0;
  const visiting = visitVersions(tables, END_OF_KEYS, (cursor) => {
    const key = keys[at];
    if (key?.compare(cursor.key, 0, cursor.keyLength) !== 0) return;
    at += 1;
    if (cursor.table.level === 0) return;
    const value = Buffer.from(cursor.bytes.subarray(cursor.valueStart, cursor.valueEnd));
    changes.push({ key, value: cursor.isDeletion ? null : value });
  });
  for await (const _ of visiting) if (at === keys.length) break;
  return changes;
}

async function batchesIn(
  disk: Disk,
  directory: string,
  logs: readonly number[],
): Promise<readonly WriteBatch[]> {
  const files = await Promise.all(
    logs.map((number) => readWhole(disk, directory, fileName(number, "log"))),
  );
  return files.flatMap((bytes) => readLogRecords(bytes, "garbled").records.map(decodeBatch));
}

/** If a crash tears this log, LevelDB ignores it, and the next start writes another. */
async function writeLog(
  disk: Disk,
  directory: string,
  name: string,
  batch: WriteBatch,
): Promise<void> {
  const file = await disk.open(`${directory}/${name}`, { create: true });
  try {
    await file.writeDurably(0, encodeLog([encodeBatch(batch)]));
  } finally {
    await file.close();
  }
  await disk.syncDirectory(directory);
}
