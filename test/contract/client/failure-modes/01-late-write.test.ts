// @module-tag fencing
// @module-tag needs/node
// @module-tag needs/servers

import type { Clock } from "@conclave/base";
import { expect, test } from "vitest";
import { systemRuntime } from "../../../../packages/client/src/host/system-runtime.ts";
import { clientsOf } from "../../../support/client-support.ts";
import { describeEachServer } from "../../../support/each-server.ts";
import { eventually } from "../../../support/eventually.ts";
import { HeldCaller } from "./held-caller.ts";

const TXN = "/etcdserverpb.KV/Txn";

describeEachServer(
  "failure mode 1, the write after a pause",
  (server) => {
    const clients = clientsOf(server);

    test("a holder that was paused beyond its deadline finds its signal aborted on the next line", async () => {
      const system = systemRuntime();
      let pausedMs = 0;
      const clock: Clock = {
        nowMs: () => system.clock.nowMs() + pausedMs,
        setTimer: (delayMs, callback) => system.clock.setTimer(delayMs, callback),
      };
      const options = { session: { ttl: "1m" } } as const;
      const { client } = await clients.connectThrough((channel) => channel, options, {
        ...system,
        clock,
      });
      const lock = await client.locks.acquire("job");
      pausedMs = 60_000; // No timer has run, and the server would still accept the write.
      expect(lock.signal.aborted).toBe(true);
      expect(() => lock.assert()).toThrow(/lost/);
      const late = lock.kv.put("state", "late");
      await expect(late).rejects.toMatchObject({ code: "LOCK_LOST", outcome: "not-applied" });
      expect(await client.kv.get("state")).toBeNull();
    });

    test("a write that was sent in time but arrives after the successor's is rejected on arrival", async () => {
      const { client, caller } = await clients.connectThrough((channel) => new HeldCaller(channel));
      const other = await clients.connect();
      const lock = await client.locks.acquire("job");
      caller.hold("requests", TXN);
      const late = lock.kv.put("state", "late");
      const refused = expect(late).rejects.toMatchObject({ code: "LOCK_LOST" });
      await eventually(() => expect(caller.heldCount).toBe(1));
      await other.leases.revoke(await client.session.open());
      const next = await other.locks.acquire("job");
      expect(next.fence > lock.fence).toBe(true);
      await next.kv.put("state", "new");
      caller.letGo();
      await refused;
      expect((await other.kv.get("state"))?.text).toBe("new");
      await next.release();
    });
  },
  { sizes: [1] },
);
