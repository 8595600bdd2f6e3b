/** Finds the callbacks of leaders and shards whose work goes on without the hold. */
import type { ClientContext } from "../../etcd/context.ts";
import { refuseLazy } from "../../lifecycle/lazy-results.ts";
import { JointSignal, onAbort, pause } from "../../support/async/abort.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import type { Ownership } from "./ownership.ts";

/** How long a callback may run after its hold was lost. ms */
const AFTER_LOSS_MAX_MS = 30_000;
/** How often a successor is looked for after that. ms */
const SUCCESSOR_CHECK_MS = 1_000;

/**
 * Nested async functions that wait for nothing return within this many turns of the microtask
 * queue, and no timer or I/O can complete in them. Count.
 */
const PROMISE_TURNS = 16;

/** `early`: it returned before its work had ended. `overdue`: it works beside a successor. */
type Defect = "early" | "overdue";

const defects = new WeakMap<object, Defect>();

/** Null unless the error is one of {@link runProtected}'s own. */
export const defectOf = (error: unknown): Defect | null => defects.get(error as object) ?? null;

function marked(defect: Defect, error: Error): Error {
  defects.set(error, defect);
  return error;
}

export interface Protection {
  readonly held: Ownership;
  /** Names the hold, as in `the election "billing"`. */
  readonly kind: "election" | "shard";
  readonly name: string;
  /** Reads whether someone holds it now. */
  hasSuccessor(signal: AbortSignal): Promise<boolean>;
}

/**
 * Runs a callback that is meant to last as long as its hold.
 * @throws its error; an error with a {@link defectOf}, for which it may still be running
 */
export async function runProtected(
  context: ClientContext,
  protection: Protection,
  callback: () => unknown,
): Promise<void> {
  const overdue = Promise.withResolvers<never>();
  let watching: AbortController | undefined;
  const stopListening = onAbort(protection.held.over, () => {
    watching = new AbortController();
    const fail = (isOverdue: boolean) => isOverdue && overdue.reject(overdueError(protection));
    // It rejects only if the callback has ended, or the client is closed.
    awaitSuccessor(context, protection, watching.signal).then(fail, () => {});
  });
  try {
    await Promise.race([refuseEarlyReturn(protection, callback), overdue.promise]);
  } finally {
    stopListening();
    watching?.abort("ended");
  }
}

async function refuseEarlyReturn(
  { held, kind, name }: Protection,
  callback: () => unknown,
): Promise<void> {
  const running = callback();
  let hasWaited = false;
  void afterPromiseTurns().then(() => (hasWaited = true));
  const result = await running;
  try {
    refuseLazy(result, kind, name);
  } catch (error) {
    throw marked("early", error as Error);
  }
  if (hasWaited || held.ending.aborted) return;
  const own = kind === "election" ? "term" : "shard";
  const message =
    `the callback of the ${kind} ${JSON.stringify(name)} returned without waiting for anything, ` +
    `so nothing would stop the work that it has started; await ${own}.until(), and then stop it`;
  throw marked("early", new TypeError(message));
}

async function afterPromiseTurns(): Promise<void> {
  for (let turn = 0; turn < PROMISE_TURNS; turn += 1) await undefined;
}

/** Requires: the hold is over. @returns false if it was released, and not lost */
async function awaitSuccessor(
  { runtime: { clock }, closed }: ClientContext,
  { held, hasSuccessor }: Protection,
  ended: AbortSignal,
): Promise<boolean> {
  if (held.loss() === null) return false;
  using stop = new JointSignal(ended, closed);
  await pause(clock, AFTER_LOSS_MAX_MS, stop.signal);
  // In an outage nobody may have taken over, and ending the process would not help.
  while (!(await hasSuccessor(stop.signal).catch(() => false))) {
    await pause(clock, SUCCESSOR_CHECK_MS, stop.signal);
  }
  return true;
}

function overdueError({ held, kind, name }: Protection): Error {
  held.isLossSeen = true;
  const message =
    `the callback of the ${kind} ${JSON.stringify(name)} is still running ` +
    `${AFTER_LOSS_MAX_MS / 1_000} s after its hold was lost, and another process has taken over; ` +
    "end this process, and make the callback stop when its signal aborts";
  return marked("overdue", new ConclaveError("TIMEOUT", "unknown", message));
}
