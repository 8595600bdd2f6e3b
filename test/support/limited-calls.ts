import { type Client, op } from "@conclave/client";

/** Operations with a timeout and a signal, which they must honour regardless of the underlying calls. */
interface Limits {
  readonly timeout: number;
  readonly signal: AbortSignal;
}
export type Call = (client: Client, name: string, limits: Limits) => Promise<unknown>;

export const calls: readonly (readonly [string, Call])[] = [
  ["a read", ({ kv }, name, limits) => kv.get(name, limits)],
  ["a read of many", ({ kv }, name, limits) => kv.getAll({ prefix: name }, limits)],
  ["a write", ({ kv }, name, limits) => kv.put(name, "v", limits)],
  ["a commit", (client, name, limits) => client.txn().then(op.put(name, "v")).commit(limits)],
  ["a transaction", (c, name, limits) => c.transact(async (tx) => tx.put(name, "v"), limits)],
  ["a grant", ({ leases }, _, limits) => leases.grant("10s", limits)],
  ["a keep-alive", ({ leases }, _, limits) => leases.keepAliveOnce(7n, limits)],
  ["a lease's time", ({ leases }, _, limits) => leases.timeToLive(7n, limits)],
  ["an acquisition", ({ locks }, name, limits) => locks.acquire(name, limits)],
  ["a wait for a lock", ({ locks }, _, limits) => locks.acquire("taken", limits)],
  ["a try", ({ locks }, name, limits) => locks.try(name, limits)],
  ["a request", ({ locks }, name, limits) => locks.request(name, limits, async () => {})],
  ["a campaign", (client, name, limits) => client.election(name).campaign(limits)],
  ["a barrier of one", (c, name, limits) => c.barrier(name, { parties: 1 }).arriveAndWait(limits)],
  ["a barrier of two", (c, name, limits) => c.barrier(name, { parties: 2 }).enter(limits)],
  ["a barrier put up", (client, name, limits) => client.barrier(name).hold(limits)],
  ["a wait for a latch", (client, name, limits) => client.latch(name).wait(limits)],
  ["a count down", (c, name, limits) => c.latch(name, { count: 2 }).countDown(limits)],
  ["a count", (client, name, limits) => client.counter(name).add(1, limits)],
  ["a wait at a barrier", (client, _, limits) => client.barrier("up").wait(limits)],
  ["a barrier lifted", (client, name, limits) => client.barrier(name).release(limits)],
  [
    "a leave",
    async (client, name, limits) => {
      const phase = await client.barrier(name, { parties: 1 }).enter(limits);
      await phase.leave(limits);
    },
  ],
  [
    "a hand-over",
    async (client, name, limits) => {
      const term = await client.election(name).campaign(limits);
      await term.transfer("nobody", limits);
    },
  ],
  ["a hopeless campaign", (client, _, limits) => client.election("led").campaign(limits)],
];

/** Takes the names for which some of the calls wait. */
export async function blockCalls(client: Client): Promise<void> {
  await client.locks.acquire("taken");
  await client.election("led").campaign();
  await client.barrier("up").hold();
}
