// @module-tag storage
// @module-tag backup
// @module-tag needs/isolation

import { copyFile, readdir, rm, stat, truncate } from "node:fs/promises";
import { join } from "node:path";
import { VirtualClock } from "@conclave/base";
import { afterEach, describe, expect, test, vi } from "vitest";
import { createLogger, silentLogger } from "../observe/logger.ts";
import { temporaryDirectory } from "../storage/testing/directory-run.ts";
import { clusterOf } from "../testing/restorable-cluster.ts";
import { BackupDirectory } from "./backup-directory.ts";
import { labelOf } from "./backup-label.ts";
import { parseName } from "./backup-names.ts";
import { BackupRoom } from "./backup-room.ts";

const PATIENCE = { timeout: 60_000 };
vi.setConfig({ testTimeout: 120_000 });

/** The directory whose volume is reported as too small for a full backup. Real volumes: test/system/disks. */
const short = vi.hoisted(() => ({ path: "", availableBytes: 0, totalBytes: 1e9 }));
vi.mock("../storage/disk/node-disk.ts", async (load) => {
  const real = await load<typeof import("../storage/disk/node-disk.ts")>();
  const diskSpaceOf: typeof real.diskSpaceOf = async (...paths) => {
    if (paths[0] !== short.path) return real.diskSpaceOf(...paths);
    return { availableBytes: short.availableBytes, totalBytes: short.totalBytes };
  };
  return { ...real, diskSpaceOf };
});

afterEach(() => void Object.assign(short, { path: "", totalBytes: 1e9 }));

/** A member that has made its first backup. */
async function backingUp(options: { snapshotScheduleMs: number; snapshotIncrementsMs?: number }) {
  const directory = await temporaryDirectory();
  const cluster = await clusterOf(1);
  await cluster.stop();
  const lines: string[] = [];
  const write = (line: string): void => void lines.push(line);
  const logger = createLogger({ level: "info", format: "json", write, now: () => new Date() });
  const launch = (more = {}) =>
    cluster.launch(0, { snapshotDirectory: directory, ...options, ...more }, logger);
  const count = (text: string): number => lines.filter((line) => line.includes(text)).length;
  const fulls = async () => (await readdir(directory)).filter((name) => name.endsWith(".db"));
  await launch();
  await expect.poll(() => count("backup written"), PATIENCE).toBeGreaterThan(0);
  return { cluster, directory, launch, count, fulls };
}

test("a full backup that does not fit is tried again at each increment, and made when there is room", async () => {
  const snapshotIncrementsMs = 200;
  const { directory, count, fulls } = await backingUp({
    snapshotScheduleMs: 1_000,
    snapshotIncrementsMs,
  });
  Object.assign(short, { path: directory, availableBytes: 100_000 });
  await expect.poll(() => count("does not fit"), PATIENCE).toBeGreaterThan(5);
  const kept = await fulls();
  const attempts = count("does not fit");
  const increments = (await readdir(directory)).filter((name) => name.endsWith(".inc")).sort();
  expect(increments.length).toBeGreaterThanOrEqual(attempts - 1);
  // The first attempt is made when the full backup is due, which can be soon after an increment.
  const times = increments.slice(1 - attempts).map((name) => parseName(name)!.timeMs);
  // Timers can fire slightly early.
  for (const [at, timeMs] of times.slice(1).entries())
    expect(timeMs - times[at]!).toBeGreaterThan(0.9 * snapshotIncrementsMs);
  short.path = "";
  await expect.poll(fulls, PATIENCE).not.toEqual(kept);
});

test("backups are made and kept on a file system that does not report its size", async () => {
  const { directory, count, fulls } = await backingUp({ snapshotScheduleMs: 200 });
  Object.assign(short, { path: directory, availableBytes: 0, totalBytes: 0 });
  const written = count("backup written");
  await expect.poll(() => count("backup written"), PATIENCE).toBeGreaterThan(written + 3);
  expect((await fulls()).length).toBeGreaterThan(4);
  expect(count("lack of space")).toBe(0);
});

