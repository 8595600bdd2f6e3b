/** Uses the SDK, and blocks its event loop: `blocked-program.ts ENDPOINT OPTIONS SCENARIO MS`. */
import assert from "node:assert/strict";
import { setTimeout as sleep, setImmediate as turn } from "node:timers/promises";
import { connect, createClient } from "@conclave/client";
import { Redlock } from "@conclave/client/redlock";
import { blockThread } from "../../contract/client/block-thread.ts";
import { RECIPE_USES } from "../../support/recipe-uses.ts";

const [endpoint = "", options = "", scenario, blockMs] = process.argv.slice(2);
const client = await connect(endpoint, JSON.parse(options));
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
  return items
    .filter(({ keyText, leaseId }) => leaseId !== 0n && keyText.includes("held-"))
    .map(({ keyText, createRevision }) => `${keyText} ${createRevision}`);
}

async function recipes(): Promise<void> {
  const signals = await holdEverything();
  const before = await leasedKeys();
  assert.equal(before.filter((key) => key.startsWith("held-lock/")).length, 2);
  const useAll = (phase: string, user = client) =>
    Object.entries(RECIPE_USES).map(([name, use]) => use(user, `${phase}-${name}`));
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

async function redlock(): Promise<void> {
  const other = await client.locks.acquire("other");
  await new Redlock([client]).using(["account"], 600_000, async (signal) => {
    block();
    console.log(`using is lost: ${signal.aborted}, other is lost: ${other.lost.aborted}`);
    await sleep(600_000);
  });
}

async function abandonJobs(): Promise<void> {
  const owners: { close(): Promise<void> }[] = [];
  await client.queue("mails").add(1);
  await signalOf((body) => owners.push(client.queue("mails").work(body)));
  await signalOf((body) => owners.push(client.schedule("report", "* * * * * *", body)));
  for (const owner of owners) void owner.close();
  await client.close();
}

if (scenario === "abandon") await abandonJobs();
else {
  await (scenario === "redlock" ? redlock() : recipes());
  process.exit();
}
