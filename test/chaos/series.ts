import { launch } from "./launch.ts";
import type { RunOptions, RunReport } from "./run-options.ts";

/** Concurrent runs. Each has three to five members, which spend most of their time waiting. */
const CONCURRENT_RUNS = 2;
/** A run normally takes less than a minute, so this limit only detects hangs. */
const RUN_TIMEOUT_MS = 300_000;

export interface FailedRun {
  readonly seed: number;
  readonly reason: string;
}

export interface Series {
  readonly reports: readonly RunReport[];
  readonly failed: readonly FailedRun[];
  /** The total duration. */
  readonly minutes: number;
}

/** Performs one run for each seed. A failed run does not stop the others. */
export async function runSeries(
  seeds: readonly number[],
  options: Pick<RunOptions, "faults" | "holdMsMax" | "hasFaketime">,
  progress: (line: string) => void,
): Promise<Series> {
  const begunMs = performance.now();
  const waiting = [...seeds];
  const reports: RunReport[] = [];
  const failed: FailedRun[] = [];
  const work = async () => {
    for (let seed = waiting.shift(); seed !== undefined; seed = waiting.shift()) {
      try {
        const report = await launch("run", { ...options, seed }, RUN_TIMEOUT_MS);
        reports.push(report);
        progress(JSON.stringify(report));
      } catch (error) {
        const reason = error instanceof Error ? error.message : String(error);
        failed.push({ seed, reason });
        progress(`seed ${seed}: ${reason}`);
      }
    }
  };
  await Promise.all(Array.from({ length: CONCURRENT_RUNS }, work));
  return { reports, failed, minutes: (performance.now() - begunMs) / 60_000 };
}

/** Counts the faults of each kind. */
export function faultTotals(reports: readonly RunReport[]): ReadonlyMap<string, number> {
  const totals = new Map<string, number>();
  for (const { faults } of reports) {
    for (const [kind, count] of Object.entries(faults)) {
      totals.set(kind, (totals.get(kind) ?? 0) + count);
    }
  }
  return totals;
}

/** Sums a counter over all runs. */
export function sumOf(
  reports: readonly RunReport[],
  counter: "operations" | "unknown" | "revisions" | "eventsWatched" | "holds" | "grants",
): number {
  return reports.reduce((sum, report) => sum + report[counter], 0);
}
