/** Jobs, schedules and shards, with the keys that the SDK writes (docs/inside/*-keys.md). */
import type { PutRequestInit } from "@conclave/wire";
import type { LimitedRun } from "./limited-run.ts";
import { ALL_KEYS, grantAll, leaseAt, type Population, putAll } from "./populations.ts";

type Pair = readonly [key: string, value: string | object, lease?: bigint];

const START_MS = Date.UTC(2026, 0, 1);
const SINCE = new Date(START_MS).toISOString();
const PAGE_JOBS = 512;
const LANES = 9;
const HISTORY = 100;

const digits = (value: number, length: number): string => String(value).padStart(length, "0");
const processAt = (at: number) => ({ host: `host-${at}`, pid: 1 + at, since: SINCE });

function putPairs(run: LimitedRun, pairs: Iterable<Pair>): Promise<void> {
  const all = [...pairs];
  return putAll(run, all.length, (at): PutRequestInit => {
    const [key, value, lease = 0n] = all[at]!;
    const text = typeof value === "string" ? value : JSON.stringify(value);
    return { key: Buffer.from(key), value: Buffer.from(text), lease };
  });
}

/** A quarter each of delayed jobs and dead letters. Each worker runs one of the other jobs. */
function* queuePairs(name: string, count: number, workers: number): Generator<Pair> {
  const prefix = `conclave.queue/${name}/`;
  const counts = { nonce: "n", waiting: 0, delayed: 0, running: 0, dead: 0 };
  const tails = new Map<number, number>();
  for (let at = 0; at < count; at += 1) {
    const [uid, ms, lane] = [`0123456789ab${digits(at, 8)}`, START_MS + at, 1 + (at % LANES)];
    const kind = (["waiting", "waiting", "delayed", "dead"] as const)[at % 4]!;
    const page = Math.floor(at / (2 * LANES * PAGE_JOBS));
    const line = `${lane}/${digits(page, 10)}/${uid}`;
    const later = `${kind === "dead" ? "dead" : "later"}/${digits(ms, 15)}/${uid}`;
    const path = kind === "waiting" ? `job/${line}` : later;
    const failure = kind === "dead" && { attempt: 3, error: "the mail server is down" };
    const header = { id: `mail-${at}`, priority: lane, at: ms, ...failure };
    yield [prefix + path, `${JSON.stringify(header)}\n{"to":"user-${at}@example.com"}`];
    if (at % 8 === 0) yield [`${prefix}id/mail-${at}`, path];
    if (kind === "waiting") tails.set(lane, page);
    const worker = at / 4;
    const isRunning = Number.isInteger(worker) && worker < workers;
    counts[isRunning ? "running" : kind] += 1;
    if (!isRunning) continue;
    yield [`${prefix}worker/w${worker}`, processAt(worker), leaseAt(worker)];
    yield [`${prefix}run/w${worker}/1`, [line]];
    yield [
      `${prefix}count/w${worker}`,
      { nonce: "n", waiting: 0, delayed: 0, running: 0, dead: 0 },
    ];
  }
  for (const [lane, page] of tails) yield [`${prefix}tail/${lane}`, String(page)];
  yield [`${prefix}count/total`, counts];
}

const runAt = (at: number) => ({
  ...{ state: "done", attempt: 1, failures: 0, crashes: 0, host: `host-${at}`, pid: 1 },
  ...{ fence: 1 + at, startedAt: SINCE, endedAt: SINCE, result: `"report-${at}"` },
});

function* schedulePairs(count: number): Generator<Pair> {
  const momentAt = (hour: number): string => new Date(START_MS + hour * 3_600_000).toISOString();
  const options = { cron: "0 * * * *", timezone: "UTC", missed: "latest", overlap: false };
  for (let at = 0; at < count; at += 1) {
    yield [`conclave.jobs/schedule/s${at}`, { ...options, next: momentAt(HISTORY), since: SINCE }];
    yield [`conclave.jobs/floor/s${at}`, momentAt(-1)];
    for (let hour = 0; hour < HISTORY; hour += 1) {
      yield [`conclave.jobs/run/s${at}/${momentAt(hour)}`, runAt(at)];
    }
  }
}

