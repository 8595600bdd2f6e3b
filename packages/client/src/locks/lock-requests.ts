import { must } from "../arguments.ts";
import type { ClientContext } from "../context.ts";
import { beginWait } from "../diagnostics.ts";
import { checkBytes } from "../kv/keys.ts";
import { limitsOf } from "../limits.ts";
import { AcquisitionLimit } from "../ownership/acquisition.ts";
import { type Entering, enterQueue, type QueueEntry } from "../ownership/entry.ts";
import { Hold } from "../ownership/hold.ts";
import { type LocalQueue, LocalQueues, LocalTurn, type Share } from "../ownership/local-queue.ts";
import type { Session } from "../session/session.ts";
import { awaitedHolds, runMarked } from "./awaited-holds.ts";
import { CIRCLE_HINT, explainTimeout, isTimeout } from "./explain-timeout.ts";
import { LockDelay } from "./lock-delay.ts";
import { waitForLock } from "./lock-wait.ts";
import {
  type Body,
  LOCK_RULES,
  type Lock,
  type LockName,
  type LockOptions,
  type LockTerms,
  lockTerms,
  type RequestOptions,
} from "./options.ts";
import { type LockQuery, type LockQueryOptions, queryLocks } from "./query.ts";
import { heldByThisTask, runHolding, runInside } from "./reentry.ts";
import { enterIfFree } from "./try-lock.ts";

/** Does what the methods of {@link Locks} say. */
export class LockRequests {
  readonly #context: ClientContext;

  constructor(context: ClientContext) {
    this.#context = context;
  }

  async request<Result>(
    name: LockName,
    options: RequestOptions,
    body: Body<Result>,
  ): Promise<Result> {
    must(typeof body === "function", "body", "a function, after the options", body);
    if (options.reentrant) return this.#reenter(name, options, body);
    return runBody(this.#context, await this.acquire(name, options), body);
  }

  async acquire(name: LockName, options: LockOptions = {}): Promise<Lock> {
    checkNoBody(options);
    const terms = lockTerms(name, options);
    using limit = this.#limit(terms, options);
    const progress: Progress = { askedAt: null };
    const endWait = beginWait("lock", terms.names);
    for (;;) {
      try {
        const lock = await this.#acquireOnce(terms, options, limit, progress);
        endWait?.(null);
        return lock;
      } catch (error) {
        if (typeof options.session !== "object" && limit.beginsAnew(error)) continue;
        endWait?.(error);
        throw await this.#explained(error, terms, limit, progress.askedAt);
      }
    }
  }

  /** A timeout of the whole acquisition with who was in the way, another error as it is. */
  async #explained(
    error: unknown,
    { names, within }: LockTerms,
    { signal }: AcquisitionLimit,
    askedAt: number | null,
  ): Promise<unknown> {
    if (!isTimeout(error) || !signal.aborted) return error;
    const mayBeCircle = within.length === 0 && this.#context.lifecycle.hasHolds;
    const hint = mayBeCircle ? CIRCLE_HINT : "";
    return explainTimeout(this.#context, names, error, askedAt, hint);
  }

  async try(name: LockName, options: LockOptions = {}): Promise<Lock | null> {
    checkNoBody(options);
    const terms = lockTerms(name, options);
    using limit = this.#limit(terms, options);
    // What is shared may be free though another task is just about to ask for it too.
    const needsTurn = !terms.steals && terms.claim.kind === "exclusive";
    const turns = needsTurn ? this.#tryTurns(terms) : [];
    if (turns === null) return null;
    const holding = this.#hold(terms, options, limit, turns, async (entering) => {
      if (terms.steals) return this.#queueUp(entering, terms, limit.signal, { askedAt: null });
      const entry = await enterIfFree(this.#context, entering, limit.signal);
      return entry && { entry, revision: entry.createRevision };
    });
    return await holding.catch(async (error: unknown) => {
      throw await this.#explained(error, terms, limit, null);
    });
  }

