import { hostname } from "node:os";
import type { Client, KeyValue } from "@conclave/client";
import { startServer } from "@conclave/server";
import { eventually } from "../../support/eventually.ts";
import type { Sdk } from "./released-sdk.ts";

/** A key with its value. Parts that differ between runs are placeholders, such as `<time>`. */
export interface StoredKey {
  readonly key: string;
  readonly isLeased: boolean;
  /** The lines of the value, parsed if they are JSON. */
  readonly lines: readonly unknown[];
}

/** JSON fields of which only the type is kept. 2 and 4 are the two durations in a limiter's tuple. */
const VARYING_FIELDS = /^(host|pid|fence|upTo|at|due|age|registration|2|4)$/;

/** Opens a client with a session of its own, in the namespace of one recipe. */
type Open = () => Promise<Client>;

const aborted = (signal: AbortSignal): Promise<unknown> =>
  new Promise((resolve) => signal.addEventListener("abort", resolve));
/** For calls that are left waiting, and reject when their client closes. */
const leaveWaiting = (call: Promise<unknown>): void => void call.catch(() => {});
const until = (condition: () => Promise<boolean>): Promise<void> =>
  eventually(
    async () => {
      if (!(await condition())) throw new Error(`not reached: ${condition}`);
    },
    10_000,
    10,
  );

/** Each brings one recipe into a state that stays as it is until the clients close. */
export const RECIPES: Readonly<Record<string, (client: Client, open: Open) => Promise<unknown>>> = {
  async locks(client, open) {
    await client.locks.acquire("plain");
    await client.locks.acquire("labelled", { label: "report" });
    await client.locks.acquire("shared", { mode: "shared" });
    await client.locks.acquire("permits", { permits: 2, of: 3 });
    await client.locks.acquire(["both/a", "both/b"]);
    await client.locks.acquire("delayed", { delay: "1m" });
    leaveWaiting((await open()).locks.acquire("plain", { mode: "shared" }));
    await until(async () => (await client.locks.query("plain")).pending.length === 1);
  },
  async timedLocks(client, open) {
    await client.locks.acquireFor("export", "1h");
    leaveWaiting((await open()).locks.acquireFor("export", "1h"));
    await until(async () => (await client.locks.query("export")).pending.length === 1);
  },
  async ownedLocks(client) {
    await client.locks.acquireFor("seat", "1h", { owner: "cart-7" });
  },
  async elections(client) {
    await client.election("text").campaign({ value: "10.0.0.1:80" });
    await client.election("json").campaign({ value: { zone: "a" } });
    await client.election("default").campaign();
  },
  async barriers(client) {
    await client.barrier("gate").hold();
    const pair = client.barrier("pair", { parties: 2 });
    await Promise.all([pair.arriveAndWait(), pair.arriveAndWait()]);
    leaveWaiting(pair.arriveAndWait());
    await until(async () => (await pair.waiting()) === 1);
    await client.barrier("phase", { parties: 1 }).enter();
  },
  async barrierSteps(client) {
    const pair = client.barrier("pair", { parties: 2 });
    leaveWaiting(pair.arriveAndWait({ by: "eu", step: "load" }));
    await until(async () => (await pair.waiting()) === 1);
  },
  async latches(client) {
    await client.latch("counted", { count: 3 }).countDown();
    await client.latch("named", { count: 3 }).countDown({ by: "worker 1" });
    await client.latch("open", { count: 1 }).countDown();
  },
  async queues(client) {
    const waiting = client.queue("waiting jobs");
    await waiting.add({ n: 1 }, { id: "a/1" });
    await waiting.add({ n: 2 }, { priority: 7 });
    await waiting.add({ n: 3 }, { delay: "1h" });
    await waiting.pause();
    await client
      .txn()
      .then(client.queue("transactional").op({ n: 4 }))
      .commit();
    const failing = client.queue("failing");
    await failing.add({ n: 5 }, { id: "b" });
    const worker = failing.work(() => Promise.reject(new Error("failed")), { retries: 0 });
    await until(async () => (await failing.dead.list()).length === 1);
    await worker.close();
    const running = client.queue("running");
    await running.add({ n: 6 });
    running.work(async (job) => {
      await job.report({ percent: 50 });
      await aborted(job.signal);
    });
    await until(async () => (await running.running())[0]?.progress != null);
    await until(
      async () => (await client.kv.count({ prefix: "conclave.queue/running/keeper/" })) > 0,
    );
  },
  async schedules(client) {
    const options = { timezone: "Europe/Berlin" };
    const schedule = client.schedule("a report", "0 0 29 2 *", () => ({ rows: 3 }), options);
    await schedule.runNow();
    await until(async () => (await schedule.runs())[0]?.state === "done");
    await schedule.close();
  },
  async once(client) {
    await client.once("done/1", () => ({ rows: 3 }));
    await client.once("kept", () => {}, { keep: "1h" });
    const fail = () => Promise.reject(new Error("failed"));
    await client.once("failed", fail, { retries: 0 }).catch(() => {});
    await new Promise((started) => {
      const run = client.once("running", ({ signal }) => {
        started(null);
        return aborted(signal);
      });
      leaveWaiting(run);
    });
  },
  async limiters(client) {
    await client.limiter("exact", { rate: 5, per: "1h", exact: true }).take("user/1", { count: 2 });
    await client.limiter("batched", { rate: 5, per: "1h" }).take();
  },
  async registrations(client) {
    await client.services.register("api", { addr: "10.0.0.1:80" });
    const instance = { addr: "10.0.0.2:80", zone: "a", weight: 2, meta: { version: 1 } };
    await client.services.register("api", instance);
  },
  async published(client) {
    const publish = { traefik: true, coredns: { zone: "svc.internal" } };
    await client.services.register(
      "api",
      { addr: "10.0.0.2:80", weight: 2 },
      { publish, drain: 0 },
    );
  },
  async priorities(client) {
    await client.election("billing", { priority: 42 }).campaign({ value: "10.0.0.1:80" });
  },
  async shards(client) {
    const options = {
      name: "w/0",
      weight: 2,
      capacity: 5,
      rejoinDelay: "30s",
      meta: { port: 80 },
    } as const;
    for (const shards of [
      client.shards("counted", { count: 2 }),
      client.shards("eu/feeds", { ids: ["a/1", "b"] }),
    ]) {
      leaveWaiting(shards.run((shard) => aborted(shard.signal), options));
      await until(async () => (await shards.status()).workers[0]?.shards.length === 2);
    }
  },
  async leavingWorker(client) {
    const stop = new AbortController();
    const shards = client.shards("leaving", { count: 1 });
    const body = () => {
      stop.abort();
      return aborted(client.session.signal);
    };
    leaveWaiting(shards.run(body, { name: "w", signal: stop.signal, grace: "1h" }));
    await until(
      async () =>
        (await client.kv.count("conclave.shards/leaving/group/assignment/")) === 0 &&
        stop.signal.aborted,
    );
  },
};

