// @module-tag leases
// @module-tag shutdown
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import type { Worker } from "node:worker_threads";
import { connect, type SessionOptions } from "@conclave/client";
import { describe, expect, test, vi } from "vitest";
import { ScriptedCaller } from "../../../packages/client/src/testing/scripted-caller.ts";
import { aborted, clientsOf, renewals, SHORTEST_SESSION } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";

/** The test machine may stall for longer than the default stall limit. */
const WORKER = { ...SHORTEST_SESSION, keepalive: "worker", stallLimit: "1m" } as const;

/** The next thread that is started. */
function nextThread(): Promise<Worker> {
  return new Promise((resolve) => process.once("worker", resolve));
}

describeEachServer(
  "SDK sessions renewed by a worker",
  (server) => {
    const clients = clientsOf(server);
    const connectKept = (options: SessionOptions = {}) =>
      clients.connect({ session: { ...WORKER, ...options } });

    test("closing the client revokes the lease and ends the thread", async () => {
      const started = nextThread();
      const [client, other] = [await connectKept(), await clients.connect()];
      const leaseId = await client.session.open();
      const thread = await started;
      const ended = new Promise((resolve) => thread.once("exit", resolve));
      await client.close();
      await ended;
      expect(await other.leases.timeToLive(leaseId)).toBeNull();
    });

    test("a session and its fork are kept for longer than their TTL", async () => {
      const client = await connectKept();
      const fork = client.session.fork();
      const [leaseId, forkedId] = [await client.session.open(), await fork.open()];
      await renewals(client, 4); // Three per TTL.
      expect([client.session.signal.aborted, fork.signal.aborted]).toEqual([false, false]);
      expect(await client.leases.timeToLive(leaseId)).not.toBeNull();
      expect(await client.leases.timeToLive(forkedId)).not.toBeNull();
    });

    test("when the worker exits, the main thread continues renewing", async () => {
      const started = nextThread();
      const client = await connectKept();
      const leaseId = await client.session.open();
      using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
      await (await started).terminate();
      await expect
        .poll(() => warn)
        .toHaveBeenCalledWith(expect.any(String), { code: "CONCLAVE_KEEPALIVE_WORKER" });
      await renewals(client, 1);
      expect(client.session.state).toBe("held");
      expect(await client.leases.timeToLive(leaseId)).not.toBeNull();
      const restarted = nextThread();
      await client.session.fork().open();
      await restarted;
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

describe("a keep-alive worker", () => {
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
