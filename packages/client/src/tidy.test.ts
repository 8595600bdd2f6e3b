// @module-tag tooling
// @module-tag needs/node

/** Keeps each shared concern of the SDK in its one module: see docs/inside/sdk.md. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const COMMENT_LINE = /^\s*(\/\/|\/?\*).*$/gm;

const sources = readdirSync(import.meta.dirname, { recursive: true, encoding: "utf8" })
  .filter((path) => /(?<!\.test)\.ts$/.test(path) && !path.startsWith("testing/"))
  .map((path) => ({
    path,
    code: readFileSync(join(import.meta.dirname, path), "utf8").replace(COMMENT_LINE, ""),
  }));

test.each([
  // The fencing entry imports nothing else of the SDK, so it has neither its clock nor its warnings.
  {
    what: "a timer outside the injected clock",
    pattern: /\bset(Timeout|Interval)\(/,
    only: ["fencing/postgres-fence.ts"],
  },
  {
    what: "a list of error codes beside the table in retry.ts",
    pattern: /Set<ErrorCode>|includes\(error\.code\)/,
    only: [],
  },
  { what: "a use of p-retry", pattern: /from "p-retry"/, only: ["support/runtime/retry.ts"] },
  {
    what: "a grant of a lock",
    pattern: /unit: "Grant"|as Grant\b/,
    only: ["ownership/mutex/mutex.ts"],
  },
  {
    what: "the construction of a view of a lock's queue",
    pattern: /(?<!readonly )\bisWhole: |, isWhole \}\]/,
    only: ["ownership/mutex/entry-requests.ts", "ownership/mutex/views-without-read.ts"],
  },
  {
    what: "a process warning",
    pattern: /emitWarning|emit\(\s*"warning"/,
    only: ["fencing/postgres-fence.ts", "support/errors/warn.ts"],
  },
  {
    what: "a change of a shutdown's stage, or the creation of a section",
    pattern: /[sS]tages\.advance\(|new Section\(/,
    only: ["lifecycle/lifecycle.ts"],
  },
  {
    what: "async context",
    pattern: /new AsyncLocalStorage/,
    only: ["host/async-context.ts"],
  },
  {
    what: "a signal that checks the clock",
    pattern: /aborted: \{ get/,
    only: ["lifecycle/ownership-signal.ts"],
  },
  {
    what: "a listener of the process",
    pattern: /process\.(on|once|prependListener)\(/,
    only: [
      "integrations/shutdown/framework.ts",
      "integrations/shutdown/index.ts",
      "integrations/shutdown/process-signals.ts",
      "integrations/shutdown/signal-listener.ts",
      "integrations/shutdown/uncaught-errors.ts",
    ],
  },
  { what: "per-client state in a module", pattern: /WeakMap<ClientContext\b/, only: [] },
  // NestJS is an optional peer dependency.
  {
    what: "a dynamic import",
    pattern: /await import\(/,
    only: ["integrations/adapters/nestjs.ts"],
  },
])("$what is found only in $only", ({ pattern, only }) => {
  expect(sources.length).toBeGreaterThan(50);
  const found = sources.filter(({ code }) => pattern.test(code)).map(({ path }) => path);
  expect(found.sort()).toEqual(only);
});
