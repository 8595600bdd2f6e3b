// @module-tag tooling
// @module-tag needs/node

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { root } from "./commands.ts";
import { repeatCommandsOf, SUITES } from "./suites.ts";

const { suite: job } = parse(readFileSync(join(root, ".github/workflows/weekly.yml"), "utf8")).jobs;
const releaseSuites = SUITES.filter(({ group }) => group === "release");
/** GitHub ends a job after six hours. */
const JOB_MINUTES_MAX = 360;

test("the weekly workflow runs every release suite", () => {
  expect(job.strategy.matrix.suite).toEqual(releaseSuites.map(({ name }) => name));
});

test("a suite that hangs is ended, and reported, before its job is", () => {
  expect(job["timeout-minutes"]).toBeLessThanOrEqual(JOB_MINUTES_MAX);
  for (const { minutesMax } of releaseSuites) {
    expect(minutesMax + 20).toBeLessThanOrEqual(job["timeout-minutes"]);
  }
});

test("a failure comes with the commands that repeat its suite and its files", () => {
  const suite = SUITES.find(({ name }) => name === "full")!;
  const failures = [
    "failed: test/a.test.ts > group > first: expected 1",
    "failed: test/a.test.ts > second: expected 2",
    "failed: outside of any test: a rejection",
  ];
  expect(repeatCommandsOf(suite, failures)).toEqual([
    "repeat the suite: .ci/run full",
    "repeat the file: npx vitest run --mode full test/a.test.ts",
  ]);
});

test("a file of the suite macos is repeated on the same platform", () => {
  const suite = SUITES.find(({ name }) => name === "macos")!;
  expect(repeatCommandsOf(suite, ["failed: a.test.ts > first"])[1]).toContain(
    "macos-tests.sh npx vitest run --mode macos a.test.ts",
  );
});
