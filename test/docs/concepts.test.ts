// @module-tag locks
// @module-tag needs/processes

import { type Client, createClient } from "@conclave/client";
import { expect, test } from "vitest";
import { ProcessCluster } from "../support/process-cluster.ts";

const TTL_MS = 6_000;
const SIGNALS = ["signal", "lost"] as const;

type Body = (holder: Record<(typeof SIGNALS)[number], AbortSignal>) => Promise<void>;

const RECIPES: Record<string, (client: Client, body: Body) => Promise<unknown>> = {
  lock: (client, body) => client.locks.request("a", body),
  term: (client, body) => client.election("a").lead(body),
  shard: (client, body) => client.shards("a", { count: 1 }).run(body),
  once: (client, body) => client.once("a", body),
  schedule: async (client, body) => client.schedule("a", "* * * * * *", body),
  queue: async (client, body) => {
    await client.queue("a").add(1);
    client.queue("a").work(body);
  },
};

test("both signals of every holder detect an expired session in code that never yields", async () => {
  await using cluster = await ProcessCluster.start();
  // Each signal has its own client, because reading one ends the session for all.
  const holders = Object.entries(RECIPES).flatMap(([recipe, start]) =>
    SIGNALS.map((property) => {
      const namespace = `${recipe}.${property}/`;
      const session = { ttl: TTL_MS, stallLimit: 500 };
      const client = createClient(cluster.endpoints, { namespace, session });
      const held = Promise.withResolvers<AbortSignal>();
      start(client, (holder) => {
        held.resolve(holder[property]);
        return client.sleep("1h");
      }).catch(held.reject);
      return { namespace, client, signal: held.promise };
    }),
  );
  try {
    const signals = await Promise.all(holders.map(({ signal }) => signal));
    const unaware = () =>
      holders.flatMap((each, at) => (signals[at]!.aborted ? [] : each.namespace));
    expect(unaware()).toHaveLength(holders.length);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, TTL_MS);
    expect(unaware()).toEqual([]);
  } finally {
    await Promise.all(holders.map(({ client }) => client.close()));
  }
}, 60_000);
