/**
 * A process that holds a lock until it is signalled, and prints what happens. Arguments: the server's address, the namespace, the time in
 * ms that its work takes to stop, and its grace period.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { connect, type Duration } from "@conclave/client";
import { closeOnSignals } from "@conclave/client/shutdown";

const [address = "", namespace = "", endsAfterMs = "0", grace = ""] = process.argv.slice(2);

const client = await connect(address, { namespace, session: { ttl: "30s" } });
closeOnSignals(client, { grace: grace as Duration });
const told = Promise.withResolvers<void>();
const unrelated = told.promise
  .then(() => client.locks.acquire("other"))
  .catch(({ code }) => console.log(`nothing new: ${code}`));
const section = client.locks.request("job", async (lock) => {
  console.log("held");
  await lock.until();
  console.log(`told: ${lock.signal.reason.code}`);
  told.resolve();
  await unrelated;
  await sleep(Number(endsAfterMs));
  await lock.kv.put("state", "tidy");
  console.log("tidy");
});
await section.then(
  () => console.log("done"),
  (error) => console.log(`failed: ${error.code}`),
);
// Keeps the process alive, as a service would.
setInterval(() => {}, 1_000);
