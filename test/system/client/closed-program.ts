/** Closes its client under callbacks: `closed-program.ts ENDPOINT NAMESPACE SCENARIO`. */
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@conclave/client";

const [endpoint = "", namespace, scenario] = process.argv.slice(2);
const client = await connect(endpoint, { namespace, session: { fastFailover: true } });

/** Starts work that never ends, and waits until it runs. */
function hang(start: (body: () => Promise<never>) => unknown): Promise<void> {
  return new Promise((resolve) => void start(() => new Promise(() => resolve())));
}

/** Nothing of the program keeps the process alive. */
async function hangEverywhere(): Promise<void> {
  await client.services.register("web", { addr: "a:1" }, { drain: 0 });
  await client.queue("queue").add(1);
  await Promise.all([
    hang((body) => client.locks.request("lock", { delay: "2s", maxHold: "1h" }, body)),
    hang((body) => client.locks.request("retained", { retain: "1h" }, body)),
    hang((body) => client.election("election", { priority: 1 }).lead(body, { grace: "1h" })),
    hang((body) => client.once("once", body)),
    hang((body) => client.schedule("schedule", "* * * * * *", body, { timeout: "1h" })),
    hang((body) => client.queue("queue").work(body, { timeout: "1h" })),
    hang((body) => client.shards("shards", { count: 2 }).run(body, { settle: 0, grace: "1h" })),
  ]);
  await client.close({ grace: "100ms" });
  console.log("closed");
}

/** After `close`, only the job's calls and its record keep the process alive. */
async function finishJob(): Promise<void> {
  const [started, closed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  await client.queue("queue").add(1);
  client.queue("queue").work(async () => {
    started.resolve();
    await closed.promise;
    await sleep(500); // Every timer of an earlier call has ended.
    for (const key of ["a", "b"]) await client.kv.put(key, "written", { timeout: "20s" });
  });
  await started.promise;
  await client.close({ grace: "100ms" });
  closed.resolve();
}

async function exitAtOnce(): Promise<void> {
  await hang((body) => client.locks.request("import", body));
  await client.close({ grace: "100ms" });
  process.exit();
}

await { hangEverywhere, finishJob, exitAtOnce }[scenario as "finishJob"]();
