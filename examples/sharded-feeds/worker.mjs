/** One worker: copies the entries of each feed that it owns into PostgreSQL, exactly once. */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { createClient } from "conclave/client";
import { StaleFenceError, sqlFence } from "conclave/client/fencing";
import pg from "pg";

const [name, ...endpoints] = process.argv.slice(2);
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on("error", () => {}); // without a listener, a restart of PostgreSQL would end the process
const client = createClient(endpoints, { namespace: "sharded-feeds/", session: { ttl: "5s" } });
process.once("SIGTERM", () => client.close({ grace: "10s" }));

async function follow(shard) {
  const fenced = sqlFence({ dialect: "postgres", table: "example_feeds" }, shard.fence);

  // Store the fence before reading the position. From here on, no earlier owner can change the position.
  const claim = fenced.update({ set: { owner: name }, where: { id: shard.id } });
  const claimed = await pool.query(`${claim.text} RETURNING position`, claim.values);
  fenced.assertApplied(claimed.rowCount);

  for (let position = claimed.rows[0].position + 1; !shard.signal.aborted; position += 1) {
    const entry = await fetchEntry(shard.id, position);
    // One statement: the entry is inserted only if the fence lets the position advance.
    const { text, values } = fenced.update({ set: { position }, where: { id: shard.id } });
    const { rowCount } = await pool.query(
      `WITH advanced AS (${text} RETURNING id, position)
       INSERT INTO example_entries SELECT id, position, $${values.length + 1} FROM advanced`,
      [...values, entry],
    );
    fenced.assertApplied(rowCount);
  }
}

/** main.mjs sets this, so that it can pause the process at the worst time: just before a write. */
let mustStall = false;
process.once("message", () => {
  mustStall = true;
});

async function fetchEntry(feed, position) {
  await sleep(50);
  if (mustStall) {
    mustStall = false;
    process.send("stalled");
    await once(process, "message");
  }
  return `entry ${position} of ${feed}`;
}

await client.shards("feeds").run(follow, {
  name,
  settle: "250ms", // keeps this example short; the default is one TTL
  onError(error) {
    if (error instanceof StaleFenceError) process.send?.("refused");
    else console.error(error);
  },
});
await client.close();
await pool.end();
process.disconnect?.();
