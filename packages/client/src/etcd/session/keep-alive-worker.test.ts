// @module-tag leases
// @module-tag needs/node

import { expect, test } from "vitest";
import type { KeepAlive, LeaseToKeep } from "./keep-alive.ts";
import { WorkerKeepAlive } from "./keep-alive-worker.ts";
import type { WorkerRequest } from "./shared-cells.ts";
import { SharedLease } from "./shared-cells.ts";

const LEASE: LeaseToKeep = { leaseId: 7n, sentAtMs: 1_000, ttlMs: 9_000, marginMs: 3_000 };

/** A lease whose worker is simulated by the test. The session's clock is 400 ms ahead of the shared clock. */
function kept() {
  const told: string[] = [];
  const requests: WorkerRequest[] = [];
  const startedHere: LeaseToKeep[] = [];
  const here: KeepAlive = {
    takeUpdate: () => null,
    stalledAfterMs: () => 0,
    renewNow: () => {},
    stop: () => {},
  };
  const state = { silentForMs: 0, isHealthy: true };
  const keepAlive = new WorkerKeepAlive(
    LEASE,
    {
      onUpdate: () => told.push("news"),
      onLate: () => told.push("late"),
      onFailed: ({ message }) => told.push(message),
      onGone: () => told.push("gone"),
    },
    {
      limits: { stallLimitMs: 5_000, blockLimitMs: 60_000 },
      renewWhile: () => state.isHealthy,
      startHere: (lease) => {
        startedHere.push(lease);
        return here;
      },
      aheadMs: 400,
      nowMs: () => 1_000 + state.silentForMs,
      beatMs: () => 1_000,
      post: (request) => requests.push(request),
      onStopped: () => told.push("stopped"),
    },
  );
  keepAlive.start();
  const [first] = requests;
  if (first?.kind !== "keep") throw new Error("the worker was not told of the lease");
  return {
    keepAlive,
    told,
    requests,
    startedHere,
    state,
    first,
    worker: new SharedLease(first.cells),
  };
}

test("a protected lease survives a longer block, also if its protection ends right after", () => {
  const { keepAlive, state } = kept();
  keepAlive.protect(Number.POSITIVE_INFINITY);
  state.silentForMs = 60_000;
  keepAlive.protect(Number.NEGATIVE_INFINITY);
  expect(keepAlive.takeUpdate()).toBeNull();
  state.silentForMs += 5_001;
  expect(keepAlive.takeUpdate()).toBe("stalled");
});

test.each([
  { untilMs: Number.POSITIVE_INFINITY, silentForMs: 60_001 },
  { untilMs: 20_000, silentForMs: 20_000 },
])("a protection until $untilMs does not cover a block of $silentForMs ms", (row) => {
  const { keepAlive, state } = kept();
  keepAlive.protect(row.untilMs);
  state.silentForMs = row.silentForMs;
  expect(keepAlive.takeUpdate()).toBe("stalled");
});

test("the worker receives the lease with times of the shared clock", () => {
  const { first } = kept();
  expect(first).toMatchObject({
    lease: { ...LEASE, sentAtMs: 600 },
    limits: { stallLimitMs: 5_000 },
  });
});

test("the time after which a loss is a stall comes from the worker, on the session's clock", () => {
  const { keepAlive, worker } = kept();
  worker.stalledAfterMs = 4_000;
  expect(keepAlive.stalledAfterMs()).toBe(4_400);
  worker.stalledAfterMs = Number.POSITIVE_INFINITY;
  expect(keepAlive.stalledAfterMs()).toBeGreaterThan(1e15);
});

test("a renewal is read once from shared memory, and converted to the session's clock", () => {
  const { keepAlive, worker } = kept();
  expect(keepAlive.takeUpdate()).toBeNull();
  worker.onRenewed({ sentAtMs: 3_600, ttlMs: 9_000, tookMs: 5 });
  expect(keepAlive.takeUpdate()).toEqual({ sentAtMs: 4_000, ttlMs: 9_000, tookMs: 5 });
  expect(keepAlive.takeUpdate()).toBeNull();
});

test("a renewal that the session has not read is reported with the next heartbeat", () => {
  const { keepAlive, told, worker } = kept();
  keepAlive.onBeat();
  worker.onRenewed({ sentAtMs: 3_600, ttlMs: 9_000, tookMs: 5 });
  keepAlive.onBeat();
  keepAlive.takeUpdate();
  keepAlive.onBeat();
  expect(told).toEqual(["news"]);
});

test("a main thread that exceeded the stall limit detects the stall before its next heartbeat", () => {
  const { keepAlive, state, told } = kept();
  state.silentForMs = 5_000;
  expect(keepAlive.takeUpdate()).toBeNull();
  state.silentForMs = 5_001;
  expect(keepAlive.takeUpdate()).toBe("stalled");
  keepAlive.onBeat();
  expect(told).toEqual(["news"]);
});

test("a stall detected by the worker is final, regardless of the main thread's clock", () => {
  const { keepAlive, worker } = kept();
  worker.stall();
  expect(keepAlive.takeUpdate()).toBe("stalled");
});

test("the result of renewWhile reaches the worker with the next heartbeat", () => {
  const { keepAlive, state, worker } = kept();
  expect(worker.isWithheld).toBe(false);
  state.isHealthy = false;
  keepAlive.onBeat();
  expect(worker.isWithheld).toBe(true);
});

test("a late-renewal report is ignored if the renewal was acknowledged in the meantime", () => {
  const { keepAlive, told, worker } = kept();
  keepAlive.onLate(0);
  worker.onRenewed({ sentAtMs: 3_600, ttlMs: 9_000, tookMs: 5 });
  keepAlive.onLate(0);
  expect(told).toEqual(["late"]);
});

test("when the worker exits, the main thread continues from the last renewal", () => {
  const { keepAlive, startedHere, worker } = kept();
  worker.onRenewed({ sentAtMs: 3_600, ttlMs: 9_000, tookMs: 5 });
  keepAlive.takeUpdate();
  keepAlive.onWorkerDown();
  expect(startedHere).toEqual([{ ...LEASE, sentAtMs: 4_000 }]);
});

test("a stopped lease is not taken over when the worker exits", () => {
  const { keepAlive, startedHere, told, requests } = kept();
  keepAlive.stop();
  keepAlive.onWorkerDown();
  expect(startedHere).toEqual([]);
  expect(told).toContain("stopped");
  expect(requests.at(-1)).toEqual({ kind: "drop", leaseId: 7n });
});
