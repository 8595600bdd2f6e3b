// @module-tag locks
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import { expect, test } from "vitest";
import { clientsOf } from "../../../support/client-support.ts";
import { describeEachServer } from "../../../support/each-server.ts";
import { blockThread } from "../block-thread.ts";

describeEachServer(
  "failure mode 18, the holder that hangs but is renewed",
  (server) => {
    const clients = clientsOf(server);

    test("a thread that hangs for longer than its stall limit is no longer renewed, and is notified first", async () => {
      // The standby thread has no manual clock. This is the shortest TTL that a stall of the machine does not reach.
      const session = {
        ttl: "6s",
        margin: "200ms",
        keepalive: "worker",
        stallLimit: "1s",
      } as const;
      const [holder, other] = [await clients.connect({ session }), await clients.connect()];
      const lock = await holder.locks.acquire("job");
      const leaseId = await holder.session.open();
      const order: string[] = [];
      lock.signal.addEventListener("abort", () => order.push("aborted"));
      const goesOn = Promise.resolve().then(() => order.push("goes on"));
      blockThread(7_000);
      await goesOn;
      expect(order).toEqual(["aborted", "goes on"]);
      expect(lock.signal.reason).toMatchObject({ code: "LOCK_LOST", reason: "stalled" });
      // The last renewal was sent 6 s ago or earlier. A lease that is still renewed has about 4 s or more left.
      expect((await other.leases.timeToLive(leaseId))?.remaining ?? 0).toBeLessThan(3_000);
    });

    test("work that hangs without blocking its thread loses the lock after maxHold, and the next waiter gets it", async () => {
      const [holder, other] = [await clients.connect(), await clients.connect()];
      const begun = Promise.withResolvers<void>();
      const hung = holder.locks.request("job", { maxHold: "200ms" }, (lock) => {
        begun.resolve();
        return new Promise((resolve) => lock.signal.addEventListener("abort", resolve));
      });
      hung.catch(() => {});
      await begun.promise;
      await (await other.locks.acquire("job", { timeout: "10s" })).release();
      await expect(hung).rejects.toMatchObject({ code: "LOCK_LOST", reason: "max-hold" });
      holder.session.assert();
    });
  },
  { sizes: [1] },
);
