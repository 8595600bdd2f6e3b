/** A worker that campaigns, works while it is the leader, and stops as soon as its term ends. */
import { createClient } from "conclave/client";

const [name, ...endpoints] = process.argv.slice(2);
const client = createClient(endpoints, {
  namespace: "leader-fleet/",
  session: { ttl: "5s", margin: "600ms" }, // a dead leader is replaced after about five seconds
});

const shutdown = new AbortController();
process.once("SIGTERM", () => shutdown.abort());

/** The leader's work. It stops when the term's signal aborts. */
async function work(term) {
  for (let run = 1; !term.signal.aborted; run += 1) {
    // The write commits only during this term, so a paused leader cannot overwrite its successor's data.
    await term.kv.put("last-run", JSON.stringify({ by: name, run, fence: term.fence }));
    await client.sleep("200ms", { signal: term.signal });
  }
}

await client
  .election("workers", { value: { name, pid: process.pid } })
  .lead(work, { signal: shutdown.signal, grace: "1s" });

await client.close();
