// @module-tag membership
// @module-tag needs/processes
// @module-tag ci

import { existsSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { KV } from "@conclave/wire";
import { expect, onTestFinished, test, vi } from "vitest";
import { missingOf, rclone } from "../../../../test/support/tools.ts";
import { temporaryDirectory } from "../storage/testing/directory-run.ts";
import { clusterOf, KEY } from "../testing/restorable-cluster.ts";
import { runConclave } from "../testing/run-conclave.ts";

const PATIENCE = { timeout: 60_000 };
vi.setConfig({ testTimeout: 120_000 });

test("members without data refuse to form a cluster beside their backups, but one of them can rejoin", async () => {
  const snapshotDirectory = await temporaryDirectory();
  const settings = {
    snapshotScheduleMs: 3_600_000,
    refuseEmptyCluster: true,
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

test("a founder that starts late is not stopped by the backups of the others", async () => {
  const cluster = await clusterOf(3);
  await cluster.stop();
  for (const at of [0, 1, 2]) await cluster.erase(at);
  const snapshotDirectory = await temporaryDirectory();
  const settings = { snapshotDirectory, snapshotScheduleMs: 3_600_000, refuseEmptyCluster: true };
  await cluster.start([0, 1], settings);
  await expect.poll(async () => (await readdir(snapshotDirectory)).join(), PATIENCE).toMatch(/db$/);
  const fence = await cluster.fence();

  await cluster.start([2], settings);
  expect((await cluster.callAt(2)(KV.Range, KEY)).kvs).toMatchObject([{ modRevision: fence }]);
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
  const settings = { snapshotDirectory, snapshotScheduleMs: 3_600_000, refuseEmptyCluster: true };
  await cluster.start([0], settings);
  await expect.poll(async () => (await readdir(snapshotDirectory)).join(), PATIENCE).toMatch(/db$/);

  const addition = ["member", "add", "m1", "--peer-urls", cluster.peerUrl(1)];
  await cluster.conclave("--endpoints", cluster.clientUrl(0), ...addition);
  await cluster.erase(1);
  await cluster.start([1], { ...settings, rejoinWithoutData: true });
  expect((await cluster.callAt(1)(KV.Range, KEY)).kvs).toMatchObject([{ modRevision: fence }]);
});

const missing = missingOf([rclone]);

test.skipIf(missing !== "")(
  `a place for copies that does not exist is not taken for an empty one${missing}`,
  async () => {
    vi.stubEnv("PATH", `${dirname(rclone.path)}:${process.env.PATH}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    const [snapshotDirectory, snapshotCopyTo] = [
      await temporaryDirectory(),
      await temporaryDirectory(),
    ];
    const settings = { snapshotDirectory, snapshotScheduleMs: 3_600_000, refuseEmptyCluster: true };
    await expect(
      clusterOf(1, { ...settings, snapshotCopyTo: join(snapshotCopyTo, "unmounted") }),
    ).rejects.toThrow("--snapshot-copy-to does not exist");
    await expect(
      clusterOf(1, { ...settings, snapshotCopyTo: `:local:${snapshotCopyTo}/misspelled/path` }),
    ).rejects.toThrow("--snapshot-copy-to does not exist");
    await clusterOf(1, { ...settings, snapshotCopyTo: `:local:${snapshotCopyTo}/path` });
  },
);

test("without the setting, status warns until the backups are moved away, even after the revision has passed theirs", async () => {
  const snapshotDirectory = await temporaryDirectory();
  const cluster = await clusterOf(1, { snapshotDirectory, snapshotIncrementsMs: 300 });
  const names = async () =>
    (await readdir(snapshotDirectory)).filter((name) => !name.endsWith(".part"));
  const status = async () =>
    Object.values(await runConclave("--endpoints", cluster.clientUrl(0), "status")).join();
  // The full backup is empty, so only an increment shows the later revision.
  await expect.poll(names, PATIENCE).not.toEqual([]);
  await cluster.fence();
  const count = (await names()).length;
  await expect.poll(async () => (await names()).length, PATIENCE).toBeGreaterThan(count + 1);
  expect(await status()).not.toContain("fences may repeat");
  await cluster.stop();
  const earlier = await names();

  await cluster.erase(0);
  await cluster.start();
  await expect.poll(status, PATIENCE).toContain("fences may repeat");
  await expect.poll(async () => (await names()).length, PATIENCE).toBeGreaterThan(earlier.length);
  for (let nth = 0; nth < 3; nth += 1) await cluster.fence();
  await cluster.stop();
  await cluster.start();
  await expect.poll(status, PATIENCE).toContain("fences may repeat");
  for (const name of earlier) await rm(join(snapshotDirectory, name));
  await expect.poll(status, PATIENCE).not.toContain("fences may repeat");
});
