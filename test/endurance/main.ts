/**
 * `npm run endurance -- --minutes 60`: runs a steady workload, and fails unless every resource
 * levels off. `--leak 20` makes each member leak that many MiB during the run, which must fail it.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { chartOf } from "./chart.ts";
import { levelsOf, MEASURES, type MeasureName } from "./levels.ts";
import { endure, type Outcome } from "./run.ts";

const RESULTS = ".cache/endurance";
const MINUTES_MIN = 2;
/** The run must write the retained history this many times. */
const TURNOVERS_MIN = 10;
/** Eight segments of the Raft log. */
const WRITTEN_MIB_MIN = 256;
/** The state's files may take twice the store's peak size, plus this. */
const SPARE_MIB = 256;
/** What the manual gives a member. */
const RESIDENT_MIB_MAX = 512;

function problemsOf({ series, writtenMiB, retainedMiB, errors }: Outcome): string[] {
  const problems = [...new Set(errors)];
  const peaksMax: Partial<Record<MeasureName, number>> = {
    state: 2 * retainedMiB + SPARE_MIB,
    memberResident: RESIDENT_MIB_MAX,
  };
  for (const each of series) {
    const name = `${MEASURES[each.measure].title} (${each.source})`;
    if (!levelsOf(each).isLevel) problems.push(`${name} does not level off`);
    const peak = Math.max(...each.points.map(([, value]) => value));
    if (peak > (peaksMax[each.measure] ?? Infinity)) {
      problems.push(`${name} has reached ${Math.round(peak)} MiB`);
    }
  }
  if (writtenMiB < Math.max(TURNOVERS_MIN * retainedMiB, WRITTEN_MIB_MIN)) {
    problems.push("the run has written too little to outlast its history");
  }
  return problems;
}

function printSummary({ series, writtenMiB, retainedMiB, revisions, activities }: Outcome): void {
  console.log(
    `${Math.round(writtenMiB)} MiB written, at most ${Math.round(retainedMiB)} MiB retained, ${revisions} revisions, ${activities} activities`,
  );
  for (const each of series) {
    const { title, unit } = MEASURES[each.measure];
    const { earlier, later } = levelsOf(each);
    console.log(
      `${title} (${each.source}): ${earlier.toFixed(1)}, then ${later.toFixed(1)} ${unit}`,
    );
  }
}

const { values } = parseArgs({
  options: { minutes: { type: "string", default: "60" }, leak: { type: "string", default: "0" } },
});
const minutes = Number(values.minutes);
if (!(minutes >= MINUTES_MIN)) {
  throw new RangeError(`--minutes must be at least ${MINUTES_MIN}; received ${values.minutes}`);
}
const directory = mkdtempSync(join(tmpdir(), "conclave-endurance-"));
// The members are killed by an earlier listener.
process.on("exit", () => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));

console.log(`running for ${minutes} minutes in ${directory}`);
const outcome = await endure(directory, minutes, Number(values.leak));
mkdirSync(RESULTS, { recursive: true });
writeFileSync(join(RESULTS, "outcome.json"), JSON.stringify(outcome));
writeFileSync(join(RESULTS, "endurance.svg"), chartOf(outcome.series, minutes));
printSummary(outcome);
console.log(`the samples, the remaining keys and the chart are in ${RESULTS}`);
const problems = problemsOf(outcome);
console.log(
  problems.map((problem) => `FAILED: ${problem}`).join("\n") || "everything has levelled off",
);
process.exitCode = problems.length === 0 ? 0 : 1;
