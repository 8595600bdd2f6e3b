// @module-tag jobs
// @module-tag adapters
// @module-tag needs/processes

import { nodeCronCoordinator } from "@conclave/client/node-cron";
import cron from "node-cron";
import { expect, onTestFinished, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";

describeEachServer(
  "the node-cron coordinator",
  (server) => {
    const clients = clientsOf(server);

    test("runs each scheduled time exactly once in one of three processes", async () => {
      const moments: string[] = [];
      let skipped = 0;
      for (let process = 0; process < 3; process += 1) {
        const task = cron.schedule(
          "* * * * * *",
          ({ date }) => void moments.push(date.toISOString()),
          {
            name: "report",
            distributed: true,
            distributedLease: 1,
            runCoordinator: nodeCronCoordinator(await clients.connect()),
          },
        );
        task.on("execution:skipped", ({ reason }) => {
          if (reason === "not-elected") skipped += 1;
        });
        onTestFinished(async () => void (await task.destroy()));
      }
      await expect
        .poll(() => Math.min(moments.length, skipped), { timeout: 30_000 })
        .toBeGreaterThan(2);
      expect(new Set(moments).size).toBe(moments.length);
    });

    test("keeps the claim on a scheduled time after its run, for a process whose clock is behind", async () => {
      const [a, b] = [await clients.connect(), await clients.connect()].map((client) => ({
        client,
        coordinator: nodeCronCoordinator(client, { keep: "10m" }),
      }));
      const moment = "report:2026-11-21T00:00:00.000Z";
      expect(await a!.coordinator.shouldRun(moment, 1)).toBe(true);
      expect(await b!.coordinator.shouldRun(moment, 1)).toBe(false);
      const { leaseId = 0n } = (await a!.client.kv.get(`node-cron/${moment}`)) ?? {};
      expect((await a!.client.leases.timeToLive(leaseId))?.grantedTtl).toBe(600_000);
      await a!.client.close(); // as when a process exits
      expect(await b!.coordinator.shouldRun(moment, 1)).toBe(false);
    });

    test("determines whether it claimed a run when the response is lost", async () => {
      const { client, faults } = await clients.connectFaulty();
      faults.failNext("/etcdserverpb.KV/Txn", "drop-answer");
      expect(await nodeCronCoordinator(client).shouldRun("report:1", 1)).toBe(true);
    });

    test("skips a run while the server is unavailable", async () => {
      const { client, faults } = await clients.connectFaulty({ retry: { retries: 0 } });
      faults.faultOf = () => "drop-request";
      const task = cron.schedule("* * * * * *", () => expect.unreachable(), {
        name: "report",
        distributed: true,
        logger: { info() {}, warn() {}, error() {}, debug() {} },
        runCoordinator: nodeCronCoordinator(client),
      });
      onTestFinished(async () => void (await task.destroy()));
      const reason = await new Promise((resolve) => {
        task.on("execution:skipped", (context) => resolve(context.reason));
      });
      expect(reason).toBe("coordinator-error");
    });
  },
  { sizes: [1] },
);
