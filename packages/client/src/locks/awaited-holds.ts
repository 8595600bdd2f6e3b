import { AsyncLocalStorage } from "node:async_hooks";
import type { Timer } from "@conclave/base";
import type { ClientContext } from "../context.ts";
import type { Hold } from "../ownership/hold.ts";

/** A wait that lasts for longer is looked at, ms. */
const LOOK_AFTER_MS = 300;
/** Frames of a stack that are looked at. Count. */
const FRAMES_MAX = 200;
const MARK = "conclave holds ";

interface Working {
  readonly context: ClientContext;
  readonly lock: Hold;
}

/** The locks that bodies of requests run under, by the name of the function that runs them. */
const working = new Map<string, Working>();
let count = 0;
/**
 * Bun's async stack traces omit these names and end at `return promise`, so there the names travel in the async context. It cannot
 * tell whether a body awaits a request: every request that a running body started counts as awaited.
 */
const marks =
  process.versions.bun === undefined ? null : new AsyncLocalStorage<readonly string[]>();

/** Runs the body of a request. The name of the function tells a request inside it which lock is held while it waits. */
export async function runMarked<Result>(
  context: ClientContext,
  lock: Hold,
  body: (lock: Hold) => Result | Promise<Result>,
): Promise<Result> {
  count += 1;
  const name = `${MARK}${count}`;
  const marked = { [name]: async () => await body(lock) };
  working.set(name, { context, lock });
  try {
    if (marks !== null) return await marks.run([...(marks.getStore() ?? []), name], body, lock);
    return await marked[name]!();
  } finally {
    working.delete(name);
  }
}

/**
 * The locks whose bodies wait for whoever awaits this, if `waiting` takes long; else none. V8 tells by the stack trace: it names
 * the async functions that wait for the one that runs (https://v8.dev/docs/stack-trace-api, "Async stack traces"). A request that a
 * body began, but does not wait for, is none of its stack, and keeps nobody waiting.
 */
export async function awaitedHolds(
  context: ClientContext,
  waiting: Promise<unknown>,
): Promise<readonly Hold[]> {
  let hasSettled = false;
  let timer: Timer | undefined;
  await new Promise<void>((resolve) => {
    timer = context.runtime.clock.setTimer(LOOK_AFTER_MS, resolve);
    const settle = () => {
      hasSettled = true;
      resolve();
    };
    waiting.then(settle, settle);
  });
  timer?.cancel();
  if (hasSettled) return [];
  const names = marks === null ? functionsOnStack() : (marks.getStore() ?? []);
  const held = names.flatMap((name) => working.get(name) ?? []);
  return held.filter((each) => each.context === context).map(({ lock }) => lock);
}

function functionsOnStack(): readonly string[] {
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
