// @module-tag storage
// @module-tag needs/cpu

/** The simulator assumes that LevelDB is correct. This test compares the real one with a map, under everything that a member does to it. */
import assert from "node:assert/strict";
import { join } from "node:path";
import {
  type ByteString,
  nextBelow,
  nextChance,
  type Prng,
  seededPrng,
  systemClock,
} from "@conclave/base";
import { printReplayOnFailure, testSeeds } from "@conclave/base/testing";
import { leaseKey, revisionKey, TABLE } from "@conclave/state-machine";
import { test } from "vitest";
import { temporaryDirectory } from "../testing/directory-run.ts";
import { levelDatabases, openLevel } from "./level-database.ts";
import { LevelStore } from "./level-store.ts";
import type { StateSnapshot } from "./state-store.ts";

const ROUNDS = 12 * Number(process.env.CONCLAVE_SCALE ?? 1);
/** The smallest that LevelDB accepts. */
const SIZES = { writeBufferSize: 64 * 1024, blockSize: 1024, maxFileSize: 1024 * 1024 };
const ROLES = 1_000;
const LEASES = 300;
const CHANGES_PER_ROUND = 1_000;

type Records = ReadonlyMap<string, Uint8Array>;

/** A backup or a transfer that is in progress. */
interface Reader {
  readonly snapshot: StateSnapshot;
  readonly expected: Records;
}

function openStore(path: string): Promise<LevelStore> {
  return LevelStore.open(path, {
    clock: systemClock(),
    onFatal: (error) => assert.fail(error),
    flushBytes: SIZES.writeBufferSize,
    openDatabase: (directory) => openLevel(directory, SIZES),
  });
}

async function assertRecords(snapshot: StateSnapshot, expected: Records): Promise<void> {
  let count = 0;
  for await (const chunk of snapshot.scan()) {
    for (const [key, value] of chunk) assertRecord(key, value, expected);
    count += chunk.length;
  }
  assert.equal(count, expected.size, "records are missing");
}

function assertRecord(key: string, value: Uint8Array | undefined, expected: Records): void {
  const wanted = expected.get(key);
  const isSame = value && wanted ? Buffer.compare(value, wanted) === 0 : value === wanted;
  if (isSame) return;
  const problem = wanted === undefined ? "exists although it was deleted" : "has a wrong value";
  assert.fail(`the record ${JSON.stringify(key)} ${problem}`);
}

/** Makes every change to both LevelDB and the model. */
class Subject {
  readonly #prng: Prng;
  readonly #directory: string;
  readonly #model = new Map<string, Uint8Array>();
  /** Every key that was ever written. */
  readonly #keys = new Set<string>();
  readonly #readers: Reader[] = [];
  #store: LevelStore;
  #generation = 0;
  #revision = 0;

  constructor(prng: Prng, directory: string, store: LevelStore) {
    this.#prng = prng;
    this.#directory = directory;
    this.#store = store;
  }

  /** Adds revisions, grants and revokes leases, and overwrites and deletes roles. */
  async write(): Promise<void> {
    const prng = this.#prng;
    for (let count = 0; count < CHANGES_PER_ROUND; count += 1) {
      const kind = nextBelow(prng, 10);
      const lease = leaseKey(BigInt(nextBelow(prng, LEASES)));
      const role = `${TABLE.role}${nextBelow(prng, ROLES)}`;
      if (kind === 0) await this.#change(nextChance(prng, 0.8) ? lease : role, null);
      else if (kind === 1) await this.#change(lease, this.#drawValue(6));
      else if (kind <= 4) await this.#change(role, this.#drawValue(17));
      else {
        this.#revision += 1;
        await this.#change(revisionKey(this.#revision, 0), this.#drawValue(12));
      }
    }
  }

