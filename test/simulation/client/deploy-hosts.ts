/** The forms in which a generated program runs, and how each is shut down. */
import type { Client } from "@conclave/client";

export const GRACE_MS = 2_000;

export type Body = (holder: { readonly signal: AbortSignal }) => Promise<void>;

export const HOLDERS = {
  lock: (client, body) => client.locks.request("outer", body),
  once: (client, body) => client.once("job", body),
  schedule: (client, body) =>
    client.schedule("job", "0 3 1 1 *", body, { timezone: "UTC" }).runNow(),
  async queue(client, body) {
    await client.queue("jobs").add(1);
    client.queue("jobs").work(body, { retries: 0 });
  },
  async acquire(client, body) {
    await using lock = await client.locks.acquire("outer");
    await body(lock);
  },
  async try(client, body) {
    await using lock = await client.locks.try("outer");
    await body(lock!);
  },
  leader: (client, body) => client.election("relay").lead(body),
  shard: (client, body) => client.shards("feeds", { count: 1 }).run(body, { settle: 0 }),
} satisfies Record<string, (client: Client, body: Body) => Promise<unknown>>;

export type Holder = keyof typeof HOLDERS;

/** What starts a program and shuts it down. */
export interface Host {
  readonly client: Client;
  start(body: Body): Promise<unknown>;
  /** @param onEnd to be called when the program's database closes, or else its process ends */
  close(onEnd: () => void): Promise<void>;
}

export function plainHost(client: Client, holder: Holder): Host {
  return {
    client,
    start: (body) => HOLDERS[holder](client, body),
    close: (onEnd) => client.close({ grace: GRACE_MS }).then(onEnd),
  };
}
