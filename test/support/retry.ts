import { relative } from "node:path";
import type { RunnerTestCase, TestOptions } from "vitest";

declare module "vitest" {
  interface TaskMeta {
    retryReason?: string;
  }
}

/**
 * The only tests that may be retried: those of the console's pages, the docs, the packaging, and a third-party client that has its own race.
 * Every other file counts as a safety test, where even one failure is a bug.
 */
const RETRYABLE_FILES =
  /^test\/(system\/console\/|docs\/|compat\/published\/|contract\/etcd\/npm-etcd3\.test\.ts$)/;

/**
 * Test options that run a test once more after one kind of failure.
 * @param message matches the errors that are retried; any other error fails the test at once
 * @param reason why that failure is not a bug of Conclave
 */
export function retryOn(message: RegExp, reason: string): TestOptions {
  return { retry: { count: 1, condition: message }, meta: { retryReason: reason } };
}

/** @throws Error if the test has a retry that it must not have, from its own options, a suite, the configuration or `--retry` */
export function checkRetry({ retry = 0, meta, file }: RunnerTestCase, root: string): void {
  if ((typeof retry === "number" ? retry : (retry.count ?? 0)) === 0) return;
  const path = relative(root, file.filepath).replaceAll("\\", "/");
  if (!RETRYABLE_FILES.test(path)) {
    throw new Error(`${path} tests safety properties and cannot be retried: fix the race instead`);
  }
  if (!meta.retryReason) {
    throw new Error("a retry needs a reason: use retryOn() from test/support/retry.ts");
  }
}
