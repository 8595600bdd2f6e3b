/**
 * Refuses the reads and writes that the body of a transaction makes past `tx`. The commit would not
 * check such a read, and such a write would be applied on every attempt, even if none commits.
 */
import { newTaskStorage } from "../host/async-context.ts";
import { orAborted } from "../support/async/abort.ts";
import type { CallTracker } from "../support/async/call-tracker.ts";

/** One run of a body. Any timer of the body retains it, so it forgets its client at the end. */
interface BodyRun {
  /** Identifies the client. The SDK's own calls have another tracker. */
  calls: CallTracker | null;
}

const enclosingRuns = newTaskStorage<readonly BodyRun[]>();

/** Runs a body of the client that `calls` belongs to, until it ends or `signal` aborts. */
export async function runAsBody<Value>(
  calls: CallTracker,
  body: () => Value | Promise<Value>,
  signal: AbortSignal,
): Promise<Value> {
  const run: BodyRun = { calls };
  const outer = enclosingRuns.getStore()?.filter((each) => each.calls !== null) ?? [];
  try {
    return await orAborted(
      enclosingRuns.run([...outer, run], async () => body()),
      signal,
    );
  } finally {
    run.calls = null;
  }
}

/**
 * Starts work of the SDK that is not part of the calling body. A connection that it opens, or a
 * signal that it aborts, would otherwise pass the body's context on to the listeners of other tasks.
 */
export function outsideBody<Result>(work: () => Result): Result {
  return enclosingRuns.getStore() === undefined ? work() : enclosingRuns.run([], work);
}

const ELSEWHERE = "call it before or after the transaction";

/**
 * @param instead the form that is part of the transaction, if there is one
 * @throws TypeError if the current task is running the body of one of this client's transactions
 */
export function refuseInBody(calls: CallTracker, call: string, instead?: string): void {
  if (!enclosingRuns.getStore()?.some((run) => run.calls === calls)) return;
  const remedy = instead === undefined ? ELSEWHERE : `${instead}, or ${ELSEWHERE}`;
  throw new TypeError(
    `${call} would not be part of the transaction whose body calls it; ${remedy}`,
  );
}
