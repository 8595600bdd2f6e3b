// @module-tag locks
// @module-tag leases
// @module-tag needs/node
// @module-tag needs/servers

import { expect, test } from "vitest";
import { clientsOf } from "../../../support/client-support.ts";
import { describeEachServer } from "../../../support/each-server.ts";
import { eventually } from "../../../support/eventually.ts";
import { HeldCaller } from "./held-caller.ts";

const GRANT = "/etcdserverpb.Lease/LeaseGrant";
const TTL_MS = 60_000;
const MARGIN_MS = 10_000;
const LATE_MS = 15_000;
const session = { ttl: TTL_MS, margin: MARGIN_MS };

describeEachServer(
  "failure mode 2, the client that overestimates its lease",
  (server) => {
    const clients = clientsOf(server);

    test("a late response extends the lease from the time of the request, minus the margin", async () => {
      const { client, caller, clock } = await clients.connectTimelessThrough(
        (channel) => new HeldCaller(channel),
        { session },
      );
      caller.hold("answers", GRANT);
      const opening = client.session.open();
      await eventually(() => expect(caller.heldCount).toBe(1));
      clock.advance(LATE_MS);
      caller.letGo();
      await opening;
      expect(client.session.remaining()).toBe(TTL_MS - MARGIN_MS - LATE_MS);
    });

    test("the signal aborts one margin before the server can delete the key", async () => {
      const { client, faults, clock } = await clients.connectTimeless({ session });
      const observer = await clients.connect();
      const lock = await client.locks.acquire("job");
      faults.cutOffStreams();
      faults.faultOf = () => "drop-request";
      clock.advance(TTL_MS - MARGIN_MS - 1);
      expect(lock.signal.aborted).toBe(false);
      clock.advance(1);
      expect(lock.signal.aborted).toBe(true);
      const { leaseId } = (await observer.kv.get(lock.key))!;
      expect(await observer.leases.timeToLive(leaseId)).toMatchObject({ grantedTtl: TTL_MS });
      faults.faultOf = () => undefined;
    });
  },
  { sizes: [1] },
);
