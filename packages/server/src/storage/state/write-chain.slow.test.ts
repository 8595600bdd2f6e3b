// @module-tag storage
// @module-tag needs/cpu

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import {
  type ByteString,
  nextBelow,
  nextChance,
  type Prng,
  seededPrng,
  systemClock,
} from "@conclave/base";
import { testSeeds } from "@conclave/base/testing";
import { META } from "@conclave/state-machine";
import { describe, expect, test, vi } from "vitest";
import { StateCorruption } from "../disk/errors.ts";
import { MemoryDisk } from "../disk/memory-disk.ts";
import { temporaryDirectory } from "../testing/directory-run.ts";
import { type DatabaseHost, type LevelBatch, openLevel } from "./level-database.ts";
import { LevelStore, type LevelStoreOptions } from "./level-store.ts";
import { memoryDatabases } from "./memory-database.ts";
import { isMilestone, MILESTONES_MAX } from "./write-chain.ts";

type OpenDatabase = DatabaseHost["open"];

const KIB = 1024;
/** Kinds of {@link Writer.write}. */
const SMALL = 2;
const LARGE = 3;

function openStore(path: string, overrides: Partial<LevelStoreOptions>): Promise<LevelStore> {
  const onFatal = (error: Error): never => {
    throw error;
  };
  return LevelStore.open(path, { clock: systemClock(), onFatal, ...overrides });
}

/** The state machine's key for a revision record. */
function revisionKey(revision: number): string {
  const bytes = Buffer.alloc(13, "k");
  bytes.writeBigUInt64BE(BigInt(revision), 1);
  bytes.writeUInt32BE(0, 9);
  return bytes.toString("latin1");
}

function appliedRecord(index: number): Uint8Array {
  return Buffer.from(`applied ${index}`);
}

