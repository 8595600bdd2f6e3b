import assert from "node:assert/strict";
import { nextBelow, seededPrng } from "@conclave/base";
import { connect } from "@conclave/client";
import { conclaveServer, etcdServer, postgresql } from "../../support/tools.ts";
import { postgres } from "../locks/section.ts";
import { cpuMicrosOf } from "../process-cost.ts";
import { versionOf } from "../sdk/plan.ts";
import type { BenchServer } from "../sdk/row.ts";
import { withServers } from "../sdk/runner.ts";
import { member } from "../sdk/servers.ts";
import type { Effort, Section } from "../section.ts";
import { ascending, cellOf, figureText, median, withWinner } from "../statistics.ts";
import { type Bank, postgresBank, type Setup, sdkBank, TASKS } from "./banks.ts";

const TITLE = "Transactions and counters";
const FEW = "Transfers among 10 accounts";
const ROWS = [
  { name: "many-accounts", title: "Transfers among 10,000 accounts", accounts: 10_000, clients: 4 },
  { name: "few-accounts", title: FEW, accounts: 10, clients: 4 },
  { name: "many-clients", title: `${FEW}, 32 clients`, accounts: 10, clients: 32 },
  { name: "batches", title: `${FEW}, in batches`, accounts: 10, clients: 4, isBatched: true },
  { name: "counter", title: "One counter", accounts: 0, clients: 4 },
] as const;
const SERVERS = {
  Conclave: member("conclave", conclaveServer, 3),
  etcd: member("etcd", etcdServer, 3),
  PostgreSQL: postgres,
};

interface Contestant {
  readonly title: string;
  readonly pids: readonly number[];
  open(setup: Setup): Promise<Bank>;
}

/** The last three are for one operation. */
const FIGURES = ["perSecond", "p99Ms", "attempts", "requests", "cpuMicros"] as const;
type Round = Readonly<Record<(typeof FIGURES)[number], number>>;
/** By the title of the contestant. */
type Rounds = ReadonlyMap<string, readonly Round[]>;

function contestantsOf(running: ReadonlyMap<string, BenchServer>): readonly Contestant[] {
  return [...running].map(([title, { address, pids }]) => ({
    title,
    pids,
    open: (setup: Setup) =>
      title === "PostgreSQL" ? postgresBank(address, setup) : sdkBank(connect, address, setup),
  }));
}

/** Every operation that starts in time is counted, so that a starved one shows in the latency. */
async function roundOf(
  { pids, open }: Contestant,
  setup: Setup,
  durationMs: number,
): Promise<Round> {
  await using bank = await open(setup);
  const { accounts } = setup;
  const prng = seededPrng(1);
  const numbers = new Set<number>();
  const timesMs: number[] = [];
  let attempts = 0;
  const transfer = async (task: number): Promise<void> => {
    const from = nextBelow(prng, accounts);
    const to = (from + 1 + nextBelow(prng, accounts - 1)) % accounts;
    const needed = await bank.transfer(task, from, to);
    attempts += needed;
  };
  const cpuMicros = () => [process.pid, ...pids].reduce((sum, pid) => sum + cpuMicrosOf(pid), 0);
  const before = { requests: await bank.requestCount(), cpu: cpuMicros(), ms: performance.now() };
  const work = async (task: number): Promise<void> => {
    do {
      const startMs = performance.now();
      if (accounts > 0) await transfer(task);
      else numbers.add(await bank.nextNumber(task));
      timesMs.push(performance.now() - startMs);
    } while (performance.now() < before.ms + durationMs);
  };
  await Promise.all(Array.from({ length: TASKS }, (_, task) => work(task)));
  const count = timesMs.length;
  const round = {
    perSecond: (count * 1_000) / (performance.now() - before.ms),
    cpuMicros: pids.length > 0 ? (cpuMicros() - before.cpu) / count : Number.NaN,
    p99Ms: ascending(timesMs)[Math.floor(count * 0.99)]!,
    attempts: accounts > 0 ? attempts / count : Number.NaN,
    requests: ((await bank.requestCount()) - before.requests) / count,
  };
  if (accounts > 0) assert.equal(await bank.total(), 0, "the sum of the balances has changed");
  else assert.equal(numbers.size, count, "a number was issued twice");
  return round;
}

