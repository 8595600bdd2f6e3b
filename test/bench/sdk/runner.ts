import type { Effort } from "../section.ts";
import { measure } from "./measure.ts";
import type { BenchServer, Contestant, Measurement, Plan, Row } from "./row.ts";

/** The rounds of one contestant in one row, in run order. */
export interface Result {
  readonly row: Row;
  readonly contestant: Contestant;
  readonly rounds: readonly Measurement[];
}

/** Starts the plan's servers and runs its rows. Servers that are not installed are skipped. */
export async function runPlan(
  plan: Plan,
  effort: Effort,
  progress: (line: string) => void,
): Promise<Result[]> {
  const running = new Map<string, BenchServer>();
  try {
    for (const [name, start] of Object.entries(plan.servers)) {
      const server = await start();
      if (server === null) progress(`${name}: not installed, skipped`);
      else running.set(name, server);
    }
    return await runRows(plan, running, effort, progress);
  } finally {
    for (const server of running.values()) await server[Symbol.asyncDispose]();
  }
}

/** Within each row the contestants alternate (A B A B …), so that background load affects all of them equally. */
async function runRows(
  plan: Plan,
  running: ReadonlyMap<string, BenchServer>,
  effort: Effort,
  progress: (line: string) => void,
): Promise<Result[]> {
  const results: Result[] = [];
  for (const row of plan.rows) {
    const fields = plan.contestants.flatMap((contestant) => {
      const server = running.get(contestant.server);
      const takesPart = server !== undefined && contestant.library in row.libraries;
      return takesPart ? [{ contestant, server, rounds: [] as Measurement[] }] : [];
    });
    for (let round = 1; round <= effort.rounds; round++) {
      for (const { contestant, server, rounds } of fields) {
        const measurement = await measure(row, contestant.library, server, effort);
        rounds.push(measurement);
        const rate = Math.round(measurement.operationsPerSecond);
        progress(`${row.name} ${round}/${effort.rounds} ${contestant.title}: ${rate}/s`);
      }
    }
    results.push(...fields.map(({ contestant, rounds }) => ({ row, contestant, rounds })));
  }
  return results;
}
