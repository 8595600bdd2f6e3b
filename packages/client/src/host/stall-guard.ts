import { Heap, systemClock } from "@conclave/base";
import { onDemand } from "@conclave/rpc";

/** Checks a deadline, and returns when to check again, in ms of the system's monotonic clock. */
type DeadlineCheck = () => number;

interface Guarded {
  readonly check: DeadlineCheck;
  dueMs: number;
}

const clock = systemClock({ countsSuspends: true });
const guarded = new Set<Guarded>();
/** The guarded entries by due time, and at most as many that were removed. */
let queue = newQueue();
let earliestMs = Number.POSITIVE_INFINITY;
/** How many callers of {@link enableGuard} still need the hook. */
let demand = 0;
let stopHook: (() => void) | null = null;

function newQueue(): Heap<Guarded> {
  const next = new Heap<Guarded>((a, b) => a.dueMs < b.dueMs);
  for (const each of guarded) next.push(each);
  return next;
}

function runDueChecks(): void {
  const nowMs = clock.nowMs();
  if (nowMs < earliestMs) return;
  const due: Guarded[] = [];
  while (queue.size > 0 && queue.peek()!.dueMs <= nowMs) due.push(queue.pop()!);
  for (const each of due) {
    if (!guarded.has(each)) continue;
    each.dueMs = each.check();
    if (guarded.has(each)) queue.push(each);
  }
  earliestMs = queue.peek()?.dueMs ?? Number.POSITIVE_INFINITY;
}

function startHook(): () => void {
  try {
    return onDemand.v8.promiseHooks.onBefore(runDueChecks) as () => void;
  } catch {
    return () => {}; // Bun and Deno do not implement it.
  }
}

function updateHook(): void {
  if (demand > 0 && guarded.size > 0) {
    stopHook ??= startHook();
    return;
  }
  stopHook?.();
  stopHook = null;
}

/**
 * Registers a check that runs before any code resumes from an `await`, whenever it is due and the guard is enabled.
 *
 * After a pause of the process or its event loop, settled promises and buffered responses run before timers do. Without the
 * check, that code would not know yet that its lease is over. Callbacks without a promise are not covered, because Node does not
 * tolerate what a check may do there, such as cancelling the timer that is about to run; they find out when they read the signal.
 * @returns a function that removes the check
 */
export function beforeContinuations(check: DeadlineCheck): () => void {
  const entry: Guarded = { check, dueMs: Number.NEGATIVE_INFINITY };
  guarded.add(entry);
  queue.push(entry);
  earliestMs = entry.dueMs;
  updateHook();
  return () => {
    if (!guarded.delete(entry)) return;
    if (queue.size > 2 * guarded.size) queue = newQueue();
    updateHook();
  };
}

/**
 * Enables the checks until the returned function is called, once. They need a promise hook, which adds a reading of the clock to
 * every `await` of the process, so they run only while user code has the signal of something that it holds.
 */
export function enableGuard(): () => void {
  demand += 1;
  updateHook();
  return disableGuard;
}

function disableGuard(): void {
  demand -= 1;
  updateHook();
}
