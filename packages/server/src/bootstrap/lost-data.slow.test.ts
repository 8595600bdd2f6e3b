// @module-tag membership
// @module-tag needs/processes
// @module-tag ci

import { existsSync } from "node:fs";
import { cp, mkdir, readdir, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { KV } from "@conclave/wire";
import { expect, onTestFinished, test, vi } from "vitest";
import { missingOf, rclone } from "../../../../test/support/tools.ts";
import type { ServerOptions } from "../config/options.ts";
import { silentLogger } from "../observe/logger.ts";
import { temporaryDirectory } from "../storage/testing/directory-run.ts";
import { clusterOf, KEY, readyOrFailed } from "../testing/restorable-cluster.ts";
import { runConclave } from "../testing/run-conclave.ts";

const PATIENCE = { timeout: 60_000 };
vi.setConfig({ testTimeout: 120_000 });

test("members without data refuse to form a cluster beside their backups, but one of them can rejoin", async () => {
  const snapshotDirectory = await temporaryDirectory();
  const settings = {
    snapshotScheduleMs: 3_600_000,
    rejoinWithoutData: true,
  };
  const cluster = await clusterOf(3, { ...settings, snapshotDirectory });
  const fence = await cluster.fence();
  const backups = async () =>
    (await readdir(snapshotDirectory)).filter((name) => name.endsWith(".db"));
  await expect.poll(backups, PATIENCE).toHaveLength(3);

  await cluster.stop([2]);
  await cluster.erase(2);
  await cluster.start([2]);
  expect((await cluster.callAt(2)(KV.Range, KEY)).kvs).toMatchObject([{ modRevision: fence }]);

  await cluster.stop();
  for (const at of [0, 1, 2]) await cluster.erase(at);
  const refusal = /has backups of this cluster.*conclave snapshot restore/;
  await expect(cluster.launch(0)).rejects.toThrow(refusal);
  expect(existsSync(cluster.pathOf(0))).toBe(false);
  // A new machine has no backups either, and waits for a majority.
  await cluster.launch(1, { snapshotDirectory: await temporaryDirectory() });
  await expect(cluster.launch(0)).rejects.toThrow(refusal);
});

test("two members without data form no cluster while the third is down", async () => {
  const cluster = await clusterOf(3, { heartbeatIntervalMs: 20, electionTimeoutMs: 100 });
  await cluster.fence();
  await cluster.stop();
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  for (const at of [0, 1]) await cluster.erase(at);
  const wiped = await Promise.all([0, 1].map((at) => cluster.launch(at, {}, logger)));
  // It is logged after five seconds without a leader, which are fifty election timeouts.
  await expect.poll(() => warnings.join(), PATIENCE).toContain("waiting for all initial members");

  await cluster.launch(2);
  for (const server of wiped) await expect(readyOrFailed(server)).rejects.toThrow("rejected");
});

test("a member that has made no backup itself joins a restored cluster, instead of founding another beside it", async () => {
  const cluster = await clusterOf(3);
  const fence = await cluster.fence();
  await cluster.save();
  await cluster.stop();
  await cluster.erase(0);
  await cluster.conclave(
    "snapshot",
    "restore",
    cluster.backup,
    "--name=m0",
    `--data-dir=${cluster.pathOf(0)}`,
    `--initial-cluster=m0=${cluster.peerUrl(0)}`,
    `--initial-advertise-peer-urls=${cluster.peerUrl(0)}`,
  );
  const snapshotDirectory = await temporaryDirectory();
  const settings = { snapshotDirectory, snapshotScheduleMs: 3_600_000 };
  await cluster.start([0], settings);
  await expect.poll(async () => (await readdir(snapshotDirectory)).join(), PATIENCE).toMatch(/db$/);

  const addition = ["member", "add", "m1", "--peer-urls", cluster.peerUrl(1)];
  await cluster.conclave("--endpoints", cluster.clientUrl(0), ...addition);
  await cluster.erase(1);
  await cluster.start([1], { ...settings, rejoinWithoutData: true });
  expect((await cluster.callAt(1)(KV.Range, KEY)).kvs).toMatchObject([{ modRevision: fence }]);
});

test("a member without data refuses to start beside backups under another name, unless they are only in a shared bucket", async () => {
  const [snapshotDirectory, snapshotCopyTo] = [
    await temporaryDirectory(),
    await temporaryDirectory(),
  ];
  const cluster = await clusterOf(1, { snapshotDirectory, snapshotScheduleMs: 3_600_000 });
  await expect.poll(async () => (await readdir(snapshotDirectory)).join(), PATIENCE).toMatch(/db$/);
  await cluster.stop();
  await cluster.erase(0);
  const renamed = { name: "other", initialCluster: `other=${cluster.peerUrl(0)}` };
  await expect(cluster.launch(0, renamed)).rejects.toThrow("backups of a member with another name");
  await cp(snapshotDirectory, snapshotCopyTo, { recursive: true });
  await rm(snapshotDirectory, { recursive: true });
  await cluster.start([0], { ...renamed, snapshotCopyTo });
});

// docs/troubleshooting.md
test("after an accidental empty start, the real data issues lower fences until it is restored", async () => {
  const cluster = await clusterOf(1);
  await cluster.fence();
  await cluster.stop();
  // The first revision of a cluster follows from the clock.
  vi.setSystemTime(Date.now() + 2_000);
  onTestFinished(() => void vi.useRealTimers());
  await cluster.start([0], { dataDirectory: join(cluster.directory, "unmounted") });
  const accidental = await cluster.fence();
  await cluster.stop();
  await cluster.start();
  expect(await cluster.fence()).toBeLessThan(accidental);

  vi.setSystemTime(Date.now() + 2_000);
  await cluster.save();
  await cluster.restore();
  await cluster.start();
  expect(await cluster.fence()).toBeGreaterThan(accidental);
});

const missing = missingOf([rclone]);

test.skipIf(missing !== "")(
  `a missing bucket is not taken for an empty one, but a missing local directory is${missing}`,
  async () => {
    vi.stubEnv("PATH", `${dirname(rclone.path)}:${process.env.PATH}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    const [snapshotDirectory, snapshotCopyTo] = [
      await temporaryDirectory(),
      await temporaryDirectory(),
    ];
    const settings = { snapshotDirectory, snapshotScheduleMs: 3_600_000 };
    await expect(
      clusterOf(1, { ...settings, snapshotCopyTo: `:local:${snapshotCopyTo}/misspelled/path` }),
    ).rejects.toThrow("--snapshot-copy-to does not exist");
    await clusterOf(1, { ...settings, snapshotCopyTo: `:local:${snapshotCopyTo}/path` });
    const unused = join(await temporaryDirectory(), "new", "backups");
    const local = {
      snapshotDirectory: unused,
      snapshotCopyTo: join(snapshotCopyTo, "new", "copies"),
    };
    await clusterOf(1, { ...settings, ...local });
  },
);

/** A sole member with a write that only its backups have, and the revision of that write. */
async function revertedMember(settings: ServerOptions, place: string) {
  const cluster = await clusterOf(1, { snapshotIncrementsMs: 300, ...settings });
  const names = async () => (await readdir(place)).filter((name) => /\.(db|inc)$/.test(name));
  // The full backup is empty, so only an increment has the later revision.
  await expect.poll(names, PATIENCE).not.toEqual([]);
  await cluster.stop();
  const copy = join(cluster.directory, "copy");
  await cp(cluster.pathOf(0), copy, { recursive: true, filter: (path) => !/ballast$/.test(path) });
  await cluster.start();
  const fence = await cluster.fence();
  const latest = async () =>
    (await runConclave("snapshot", "status", settings.snapshotDirectory!, "-w", "json")).output;
  await expect.poll(latest, PATIENCE).toContain(`${fence}`);
  if (settings.snapshotCopyTo)
    await expect.poll(async () => (await names()).join(), PATIENCE).toContain(`-r${fence}.`);
  await cluster.stop();
  await cluster.start();
  await cluster.stop();
  await cluster.erase(0);
  await rename(copy, cluster.pathOf(0));
  return { cluster, fence, names };
}

test("a sole member refuses data that is older than its backups, until it is recovered", async () => {
  const snapshotDirectory = await temporaryDirectory();
  const { cluster, fence, names } = await revertedMember({ snapshotDirectory }, snapshotDirectory);
  const before = await names();
  await expect(cluster.launch(0)).rejects.toMatchObject({
    code: "OUTDATED",
    message: expect.stringContaining(`has revision ${fence}, so the data directory is an old copy`),
  });
  expect(await names()).toEqual(before);

  await cluster.conclave("recover", "--data-dir", cluster.pathOf(0));
  await cluster.start();
  expect(await cluster.fence()).toBeGreaterThan(fence);
});

test("a sole member refuses its directory from before a restore, unless it has run on since", async () => {
  const snapshotDirectory = await temporaryDirectory();
  const cluster = await clusterOf(1, { snapshotDirectory, snapshotScheduleMs: 3_600_000 });
  const backups = async () => (await readdir(snapshotDirectory)).filter((name) => /db$/.test(name));
  await expect.poll(backups, PATIENCE).toHaveLength(1);
  await cluster.save();
  await cluster.stop();
  const before = join(cluster.directory, "before");
  await rename(cluster.pathOf(0), before);
  await mkdir(cluster.pathOf(0));
  await cluster.restore();
  await cluster.start();
  await expect.poll(backups, PATIENCE).toHaveLength(2);
  await cluster.stop();
  await expect(cluster.launch(0, { dataDirectory: before })).rejects.toThrow("If it was a drill");

  const drill = join(snapshotDirectory, (await backups()).sort().at(-1)!);
  await rename(drill, `${drill}.away`);
  await cluster.start([0], { dataDirectory: before, snapshotScheduleMs: 1_000 });
  await expect.poll(async () => (await backups()).length, PATIENCE).toBeGreaterThan(1);
  await cluster.stop();
  await rename(`${drill}.away`, drill);
  await cluster.start([0], { dataDirectory: before });
});

test.skipIf(missing !== "")(
  `a sole member refuses data that is older than the copies of its backups${missing}`,
  async () => {
    vi.stubEnv("PATH", `${dirname(rclone.path)}:${process.env.PATH}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    const [snapshotDirectory, copies] = [await temporaryDirectory(), await temporaryDirectory()];
    const settings = { snapshotDirectory, snapshotCopyTo: `:local:${copies}` };
    const { cluster } = await revertedMember(settings, copies);
    await rm(snapshotDirectory, { recursive: true });
    await expect(cluster.launch(0)).rejects.toThrow(/at --snapshot-copy-to has revision/);
  },
);