  async query(prefix = "", options: LockQueryOptions = {}): Promise<LockQuery> {
    checkBytes(prefix, "prefix");
    return queryLocks(this.#context, prefix, options);
  }

  runUnder<Result>(lock: Lock, body: () => Result | Promise<Result>): Promise<Result> {
    return runBody(this.#context, lock, body);
  }

  async #acquireOnce(
    terms: LockTerms,
    options: LockOptions,
    limit: AcquisitionLimit,
    progress: Progress,
  ): Promise<Lock> {
    // A wait among the tasks of this client is invisible to others, who look for circles; so it waits at the server.
    const skipsTurns = terms.steals || terms.within.length > 0;
    const { turns, heldByWaiters = [] }: Turns = skipsTurns
      ? { turns: [] }
      : await this.#takeTurns(terms, limit.signal);
    const own = { ...terms, within: [...terms.within, ...heldByWaiters] };
    return await (this.#hold(own, options, limit, turns, (entering) =>
      this.#queueUp(entering, own, limit.signal, progress),
    ) as Promise<Lock>);
  }

  async #reenter<Result>(
    name: LockName,
    options: RequestOptions,
    body: Body<Result>,
  ): Promise<Result> {
    const { names, claim } = lockTerms(name, options);
    if (claim.kind === "permits") throw new TypeError("reentrant: not with permits");
    const outer = heldByThisTask(this.#context, names, claim);
    if (outer !== null) return runInside(outer, body);
    const lock = await this.acquire(name, options);
    return runBody(this.#context, lock, () => runHolding(this.#context, lock, claim, body));
  }

  async #queueUp(
    entering: Entering,
    terms: LockTerms,
    signal: AbortSignal,
    progress: Progress,
  ): Promise<Entered> {
    const context = this.#context;
    const entry = await enterQueue(context, entering, signal);
    progress.askedAt = entry.createRevision;
    if (entry.wasGranted) return { entry, revision: entry.createRevision };
    return { entry, revision: await waitForLock(context, entry, terms, signal) };
  }

  /** Makes a hold of what `enter` comes back with, and undoes everything if it comes back with nothing. Ends the turns. */
  async #hold(
    terms: LockTerms,
    options: LockOptions,
    limit: AcquisitionLimit,
    turns: readonly LocalTurn[],
    enter: (entering: Entering) => Promise<Entered | null>,
  ): Promise<Lock | null> {
    const context = this.#context;
    let closeOwn = async () => {};
    let delay: LockDelay | null = null;
    const [local = null] = standsAmongOwn(terms) ? turns : [];
    const onOver = async (isClean: boolean) => {
      endAll(turns);
      await delay?.close(isClean);
      await closeOwn();
    };
    try {
      const chosen = context.sessions.choose(options.session);
      closeOwn = chosen.closeOwn;
      const { session } = chosen;
      limit.restOn(session);
      delay = await this.#openDelay(terms, session, limit.signal);
      const { names, claim, value, maxHoldMs } = terms;
      const companions = delay?.companions ?? [];
      const isPatient = options.timeout !== undefined;
      const entered = await enter({ names, claim, value, session, local, companions, isPatient });
      if (entered !== null) {
        session.assert();
        // What is shared is waited for one task after the other, and held by all of them.
        if (claim.kind !== "exclusive") leaveAll(turns);
        const { entry, revision } = entered;
        return new Hold(context, entry, {
          code: "LOCK_LOST",
          revision,
          maxHoldMs,
          onLeaving: (isQuiet) => {
            // Else a write of this holder could still come after one of the next.
            if (isQuiet) local?.giveUp();
            // The request of a task that waits for room goes with the release: which comes first, the server's queue decides.
            leaveAll(turns);
          },
          onOver: (isClean) => {
            if (isClean) local?.giveUp();
            return onOver(isClean);
          },
        });
      }
    } catch (error) {
      await onOver(true);
      throw error;
    }
    await onOver(true);
    return null;
  }

  async #openDelay(
    { names, delayMs }: LockTerms,
    session: Session,
    signal: AbortSignal,
  ): Promise<LockDelay | null> {
    if (delayMs === 0) return null;
    return LockDelay.open(this.#context, session, names, delayMs, signal);
  }

  /** One name after the other, in the order that everybody takes them in, so that nobody waits in a circle. */
  async #takeTurns(terms: LockTerms, signal: AbortSignal): Promise<Turns> {
    const localQueues = this.#context.shared(LocalQueues);
    const share = shareOf(terms);
    const turns: LocalTurn[] = [];
    try {
      for (const name of terms.names) {
        const line = localQueues.of(name);
        const turn = await (line.enterNow(share) ?? this.#waitForTurn(line, share, signal));
        if (!(turn instanceof LocalTurn)) {
          endAll(turns);
          return { turns: [], heldByWaiters: turn };
        }
        turns.push(turn);
      }
    } catch (error) {
      endAll(turns);
      throw error;
    }
    return { turns };
  }

  /** @returns the locks that are held by those who wait for this task, if there are any: then it has to wait at the server */
  async #waitForTurn(
    line: LocalQueue,
    share: Share,
    signal: AbortSignal,
  ): Promise<LocalTurn | readonly Hold[]> {
    const waiting = line.enter(signal, share);
    const held = await awaitedHolds(this.#context, waiting);
    if (held.length === 0) return await waiting;
    waiting.then(
      (turn) => turn.end(), // It is for the next one.
      () => {},
    );
    return held;
  }

  #tryTurns(terms: LockTerms): readonly LocalTurn[] | null {
    const turns: LocalTurn[] = [];
    for (const name of terms.names) {
      const turn = this.#context.shared(LocalQueues).of(name).tryEnter(shareOf(terms));
      if (turn === null) {
        endAll(turns);
        return null;
      }
      turns.push(turn);
    }
    return turns;
  }

  #limit({ names }: LockTerms, options: LockOptions): AcquisitionLimit {
    return new AcquisitionLimit(this.#context, limitsOf(options, LOCK_RULES), () => {
      return `locking ${names.map((name) => JSON.stringify(name)).join(", ")}`;
    });
  }
}

