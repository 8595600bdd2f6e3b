// @module-tag storage
// @module-tag needs/cpu

import fs, { readdirSync } from "node:fs";
import { mkdir, readdir, readlink, realpath, rm, stat, truncate } from "node:fs/promises";
import { join } from "node:path";
import { nextBelow, nextChance, type Prng, seededPrng } from "@conclave/base";
import { printReplayOnFailure, testSeeds } from "@conclave/base/testing";
import { Level } from "level";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { systemError } from "../disk/memory-disk.ts";
import type { HeldRecords } from "../state/held-records.ts";
import { type LevelDatabase, openLevel } from "../state/level-database.ts";
import { RESERVED_KEYS } from "../state/state-store.ts";
import { temporaryDirectory } from "../testing/directory-run.ts";
import { fileName } from "./find-damage.ts";
import { isHeldTable } from "./table-holds.ts";

type Records = readonly (readonly [key: string, value: string])[];

async function recordsOf(held: HeldRecords): Promise<Records> {
  const records: [string, string][] = [];
  const visiting = held.visit("", RESERVED_KEYS, (key, keyLength, source, start, end) => {
    records.push([textOf(key.subarray(0, keyLength)), textOf(source.subarray(start, end))]);
  });
  for await (const _ of visiting);
  return records;
}

async function readPastLevel(level: LevelDatabase): Promise<Records> {
  const held = await level.hold();
  return recordsOf(held).finally(held.release);
}

async function readByLevel(level: LevelDatabase): Promise<Records> {
  const records = await level.firstRecords({ gte: "", lt: RESERVED_KEYS }, 1_000_000);
  return records.map(([key, value]) => [key, textOf(value)]);
}

function textOf(value: Uint8Array): string {
  return Buffer.from(value).toString("latin1");
}

/** A few keys with arbitrary bytes, some of them prefixes of others. Most are overwritten and deleted. */
function drawKey(prng: Prng): string {
  const bytes = Array.from({ length: nextBelow(prng, 4) }, () => nextBelow(prng, 16) * 17);
  return `k${String.fromCharCode(...bytes)}`;
}

/** Usually short; sometimes several blocks long, and rarely longer than a read window. */
function drawValue(prng: Prng): Buffer {
  const size = nextChance(prng, 0.01)
    ? 300_000
    : nextBelow(prng, nextChance(prng, 0.1) ? 9000 : 90);
  return Buffer.alloc(size, `${prng.nextUint32()} `);
}

async function writeSome(level: LevelDatabase, prng: Prng): Promise<void> {
  for (let writes = nextBelow(prng, 5); writes >= 0; writes -= 1) {
    const batch = level.batch();
    for (let count = nextBelow(prng, 80); count >= 0; count -= 1) {
      if (nextChance(prng, 0.3)) batch.del(drawKey(prng));
      else batch.put(drawKey(prng), drawValue(prng));
    }
    batch.put(`${RESERVED_KEYS}mark`, Buffer.from("m"));
    await batch.write({ sync: false });
  }
}

async function usedDatabase(path: string, prng: Prng, sessions: number): Promise<void> {
  for (let session = 1; session <= sessions; session += 1) {
    const level = await openLevel(path);
    await writeSome(level, prng);
    if (nextChance(prng, 0.2)) await level.compactRange(drawKey(prng), drawKey(prng));
    await level.close();
  }
}

function tablesIn(path: string): readonly string[] {
  return readdirSync(path).filter((name) => name.endsWith(".ldb"));
}

/** The files in a directory that this process has open. Only Linux lists them. */
async function openFilesIn(path: string): Promise<readonly string[]> {
  if (process.platform !== "linux") return [];
  const descriptors = await readdir("/proc/self/fd");
  const links = descriptors.map((each) => readlink(`/proc/self/fd/${each}`).catch(() => ""));
  const directory = await realpath(path);
  return (await Promise.all(links)).filter((file) => file.startsWith(directory));
}

/** @returns a function that restores the real readings */
function reportFreeBytes(bytes: number): () => void {
  const facts = { ...fs.statfsSync("."), type: 0, bsize: 1, frsize: 1, bavail: bytes };
  const statfs = vi.spyOn(fs.promises, "statfs").mockResolvedValue(facts);
  return () => statfs.mockRestore();
}

beforeEach(() => reportFreeBytes(2 ** 40));

test.each(testSeeds(1, 6))(
  "reading the tables matches LevelDB after any overwrites, deletions and compactions (seed %i)",
  async (seed) => {
    printReplayOnFailure(seed);
    const prng = seededPrng(seed);
    const path = await temporaryDirectory();
    let tablesMost = 0;
    for (let round = 0; round < 5; round += 1) {
      await usedDatabase(path, prng, 1 + nextBelow(prng, 4));
      const level = await openLevel(path);
      tablesMost = Math.max(tablesMost, tablesIn(path).length);
      expect(await readPastLevel(level)).toEqual(await readByLevel(level));
      await level.close();
    }
    expect(tablesMost).toBeGreaterThan(1);
  },
  60_000,
);

test("an empty database has no records", async () => {
  const level = await openLevel(await temporaryDirectory());
  expect(await readPastLevel(level)).toEqual([]);
  await level.close();
});

