/** One use of each recipe under a new name. Each removes only what the manual tells its caller to remove. */
import assert from "node:assert/strict";
import { type Client, op } from "@conclave/client";

export type Activity = (client: Client, name: string) => Promise<unknown>;

export const RECIPES: Readonly<Record<string, Activity>> = {
  async locks({ locks, kv }, name) {
    await locks.request(name, (lock) => lock.kv.put(`state/${name}`, "paid"));
    await kv.delete(`state/${name}`);
    await locks.request([`${name}a`, `${name}b`], { mode: "shared" }, () => {});
    await locks.request(`${name}s`, { permits: 1, of: 3 }, () => {});
    await locks.request(`${name}r`, { retain: "100ms" }, () => {});
    const reentrant = { reentrant: true };
    await locks.request(name, reentrant, () => locks.request(name, reentrant, () => {}));
  },

  async timedLocks({ locks }, name) {
    const { token } = await locks.acquireFor(name, "1m");
    await (await locks.resume(name, token))?.release();
    await locks.acquireFor(`${name}x`, "3s"); // left to expire
  },

  async election(client, name) {
    const election = client.election(name);
    await using term = await election.campaign({ value: "first" });
    await term.proclaim("second");
    for await (const _ of election.observe()) break;
  },

  async shards(client, name) {
    const tenants = client.shards("tenants");
    await tenants.addIds([name]);
    await tenants.removeIds([name]);
  },

  once: (client, name) => client.once(name, async () => "done", { keep: "3s" }),

  async schedule(client, name) {
    const schedule = client.schedule(name, "0 3 1 1 *", async () => "done");
    await schedule.runNow();
    await schedule.close();
    await client.removeSchedule(name);
  },

  async queue(client, name) {
    await client.queue("mails", { keep: "3s" }).add(name, { id: name });
    const queue = client.queue(name);
    await queue.add("job");
    let onJob = (): void => {};
    const worker = queue.work(async () => onJob());
    await new Promise<void>((resolve) => {
      onJob = resolve;
    });
    await worker.close();
    await queue.delete();
  },

  async limiter(client, name) {
    await client.limiter("api", { rate: 10, per: "1s", timeout: "30s" }).take(name);
    await client.limiter(name, { rate: 10, per: "1s", timeout: "30s", exact: true }).take("caller");
  },

  async barriers(client, name) {
    const barrier = client.barrier(name, { parties: 2 });
    await Promise.all(["a", "b"].map((by) => barrier.arriveAndWait({ step: 1, by })));
    await barrier.remove();
    const latch = client.latch(name, { count: 1 });
    await Promise.all([latch.wait(), latch.countDown()]);
    await latch.remove();
  },

  async transactions(client, name) {
    await client.transact(async (tx) => {
      tx.put("total", String(Number((await tx.get("total")) ?? 0) + 1));
      tx.put(name, "moved");
    });
    await client.txn().then(op.delete(name)).commit();
    await client.counter("orders").block(10);
  },

  async discovery({ services }, name) {
    await using _ = await services.register(name, { addr: "127.0.0.1:1" }, { drain: 0 });
    await using service = await services.use(name, { wait: "1m" });
    assert.equal(service.pick().addr, "127.0.0.1:1");
  },

  async watches(client, name) {
    await using mirror = await client.mirror(`${name}/`);
    const { leaseId } = await client.leases.grant("5s");
    const { revision } = await client.kv.put(`${name}/flag`, "1", { leaseId });
    await mirror.atLeast(revision);
    await using _ = await client.live(`${name}/flag`, ({ text }) => text, { fallback: "" });
    for await (const _ of client.watch(`${name}/`, { from: revision })) break;
  },
};
