// @module-tag storage
// @module-tag elections
// @module-tag needs/processes

import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";

const VALUE = Buffer.alloc(200_000, "x");

describeEachServer(
  "SDK waits while the store is full",
  (server) => {
    const clients = clientsOf(server);

    test("every operation that needs a queue entry fails with NO_SPACE, once", async () => {
      const [client, holder] = [await clients.connect(), await clients.connect()];
      await client.session.open();
      const term = await holder.election("led").campaign();
      await holder.locks.acquire("held");
      let last: unknown;
      for (let n = 0; last === undefined; n += 1) {
        await client.kv.put(`filler/${n}`, VALUE).catch((error: unknown) => {
          last = error;
        });
      }
      expect(last).toMatchObject({ code: "NO_SPACE" });
      const barrier = client.barrier("b", { parties: 2 });
      const waits: Record<string, () => Promise<unknown>> = {
        "a free lock": () => client.locks.acquire("free"),
        "a lock that is held": () => client.locks.acquire("held"),
        "a try": () => client.locks.try("free"),
        "a shared try": () => client.locks.try("free", { mode: "shared" }),
        "a campaign": () => client.election("led").campaign(),
        "a resumption": () => client.election("led").resume(term.token),
        "a barrier of parties": () => barrier.arriveAndWait(),
        "a barrier": () => client.barrier("c").hold(),
        "a latch": () => client.latch("l", { count: 1 }).countDown(),
      };
      for (const [what, wait] of Object.entries(waits)) {
        const ended = await Promise.race([wait().catch((error: unknown) => error), sleep(2_000)]);
        expect(ended, what).toMatchObject({ code: "NO_SPACE", outcome: "not-applied" });
      }
      expect(await term.resign()).toBe("released");
    });
  },
  {
    sizes: [1],
    flags: ["--quota-backend-bytes", "1500000"],
  },
);
