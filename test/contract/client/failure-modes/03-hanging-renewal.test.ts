// @module-tag leases
// @module-tag needs/node
// @module-tag needs/servers

import { LockLostError } from "@conclave/client";
import { createChannel } from "@conclave/rpc";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { ClosableCaller } from "../../../../packages/client/src/etcd/transport/transport.ts";
import { clientsOf } from "../../../support/client-support.ts";
import { CuttingProxy } from "../../../support/cutting-proxy.ts";
import { describeEachServer } from "../../../support/each-server.ts";
import { eventually } from "../../../support/eventually.ts";

const session = { ttl: "60s", margin: "20s" } as const;
const RENEWAL_MS = 20_000;
const LATE_MS = 10_000;
const VALID_MS = 40_000;
/** By then a holder watches its own key. */
const SETTLED_MS = 1_000;

/** A transport that does not probe members, like any custom one. The second renewal is then the only defence. */
const withoutProbes = (endpoints: readonly string[]): ClosableCaller => {
  const channel = createChannel({ endpoints });
  return {
    unary: (path, request, { failover: _, ...options }, callback) =>
      channel.unary(path, request, options, callback),
    stream: (path, { failover: _, ...options }, handler) => channel.stream(path, options, handler),
    close: () => channel.close(),
  };
};

describeEachServer(
  "failure mode 3, the renewal that hangs",
  (server) => {
    const clients = clientsOf(server);
    let networks: CuttingProxy[] = [];
    beforeEach(async () => {
      const target = server.deployment.endpoints[0]!;
      networks = await Promise.all([CuttingProxy.start(target), CuttingProxy.start(target)]);
    });
    afterEach(() => Promise.all(networks.map((network) => network[Symbol.asyncDispose]())));

    const acquired = async () => {
      const endpoints = networks.map(({ endpoint }) => endpoint);
      const { client, clock } = await clients.connectTimelessThrough(
        (direct) => {
          direct.close();
          return withoutProbes(endpoints);
        },
        { session },
      );
      const lock = await client.locks.acquire("job");
      clock.advance(SETTLED_MS);
      await client.watch("last").started(); // From now on, only renewals are sent.
      return { lock, clock };
    };

    test("a renewal without a response is resent on another connection, and the lock is kept", async () => {
      const { lock, clock } = await acquired();
      const responseLost = new Promise<void>((resolve) => {
        for (const network of networks) {
          network.arm({ direction: "down", afterBytes: 0, kind: "black-hole" }, () => {
            for (const each of networks) each.disarm();
            resolve();
          });
        }
      });
      clock.advance(RENEWAL_MS - SETTLED_MS);
      await responseLost;
      clock.advance(LATE_MS);
      await eventually(() => expect(lock.remaining()).toBe(VALID_MS));
      clock.advance(VALID_MS - RENEWAL_MS - LATE_MS); // The first deadline.
      lock.assert();
      expect(lock.signal.aborted).toBe(false);
    });

    test("when no renewal gets through, the holder is notified before the server releases the lock", async () => {
      const observer = await clients.connect();
      const { lock, clock } = await acquired();
      for (const network of networks) network.silence();
      let notifiedMs: number | undefined;
      lock.signal.addEventListener("abort", () => {
        notifiedMs = clock.nowMs();
      });
      clock.advance(VALID_MS);
      expect(notifiedMs).toBe(VALID_MS);
      expect(lock.signal.reason).toBeInstanceOf(LockLostError);
      expect(lock.signal.reason).toMatchObject({ reason: "expired" });
      expect(await observer.kv.get(lock.key)).not.toBeNull();
      for (const network of networks) network.resume();
    });
  },
  { sizes: [1] },
);
