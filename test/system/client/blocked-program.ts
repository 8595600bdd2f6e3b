/** Uses the SDK, and blocks its event loop: `blocked-program.ts ENDPOINT OPTIONS SCENARIO MS`. */
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, readlinkSync, readSync } from "node:fs";
import { createRequire } from "node:module";
import { setTimeout as sleep, setImmediate as turn } from "node:timers/promises";
import { type Client, connect, createClient, type SessionOptions } from "@conclave/client";
import { Redlock } from "@conclave/client/redlock";
import { blockThread } from "../../contract/client/block-thread.ts";
import { RECIPE_USES } from "../../support/recipe-uses.ts";

const [endpoint = "", options = "", scenario, blockMs] = process.argv.slice(2);
const client = await connect(endpoint, JSON.parse(options));
/** Long enough for the work to start on a busy machine. */
const LIMIT_MS = 5_000;
const block = (): void => blockThread(Number(blockMs));

/** Starts work that never ends. @returns its signal */
function signalOf(start: (body: (work: { signal: AbortSignal }) => Promise<never>) => unknown) {
  return new Promise<AbortSignal>((resolve) => {
    start(({ signal }) => new Promise(() => resolve(signal)));
  });
}

async function holdEverything(): Promise<AbortSignal[]> {
  const health = async () => (await client.kv.get("sick")) === null;
  await client.services.register("held-web", { addr: "a:1" }, { health, healthInterval: 1 });
  await client.queue("held-queue").add(1);
  return await Promise.all([
    signalOf((body) => client.locks.request("held-lock", { delay: "2s" }, body)),
    signalOf((body) => client.election("held-election").lead(body)),
    signalOf((body) => client.once("held-once", body)),
    signalOf((body) => client.schedule("held-schedule", "0 3 1 7 *", body).runNow()),
    signalOf((body) => client.queue("held-queue").work(body)),
    signalOf((body) => client.shards("held-shards", { count: 1 }).run(body, { settle: 0 })),
  ]);
}

async function leasedKeys(): Promise<string[]> {
  const { items } = await client.kv.getAll({ prefix: "" });
  // A block passes a queue's own locks on to other workers. Only a worker keeps a registration.
  const passed =
    JSON.parse(options).session.keepalive === "worker"
      ? /\/(keeper|turn)\//
      : /\/(keeper|turn)\/|held-web/;
  return items
    .filter(({ keyText, leaseId }) => leaseId !== 0n && keyText.includes("held-"))
    .filter(({ keyText }) => !passed.test(keyText))
    .map(({ keyText, createRevision }) => `${keyText} ${createRevision}`);
}

async function recipes(recipeUses = RECIPE_USES): Promise<void> {
  const signals = await holdEverything();
  const before = await leasedKeys();
  assert.equal(before.filter((key) => key.startsWith("held-lock/")).length, 2);
  const useAll = (phase: string, user = client) =>
    Object.entries(recipeUses).map(([name, use]) => use(user, `${phase}-${name}`));
  const sent = useAll("sent");
  await turn();
  await turn();
  const unconnected = useAll("unconnected", createClient(endpoint, JSON.parse(options)));
  const uses = Promise.all([...sent, ...useAll("unsent"), ...unconnected]);
  block();
  await uses;
  await sleep(500);
  const after = await leasedKeys();
  const lost = before.filter((key) => !after.includes(key));
  const reasons = signals.flatMap(({ reason }) => reason ?? []);
  assert.deepEqual({ lost, reasons }, { lost: [], reasons: [] });
}

/** A recipe in progress may have a session of its own, which has no lock yet. */
const holds = (): Promise<void> => recipes({});

async function redlock(): Promise<void> {
  const other = await client.election("other").campaign();
  await new Redlock([client]).using(["account"], 600_000, async (signal) => {
    block();
    console.log(`using is lost: ${signal.aborted}, other is lost: ${other.lost.aborted}`);
    await sleep(600_000);
  });
}

/** Prints for each kind of work whether its session has survived one block, or else why not. */
async function limits(): Promise<void> {
  const given = JSON.parse(options);
  type Start = (client: Client, body: Parameters<Parameters<typeof signalOf>[0]>[0]) => unknown;
  const queue =
    (timeout?: number): Start =>
    (each, body) =>
      each
        .queue("a")
        .add(1)
        .then(() => each.queue("a").work(body, { timeout }));
  const lock: Start = ({ locks }, body) => locks.request("a", body);
  const lead: Start = (each, body) => each.election("a").lead(body);
  const cases: Record<string, readonly [Start, SessionOptions?]> = {
    lock: [lock],
    once: [(each, body) => each.once("a", body)],
    queue: [queue()],
    worker: [lock, { keepalive: "worker" }],
    phase: [(each, body) => each.barrier("a", { parties: 1 }).enter().then(body)],
    "lock beside a timeout": [
      async (each, body) => {
        await each.locks.acquire("b");
        await queue(LIMIT_MS)(each, body);
      },
    ],
    "leader with a worker": [lead, { keepalive: "worker", stallLimit: "1m" }],
    "leader with a worker's default limit": [lead, { keepalive: "worker" }],
    leader: [lead, { stallLimit: "1m" }],
    shard: [(each, body) => each.shards("a", { count: 1 }).run(body, { settle: 0 })],
    stallLimit: [lock, { stallLimit: "1s" }],
    renewWhile: [lock, { renewWhile: () => true }],
    maxHold: [({ locks }, body) => locks.request("a", { maxHold: LIMIT_MS }, body)],
    "once's timeout": [(each, body) => each.once("a", body, { timeout: LIMIT_MS })],
    "queue's timeout": [queue(LIMIT_MS)],
  };
  const clients = new Map<string, Client>();
  for (const [name, [start, session]] of Object.entries(cases)) {
    const namespace = `${given.namespace}${name}/`;
    const each = await connect(endpoint, { namespace, session: { ...given.session, ...session } });
    clients.set(name, each);
    await signalOf((body) => start(each, body));
  }
  block();
  const results = [...clients].map(([name, { session }]) => [name, lossOf(session.signal)]);
  console.log(JSON.stringify(Object.fromEntries(results)));
}

