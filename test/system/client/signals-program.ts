/**
 * A process that holds a lock, receives SIGTERM, and needs a moment to finish, while its main module does something else.
 * Arguments: the server's address, the namespace, and the name of a scenario.
 */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@conclave/client";
import { closeOnSignals, runUntilShutdown } from "@conclave/client/shutdown";

const [address = "", namespace = "", scenario = ""] = process.argv.slice(2);
const client = await connect(address, { namespace, session: { ttl: "1m" } });
const shutdown = closeOnSignals(client, { grace: "1m" });
const acquired = Promise.withResolvers<void>();
const exitingLeader =
  scenario === "failing leader whose caller exits" &&
  client
    .election("relay")
    .lead((term) => acquired.promise.then(() => failWhenStopped(term)), { onError: "throw" })
    .catch(() => process.exit(3));
const lock = await client.locks.acquire("job");
lock.signal.addEventListener("abort", async () => {
  await sleep(scenario === "second signal" ? 50_000 : 100);
  await lock.kv.put("state", "finished");
  await lock.release();
});
const terminate = () => process.kill(process.pid, "SIGTERM");
const aborted = (signal: AbortSignal) => signal.aborted || once(signal, "abort");
const failWhenStopped = async (hold: { until(): Promise<void> }) => {
  terminate();
  await hold.until();
  throw new Error("on purpose");
};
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
  async "holders that overrun"() {
    const other = await connect(address, { namespace });
    closeOnSignals(other, { grace: 10 });
    await other.locks.acquire("payment");
    const queue = other.queue("mails");
    await queue.add("hello");
    queue.work(() => new Promise(terminate));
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
  async "library's cancellation"() {
    await client.locks.request("call", async (call) => {
      terminate();
      await call.until();
      throw Object.assign(new Error("canceled"), { code: "ERR_CANCELED" });
    });
  },
  async "failing lock callback"() {
    await client.locks.request("call", failWhenStopped);
  },
  async "failing leader"() {
    await client.election("relay").lead(failWhenStopped, { onError: "throw" });
  },
  async "failing leader of another client"() {
    const other = await connect(address, { namespace });
    closeOnSignals(other);
    await other.election("relay").lead(failWhenStopped, { onError: "throw" });
  },
  async "failing leader whose caller exits"() {
    acquired.resolve();
    await exitingLeader;
  },
  async "failing leader under a lock"() {
    await client.locks.request("outer", async ({ kv }) => {
      const leading = client.election("relay").lead(failWhenStopped, { onError: "throw" });
      await leading.catch(() => kv.put("outer-state", "failed"));
      console.log("cleaned up");
    });
  },
  async "timeout of a lock callback"() {
    await client.locks.request("call", async (call) => {
      terminate();
      await call.until();
      await sleep(60_000, null, { signal: AbortSignal.timeout(1) });
    });
  },
  async "listener of signal-exit"() {
    Reflect.set(globalThis, Symbol.for("signal-exit emitter"), { count: 1 });
    process.on("SIGTERM", () => process.listenerCount("SIGTERM") === 1 && process.exit(143));
    terminate();
    await shutdown.closed;
    await new Promise(setImmediate);
    await new Promise(setImmediate);
  },
  async "framework's listener"() {
    process.once("SIGTERM", async (name) => {
      console.log(`framework: ${name}`);
      await shutdown.closed;
      process.exit(143);
    });
    const work = (name: string, delayMs: number) => async (signal: AbortSignal) => {
      await aborted(signal);
      if (delayMs > 0) await sleep(delayMs);
      console.log(name);
    };
    void runUntilShutdown(work("slow work", 50), { grace: "1m" });
    void runUntilShutdown(work("quick work", 0), { grace: "1m" });
    void runUntilShutdown(() => new Promise(() => {}), { grace: 10 });
    terminate();
  },
  async "framework that adds its listener later, and exits"() {
    const other = await connect(address, { namespace });
    closeOnSignals([client, other], { server: "framework", grace: "1m" });
    await other.services.register("catalog", { addr: "10.0.0.5:80" }, { drain: 50 });
    process.on("SIGTERM", async () => {
      const listed = await other.kv.getAll("catalog/");
      console.log(listed.items.some(({ text }) => text.includes('"up"')) ? "listed" : "drained");
      process.exit(143);
    });
    terminate();
  },
  async "schedule under runUntilShutdown"() {
    const other = await connect(address, { namespace });
    process.on("SIGTERM", () => shutdown.closed.then(() => process.exit(143)));
    const job = async () => {
      terminate();
      await afterShutdown();
    };
    void runUntilShutdown(async (signal) => other.schedule("a", "* * * * * *", job, { signal }), {
      grace: "1m",
    });
  },
  async "listener that exits"() {
    process.on("SIGTERM", () => process.exit(0));
    terminate();
  },
  async "failing framework"() {
    closeOnSignals(client, { server: "framework", grace: "1m" });
    process.on("SIGTERM", () => process.exit(70));
    terminate();
  },
  async "second signal"() {
    setInterval(terminate, 100);
  },
  async "second call for one client"() {
    const onDrained = async () => {
      await sleep(50);
      await client.locks.request("late", () => console.log("served"));
    };
    closeOnSignals(client, { grace: "1m", onDrained });
    terminate();
  },
  async onClosed() {
    const onClosed = async () => {
      console.log(client.connection.state);
      await sleep(50);
      console.log("cleaned up");
    };
    closeOnSignals([], { grace: "1m", onClosed });
    terminate();
  },
  async "failing onClosed"() {
    closeOnSignals(client, { onClosed: () => Promise.reject(new Error("no pool")) });
    terminate();
  },
  async "many listeners"() {
    for (let at = 0; at < 20; at += 1) shutdown.signal.addEventListener("abort", () => {});
    terminate();
  },
  async "duplicate signal"() {
    process.once("SIGTERM", terminate);
    terminate();
  },
};
await scenarios[scenario]!();
