// @module-tag leases
// @module-tag shutdown
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import { connect, type SessionOptions } from "@conclave/client";
import { describe, expect, test } from "vitest";
import { ScriptedCaller } from "../../../packages/client/src/testing/scripted-caller.ts";
import { aborted, clientsOf, renewals, SHORTEST_SESSION } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { blockThread } from "./block-thread.ts";

/** The test machine may stall for longer than the default stall limit. */
const WORKER = { ...SHORTEST_SESSION, keepalive: "worker", stallLimit: "1m" } as const;

describeEachServer(
  "SDK sessions with keepalive: worker",
  (server) => {
    const clients = clientsOf(server);
    const connectKept = (options: SessionOptions = {}) =>
      clients.connect({ session: { ...WORKER, ...options } });

    test("a session and its fork are kept for longer than their TTL", async () => {
      const client = await connectKept();
      const fork = client.session.fork();
      const [leaseId, forkedId] = [await client.session.open(), await fork.open()];
      await renewals(client, 4); // Three per TTL.
      expect([client.session.signal.aborted, fork.signal.aborted]).toEqual([false, false]);
      expect(await client.leases.timeToLive(leaseId)).not.toBeNull();
      expect(await client.leases.timeToLive(forkedId)).not.toBeNull();
    });

    test("a session without a lock outlasts a block that is longer than its TTL", async () => {
      const client = await connectKept();
      await using term = await client.election("e").campaign();
      blockThread(5_500);
      await term.verify();
    });

    test("a lease that an administrator revokes ends the session as revoked", async () => {
      const client = await connectKept({ ttl: "1m" });
      const { session } = client;
      await client.leases.revoke(await session.open());
      session.renewNow();
      await aborted(session.signal);
      expect(session.signal.reason).toMatchObject({ reason: "revoked" });
    });

    test("while renewWhile returns false the session is in doubt, and it is lost at its deadline", async () => {
      let isHealthy = true;
      const client = await connectKept({ renewWhile: () => isHealthy });
      await client.session.open();
      await renewals(client, 1);
      await eventually(() => expect(client.session.state).toBe("held")); // The next renewal may be late.
      isHealthy = false;
      await eventually(() => expect(client.session.state).toBe("doubt"));
      await aborted(client.session.signal);
      // "stalled" if the machine delays the timer. The unit test of sessions checks the exact reason.
      expect(client.session.signal.reason.reason).toMatch(/^(expired|stalled)$/);
    });
  },
  { sizes: [1] },
);

describe("keepalive: worker", () => {
  test("is rejected immediately with a transport that cannot be passed to a thread", async () => {
    const options = { transport: () => new ScriptedCaller(), session: WORKER };
    await expect(connect("127.0.0.1:1", options)).rejects.toThrow(/requires the default transport/);
  });

  test("is rejected immediately with TLS options that cannot be passed to a thread", async () => {
    const tls = { checkServerIdentity: () => undefined };
    await expect(connect("https://127.0.0.1:1", { tls, session: WORKER })).rejects.toThrow(
      /cannot be passed to a worker thread/,
    );
  });
});
