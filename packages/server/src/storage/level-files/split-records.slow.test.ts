// @module-tag storage
// @module-tag needs/cpu

import { appendFile, cp, readdir, truncate } from "node:fs/promises";
import { join } from "node:path";
import { Level } from "level";
import { expect, test } from "vitest";
import { nodeDisk } from "../disk/node-disk.ts";
import { type LevelDatabase, levelDatabases, openLevel } from "../state/level-database.ts";
import { temporaryDirectory } from "../testing/directory-run.ts";
import { currentManifest, findLiveFiles } from "./find-damage.ts";
import { encodeLog, KEY_TRAILER_BYTES } from "./formats.ts";
import { tablesOf } from "./read-tables.ts";
import type { TableOnDisk } from "./table-file.ts";
import { visitVersions } from "./table-merge.ts";

const KEYS = Array.from({ length: 2_500 }, (_, at) => `k\xe9${`${at}`.padStart(5, "0")}`);
/** A block is full after this value and any other record, so that tables end between two versions. */
const OLD = Buffer.alloc(990, "o");
/** Longer than a block of LevelDB's log. */
const NEW = Buffer.alloc(40_000, "n");
const SIZES = { writeBufferSize: 8 << 20, blockSize: 1024, maxFileSize: 1 << 20 };

type Change = "deleted" | "overwritten";

const keysOf = (change: Change): readonly string[] =>
  change === "deleted" ? KEYS : KEYS.slice(0, 80);

/** A database in which all keys but the first were changed, and merged while a snapshot was open, as releases up to 0.7.0 did. */
async function splitDatabase(change: Change): Promise<string> {
  const path = await temporaryDirectory();
  const options = { ...SIZES, compression: false, valueEncoding: "buffer" };
  const level = new Level<string, Buffer>(path, options);
  const merge = () => (level as unknown as LevelDatabase).compactRange("", "z");
  await level.batch(keysOf(change).map((key) => ({ type: "put", key, value: OLD })));
  await merge();
  const snapshot = level.snapshot();
  await level.batch(
    keysOf(change)
      .slice(1)
      .map((key) =>
        change === "deleted" ? { type: "del", key } : { type: "put", key, value: NEW },
      ),
  );
  await merge();
  await snapshot.close();
  await level.close();
  return path;
}

/** The first table that ends with the newer version of a key, and that key. */
async function firstSplit(path: string): Promise<{ table: TableOnDisk; key: string }> {
  const { live } = await findLiveFiles(nodeDisk, path, await readdir(path));
  const tables = tablesOf(live!, path);
  const table = tables.find((a) =>
    tables.some((b) => a !== b && Buffer.compare(a.lastKey, b.firstKey) === 0),
  )!;
  return { table, key: Buffer.from(table.lastKey).toString() };
}

/** Moves a table to the next level, as LevelDB does when its level is full. */
async function moveDown(path: string, table: TableOnDisk): Promise<void> {
  const keys: Buffer[] = [];
  const visiting = visitVersions([table], Buffer.of(0xff), ({ key, keyLength }) => {
    keys.push(Buffer.from([keyLength + KEY_TRAILER_BYTES, ...key.subarray(0, keyLength + 8)]));
  });
  for await (const _ of visiting);
  const { level, sizeBytes } = table;
  const number = Number(/(\d+)\.ldb$/.exec(table.path)![1]);
  const size = [sizeBytes | 0x80, (sizeBytes >>> 7) | 0x80, sizeBytes >>> 14];
  const edit = Buffer.of(
    6,
    level,
    number,
    7,
    level + 1,
    number,
    ...size,
    ...keys[0]!,
    ...keys.at(-1)!,
  );
  await appendFile(join(path, (await currentManifest(nodeDisk, path))!), encodeLog([edit]));
}

async function write(path: string, key: string, value: Buffer): Promise<void> {
  const level = await openLevel(path, SIZES);
  const batch = level.batch();
  batch.put(key, value);
  await batch.write({ sync: true });
  await level.close();
}

/** What LevelDB reads for a key at first, after it has merged the first table, and after it has merged everything. */
async function readsOf(path: string, key: string): Promise<(number | undefined)[]> {
  await write(path, KEYS[0]!, NEW);
  const level = await openLevel(path, SIZES);
  const lengths = [level.getSync(key)?.length];
  for (const end of [KEYS[0]!, "z"]) {
    await level.compactRange("", end);
    lengths.push(level.getSync(key)?.length);
  }
  await level.close();
  return lengths;
}

test.each<{ change: Change; isMoved: boolean }>([
  { change: "deleted", isMoved: false },
  { change: "deleted", isMoved: true },
  { change: "overwritten", isMoved: true },
])(
  "a record that was $change does not come back after its versions were split (newer one moved down: $isMoved)",
  async ({ change, isMoved }) => {
    const path = await splitDatabase(change);
    const { table, key } = await firstSplit(path);
    if (isMoved) await moveDown(path, table);
    const control = await temporaryDirectory();
    await cp(path, control, { recursive: true });
    expect(await readsOf(control, key)).toContain(OLD.length);

    expect(await levelDatabases.prepare(path)).toBeGreaterThan(0);
    expect(await levelDatabases.findDamage(path)).toBeNull();
    // The process may end before LevelDB is opened.
    expect(await levelDatabases.prepare(path)).toBe(0);
    const expected = change === "deleted" ? undefined : NEW.length;
    expect(await readsOf(path, key)).toEqual([expected, expected, expected]);
    expect(await levelDatabases.prepare(path)).toBe(0);
  },
);

test.each([{ place: "log" }, { place: "level 0" }])(
  "a later write to a split record is kept, when it is in $place",
  async ({ place }) => {
    const path = await splitDatabase("deleted");
    const { key } = await firstSplit(path);
    await write(path, key, Buffer.of(1));
    if (place === "level 0") await write(path, "other", Buffer.of(1));
    await levelDatabases.prepare(path);
    expect(await readsOf(path, key)).toEqual([1, 1, 1]);
  },
);

test("records are rewritten again if a crash has torn their log", async () => {
  const path = await splitDatabase("deleted");
  const { key } = await firstSplit(path);
  const count = await levelDatabases.prepare(path);
  const log = (await readdir(path)).filter((name) => name.endsWith(".log")).sort();
  await truncate(join(path, log.at(-1)!), 15);
  expect(await levelDatabases.findDamage(path)).toBeNull();
  expect(await levelDatabases.prepare(path)).toBe(count);
  expect(await readsOf(path, key)).toEqual([undefined, undefined, undefined]);
});
