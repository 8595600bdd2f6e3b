// @module-tag storage
// @module-tag needs/cpu

import { mkdtemp, mkdtempDisposable, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ByteString, systemClock } from "@conclave/base";
import { revisionKey, TABLE } from "@conclave/state-machine";
import { expect, onTestFinished, test } from "vitest";
import { type LevelDatabase, openLevel } from "./level-database.ts";
import { LevelStore } from "./level-store.ts";

const VALUE = Buffer.alloc(4 * 1024 * 1024, "v");
const WRITES_MAX = 150;

test("a compaction of a range ends although leases and revisions are written at full speed", async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), "conclave-compaction-"));
  const options = { clock: systemClock(), onFatal: () => {} };
  const store = await LevelStore.open(directory.path, options);
  let revision = 0;
  const write = (): Promise<unknown> => {
    revision += 1;
    store.put(`${TABLE.lease}1` as ByteString, Buffer.of(revision));
    store.put(revisionKey(revision, 0), VALUE);
    store.seal(revision);
    return store.sync();
  };
  while (revision < 15) await write();
  let hasEnded = false;
  const compaction = store.compactRange(revisionKey(0, 0), revisionKey(5, 0)).then(() => {
    hasEnded = true;
  });
  while (!hasEnded && revision < WRITES_MAX) await write();
  await compaction;
  await store.close();
  const rounds = (await readFile(join(directory.path, "LOG"), "latin1")).match(
    /Manual compaction at level-0/g,
  );
  // The tables from before the start, that of a write in flight, the later ones, and a round that finds nothing.
  expect(rounds?.length).toBeLessThanOrEqual(4);
  const reopened = await LevelStore.open(directory.path, options);
  expect(reopened.appliedIndex).toBe(revision);
  await reopened.close();
}, 120_000);

test("a snapshot neither waits for the compaction of a range, nor suspends writes for it", async () => {
  const directory = await mkdtemp(join(tmpdir(), "conclave-compaction-"));
  const slowDisk = Promise.withResolvers<void>();
  const openDatabase = async (path: string): Promise<LevelDatabase> => {
    const level = await openLevel(path);
    const compactRange = level.compactRange.bind(level);
    level.compactRange = (from, to) => slowDisk.promise.then(() => compactRange(from, to));
    return level;
  };
  const store = await LevelStore.open(directory, {
    clock: systemClock(),
    onFatal: () => {},
    openDatabase,
  });
  onTestFinished(() => store.close().then(() => rm(directory, { recursive: true })));
  const compaction = store.compactRange(revisionKey(0, 0), revisionKey(5, 0));
  for (const index of [1, 2]) {
    store.put(revisionKey(index, 0), Buffer.of(index));
    store.seal(index);
    const snapshot = await store.snapshot();
    expect([snapshot.appliedIndex, store.hasOpenSnapshots]).toEqual([index, true]);
    await snapshot.close();
  }
  slowDisk.resolve();
  await compaction;
  expect(store.hasOpenSnapshots).toBe(false);
}, 60_000);
