/** A worker process. Each shard counts up its checkpoint; SIGTERM stops it gracefully. */
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@conclave/client";

const [endpoints = "", namespace = "", name = "", settle] = process.argv.slice(2);
const client = await connect(endpoints.split(","), { namespace });
process.once("SIGTERM", () => void client.close({ grace: "20s" }));

await client.shards("feeds", { count: 6 }).run(
  async (shard) => {
    const key = `checkpoints/${shard.id}`;
    let { count = 0 } = ((await client.kv.get(key))?.json() ?? {}) as { count?: number };
    while (!shard.signal.aborted) {
      count += 1;
      await shard.kv.put(key, JSON.stringify({ count, name, fence: shard.fence.revision }));
      await sleep(100);
    }
  },
  { name, ...(settle && { settle: Number(settle) }), meta: { pid: process.pid } },
);
