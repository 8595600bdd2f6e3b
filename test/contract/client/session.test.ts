// @module-tag shutdown
// @module-tag leases
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import { VirtualClock } from "@conclave/base";
import { type Client, connect } from "@conclave/client";
import { createChannel } from "@conclave/rpc";
import { expect, test } from "vitest";
import { connectOver } from "../../../packages/client/src/connect.ts";
import { systemRuntime } from "../../../packages/client/src/host/system-runtime.ts";
import { aborted, clientsOf, renewals, SHORTEST_SESSION } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { freePorts } from "../../support/free-ports.ts";
import { blockThread } from "./block-thread.ts";

const SHORT = { session: SHORTEST_SESSION };
/** Renewed after 20 s, in doubt after 29 s, and lost after 42 s. */
const MINUTE = { session: { ttl: "60s" } } as const;
const opened = async (client: Client) => client.leases.timeToLive(await client.session.open());

describeEachServer(
  "SDK sessions",
  (server) => {
    const clients = clientsOf(server);

    test("a session keeps its lease for longer than its TTL, even while its stream is cut repeatedly", async () => {
      const quiet = await clients.connect(SHORT);
      const { client: disturbed, faults } = await clients.connectFaulty(SHORT);
      const leases = [await quiet.session.open(), await disturbed.session.open()];
      const cutting = setInterval(() => faults.cutStreams(), 100);
      await Promise.all([renewals(quiet, 4), renewals(disturbed, 4)]); // Three per TTL.
      clearInterval(cutting);
      expect(quiet.session.signal.aborted).toBe(false);
      expect(disturbed.session.signal.aborted).toBe(false);
      for (const id of leases) expect(await quiet.leases.timeToLive(id)).not.toBeNull();
    });

    test("a try does not overtake a close that nobody awaits", async () => {
      const { session, locks } = await clients.connect();
      for (const name of ["a", "b", "c"]) {
        const fork = session.fork();
        await locks.acquire(name, { session: fork });
        void fork.close();
        await Promise.resolve(); // Within the same step, this client still has the lock.
        expect(await locks.try(name)).not.toBeNull();
      }
    });

    test("no shard starts after another one has blocked the process beyond the TTL", async () => {
      const client = await clients.connect(SHORT);
      const stop = new AbortController();
      const wasLost: boolean[] = [];
      await client.shards("blocked", { count: 2 }).run(
        (shard) => {
          if (wasLost.push(shard.lost.aborted) > 1) return;
          blockThread(5_100);
          setImmediate(() => stop.abort());
        },
        { signal: stop.signal },
      );
      expect(wasLost).toEqual([false]);
    });

    test("after a pause, listeners on the session's signal run before other code resumes", async () => {
      const { session } = await clients.connect(SHORT);
      const order: string[] = [];
      session.signal.addEventListener("abort", () => order.push("lost"));
      await session.open();
      blockThread(session.remaining() + 100);
      await Promise.resolve();
      order.push("resumed");
      expect(order).toEqual(["lost", "resumed"]);
    });

    // Failure mode 25.
    test("a lease that an administrator revokes ends the session as revoked", async () => {
      const { client: a, clock } = await clients.connectTimeless(MINUTE);
      const b = await clients.connect();
      const { session } = a;
      await b.leases.revoke(await session.open());
      clock.advance(20_000);
      await aborted(session.signal);
      expect(session.signal.reason).toMatchObject({ code: "SESSION_LOST", reason: "revoked" });
    });

    test("an uncontended lock reports its remaining validity, and a fork has its own lease", async () => {
      const { client } = await clients.connectTimeless(MINUTE);
      await using lock = await client.locks.acquire("l");
      expect(lock.remaining()).toBe(42_000);
      await using fork = client.session.fork({ ttl: "2m" });
      expect(await fork.open()).not.toBe(await client.session.open());
      expect(fork.remaining()).toBeGreaterThan(client.session.remaining());
    });

    // Failure mode 20.
    test("closing a client revokes its lease", async () => {
      const [a, b] = [await clients.connect(), await clients.connect()];
      const leaseId = await a.session.open();
      expect(await opened(a)).not.toBeNull();
      await a.close();
      expect(await b.leases.timeToLive(leaseId)).toBeNull();
      expect(a.session.signal.reason).toMatchObject({ reason: "shutdown" });
    });

    test("connecting to a closed port fails with UNAVAILABLE, within the timeout", async () => {
      const [port] = await freePorts(1);
      const options = { timeout: "400ms" } as const;
      const refused = {
        code: expect.stringMatching(/^(UNAVAILABLE|TIMEOUT)$/),
        outcome: "not-applied",
      };
      const endpoints = [`127.0.0.1:${port}`];
      await expect(connect(endpoints, options)).rejects.toMatchObject(refused);

      const clock = new VirtualClock();
      const open = () => createChannel({ endpoints, clock });
      const connecting = connectOver(open, options, { ...systemRuntime(), clock });
      clock.advance(400); // And no further.
      await expect(connecting).rejects.toMatchObject(refused);
    });

    test("connecting with an aborted signal rejects", async () => {
      const signal = AbortSignal.abort(new Error("never mind"));
      await expect(clients.connect({ signal })).rejects.toMatchObject({ outcome: "not-applied" });
    });

    test("the signal given to connect closes the client", async () => {
      const controller = new AbortController();
      const client = await clients.connect({ signal: controller.signal });
      const lock = await client.locks.acquire("l");
      controller.abort();
      expect(lock.signal.reason).toMatchObject({ reason: "shutdown" });
    });
  },
  { sizes: [1] },
);

