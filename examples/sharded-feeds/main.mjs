/** Starts two workers, pauses one until its feeds have moved, and checks that PostgreSQL refuses its late write. */
import { fork } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { createClient } from "conclave/client";
import pg from "pg";
import { useCluster } from "../shared/cluster.mjs";

const FEEDS = ["acme", "globex", "initech", "umbrella"];

if (!process.env.DATABASE_URL) {
  console.error("Set DATABASE_URL to a PostgreSQL database, such as postgres://localhost/scratch");
  process.exit(2);
}
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
await pool.query(`
  DROP TABLE IF EXISTS example_entries, example_feeds;
  CREATE TABLE example_feeds (id text PRIMARY KEY, position int NOT NULL DEFAULT 0, owner text, fence bigint);
  CREATE TABLE example_entries (feed text, position int, body text)`);
await pool.query("INSERT INTO example_feeds (id) SELECT unnest($1::text[])", [FEEDS]);

const cluster = await useCluster();
const client = createClient(cluster.endpoints, { namespace: "sharded-feeds/" });
await client.shards("feeds").setIds(FEEDS);
const start = (name) => fork(new URL("worker.mjs", import.meta.url), [name, ...cluster.endpoints]);
const [ada, grace] = [start("ada"), start("grace")];
const exits = [once(ada, "exit"), once(grace, "exit")];

try {
  await untilOwned({ ada: 2, grace: 2 });
  await ask(ada, "stall", "stalled");
  ada.kill("SIGSTOP");
  console.log("ada is paused just before a write");
  await untilOwned({ grace: 4 });
  ada.kill("SIGCONT");
  await ask(ada, "continue", "refused");
  console.log("ada continues, and PostgreSQL refuses the write");
  await untilOwned({ ada: 2, grace: 2 });
} finally {
  ada.kill("SIGCONT");
  for (const worker of [ada, grace]) worker.kill("SIGTERM");
  await Promise.all(exits);
  await client.close();
  await cluster[Symbol.asyncDispose]();
}

const { rows } = await pool.query(`
  SELECT (SELECT sum(position) FROM example_feeds) - count(DISTINCT (feed, position)) AS missing,
         count(*) - count(DISTINCT (feed, position)) AS duplicates
  FROM example_entries`);
console.log(`${rows[0].missing} entries are missing, and ${rows[0].duplicates} are duplicates`);
await pool.end();

/** Waits until the database shows these numbers of feeds by owner. */
async function untilOwned(expected) {
  for (;;) {
    const { rows } = await pool.query("SELECT owner FROM example_feeds");
    const countOf = (name) => rows.filter(({ owner }) => owner === name).length;
    const shares = Object.entries(expected);
    if (shares.every(([name, count]) => countOf(name) === count)) {
      console.log(shares.map(([name, count]) => `${name} owns ${count} feeds`).join(", "));
      return;
    }
    await sleep(50);
  }
}

function ask(worker, request, response) {
  worker.send(request);
  return new Promise((resolve) => worker.on("message", (text) => text === response && resolve()));
}
