// @module-tag elections
// @module-tag needs/processes

import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { clientsOf, idle } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";

describeEachServer(
  "SDK diagnostics for stuck waits",
  (server) => {
    const clients = clientsOf(server);
    const messageOf = (wait: Promise<unknown>) =>
      wait.then(
        () => "no error",
        (error: Error) => error.message,
      );

    /** A client, and a function that lets its call with a timeout of a minute time out once it waits, and returns the message. */
    async function impatient() {
      const { client, faults, clock } = await clients.connectSkipping();
      await client.session.open();
      const timedOut = async (wait: Promise<unknown>) => {
        const message = messageOf(wait);
        await idle(client, faults);
        clock.advance(60_000);
        return await message;
      };
      return { client, timedOut };
    }

    test("a timeout error names the lock's holder, how long it has held it, and the number of waiters", async () => {
      const [holder, waiter] = [await clients.connect(), await clients.connect()];
      const { client: late, timedOut } = await impatient();
      const lock = await holder.locks.acquire("order/42", { label: "billing" });
      const waiting = waiter.locks.acquire("order/42");
      await eventually(async () =>
        expect((await holder.locks.query("order/")).pending).toHaveLength(1),
      );
      const message = await timedOut(late.locks.acquire("order/42", { timeout: "1m" }));
      expect(message).toMatch(
        /^locking "order\/42" took longer than 60000 ms: held by billing@\S+ \(this process, fence \d+\), which requested it \d+ m?s ago; 1 other is waiting ahead of this request$/,
      );
      expect(message).toContain(`fence ${lock.fence.revision})`);
      const above = await timedOut(late.locks.acquire("order", { timeout: "1m" }));
      expect(above).toContain('"order/42", which is nested under "order", is held by billing@');
      await lock.release();
      await (await waiting).release();
    });

    test("a timeout error describes a leader, and another etcd client, as far as they are known", async () => {
      const { client, timedOut } = await impatient();
      const term = await client.election("e").campaign({ value: "host-a" });
      const campaign = client.election("e").campaign({ timeout: "1m" });
      expect(await timedOut(campaign)).toMatch(
        new RegExp(
          `held by "host-a" (on \\S+ \\(this process, |\\()fence ${term.fence.revision}\\)`,
        ),
      );
      const { leaseId } = await client.leases.grant("1m");
      await client.kv.put(`go/${leaseId.toString(16)}`, "", { leaseId });
      const wait = client.locks.acquire("go", { timeout: "1m" });
      expect(await timedOut(wait)).toMatch(/held by another client \(fence \d+\)$/);
    });

    test("a timeout error says so if this client already holds the lock", async () => {
      const [{ client, timedOut }, other] = [await impatient(), await clients.connect()];
      await using _held = await client.locks.acquire("twice");
      const again = await timedOut(client.locks.acquire("twice", { timeout: "1m" }));
      expect(again).toContain("this client already holds it");
      const foreign = await messageOf(other.locks.acquire("twice", { timeout: 100 }));
      expect(foreign).not.toContain("this client already");
    });

    test("a timeout error at a barrier or a latch lists the present and the missing parties", async () => {
      const [{ client, timedOut }, other] = [await impatient(), await clients.connect()];
      const isBroken = expect(
        other.barrier("start", { parties: 4 }).arriveAndWait(),
      ).rejects.toMatchObject({ code: "BARRIER_BROKEN" });
      const barrier = client.barrier("start", { parties: 4 });
      await eventually(async () => expect(await barrier.waiting()).toBe(1));
      const alone = await timedOut(barrier.arriveAndWait({ timeout: "1m" }));
      expect(alone).toMatch(
        / took longer than 60000 ms: 2 of 4 parties have arrived: \S+ \(pid \d+\), \S+ \(pid \d+\)$/,
      );
      await isBroken;
      const latch = client.latch("warm", { count: 3 });
      expect(await timedOut(latch.wait({ timeout: "1m" }))).toMatch(
        /: no participant has counted down$/,
      );
      await latch.countDown({ by: "prices" });
      expect(await timedOut(latch.wait({ timeout: "1m" }))).toMatch(
        /: 1 of 3 have counted down \(prices\)$/,
      );
    });

    test("a request inside the body of the same lock is reported as such", async () => {
      const client = await clients.connect();
      const outer = [
        client.locks.request("x", () => client.locks.request("x", () => {})),
        client.locks.request("y", { mode: "shared" }, () => client.locks.request("y", () => {})),
        client.locks.request(["v", "w"], async () => await client.locks.request("w", () => {})),
      ];
      const told = /would deadlock: the requesting task already holds it/;
      await Promise.all(outer.map((request) => expect(request).rejects.toThrow(told)));
      await client.locks.request(["v", "w", "x", "y"], () => {});
    });

    test("when two tasks lock two names in opposite orders, in one client or two, one gets an error", async () => {
      const [one, two] = [await clients.connect(), await clients.connect()];
      const held = new Set<string>();
      const lockBoth = (client: typeof one, first: string, second: string) =>
        client.locks.request(first, { label: `${first} first` }, async () => {
          held.add(first);
          await eventually(() => expect(held).toContain(second));
          return await client.locks.request(second, { label: `then ${second}` }, () => "done");
        });
      const lockCrosswise = async (other: typeof one, [a, b]: readonly [string, string]) => {
        const ends = await Promise.allSettled([lockBoth(one, a, b), lockBoth(other, b, a)]);
        const failures = ends.flatMap((end) => (end.status === "rejected" ? [end.reason] : []));
        expect(failures).toMatchObject([{ code: "DEADLOCK", outcome: "not-applied" }]);
        expect(failures[0].message).toContain(`then ${a} for ${a}`);
        expect(failures[0].message).toContain(`then ${b} for ${b}`);
      };
      await Promise.all([lockCrosswise(one, ["a", "b"]), lockCrosswise(two, ["c", "d"])]);
    });

    test("a request that the lock's body started without awaiting it gets its turn", async () => {
      const client = await clients.connect();
      let later: Promise<string> | undefined;
      await client.locks.request("x", async () => {
        later = client.locks.request("x", () => "later");
        await sleep(2_000);
      });
      expect(await later).toBe("later");
    });
  },
  { sizes: [1] },
);
