/**
 * Finds the async functions that await the running one. V8's stack trace names them
 * (https://v8.dev/docs/stack-trace-api, "Async stack traces"). It ends at a promise that has
 * several reactions, or that a callback resolves. Bun omits the names.
 */
import { runInNewContext } from "node:vm";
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

function namesOf(_: Error, sites: readonly NodeJS.CallSite[]): string[] {
  return sites.map((site) => site.getFunctionName() ?? "");
}

/** Parses lines such as `at async Receiver.name (file:1:2)`. */
function namesInText(stack: string): string[] {
  const frames = stack.matchAll(/^\s+at (?:async )?(?:\w+\.)?(.+?) (?:\[as \w+\] )?\(/gm);
  return Array.from(frames, ([, name]) => name!);
}

/** The `Error` of another realm, whose limit can be raised even with --frozen-intrinsics. */
let otherError: ErrorConstructor | undefined;

function unfrozenError(): ErrorConstructor {
  otherError ??= runInNewContext(`Error.stackTraceLimit = ${FRAMES_MAX}; Error`);
  return otherError!;
}

/** Requires: the caller has resumed from an `await`, or its synchronous callers are included. */
export function functionsOnStack(): readonly string[] {
  const { stackTraceLimit, prepareStackTrace } = Error;
  const probe: { stack?: unknown } = {};
  try {
    // An assignment would throw if they are read-only, as with --frozen-intrinsics.
    const isWritable = Reflect.set(Error, "stackTraceLimit", FRAMES_MAX);
    Reflect.set(Error, "prepareStackTrace", namesOf);
    (isWritable ? Error : unfrozenError()).captureStackTrace(probe);
    if (typeof probe.stack === "string") return namesInText(probe.stack);
    return Array.isArray(probe.stack) ? probe.stack : [];
  } finally {
    Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
    Reflect.set(Error, "prepareStackTrace", prepareStackTrace);
  }
}
