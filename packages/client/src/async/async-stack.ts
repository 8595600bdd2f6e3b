/**
 * Finds the async functions that await the running one. V8's stack trace names them
 * (https://v8.dev/docs/stack-trace-api, "Async stack traces"). It ends at a promise that has
 * several reactions, or that a callback resolves. Bun omits the names.
 */
import type { Clock } from "@conclave/base";

/** The most stack frames that are inspected. */
const FRAMES_MAX = 200;

/** Whether `waiting` is still pending after `durationMs`. */
export function lasts(
  clock: Clock,
  waiting: Promise<unknown>,
  durationMs: number,
): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = clock.setTimer(durationMs, () => resolve(true), true);
    const settle = () => {
      timer.cancel();
      resolve(false);
    };
    waiting.then(settle, settle);
  });
}

/** Requires: the caller has resumed from an `await`, or its synchronous callers are included. */
export function functionsOnStack(): readonly string[] {
  if (Object.isFrozen(Error)) return []; // as with --frozen-intrinsics
  const { stackTraceLimit, prepareStackTrace } = Error;
  const probe: { stack?: unknown } = {};
  try {
    Error.stackTraceLimit = FRAMES_MAX;
    Error.prepareStackTrace = (_, sites) => sites.map((site) => site.getFunctionName() ?? "");
    Error.captureStackTrace(probe);
    return Array.isArray(probe.stack) ? probe.stack : [];
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
    Error.prepareStackTrace = prepareStackTrace;
  }
}
