// @module-tag locks
// @module-tag needs/node
// @module-tag needs/servers

import { expect, test } from "vitest";
import { clientsOf } from "../../../support/client-support.ts";
import { describeEachServer } from "../../../support/each-server.ts";
import { eventually } from "../../../support/eventually.ts";

describeEachServer(
  "failure mode 25, the key deleted or the lease revoked by hand",
  (server) => {
    const clients = clientsOf(server);
    /** No renewal is due during a test, so only the watch can report the loss. */
    const connectHolder = () => clients.connect({ session: { ttl: "1h" } });

    test("a holder whose key an administrator deletes is notified immediately", async () => {
      const [holder, administrator] = [await connectHolder(), await clients.connect()];
      const lock = await holder.locks.acquire("job");
      await administrator.kv.delete(lock.key);
      await eventually(() => expect(lock.signal.aborted).toBe(true));
      expect(lock.signal.reason).toMatchObject({ code: "LOCK_LOST", reason: "deleted" });
    });

    test("a holder whose lease an administrator revokes is notified immediately", async () => {
      const [holder, administrator] = [await connectHolder(), await clients.connect()];
      const lock = await holder.locks.acquire("job");
      await administrator.leases.revoke(await holder.session.open());
      await eventually(() => expect(lock.signal.aborted).toBe(true));
    });
  },
  { sizes: [1] },
);
