// @ts-check
/**
 * A Vitest reporter that lists skipped and failed tests with their reasons, and ends with `N passed, N failed, N skipped`. A test that did not run
 * because its file or suite failed counts as one failure.
 */

export default class TestSummary {
  /**
   * @param {readonly import("vitest/node").TestModule[]} modules
   * @param {readonly { message: string }[]} unhandledErrors
   */
  onTestRunEnd(modules, unhandledErrors) {
    const count = { passed: 0, skipped: 0 };
    const failures = unhandledErrors.map((error) => failureOf("outside of any test", error));
    /** @type {string[]} */
    const lines = [];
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
        if (state === "skipped") {
          count.skipped += 1;
          lines.push(`skipped: ${name}${noteOf(test)}`);
        } else if (state === "passed") count.passed += 1;
        else failures.push(failureOf(name, errors[0]));
      }
    }
    const failed = failures.length;
    if (failed > 0) process.exitCode = 1;
    const { passed, skipped } = count;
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

/** One line, which test-all.mjs repeats at its end. @param {string} name @param {{ message: string } | undefined} error */
function failureOf(name, error) {
  const reason = String(error?.message ?? "the test did not finish");
  return `failed: ${name}: ${reason.replace(/\s+/g, " ").slice(0, 500)}`;
}

/** The stack of a timeout does not include its message. @param {import("vitest").TestError} error */
function textOf({ message, stack = "" }) {
  return stack.includes(message) ? stack : message;
}

/** The reason for a skip, if the test gave one. @param {import("vitest/node").TestCase} test */
function noteOf(test) {
  const result = test.result();
  return "note" in result && result.note !== undefined ? ` (${result.note})` : "";
}
