import { conclaveServer, etcdServer, postgresql, redisServer } from "../../support/tools.ts";
import { postgres } from "../locks/section.ts";
import { versionOf } from "../sdk/plan.ts";
import { reportOf } from "../sdk/report.ts";
import type { Plan } from "../sdk/row.ts";
import { type Result, runPlan } from "../sdk/runner.ts";
import { member, redis } from "../sdk/servers.ts";
import type { Section } from "../section.ts";
import { median } from "../statistics.ts";
import { CLIENTS, overloadRows, REDLOCK_RETRIES, SALE_MS, SECTION_MS } from "./rows.ts";

/** The part of its rate for patient callers that Conclave has to reach in a sale. */
const TARGET = 0.75;

const plan: Plan = {
  title: "An overloaded lock",
  notes: [
    [
      `Sections of ${SECTION_MS} ms that ${CLIENTS} clients finish under one lock, with the clients' CPU time for each. PostgreSQL has one server, and the others three.`,
      `Requests arrive at random, for ${SALE_MS / 1_000} s at a time. redlock has ${REDLOCK_RETRIES} retries in place of the timeout, and serves its callers in no order.`,
    ].join("\n"),
  ],
  rows: overloadRows,
  contestants: [
    { title: "Conclave", library: "conclave", server: "conclave" },
    { title: "this SDK on etcd", library: "conclave", server: "etcd" },
    { title: "redlock", library: "redlock", server: "redis" },
    { title: "PostgreSQL", library: "postgres", server: "postgres" },
  ],
  servers: {
    conclave: member("conclave", conclaveServer, 3),
    etcd: member("etcd", etcdServer, 3),
    redis: redis("always", 3),
    postgres,
  },
  versions: () => ({
    etcd: versionOf(etcdServer.path, /etcd Version: (\S+)/),
    Redis: versionOf(redisServer.path, /v=(\S+)/),
    PostgreSQL: versionOf(postgresql.path, /\) (\S+)/),
  }),
};

/** For the terminal; the page omits targets. */
function verdictOf(results: readonly Result[]): string {
  const [patient, sale] = results
    .filter(({ contestant }) => contestant === plan.contestants[0])
    .map(({ rounds }) => median(rounds.map((round) => round.operationsPerSecond)));
  if (patient === undefined || sale === undefined) return "";
  const verdict = sale / patient >= TARGET ? "met" : "missed";
  return `Target: at least ${TARGET} of the patient rate. ${(sale / patient).toFixed(2)}, ${verdict}.\n`;
}

export const overloadSection: Section = {
  name: "overload",
  title: plan.title,
  rows: plan.rows,
  async run({ rows, effort, progress }) {
    const chosen = { ...plan, rows: plan.rows.filter(({ name }) => rows.includes(name)) };
    const results = await runPlan(chosen, effort, progress);
    const { page, details } = reportOf(chosen, results, effort);
    return { page, details: `${details}\n${verdictOf(results)}`, drawings: new Map() };
  },
};
