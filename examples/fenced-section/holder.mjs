/** Acquires the lock, and writes to the resource on request. It deliberately does not check the lock again first. */
import { once } from "node:events";
import { createClient } from "conclave/client";

const [name, ...endpoints] = process.argv.slice(2);
const client = createClient(endpoints, {
  namespace: "fenced-section/",
  session: { ttl: "5s", margin: "600ms" },
});

const lock = await client.locks.acquire("account/42", { label: name, timeout: "30s" });
process.send({ kind: "acquired", fence: lock.fence });

await once(process, "message"); // "write", which arrives late if this process was paused
process.send({ kind: "write", fence: lock.fence, value: `written by ${name}` });

const [{ accepted }] = await once(process, "message");
const inStore = await lock.kv.put("owner/account/42", name).then(
  () => "accepted",
  (error) => `refused: ${error.message}`,
);
process.send({ kind: "done", accepted, inStore });

await once(process, "message"); // "end"
await client.close();
process.disconnect();
