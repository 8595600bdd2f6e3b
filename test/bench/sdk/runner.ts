import type { Effort } from "../section.ts";
import { Workers } from "./measure.ts";
import type { BenchServer, Contestant, Measurement, Plan, Row } from "./row.ts";

/** Limits the time that a slow contestant spends on `warmUpOperations`. Count. */
export const WARM_UPS_MAX = 6;
/** The parts into which one warm-up is divided. Count. */
const WARM_UP_TURNS = 3;

/** The rounds of one contestant in one row, in run order. */
export interface Result {
  readonly row: Row;
  readonly contestant: Contestant;
  readonly rounds: readonly Measurement[];
}

/** For the smoke test, whose time goes into starting processes. */
export function withFewProcesses<Shape extends Row>(row: Shape): Shape {
  return row.processes === undefined ? row : { ...row, processes: 2 };
}

/** Starts the plan's servers and runs its rows. Servers that are not installed are skipped. */
export function runPlan(
  plan: Plan,
  effort: Effort,
  progress: (line: string) => void,
): Promise<Result[]> {
  return withServers(plan.servers, progress, (running) => runRows(plan, running, effort, progress));
}

export async function withServers<Outcome>(
  servers: Plan["servers"],
  progress: (line: string) => void,
  use: (running: ReadonlyMap<string, BenchServer>) => Promise<Outcome>,
): Promise<Outcome> {
  const running = new Map<string, BenchServer>();
  try {
    for (const [name, start] of Object.entries(servers)) {
      const server = await start();
      if (server === null) progress(`${name}: not installed, skipped`);
      else running.set(name, server);
    }
    return await use(running);
  } finally {
    for (const server of running.values()) await server[Symbol.asyncDispose]();
  }
}

/** Within each row the contestants alternate (A B B A …), so that background load affects all of them equally. */
export async function runRows(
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
      if (!takesPart) return [];
      const workers = new Workers(row, contestant.library, server);
      return [{ contestant, workers, rounds: [] as Measurement[] }];
    });
    try {
      await Promise.all(fields.map(({ workers }) => workers.connected));
      await warmUp(row.isCold ? [] : fields.map(({ workers }) => workers), effort);
      const shift = { forMs: effort.durationMs, intervalMs: row.intervalMs ?? 0 };
      for (let round = 1; round <= effort.rounds; round++) {
        // A system's background work continues into the next run, so the order changes.
        for (const { contestant, workers, rounds } of round % 2 ? fields : fields.toReversed()) {
          rounds.push(await workers.work(shift));
          const rate = Math.round(rounds.at(-1)!.operationsPerSecond);
          progress(`${row.name} ${round}/${effort.rounds} ${contestant.title}: ${rate}/s`);
        }
      }
    } finally {
      await Promise.all(fields.map(({ workers }) => workers[Symbol.asyncDispose]()));
    }
    results.push(...fields.map(({ contestant, rounds }) => ({ row, contestant, rounds })));
  }
  return results;
}

/** The contestants take turns here too. Otherwise the first would be idle for much longer than the last before it is measured. */
async function warmUp(contestants: readonly Workers[], effort: Effort): Promise<void> {
  const { warmUpOperations = 0 } = effort;
  const forMs = effort.warmUpMs / WARM_UP_TURNS;
  const done = new Map(contestants.map((workers) => [workers, 0]));
  for (let turn = 0; turn < WARM_UPS_MAX * WARM_UP_TURNS; turn += 1) {
    for (const [workers, operations] of done) {
      if (turn >= WARM_UP_TURNS && operations >= warmUpOperations) continue;
      const { operationsPerSecond } = await workers.work({ forMs, intervalMs: 0 });
      done.set(workers, operations + (operationsPerSecond * forMs) / 1000);
    }
  }
}
