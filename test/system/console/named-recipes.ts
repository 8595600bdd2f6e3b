import type { Client } from "@conclave/client";
import { vi } from "vitest";

/** For calls that are left waiting, and reject when their client closes. */
const leaveWaiting = (call: Promise<unknown>): void => void call.catch(() => {});
const until = (condition: () => Promise<boolean>) => vi.waitUntil(condition, 30_000);

/**
 * Each uses a recipe with a name, and with a label where it takes other text. The state stays as it
 * is until the client closes. `page` lists the name, and `command` prints the label.
 */
const NAMED_RECIPES: readonly {
  readonly page: string;
  readonly command?: string;
  readonly start: (client: Client, name: string, label: string) => Promise<unknown>;
}[] = [
  {
    page: "locks",
    command: "why",
    start: (client, name, label) => client.locks.acquire(name, { label, delay: "1m" }),
  },
  {
    page: "locks",
    command: "locks",
    start: (client, name, label) => client.locks.acquire(name, { label, permits: 1, of: 2 }),
  },
  {
    page: "locks",
    command: "why",
    start: (client, name, label) => client.locks.acquireFor(name, "1h", { label }),
  },
  {
    page: "elections",
    command: "why",
    start: (client, name, value) => client.election(name).campaign({ value }),
  },
  {
    page: "barriers",
    command: "why",
    start: (client, name, by) => client.latch(name, { count: 2 }).countDown({ by }),
  },
  {
    page: "barriers",
    command: "why",
    async start(client, name, by) {
      const barrier = client.barrier(name, { parties: 2 });
      leaveWaiting(barrier.arriveAndWait({ step: 1, by }));
      await until(async () => (await barrier.waiting()) === 1);
      await client.barrier(`${name} gate`).hold();
    },
  },
  {
    page: "shards",
    command: "shards",
    async start(client, name, label) {
      const shards = client.shards(name, { ids: [label] });
      leaveWaiting(shards.run((shard) => shard.until(), { name: label }));
      await until(async () => (await shards.status()).workers[0]?.shards.length === 1);
    },
  },
  {
    page: "services",
    command: "services",
    start: (client, name, zone) =>
      client.services.register(
        name,
        { addr: "127.0.0.1:1", zone, meta: { [zone]: zone } },
        { drain: 0 },
      ),
  },
  { page: "queues", start: (client, name, id) => client.queue(name).add(id, { id }) },
  { page: "jobs?kind=once", start: (client, name, label) => client.once(name, () => label) },
  {
    page: "jobs",
    async start(client, name, label) {
      const schedule = client.schedule(name, "0 0 29 2 *", () => label);
      await schedule.runNow();
      await until(async () => (await schedule.runs())[0]?.state === "done");
    },
  },
  {
    page: "keys?flat=true",
    command: "get",
    async start(client, name, label) {
      await client.limiter(name, { rate: 5, per: "1h", exact: true }).take(label);
      await client.transact(async (tx) => tx.put(name, label));
    },
  },
];

export function startNamedRecipes(client: Client, nextName: () => string) {
  const named = NAMED_RECIPES.map((recipe) => ({ ...recipe, name: nextName(), label: nextName() }));
  return Promise.all(named.map(({ start, name, label }) => start(client, name, label))).then(
    () => named,
  );
}
