// @module-tag elections
// @module-tag needs/processes

import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@conclave/client";
import { expect, test } from "vitest";
import { aborted, clientsOf, SHORTEST_SESSION } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";

/** A single call, with all its retries, gives up after this. */
const CALL = "4s";

describeEachServer(
  "SDK waits during an outage",
  (server) => {
    const clients = clientsOf(server);

    test("a wait lasts until its own timeout, whether it began before the outage or during it", async () => {
      const session = { ttl: "40s" } as const;
      const holder = await clients.connect({ session, timeout: CALL });
      const [before, during] = await Promise.all([
        clients.connect({ session, timeout: CALL }),
        clients.connect({ session, timeout: CALL }),
      ]);
      const timeout = "35s";
      const waitsOf = (client: typeof before) => [
        client.locks.request("l", { timeout }, () => "locked"),
        client.locks.request("g", { timeout, permits: 1, of: 1 }, () => "permitted"),
        client
          .election("e")
          .campaign({ timeout })
          .then((term) => term.resign()),
        client.barrier("b").wait({ timeout }),
        client.latch("c").wait({ timeout }),
        client.barrier("p", { parties: 2 }).arriveAndWait({ timeout }),
      ];
      const locks = [
        await holder.locks.acquire("l"),
        await holder.locks.acquire("g", { permits: 1, of: 1 }),
        await holder.election("e").campaign(),
      ];
      await holder.barrier("b").hold();
      const [member] = server.deployment.members;
      const waits = waitsOf(before);
      await sleep(300);
      await member!.kill();
      waits.push(...waitsOf(during));
      await sleep(5_000);
      await member!.restart();
      await holder.kv.put("k", "v", { timeout: "10s" });
      for (const lock of locks) await lock.release();
      await holder.barrier("b").release();
      await holder.latch("c", { count: 1 }).countDown();
      const ends = await Promise.allSettled(waits);
      expect(ends.filter(({ status }) => status === "rejected")).toEqual([]);
    }, 60_000);

    test("a wait with a timeout outlives its session, and continues on the next one", async () => {
      const [holder, waiter] = [
        await clients.connect({ session: { ttl: "40s" } }),
        await clients.connect({ session: SHORTEST_SESSION }),
      ];
      const lock = await holder.locks.acquire("l");
      const term = await holder.election("e").campaign();
      const waits = [
        waiter.locks.request("l", { timeout: "30s" }, () => "done"),
        waiter.locks.request("l", { timeout: "30s" }, () => "done"),
        waiter
          .election("e")
          .campaign({ timeout: "30s" })
          .then(async (won) => await won.resign()),
      ];
      await eventually(async () => expect((await holder.locks.query("l")).pending).toHaveLength(2));
      const { signal } = waiter.session;
      const [member] = server.deployment.members;
      await member!.kill();
      await aborted(signal);
      await member!.restart();
      await Promise.all([lock.release(), term.resign()]);
      expect(await Promise.all(waits)).toEqual(["done", "done", "released"]);
    }, 60_000);

    // A restarted server resets each lease to its full TTL: 20 s here, of which a session relies on 7 s.
    test("after an outage, leaderships and locks are acquired immediately, long before the old entries would expire", async () => {
      const session = { ttl: "20s", margin: "13s" } as const;
      const workers = await Promise.all([1, 2, 3].map(() => clients.connect({ session })));
      const stop = new AbortController();
      const fences: number[] = [];
      const locked: number[] = [];
      const lock = async (client: Client): Promise<void> => {
        while (!stop.signal.aborted) {
          const holding = client.locks.request("l", async ({ fence, lost }) => {
            locked.push(fence.revision);
            await aborted(AbortSignal.any([lost, stop.signal]));
          });
          await holding.catch(() => {});
        }
      };
      const lead = (client: Client) =>
        client.election("e").lead(
          async (term) => {
            fences.push(term.fence.revision);
            await term.until();
          },
          { signal: stop.signal },
        );
      const working = workers.flatMap((client) => [lead(client), lock(client)]);
      await eventually(() => expect([fences.length, locked.length]).toEqual([1, 1]));
      const [member] = server.deployment.members;
      await member!.kill();
      await Promise.all(workers.map(({ session: { signal } }) => aborted(signal)));
      await member!.restart();
      await eventually(() => expect([fences.length, locked.length]).toEqual([2, 2]), 8_000);
      stop.abort();
      await Promise.all(working);
    }, 60_000);
  },
  { sizes: [1], hasOwnServer: true },
);
