// @module-tag locks
// @module-tag leases
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import { expect, test } from "vitest";
import { clientsOf, SHORTEST_SESSION } from "../../../support/client-support.ts";
import { describeEachServer } from "../../../support/each-server.ts";
import { blockThread } from "../block-thread.ts";

describeEachServer(
  "failure mode 19, the busy thread that cannot renew",
  (server) => {
    const clients = clientsOf(server);

    test("a thread that computes for longer than its TTL keeps its lock", async () => {
      const client = await clients.connect({ session: SHORTEST_SESSION });
      await client.locks.request("job", async (lock) => {
        blockThread(5_500);
        expect(lock.remaining()).toBeGreaterThan(0);
        await null;
        expect(lock.signal.aborted).toBe(false);
        await lock.verify();
        await lock.kv.put("result", "computed");
      });
      expect((await client.kv.get("result"))?.text).toBe("computed");
    });
  },
  { sizes: [1] },
);