async function roundsOf(
  contestants: readonly Contestant[],
  setup: Setup,
  effort: Effort,
): Promise<Rounds> {
  const rounds = new Map(contestants.map(({ title }) => [title, [] as Round[]]));
  if (!effort.isQuick) {
    for (const contestant of contestants) await roundOf(contestant, setup, effort.warmUpMs);
  }
  for (let round = 0; round < effort.rounds; round += 1) {
    for (const contestant of contestants) {
      rounds.get(contestant.title)!.push(await roundOf(contestant, setup, effort.durationMs));
    }
  }
  return rounds;
}

const medianOf = (rounds: readonly Round[], figure: keyof Round) =>
  cellOf(median(rounds.map((round) => round[figure])));

function summaryOf(title: string, rounds: Rounds): string {
  const columns = Object.keys(SERVERS).map((name) => rounds.get(name) ?? []);
  const rates = columns.map((column) => medianOf(column, "perSecond"));
  const cells = withWinner(rates, "more").map(
    (rate, at) => `${rate} (${medianOf(columns[at]!, "p99Ms").text})`,
  );
  return `| ${title} | ${cells.join(" | ")} |`;
}

function detailsOf(title: string, rounds: Rounds): string {
  const lines = [...rounds].map(([name, all]) => {
    const [rate, ...others] = FIGURES.map((figure) => medianOf(all, figure).text);
    const rates = ascending(all.map(({ perSecond }) => perSecond)).map(figureText);
    return `| ${name} | ${rate} (${rates[0]} to ${rates.at(-1)}) | ${others.join(" | ")} |`;
  });
  return [
    `### ${title}\n`,
    "| | per second | p99, ms | attempts | requests | CPU time of all processes, µs |",
    "| --- | --: | --: | --: | --: | --: |",
    ...lines,
    "",
  ].join("\n");
}

export const transactionsSection: Section = {
  name: "transactions",
  title: TITLE,
  rows: ROWS,
  async run({ rows, effort, progress }) {
    const results = new Map<string, Rounds>();
    await withServers(SERVERS, progress, async (running) => {
      const contestants = contestantsOf(running);
      for (const { title, ...setup } of ROWS.filter(({ name }) => rows.includes(name))) {
        progress(title);
        results.set(title, await roundsOf(contestants, setup, effort));
      }
    });
    const page = [
      `## ${TITLE}\n`,
      `${TASKS} tasks in one process share 4 clients, or 32. A transfer reads two random accounts and writes both. Conclave and etcd have three members, and`,
      "are used through this SDK. PostgreSQL is one server, with row locks and a connection for each task.",
      "With [batches](guides/batch-transactions.md), the waiting transfers of a client share one transaction, in PostgreSQL too.\n",
      `etcd ${versionOf(etcdServer.path, /etcd Version: (\S+)/)}, PostgreSQL ${versionOf(postgresql.path, /\) (\S+)/)}.`,
      `${effort.rounds} rounds of ${effort.durationMs / 1_000} s after a warm-up of ${effort.warmUpMs / 1_000} s.\n`,
      `| per second (p99, ms) | ${Object.keys(SERVERS).join(" | ")} |`,
      "| --- | --: | --: | --: |",
      ...[...results].map(([title, rounds]) => summaryOf(title, rounds)),
      "",
    ].join("\n");
    const tables = [...results].map(([title, rounds]) => detailsOf(title, rounds));
    return { page, details: [page, ...tables].join("\n"), drawings: new Map() };
  },
};
