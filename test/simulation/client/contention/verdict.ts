import type { Figures } from "./run.ts";

/** The share of a release's commits, and of its rate, that counts as about as many. */
const SHARE_MIN = 0.9;
/** A p99 of a few hundred calls varies widely, so only a multiple counts as worse. */
const isMuchLonger = (ms: number, thanMs: number): boolean => ms > 2 * thanMs + 250;

/** The respects in which an SDK does worse on a workload than a release. */
export function shortcomingsOf(own: Figures, released: Figures): string[] {
  const isFlawless = released.failures === 0;
  const checks = {
    failures: isFlawless && own.failures > 0,
    commits: own.commits < SHARE_MIN * released.commits,
    // A call that fails ends early, so times are comparable only without failures.
    rate: isFlawless && released.durationMs < SHARE_MIN * own.durationMs,
    "other keys": isFlawless && isMuchLonger(own.othersP99Ms, released.othersP99Ms),
  };
  return Object.entries(checks).flatMap(([name, isWorse]) => (isWorse ? [name] : []));
}

/** The sums of the counts, and the means of the times. */
export function totalOf(runs: readonly Figures[]): Figures {
  const sum = (name: keyof Figures): number => runs.reduce((all, run) => all + run[name], 0);
  return {
    commits: sum("commits"),
    failures: sum("failures"),
    starved: sum("starved"),
    durationMs: sum("durationMs") / runs.length,
    p99Ms: sum("p99Ms") / runs.length,
    othersP99Ms: sum("othersP99Ms") / runs.length,
  };
}
