import assert from "node:assert/strict";
import type { Client } from "@conclave/client";
import { Redlock } from "@conclave/client/redlock";

type Use = (client: Client, name: string) => Promise<unknown>;

/** One use of each recipe under a new name, with default timeouts. A wrong result rejects. */
export const RECIPE_USES: Readonly<Record<string, Use>> = {
  async keys({ kv }, name) {
    await kv.put(name, "v");
    assert.equal((await kv.get(name))?.version, 1);
  },
  async lease({ leases }) {
    const { leaseId } = await leases.grant("5m");
    await leases.keepAliveOnce(leaseId);
    await leases.revoke(leaseId);
  },
  lock: ({ locks }, name) =>
    locks.request(name, { delay: "1s" }, (lock) => lock.kv.put(`state/${name}`, "v")),
  async tryLock({ locks }, name) {
    await using lock = await locks.try(name, { session: "own" });
    assert(lock !== null);
  },
  timedLock: async ({ locks }, name) => (await locks.acquireFor(name, "5m")).release(),
  redlock: (client, name) => new Redlock([client]).using([name], 60_000, async () => {}),
  async election(client, name) {
    await using term = await client.election(name).campaign();
    await term.verify();
  },
  transaction: (client, name) =>
    client.transact(async (tx) => {
      assert.equal(await tx.get(name), null);
      tx.put(name, "v");
    }),
  counter: async (client, name) => assert.equal(Number(await client.counter(name).add(1)), 1),
  async latch(client, name) {
    await client.latch(name, { count: 1 }).countDown();
    await client.latch(name).wait();
  },
  barrier: (client, name) => client.barrier(name, { parties: 1 }).arriveAndWait(),
  once: async (client, name) => assert.equal(await client.once(name, (run) => run.attempt), 1),
  async schedule(client, name) {
    const yearly = "0 3 1 7 *";
    await using schedule = client.schedule(name, yearly, (run) => run.attempt, { timezone: "UTC" });
    assert.equal((await schedule.runNow()).result, "1");
  },
  async queue(client, name) {
    const queue = client.queue<number>(name);
    await queue.add(1);
    const attempt = await new Promise((resolve) => {
      const worker = queue.work((job) => resolve(worker.close().then(() => job.attempt)));
    });
    assert.equal(attempt, 1);
  },
  async limiter(client, name) {
    const limiter = client.limiter(name, { rate: 1, per: "10m" });
    assert.equal((await limiter.take()).allowed, true);
    assert.equal((await limiter.take()).allowed, false);
    await limiter.reset();
  },
  async discovery({ services }, name) {
    await using me = await services.register(name, { addr: "a:1" }, { drain: 0 });
    await me.update({ weight: 2 });
    await using view = await services.use(name);
    await view.ready();
  },
  async mirror(client, name) {
    await using mirror = await client.mirror(`${name}/`);
    await mirror.atLeast((await client.kv.put(`${name}/a`, "v")).revision);
  },
};