describeEachServer(
  "SDK sessions under failures",
  (server) => {
    const clients = clientsOf(server);

    // Failure modes 1, 2 and 3: the server is silent, so validity can no longer be proven.
    test("while the server is silent a lock enters doubt, and is lost before its TTL has passed", async () => {
      const { client, clock } = await clients.connectTimeless(MINUTE);
      const lock = await client.locks.acquire("l");
      const { session } = client;
      const [member] = server.deployment.members;
      process.kill(member!.pid, "SIGSTOP");
      try {
        clock.advance(30_000);
        expect(session.state).toBe("doubt");
        expect(lock.signal.aborted).toBe(false);
        clock.advance(12_000);
        expect(lock.signal.reason).toMatchObject({ code: "LOCK_LOST", reason: "expired" });
      } finally {
        process.kill(member!.pid, "SIGCONT");
      }
    });
  },
  { sizes: [1], hasOwnServer: true },
);

describeEachServer(
  "SDK sessions when a member dies",
  (server) => {
    const clients = clientsOf(server);

    test("reads sent to a hung member move to another one in time", async () => {
      // A read that stayed with the member would time out. simulation/client/bad-member.test.ts checks how soon it moves.
      const client = await clients.connect({ timeout: "15s" });
      await client.kv.put("a", "1");
      const [member] = server.deployment.members;
      process.kill(member!.pid, "SIGSTOP");
      try {
        for (let n = 0; n < 4; n += 1) expect((await client.kv.get("a"))?.text).toBe("1");
      } finally {
        process.kill(member!.pid, "SIGCONT");
      }
    }, 90_000);

    test("a lock is kept while any one member of three is killed and restarted", async () => {
      const client = await clients.connect({ session: { ttl: "30s", margin: "2s" } });
      const lock = await client.locks.acquire("l");
      for (const member of server.deployment.members) {
        await member.kill();
        client.session.renewNow();
        await renewals(client, 1);
        member.start();
        await member.waitHealthy();
      }
      lock.assert();
      await lock.verify();
      expect(await lock.release()).toBe("released");
    }, 60_000);
  },
  { sizes: [3], isLong: true },
);
