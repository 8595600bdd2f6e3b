// @module-tag storage
// @module-tag needs/node
// @module-tag slow

import { createHash, randomBytes } from "node:crypto";
import { cpSync, readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { type ByteString, systemClock } from "@conclave/base";
import { CommandBatch, CommandKind, StateMachine } from "@conclave/state-machine";
import { LeaseGrantRequest, RangeRequest, type RequestOpInit, TxnRequest } from "@conclave/wire";
import { Level } from "level";
import { expect, test, vi } from "vitest";
import { collectGarbage } from "../disk/collect-garbage.ts";
import { diskSpaceOf } from "../disk/node-disk.ts";
import { temporaryDirectory } from "../testing/directory-run.ts";
import { levelDatabases, openLevel, type RecordChange } from "./level-database.ts";
import { LevelStore, type LevelStoreOptions } from "./level-store.ts";
import type { DurableStateStore } from "./state-store.ts";
import { VolatileStore } from "./volatile-store.ts";

const KEYS = 40;
const VALUE_BYTES = 250_000;
const VALUES = Array.from({ length: KEYS }, () => randomBytes(VALUE_BYTES));

const keyAt = (at: number): Buffer => Buffer.from(`k\xe9${at}`, "latin1");
const forEachKey = (operation: (key: Buffer, at: number) => RequestOpInit) =>
  [
    CommandKind.TXN,
    TxnRequest.encode({ success: VALUES.map((_, at) => operation(keyAt(at), at)) }),
  ] as const;

function openStore(
  directory: string,
  memory: Partial<LevelStoreOptions> = {},
): Promise<LevelStore> {
  const onFatal = (error: Error): never => {
    throw error;
  };
  const sizes = { overlayBytesMax: 100_000, ...memory };
  return LevelStore.open(directory, { clock: systemClock(), onFatal, ...sizes });
}

/** Writes values, and then one entry that copies each of them three times, and changes some. */
async function applyCopies(store: DurableStateStore): Promise<StateMachine> {
  const machine = new StateMachine({ store });
  machine.finishLoad();
  const apply = (...commands: (readonly [CommandKind, Uint8Array])[]): void => {
    const batch = new CommandBatch(1 << 25, 10);
    for (const [kind, body] of commands) batch.append(kind, 1, 1, body);
    const index = machine.appliedIndex + 1;
    machine.apply({ index, term: 1, data: batch.take() }, { onResult: () => {} });
  };
  apply(forEachKey((key, at) => ({ requestPut: { key, value: VALUES[at]! } })));
  store.seal(1);
  await store.sync();
  apply(
    [CommandKind.LEASE_GRANT, LeaseGrantRequest.encode({ ID: 7n, TTL: 10 })],
    forEachKey((key) => ({ requestPut: { key, ignoreValue: true, lease: 7n } })),
    forEachKey((key, at) => ({
      requestPut: { key, ...(at % 8 ? { ignoreValue: true } : { value: VALUES[0]! }) },
    })),
    forEachKey((key, at) =>
      at % 5 ? { requestPut: { key, ignoreValue: true } } : { requestDeleteRange: { key } },
    ),
  );
  return machine;
}

const hashOf = (bytes: Uint8Array): string => createHash("sha1").update(bytes).digest("hex");

function historyOf(machine: StateMachine): string[][] {
  return [2, 3, 4, 5].map((revision) => {
    const all = { key: Buffer.of(0), rangeEnd: Buffer.of(0), revision };
    const result = machine.range(RangeRequest.create(all));
    if (result.kind !== "range") throw new Error(result.refusal);
    return result.kvs.map(hashOf);
  });
}

async function recordsOf(store: DurableStateStore): Promise<[ByteString, string][]> {
  const snapshot = await store.snapshot();
  const records: [ByteString, string][] = [];
  for await (const chunk of snapshot.scan()) {
    for (const [key, value] of chunk) records.push([key, hashOf(value)]);
  }
  await snapshot.close();
  return records;
}

test.each([
  { how: "in pieces", hasMemory: false },
  { how: "as one batch", hasMemory: true },
])("copied values read the same before, during and after a write $how", async ({ hasMemory }) => {
  const reference = new VolatileStore();
  const history = historyOf(await applyCopies(reference));
  reference.seal(2);
  const directory = await temporaryDirectory();
  const store = await openStore(directory, { hasMemoryFor: () => hasMemory });
  const machine = await applyCopies(store);
  expect(historyOf(machine)).toEqual(history);
  const records = await recordsOf(reference);
  const expectRecords = (): void =>
    expect(records.map(([key]) => [key, hashOf(store.get(key)!)])).toEqual(records);
  store.seal(2);
  for (; store.durableIndex < 2; await sleep(20)) expectRecords();
  await store.close();
  const reopened = await openStore(directory);
  expect([reopened.appliedIndex, await recordsOf(reopened)]).toEqual([2, records]);
  await reopened.close();
});

test("copied values take no memory while they wait for their write", async () => {
  const store = await openStore(await temporaryDirectory());
  await collectGarbage();
  const before = process.memoryUsage().arrayBuffers;
  await applyCopies(store);
  await collectGarbage();
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan((KEYS * VALUE_BYTES) / 2);
  await store.close();
});

test.each([
  { hugeWriteBytes: 4 * KEYS * VALUE_BYTES, hasReferences: true },
  { hugeWriteBytes: 8 * KEYS * VALUE_BYTES, hasReferences: false },
])("copies are kept as references only if memory is short: %o", async (expected) => {
  const { hugeWriteBytes } = expected;
  const store = await openStore(await temporaryDirectory(), { hugeWriteBytes });
  const maybePutCopy = vi.spyOn(store, "maybePutCopy");
  await applyCopies(store);
  expect(maybePutCopy.mock.results.some(({ value }) => value)).toBe(expected.hasReferences);
  await store.close();
});

test("after a crash in a piecewise write, plain LevelDB finds all of it or nothing", async () => {
  const [directory, images] = [await temporaryDirectory(), await temporaryDirectory()];
  // Without a flush, no file changes while an image is copied.
  const sizes = { writeBufferSize: 1 << 26, blockSize: 4096, maxFileSize: 1 << 26 };
  const level = await openLevel(directory, sizes);
  const crash = (): void =>
    cpSync(directory, `${images}/${10 + readdirSync(images).length}`, { recursive: true });
  const write = async (change: RecordChange): Promise<void> => {
    const batch = level.batch();
    batch.put(change[0], change[1]!);
    await batch.write({ sync: true });
  };
  await write(["old", Buffer.from("old")]);
  const batch = level.piecewiseBatch!(function* () {
    for (const [at, value] of VALUES.entries()) {
      if (at % 20 === 10) crash();
      yield [`\xe9${at}`, value];
    }
  }, KEYS * VALUE_BYTES);
  batch.del("old");
  await batch.write({ sync: true });
  await write(["old", Buffer.from("again")]);
  crash();
  await level.close();

  const found: string[] = [];
  for (const image of readdirSync(images).sort()) {
    expect(await levelDatabases.findDamage(`${images}/${image}`)).toBeNull();
    const plain = new Level(`${images}/${image}`);
    const values = await plain.getMany<string, Buffer>(
      VALUES.map((_, at) => `\xe9${at}`),
      { valueEncoding: "buffer" },
    );
    const count = values.filter((value, at) => value?.equals(VALUES[at]!)).length;
    found.push(`${count} ${await plain.get("old")}`);
    await plain.close();
  }
  expect(found).toEqual(["0 old", "0 old", "40 undefined", "40 undefined", "40 again"]);
});

test("a piecewise write makes no extra log if the disk has no room for it", async () => {
  const directory = await temporaryDirectory();
  const level = await openLevel(directory);
  const { availableBytes } = await diskSpaceOf(directory);
  const names = new Set<string>();
  const batch = level.piecewiseBatch!(function* () {
    for (const [at, value] of VALUES.entries()) {
      for (const name of readdirSync(directory)) names.add(name);
      yield [`\xe9${at}`, value];
    }
  }, availableBytes / 2);
  batch.del("\xe90");
  await batch.write({ sync: true });
  expect([...names].filter((name) => name.includes(".log"))).toHaveLength(1);
  const stored = VALUES.map((_, at) => level.getSync(`\xe9${at}`));
  expect(stored.map((value) => value && hashOf(value))).toEqual([
    undefined,
    ...VALUES.slice(1).map(hashOf),
  ]);
  await level.close();
});
