// @module-tag shutdown
// @module-tag backup
// @module-tag needs/processes

import { Maintenance } from "@conclave/wire";
import { expect, onTestFinished, test, vi } from "vitest";
import { temporaryDirectory } from "../storage/testing/directory-run.ts";
import { clusterOf } from "../testing/restorable-cluster.ts";
import { ScheduledBackups } from "./scheduled-backups.ts";

test("a stopping leader hands over its leadership while its backup is stuck", async () => {
  const snapshotDirectory = await temporaryDirectory();
  const cluster = await clusterOf(3, { snapshotDirectory, snapshotScheduleMs: 3_600_000 });
  const statusAt = (at: number) => cluster.callAt(at)(Maintenance.Status, {});
  const statuses = await Promise.all([0, 1, 2].map(statusAt));
  const leaderAt = statuses.findIndex(({ header, leader }) => header?.memberId === leader);
  const { close } = ScheduledBackups.prototype;
  let unstick = (): void => {};
  const stuck = new Promise<void>((resolve) => (unstick = resolve));
  const spy = vi.spyOn(ScheduledBackups.prototype, "close");
  spy.mockImplementation(async function (this: ScheduledBackups) {
    await Promise.all([close.call(this), stuck]);
  });
  onTestFinished(() => {
    unstick();
    spy.mockRestore();
  });

  void cluster.stop([leaderAt]);
  const formerLeaders = [0n, statuses[leaderAt]!.leader];
  await expect
    .poll(async () => (await statusAt((leaderAt + 1) % 3)).leader, { timeout: 20_000 })
    .not.toBeOneOf(formerLeaders);
}, 60_000);
