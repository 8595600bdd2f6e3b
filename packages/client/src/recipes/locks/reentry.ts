/**
 * Reentrant requests: those inside the callback of another one run under its lock.
 *
 * A request waits for the conflicting requests that do not enclose it, as it would for those of
 * another task. Requests conflict if they share a name and one of them is exclusive.
 */
import type { ClientContext } from "../../etcd/context.ts";
import type { CallLimits } from "../../etcd/transport/transport.ts";
import { waitAtMost } from "../../lifecycle/lifecycle.ts";
import { isTimeout, withOwnHolder } from "../../ownership/acquisition/explain-timeout.ts";
import type { Hold } from "../../ownership/holds/hold.ts";
import { inDoubt, orAborted } from "../../support/async/abort.ts";
import { ConclaveError, hasCode } from "../../support/errors/errors.ts";
import { Deadlocks } from "./deadlock.ts";
import type { Body, ResolvedLockOptions } from "./options.ts";
import { frames, runIn } from "./task-holds.ts";

/**
 * How long a cycle of waits may last. It ends by itself if a callback in it does not await its
 * nested request, and only time can show that. ms
 */
const CYCLE_MS_MAX = 3_000;

type ReentryOptions = Pick<ResolvedLockOptions, "names" | "claim">;

/** One reentrant request. It is open until its callback and every reentry inside it have ended. */
interface Reentry extends ReentryOptions {
  readonly lock: Hold;
  /** The reentry in whose callback it was requested; null for the one that acquired the lock. */
  readonly parent: Reentry | null;
  /** The open reentries directly inside it, in request order. */
  readonly children: Reentry[];
  /** The nested reentries under the lock whose callbacks are running. All reentries share one set. */
  readonly running: Set<Reentry>;
  /** Resolves when its callback has ended. Requests inside it may still be open. */
  readonly returned: PromiseWithResolvers<void>;
  readonly closed: PromiseWithResolvers<void>;
  /** The reentry that keeps it from starting; null unless it is waiting. */
  blocker: Reentry | null;
  isOpen: boolean;
}

/** The open reentries of the current async context, innermost last. */
const reentries = (): readonly Reentry[] =>
  frames().filter((frame): frame is Reentry => "children" in frame);

const isExclusive = ({ claim }: ReentryOptions): boolean => claim.kind === "exclusive";

const hasNamesOf = (outer: ReentryOptions, inner: ReentryOptions): boolean =>
  inner.names.every((name) => outer.names.includes(name));

/** Whether `outer` has all the names of `inner`, in a mode that is at least as strong. */
const covers = (outer: ReentryOptions, inner: ReentryOptions): boolean =>
  hasNamesOf(outer, inner) && (isExclusive(outer) || !isExclusive(inner));

/**
 * The lock under which the current task can run this request, or null.
 * @throws ConclaveError FAILED_PRECONDITION if it has the names only in shared mode and the claim
 *   is exclusive, which would deadlock
 */
export function lockAround(context: ClientContext, options: ReentryOptions): Hold | null {
  // The name may mean another lock to another client.
  const own = reentries().filter(({ lock }) => lock.context === context);
  const outer = own.findLast((reentry) => covers(reentry, options));
  if (outer !== undefined) return outer.lock;
  if (!own.some((reentry) => hasNamesOf(reentry, options))) return null;
  const message = `${JSON.stringify(options.names.join(", "))} is held in shared mode by this task, and cannot be upgraded to exclusive. Release it first, or make the outer request exclusive`;
  throw new ConclaveError("FAILED_PRECONDITION", "not-applied", message);
}

/**
 * Runs `body` so that nested requests can reenter the lock. Waits for them too, even if `body` does
 * not.
 */
export async function runOutermost<Result>(
  lock: Hold,
  options: ReentryOptions,
  body: Body<Result>,
): Promise<Result> {
  const reentry = open(lock, options, null);
  try {
    return await runIn(reentry, () => body(lock));
  } finally {
    await close(reentry);
  }
}

/**
 * Runs `body` under a lock that this task holds already.
 * @param limits those of the wait for concurrent requests under that lock
 * @throws LockLostError if the lock was lost, with the outcome "unknown" if `body` has run;
 *   ConclaveError FAILED_PRECONDITION if the wait is part of a lasting cycle
 */
export async function runInside<Result>(
  lock: Hold,
  options: ReentryOptions,
  body: Body<Result>,
  limits: CallLimits,
): Promise<Result> {
  const parent = reentries().findLast((reentry) => reentry.lock === lock)!;
  const reentry = open(lock, options, parent);
  try {
    if (blockerOf(reentry) !== null) await startWhenUnblocked(reentry, limits);
    else reentry.running.add(reentry);
    lock.assert();
    const result = await runIn(reentry, () => body(lock));
    if (lock.isOver) throw inDoubt(lock.lost.reason, "the callback has run");
    return result;
  } finally {
    reentry.running.delete(reentry);
    void close(reentry);
    reentry.returned.resolve();
  }
}