describe("a shortage of space", () => {
  const LASTING_MS = 60_000;

  /** Four full backups of `size` bytes each, and a room whose clock the test advances. */
  async function withFourChains() {
    const settings = { snapshotScheduleMs: 50, snapshotKeep: 1_000 };
    const { cluster, directory, count, fulls } = await backingUp(settings);
    await expect.poll(() => count("backup written"), PATIENCE).toBeGreaterThan(3);
    await cluster.stop();
    for (const name of (await fulls()).sort().slice(4)) await rm(join(directory, name));
    const names = (await fulls()).sort();
    const paths = names.map((name) => join(directory, name));
    const { clusterId, writer } = labelOf(paths[0]!)!;
    const user = {
      name: "m0",
      storedName: "m0",
      writer: { clusterId: clusterId!, id: writer!, sinceMs: 0 },
    };
    const clock = new VirtualClock();
    const room = new BackupRoom({
      directory: new BackupDirectory(directory, user),
      dataPaths: [],
      lastingMs: LASTING_MS,
      clock,
      now: () => new Date(),
      signal: new AbortController().signal,
      logger: silentLogger,
    });
    const leaveFree = async (availableBytes: number, durationMs: number): Promise<void> => {
      Object.assign(short, { path: directory, availableBytes });
      await room.makeForData();
      clock.advance(durationMs);
    };
    const kept = async () => (await fulls()).sort().map((name) => names.indexOf(name));
    return { room, leaveFree, kept, paths, size: (await stat(paths.at(-1)!)).size };
  }

  test("deletes only as many chains as its lasting part needs", async () => {
    const { room, leaveFree, kept, size } = await withFourChains();
    await leaveFree(10 * size, LASTING_MS);
    await leaveFree(1.5 * size, LASTING_MS - 1);
    expect([await room.make(2 * size), await kept()]).toEqual([false, [0, 1, 2, 3]]);
    await leaveFree(0, 1);
    expect([await room.make(2 * size), await kept()]).toEqual([false, [1, 2, 3]]);
    await leaveFree(size / 2, 2 * LASTING_MS);
    expect([await room.make(2 * size), await kept()]).toEqual([true, [3]]);
  });

  test("deletes nothing right after the start, or if that would not end it", async () => {
    const { room, leaveFree, kept, size } = await withFourChains();
    await leaveFree(0, LASTING_MS - 1);
    expect(await room.make(size)).toBe(false);
    await leaveFree(0, LASTING_MS);
    expect([await room.make(3 * size + 1), await kept()]).toEqual([false, [0, 1, 2, 3]]);
  });

  test("that the member's own backup caused need not last", async () => {
    const { room, leaveFree, kept, size } = await withFourChains();
    await leaveFree(1.5 * size, LASTING_MS);
    room.onWritten(size);
    await leaveFree(size / 2, 0);
    expect([await room.make(size), await kept()]).toEqual([true, [1, 2, 3]]);
  });

  test("keeps an older chain if the newest one is damaged", async () => {
    const { room, leaveFree, kept, paths, size } = await withFourChains();
    await truncate(paths[3]!, size - 1);
    await leaveFree(0, LASTING_MS);
    expect([await room.make(2.5 * size), await kept()]).toEqual([false, [0, 1, 2, 3]]);
  });
});

test("backups from before a rename are rotated, but one that an operator has renamed is kept", async () => {
  const { cluster, directory, launch, fulls } = await backingUp({ snapshotScheduleMs: 3_600_000 });
  const [first] = await fulls();
  await cluster.stop();
  await copyFile(join(directory, first!), join(directory, `keep-${first}`));
  await launch({ name: "renamed", initialCluster: undefined, snapshotKeep: 1 });
  await expect
    .poll(async () => (await fulls()).sort(), PATIENCE)
    .toEqual([`keep-${first}`, expect.stringMatching(/^renamed-/)]);
});
