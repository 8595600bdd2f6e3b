import { startPostgres } from "../../support/postgres-process.ts";
import { conclaveServer, postgresql, redisServer } from "../../support/tools.ts";
import { versionOf } from "../sdk/plan.ts";
import { reportOf } from "../sdk/report.ts";
import type { BenchServer, Plan } from "../sdk/row.ts";
import { runPlan, withFewProcesses } from "../sdk/runner.ts";
import { floor, member, redis } from "../sdk/servers.ts";
import type { Section } from "../section.ts";
import { lockRows } from "./rows.ts";

export async function postgres(): Promise<BenchServer | null> {
  if (!postgresql.present) return null;
  const server = await startPostgres();
  return { address: server.url, pids: [], [Symbol.asyncDispose]: server[Symbol.asyncDispose] };
}

const plan: Plan = {
  title: "Locks compared with redlock and PostgreSQL",
  notes: [
    [
      "Each operation acquires a lock, runs a body that yields once, and releases the lock, with default options. Conclave syncs every grant and",
      "release to the disk, and gives every holder a fence. Redis syncs only with `appendfsync always`, and PostgreSQL's advisory locks are in",
      "memory; neither has a fence. redlock runs `using` with a retry delay of 10 ms, and PostgreSQL has one connection for each task.",
      "Client CPU time per operation is in parentheses.",
    ].join("\n"),
  ],
  rows: lockRows,
  contestants: [
    { title: "Conclave, one member", library: "conclave", server: "one" },
    { title: "redlock, `always`", library: "redlock", server: "always" },
    { title: "redlock, `everysec`", library: "redlock", server: "everysec" },
    { title: "PostgreSQL", library: "postgres", server: "postgres" },
    { title: "baseline", library: "floor", server: "floor", isReference: true },
  ],
  servers: {
    one: member("conclave", conclaveServer),
    always: redis("always"),
    everysec: redis("everysec"),
    postgres,
    floor: floor(1),
  },
  versions: () => ({
    Redis: versionOf(redisServer.path, /v=(\S+)/),
    PostgreSQL: versionOf(postgresql.path, /\) (\S+)/),
  }),
};

export const locksSection: Section = {
  name: "locks",
  title: plan.title,
  rows: plan.rows,
  async run({ rows, effort, progress }) {
    const named = plan.rows.filter(({ name }) => rows.includes(name));
    const chosen = { ...plan, rows: effort.isQuick ? named.map(withFewProcesses) : named };
    const report = reportOf(chosen, await runPlan(chosen, effort, progress), effort);
    return { ...report, drawings: new Map() };
  },
};
