// @module-tag jobs
// @module-tag needs/node
// @module-tag needs/servers

import type { ScheduledRun } from "@conclave/client";
import { expect, test } from "vitest";
import { systemRuntime } from "../../../../packages/client/src/host/system-runtime.ts";
import { clientsOf } from "../../../support/client-support.ts";
import { describeEachServer } from "../../../support/each-server.ts";

describeEachServer(
  "failure mode 24, a scheduled job runs twice because clocks differ",
  (server) => {
    const clients = clientsOf(server);

    test("each scheduled time runs once, although clocks differ by seconds", async () => {
      const ran: string[] = [];
      const job = async ({ moment }: ScheduledRun) => {
        ran.push(moment.toISOString());
      };
      for (const aheadMs of [0, 0, 1_500, -1_500]) {
        const runtime = { ...systemRuntime(), wallMs: () => Date.now() + aheadMs };
        const { client } = await clients.connectThrough((channel) => channel, {}, runtime);
        client.schedule("report", "* * * * * *", job, { missed: "all" });
      }
      // The slowest clock reaches each scheduled time three seconds after the fastest.
      await expect.poll(() => new Set(ran).size, { timeout: 15_000 }).toBeGreaterThan(5);
      expect(ran).toEqual([...new Set(ran)]);
    });
  },
  { sizes: [1] },
);

describeEachServer(
  "a schedule after a clock that was far ahead",
  (server) => {
    const clients = clientsOf(server);

    test("runs on time, although that clock created it and outran its history", async () => {
      let aheadMs = 86_400_000;
      const runtime = { ...systemRuntime(), wallMs: () => Date.now() + aheadMs };
      const { client } = await clients.connectThrough((channel) => channel, {}, runtime);
      const ran: number[] = [];
      const job = ({ moment }: ScheduledRun) => void ran.push(moment.getTime());
      await using _schedule = client.schedule("fast", "* * * * * *", job, {
        missed: "all",
        history: 10,
      });
      await expect.poll(() => ran.length, { timeout: 15_000 }).toBeGreaterThan(0);
      aheadMs += 15_000;
      await expect.poll(() => ran.length, { timeout: 15_000 }).toBeGreaterThan(15);
      aheadMs = 0;
      const onTime = () => ran.filter((momentMs) => momentMs <= Date.now());
      await expect.poll(() => onTime().length, { timeout: 15_000 }).toBeGreaterThan(0);
      expect(ran).toEqual([...new Set(ran)]);
    }, 60_000);
  },
  { sizes: [1], kinds: ["conclave"] },
);
