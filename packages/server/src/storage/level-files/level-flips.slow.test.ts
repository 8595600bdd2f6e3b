// @module-tag storage
// @module-tag needs/cores

import { cp, readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type ByteString, nextBelow, seededPrng, systemClock } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { expect, test } from "vitest";
import { DiskImage } from "../disk/disk-image.ts";
import { MemoryDisk } from "../disk/memory-disk.ts";
import { nodeDisk } from "../disk/node-disk.ts";
import { LevelStore } from "../state/level-store.ts";
import { printCounts, temporaryDirectory } from "../testing/directory-run.ts";
import { findLevelDamage } from "./find-damage.ts";

/** Flips; CONCLAVE_FLIPS raises it. */
const FLIPS = Number(process.env.CONCLAVE_FLIPS) || 3000;
const DIRECTORY = "/state";
const SESSIONS = 7;
const ENTRIES_PER_SESSION = 60;
const MAGIC_BYTES = 8;
/** The unit in which a power failure loses data. */
const PAGE_BYTES = 4096;
/** LevelDB's info log and lock file, whose contents are never read. */
const WITHOUT_CONTENT = ["LOG", "LOG.old", "LOCK"];

const textAt = (index: number): Buffer => Buffer.from(`${index}.`.repeat(1 + (index % 50)));

function open(path: string): Promise<LevelStore> {
  const onFatal = (error: Error): never => {
    throw error;
  };
  return LevelStore.open(path, { clock: systemClock(), onFatal });
}

/** A database with tables on two levels, and a log of several writes. */
async function usedDatabase(): Promise<string> {
  const path = join(await temporaryDirectory(), "state-1");
  for (let session = 1; session <= SESSIONS; session += 1) {
    const store = await open(path);
    const from = store.appliedIndex;
    for (let index = from + 1; index <= from + ENTRIES_PER_SESSION; index += 1) {
      store.put(`entry ${index}` as ByteString, textAt(index));
      if (index % 3 === 0) store.delete(`entry ${index - 2}` as ByteString);
      store.seal(index);
      if (index % 10 === 0) await store.sync();
    }
    if (session === 5) await store.compactRange("", "z");
    await store.close();
  }
  return path;
}

/**
 * Whether this is the continuation bit of the last varint in a table's footer. Only zeros and the
 * magic number follow, so setting it does not change the value.
 */
function isSpareBit(table: Buffer, offset: number, bit: number): boolean {
  const beforeMagic = table.subarray(0, -MAGIC_BYTES);
  return bit === 7 && offset === beforeMagic.findLastIndex((byte) => byte !== 0);
}

/** Checks that the state matches its applied index. @returns that index */
async function checkIsOfOneIndex(path: string, where: string): Promise<number> {
  const store = await open(path);
  const applied = store.appliedIndex;
  for (let index = 1; index <= applied; index += 1) {
    const isDeleted = (index + 2) % 3 === 0 && index + 2 <= applied;
    const value = store.get(`entry ${index}` as ByteString);
    if (isDeleted ? value === undefined : value !== undefined && textAt(index).equals(value))
      continue;
    expect.fail(`${where}: the state at ${applied} is wrong about entry ${index}`);
  }
  expect(store.get(`entry ${applied + 1}` as ByteString), where).toBeUndefined();
  await store.close();
  return applied;
}