  /** Each power of two up to `bits` is equally likely to be the limit of its size. */
  #drawValue(bits: number): Uint8Array {
    const sizeBytes = nextBelow(this.#prng, 2 ** (1 + nextBelow(this.#prng, bits)));
    return Buffer.alloc(sizeBytes, nextBelow(this.#prng, 256));
  }

  /** @param value null deletes the record */
  async #change(key: string, value: Uint8Array | null): Promise<void> {
    const store = this.#store;
    this.#keys.add(key);
    if (value === null) {
      this.#model.delete(key);
      store.delete(key as ByteString);
    } else {
      this.#model.set(key, value);
      store.put(key as ByteString, value);
    }
    store.seal(store.appliedIndex + 1);
    if (store.overlayBytes > 4 * SIZES.writeBufferSize) await store.sync();
  }

  /** Removes most revisions up to a random one. The others are still current. */
  async compact(): Promise<void> {
    const end = revisionKey(nextBelow(this.#prng, this.#revision + 1), 0);
    const compacted = [...this.#model.keys()].filter((key) => key > TABLE.revision && key < end);
    for (const key of compacted) if (nextChance(this.#prng, 0.9)) await this.#change(key, null);
  }

  /** Merges the records up to a random one of a random kind, as the reclaimer and the defragmenter do for one piece. */
  async reclaim(): Promise<void> {
    const table = [TABLE.lease, TABLE.role, TABLE.revision][nextBelow(this.#prng, 3)]!;
    const keys = [...this.#keys].filter((key) => key.startsWith(table));
    const to = keys[nextBelow(this.#prng, keys.length)]!;
    await this.#store.sync();
    await this.#store.compactRange(nextChance(this.#prng, 0.5) ? "" : table, to);
    for (const key of keys) assertRecord(key, this.#store.get(key as ByteString), this.#model);
  }

  async beginReading(): Promise<void> {
    const expected = new Map(this.#model);
    this.#readers.push({ snapshot: await this.#store.snapshot(), expected });
  }

  async endReading(): Promise<void> {
    for (const { snapshot, expected } of this.#readers.splice(0)) {
      await assertRecords(snapshot, expected).finally(() => snapshot.close());
    }
  }

  /** Continues as the member that receives the state. */
  async transfer(): Promise<void> {
    await this.compare();
    const snapshot = await this.#store.snapshot();
    this.#generation += 1;
    const received = await openStore(this.#path);
    for await (const chunk of snapshot.scan()) {
      for (const [key, value] of chunk) received.put(key, value);
      received.seal(0);
      await received.sync();
    }
    received.seal(snapshot.appliedIndex);
    await snapshot.close();
    await this.close();
    this.#store = received;
  }

  async reopen(): Promise<void> {
    await this.close();
    assert.equal(await levelDatabases.findDamage(this.#path), null);
    this.#store = await openStore(this.#path);
    await this.compare();
  }

  /** Reads every record from the tables, and through LevelDB. */
  async compare(): Promise<void> {
    const snapshot = await this.#store.snapshot();
    await assertRecords(snapshot, this.#model).finally(() => snapshot.close());
    for (const key of this.#keys)
      assertRecord(key, this.#store.get(key as ByteString), this.#model);
  }

  /** Finds split records that have not come back yet. Requires: the store is closed. */
  async assertNothingIsSplit(): Promise<void> {
    assert.equal(await levelDatabases.prepare(this.#path), 0, "records are split between tables");
  }

  async close(): Promise<void> {
    await this.endReading();
    await this.#store.close();
  }

  get #path(): string {
    return join(this.#directory, `${this.#generation}`);
  }
}

/** The steps of a round, with the probability of each. A reader that is not ended stays open for the next round. */
const ROUND = [
  ["beginReading", 0.8],
  ["write", 1],
  ["compact", 0.5],
  ["reclaim", 0.8],
  ["endReading", 0.7],
  ["reclaim", 0.5],
  ["compare", 0.3],
  ["reopen", 0.2],
  ["transfer", 0.1],
] as const;

test.each(testSeeds(1, 2))(
  "LevelDB has exactly the records that were written, after any merges beside backups and transfers (seed %i)",
  async (seed) => {
    printReplayOnFailure(seed);
    const prng = seededPrng(seed);
    const directory = await temporaryDirectory();
    const subject = new Subject(prng, directory, await openStore(join(directory, "0")));
    try {
      for (let round = 0; round < ROUNDS; round += 1) {
        for (const [step, chance] of ROUND) if (nextChance(prng, chance)) await subject[step]();
      }
      await subject.reopen();
    } finally {
      await subject.close();
    }
    await subject.assertNothingIsSplit();
  },
  300_000,
);
