// @module-tag barriers
// @module-tag needs/node
// @module-tag needs/servers

import { setImmediate } from "node:timers/promises";
import type { CyclicBarrier } from "@conclave/client";
import { KV } from "@conclave/wire";
import { expect, test } from "vitest";
import { clientsOf, idle } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";

describeEachServer(
  "SDK barriers",
  (server) => {
    const clients = clientsOf(server);

    /** One client per party, each with its own session. */
    const fleet = (size: number) =>
      Promise.all(Array.from({ length: size }, () => clients.connect()));

    const threeWaiting = async () => {
      const all = await fleet(3);
      const barrier = (at: number) => all[at]!.barrier("job", { parties: 3 });
      return { all, barrier };
    };

    test("all parties continue when the last one has arrived, and not before", async () => {
      const { barrier } = await threeWaiting();
      let through = 0;
      const waits = [0, 1].map(async (at) => {
        const tripped = await barrier(at).arriveAndWait();
        through += 1;
        return tripped;
      });
      await eventually(async () => expect(await barrier(2).waiting()).toBe(2));
      expect(through).toBe(0);
      const all = await Promise.all([...waits, barrier(2).arriveAndWait()]);
      expect(all.map(({ generation }) => generation)).toEqual([1, 1, 1]);
      expect(all.map(({ isLast }) => isLast)).toEqual([false, false, true]);
    });

    test("a barrier is reusable, and no party gets ahead by more than one generation", async () => {
      const { barrier } = await threeWaiting();
      const rounds = 10;
      const reached = [0, 0, 0];
      const run = async (at: number) => {
        for (let round = 1; round <= rounds; round += 1) {
          reached[at] = round;
          const { generation } = await barrier(at).arriveAndWait();
          expect(generation).toBe(round);
          expect(Math.min(...reached)).toBeGreaterThanOrEqual(round);
        }
      };
      await Promise.all([0, 1, 2].map(run));
      await eventually(async () => expect(await barrier(0).waiting()).toBe(0));
    });

    test("surplus parties wait for the next generation", async () => {
      const [client] = await fleet(1);
      const barrier = client!.barrier("pairs", { parties: 2 });
      const all = await Promise.all(Array.from({ length: 8 }, () => barrier.arriveAndWait()));
      const generations = all.map(({ generation }) => generation).sort();
      expect(generations).toEqual([1, 1, 2, 2, 3, 3, 4, 4]);
    });

    /** Starts two waiting parties. `told` resolves when both have learned that their generation is broken. */
    const letTwoWait = async (barrier: (at: number) => CyclicBarrier) => {
      const refused = [0, 1].map((at) =>
        expect(barrier(at).arriveAndWait()).rejects.toMatchObject({
          code: "BARRIER_BROKEN",
          outcome: "not-applied",
        }),
      );
      const told = Promise.all(refused);
      await eventually(async () => expect(await barrier(0).waiting()).toBe(2));
      return { told };
    };

    test("a party that gives up breaks the generation for all waiters, and the next generation works", async () => {
      const { client: impatient, faults, clock } = await clients.connectSkipping();
      const all = [...(await fleet(3)), impatient];
      const barrier = (at: number) => all[at]!.barrier("job", { parties: 4 });
      const { told } = await letTwoWait(barrier);
      const giving = barrier(3).arriveAndWait({ timeout: "1m" });
      await eventually(async () => expect(await barrier(0).waiting()).toBe(3));
      await idle(impatient, faults); // Until its arrival has a response, the outcome is unknown.
      clock.advance(60_000);
      await expect(giving).rejects.toMatchObject({ code: "TIMEOUT", outcome: "not-applied" });
      await told;
      const next = await Promise.all(all.map((_, at) => barrier(at).arriveAndWait()));
      expect(next.map(({ generation }) => generation)).toEqual([2, 2, 2, 2]);
    });

    test("a party whose client is closed breaks the generation", async () => {
      const all = await fleet(3);
      const barrier = (at: number) => all[at]!.barrier("job", { parties: 4 });
      const { told } = await letTwoWait(barrier);
      const third = expect(barrier(2).arriveAndWait()).rejects.toMatchObject({ code: "CLOSED" });
      await eventually(async () => expect(await barrier(0).waiting()).toBe(3));
      await all[2]!.close();
      await Promise.all([told, third]);
    });

    test("a party that died breaks the generation as soon as its lease is gone", async () => {
      const { client, faults } = await clients.connectFaulty();
      const [dead, observer] = await fleet(2);
      const refused = expect(
        client.barrier("job", { parties: 3 }).arriveAndWait(),
      ).rejects.toMatchObject({ code: "BARRIER_BROKEN" });
      dead!
        .barrier("job", { parties: 3 })
        .arriveAndWait()
        .catch(() => {});
      await eventually(async () =>
        expect(await observer!.barrier("job", { parties: 3 }).waiting()).toBe(2),
      );
      await idle(client, faults); // It would not miss a party that left before it read the others.
      await observer!.leases.revoke(await dead!.session.open());
      await refused;
    });

    test("all parties are notified when the key of one is deleted manually", async () => {
      const { all, barrier } = await threeWaiting();
      const { told } = await letTwoWait(barrier);
      const { items } = await all[2]!.kv.getAll("job/", { sort: { by: "create" } });
      await all[2]!.kv.delete(items[0]!.key);
      await told;
    });

    test("a call that is cancelled immediately leaves no party behind", async () => {
      const [client] = await fleet(1);
      const barrier = client!.barrier("job", { parties: 2 });
      const signal = AbortSignal.abort("no");
      await expect(barrier.arriveAndWait({ signal })).rejects.toMatchObject({ code: "CANCELLED" });
      await eventually(async () => expect(await barrier.waiting()).toBe(0));
    });

    test("a party with a different party count is rejected, and does not affect the others", async () => {
      const { all, barrier } = await threeWaiting();
      const waits = [0, 1].map((at) => barrier(at).arriveAndWait());
      await eventually(async () => expect(await barrier(0).waiting()).toBe(2));
      await expect(all[2]!.barrier("job", { parties: 5 }).arriveAndWait()).rejects.toMatchObject({
        code: "FAILED_PRECONDITION",
        outcome: "not-applied",
      });
      const done = await Promise.all([...waits, barrier(2).arriveAndWait()]);
      expect(done.map(({ generation }) => generation)).toEqual([1, 1, 1]);
    });

    test("a barrier for one party opens immediately, and an invalid count is a RangeError", async () => {
      const [client] = await fleet(1);
      const alone = client!.barrier("alone", { parties: 1 });
      expect(await alone.arriveAndWait()).toEqual({ generation: 1, isLast: true });
      for (const parties of [0, 1.5, Number.NaN]) {
        const refused = client!.barrier("alone", { parties }).arriveAndWait();
        await expect(refused).rejects.toThrow(RangeError);
      }
      await expect(client!.barrier("").hold()).rejects.toThrow(TypeError);
    });

    test("lost responses neither open a barrier early nor break it", async () => {
      const rigs = await Promise.all([1, 2, 3].map(() => clients.connectFaulty()));
      for (let round = 1; round <= 5; round += 1) {
        for (const { faults } of rigs) faults.failNext("/etcdserverpb.KV/Txn", "drop-answer");
        const done = await Promise.all(
          rigs.map(({ client }) => client.barrier("job", { parties: 3 }).arriveAndWait()),
        );
        expect(done.map(({ generation }) => generation)).toEqual([round, round, round]);
      }
    });

    test("a barrier is removed once it has no parties", async () => {
      const [client] = await fleet(1);
      const barrier = client!.barrier("pair", { parties: 2 });
      const waits = [barrier.arriveAndWait(), barrier.arriveAndWait()];
      await Promise.all(waits);
      await barrier.remove();
      expect((await client!.kv.getAll("pair/")).count).toBe(0);
      const waiting = barrier.arriveAndWait();
      await eventually(async () => expect(await barrier.waiting()).toBe(1));
      await expect(barrier.remove()).rejects.toMatchObject({ code: "FAILED_PRECONDITION" });
      await Promise.all([waiting, barrier.arriveAndWait()]);
    });

    test("a barrier is removed although the deletions of this client's parties are delayed", async () => {
      const { client, faults } = await clients.connectFaulty();
      faults.faultOf = (path) => (path === KV.DeleteRange.path ? "hang" : undefined);
      const barrier = () => client.barrier("pair", { parties: 2 });
      await Promise.all([barrier().arriveAndWait(), barrier().arriveAndWait()]);
      await barrier().remove();
      expect(await client.kv.count({ prefix: "pair" })).toBe(0);
    });

    test("a barrier is not removed before a slow party has seen its round", async () => {
      const { client, faults } = await clients.connectFaulty();
      const fast = (await clients.connect()).barrier("pair", { parties: 2 });
      const slow = client.barrier("pair", { parties: 2 }).arriveAndWait();
      await eventually(async () => expect(await fast.waiting()).toBe(1));
      faults.faultOf = () => "refuse";
      await fast.arriveAndWait();
      await expect(fast.remove()).rejects.toMatchObject({ code: "FAILED_PRECONDITION" });
      faults.faultOf = () => undefined;
      expect(await slow).toEqual({ generation: 1, isLast: false });
    });

    test("parties that entered together leave together", async () => {
      const { barrier } = await threeWaiting();
      const phases = await Promise.all([0, 1, 2].map((at) => barrier(at).enter()));
      let left = 0;
      const leaving = [0, 1].map(async (at) => {
        await phases[at]!.leave();
        left += 1;
      });
      await expect(phases[0]!.leave({ timeout: 300 })).rejects.toMatchObject({ code: "TIMEOUT" });
      expect(left).toBe(0);
      await phases[2]!.leave();
      await Promise.all(leaving);
      await phases[2]!.leave();
    });

    test("a party that re-enters while others are still inside waits for the next generation", async () => {
      const { barrier } = await threeWaiting();
      const first = await Promise.all([0, 1, 2].map((at) => barrier(at).enter()));
      const left = first[0]!.leave();
      const again = barrier(0).enter();
      await eventually(async () => expect(await barrier(1).waiting()).toBe(1));
      await Promise.all([left, first[1]!.leave(), first[2]!.leave()]);
      const second = await Promise.all([again, barrier(1).enter(), barrier(2).enter()]);
      expect(second.map(({ generation }) => generation)).toEqual([2, 2, 2]);
      await Promise.all(second.map((phase) => phase.leave()));
    });

    test("a party that dies inside does not prevent the others from leaving", async () => {
      const { all, barrier } = await threeWaiting();
      const phases = await Promise.all([0, 1, 2].map((at) => barrier(at).enter()));
      const leaving = [0, 1].map((at) => phases[at]!.leave());
      await all[2]!.close();
      await Promise.all(leaving);
      expect(phases[2]!.signal.aborted).toBe(true);
    });

    test("waiters at a held barrier continue when any client releases it", async () => {
      const [holder, waiter, other] = await fleet(3);
      await waiter!.barrier("gate").wait();
      await holder!.barrier("gate").hold();
      expect(await other!.barrier("gate").isHeld()).toBe(true);
      await expect(waiter!.barrier("gate").hold()).rejects.toMatchObject({
        code: "ALREADY_EXISTS",
        outcome: "not-applied",
      });
      await expect(waiter!.barrier("gate").wait({ timeout: 200 })).rejects.toMatchObject({
        code: "TIMEOUT",
      });
      const waiting = waiter!.barrier("gate").wait();
      expect(await other!.barrier("gate").release()).toBe(true);
      await waiting;
      expect(await holder!.barrier("gate").release()).toBe(false);
    });

    test("a barrier outlives its holder unless it is tied to the holder's session, in which case waiters are notified", async () => {
      const [holder] = await fleet(1);
      const { client: waiter, faults } = await clients.connectFaulty();
      await holder!.barrier("tied").hold({ session: "shared" });
      await holder!.barrier("firm").hold();
      const tied = expect(waiter.barrier("tied").wait()).rejects.toMatchObject({
        code: "BARRIER_BROKEN",
      });
      const firm = waiter.barrier("firm").wait();
      await idle(waiter, faults);
      await holder!.close();
      await tied;
      expect(await waiter.barrier("firm").isHeld()).toBe(true);
      await waiter.barrier("firm").release();
      await firm;
    });

    test("releasing a barrier that is tied to a session lets all waiters through", async () => {
      const [holder, waiter] = await fleet(2);
      await holder!.barrier("tied").hold({ session: "shared" });
      const waits = [1, 2, 3].map(() => waiter!.barrier("tied").wait());
      await waiter!.kv.get("tied");
      await holder!.barrier("tied").release();
      await Promise.all(waits);
    });

    test("a hold whose response is lost takes effect once", async () => {
      const { client, faults } = await clients.connectFaulty();
      faults.failNext("/etcdserverpb.KV/Txn", "drop-answer");
      await client.barrier("gate").hold();
      expect(await client.barrier("gate").isHeld()).toBe(true);
    });

    test("a latch opens when it reaches zero, and stays open", async () => {
      const [one, two, waiter] = await fleet(3);
      const waiting = waiter!.latch("warm").wait();
      expect(await waiter!.latch("warm").left()).toBeNull();
      expect(await waiter!.latch("warm", { count: 3 }).left()).toBe(3);
      expect(await one!.latch("warm", { count: 3 }).countDown()).toBe(2);
      expect(await two!.latch("warm").countDown()).toBe(1);
      await expect(waiter!.latch("warm").wait({ timeout: 200 })).rejects.toMatchObject({
        code: "TIMEOUT",
      });
      await one!.close();
      expect(await two!.latch("warm").countDown()).toBe(0);
      await waiting;
      await waiter!.latch("warm").wait();
      expect(await two!.latch("warm").countDown()).toBe(0);
    });

    test("a name counts down a latch once, however often it is repeated", async () => {
      const [client] = await fleet(1);
      const latch = client!.latch("warm", { count: 2 });
      expect(await latch.countDown({ by: "prices" })).toBe(1);
      expect(await latch.countDown({ by: "prices" })).toBe(1);
      expect(await latch.countDown({ by: "stock" })).toBe(0);
    });

    test("a count-down costs the same after hundreds of names, and the latch remembers all of them", async () => {
      const client = await clients.connect();
      const latch = client.latch("warm", { count: 300 });
      const countDown = (at: number) => latch.countDown({ by: `party-${at}` });
      const sizeAfter = async (from: number, to: number): Promise<number> => {
        for (let at = from; at < to; at += 1) await countDown(at);
        return (await client.kv.get("warm"))!.value.length;
      };
      const many = Array.from({ length: 200 }, (_, at) => at);
      await Promise.all(many.map(countDown));
      const sizeBytes = await sizeAfter(200, 205);
      expect(await sizeAfter(205, 215)).toBe(sizeBytes);
      expect(new Set(await Promise.all(many.map(countDown)))).toEqual(new Set([85]));
      await latch.remove();
      expect(await client.kv.count({ prefix: "conclave.transact/latch/" })).toBe(0);
    });

    test("a latch is counted down together with clients of version 0.1", async () => {
      const client = await clients.connect();
      const { kv } = client;
      /** In their format, the value holds all the names that they know. */
      const countDownAsBefore = async (name: string) => {
        const state = JSON.parse(
          (await kv.get("warm"))?.text ?? '{"count":300,"left":300,"by":[]}',
        );
        if (state.by.includes(name)) return state.left;
        const { count, left, by } = state;
        await kv.put("warm", JSON.stringify({ count, left: left - 1, by: [...by, name] }));
        return left - 1;
      };
      const by = Array.from({ length: 150 }, (_, at) => `old-${at}`);
      await kv.put("warm", JSON.stringify({ count: 200, left: 50, by }));
      const latch = client.latch("warm", { count: 200 });
      for (let left = 49; left > 10; left -= 2) {
        expect(await latch.countDown({ by: `new-${left}` })).toBe(left);
        expect(await countDownAsBefore(`new-${left}`)).toBe(left);
        expect(await countDownAsBefore(`late-${left}`)).toBe(left - 1);
      }
      for (const name of ["old-0", "old-149", "new-49", "late-49", "late-11"]) {
        expect(await latch.countDown({ by: name }), name).toBe(10);
      }
    });

    test("concurrent count-downs each count exactly once, despite lost responses", async () => {
      const rigs = await Promise.all([1, 2, 3].map(() => clients.connectFaulty()));
      for (const { faults } of rigs) faults.failNext("/etcdserverpb.KV/Txn", "drop-answer");
      const waiting = rigs[0]!.client.latch("warm").wait();
      const counts = rigs.flatMap(({ client }) =>
        Array.from({ length: 5 }, () => client.latch("warm", { count: 15 }).countDown()),
      );
      const left = await Promise.all(counts);
      expect(left.sort((a, b) => a - b)).toEqual(Array.from({ length: 15 }, (_, at) => at));
      await waiting;
    });

    test("a count-down cancelled before it is sent does not count, and one in flight may", async () => {
      const { client, faults, clock } = await clients.connectSkipping();
      const latch = client.latch("warm", { count: 3 });
      faults.faultOf = () => "drop-request";
      const first = latch.countDown({ timeout: "2m" });
      await setImmediate();
      const second = latch.countDown({ timeout: "1m" });
      clock.advance(60_000);
      await expect(second).rejects.toMatchObject({ code: "TIMEOUT", outcome: "not-applied" });
      clock.advance(60_000);
      await expect(first).rejects.toMatchObject({ code: "TIMEOUT", outcome: "unknown" });
      faults.faultOf = () => undefined;
      expect(await latch.countDown({ by: "stock" })).toBeLessThan(3);
      expect(await latch.left()).toBeGreaterThan(0);
    });

    test("a latch with a different count, without a count, or on a foreign key is rejected", async () => {
      const [client] = await fleet(1);
      const refused = { code: "FAILED_PRECONDITION", outcome: "not-applied" };
      await expect(client!.latch("warm").countDown()).rejects.toMatchObject(refused);
      await client!.latch("warm", { count: 2 }).countDown();
      const other = client!.latch("warm", { count: 3 });
      await expect(other.countDown()).rejects.toMatchObject(refused);
      await client!.kv.put("text", "seven");
      await expect(client!.latch("text").wait()).rejects.toMatchObject({ code: "INVALID_VALUE" });
      await expect(client!.latch("warm", { count: 0 }).wait()).rejects.toThrow(RangeError);
    });

    test("a removed latch starts over", async () => {
      const [client] = await fleet(1);
      await client!.latch("warm", { count: 1 }).countDown();
      await client!.latch("warm").remove();
      expect(await client!.latch("warm").left()).toBeNull();
      const waiting = client!.latch("warm").wait();
      // The earlier latch would reject this count, and would be open.
      expect(await client!.latch("warm", { count: 2 }).countDown()).toBe(1);
      await expect(client!.latch("warm").wait({ timeout: 100 })).rejects.toMatchObject({
        code: "TIMEOUT",
      });
      expect(await client!.latch("warm").countDown()).toBe(0);
      await waiting;
    });
  },
  { sizes: [1] },
);
