// @module-tag elections
// @module-tag needs/node
// @module-tag needs/servers

import { expect, test } from "vitest";
import { clientsOf } from "../../../support/client-support.ts";
import { describeEachServer } from "../../../support/each-server.ts";
import { eventually } from "../../../support/eventually.ts";

describeEachServer(
  "failure mode 15, the brief disruption that is mistaken for a loss",
  (server) => {
    const clients = clientsOf(server);

    test("a lock whose renewals hang briefly is in doubt, not lost, and is held again afterwards", async () => {
      const { client, clock } = await clients.connectTimeless({ session: { ttl: "60s" } });
      const lock = await client.locks.acquire("job");
      const [member] = server.deployment.members;
      await member!.signal("SIGSTOP");
      try {
        clock.advance(30_000); // The renewal was due after 20 s, and late after 29 s.
        expect(client.session.state).toBe("doubt");
        expect(lock.signal.aborted).toBe(false);
        expect(lock.remaining()).toBeGreaterThan(0);
      } finally {
        await member!.signal("SIGCONT");
      }
      await eventually(() => expect(client.session.state).toBe("held"));
      await lock.verify();
      expect(await lock.release()).toBe("released");
    });
  },
  { sizes: [1], hasOwnServer: true },
);