/** What an SDK stores for a recipe on an empty server. */
export async function keysStoredFor(
  recipe: string,
  { connect }: Pick<Sdk, "connect">,
): Promise<readonly StoredKey[]> {
  await using server = await startServer({
    dataDirectory: { inMemory: true },
    listenClientUrls: ["http://127.0.0.1:0"],
    listenPeerUrls: ["http://127.0.0.1:0"],
    logLevel: "fatal",
  });
  // The keys for CoreDNS are outside the namespace.
  const namespace = recipe === "published" ? "" : `${recipe}/`;
  const clients: Client[] = [];
  const open: Open = async () => {
    clients.push(await connect(server.clientUrls, { namespace }));
    return clients.at(-1)!;
  };
  try {
    const client = await open();
    await RECIPES[recipe]!(client, open);
    return (await client.kv.getAll({ prefix: "" })).items.map(storedKey);
  } finally {
    await Promise.all(clients.map((client) => client.close({ grace: 0 })));
  }
}

function storedKey({ keyText, text, leaseId }: KeyValue): StoredKey {
  const withPlaceholders = (part: string): string =>
    (leaseId === 0n ? part : part.replaceAll(leaseId.toString(16), "<lease>"))
      .replace(/\d{4}-\d\d-\d\dT[\d:.]{12}Z/g, "<time>")
      .replace(/(?<=\/(?:later|dead)\/|^dead\/)\d{15}(?=\/)/, "<15 digits>")
      .replace(/(?<=\/group\/stop\/)\d+$/, "<revision>")
      .replace(/(?<=\/run\/)[0-9a-f]{1,16}(?=-)/, "<lease>")
      .replace(/(?<![0-9a-f])[0-9a-f]{16}/g, "<16 digits>")
      .replace(`${hostname()} (pid ${process.pid})`, "<host> (pid <pid>)")
      .replace(/\n {4}at .*/g, "");
  const parsed = (line: string): unknown => {
    if (!/^[[{]/.test(line)) return withPlaceholders(line);
    return JSON.parse(line, (name, value: unknown) => {
      if (VARYING_FIELDS.test(name)) return `<${typeof value}>`;
      return typeof value === "string" ? withPlaceholders(value) : value;
    });
  };
  return {
    key: withPlaceholders(keyText),
    isLeased: leaseId !== 0n,
    lines: text.split("\n").map(parsed),
  };
}
