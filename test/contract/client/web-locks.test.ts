// @module-tag locks
// @module-tag adapters
// @module-tag shutdown
// @module-tag needs/node
// @module-tag needs/servers

import { webLocks } from "@conclave/client/web-locks";
import { describe, expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";

/** The behaviour that the web platform tests of the Web Locks API check. Two lock managers stand for two agents. */
describeEachServer(
  "the Web Locks API",
  (server) => {
    const clients = clientsOf(server);
    const manager = async () => webLocks(await clients.connect());
    const never = () => new Promise<never>(() => {});
    const named = (name: string) => expect.objectContaining({ name });

    test("a request resolves with what its callback returned, and rejects with what it threw", async () => {
      const locks = await manager();
      expect(await locks.request("a", (lock) => `${lock.name} ${lock.mode}`)).toBe("a exclusive");
      expect(await locks.request("a", async () => 123)).toBe(123);
      const thrown = new Error("from the callback");
      await expect(
        locks.request("a", () => {
          throw thrown;
        }),
      ).rejects.toBe(thrown);
      expect(await locks.query()).toEqual({ held: [], pending: [] });
    });

    test("a proxy or a stand-in for a client can request and query", async () => {
      const client = await clients.connect();
      for (const wrapped of [new Proxy(client, {}), { locks: client.locks } as typeof client]) {
        const locks = webLocks(wrapped);
        const snapshot = await locks.request("a", () => locks.query());
        expect(snapshot).toEqual({ held: [named("a")], pending: [] });
      }
    });

    test("requests of two agents are granted in order, shared ones together", async () => {
      const [one, two, three] = [await manager(), await manager(), await manager()];
      const order: string[] = [];
      let release = () => {};
      const first = one.request("a", () => {
        order.push("first");
        return new Promise<void>((resolve) => {
          release = resolve;
        });
      });
      await eventually(() => expect(order).toEqual(["first"]));
      const readers = [two, three].map((each) =>
        each.request("a", { mode: "shared" }, async () => {
          order.push("shared in");
          await eventually(() => expect(order.length).toBeGreaterThan(2)); // until the other one holds the lock too
          order.push("shared out");
        }),
      );
      await eventually(async () => expect((await two.query()).pending.length).toBe(2));
      release();
      await Promise.all([first, ...readers]);
      expect(order).toEqual(["first", "shared in", "shared in", "shared out", "shared out"]);
    });

    test("ifAvailable calls back with null if the lock is not free", async () => {
      const [one, two] = [await manager(), await manager()];
      await one.request("a", async () => {
        const seen = await two.request("a", { ifAvailable: true }, (lock) => lock);
        expect(seen).toBeNull();
      });
      const seen = await two.request("a", { ifAvailable: true }, (lock) => lock?.name);
      expect(seen).toBe("a");
    });

    test("a stolen lock rejects its request with AbortError immediately, and waiters keep waiting", async () => {
      const [one, two, three] = [await manager(), await manager(), await manager()];
      const held = one.request("a", never);
      await eventually(async () => expect((await two.query()).held).toEqual([named("a")]));
      const waiting = three.request("a", () => "waited");
      await eventually(async () => expect((await two.query()).pending).toEqual([named("a")]));
      const rejected = expect(held).rejects.toMatchObject({ name: "AbortError" });
      expect(await two.request("a", { steal: true }, () => "stolen")).toBe("stolen");
      await rejected;
      expect(await waiting).toBe("waited");
    });

    test("a lock that is stolen while its client is about to close rejects its request, too", async () => {
      const client = await clients.connect();
      const two = await manager();
      const granted = Promise.withResolvers<void>();
      const held = webLocks(client).request("a", () => {
        granted.resolve();
        return never();
      });
      await granted.promise;
      const closing = client.close({ grace: "10s" });
      const rejected = expect(held).rejects.toMatchObject({ name: "AbortError" });
      await two.request("a", { steal: true }, () => {});
      await Promise.all([rejected, closing]);
    });

    test("an aborted signal rejects a pending request with its reason, and does not affect a granted one", async () => {
      const [one, two] = [await manager(), await manager()];
      const giveUp = new AbortController();
      await one.request("a", async () => {
        const waiting = two.request("a", { signal: giveUp.signal }, () => "not reached");
        await eventually(async () => expect((await one.query()).pending.length).toBe(1));
        giveUp.abort("reason");
        await expect(waiting).rejects.toBe("reason");
      });
      await expect(one.request("a", { signal: giveUp.signal }, () => 1)).rejects.toBe("reason");
      const later = new AbortController();
      const granted = one.request("a", { signal: later.signal }, async () => {
        later.abort();
        return "finished";
      });
      expect(await granted).toBe("finished");
    });

    test("query lists held and pending locks, with mode and agent", async () => {
      const [one, two] = [await manager(), await manager()];
      await one.request("a", { mode: "shared" }, async () => {
        const giveUp = new AbortController();
        const waiting = two.request("a", { signal: giveUp.signal }, () => {});
        await eventually(async () => expect((await one.query()).pending.length).toBe(1));
        const { held, pending } = await two.query();
        expect(held).toEqual([{ name: "a", mode: "shared", clientId: expect.any(String) }]);
        expect(pending).toEqual([{ name: "a", mode: "exclusive", clientId: expect.any(String) }]);
        giveUp.abort();
        await expect(waiting).rejects.toThrow();
      });
    });

    test("query lists each request that its client has made, once, from the moment of the call", async () => {
      const [client, other] = [await clients.connect(), await manager()];
      const [one, two] = [webLocks(client), webLocks(client)];
      const release = Promise.withResolvers<void>();
      const requests = [one.request("a", () => release.promise)];
      expect(await two.query()).toEqual({ held: [named("a")], pending: [] });
      requests.push(other.request("a", () => {}));
      await eventually(async () => expect((await one.query()).pending.length).toBe(1));
      // More than the client sends to the server at a time.
      for (let n = 0; n < 12; n += 1) requests.push(one.request("a", () => {}));
      requests.push(one.request("a", { mode: "shared" }, () => {}));
      for (let n = 0; n < 5; n += 1) {
        const { held, pending } = await two.query();
        expect(held).toEqual([named("a")]);
        expect(pending.map(({ mode }) => mode)).toEqual([...Array(13).fill("exclusive"), "shared"]);
        expect(pending.at(-1)!.clientId).toBe(held[0]!.clientId);
      }
      release.resolve();
      await Promise.all(requests);
      expect(await one.query()).toEqual({ held: [], pending: [] });
    });

    test("query omits a request that was aborted, or not available", async () => {
      const locks = await manager();
      const countPending = async () => (await locks.query()).pending.length;
      await locks.request("a", { mode: "shared" }, async () => {
        const giveUp = new AbortController();
        const waiting = locks.request("a", { signal: giveUp.signal }, () => {});
        const unavailable = locks.request("a", { ifAvailable: true }, countPending);
        expect([await countPending(), await unavailable]).toEqual([1, 1]);
        giveUp.abort();
        await expect(waiting).rejects.toThrow();
        expect(await countPending()).toBe(0);
      });
    });

    test("a request behind a steal of the same tick is not available, and can be aborted", async () => {
      const locks = await manager();
      const giveUp = new AbortController();
      const steal = locks.request("a", { steal: true }, () => "stolen");
      const unavailable = locks.request("a", { ifAvailable: true }, (lock) => lock);
      const aborted = locks.request("a", { signal: giveUp.signal }, () => {}).catch(String);
      const last = locks.request("a", () => "last");
      giveUp.abort("reason");
      expect(await Promise.all([steal, unavailable, aborted, last])).toEqual([
        "stolen",
        null,
        "reason",
        "last",
      ]);
    });

    test("of the steals of one tick, the last one keeps the lock", async () => {
      const locks = await manager();
      for (let round = 0; round < 10; round += 1) {
        const preempted = [{}, { steal: true }, { steal: true }].map((options) =>
          locks.request("a", options, never).catch((error: Error) => error.name),
        );
        const last = locks.request("a", { steal: true }, () => Promise.all(preempted));
        expect(await last).toEqual(["AbortError", "AbortError", "AbortError"]);
      }
    });

    test.each(["", "a/b", "a", "über", "\u{1f512}", "a\0b", " "])(
      "any string without a leading '-' is a name, and names never collide: %j",
      async (name) => {
        const locks = await manager();
        await locks.request(name, async (lock) => {
          expect(lock.name).toBe(name);
          expect((await locks.query()).held).toEqual([named(name)]);
          expect(await locks.request(`${name}/x`, () => "free")).toBe("free");
        });
      },
    );

    describe("an invalid request", () => {
      const signal = new AbortController().signal;
      test.each([
        { why: "a name with a leading '-'", name: "-a", options: {}, error: "NotSupportedError" },
        {
          why: "steal and ifAvailable",
          name: "a",
          options: { steal: true, ifAvailable: true },
          error: "NotSupportedError",
        },
        {
          why: "steal with the shared mode",
          name: "a",
          options: { steal: true, mode: "shared" as const },
          error: "NotSupportedError",
        },
        {
          why: "a signal and steal",
          name: "a",
          options: { steal: true, signal },
          error: "NotSupportedError",
        },
        {
          why: "a signal and ifAvailable",
          name: "a",
          options: { ifAvailable: true, signal },
          error: "NotSupportedError",
        },
        {
          why: "an unknown mode",
          name: "a",
          options: { mode: "foo" as "shared" },
          error: "TypeError",
        },
      ])("$why: $error", async ({ name, options, error }) => {
        const locks = await manager();
        await expect(locks.request(name, options, () => {})).rejects.toMatchObject({ name: error });
      });

      test("a callback that is not a function: TypeError", async () => {
        const locks = await manager();
        const broken = locks.request as unknown as (
          name: string,
          callback: string,
        ) => Promise<void>;
        await expect(broken.call(locks, "a", "no function")).rejects.toThrow(TypeError);
      });
    });
  },
  { sizes: [1] },
);