const lossOf = ({ reason }: AbortSignal): string => reason?.message ?? "kept";

/** Prints why a lock is lost in a block. */
async function loss(): Promise<void> {
  const { lost } = await client.locks.acquire("a");
  console.log("locked");
  block();
  console.log(lossOf(lost));
}

/** Prints why a session without a lock is lost in a block. */
async function session(): Promise<void> {
  await client.session.open();
  console.log("opened");
  block();
  console.log(lossOf(client.session.signal));
}

/** Like {@link session}, but the block uses the CPU, and begins after a renewal. */
async function computing(): Promise<void> {
  await client.session.open();
  const timings = client.session.timings();
  await Promise.all([timings.next(), timings.next()]);
  const endMs = performance.now() + Number(blockMs);
  while (performance.now() < endMs);
  console.log(lossOf(client.session.signal));
}

/** Hangs in its first lock, job or phase until its input ends, and then waits to be listed again. */
async function registered(kind: string): Promise<void> {
  const registration = await client.services.register("web", { addr: "a:1" });
  await client.election("e").campaign();
  await client.queue("a").add(1);
  const { promise: resumed, resolve } = Promise.withResolvers<void>();
  const hang = (): void => {
    console.log("hanging");
    readFileSync(0);
    resolve();
  };
  console.log("registered");
  readSync(0, Buffer.alloc(1));
  if (kind === "lock") await client.locks.request("a", hang);
  else if (kind === "job") client.queue("a").work(hang);
  else await client.barrier("a", { parties: 1 }).enter().then(hang);
  await resumed;
  while ((await client.kv.get(registration.key)) === null) await sleep(50);
}

/** Prints the numbers of threads and of sockets. Requires Linux. */
async function price(): Promise<void> {
  let threads = 0;
  process.on("worker", () => (threads += 1));
  const isSocket = (path: string) => existsSync(path) && readlinkSync(path).startsWith("socket");
  const sockets = () =>
    readdirSync("/proc/self/fd").filter((fd) => isSocket(`/proc/self/fd/${fd}`)).length;
  const other = await connect(endpoint, JSON.parse(options));
  await signalOf((body) => client.election("e").lead(body));
  await signalOf((body) => client.shards("s", { count: 1 }).run(body, { settle: 0 }));
  const before = sockets();
  const report = (point: string) => console.log(`${point}: ${threads} ${sockets() - before}`);
  report("leader and shard");
  await Promise.all([client.locks.acquire("a"), other.locks.acquire("b")]);
  const timings = client.session.timings();
  await Promise.all([timings.next(), timings.next()]); // Until the next renewal.
  report("two clients' locks");
  block();
  report("blocked");
  while (sockets() > before) await sleep(50);
  report("afterwards");
}

/** Evaluates the SDK again, as a hot reload does. */
function copyOfSdk(): { connect: typeof connect } {
  const require = createRequire(import.meta.url);
  for (const path of Object.keys(require.cache)) delete require.cache[path];
  return require("@conclave/client");
}

async function reload(): Promise<void> {
  let threads = 0;
  process.on("worker", () => (threads += 1));
  const clients = [client];
  for (const sdk of [copyOfSdk(), copyOfSdk()])
    clients.push(await sdk.connect(endpoint, JSON.parse(options)));
  assert.equal(new Set(clients.map(({ constructor: type }) => type)).size, 3);
  const locks = await Promise.all(clients.map((each, at) => each.locks.acquire(`${at}`)));
  await clients[0]!.close();
  block();
  await Promise.all(locks.slice(1).map((lock) => lock.verify()));
  console.log(`threads: ${threads}`);
}

/** The only worker of its queue, and so its sweeper, blocks until its input ends. */
async function sweeper(): Promise<void> {
  const queue = client.queue("mails");
  await queue.add("long", { delay: "100ms" });
  const { promise: returned, resolve } = Promise.withResolvers<void>();
  const worker = queue.work(() => {
    console.log("blocking");
    readFileSync(0);
    resolve();
  });
  await returned;
  await worker.close();
  await client.close();
}

/** Blocks in one job after another, until a delayed job of a higher priority has its turn. */
async function backlog(): Promise<void> {
  const queue = client.queue<string>("mails");
  for (let count = 0; count < 8; count += 1) await queue.add("long");
  await queue.add("delayed", { delay: "2s", priority: 1 });
  const { promise: overtook, resolve } = Promise.withResolvers<boolean>();
  let blocks = 0;
  queue.work(({ value }) => {
    if (value === "delayed") return resolve(blocks < 8);
    blocks += 1;
    block();
  });
  assert(await overtook, "the delayed job has waited for the whole backlog");
}

async function abandonJobs(): Promise<void> {
  const owners: { close(): Promise<void> }[] = [];
  await client.queue("mails").add(1);
  await signalOf((body) => owners.push(client.queue("mails").work(body)));
  await signalOf((body) => owners.push(client.schedule("report", "* * * * * *", body)));
  for (const owner of owners) void owner.close();
  await client.close({ grace: 0 });
}

if (scenario === "abandon") await abandonJobs();
else {
  const [name, kind = ""] = scenario!.split(":");
  await {
    loss,
    session,
    computing,
    registered: () => registered(kind),
    redlock,
    recipes,
    holds,
    limits,
    price,
    reload,
    sweeper,
    backlog,
  }[name as "recipes"]();
  process.exit();
}
