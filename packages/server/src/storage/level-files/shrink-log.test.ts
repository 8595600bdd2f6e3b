// @module-tag storage
// @module-tag needs/node
// @module-tag slow

import { readdir, readFile, stat, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Level } from "level";
import { expect, test } from "vitest";
import { collectGarbage } from "../disk/collect-garbage.ts";
import type { Disk } from "../disk/disk.ts";
import { nodeDisk } from "../disk/node-disk.ts";
import { levelDatabases } from "../state/level-database.ts";
import { temporaryDirectory } from "../testing/directory-run.ts";
import { BLOCK_BYTES, encodeLog, readLogInPlace } from "./formats.ts";
import { prepareFiles } from "./prepare-files.ts";
import { BATCH_BYTES_MAX, SAVED_BYTES_MIN } from "./shrink-log.ts";

const VALUE_BYTES = 100_000;
const VERSIONS = Math.ceil(SAVED_BYTES_MIN / VALUE_BYTES) + 10;
const FIRST = ".".repeat(BLOCK_BYTES);
const OPTIONS = { writeBufferSize: 64 << 20 };
const valueAt = (at: number): string => `${at}`.padEnd(VALUE_BYTES, ".");

/** A log with small batches, and then one that writes these keys many times. */
async function databaseWith(keyAt: (version: number) => string, versions = VERSIONS) {
  const path = await temporaryDirectory();
  const level = new Level(path, OPTIONS);
  await level.put("first", FIRST);
  await level.put("gone", "old");
  const batch = level.batch();
  for (let at = 0; at < versions; at += 1) batch.put(keyAt(at), valueAt(at)).put("small", `${at}`);
  await batch.put("gone", valueAt(0)).put("gone", valueAt(1)).del("gone").write();
  await level.close();
  const log = join(path, (await readdir(path)).find((name) => name.endsWith(".log"))!);
  const sizeOfLog = async (): Promise<number> => (await stat(log)).size;
  const prepare = async (): Promise<number> => {
    await levelDatabases.prepare(path);
    expect(await levelDatabases.findDamage(path)).toBeNull();
    return sizeOfLog();
  };
  const read = async (): Promise<Record<string, string>> => {
    await level.open();
    const records = Object.fromEntries(await level.iterator().all());
    await level.close();
    return records;
  };
  return { path, log, sizeOfLog, prepare, read };
}

test("a batch that stores two records many times is shrunk to their last versions", async () => {
  const { prepare, read } = await databaseWith((at) => `role${at % 2}`);
  expect(await prepare()).toBeLessThan(2_000_000);
  const [last, previous] = [VERSIONS - 1, VERSIONS - 2];
  expect(await read()).toEqual({
    first: FIRST,
    [`role${last % 2}`]: valueAt(last),
    [`role${previous % 2}`]: valueAt(previous),
    small: `${last}`,
  });
});

test("a large batch that was not written completely is removed", async () => {
  const { log, sizeOfLog, prepare, read } = await databaseWith((at) => `key${at}`);
  await truncate(log, (await sizeOfLog()) - 1_000);
  expect(await prepare()).toBeLessThan(2_000_000);
  expect(await read()).toEqual({ first: FIRST, gone: "old" });
});

test.each([0, 1, 6, 7, 8])("a record can follow one that leaves %d bytes of its block", (left) => {
  const records = [Buffer.alloc(BLOCK_BYTES - 7 - left, "a"), Buffer.alloc(70_000, "bcd")];
  const read = readLogInPlace(encodeLog(records));
  expect([read.damage, read.records.map(String)]).toEqual([null, records.map(String)]);
});

test("a large batch of different records stays as it is", async () => {
  const { sizeOfLog, prepare } = await databaseWith((at) => `key${at}`);
  const before = await sizeOfLog();
  expect(await prepare()).toBe(before);
});

test("a batch that is too large to replay is divided, and checked in windows", async () => {
  const count = Math.ceil(BATCH_BYTES_MAX / VALUE_BYTES);
  const { path, log, prepare, read } = await databaseWith((at) => `key${at}`, count);
  await prepare();
  const sizes = readLogInPlace(await readFile(log)).records.map(({ length }) => length);
  expect(Math.max(...sizes)).toBeLessThan(BATCH_BYTES_MAX / 4);

  const bytes = await readFile(log);
  for (const offset of [100 * BLOCK_BYTES, 600 * BLOCK_BYTES]) {
    await writeFile(log, Buffer.from(bytes).fill("damage", offset + 100, offset + 106));
    expect(await levelDatabases.findDamage(path)).toMatchObject({ offset });
  }
  await writeFile(log, bytes);
  const keys = Array.from({ length: count }, (_, at) => [`key${at}`, valueAt(at)]);
  const others = { first: FIRST, small: `${count - 1}` };
  expect(await read()).toEqual({ ...Object.fromEntries(keys), ...others });
});

test("if the disk has no room for the new log, the old one stays, and nothing else", async () => {
  const { path, sizeOfLog, read } = await databaseWith(() => "role");
  const before = [await sizeOfLog(), await readdir(path)];
  const open: Disk["open"] = async (name, options) => {
    const full = Object.assign(new Error("no space left on device"), { code: "ENOSPC" });
    const writeDurably = () => Promise.reject(full);
    return Object.assign(await nodeDisk.open(name, options), { writeDurably });
  };
  await prepareFiles({ ...nodeDisk, open }, path);
  expect([await sizeOfLog(), await readdir(path)]).toEqual(before);
  expect((await read()).role).toBe(valueAt(VERSIONS - 1));
});

test("a new log that a crash left unfinished is removed, even if its old log is gone", async () => {
  const { path, log, prepare, read } = await databaseWith(() => "role");
  const names = await readdir(path);
  for (const name of [log, join(path, "000001.log")]) await writeFile(`${name}.tmp`, FIRST);
  expect(await prepare()).toBeLessThan(2_000_000);
  expect(await readdir(path)).toEqual(names);
  expect((await read()).role).toBe(valueAt(VERSIONS - 1));
});

test("no copy of a large log is in memory when LevelDB replays it", async () => {
  const { path } = await databaseWith((at) => `key${at}`);
  await collectGarbage();
  const before = process.memoryUsage().arrayBuffers;
  await levelDatabases.findDamage(path);
  await levelDatabases.prepare(path);
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(SAVED_BYTES_MIN);
});
