import { copyFile, readdir, truncate } from "node:fs/promises";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { createLogger } from "../observe/logger.ts";
import { temporaryDirectory } from "../storage/testing/directory-run.ts";
import { clusterOf } from "../testing/restorable-cluster.ts";
import { parseName } from "./backup-names.ts";

const PATIENCE = { timeout: 60_000 };
vi.setConfig({ testTimeout: 120_000 });

/** The directory whose volume is reported as too small for a full backup. Real volumes: test/system/disks. */
const short = vi.hoisted(() => ({ path: "", availableBytes: 0, reads: 0 }));
vi.mock("../storage/disk/node-disk.ts", async (load) => {
  const real = await load<typeof import("../storage/disk/node-disk.ts")>();
  const diskSpaceOf: typeof real.diskSpaceOf = async (...paths) => {
    if (paths[0] !== short.path) return real.diskSpaceOf(...paths);
    short.reads += 1;
    return { availableBytes: short.availableBytes, totalBytes: 0 };
  };
  return { ...real, diskSpaceOf };
});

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
  expect(kept).toHaveLength(1);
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

test("an older chain is kept if the newest one was damaged after it was verified", async () => {
  const { cluster, directory, launch, count, fulls } = await backingUp({
    snapshotScheduleMs: 3_600_000,
  });
  const [first] = await fulls();
  await cluster.stop();
  await launch({ name: "renamed", initialCluster: undefined }); // starts a new chain
  await expect.poll(() => count("backup written"), PATIENCE).toBe(2);
  const second = (await fulls()).find((name) => name !== first)!;
  await truncate(join(directory, second), 4_096);
  Object.assign(short, { path: directory, availableBytes: -1 });
  const reads = short.reads;
  await expect.poll(() => short.reads, PATIENCE).toBeGreaterThan(reads + 4);
  expect((await fulls()).sort()).toEqual([first, second]);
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
