// @module-tag leases
// @module-tag needs/processes

import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { createChannel } from "@conclave/rpc";
import { expect, onTestFinished, test } from "vitest";
import { connectOver } from "../../../packages/client/src/connect.ts";
import { systemRuntime } from "../../../packages/client/src/host/system-runtime.ts";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer, type ServerUnderTest } from "../../support/each-server.ts";

const DAY_MS = 86_400_000;

/** A client on the named host that knows one address. */
async function connectFrom(
  server: ServerUnderTest,
  namespace: string,
  host: string,
  aheadMs: () => number,
) {
  const runtime = {
    ...systemRuntime(),
    process: `1@${host}`,
    wallMs: () => Date.now() + aheadMs(),
  };
  const channel = createChannel({ endpoints: server.deployment.endpoints.slice(0, 1) });
  const client = await connectOver(() => channel, { namespace }, runtime);
  onTestFinished(() => client.close());
  return client;
}

describeEachServer(
  "a process whose clock is wrong by a day",
  (server) => {
    const clients = clientsOf(server);

    async function connectSkewed(aheadMs: () => number) {
      // A single member needs the word of a correct host.
      if (server.deployment.endpoints.length === 1) {
        const correct = await connectFrom(server, clients.namespace, "correct", () => 0);
        await correct.queue<string>("other").add("", { delay: "1h" });
      }
      return await connectFrom(server, clients.namespace, "skewed", aheadMs);
    }

    test.each([DAY_MS, -DAY_MS])(
      "runs delayed jobs and retries when they are due (%i ms)",
      async (skewMs) => {
        const jobs = (await clients.connect()).queue<string>("jobs");
        await jobs.add("later", { delay: "1h" });
        await jobs.add("soon", { delay: "300ms" });
        const ran: string[] = [];
        const skewed = await connectSkewed(() => skewMs);
        const failing = skewed.queue<string>("jobs").work(
          (job) => {
            ran.push(job.value);
            throw new Error("try again");
          },
          { retries: 1, backoff: "2s", onError: () => {} },
        );
        await expect.poll(() => ran.length, { timeout: 15_000 }).toBeGreaterThan(0);
        await failing.close();
        await using _worker = jobs.work((job) => void ran.push(job.value));
        await expect.poll(() => ran, { timeout: 30_000 }).toEqual(["soon", "soon"]);
      },
      60_000,
    );

    test.each([DAY_MS, -DAY_MS])(
      "delays the jobs that it adds by the requested time (%i ms)",
      async (skewMs) => {
        const skewed = await connectSkewed(() => skewMs);
        const jobs = skewed.queue<string>("jobs");
        await jobs.add("later", { delay: "1h" });
        const ops = [jobs.op("later", { delay: "1h" }), jobs.op("soon", { delay: "300ms" })];
        await skewed
          .txn()
          .then(...ops)
          .commit();
        await jobs.add("soon", { delay: "1s" });
        const ran: string[] = [];
        await using _worker = jobs.work((job) => void ran.push(job.value));
        await expect.poll(() => ran, { timeout: 30_000 }).toEqual(["soon", "soon"]);
        expect(await jobs.counts()).toMatchObject({ delayed: 2 });
      },
      60_000,
    );

    test("starts no delayed job when its clock is set while it works", async () => {
      let skewMs = 0;
      const jobs = (await clients.connect()).queue<string>("jobs");
      const ran: string[] = [];
      const skewed = await connectSkewed(() => skewMs);
      await using _worker = skewed.queue<string>("jobs").work((job) => void ran.push(job.value));
      await jobs.add("later", { delay: "1h" });
      await jobs.add("first", { delay: "100ms" });
      await expect.poll(() => ran, { timeout: 15_000 }).toEqual(["first"]);
      skewMs = DAY_MS;
      await jobs.add("second", { delay: "1s" });
      await expect.poll(() => ran, { timeout: 15_000 }).toEqual(["first", "second"]);
    }, 60_000);

    test.each([
      { who: "writer", writerMs: -DAY_MS, callerMs: 0 },
      { who: "second caller", writerMs: 0, callerMs: DAY_MS },
    ])("does not make once run again as the $who", async ({ writerMs, callerMs }) => {
      const writer = await connectSkewed(() => writerMs);
      const caller = await connectSkewed(() => callerMs);
      expect(await writer.once("digest", () => "first", { keep: "1h" })).toBe("first");
      expect(await caller.once("digest", () => "second", { keep: "1h" })).toBe("first");
    });

    test("starts no scheduled run early, before or after its clock is set", async () => {
      let skewMs = DAY_MS;
      const skewed = await connectSkewed(() => skewMs);
      const earlyMs: number[] = [];
      await using _schedule = skewed.schedule("report", "* * * * * *", ({ moment }) => {
        earlyMs.push(moment.getTime() - Date.now());
      });
      await expect.poll(() => earlyMs.length, { timeout: 15_000 }).toBeGreaterThan(0);
      skewMs = 2 * DAY_MS;
      await sleep(1_000);
      const before = earlyMs.length;
      await expect.poll(() => earlyMs.length, { timeout: 15_000 }).toBeGreaterThan(before);
      expect(Math.max(...earlyMs)).toBeLessThan(1_000);
    }, 60_000);
  },
  { sizes: [3, 1], kinds: ["conclave"] },
);

describeEachServer(
  "a wrong clock that nothing outvotes",
  (server) => {
    const clients = clientsOf(server);

    test.each([
      { who: "writer", writerMs: -DAY_MS, callerMs: 0 },
      { who: "caller", writerMs: 0, callerMs: DAY_MS },
    ])(
      "does not repeat the once of another process as the $who",
      async ({ writerMs, callerMs }) => {
        const writer = await connectFrom(server, clients.namespace, hostname(), () => writerMs);
        const caller = await connectFrom(server, clients.namespace, hostname(), () => callerMs);
        await writer.once("digest", () => "first", { keep: "1h" });
        const key = "conclave.jobs/once/digest";
        const record = { ...JSON.parse((await writer.kv.get(key))!.text), pid: process.pid + 1 };
        await writer.kv.put(key, JSON.stringify(record), { keepLease: true });
        expect(await caller.once("digest", () => "second", { keep: "1h" })).toBe("first");
      },
    );
  },
  { sizes: [1] },
);