async function startWhenUnblocked(reentry: Reentry, limits: CallLimits): Promise<void> {
  const { lock, names } = reentry;
  const { context } = lock;
  using limit = context.limit(`locking ${JSON.stringify(names.join(", "))}`, limits);
  // This is part of the work under a lock that is held, so it continues during a grace period.
  limit.alsoEndWith(context.closed);
  using _wait = context.singleton(Deadlocks).suspect(names, [lock]);
  for (let blocker = blockerOf(reentry); blocker !== null; blocker = blockerOf(reentry)) {
    reentry.blocker = blocker;
    try {
      // The parent waits for all its children anyway, so a wait for a sibling adds no cycle.
      if (blocker.parent === reentry.parent) await orAborted(blocker.closed.promise, limit.signal);
      else await waitForRival(reentry, blocker, limit.signal);
    } catch (error) {
      if (!isTimeout(error)) throw error;
      const { name, key, fence } = lock;
      throw withOwnHolder(error, { context, name, key, createRevision: fence.revision });
    } finally {
      reentry.blocker = null;
    }
    lock.assert();
  }
  // Before the caller resumes, because other reentries may have waited for the same blocker.
  reentry.running.add(reentry);
}

/**
 * Waits only for the rival's callback, because its unawaited requests may wait for this one.
 * @throws ConclaveError FAILED_PRECONDITION if a cycle outlasts its limit or the request's timeout
 */
async function waitForRival(reentry: Reentry, rival: Reentry, signal: AbortSignal): Promise<void> {
  const isInCycle = (): boolean => reentry.running.has(rival) && waitsFor(rival, reentry);
  const returned = orAborted(rival.returned.promise, signal).catch((error: unknown) => {
    throw hasCode(error, "TIMEOUT") && isInCycle() ? cycleError(reentry) : error;
  });
  if (isInCycle()) {
    const { clock } = reentry.lock.context.runtime;
    await waitAtMost(clock, CYCLE_MS_MAX, Promise.allSettled([returned]));
    if (isInCycle() && !signal.aborted) throw cycleError(reentry);
  }
  await returned;
}

/** The nearest earlier sibling that conflicts with it, which keeps their order, or else a rival. */
function blockerOf(reentry: Reentry): Reentry | null {
  const siblings = reentry.parent!.children;
  for (let index = siblings.indexOf(reentry) - 1; index >= 0; index -= 1) {
    if (conflict(reentry, siblings[index]!)) return siblings[index]!;
  }
  return rivalOf(reentry);
}

/** Whether `from` waits for `to`, provided that every callback awaits its nested requests. */
function waitsFor(from: Reentry, to: Reentry): boolean {
  const reached = new Set([from]);
  for (const { children, blocker } of reached) {
    for (const child of children) reached.add(child);
    if (blocker !== null) reached.add(blocker);
  }
  return reached.has(to);
}

function cycleError({ names }: Reentry): ConclaveError {
  const message = `the nested request for ${JSON.stringify(names.join(", "))} would wait for a concurrent request that is waiting for it. Request all names at once and in the strongest mode, instead of one inside the other`;
  return new ConclaveError("FAILED_PRECONDITION", "not-applied", message);
}

/** A running reentry that conflicts with this one and does not enclose it. */
function rivalOf(reentry: Reentry): Reentry | null {
  for (const other of reentry.running) {
    if (conflict(reentry, other) && !encloses(other, reentry)) return other;
  }
  return null;
}

function conflict(one: Reentry, other: Reentry): boolean {
  if (!isExclusive(one) && !isExclusive(other)) return false;
  return one.names.some((name) => other.names.includes(name));
}

function encloses(outer: Reentry, inner: Reentry): boolean {
  for (let reentry = inner.parent; reentry !== null; reentry = reentry.parent) {
    if (reentry === outer) return true;
  }
  return false;
}

function open(lock: Hold, options: ReentryOptions, parent: Reentry | null): Reentry {
  const reentry: Reentry = {
    names: options.names,
    claim: options.claim,
    lock,
    parent,
    children: [],
    running: parent?.running ?? new Set(),
    returned: Promise.withResolvers(),
    closed: Promise.withResolvers(),
    blocker: null,
    isOpen: true,
  };
  parent?.children.push(reentry);
  return reentry;
}

/** Synchronous if nothing is open inside it, so that the caller's next request does not find it. */
async function close(reentry: Reentry): Promise<void> {
  while (reentry.children.length > 0) await reentry.children.at(-1)!.closed.promise;
  reentry.isOpen = false;
  const siblings = reentry.parent?.children;
  siblings?.splice(siblings.indexOf(reentry), 1);
  reentry.closed.resolve();
}
