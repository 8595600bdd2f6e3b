/** Puts a member that holds very many of something through everything that touches all of them. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { Cluster, KV } from "@conclave/wire";
import { expect } from "vitest";
import { eventually } from "../../support/eventually.ts";
import type { MemberProcess } from "../../support/member-process.ts";
import { conclaveServer } from "../../support/tools.ts";
import { LimitedRun } from "./limited-run.ts";
import type { Population } from "./populations.ts";

const PATIENT_MS = 300_000;
/** Each listing is requested this many times at once. */
const READERS = 3;
const VIEWS = [
  ...["overview", "leases", "members", "access", "keys", "services", "barriers"],
  ...["shard-groups", "schedules", "onces", "job-queues"],
];

/** @param divisor makes the population smaller */
export async function sweep(population: Population, divisor: number): Promise<void> {
  const { memoryMiB, listings, views = [], shown = {}, printed = {} } = population;
  await using run = await LimitedRun.start(memoryMiB, ["--snapshot-count=100"]);
  const { member, cluster } = run;
  const each = <T>(work: () => Promise<T>) => Promise.all(Array.from({ length: READERS }, work));
  await run.phase("filling", () => population.fill(run, population.count / divisor));
  await run.phase("listing over gRPC", async () => {
    for (const { path, body } of listings) {
      for (const end of await each(() => run.caller.call(path, body))) expect(end).toEqual(OK);
    }
  });
  await run.phase("listing over HTTP", async () => {
    for (const { route, json } of listings) await each(() => readAll(member, `/v3/${route}`, json));
  });
  await run.phase("metrics", () => readAll(member, "/metrics"));
  await run.phase("console", async () => {
    for (const view of [...VIEWS, ...views]) await readView(member, view);
    for (const [view, text] of Object.entries(shown)) {
      expect(await readView(member, view), view).toContain(text);
    }
  });
  await run.phase("command line", async () => {
    for (const [command, text] of Object.entries(printed)) {
      expect((await outputOf(member, command)).includes(text), command).toBe(true);
    }
  });
  await run.phase("backup", () => readAll(member, "/v3/maintenance/snapshot", "{}"));
  await run.phase("snapshot to a new member", () => addMember(run));
  await run.phase("leader change", async () => {
    const leader = await cluster.leader();
    const successor = cluster.othersThan(leader)[0]!;
    const targetID = await idOf(successor);
    await readAll(leader, "/v3/maintenance/transfer-leadership", JSON.stringify({ targetID }));
    expect(await cluster.leader()).toBe(successor);
    await run.send(KV.Put, 1, () => ({ key: Buffer.from("after") }));
  });
  await run.phase("restart", async () => {
    await member.kill();
    member.start();
    await untilServing(member);
    // The console looks for the candidates of elections in the first seconds.
    await readView(member, "overview");
  });
}

const OK = { status: 0, text: "" };

/** Reads a response without keeping it. */
async function readAll({ endpoint }: MemberProcess, path: string, body?: string): Promise<void> {
  const response = await fetch(`http://${endpoint}${path}`, body ? { method: "POST", body } : {});
  expect(response.status, path).toBe(200);
  for await (const _ of response.body!);
}

/** Unlike a health check, a read also succeeds during an alarm. */
function untilServing(member: MemberProcess): Promise<void> {
  const body = JSON.stringify({ key: btoa("any") });
  return eventually(() => readAll(member, "/v3/kv/range", body), PATIENT_MS);
}

async function idOf({ endpoint }: MemberProcess): Promise<string> {
  const asked = { method: "POST", body: "{}" };
  const response = await fetch(`http://${endpoint}/v3/maintenance/status`, asked);
  return ((await response.json()) as { header: { member_id: string } }).header.member_id;
}

async function outputOf({ endpoint }: MemberProcess, command: string): Promise<string> {
  const words = [conclaveServer.path, ...command.split(" "), `--endpoints=${endpoint}`];
  const options = { maxBuffer: Number.POSITIVE_INFINITY };
  return (await promisify(execFile)(process.execPath, words, options)).stdout;
}

/** Follows a page until the member has read everything for it. @returns its last update */
async function readView({ endpoint }: MemberProcess, view: string): Promise<string> {
  const response = await fetch(`http://${endpoint}/ui/api/live?view=${view}`);
  expect(response.status, view).toBe(200);
  let text = "";
  for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
    text += chunk;
    if (!chunk.endsWith("\n\n")) continue;
    const update = text.split("\n\n").findLast((event) => event.includes('"view":'));
    if (update !== undefined && !update.includes('"state":"reading"')) return update;
    text = "";
  }
  throw new Error(`the page ${view} has ended`);
}

export async function addMember(run: LimitedRun): Promise<void> {
  // A small log would be sent instead of a snapshot.
  await run.send(KV.Put, 200, () => ({ key: Buffer.from("log"), value: Buffer.alloc(10_000) }), 1);
  const added = await run.cluster.add("m2");
  const peerURLs = [`http://127.0.0.1:${added.settings.peerPort}`];
  await run.send(Cluster.MemberAdd, 1, () => ({ peerURLs, isLearner: true }));
  added.start();
  await eventually(async () => expect(added.log()).toContain("snapshot installed"), PATIENT_MS);
  const ID = BigInt(await idOf(added));
  await eventually(() => run.send(Cluster.MemberPromote, 1, () => ({ ID })), PATIENT_MS);
  await untilServing(added);
}
