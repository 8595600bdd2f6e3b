/**
 * A process that holds a lock, receives SIGTERM, and needs a moment to finish, while its main module does something else.
 * Arguments: the server's address, the namespace, and the name of a scenario.
 */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@conclave/client";
import { closeOnSignals } from "@conclave/client/shutdown";

const [address = "", namespace = "", scenario = ""] = process.argv.slice(2);
const client = await connect(address, { namespace, session: { ttl: "1m" } });
const shutdown = closeOnSignals(client, { grace: "1m" });
const lock = await client.locks.acquire("job");
lock.signal.addEventListener("abort", async () => {
  await sleep(100);
  await lock.kv.put("state", "finished");
  await lock.release();
});
const terminate = () => process.kill(process.pid, "SIGTERM");
const afterShutdown = async () => {
  await shutdown.closed;
  await sleep(100);
  console.log("still running");
};

const scenarios: Record<string, () => Promise<unknown>> = {
  async "waiting request"() {
    const other = await connect(address, { namespace });
    await other.locks.acquire("taken");
    terminate();
    await client.locks.acquire("taken");
  },
  async "aborted sleep"() {
    terminate();
    await sleep(60_000, null, { signal: lock.signal });
  },
  async "request with the shutdown's signal"() {
    const other = await connect(address, { namespace });
    await other.locks.acquire("taken");
    terminate();
    await client.locks.acquire("taken", { signal: shutdown.signal });
  },
  async "sleep with the shutdown's signal"() {
    terminate();
    await sleep(60_000, null, { signal: shutdown.signal });
  },
  async "overrun grace"() {
    const other = await connect(address, { namespace });
    closeOnSignals(other, { grace: 10 });
    await other.locks.request("payment", async ({ lost }) => {
      terminate();
      await sleep(60_000, null, { signal: lost });
    });
  },
  async "one client twice"() {
    const other = await connect(address, { namespace });
    closeOnSignals([other, other], { grace: "1m" });
    terminate();
  },
  async loop() {
    for await (const _ of await client.services.use("catalog")) terminate();
    console.log("loop ended");
  },
  async "once listener"() {
    process.once("SIGTERM", afterShutdown);
    terminate();
  },
  async "second client"() {
    const other = await connect(address, { namespace });
    closeOnSignals(other, { grace: "1m", onDrained: afterShutdown });
    terminate();
  },
  async "failing onDrained"() {
    closeOnSignals([], { onDrained: () => Promise.reject(new Error("not listening")) });
    terminate();
  },
  async "hanging onDrained"() {
    closeOnSignals([], { grace: 50, onDrained: () => new Promise(() => {}) });
    terminate();
  },
  async "other error"() {
    terminate();
    await once(lock.signal, "abort");
    throw new Error("a bug");
  },
  async "second signal"() {
    terminate();
    await once(lock.signal, "abort");
    terminate();
  },
};
await scenarios[scenario]!();
