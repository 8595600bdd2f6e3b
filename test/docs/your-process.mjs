// Uses the SDK, and prints what it has changed in the process at each point. Argument: an endpoint.
import { setImmediate as nextTurn } from "node:timers/promises";
import v8 from "node:v8";

let hookCount = 0;
const { onBefore } = v8.promiseHooks;
v8.promiseHooks.onBefore = (hook) => {
  const stop = onBefore(hook);
  hookCount += 1;
  return () => {
    hookCount -= 1;
    stop();
  };
};
process.on("worker", () => console.log("standby thread"));
const { exit } = process;

async function report(point) {
  await nextTurn();
  const changes = {
    hook: hookCount > 0,
    listeners: process.listenerCount("SIGINT") > 0,
    exit: process.exit !== exit,
  };
  console.log(`${point}: ${Object.keys(changes).filter((name) => changes[name])}`);
}

const { connect } = await import("@conclave/client");
const { closeOnSignals } = await import("@conclave/client/shutdown");
const options = { timeout: "60s", session: { ttl: "60s" } };
const client = await connect(process.argv[2], options);
await client.kv.put("key", "value");
const registration = await client.services.register("service", { addr: "127.0.0.1:1" });
await report("keys and a registration");
await registration.close();

const held = await client.locks.acquire("a");
held.assert();
await held.kv.put("key", `${held.fence}`);
await report("acquire");
void held.lost;
await report("acquire, lost read");
await held.release();
await report("released");

await client.locks.request("a", async (lock) => {
  await report("request");
  void lock.signal;
  await report("request, signal read");
});
await client.transact(() => report("transact"));
await client.once("job", () => report("once"));
const schedule = client.schedule("yearly", "0 0 1 1 *", () => report("scheduled run"));
await schedule.runNow();
while (hookCount > 0) await nextTurn();
await report("idle schedule");
const queue = client.queue("q");
let worker;
await queue.add(1);
await new Promise((resolve) => {
  worker = queue.work(() => report("queue job").then(resolve));
});
await report("idle queue worker");
await Promise.all([schedule.close(), worker.close()]);
await report("after the callbacks");

async function whileHolding(name, start) {
  const stop = new AbortController();
  const body = async (hold) => {
    await report(name);
    const ended = hold.until();
    await report(`${name}, until`);
    stop.abort();
    await ended;
  };
  await start(body, { signal: stop.signal });
}
await whileHolding("lead", (...args) => client.election("e").lead(...args));
await whileHolding("shard", (...args) => client.shards("s", { count: 1 }).run(...args));
const stop = new AbortController();
const empty = client.shards("empty", { ids: [] });
const working = empty.run(() => {}, { signal: stop.signal });
// Others can see the worker before the response to its registration has arrived.
for (const endMs = Date.now() + 30_000; hookCount === 0 && Date.now() < endMs;)
  await empty.status();
await report("worker without shards");
stop.abort();
await working;
await report("after the holds");

const onSignal = () => process.exit(0);
process.on("SIGTERM", onSignal);
const session = { ...options.session, keepalive: "worker" };
const computing = await connect(process.argv[2], { ...options, session });
await computing.locks.acquire("b");
await report("keepalive");
await computing.close();

closeOnSignals(client, { server: "framework", onDrained: () => report("shutdown") });
await report("closeOnSignals");
process.kill(process.pid, "SIGTERM");