describe.each([
  { by: "links", linkError: null },
  { by: "descriptors, without support for links", linkError: "EPERM" },
  { by: "descriptors, on a full volume", linkError: "ENOSPC" },
])("tables that are held by $by", ({ linkError }) => {
  beforeEach(() => {
    if (linkError === null) return;
    const link = vi.spyOn(fs.promises, "link").mockRejectedValue(systemError(linkError, "link"));
    return () => link.mockRestore();
  });

  test("stay readable after a merge has deleted them, and leave nothing behind", async () => {
    const path = await temporaryDirectory();
    const prng = seededPrng(3);
    await usedDatabase(path, prng, 3);
    const level = await openLevel(path);
    await writeSome(level, prng);
    const expected = await readByLevel(level);
    const held = await level.hold();
    const before = tablesIn(path);
    await writeSome(level, prng);
    await level.compactRange("", RESERVED_KEYS);
    expect(tablesIn(path).filter((name) => before.includes(name))).toEqual([]);
    expect(await recordsOf(held)).toEqual(expected);
    const heldBytes = held.files!.tables.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    // LevelDB may still append to its diagnostic log.
    await rm(join(path, "LOG"));
    const filesBytes = await level.filesBytes!();
    await held.release();
    expect(filesBytes - (await level.filesBytes!())).toBe(heldBytes);
    expect(readdirSync(path).filter(isHeldTable)).toEqual([]);
    await level.close();
    expect(await openFilesIn(path)).toEqual([]);
  });
});

test.skipIf(process.platform !== "linux")(
  "links take no descriptors, and end with the database",
  async () => {
    const path = await temporaryDirectory();
    await usedDatabase(path, seededPrng(3), 3);
    const level = await openLevel(path);
    const held = await level.hold();
    expect((await openFilesIn(path)).filter((file) => file.includes(".ldb"))).toEqual([]);
    expect(readdirSync(path).filter(isHeldTable)).toHaveLength(held.files!.tables.length);
    await level.close();
    expect(readdirSync(path).filter(isHeldTable)).toEqual([]);
    await held.release();
  },
);

test("a write while an iterator is open or a hold is being taken violates an assertion", async () => {
  const level = await openLevel(await temporaryDirectory());
  const reads = [() => readByLevel(level), () => level.hold().then((held) => held.release())];
  for (const read of reads) {
    const batch = level.batch();
    batch.put("key", Buffer.of(1));
    const reading = read();
    expect(() => batch.write({ sync: false })).toThrow("must not be written");
    await reading;
    const writing = batch.write({ sync: false });
    await expect(read()).rejects.toThrow("must not begin");
    await writing;
  }
  await level.close();
});

test("a hold fails if LevelDB cannot move its log into a table", async () => {
  const path = await temporaryDirectory();
  const level = await openLevel(path);
  await writeSome(level, seededPrng(1));
  for (let number = 4; number < 10; number += 1) await mkdir(join(path, fileName(number, "ldb")));
  await expect(level.hold()).rejects.toThrow("cannot write a table");
  await level.close();
});

describe("on a full volume", () => {
  beforeEach(() => reportFreeBytes(0));

  test.each(testSeeds(1, 3))(
    "a hold matches LevelDB, also while that moves its logs into tables (seed %i)",
    async (seed) => {
      printReplayOnFailure(seed);
      const prng = seededPrng(seed);
      const sizes = { writeBufferSize: 64 * 1024, blockSize: 1024, maxFileSize: 1024 * 1024 };
      const level = await openLevel(await temporaryDirectory(), sizes);
      for (let round = 0; round < 20; round += 1) {
        await writeSome(level, prng);
        const merging = nextChance(prng, 0.3) ? level.compactRange("", RESERVED_KEYS) : null;
        const held = await level.hold();
        const expected = await readByLevel(level);
        await merging;
        await writeSome(level, prng);
        expect(await recordsOf(held).finally(held.release)).toEqual(expected);
      }
      await level.close();
    },
    60_000,
  );

  test("a hold writes no table", async () => {
    const path = await temporaryDirectory();
    const level = await openLevel(path);
    await writeSome(level, seededPrng(1));
    expect(await readPastLevel(level)).toEqual(await readByLevel(level));
    expect(tablesIn(path)).toEqual([]);
    await level.close();
  });

  test("a truncated or missing log is an error", async () => {
    const path = await temporaryDirectory();
    const level = await openLevel(path);
    await writeSome(level, seededPrng(1));
    const log = join(path, readdirSync(path).find((name) => name.endsWith(".log"))!);
    await truncate(log, (await stat(log)).size - 1);
    await expect(readPastLevel(level)).rejects.toThrow("log is damaged");
    await rm(log);
    await expect(readPastLevel(level)).rejects.toThrow("ENOENT");
    await level.close();
  });
});

test("a missing table is an error, and does not read as empty", async () => {
  const path = await temporaryDirectory();
  await usedDatabase(path, seededPrng(4), 3);
  const level = await openLevel(path);
  await rm(join(path, tablesIn(path)[0] ?? ""));
  await expect(readPastLevel(level)).rejects.toThrow("ENOENT");
  expect(readdirSync(path).filter(isHeldTable)).toEqual([]);
  await level.close();
});

test("compressed tables are refused, and closed", async () => {
  const path = await temporaryDirectory();
  for (const key of ["a", "b"]) {
    const packed = new Level<string, string>(path, { compression: true });
    await packed.put(key, "value ".repeat(1000));
    await packed.close();
  }
  const level = await openLevel(path);
  await expect(readPastLevel(level)).rejects.toThrow("compressed block");
  await level.close();
  expect(await openFilesIn(path)).toEqual([]);
});

test("a visitor's error is passed on unchanged, and leaves no file open", async () => {
  const path = await temporaryDirectory();
  await usedDatabase(path, seededPrng(5), 3);
  const level = await openLevel(path);
  const held = await level.hold();
  const visiting = held.visit("", RESERVED_KEYS, () => {
    throw new Error("not mine");
  });
  const reading = async (): Promise<void> => {
    for await (const _ of visiting);
  };
  await expect(reading()).rejects.toThrow("not mine");
  await held.release();
  await level.close();
  expect(await openFilesIn(path)).toEqual([]);
});