/** How far an acquisition came. */
interface Progress {
  /** When it came to stand in the server's queue; null if it does not. */
  askedAt: number | null;
}

interface Turns {
  readonly turns: readonly LocalTurn[];
  /** Locks of those who wait for this task; if set, it queues at the server. */
  readonly heldByWaiters?: readonly Hold[];
}

interface Entered {
  readonly entry: QueueEntry;
  /** Of the read or write that proved that it was granted. */
  readonly revision: number;
}

/** Whether tasks like it may stand one behind the other in the server's queue, and hand over to each other. */
function standsAmongOwn({ names, claim, delayMs, steals, within }: LockTerms): boolean {
  const waitsPlainly = delayMs === 0 && !steals && within.length === 0;
  return waitsPlainly && names.length === 1 && claim.kind === "exclusive";
}

function shareOf(terms: LockTerms): Share {
  return standsAmongOwn(terms) ? "place" : "whole";
}

function leaveAll(turns: readonly LocalTurn[]): void {
  for (const turn of turns) turn.leave();
}

function endAll(turns: readonly LocalTurn[]): void {
  for (const turn of turns) turn.end();
}

async function runBody<Result>(
  context: ClientContext,
  lock: Lock,
  body: Body<Result>,
): Promise<Result> {
  let result: Result;
  try {
    result = await runMarked(context, lock, body);
  } catch (error) {
    await lock.release();
    throw error;
  }
  const loss = lock.loss();
  if (loss !== null) {
    void lock.release(); // Others need not wait for the rest of its lease.
    throw loss;
  }
  if ((await lock.release()) === "already-lost") throw lock.lossFoundAtRelease();
  return result;
}

/** The lock would be held for ever, and the body never run. */
function checkNoBody(options: unknown): void {
  must(typeof options !== "function", "options", "an object; `request` runs a function", options);
}
