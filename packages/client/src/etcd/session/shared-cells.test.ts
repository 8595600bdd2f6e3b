// @module-tag leases
// @module-tag needs/node

import { expect, test } from "vitest";
import { Heartbeat, SharedLease } from "./shared-cells.ts";

test("both threads see the same lease state in shared memory", () => {
  const worker = new SharedLease();
  const main = new SharedLease(worker.buffer);
  expect(main.renewals).toBe(0);
  worker.onRenewed({ sentAtMs: 1_234.5, ttlMs: 9_000, tookMs: 3 });
  worker.onRenewed({ sentAtMs: 5_000, ttlMs: 9_000, tookMs: 1.2 });
  expect(main.renewals).toBe(2);
  expect(main.lastRenewal()).toEqual({ sentAtMs: 5_000, ttlMs: 9_000, tookMs: 2 });
  main.withhold(true);
  worker.obstacle = "refused";
  expect([worker.isWithheld, main.obstacle]).toEqual([true, "refused"]);
  main.onMainRenewed();
  expect(main.obstacle).toBeNull();
  main.withhold(false);
  expect(worker.isWithheld).toBe(false);
});

test("times are rounded down, so that a lease never seems to live longer", () => {
  const shared = new SharedLease();
  shared.onRenewed({ sentAtMs: 1.000_9, ttlMs: 1_000, tookMs: 1 });
  expect(shared.lastRenewal().sentAtMs).toBe(1);
});

test("the standby thread reads the time of the last heartbeat", () => {
  const main = new Heartbeat();
  const worker = new Heartbeat(main.buffer);
  main.beat(10_000);
  expect(worker.lastMs).toBe(10_000);
});
