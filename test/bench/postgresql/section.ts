import { connect, type Fence } from "@conclave/client";
import { POSTGRES_FENCE_MIGRATION, presentFence } from "@conclave/client/fencing";
import { startTestServer } from "@conclave/testing";
import pg from "pg";
import { startPostgres } from "../../support/postgres-process.ts";
import { postgresql } from "../../support/tools.ts";
import { cpuMicrosOf } from "../process-cost.ts";
import type { Effort, Section } from "../section.ts";
import { ascending, figureText, median } from "../statistics.ts";

const TITLE = "Fenced transactions in PostgreSQL";
const ROW = { name: "fenced-transaction", title: "A transaction that inserts one row" };
/** Transactions of each contestant in a round, for each second of the effort. */
const TRANSACTIONS_PER_SECOND = 250;

type Holder = { readonly fence: Fence };

interface Contestant {
  readonly title: string;
  readonly table: "plain" | "required";
  /** Runs before the time is taken. @returns what runs between BEGIN and the INSERT */
  prepare(): Promise<() => Promise<unknown>>;
}

function contestantsOf(db: pg.Client, holderOf: (name: string) => Promise<Holder>): Contestant[] {
  const presenting = (holder: Holder) => () => presentFence(holder, (query) => db.query(query));
  let same: Holder | undefined;
  let nameCount = 0;
  const sameHolder = async () => {
    same ??= await holderOf("same");
    return presenting(same);
  };
  return [
    { title: "no fence", table: "plain", prepare: async () => async () => {} },
    {
      title: "no fence, after `SELECT $1`",
      table: "plain",
      prepare: async () => () => db.query("SELECT $1::int", [1]),
    },
    { title: "the same holder", table: "plain", prepare: sameHolder },
    {
      title: "the same holder, and the table requires a fence",
      table: "required",
      prepare: sameHolder,
    },
    {
      title: "a new holder each time",
      table: "plain",
      prepare: async () => presenting(await holderOf("next")),
    },
    {
      title: "a new name each time",
      table: "plain",
      prepare: async () => presenting(await holderOf(`name/${++nameCount}`)),
    },
  ];
}

/** The median time of the contestant's transactions in one round, and the round trips and server CPU time of each. */
async function roundOf(db: pg.Client, contestant: Contestant, count: number) {
  const starts = [];
  for (let at = 0; at < count; at += 1) starts.push(await contestant.prepare());
  const { pid } = (await db.query("SELECT pg_backend_pid() AS pid")).rows[0];
  const cpuMicrosBefore = cpuMicrosOf(pid);
  let responseCount = 0;
  const onResponse = () => (responseCount += 1);
  db.connection.on("readyForQuery", onResponse);
  const timesMs: number[] = [];
  for (const start of starts) {
    const startedMs = performance.now();
    await db.query("BEGIN");
    await start();
    await db.query(`INSERT INTO ${contestant.table} (body) VALUES ($1)`, ["text"]);
    await db.query("COMMIT");
    timesMs.push(performance.now() - startedMs);
  }
  db.connection.off("readyForQuery", onResponse);
  const cpuMs = (cpuMicrosOf(pid) - cpuMicrosBefore) / 1_000 / count;
  return { ms: median(timesMs), roundTrips: responseCount / count, cpuMs };
}

async function tableOf(effort: Effort): Promise<string[]> {
  await using postgres = await startPostgres();
  await using server = await startTestServer();
  await using client = await connect(server.endpoint, { timeout: "30s" });
  const db = new pg.Client(postgres.url);
  await db.connect();
  await using _closing = { [Symbol.asyncDispose]: () => db.end() };
  await db.query(`${POSTGRES_FENCE_MIGRATION}
    CREATE TABLE plain (id serial PRIMARY KEY, body text);
    CREATE TABLE required (id serial PRIMARY KEY, body text);
    SELECT conclave_fencing.require('required')`);
  const contestants = contestantsOf(db, (name) => client.locks.request(name, async (lock) => lock));
  const count = Math.ceil((TRANSACTIONS_PER_SECOND * effort.durationMs) / 1_000);
  const results = contestants.map(() => ({ timesMs: [] as number[], roundTrips: 0, cpuMs: 0 }));
  // Round 0 is the warm-up.
  for (let round = 0; round <= effort.rounds; round += 1) {
    for (const [at, contestant] of contestants.entries()) {
      const { ms, roundTrips, cpuMs } = await roundOf(db, contestant, count);
      if (round === 0) continue;
      const result = results[at]!;
      result.timesMs.push(ms);
      result.roundTrips = roundTrips;
      result.cpuMs += cpuMs / effort.rounds;
    }
  }
  const { rows } = await db.query("SHOW server_version");
  return [
    "| | median (range of the rounds), ms | round trips | CPU time of PostgreSQL, ms |",
    "| --- | --: | --: | --: |",
    ...results.map(({ timesMs, roundTrips, cpuMs }, at) => {
      const sorted = ascending(timesMs);
      const range = `${figureText(sorted[0]!)} to ${figureText(sorted.at(-1)!)}`;
      return `| ${contestants[at]!.title} | ${figureText(median(sorted))} (${range}) | ${figureText(roundTrips)} | ${figureText(cpuMs)} |`;
    }),
    "",
    `PostgreSQL ${rows[0].server_version.split(" ")[0]}; ${effort.rounds} alternating rounds of ${count} transactions.`,
  ];
}

export const postgresqlSection: Section = {
  name: "postgresql",
  title: TITLE,
  rows: [ROW],
  async run({ effort, progress }) {
    progress(ROW.title);
    const introduction = [
      `## ${TITLE}`,
      "",
      "One connection of `pg` over loopback runs `BEGIN`, `presentFence`, an `INSERT` and `COMMIT`, which syncs to disk. The locks are acquired",
      "beforehand. `SELECT $1` shows the cost of a round trip alone. On a busy machine, the CPU time of the server's process is the more reliable figure.",
      "",
    ];
    const table = postgresql.present
      ? await tableOf(effort)
      : ["Not measured: PostgreSQL is not installed."];
    return {
      page: `${[...introduction, ...table].join("\n")}\n`,
      details: `${[...introduction, `### ${ROW.title}`, "", ...table].join("\n")}\n`,
      drawings: new Map(),
    };
  },
};
