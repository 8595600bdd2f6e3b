/**
 * One attempt to acquire a lock, on one session. It is queued, conditional or retained. Unless it
 * returns a lock, it leaves nothing behind.
 *
 * The steps, in `attempt-steps.ts`, return a promise only if they have to wait, because each
 * `await` would cost an uncontended lock another promise.
 */

import type { Acquisition } from "../../ownership/acquisition/acquisition.ts";
import { Entry } from "../../ownership/mutex/mutex.ts";
import { LOCAL_SLOTS } from "../../ownership/waiting/local-queue.ts";
import { AttemptSteps } from "./attempt-steps.ts";
import type { Lock, ResolvedLockOptions } from "./options.ts";
import { RetainedLocks } from "./retain.ts";

/** @returns null if a `try` finds the lock taken */
export function attemptLock(
  acquisition: Acquisition,
  options: ResolvedLockOptions,
  method: "acquire" | "try",
): Promise<Lock | null> {
  const steps = new AttemptSteps(acquisition, options, method);
  if (options.retainMs > 0) {
    const retained = acquisition.context.singleton(RetainedLocks);
    if (retained.shouldRetain(options.names[0]!)) return attemptRetained(steps, retained);
  }
  return steps.isConditional ? attemptConditional(steps) : attemptQueued(steps);
}

/** Appends an entry to the queues, and waits until it is granted. */
async function attemptQueued(steps: AttemptSteps): Promise<Lock> {
  using _wait = steps.suspectDeadlock();
  try {
    const ready = steps.joinLocalQueues();
    if (ready !== null) await ready;
    const prepared = steps.prepareEntry(steps.chooseSession());
    const entry = prepared instanceof Entry ? prepared : await prepared;
    await steps.createInOrder(entry);
    return steps.hold(steps.grantAtCreation(entry) ?? (await steps.waitForGrant(entry)));
  } catch (error) {
    await steps.abandon();
    throw error;
  }
}

/** Keeps an entry only if it need not wait. */
async function attemptConditional(steps: AttemptSteps): Promise<Lock | null> {
  if (steps.isTakenLocally) return await steps.abandon();
  try {
    void steps.joinLocalQueues(); // All slots are free, so there is nothing to wait for.
    const prepared = steps.prepareEntry(steps.chooseSession());
    const entry = prepared instanceof Entry ? prepared : await prepared;
    if (!(await steps.createIfFree(entry))) return await steps.abandon();
    // If the response to the creation was lost, a read has to confirm the grant.
    return steps.hold(steps.grantAtCreation(entry) ?? (await steps.waitForGrant(entry)));
  } catch (error) {
    await steps.abandon();
    throw error;
  }
}

/** Uses the entry that this client has retained, or else creates one to retain. */
async function attemptRetained(steps: AttemptSteps, retained: RetainedLocks): Promise<Lock | null> {
  if (steps.isTakenLocally) return await steps.abandon();
  using _wait = steps.suspectDeadlock();
  try {
    // Its entry serves the next task too, so that one must not create its own meanwhile.
    const ready = steps.joinLocalQueues(LOCAL_SLOTS);
    if (ready !== null) await ready;
    const session = steps.chooseSession();
    const yielded = retained.untilYielded(steps.name);
    if (yielded !== null) await yielded;
    steps.signal.throwIfAborted();
    const idle = retained.take(steps.name, session);
    if (idle !== null) return steps.use(idle);

    const prepared = steps.prepareEntry(session);
    const entry = prepared instanceof Entry ? prepared : await prepared;
    if ((await steps.create(entry)) === false) return await steps.abandon();
    const grant = steps.grantAtCreation(entry);
    if (grant !== null) return steps.use(retained.keep(grant));
    // A lock that had to be waited for is contended, so it is not worth retaining.
    retained.onMiss(steps.name);
    return steps.hold(await steps.waitForGrant(entry));
  } catch (error) {
    await steps.abandon();
    throw error;
  }
}
