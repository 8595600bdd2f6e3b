import { coverageTable, sumOfCoverage } from "../simulation/checks/coverage.ts";
import { dayAndMachine } from "../support/page-section.ts";
import type { DisruptionReport } from "./measurements/disruption.ts";
import type { FailoverReport } from "./measurements/failover.ts";
import type { HandOverReport } from "./measurements/hand-over.ts";
import { faultTotals, type Series, sumOf } from "./series.ts";
import { settings } from "./settings.ts";
import { percentile, summaryOf } from "./summary.ts";

/** The results of the measurements. */
export interface Measurements {
  readonly failover: FailoverReport;
  readonly handOver: HandOverReport;
  readonly disruption: DisruptionReport;
}

/** The results so far. Those of tests that did not run are absent. */
export type Results = {
  -readonly [Name in keyof Measurements]?: Measurements[Name];
};

export function hasMeasurements(results: Results): results is Measurements {
  const { failover, handOver, disruption } = results;
  return failover !== undefined && handOver !== undefined && disruption !== undefined;
}

const { faults, holdMsMax, trials, remark, isPrinting } = settings;

/** Prints the progress of `npm run chaos`. */
export function printed(line: string): void {
  if (isPrinting) console.log(line);
}

/** Summarizes the runs in Markdown. */
export function runsSection({ reports, failed, minutes }: Series): string {
  const kinds = [...faultTotals(reports)].sort((a, b) => b[1] - a[1]);
  const runs = reports.length + failed.length;
  return [
    "## Real processes",
    "",
    conditions(`npm run chaos -- --runs ${runs} --faults ${faults} --hold ${holdMsMax} --report`),
    "",
    "Each member is a process of the built server in its own network namespace. Faults are generated from the seed and may overlap.",
    "Clients run in one process with the checks. They use the raw protocol, and the SDK's keys, transactions, leases, locks, elections and watches.",
    "If there is enough space, data directories are in memory; the faults do not affect the kernel.",
    "",
    ...table([
      ["runs, each with three or five members", count(runs)],
      ["passed runs with TLS and users", count(reports.filter(({ isPlain }) => !isPlain).length)],
      ["failed runs", count(failed.length)],
      ["total minutes", minutes.toFixed(1)],
      ["faults", count(kinds.reduce((sum, [, times]) => sum + times, 0))],
      ["acknowledged operations checked", count(sumOf(reports, "operations"))],
      ["writes with an unknown outcome", count(sumOf(reports, "unknown"))],
      ["revisions compared across members", count(sumOf(reports, "revisions"))],
      ["watch events checked", count(sumOf(reports, "eventsWatched"))],
      ["locks and terms held", count(sumOf(reports, "holds"))],
      ["grants of v3lock and v3election", count(sumOf(reports, "grants"))],
      [
        "end of the last fault → next acknowledged write",
        summaryOf(reports.map((each) => each.recoveryMs)),
      ],
    ]),
    "",
    ...coverageTable(sumOfCoverage(reports.map(({ coverage }) => coverage))),
    "",
    `Faults by kind: ${kinds.map(([kind, times]) => `${kind} ${times}`).join(", ")}.`,
  ].join("\n");
}

/** Summarizes the measurements in Markdown. */
export function measurementsSection(measurements: Measurements): string {
  const { failover, handOver, disruption } = measurements;
  const missed = missedGoals(measurements);
  return [
    "### Leader changes",
    "",
    conditions(`npm run chaos -- --trials ${trials} --report`),
    "",
    "Three members with default settings: heartbeats every 100 ms, and an election after 1 s of silence.",
    "If there is enough space, data directories are in memory, so that a shared disk does not affect the results.",
    "Goals: p50 1,300 ms and p99 2,000 ms after the leader is killed; 100 ms and no failed write for a hand-over; no leader change caused by a follower.",
    "",
    ...table([
      ["leader killed → next acknowledged write", summaryOf(failover.timesMs)],
      ["graceful leader shutdown: longest gap between writes", summaryOf(handOver.gapsMs)],
      ["writes that failed during a shutdown", count(handOver.failures.length)],
      [
        "followers temporarily cut off, stopped or killed → leader changes",
        `${count(disruption.trials)} → ${count(disruption.disrupted.length)}`,
      ],
    ]),
    "",
    missed.length === 0 ? "All goals were met." : `Missed: ${missed.join("; ")}.`,
  ].join("\n");
}

/** Describes the goals that were missed. */
export function missedGoals({ failover, handOver }: Measurements): readonly string[] {
  const { timesMs } = failover;
  const goals = [
    { what: "leader killed, p50", ms: percentile(timesMs, 0.5), atMostMs: 1_300 },
    { what: "leader killed, p99", ms: percentile(timesMs, 0.99), atMostMs: 2_000 },
    { what: "hand-over, longest", ms: percentile(handOver.gapsMs, 1), atMostMs: 100 },
  ];
  return goals
    .filter(({ ms, atMostMs }) => ms > atMostMs)
    .map(({ what, ms, atMostMs }) => `${what}: ${count(ms)} ms instead of ${count(atMostMs)} ms`);
}

function conditions(command: string): string {
  return `${dayAndMachine()}${remark === "" ? "" : ` (${remark})`}: \`${command}\``;
}

function table(rows: readonly (readonly string[])[]): readonly string[] {
  return [
    "| measurement | result |",
    "| --- | --: |",
    ...rows.map((cells) => `| ${cells.join(" | ")} |`),
  ];
}

function count(value: number): string {
  return value.toLocaleString("en");
}
