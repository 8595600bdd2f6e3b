import type { Figures } from "./run.ts";

/** The share of a release's commits, and of its rate, that counts as about as many. */
const SHARE_MIN = 0.9;
/** A p99 of a few hundred calls varies widely, so only a multiple counts as worse. */
const isMuchLonger = (ms: number, thanMs: number): boolean => ms > 2 * thanMs + 250;

/** The respects in which an SDK does worse on a workload than the better of some releases. */
export function shortcomingsOf(own: Figures, releases: readonly Figures[]): string[] {
  const flawless = releases.filter(({ failures }) => failures === 0);
  const checks = {
    failures: flawless.length > 0 && own.failures > 0,
    commits: releases.some(({ commits }) => own.commits < SHARE_MIN * commits),
    // A call that fails ends early, so times are comparable only without failures.
    rate: flawless.some(({ durationMs }) => durationMs < SHARE_MIN * own.durationMs),
    "other keys": flawless.some(({ othersP99Ms }) => isMuchLonger(own.othersP99Ms, othersP99Ms)),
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
