// @module-tag membership
// @module-tag needs/processes

import { readdir, rename } from "node:fs/promises";
import { join } from "node:path";
import { KV } from "@conclave/wire";
import { expect, test, vi } from "vitest";
import { inspectDirectory } from "../../offline/inspect.ts";
import { temporaryDirectory } from "../../storage/testing/directory-run.ts";
import { clusterOf, KEY, type RestorableCluster } from "../../testing/restorable-cluster.ts";
import { runConclave } from "../../testing/run-conclave.ts";

const PATIENCE = { timeout: 60_000 };
vi.setConfig({ testTimeout: 120_000 });

const headerAt = async (cluster: RestorableCluster, at: number) =>
  (await cluster.callAt(at)(KV.Range, KEY)).header!;

test("a cluster keeps its identity over a restart, and gets another when it is wiped, restored or recovered", async () => {
  const cluster = await clusterOf(1);
  const formed = await headerAt(cluster, 0);
  const revision = await cluster.fence();
  await cluster.save();
  const storedIdentity = async () => {
    await cluster.start();
    await cluster.stop();
    return (await inspectDirectory(cluster.pathOf(0))).identity!;
  };
  await cluster.stop();
  const id = formed.clusterIdentity;
  expect(await storedIdentity()).toEqual({ id, parentId: 0n, parentRevision: 0 });

  await cluster.erase(0);
  await cluster.start();
  const wiped = await headerAt(cluster, 0);
  expect(wiped.clusterId).toBe(formed.clusterId);
  const ids = [0n, id, wiped.clusterIdentity];
  for (const _ of [1, 2]) {
    await cluster.restore();
    const restored = await storedIdentity();
    expect(restored).toMatchObject({ parentId: id, parentRevision: revision });
    ids.push(restored.id);
  }
  await cluster.conclave("recover", "--data-dir", cluster.pathOf(0));
  const recovered = await storedIdentity();
  expect(recovered.parentId).toBe(ids.at(-1));
  expect(new Set([...ids, recovered.id]).size).toBe(6);
});

test("members that are restored one by one agree on an identity, and their backups continue the line", async () => {
  const snapshotDirectory = await temporaryDirectory();
  const cluster = await clusterOf(3, { snapshotDirectory, snapshotScheduleMs: 3_600_000 });
  const backups = async () =>
    (await readdir(snapshotDirectory)).filter((name) => /\.db$/.test(name));
  await expect.poll(backups, PATIENCE).toHaveLength(3);
  await cluster.save();
  await cluster.restore();
  await cluster.start([0, 1]);
  await expect.poll(backups, PATIENCE).toHaveLength(5);
  // The third might run an earlier release, which would stop at the command.
  expect((await headerAt(cluster, 0)).clusterIdentity).toBe(0n);
  await cluster.start([2]);
  await expect.poll(backups, PATIENCE).toHaveLength(6);
  await expect
    .poll(async () => (await headerAt(cluster, 0)).clusterIdentity, PATIENCE)
    .not.toBe(0n);
  const headers = await Promise.all([0, 1, 2].map((at) => headerAt(cluster, at)));
  expect(new Set(headers.map(({ clusterIdentity }) => clusterIdentity)).size).toBe(1);
  await cluster.save();
  await rename(cluster.backup, join(snapshotDirectory, "saved.db"));
  const { errors } = await runConclave("snapshot", "status", snapshotDirectory);
  expect(errors).toContain(`of cluster ${headers[0]!.clusterIdentity.toString(16)}`);
});
