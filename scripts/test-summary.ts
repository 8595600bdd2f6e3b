/**
 * A Vitest reporter that lists skipped and failed tests with their reasons, and ends with
 * `N passed, N failed, N skipped`. A test that did not run because its file or suite failed counts
 * as one failure.
 */

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { TestError } from "vitest";
import type { TestCase, TestModule, Vitest } from "vitest/node";

const PROGRESS_FILES = 25;

/** The file that `CONCLAVE_TEST_RECORD` names receives one of these for each test file. */
export interface FileRecord {
  readonly file: string;
  /** Including imports. */
  readonly seconds: number;
  /** Of the worker and its child processes. */
  readonly cpuSeconds: number;
  readonly tests: readonly { name: string; state: string; ms: number }[];
}

interface SummaryOptions {
  /** Whether to show the progress, and count skips by reason. */
  readonly isBrief?: boolean;
}

export default class TestSummary {
  #namePattern: RegExp | undefined;
  #isBrief;
  #files = { all: 0, done: 0 };

  constructor({ isBrief = false }: SummaryOptions) {
    this.#isBrief = isBrief;
  }

  onTestRunStart(files: readonly unknown[]) {
    this.#files = { all: files.length, done: 0 };
  }

  onTestModuleEnd() {
    this.#files.done += 1;
    const { all, done } = this.#files;
    const isDue = done % PROGRESS_FILES === 0 || done === all;
    if (this.#isBrief && isDue) console.log(`${done} of ${all} test files have run`);
  }

  onInit(vitest: Vitest) {
    this.#namePattern = vitest.config.testNamePattern;
  }

  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly { message: string }[]) {
    const record = process.env.CONCLAVE_TEST_RECORD;
    if (record !== undefined) {
      mkdirSync(dirname(record), { recursive: true });
      writeFileSync(record, JSON.stringify(modules.map(fileRecordOf)));
    }
    const count = { passed: 0, skipped: 0, unselected: 0 };
    const failures = unhandledErrors.map((error) => failureOf("outside of any test", error));
    const lines: string[] = [];
    const skips: string[] = [];
    for (const module of modules) {
      for (const part of [module, ...module.children.allSuites()]) {
        failures.push(...part.errors().map((error) => failureOf(module.relativeModuleId, error)));
      }
      for (const test of module.children.allTests()) {
        const { state, errors = [] } = test.result();
        const name = `${module.relativeModuleId} > ${test.fullName}`;
        if (test.diagnostic()?.flaky) {
          lines.push(`passed on retry: ${name} (${test.meta().retryReason})`);
          lines.push(...errors.map(textOf));
        }
        if (this.#namePattern?.test(test.fullName) === false) count.unselected += 1;
        else if (state === "skipped") {
          count.skipped += 1;
          skips.push(`${name}${noteOf(test)}`);
        } else if (state === "passed") count.passed += 1;
        else failures.push(failureOf(name, errors[0]));
      }
    }
    lines.push(...(this.#isBrief ? byReason(skips) : skips).map((skip) => `skipped: ${skip}`));
    const failed = failures.length;
    if (failed > 0) process.exitCode = 1;
    const { passed, skipped, unselected } = count;
    if (unselected > 0) {
      lines.push(`${unselected} tests were filtered out`);
    }
    // Printed at exit, so that the summary is the last line.
    process.once("exit", () => {
      console.log(
        ["", ...lines, ...failures, `${passed} passed, ${failed} failed, ${skipped} skipped`].join(
          "\n",
        ),
      );
    });
  }
}

/** Counts skipped tests by the last text in parentheses. */
function byReason(skips: readonly string[]) {
  const reasons = skips.map((skip) => / \(([^()]+)\)[^()]*$/.exec(skip)?.[1] ?? skip);
  const countOf = (reason: string) => reasons.filter((it) => it === reason).length;
  return [...new Set(reasons)].map((reason) => `${reason} (${countOf(reason)})`);
}

function fileRecordOf(module: TestModule): FileRecord {
  const { setupDuration, collectDuration, duration } = module.diagnostic();
  return {
    file: module.relativeModuleId,
    seconds: Math.round(setupDuration + collectDuration + duration) / 1000,
    cpuSeconds: module.meta().cpuSeconds ?? 0,
    tests: [...module.children.allTests()].map((test) => ({
      name: test.fullName,
      state: test.result().state,
      ms: Math.round(test.diagnostic()?.duration ?? 0),
    })),
  };
}

/** One line, which test-all.ts repeats at its end. */
function failureOf(name: string, error: { message: string } | undefined) {
  const reason = String(error?.message ?? "the test did not finish");
  return `failed: ${name}: ${reason.replace(/\s+/g, " ").slice(0, 500)}`;
}

/** The stack of a timeout does not include its message. */
function textOf({ message, stack = "" }: TestError) {
  return stack.includes(message) ? stack : message;
}

/** The reason for a skip, if the test gave one. */
function noteOf(test: TestCase) {
  const result = test.result();
  return "note" in result && result.note !== undefined ? ` (${result.note})` : "";
}
