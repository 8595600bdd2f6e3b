// @module-tag locks
// @module-tag needs/node
// @module-tag needs/servers

import type { Client } from "@conclave/client";
import { expect, test } from "vitest";
import { clientsOf } from "../../../support/client-support.ts";
import { describeEachServer } from "../../../support/each-server.ts";
import { eventually } from "../../../support/eventually.ts";

const TXN = "/etcdserverpb.KV/Txn";
const RANGE = "/etcdserverpb.KV/Range";

/** Each acquires something below `job/` and releases it. */
const USES: Readonly<Record<string, (client: Client) => Promise<unknown>>> = {
  "a lock": (client) => client.locks.request("job", () => {}),
  "a lock if it is free": async (client) => (await client.locks.try("job"))?.release(),
  "a term": async (client) => (await client.election("job").campaign()).resign(),
  "a registration": async (client) =>
    (await client.services.register("job", { addr: "10.0.0.1:80" }, { drain: 0 })).close(),
  "an instance that becomes unhealthy": async (client) => {
    let isHealthy = true;
    const options = { health: () => isHealthy, healthInterval: 20 };
    const registration = await client.services.register("job", { addr: "10.0.0.1:80" }, options);
    isHealthy = false;
    await eventually(() => expect(registration.state).toBe("unhealthy"));
    await eventually(async () => expect(await client.kv.count("conclave.health/")).toBe(1));
  },
};

describeEachServer(
  "failure mode 8, the orphan entry",
  (server) => {
    const clients = clientsOf(server);

    test("an entry whose creation got no response and was then cancelled blocks nobody", async () => {
      // A session that is renewed for other locks would keep the orphan forever. Here its lease alone would keep it for an hour.
      const { client, faults, clock } = await clients.connectSkipping();
      await client.session.open();
      let lost = 0;
      faults.faultOf = (path) => {
        if (path !== TXN && path !== RANGE) return undefined;
        lost += 1;
        return path === TXN ? "drop-answer" : "drop-request";
      };
      const given = client.locks.acquire("job", { timeout: "1m" });
      await eventually(() => expect(lost).toBeGreaterThan(1));
      clock.advance(60_000);
      await expect(given).rejects.toMatchObject({ code: "TIMEOUT" });
      faults.faultOf = () => undefined;
      const other = await clients.connect();
      await (await other.locks.acquire("job", { timeout: "10s" })).release();
    });

    test.each(Object.keys(USES))(
      "a request for %s that arrives after the release leaves no key",
      async (what) => {
        const { client, faults } = await clients.connectFaulty({ session: { ttl: "60s" } });
        await client.session.open();
        faults.failNext(TXN, "hold-request");
        await USES[what]!(client);
        const other = await clients.connect();
        const read = () => other.kv.getAll({ prefix: "job/" });
        // Background cleanup finishes before the request arrives.
        await eventually(() => expect(faults.underWay).toBe(0));
        const before = await read();
        expect(await faults.sendHeld()).toBe(1);
        // Two revisions: the key was created, and deleted.
        await eventually(async () =>
          expect(await read()).toMatchObject({ items: [], revision: before.revision + 2 }),
        );
      },
    );
  },
  { sizes: [1] },
);
