// @module-tag storage
// @module-tag needs/processes

import { spawnSync } from "node:child_process";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { dayAndMachine } from "../../support/page-section.ts";

const STORAGE = "packages/server/src/storage";
const RUNS = [
  ...["directory-crash", "log/wal-crash", "directory-flips", "repair-flips", "level-files"],
  "boot-failure",
];
const ON_FILE_SYSTEMS = ["full-disk", "failing-disk", "directories"];
const COMMAND = "CONCLAVE_REPORT=1 npx vitest run test/system/disks/report.test.ts";

interface Figures {
  readonly kind: "images" | "flips" | "failures";
  readonly what: string;
  readonly counts: Readonly<Record<string, number>>;
}

/** The lines of a test run's output that report failures. */
function problemsIn(output: string): string {
  return output
    .split("\n")
    .filter((line) => /×|FAIL|Error/.test(line))
    .join("\n");
}

/** One test in vitest's JSON report. */
interface TestResult {
  readonly fullName: string;
  readonly status: string;
  /** Milliseconds. */
  readonly duration?: number;
}

/** One row for each test on real file systems, including skipped tests. */
function fileSystemRows(): readonly string[] {
  const paths = ON_FILE_SYSTEMS.map((name) => `test/system/disks/${name}.test.ts`);
  using directory = mkdtempDisposableSync(join(tmpdir(), "conclave-disks-"));
  const file = join(directory.path, "report.json");
  const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${file}`];
  const args = ["vitest", "run", ...paths, ...reporters];
  const { stdout, status } = spawnSync("npx", args, { encoding: "utf8" });
  expect(status, problemsIn(stdout)).toBe(0);
  const { testResults }: { testResults: readonly { assertionResults: readonly TestResult[] }[] } =
    JSON.parse(readFileSync(file, "utf8"));
  const reported = testResults.flatMap(({ assertionResults }) => assertionResults);
  expect(reported.length).toBeGreaterThan(ON_FILE_SYSTEMS.length);
  return reported.map(({ fullName, status, duration = 0 }) => {
    const outcome = status === "passed" ? `${(duration / 1_000).toFixed(1)} s` : "skipped";
    return `| ${fullName} | ${outcome} |`;
  });
}

/** Sums the lines of each kind and name, because every seed prints its own. */
function sum(lines: readonly Figures[]): Map<string, Map<string, number>> {
  const sums = new Map<string, Map<string, number>>();
  for (const { kind, what, counts } of lines) {
    const name = `${kind} | ${what}`;
    const total = sums.getOrInsertComputed(name, () => new Map<string, number>());
    for (const [outcome, count] of Object.entries(counts)) {
      total.set(outcome, (total.get(outcome) ?? 0) + count);
    }
  }
  return sums;
}

test.skipIf(process.env.CONCLAVE_REPORT === undefined)(
  "prints a summary of the crash images and bit flips (CONCLAVE_REPORT)",
  () => {
    const paths = RUNS.map((name) => `${STORAGE}/${name}`);
    // More than the test suite runs.
    const env = { CONCLAVE_SEEDS: "5", CONCLAVE_FLIPS: "3000", ...process.env };
    const run = spawnSync("npx", ["vitest", "run", ...paths], { encoding: "utf8", env });
    expect(run.status, problemsIn(run.stdout)).toBe(0);
    // Vitest ignores a filter that matches no file.
    expect(paths.filter((path) => !run.stdout.includes(path))).toEqual([]);
    const found = run.stdout.matchAll(/DISK-FIGURES (\{.*\})/g);
    const sums = sum([...found].map(([, text = ""]) => JSON.parse(text) as Figures));
    expect(sums.size).toBeGreaterThan(0);
    const rows = [...sums].sort().map(([name, counts]) => {
      const total = [...counts.values()].reduce((all, count) => all + count, 0);
      const outcomes = [...counts].map(([outcome, count]) => `${outcome} ${count}`).join(", ");
      return `| ${name} | ${total} | ${outcomes} |`;
    });
    const text = [
      "## Disk faults\n",
      "Power failures at every operation of recorded runs, bit flips, and disk errors at every operation of a start. Each result is booted and",
      `compared with the acknowledged writes; any loss fails the run. ${dayAndMachine()}; \`${COMMAND}\`.\n`,
      "| kind | scenario | count | outcomes |",
      "|---|---|--:|---|",
      ...rows,
      "\nServer processes on real file systems that fill up, become read-only, fail, hang, or contain the wrong data:\n",
      "| guarantee | verified in |",
      "|---|--:|",
      ...fileSystemRows(),
    ].join("\n");
    console.info(text);
  },
  900_000,
);
