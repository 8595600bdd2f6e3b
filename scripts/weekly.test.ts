// @module-tag tooling
// @module-tag needs/node

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { root } from "./commands.ts";
import { SUITES } from "./suites.ts";
import { repeatCommandsOf } from "./test-all.ts";
import { GROUPS } from "./test-groups.ts";
import { SETTINGS } from "./test-settings.ts";

const { suite: job } = parse(readFileSync(join(root, ".github/workflows/weekly.yml"), "utf8")).jobs;
/** GitHub ends a job after six hours. */
const JOB_MINUTES_MAX = 360;

test("the weekly workflow runs all that a release must pass", () => {
  expect(job.strategy.matrix.tests).toEqual(GROUPS.release);
});

test("a suite that hangs is ended, and reported, before its job is", () => {
  expect(job["timeout-minutes"]).toBeLessThanOrEqual(JOB_MINUTES_MAX);
  for (const { minutesMax } of [...SUITES, ...SETTINGS]) {
    expect(minutesMax + 20).toBeLessThanOrEqual(job["timeout-minutes"]);
  }
});

test("a failure comes with the commands that repeat its run and its files", () => {
  const failures = [
    "failed: test/a.test.ts > group > first: expected 1",
    "failed: test/a.test.ts > second: expected 2",
    "failed: outside of any test: a rejection",
  ];
  expect(repeatCommandsOf("--with no-shortcuts test/client/", failures)).toEqual([
    "repeat the run: .ci/run --with no-shortcuts test/client/",
    "repeat the file: npm test -- --with no-shortcuts test/a.test.ts",
  ]);
});
