// @module-tag barriers
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@conclave/client";
import { expect, test } from "vitest";
import type { FaultyCaller } from "../../../packages/client/src/testing/faulty-caller.ts";
import { clientsOf, idle } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";

const TXN = "/etcdserverpb.KV/Txn";

describeEachServer(
  "barriers under faults",
  (server) => {
    const clients = clientsOf(server);
    const fleet = (size: number) =>
      Promise.all(Array.from({ length: size }, () => clients.connect()));
    const pair = (client: Client) => client.barrier("b", { parties: 2 });
    const untilWaiting = (client: Client, count: number) =>
      eventually(async () => expect(await pair(client).waiting()).toBe(count));
    /** The current state of `wait`: "pending", its value, or its error. */
    const stateOf = <T>(wait: Promise<T>, afterMs: number) =>
      Promise.race([wait.catch((error: unknown) => error), sleep(afterMs, "pending")]);
    /** Refuses every call after the next one to `last`. */
    const refuseAfter = (faults: FaultyCaller, last: string, fault?: "drop-answer") => {
      faults.faultOf = (path) => {
        if (path !== last) return undefined;
        faults.faultOf = () => "refuse";
        return fault;
      };
    };
    /** Lets one transaction through, and drops the following ones. */
    const loseAfterFirst = (faults: FaultyCaller) => {
      let passed = 0;
      faults.faultOf = (path) => {
        if (path !== TXN) return undefined;
        passed += 1;
        return passed > 1 ? "drop-request" : undefined;
      };
    };

    test("a name that arrives again breaks the generation, and counts once in the next", async () => {
      const [a, restarted, b] = await fleet(3);
      const first = pair(a!).arriveAndWait({ step: 1, by: "eu/1" });
      const told = expect(first).rejects.toMatchObject({ code: "BARRIER_BROKEN" });
      await untilWaiting(b!, 1);
      const again = pair(restarted!).arriveAndWait({ step: 1, by: "eu/1" });
      await told;
      await untilWaiting(b!, 1);
      expect(await pair(b!).arriveAndWait({ step: 1, by: "eu/" })).toEqual({
        generation: 2,
        isLast: true,
      });
      expect(await again).toEqual({ generation: 2, isLast: false });
      await expect(pair(b!).enter({ step: 1, by: {} as never })).rejects.toThrow(TypeError);
    });

    test("the key of a failed call does not count beside its retry", async () => {
      const { client: a, faults } = await clients.connectFaulty();
      const [b] = await fleet(1);
      const stop = new AbortController();
      const first = pair(a).arriveAndWait({ signal: stop.signal });
      await untilWaiting(b!, 1);
      faults.faultOf = () => "drop-request";
      stop.abort();
      await expect(first).rejects.toMatchObject({ code: "CANCELLED", outcome: "unknown" });
      faults.faultOf = (path) => (path.endsWith("/DeleteRange") ? "drop-request" : undefined);
      const again = pair(a).arriveAndWait();
      await eventually(async () => expect(await b!.kv.get("b/rounds")).not.toBeNull());
      expect((await b!.kv.get("b/rounds"))?.text).toContain('"tripped":false');
      faults.faultOf = () => undefined;
      await Promise.all([again, pair(b!).arriveAndWait()]);
    });

    test("a cancelled leave still takes effect", async () => {
      const [a, b] = await fleet(2);
      const [first, second] = await Promise.all([pair(a!).enter(), pair(b!).enter()]);
      const leaving = first.leave({ signal: AbortSignal.abort("no") });
      await expect(leaving).rejects.toMatchObject({ code: "CANCELLED", outcome: "unknown" });
      await second.leave();
    });

    test("a hold is in doubt if its response is lost and the key cannot be read", async () => {
      const { client, faults } = await clients.connectFaulty({ retry: { retries: 0 } });
      refuseAfter(faults, TXN, "drop-answer");
      await expect(client.barrier("gate").hold()).rejects.toMatchObject({ outcome: "unknown" });
      faults.faultOf = () => undefined;
      expect(await client.barrier("gate").isHeld()).toBe(true);
    });

    test("a release is in doubt if it fails after the waiters have passed", async () => {
      const { client, faults } = await clients.connectFaulty({ retry: { retries: 0 } });
      await client.barrier("gate").hold({ session: "shared" });
      refuseAfter(faults, TXN);
      await expect(client.barrier("gate").release()).rejects.toMatchObject({ outcome: "unknown" });
      faults.faultOf = () => undefined;
      expect(await client.barrier("gate").isHeld()).toBe(false);
    });

    test("the removal of a latch is in doubt if only its names remain", async () => {
      const { client, faults } = await clients.connectFaulty({ retry: { retries: 0 } });
      const latch = client.latch("many", { count: 500 });
      await Promise.all(Array.from({ length: 210 }, (_, at) => latch.countDown({ by: `${at}` })));
      refuseAfter(faults, "/etcdserverpb.KV/DeleteRange");
      await expect(latch.remove()).rejects.toMatchObject({ outcome: "unknown" });
      faults.faultOf = () => undefined;
      expect(await latch.left()).toBe(500);
    });

    test("a leave that failed without a connection takes effect after reconnecting", async () => {
      const { client: a, faults } = await clients.connectFaulty({ retry: { retries: 0 } });
      const [b] = await fleet(1);
      const [first, second] = await Promise.all([pair(a).enter(), pair(b!).enter()]);
      faults.faultOf = () => "drop-request";
      await expect(first.leave({ timeout: 300 })).rejects.toThrow();
      faults.faultOf = () => undefined;
      await second.leave();
    });

    test("the parties of a barrier with a nested name are not counted", async () => {
      const [a, b] = await fleet(2);
      const longer = b!.barrier("b/eu", { parties: 2 });
      longer.arriveAndWait().catch(() => {});
      await eventually(async () => expect(await longer.waiting()).toBe(1));
      expect(await stateOf(pair(a!).arriveAndWait(), 300)).toBe("pending");
    });

    test("a party whose key was deleted while it was disconnected is not released with the others", async () => {
      const { client: a, faults } = await clients.connectFaulty();
      const [b, c] = await fleet(2);
      const waiting = pair(a).arriveAndWait();
      const told = expect(waiting).rejects.toMatchObject({
        code: "BARRIER_BROKEN",
        outcome: "unknown",
      });
      await untilWaiting(b!, 1);
      await idle(a, faults);
      faults.cutOffStreams();
      await b!.kv.deleteAll({ prefix: "b/" });
      const done = await Promise.all([pair(b!).arriveAndWait(), pair(c!).arriveAndWait()]);
      expect(done.map(({ generation }) => generation)).toEqual([1, 1]);
      faults.restoreStreams();
      await told;
    });

    test("a surplus party that gave up is not counted", async () => {
      const { client: b, faults: lost } = await clients.connectFaulty();
      const { client: c, faults, clock } = await clients.connectSkipping();
      const [a, d] = await fleet(2);
      const first = pair(a!).arriveAndWait();
      await untilWaiting(d!, 1);
      loseAfterFirst(lost); // It arrives, but cannot trip the barrier.
      const second = pair(b).arriveAndWait();
      await untilWaiting(d!, 2);
      faults.faultOf = (path) => (path.endsWith("/DeleteRange") ? "drop-request" : undefined);
      const third = pair(c).arriveAndWait({ timeout: "1m" });
      await c.session.open();
      await idle(c, faults);
      clock.advance(60_000);
      await expect(third).rejects.toMatchObject({ code: "TIMEOUT", outcome: "not-applied" });
      lost.faultOf = () => undefined;
      await Promise.all([first, second]);
      expect(await stateOf(pair(d!).arriveAndWait(), 300)).toBe("pending");
    });

    test("a party that cannot determine whether the barrier tripped reports an unknown outcome", async () => {
      const { client: a, faults, clock } = await clients.connectSkipping();
      const [b] = await fleet(1);
      const waiting = pair(a).arriveAndWait({ timeout: "1m" });
      const told = expect(waiting).rejects.toMatchObject({ code: "TIMEOUT", outcome: "unknown" });
      await untilWaiting(b!, 1);
      faults.cutOffStreams();
      faults.faultOf = () => "drop-request";
      await pair(b!).arriveAndWait();
      clock.advance(60_000);
      await told;
      faults.faultOf = () => undefined; // Otherwise close() waits for its timeout.
    });

    test("an arrival that is delivered after its party has moved on is not counted", async () => {
      const [b] = await fleet(1);
      let deliver = async () => {};
      const { client: a } = await clients.connectThrough((channel) => {
        let sent = 0;
        return {
          unary(path, request, options, callback) {
            if (path === TXN) sent += 1;
            if (path !== TXN || sent !== 1) return channel.unary(path, request, options, callback);
            deliver = () => new Promise((done) => channel.unary(path, request, {}, () => done()));
            const lost = { code: 14, message: "connection lost" };
            setImmediate(() => callback({ ...lost, metadata: {}, details: [] } as never, null));
          },
          stream: channel.stream.bind(channel),
          close: channel.close.bind(channel),
        };
      });
      await a.session.open();
      await Promise.all([pair(a).arriveAndWait(), pair(b!).arriveAndWait()]);
      await untilWaiting(b!, 0);
      await deliver();
      await sleep(100);
      expect(await pair(b!).waiting()).toBe(0);
      expect(await stateOf(pair(b!).arriveAndWait(), 300)).toBe("pending");
    });

    test.each(["release", "hold and release"])(
      "a hold request that arrives after a %s does not hold the barrier",
      async (next) => {
        const [other] = await fleet(1);
        const stop = new AbortController();
        let deliver = async () => {};
        const { client } = await clients.connectThrough((channel) => ({
          // From the transaction on, nothing that this client sends arrives in time.
          unary(path, request, options, callback) {
            if (stop.signal.aborted) return;
            if (path !== TXN) return channel.unary(path, request, options, callback);
            deliver = () => new Promise((done) => channel.unary(path, request, {}, () => done()));
            stop.abort();
            const cancelled = { code: 1, message: "cancelled", metadata: {}, details: [] };
            setImmediate(() => callback(cancelled as never, null));
          },
          stream: channel.stream.bind(channel),
          close: channel.close.bind(channel),
        }));
        await expect(client.barrier("gate").hold({ signal: stop.signal })).rejects.toThrow();
        if (next !== "release") await other!.barrier("gate").hold();
        await other!.barrier("gate").release();
        await deliver();
        expect(await other!.kv.count({ prefix: "" })).toBe(0);
      },
    );

    test("an arrival that is cancelled at any step leaves no key and no watch", async () => {
      for (const step of [1, 2, 3]) {
        const stop = new AbortController();
        let calls = Number.NEGATIVE_INFINITY;
        let watches = 0;
        const { client } = await clients.connectThrough((channel) => ({
          unary(path, request, options, callback) {
            channel.unary(path, request, options, callback);
            calls += 1;
            if (calls === step) queueMicrotask(() => stop.abort());
          },
          stream(path, ...rest) {
            const stream = channel.stream(path, ...rest);
            if (!path.endsWith("/Watch")) return stream;
            const send = stream.send.bind(stream);
            stream.send = (bytes) => {
              // The first byte is the field: 1 creates a watch, and 2 cancels one.
              watches += bytes[0]! >> 3 === 1 ? 1 : bytes[0]! >> 3 === 2 ? -1 : 0;
              return send(bytes);
            };
            return stream;
          },
          close: channel.close.bind(channel),
        }));
        await client.session.open();
        await client.mirror("other/"); // Keeps the watch stream open.
        calls = 0;
        const arriving = pair(client).arriveAndWait({ signal: stop.signal });
        await expect(arriving).rejects.toMatchObject({ code: "CANCELLED" });
        // Two writes later, the cleanup has had its response.
        for (const value of ["1", "2"]) await client.kv.put("marker", value);
        await eventually(async () => {
          expect([await client.kv.count({ prefix: "b/" }), watches]).toEqual([0, 1]);
        });
      }
    });

    test("a rejected party leaves nothing that would reject others", async () => {
      const { client: stranger, faults } = await clients.connectFaulty();
      const [a, b] = await fleet(2);
      const first = pair(a!).arriveAndWait();
      await untilWaiting(b!, 1);
      faults.faultOf = (path) => (path.endsWith("/DeleteRange") ? "drop-request" : undefined);
      const refused = stranger.barrier("b", { parties: 5 }).arriveAndWait();
      await expect(refused).rejects.toMatchObject({ code: "FAILED_PRECONDITION" });
      expect(await b!.kv.count({ prefix: "b/" })).toBe(1);
      await Promise.all([first, pair(b!).arriveAndWait()]);
    });

    test("an unrelated write to a barrier's key releases nobody", async () => {
      const [a, b] = await fleet(2);
      await a!.barrier("gate").hold();
      const waiting = b!.barrier("gate").wait();
      await sleep(100);
      await a!.kv.put("gate", "a note");
      expect(await stateOf(waiting, 300)).toBe("pending");
      await a!.barrier("gate").release();
      await waiting;
    });

    test("an interrupted release can be followed by another hold", async () => {
      const { client, faults } = await clients.connectFaulty({ retry: { retries: 0 } });
      await client.barrier("gate").hold({ session: "shared" });
      loseAfterFirst(faults);
      await expect(client.barrier("gate").release()).rejects.toThrow();
      faults.faultOf = () => undefined;
      expect(await client.barrier("gate").isHeld()).toBe(false);
      await client.barrier("gate").hold();
      expect(await client.barrier("gate").isHeld()).toBe(true);
      await client.barrier("gate").release();
    });

    test("an interrupted release takes effect: the next one finds the barrier not held", async () => {
      const { client, faults } = await clients.connectFaulty({ retry: { retries: 0 } });
      await client.barrier("gate").hold({ session: "shared" });
      loseAfterFirst(faults);
      await expect(client.barrier("gate").release()).rejects.toThrow();
      faults.faultOf = () => undefined;
      expect(await client.barrier("gate").release()).toBe(false);
      expect(await client.kv.get("gate")).toBeNull();
    });

    test("a barrier on a session whose lease is gone reports a lost session", async () => {
      const [a, b] = await fleet(2);
      await b!.leases.revoke(await a!.session.open());
      const held = a!.barrier("gate").hold({ session: "shared" });
      await expect(held).rejects.toMatchObject({ code: "SESSION_LOST" });
      const own = { session: "own" } as never;
      await expect(pair(b!).arriveAndWait(own)).rejects.toThrow(TypeError);
    });

    test("a latch's waiter continues even if the latch is removed as soon as it opens", async () => {
      const { client: waiter, faults } = await clients.connectFaulty();
      const [a] = await fleet(1);
      const waiting = waiter.latch("warm").wait();
      await idle(waiter, faults);
      faults.cutOffStreams();
      await a!.latch("warm", { count: 1 }).countDown();
      await a!.latch("warm").remove();
      faults.restoreStreams();
      await waiting;
    });

    test("waiters at a barrier or a latch are notified when the client closes", async () => {
      const [a, b] = await fleet(2);
      await a!.barrier("gate").hold();
      const waits = [b!.barrier("gate").wait(), b!.latch("warm").wait()].map((wait) =>
        expect(wait).rejects.toMatchObject({ code: "CLOSED" }),
      );
      await sleep(100);
      await b!.close();
      await Promise.all(waits);
    });
  },
  { sizes: [1] },
);
