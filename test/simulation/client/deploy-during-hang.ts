/** Programs that are shut down while the cluster accepts their requests and answers none. */
import type { Client } from "@conclave/client";
import { simulate } from "@conclave/testing";

/** Longer than the client's `timeout`, so that a call that is waited for shows in full. */
const GRACE_MS = 8_000;
/** From the start of the hang to the start of the shutdown. */
const DEPLOY_AFTER_MS = 1_500;

/** Starts a program on a healthy cluster. It may return what it does once the cluster hangs. */
type Program = (client: Client, other: Client) => Promise<unknown>;

const inBackground = (work: Promise<unknown>): void => void work.catch(() => {});

export const HANGING_PROGRAMS: Record<string, Program> = {
  "does nothing": async (client) => void (await client.kv.get("key")),
  "has a mirror": async (client) => void (await client.mirror("config/")),
  "has a schedule": async (client) => void client.schedule("job", "* * * * * *", () => {}),
  "has a queue worker": async (client) => void client.queue("jobs").work(() => {}),
  "has a registration": async (client) => {
    await client.services.register("api", { addr: "10.0.0.5:80" });
  },
  "owns a shard": async (client) => {
    inBackground(client.shards("feeds", { count: 1 }).run((shard) => shard.until()));
  },
  "waits for a lock": async (client, other) => {
    await other.locks.acquire("taken");
    inBackground(client.locks.acquire("taken"));
  },
  "has given up a lock request": async (client) => () =>
    client.locks.acquire("a", { timeout: 300 }),
  "has given up a registration": async (client) => () =>
    client.services.register("api", { addr: "10.0.0.5:80" }, { timeout: 300 }),
  "has given up waiting for a mirror": async (client) => {
    const mirror = await client.mirror("config/");
    return () => mirror.atLeast(1_000_000, { timeout: 1_000 });
  },
  "has released a lock that it asked about": async (client) => {
    const lock = await client.locks.acquire("a");
    return () => Promise.race([lock.contended, client.sleep(300)]).then(() => lock.release());
  },
  "has started a put": async (client) => () => client.kv.put("key", ""),
  "has started a renewal": async (client) => {
    const { leaseId } = await client.leases.grant("1m");
    return () => client.leases.keepAliveOnce(leaseId);
  },
};

/** @returns how long each program takes to close, ms */
export function closeDuringHang(type: typeof Client): Promise<number[]> {
  return simulate({ members: 1, seed: 1 }, (sim) => {
    const deploys = Object.values(HANGING_PROGRAMS).map(async (start, at) => {
      const options = { namespace: `${at}/` };
      const client = sim.clientOfType(type, options);
      const duringHang = await start(client, sim.client(options));
      await sim.sleep("2s");
      sim.partition(client, "all");
      if (typeof duringHang === "function") inBackground(duringHang());
      await sim.sleep(DEPLOY_AFTER_MS);
      const startedMs = sim.nowMs;
      await client.close({ grace: GRACE_MS });
      return sim.nowMs - startedMs;
    });
    return Promise.all(deploys);
  });
}