function* groupPairs(name: string, count: number, workers: number): Generator<Pair> {
  const prefix = `conclave.shards/${name}/`;
  const options = { count, weight: 1, capacity: null, rejoinDelayMs: 0, meta: null, failing: [] };
  const state = { isNamed: true, isLeaving: false, stage: "proven", trialSize: 0, age: 16 };
  yield [`${prefix}group/config`, { count }];
  yield [`${prefix}group/plan`, { settleFactor: 1 }];
  for (let at = 0; at < workers; at += 1) {
    const [worker, lease] = [`w${at}`, leaseAt(at)];
    const entry = `${lease.toString(16)}-0123456789abcdefc`;
    const shards = Array.from({ length: count / workers }, (_, nth) => `${nth * workers + at}`);
    const registration = { ...options, ...state, ...processAt(at) };
    yield [`${prefix}group/worker/${worker}/${entry}`, registration, lease];
    yield [`${prefix}group/assignment/${worker}`, { count, rejoinDelayMs: 0, shards }];
    yield [`${prefix}planner/${entry}`, worker, lease];
    for (const id of shards) yield [`${prefix}owner/${id}`, worker, lease];
  }
}

function* each(count: number, pairsAt: (at: number) => Iterable<Pair>): Generator<Pair> {
  for (let at = 0; at < count; at += 1) yield* pairsAt(at);
}

/** @param workers how many leases the pairs use */
const filled =
  (workers: number, pairsOf: (count: number) => Iterable<Pair>) =>
  async (run: LimitedRun, count: number): Promise<void> => {
    if (workers > 0) await grantAll(run, workers);
    await putPairs(run, pairsOf(count));
  };

const COMMON = { memoryMiB: 512, listings: [ALL_KEYS] };

export const RECIPE_POPULATIONS: readonly Population[] = [
  {
    ...COMMON,
    name: "jobs in one queue",
    count: 500_000,
    fill: filled(1_000, (count) => queuePairs("mails", count, 1_000)),
    shown: {
      "job-queues": '"waiting":249000',
      "job-queue&name=mails": "the mail server is down",
    },
  },
  {
    ...COMMON,
    name: "queues",
    count: 10_000,
    fill: filled(2, (count) => each(count, (at) => queuePairs(`q${at}`, 12, 2))),
    shown: { "job-queues": '"total":10000', "job-queues&q=q9999": '"name":"q9999"' },
  },
  {
    ...COMMON,
    name: "schedules, each with its history",
    count: 5_000,
    fill: filled(0, schedulePairs),
    shown: { schedules: '"total":5000', "schedule&name=s4999": `"runsTotal":${HISTORY}` },
  },
  {
    ...COMMON,
    name: "results of once",
    count: 100_000,
    fill: filled(0, (count) => each(count, (at) => [[`conclave.jobs/once/o${at}`, runAt(at)]])),
    shown: { onces: '"state":"cut"', "once&name=o99999": "report-99999" },
  },
  {
    ...COMMON,
    name: "shards in one group",
    count: 100_000,
    fill: filled(1_000, (count) => groupPairs("feeds", count, 1_000)),
    shown: {
      "shard-groups": '"owned":100000',
      "shard-workers&name=feeds": '"workers":1000',
      "shards&name=feeds&q=99999": '"worker":"w999"',
    },
    printed: { "shards feeds": "total 100000, unowned 0", "shards --json feeds": '"w999"' },
  },
  {
    ...COMMON,
    name: "shard groups",
    count: 2_000,
    fill: filled(4, (count) => each(count, (at) => groupPairs(`g${at}`, 64, 4))),
    shown: { "shard-groups": '"total":2000', "shards&name=g1999": '"owned":64' },
    printed: { "shards g1999": "total 64, unowned 0", "locks conclave.shards/": "g1999/planner" },
  },
];
