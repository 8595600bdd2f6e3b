/** Which locks the current task holds: found from the async stack trace for deadlock detection, and from async context for reentry. */
import { AsyncLocalStorage } from "node:async_hooks";
import type { Timer } from "@conclave/base";
import type { Claim } from "@conclave/wire";
import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import type { Hold } from "../ownership/hold.ts";
import type { Body } from "./options.ts";

/** The stack is inspected only for waits that last longer than this, ms. */
const INSPECT_AFTER_MS = 300;
/** The most stack frames that are inspected. */
const FRAMES_MAX = 200;
const MARK = "conclave holds ";

/** A uniquely named function that runs bodies, one at a time. */
interface Wrapper {
  readonly name: string;
  readonly run: <Result>(body: Body<Result>, lock: Hold) => Promise<Result>;
  /** Null while it is idle. */
  running: Running | null;
}

interface Running {
  readonly context: ClientContext;
  readonly lock: Hold;
}

const wrappersByName = new Map<string, Wrapper>();
/** Wrappers are reused, because creating a function with a new name is slow. At most this many are kept. */
const IDLE_WRAPPERS_MAX = 1_024;
const idleWrappers: Wrapper[] = [];
let count = 0;
/**
 * Bun's async stack traces omit these names and end at `return promise`, so there the names travel in the async context. It cannot
 * tell whether a body awaits a request: every request that a running body started counts as awaited.
 */
const marks =
  process.versions.bun === undefined ? null : new AsyncLocalStorage<readonly string[]>();

/** Runs a body under a lock, inside a uniquely named function by which nested requests find that lock. */
export function runHeld<Result>(
  context: ClientContext,
  lock: Hold,
  body: Body<Result>,
): Promise<Result> {
  const wrapper = idleWrappers.pop() ?? newWrapper(`${MARK}${++count}`);
  wrapper.running = { context, lock };
  if (marks === null) return wrapper.run(body, lock);
  return marks.run([...(marks.getStore() ?? []), wrapper.name], wrapper.run, body, lock);
}

function newWrapper(name: string): Wrapper {
  const named: Record<string, Wrapper["run"]> = {
    [name]: async (body, lock) => {
      try {
        return await body(lock);
      } finally {
        wrapper.running = null;
        // A name in an async context can outlive its body, so it is not reused.
        if (marks === null && idleWrappers.length < IDLE_WRAPPERS_MAX) idleWrappers.push(wrapper);
        else wrappersByName.delete(name);
      }
    },
  };
  const wrapper: Wrapper = { name, run: named[name]!, running: null };
  wrappersByName.set(name, wrapper);
  return wrapper;
}

/**
 * If `waiting` takes long, returns the locks whose bodies await the caller; otherwise none. V8's stack trace names the async
 * functions that await the running one (https://v8.dev/docs/stack-trace-api, "Async stack traces"). A request that a body
 * started but does not await is not on its stack, and cannot block it.
 */
export async function awaitedHolds(
  context: ClientContext,
  waiting: Promise<unknown>,
): Promise<readonly Hold[]> {
  let hasSettled = false;
  let timer: Timer | undefined;
  await new Promise<void>((resolve) => {
    timer = context.runtime.clock.setTimer(INSPECT_AFTER_MS, resolve);
    const settle = () => {
      hasSettled = true;
      resolve();
    };
    waiting.then(settle, settle);
  });
  timer?.cancel();
  if (hasSettled) return [];
  const names = marks === null ? functionsOnStack() : (marks.getStore() ?? []);
  const held = names.flatMap((name) => wrappersByName.get(name)?.running ?? []);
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

interface Held {
  /** The same name may mean a different lock to another client. */
  readonly context: ClientContext;
  readonly lock: Hold;
  readonly claim: Claim;
  /** The nested bodies that are running under it. */
  readonly inside: Set<Promise<unknown>>;
}

/** The reentrant locks of the current async context, innermost last. */
const heldHere = new AsyncLocalStorage<readonly Held[]>();
/** Running reentrant bodies. Without any, the storage is disabled, because before Node 24 it slows down every `await`. */
let reentrantCount = 0;

/**
 * The reentrant lock on all these names that the current task holds, or null.
 * @throws ConclaveError FAILED_PRECONDITION if it is shared and the claim is exclusive, which would deadlock
 */
export function heldByThisTask(
  context: ClientContext,
  names: readonly string[],
  claim: Claim,
): Held | null {
  const covering = (heldHere.getStore() ?? []).findLast(
    (held) =>
      held.context === context &&
      !held.lock.isOver &&
      names.every((name) => held.lock.names.includes(name)),
  );
  if (covering === undefined) return null;
  if (covering.claim.kind === "shared" && claim.kind === "exclusive") {
    const message = `${JSON.stringify(names.join(", "))} is held in shared mode by this task, and cannot be upgraded to exclusive`;
    throw new ConclaveError("FAILED_PRECONDITION", "not-applied", message);
  }
  return covering;
}

/** Runs `body` so that nested requests can reenter the lock. Waits for them too, even if `body` does not. */
export async function runReentrant<Result>(
  context: ClientContext,
  lock: Hold,
  claim: Claim,
  body: Body<Result>,
): Promise<Result> {
  const held: Held = { context, lock, claim, inside: new Set() };
  reentrantCount += 1;
  try {
    return await heldHere.run([...(heldHere.getStore() ?? []), held], body, lock);
  } finally {
    while (held.inside.size > 0) await Promise.allSettled(held.inside);
    reentrantCount -= 1;
    if (reentrantCount === 0) heldHere.disable();
  }
}

/** Runs `body` under a lock that this task holds already. @throws LockLostError if it was lost, even though `body` returned */
export async function runInside<Result>(
  { lock, inside }: Held,
  body: Body<Result>,
): Promise<Result> {
  const running = (async () => body(lock))();
  inside.add(running);
  try {
    const result = await running;
    lock.assert();
    return result;
  } finally {
    inside.delete(running);
  }
}
