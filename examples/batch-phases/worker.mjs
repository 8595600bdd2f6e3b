/** One worker. It keeps no state of its own, so it can be killed and restarted at any point. */
import { createClient } from "conclave/client";
import { latchOf, PHASES } from "./batch.mjs";

const [name, namespace, ...endpoints] = process.argv.slice(2);
const client = createClient(endpoints, { namespace, session: { ttl: "5s" } });
const claimKey = (phase) => `claimed/${phase}/${name}`;

/** How each phase records an item. The second needs the total, so it must not start early. */
const record = {
  async sum(tx, item) {
    tx.put("total", `${Number(await tx.get("total")) + item.sales}`);
    tx.put(`todo/share/${item.region}`, JSON.stringify(item));
  },
  async share(tx, { region, sales }) {
    tx.put(`percent/${region}`, `${(100 * sales) / Number(await tx.get("total"))}`);
  },
};

for (const phase of PHASES) {
  for (;;) {
    const item = await client.transact((tx) => claim(tx, phase));
    if (item === null) break;
    console.log(`${name} works on ${phase}`);
    await client.sleep("50ms"); // Slow work belongs here, outside any transaction.
    await client.transact((tx) => finish(tx, phase, item));
  }
  const finished = latchOf(client, phase);
  console.log(`${name} has finished ${phase}`);
  await finished.countDown({ by: name });
  console.log(`${name} waits after ${phase}`);
  await finished.wait({ timeout: "1m" });
  console.log(`${name} has passed ${phase}`);
}
await client.close();

/** Returns this worker's item, which may be from before a restart, or null if none is left. */
async function claim(tx, phase) {
  const unfinished = await tx.get(claimKey(phase));
  if (unfinished !== null) return unfinished;
  const [next] = await tx.getAll({ prefix: `todo/${phase}/` });
  if (next === undefined) {
    if ((await tx.get("input-complete")) === null) throw tx.wait();
    return null;
  }
  tx.delete(next.key);
  tx.put(claimKey(phase), next.value);
  return next.value;
}

/** The result and the end of the claim are one commit, so an item is recorded exactly once. */
async function finish(tx, phase, item) {
  // A commit from before a restart may have arrived late.
  if ((await tx.get(claimKey(phase))) !== item) return;
  await record[phase](tx, JSON.parse(item));
  tx.delete(claimKey(phase));
}