/** Makes writes of all sizes, one per entry. */
class Writer {
  readonly #prng: Prng;
  readonly expected = new Map<string, string>();
  #revision = 0;

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  async write(store: LevelStore, index: number, kind = nextBelow(this.#prng, 5)): Promise<void> {
    if (kind === 0) this.#put(store, `c lease ${nextBelow(this.#prng, 9)}`, 20);
    if (kind === 1) this.#put(store, `c lease ${nextBelow(this.#prng, 9)}`, 40 * KIB);
    if (kind === 2) this.#put(store, this.#nextRevision(), 100);
    if (kind >= 3) this.#put(store, this.#nextRevision(), 33 * KIB);
    if (this.#revision > 0 && nextChance(this.#prng, 0.2)) {
      const key = revisionKey(1 + nextBelow(this.#prng, this.#revision));
      store.delete(key as ByteString);
      this.expected.delete(key);
    }
    store.put(META.applied, appliedRecord(index));
    this.expected.set(META.applied, `applied ${index}`);
    store.seal(index);
    await store.sync();
  }

  #nextRevision(): string {
    this.#revision += 1;
    return revisionKey(this.#revision);
  }

  #put(store: LevelStore, key: string, size: number): void {
    const text = String.fromCharCode(97 + nextBelow(this.#prng, 26)).repeat(size);
    store.put(key as ByteString, Buffer.from(text));
    this.expected.set(key, text);
  }
}

async function checkHolds(store: LevelStore, expected: ReadonlyMap<string, string>): Promise<void> {
  const inOrder = [...expected].sort(([a], [b]) => (a < b ? -1 : 1));
  const snapshot = await store.snapshot();
  const found: [string, string][] = [];
  for await (const chunk of snapshot.scan()) {
    for (const [key, value] of chunk) found.push([key, Buffer.from(value).toString()]);
  }
  expect(found).toEqual(inOrder);
  const applied = snapshot.applied ?? undefined;
  expect(applied && Buffer.from(applied).toString()).toBe(expected.get(META.applied));
  expect(store.get(META.applied)).toEqual(applied);
  await snapshot.close();
}

/** The database of `open`, except that the nth write from now is lost. */
function losing(lost: number, open: OpenDatabase): OpenDatabase {
  let write = 0;
  return async (path) => {
    const level = await open(path);
    const batch = level.batch.bind(level);
    level.batch = () => {
      const real = batch();
      const wrapped: LevelBatch = {
        put: (key, value) => real.put(key, value),
        del: (key) => real.del(key),
        close: () => real.close(),
        write: (options) => {
          write += 1;
          return write === lost ? real.close() : real.write(options);
        },
      };
      return wrapped;
    };
    return level;
  };
}

async function emptyMemoryDatabase(): Promise<OpenDatabase> {
  const disk = new MemoryDisk();
  await disk.makeDirectory("/d");
  return memoryDatabases(disk).open;
}

const PATH = "/d/state";

describe.each(testSeeds(1, 20))("writes of all sizes, CONCLAVE_SEED=%i", (seed) => {
  test("survive any number of restarts, and the chain's records stay hidden", async () => {
    const prng = seededPrng(seed);
    const openDatabase = await emptyMemoryDatabase();
    const writer = new Writer(prng);
    let index = 0;
    for (let session = 0; session < 6; session += 1) {
      const store = await openStore(PATH, { openDatabase });
      expect(store.appliedIndex).toBe(index);
      await checkHolds(store, writer.expected);
      for (let left = nextBelow(prng, 12); left > 0; left -= 1) {
        index += 1;
        await writer.write(store, index);
        if (nextChance(prng, 0.2)) await checkHolds(store, writer.expected);
      }
      await store.close();
    }
  });

  test("are detected as missing if any but the last is lost", async () => {
    const prng = seededPrng(seed);
    const openDatabase = await emptyMemoryDatabase();
    const writer = new Writer(prng);
    const before = nextBelow(prng, 8);
    const after = 2 + nextBelow(prng, 8);
    let store = await openStore(PATH, { openDatabase });
    for (let index = 1; index <= before; index += 1) await writer.write(store, index);
    await store.close();
    const lost = 1 + nextBelow(prng, after);
    store = await openStore(PATH, { openDatabase: losing(lost, openDatabase) });
    for (let nth = 1; nth <= after; nth += 1) await writer.write(store, before + nth);
    await store.close();
    const again = openStore(PATH, { openDatabase });
    if (lost < after) {
      await expect(again).rejects.toThrow(StateCorruption);
      return;
    }
    expect((await again).appliedIndex).toBe(before + after - 1);
    await (await again).close();
  });
});

/** Every sequence of that many small and large writes. A large one puts a revision. */
function ordersOf(writes: number): number[][] {
  const kindOf = (order: number, nth: number) => ((order >> nth) & 1 ? LARGE : SMALL);
  return Array.from({ length: 2 ** writes }, (_, order) =>
    Array.from({ length: writes }, (_, nth) => kindOf(order, nth)),
  );
}

test.each([1, 2, 3, 4])("the loss of write %i of five is detected, for any sizes", async (lost) => {
  for (const kinds of ordersOf(5)) {
    const openDatabase = await emptyMemoryDatabase();
    const writer = new Writer(seededPrng(1));
    const store = await openStore(PATH, { openDatabase: losing(lost, openDatabase) });
    for (const [at, kind] of kinds.entries()) await writer.write(store, at + 1, kind);
    await store.close();
    await expect(openStore(PATH, { openDatabase }), kinds.join()).rejects.toThrow(StateCorruption);
  }
});

async function milestonesIn(openDatabase: OpenDatabase): Promise<number> {
  const level = await openDatabase(PATH);
  const records = await level.firstRecords({ gte: "k" }, 10_000);
  await level.close();
  return records.filter(([key]) => isMilestone(key)).length;
}

/** Writes the revisions `[first, last]`, each in a large write of its own. */
async function putRevisions(store: LevelStore, first: number, last: number): Promise<void> {
  const value = Buffer.alloc(33 * KIB);
  for (let revision = first; revision <= last; revision += 1) {
    store.put(revisionKey(revision) as ByteString, value);
    store.seal(revision);
    await store.sync();
  }
}

describe("milestones", () => {
  const MANY = MILESTONES_MAX + 3;

  test("start a new chain at the limit, and a write lost from it is detected", async () => {
    const openDatabase = await emptyMemoryDatabase();
    let store = await openStore(PATH, { openDatabase });
    await putRevisions(store, 1, MANY);
    await store.close();
    store = await openStore(PATH, { openDatabase: losing(1, openDatabase) });
    await putRevisions(store, MANY + 1, MANY + 2);
    await store.close();
    await expect(openStore(PATH, { openDatabase })).rejects.toThrow(StateCorruption);
  });

  test.each([
    { when: "at once", isRestarted: false },
    { when: "after a restart", isRestarted: true },
  ])("that are retired are deleted with the surrounding revisions, $when", async (row) => {
    const openDatabase = await emptyMemoryDatabase();
    let store = await openStore(PATH, { openDatabase });
    await putRevisions(store, 1, MANY);
    if (row.isRestarted) {
      await store.close();
      expect(await milestonesIn(openDatabase)).toBe(MANY);
      store = await openStore(PATH, { openDatabase });
      const snapshot = await store.snapshot();
      for await (const _ of snapshot.scan());
      await snapshot.close();
    }
    store.delete(revisionKey(101) as ByteString);
    await putRevisions(store, MANY + 1, MANY + 1);
    await store.close();
    expect(await milestonesIn(openDatabase)).toBe(MANY + 1 - 100);
    store = await openStore(PATH, { openDatabase });
    expect(store.appliedIndex).toBe(MANY + 1);
    await store.close();
  });

  test("that are retired are found by a start that reads LevelDB's tables", async () => {
    const path = join(await temporaryDirectory(), "state");
    let store = await openStore(path, {});
    await putRevisions(store, 1, MANY);
    await store.close();
    store = await openStore(path, {});
    const snapshot = await store.snapshot();
    for await (const _ of snapshot.visit(() => {}));
    await snapshot.close();
    store.delete(revisionKey(MANY) as ByteString);
    await putRevisions(store, MANY + 1, MANY + 1);
    await store.close();
    expect(await milestonesIn(() => openLevel(path))).toBe(MANY + 1 - MILESTONES_MAX);
  });

  test("a database from before milestones opens, and accepts writes", async () => {
    const path = join(await temporaryDirectory(), "state");
    const level = await openLevel(path);
    const batch = level.batch();
    batch.put(META.applied, appliedRecord(7));
    batch.put(revisionKey(1), Buffer.from("one"));
    batch.put("\xffwrite-00000000000009", Buffer.of(7, 0, 0, 0, 0, 0, 0, 0));
    await batch.write({ sync: true });
    await level.close();
    const expected = new Map([
      [META.applied, "applied 7"],
      [revisionKey(1), "one"],
    ]);
    let store = await openStore(path, {});
    expect(store.appliedIndex).toBe(7);
    await checkHolds(store, expected);
    store.put(META.applied, appliedRecord(8));
    store.seal(8);
    await store.close();
    store = await openStore(path, {});
    await checkHolds(store, expected.set(META.applied, "applied 8"));
    await store.close();
  });

  test("LevelDB merges no table of a busy server after the small writes of its start", async () => {
    const path = join(await temporaryDirectory(), "state");
    const store = await openStore(path, {});
    const writer = new Writer(seededPrng(1));
    for (let index = 1; index <= 3; index += 1) await writer.write(store, index, 0);
    const value = Buffer.alloc(10 * KIB);
    // More writes than a chain has milestones.
    for (let revision = 4; revision <= 9_000; revision += 1) {
      store.put(revisionKey(revision) as ByteString, value);
      store.seal(revision);
      if (revision % 25 === 0) await store.sync();
    }
    const readDiary = () => readFile(join(path, "LOG"), "utf8");
    // Closing cancels the background work that has not started.
    await vi.waitFor(async () => {
      const text = await readDiary();
      expect(text.match(/Level-0 table #\d+: \d+ bytes OK/g)?.length).toBeGreaterThan(9);
      expect(text).toContain("Compacting");
    }, 30_000);
    await store.close();
    const diary = await readDiary();
    // The first table contains the deleted markers, which sort after all revisions until a compaction removes them.
    expect(diary.match(/Compacting/g) ?? [], diary).toHaveLength(1);
  });
});
