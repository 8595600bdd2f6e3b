// @module-tag membership
// @module-tag needs/processes
// @module-tag ci

import { readdir } from "node:fs/promises";
import { KV } from "@conclave/wire";
import { expect, test, vi } from "vitest";
import { silentLogger } from "../observe/logger.ts";
import { clusterOf, KEY, readyOrFailed } from "../testing/restorable-cluster.ts";

const PATIENCE = { timeout: 60_000 };
vi.setConfig({ testTimeout: 120_000 });

/** A logger, and a function that waits until it has got a warning. */
function watchedLog() {
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  return {
    logger,
    until: (text: string) => expect.poll(() => warnings.join(), PATIENCE).toContain(text),
  };
}

test("members that a survivor has rejected form no cluster after it stops, until it is wiped too", async () => {
  const cluster = await clusterOf(3, { heartbeatIntervalMs: 20, electionTimeoutMs: 100 });
  await cluster.fence();
  await cluster.stop([1, 2]);
  for (const at of [1, 2]) await cluster.erase(at);
  for (const { failed } of await Promise.all([1, 2].map((at) => cluster.launch(at)))) {
    expect((await failed).message).toContain("was replaced by another directory");
  }
  await cluster.stop();
  const { logger, until } = watchedLog();
  const waiting = await Promise.all([1, 2].map((at) => cluster.launch(at, {}, logger)));
  await until("waiting for all initial members");

  await cluster.erase(0);
  await cluster.start([0]);
  await Promise.all(waiting.map(readyOrFailed));
  expect((await cluster.callAt(0)(KV.Range, KEY)).kvs).toEqual([]);
});

test("a rejected member that is restarted before it has rejoined still joins, or is restored", async () => {
  const cluster = await clusterOf(3, { rejoinWithoutData: true });
  const fence = await cluster.fence();
  await cluster.save();
  /** Without a majority, the other members cannot replace it. */
  const rejectWithoutMajority = async (): Promise<void> => {
    await cluster.stop([1, 2]);
    await cluster.erase(2);
    await cluster.launch(2);
    await expect.poll(() => readdir(cluster.pathOf(2)), PATIENCE).toEqual([]);
    await cluster.stop([2]);
  };
  await rejectWithoutMajority();
  await cluster.start([1]);
  await cluster.start([2]);
  expect((await cluster.callAt(2)(KV.Range, KEY)).kvs).toMatchObject([{ modRevision: fence }]);

  await rejectWithoutMajority();
  await cluster.conclave("snapshot", "restore", cluster.backup, "--data-dir", cluster.pathOf(2));
});
