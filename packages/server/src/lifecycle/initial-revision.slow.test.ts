// @module-tag fencing
// @module-tag needs/processes
// @module-tag ci

import { expect, test, vi } from "vitest";
import { restartRevision } from "../member/state/restart-revision.ts";
import { clusterOf } from "../testing/restorable-cluster.ts";

vi.setConfig({ testTimeout: 60_000 });

test("initialRevisionFromClock affects only a cluster without data", async () => {
  const cluster = await clusterOf(1);
  const restart = async (isWiped: boolean): Promise<number> => {
    await cluster.stop();
    if (isWiped) await cluster.erase(0);
    await cluster.start([0], { initialRevisionFromClock: true });
    return cluster.fence();
  };
  expect(await restart(false)).toBe(2);
  const byClock = restartRevision(1, Date.now());
  const first = await restart(true);
  expect(first).toBeGreaterThan(byClock);
  expect(await restart(false)).toBe(first + 1);
  expect(await restart(true)).toBeGreaterThan(first + 1);
});

test("saving and restoring an empty cluster raises its fences too", async () => {
  const cluster = await clusterOf(1, { initialRevisionFromClock: true });
  const before = await cluster.fence();
  await cluster.stop();
  await cluster.erase(0);
  await cluster.start([0], { initialRevisionFromClock: undefined });
  expect(await cluster.fence()).toBe(2);
  await cluster.save();
  await cluster.restore();
  await cluster.start([0], { initialRevisionFromClock: undefined });
  expect(await cluster.fence()).toBeGreaterThan(before);
});