test(`every bit flip that changes a database is detected before opening, or truncates it to an earlier write (${FLIPS} flips)`, async () => {
  const prng = seededPrng(testSeed(3));
  const path = await usedDatabase();
  const image = new DiskImage({ tracksDurability: false });
  const disk = new MemoryDisk({ image });
  await disk.makeDirectory(DIRECTORY);
  const files: { readonly name: string; readonly bytes: Buffer }[] = [];
  for (const name of await readdir(path)) {
    const bytes = await readFile(join(path, name));
    const file = await disk.open(`${DIRECTORY}/${name}`, { create: true });
    await file.write(0, [bytes]);
    if (bytes.length > 0 && !WITHOUT_CONTENT.includes(name)) files.push({ name, bytes });
  }
  expect(await findLevelDamage(disk, DIRECTORY)).toBeNull();
  expect(files.filter(({ name }) => name.endsWith(".ldb")).length).toBeGreaterThan(1);
  const found = new Map<string, number>();
  let torn = 0;
  for (let nth = 0; nth < FLIPS; nth += 1) {
    const { name, bytes } = files[nth % files.length]!;
    const [offset, bit] = [nextBelow(prng, bytes.length), nextBelow(prng, 8)];
    const where = `${name}, offset ${offset}, bit ${bit}`;
    const file = image.fileAt(`${DIRECTORY}/${name}`)!;
    const flipped = Uint8Array.of(bytes[offset]! ^ (1 << bit));
    image.apply({ type: "write", file, offset, bytes: flipped });
    const damage = await findLevelDamage(disk, DIRECTORY);
    image.apply({ type: "write", file, offset, bytes: bytes.subarray(offset, offset + 1) });
    if (damage !== null) {
      expect(damage.file, where).toBe(name);
      const kind = name.replace(/\d+/, "");
      found.set(kind, (found.get(kind) ?? 0) + 1);
      continue;
    }
    const copy = join(await temporaryDirectory(), "state-1");
    await cp(path, copy, { recursive: true });
    const changed = Buffer.from(bytes);
    changed[offset] = flipped[0]!;
    await writeFile(join(copy, name), changed);
    const applied = await checkIsOfOneIndex(copy, where);
    if (name.endsWith(".ldb") && isSpareBit(bytes, offset, bit)) {
      expect(applied, where).toBe(SESSIONS * ENTRIES_PER_SESSION);
      continue;
    }
    // Only damage to the last write is indistinguishable from a torn write.
    expect(name, where).toMatch(/\.log$/);
    torn += 1;
  }
  for (const kind of [".ldb", ".log", "MANIFEST-", "CURRENT"]) {
    expect(found.get(kind) ?? 0, kind).toBeGreaterThan(FLIPS / 20);
  }
  expect(await findLevelDamage(disk, DIRECTORY)).toBeNull();
  const detected = [...found.values()].reduce((sum, count) => sum + count, 0);
  printCounts("flips", "LevelDB's files", { detected, "as a write cut short": torn });
}, 120_000);

test("a missing page means a torn write in the last write, and damage in an earlier one", async () => {
  const path = join(await temporaryDirectory(), "state-1");
  const store = await open(path);
  const ends: number[] = [];
  for (const index of [1, 2]) {
    store.put(`entry ${index}` as ByteString, Buffer.alloc(100_000, index));
    store.seal(index);
    await store.sync();
    ends.push((await readFile(join(path, "000003.log"))).length);
  }
  const whole = join(await temporaryDirectory(), "state-1");
  await cp(path, whole, { recursive: true });
  await store.close();
  const [endOfFirst = 0, endOfLast = 0] = ends;
  for (let from = 0, to = 0; from < endOfLast; from = to) {
    to = Math.min(from - (from % PAGE_BYTES) + PAGE_BYTES, endOfLast);
    if (from < endOfFirst) to = Math.min(to, endOfFirst);
    const where = `bytes ${from} to ${to} are missing`;
    const copy = join(await temporaryDirectory(), "state-1");
    await cp(whole, copy, { recursive: true });
    const log = await readFile(join(whole, "000003.log"));
    await writeFile(join(copy, "000003.log"), log.fill(0, from, to));
    const damage = await findLevelDamage(nodeDisk, copy);
    if (from < endOfFirst) {
      expect(damage, where).not.toBeNull();
      continue;
    }
    expect(damage, where).toBeNull();
    const left = await open(copy);
    expect([left.appliedIndex, left.get("entry 1" as ByteString)?.length], where).toEqual([
      1, 100_000,
    ]);
    await left.close();
  }
});

test("a missing, truncated or outdated table or MANIFEST is detected", async () => {
  const path = await usedDatabase();
  const disk = new MemoryDisk();
  await disk.makeDirectory(DIRECTORY);
  for (const name of await readdir(path)) {
    const file = await disk.open(`${DIRECTORY}/${name}`, { create: true });
    await file.write(0, [await readFile(join(path, name))]);
  }
  const table = (await disk.list(DIRECTORY)).find((name) => name.endsWith(".ldb"))!;
  const file = await disk.open(`${DIRECTORY}/${table}`, { create: false });
  const size = await file.size();
  await file.truncate(size - 1);
  expect(await findLevelDamage(disk, DIRECTORY)).toEqual({ file: table, offset: size - 1 });
  await disk.remove(`${DIRECTORY}/${table}`);
  expect(await findLevelDamage(disk, DIRECTORY)).toEqual({ file: table, offset: 0 });
  await disk.remove(`${DIRECTORY}/CURRENT`);
  expect(await findLevelDamage(disk, DIRECTORY)).toEqual({ file: "CURRENT", offset: 0 });
});
