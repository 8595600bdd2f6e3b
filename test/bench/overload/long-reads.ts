/** A member that receives more long reads than it can serve. */
import { tmpdir } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { seededPrng } from "@conclave/base";
import { type Client, ConclaveError, connect, op } from "@conclave/client";
import type { ServerKind } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { etcdServer } from "../../support/tools.ts";
import { versionOf } from "../sdk/plan.ts";
import type { Effort, Section } from "../section.ts";
import { cellOf, figureText, median, withWinner } from "../statistics.ts";

const TITLE = "Too many long reads";
const KEYS = 5_000;
const BUSY_CLIENTS = 4;
const TIMEOUT_MS = 250;
const QUIET_PAUSE_MS = 100;
/** The part of its capacity that Conclave has to finish in time, at twice that capacity. */
const TARGET = 0.4;
const ROWS = [
  { name: "twice", title: "Twice the capacity", load: 2 },
  { name: "four-times", title: "Four times the capacity", load: 4 },
] as const;
const HEADING = [
  "| load | capacity per second | in time per second (share) | quiet client: median, ms | quiet client: slowest, ms |",
  "| --- | --: | --: | --: | --: |",
];

interface Round {
  readonly capacity: number;
  readonly inTime: number;
  readonly quietMs: readonly number[];
}

const read = (client: Client, timeout: number): Promise<unknown> =>
  client.kv.getAll("k/", { sort: { by: "value" }, limit: 1, timeout });

async function fill(client: Client): Promise<void> {
  const prng = seededPrng(1);
  for (let first = 0; first < KEYS; first += 100) {
    const put = (_: unknown, at: number) => op.put(`k/${first + at}`, `${prng.nextUint32()}`);
    const puts = Array.from({ length: 100 }, put);
    await client
      .txn()
      .then(...puts)
      .commit();
  }
}

/** @returns the reads per second of two callers for each client, which wait for every response */
async function capacityOf(clients: readonly Client[], durationMs: number): Promise<number> {
  const startMs = performance.now();
  let count = 0;
  const call = async (client: Client): Promise<void> => {
    do {
      await read(client, 60_000);
      count += 1;
    } while (performance.now() - startMs < durationMs);
  };
  await Promise.all([...clients, ...clients].map(call));
  return (1_000 * count) / (performance.now() - startMs);
}

async function runRound(clients: readonly Client[], load: number, effort: Effort): Promise<Round> {
  const [quiet, ...busy] = clients;
  const capacity = await capacityOf(busy, effort.durationMs);
  // The queue needs a few timeouts to reach its steady length.
  const fromMs = performance.now() + (effort.isQuick ? 0 : 6 * TIMEOUT_MS);
  const toMs = fromMs + effort.durationMs;
  let inTimeCount = 0;
  const onAnswered = (): void => {
    if (performance.now() >= fromMs && performance.now() < toMs) inTimeCount += 1;
  };
  const onFailed = (error: unknown): void => {
    if (!(error instanceof ConclaveError && error.code === "TIMEOUT")) throw error;
  };
  const quietMs: number[] = [];
  const readQuietly = async (): Promise<void> => {
    await sleep(Math.max(0, fromMs - performance.now()));
    do {
      const startMs = performance.now();
      await read(quiet!, 60_000);
      quietMs.push(performance.now() - startMs);
      await sleep(QUIET_PAUSE_MS);
    } while (performance.now() < toMs);
  };
  const calls = [readQuietly()];
  for (let dueMs = performance.now(); dueMs < toMs; dueMs += 1_000 / (load * capacity)) {
    const earlyMs = dueMs - performance.now();
    if (earlyMs > 0) await sleep(earlyMs);
    calls.push(read(busy[calls.length % busy.length]!, TIMEOUT_MS).then(onAnswered, onFailed));
  }
  await Promise.all(calls);
  return { capacity, inTime: (1_000 * inTimeCount) / effort.durationMs, quietMs };
}

/** Every round has a new server, because etcd goes on with the reads that have expired. */
async function measure(kind: ServerKind, load: number, effort: Effort): Promise<Round> {
  await using cluster = await ProcessCluster.start({ kind, members: 1, dataPlace: tmpdir() });
  const connecting = Array.from({ length: 1 + BUSY_CLIENTS }, () => connect(cluster.endpoints));
  const clients = await Promise.all(connecting);
  try {
    await fill(clients[0]!);
    await capacityOf(clients, effort.warmUpMs);
    return await runRound(clients, load, effort);
  } finally {
    await Promise.all(clients.map((client) => client.close()));
  }
}

const shareOf = (rounds: readonly Round[]): number =>
  median(rounds.map(({ inTime, capacity }) => inTime / capacity));

function cellsOf(results: readonly (readonly Round[])[]): string {
  const pair = (isBetter: "more" | "less", figureOf: (round: Round) => number): string[] =>
    withWinner(
      results.map((rounds) => cellOf(median(rounds.map(figureOf)))),
      isBetter,
    );
  const withShare = (text: string, at: number): string =>
    `${text} (${figureText(shareOf(results[at]!))})`;
  return [
    pair("more", ({ capacity }) => capacity),
    pair("more", ({ inTime }) => inTime).map(withShare),
    pair("less", ({ quietMs }) => median(quietMs)),
    pair("less", ({ quietMs }) => Math.max(...quietMs)),
  ]
    .map((cells) => cells.join(" : "))
    .join(" | ");
}

export const longReadsSection: Section = {
  name: "long-reads",
  title: TITLE,
  rows: ROWS,
  async run({ rows, effort, progress }) {
    const kinds: readonly ServerKind[] = etcdServer.present ? ["conclave", "etcd"] : ["conclave"];
    const lines = new Map<string, string>();
    const verdicts: string[] = [];
    for (const { title, load } of ROWS.filter(({ name }) => rows.includes(name))) {
      progress(title);
      const results = kinds.map((): Round[] => []);
      for (let round = 0; round < effort.rounds; round += 1) {
        for (const [at, kind] of kinds.entries()) {
          results[at]!.push(await measure(kind, load, effort));
        }
      }
      lines.set(title, `| ${title} | ${cellsOf(results)} |`);
      if (load !== 2) continue;
      const verdict = shareOf(results[0]!) >= TARGET ? "met" : "missed";
      verdicts.push(`Target: at least ${TARGET} of the capacity at twice that load: ${verdict}.\n`);
    }
    const introduction = [
      `## ${TITLE}\n`,
      `One member sorts ${figureText(KEYS)} keys by value for each read. Its capacity is the rate of ${2 * BUSY_CLIENTS} callers that wait for each response. Then ${BUSY_CLIENTS} clients`,
      `send a multiple of that rate, with a timeout of ${TIMEOUT_MS} ms. A quiet client makes the same read, with a long timeout and a pause of ${QUIET_PAUSE_MS} ms.\n`,
      `Pairs of figures are Conclave : etcd ${versionOf(etcdServer.path, /etcd Version: (\S+)/)}. ${effort.rounds} rounds of ${effort.durationMs / 1_000} s.\n`,
    ];
    const tables = [...lines].flatMap(([title, line]) => [`### ${title}\n`, ...HEADING, line, ""]);
    return {
      page: [...introduction, ...HEADING, ...lines.values(), ""].join("\n"),
      details: [...introduction, ...tables, ...verdicts].join("\n"),
      drawings: new Map(),
    };
  },
};
