import type { ScheduledRun } from "@conclave/client";
import { expect, test } from "vitest";
import { systemRuntime } from "../../../../packages/client/src/runtime.ts";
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
