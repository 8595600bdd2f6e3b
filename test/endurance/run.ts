import { type ChildProcess, fork } from "node:child_process";
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, createClient } from "@conclave/client";
import { backupsOf, startCluster } from "./cluster.ts";
import type { Series } from "./levels.ts";
import type { ClientPlan } from "./messages.ts";
import { Probes } from "./probes.ts";
import { Recorder } from "./recorder.ts";

const MIB = 1024 * 1024;
/** The run lasts this many retention periods, and the history spans at most two. */
const PERIODS = 24;
/** With less than about 128 MiB between two compactions, LevelDB frees the space by itself. */
const PERIOD_BYTES = 160 * MIB;
/** What two cores sustain beside the other work. */
const BYTES_PER_SECOND_MAX = 8 * MIB;
const VALUE_BYTES = 64 * 1024;
const WRITERS = 8;
/** Not a multiple of the periods, so that the samples meet every phase of a compaction. */
const SAMPLES = 105;
const VISIT_MS = 15_000;
/** More than a member's cache of values holds, in values that are small enough for it. */
const CACHE_FILL = { valueBytes: 15 * 1024, puts: 2_560 } as const;

export interface Outcome {
  readonly series: readonly Series[];
  readonly writtenMiB: number;
  /** The largest size of the keys and their history. */
  readonly retainedMiB: number;
  readonly revisions: number;
  readonly activities: number;
  /** The keys at the end. */
  readonly keys: readonly string[];
  readonly errors: readonly string[];
}

/**
 * Runs the workload on a new cluster in `directory`.
 * @param leakMiB what each member is made to leak during the run
 */
export async function endure(
  directory: string,
  minutes: number,
  leakMiB: number,
): Promise<Outcome> {
  const retentionSeconds = Math.floor((60 * minutes) / PERIODS);
  const probes = new Probes(directory, leakMiB / SAMPLES);
  const started = await startCluster(directory, retentionSeconds, probes);
  await using cluster = started.cluster;
  const endpoints = cluster.endpoints.map((endpoint) => `https://${endpoint}`);
  const options = started.files.app;
  await using client = createClient(endpoints, { ...options, timeout: "30s" });
  const first = await client.admin.status();
  await fillValueCaches(client);
  const ended = new AbortController();
  const { signal } = ended;
  const errors: string[] = [];
  const residents = ["client1", "client2"].map((name) => {
    return {
      name,
      child: startClient({ name, endpoints, options, isVisitor: false }),
      activities: 0,
    };
  });
  const visits = repeatVisits({ endpoints, options }, signal);
  const bytesPerSecond = Math.min(PERIOD_BYTES / retentionSeconds, BYTES_PER_SECOND_MAX);
  const writing = writeHistory(client, bytesPerSecond, signal, errors);
  const recorder = new Recorder();
  const startedMs = performance.now();
  let retainedBytes = 0;
  try {
    for (let nth = 1; nth <= SAMPLES; nth += 1) {
      await sleepUntil(startedMs + (nth * minutes * 60_000) / SAMPLES);
      for (const member of cluster.members)
        await recorder.sampleMember(member, backupsOf(directory, member.name), probes);
      for (const resident of residents) {
        const report = await recorder.sampleClient(resident.name, resident.child);
        resident.activities = report.activities;
        errors.push(...report.errors);
      }
      recorder.add("keys", "cluster", await client.kv.count({ prefix: "" }));
      retainedBytes = Math.max(retainedBytes, (await client.admin.status()).sizeInUseBytes);
    }
  } finally {
    ended.abort();
    for (const { child } of residents) child.kill("SIGKILL");
    await visits;
  }
  const last = await client.admin.status();
  if (last.raftTerm !== first.raftTerm) errors.push("the cluster has elected another leader");
  const { items } = await client.kv.getAll({ prefix: "" }, { keysOnly: true });
  return {
    series: recorder.series,
    writtenMiB: (await writing) / MIB,
    retainedMiB: retainedBytes / MIB,
    revisions: last.revision - first.revision,
    activities: residents.reduce((sum, { activities }) => sum + activities, 0),
    keys: items.map(({ keyText }) => keyText),
    errors,
  };
}

/** The workload alone would take over an hour for that, and the growth would look like a leak. */
async function fillValueCaches(client: Client): Promise<void> {
  const value = randomBytes(CACHE_FILL.valueBytes);
  for (let done = 0; done < CACHE_FILL.puts; done += WRITERS) {
    await Promise.all(Array.from({ length: WRITERS }, () => client.kv.put("documents/0", value)));
  }
}

const sleepUntil = (atMs: number): Promise<void> => sleep(Math.max(0, atMs - performance.now()));

function startClient(plan: ClientPlan): ChildProcess {
  return fork(new URL("client.ts", import.meta.url), [JSON.stringify(plan)], {
    execArgv: ["--expose-gc"],
  });
}

/** Starts one process after another. Every second one is killed instead of stopped. */
async function repeatVisits(
  target: Pick<ClientPlan, "endpoints" | "options">,
  signal: AbortSignal,
): Promise<void> {
  for (let nth = 0; !signal.aborted; nth += 1) {
    const child = startClient({ ...target, name: `visitor${nth}`, isVisitor: true });
    const exited = new Promise((resolve) => child.once("exit", resolve));
    await sleep(VISIT_MS, undefined, { signal }).catch(() => {});
    child.kill(nth % 2 === 0 && !signal.aborted ? "SIGTERM" : "SIGKILL");
    await exited;
  }
}

/** Overwrites a few large values at a steady rate. @returns the number of bytes written */
async function writeHistory(
  client: Client,
  bytesPerSecond: number,
  signal: AbortSignal,
  errors: string[],
): Promise<number> {
  const value = randomBytes(VALUE_BYTES);
  const keys = Array.from({ length: WRITERS }, (_, at) => `documents/${at}`);
  const intervalMs = (1_000 * WRITERS * VALUE_BYTES) / bytesPerSecond;
  let writtenBytes = 0;
  while (!signal.aborted) {
    const pause = sleep(intervalMs);
    try {
      await Promise.all(keys.map((key) => client.kv.put(key, value)));
      writtenBytes += WRITERS * VALUE_BYTES;
    } catch (error) {
      errors.push(`large values: ${error}`);
    }
    await pause;
  }
  return writtenBytes;
}
