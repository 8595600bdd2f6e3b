/** Puts the layers around the protocol of `ownership/mutex.ts`, for one attempt to acquire a lock on one session. */
import { orAborted } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { type Contender, NOTIFYING_SUFFIX } from "../ownership/entry.ts";
import { Hold } from "../ownership/hold.ts";
import type { LocalTurn } from "../ownership/local-queue.ts";
import { Entry, type Grant } from "../ownership/mutex.ts";
import { isWide } from "../ownership/order.ts";
import { notifyGranted } from "../ownership/permits-wait.ts";
import { shortcutOf } from "../ownership/shortcuts.ts";
import { isOutage, retry } from "../retry.ts";
import type { Acquisition } from "./acquisition.ts";
import { detectDeadlock } from "./deadlock.ts";
import { LockDelay } from "./lock-delay.ts";
import type { Lock, ResolvedLockOptions } from "./options.ts";
import { PossibleDeadlocks } from "./possible-deadlock.ts";
import { type RetainedLock, RetainedLocks } from "./retain.ts";
import { removeThoseAhead } from "./steal.ts";
import { enclosingHolds } from "./task-holds.ts";
import { createIfFree } from "./try-lock.ts";
import { createInTurn, takeTurns, turnsNow } from "./turns.ts";

export class LockAttempt {
  readonly #context: ClientContext;
  readonly #terms: ResolvedLockOptions;
  readonly #acquisition: Acquisition;
  readonly #isTry: boolean;
  #turns: readonly LocalTurn[] = [];
  /** Its only turn, if it can queue next to other tasks of this client and take over from them. */
  #place: LocalTurn | undefined;
  /** The locks that the task is known to hold meanwhile. */
  #held: readonly Hold[];
  #delay: LockDelay | null = null;
  #closeOwn: (() => Promise<void>) | null = null;

  constructor(
    context: ClientContext,
    terms: ResolvedLockOptions,
    acquisition: Acquisition,
    kind: "acquire" | "try",
  ) {
    this.#context = context;
    this.#terms = terms;
    this.#acquisition = acquisition;
    this.#isTry = kind === "try";
    this.#held = terms.within;
  }

  /** @returns null if a `try` finds the lock taken. Unless it returns a lock, it leaves nothing behind */
  async run(): Promise<Lock | null> {
    const [context, acquisition] = [this.#context, this.#acquisition];
    const { names, claim, value, steals, delayMs, retainMs, session: choice } = this.#terms;
    const retained = context.shared(RetainedLocks);
    const retains = retainMs > 0 && retained.shouldRetain(names[0]!);
    // Its entry serves the next task too, so that one must not create its own meanwhile.
    const share = retains ? "whole" : this.#terms.share;
    const isConditional = this.#isTry && !steals;
    const enclosing = this.#isTry ? [] : [...this.#terms.within, ...enclosingHolds()];
    using _wait = context.shared(PossibleDeadlocks).add(names, enclosing);
    let entry: Entry | undefined;
    let lock: Lock | undefined;
    try {
      const turns = this.#needsTurns ? turnsNow(context, names, share, this.#isTry) : [];
      if (turns !== null) this.#turns = turns;
      else if (this.#isTry) return null;
      else {
        const taken = await takeTurns(context, names, share, acquisition.signal);
        [this.#turns, this.#held] = [taken.turns, taken.held];
      }
      const place = share === "place" ? this.#turns[0] : undefined;
      this.#place = place;

      const { session, closeOwn } = context.sessions.choose(choice);
      if (choice === "own") this.#closeOwn = closeOwn;
      acquisition.bindTo(session);
      const { signal } = acquisition;
      if (retains) {
        const yielded = retained.untilYielded(names[0]!);
        if (yielded !== null) await yielded;
        signal.throwIfAborted();
        lock = this.#use(retained.take(names[0]!, session));
        if (lock !== undefined) return lock;
      }
      const releases = retained.giveUp(names);
      // A request that overtook the release would find the lock taken.
      if (releases.length > 0) await orAborted(Promise.all(releases), signal);
      if (delayMs > 0) {
        const open = () => LockDelay.open(context, session, names, delayMs, signal);
        this.#delay = await retry(context.runtime, { signal, retryIf: this.#retryIf }, open);
      }
      const contender: Contender = {
        code: "LOCK_LOST",
        names,
        claim,
        value,
        session,
        suffix: isWide(claim) && !isConditional ? NOTIFYING_SUFFIX : "",
        companions: this.#delay?.companions,
        waitsOutOutages: !isConditional && this.#isPatient,
      };
      const leaseId = session.leaseId ?? (await acquisition.open(contender));
      entry = new Entry(context, contender, leaseId);
      acquisition.entry = entry;

      if (!isConditional && place?.previous) await createInTurn(context, entry, place, signal);
      else {
        place?.send(entry, context.runtime.clock.nowMs());
        if (!isConditional) await entry.create(signal);
        else if (!(await createIfFree(context, entry, signal))) return null;
      }
      place?.moveTo("queued");
      const grant = entry.grant();
      if (retains && grant !== null) lock = this.#use(retained.keep(names[0]!, grant));
      else if (retains) retained.onMiss(names[0]!);
      lock ??= this.#hold(grant ?? (await this.#wait(entry, signal)));
      return lock;
    } finally {
      if (lock === undefined) {
        entry?.discard();
        await this.#cleanUp(true);
      }
    }
  }

  /** A `try` for a shared lock may succeed although another task of this client is about to request it too. */
  get #needsTurns(): boolean {
    const { steals, claim, within } = this.#terms;
    return !steals && (this.#isTry ? claim.kind === "exclusive" : within.length === 0);
  }

  get #isPatient(): boolean {
    return !this.#isTry || this.#acquisition.hasTimeout;
  }

  readonly #retryIf = (error: unknown): boolean => this.#isPatient && isOutage(error);

  async #wait(entry: Entry, signal: AbortSignal): Promise<Grant> {
    const context = this.#context;
    if (this.#terms.steals) {
      await removeThoseAhead(context, entry, signal, this.#retryIf);
      entry.view = null;
    }
    const waiting = entry.untilGranted(signal, shortcutOf(context, entry, this.#place));
    const grant = await detectDeadlock(context, entry, waiting, this.#held);
    if (entry.contender.suffix === NOTIFYING_SUFFIX) notifyGranted(context, entry);
    entry.session.assert();
    return grant;
  }

  #hold(grant: Grant): Lock {
    // Tasks wait for a shared lock one after the other, and then hold it together.
    if (this.#terms.claim.kind !== "exclusive") this.#leaveTurns();
    return new Hold(this.#context, grant, {
      maxHoldMs: this.#terms.maxHoldMs,
      release: (isQuiet) => {
        const released = grant.entry.release();
        // Otherwise a write of this holder could still be applied after one of the next.
        if (isQuiet) this.#place?.moveTo("handed-over");
        // The next task's request is sent along with the release; the server's queue orders them.
        this.#leaveTurns();
        return released;
      },
      onOver: (isClean) => {
        if (isClean) this.#place?.moveTo("handed-over");
        return this.#cleanUp(isClean);
      },
    });
  }

  #use(retained: RetainedLock | null): Lock | undefined {
    const { retainMs, maxHoldMs } = this.#terms;
    return retained?.use(retainMs, { maxHoldMs, onOver: (isClean) => this.#cleanUp(isClean) });
  }

  #leaveTurns(): void {
    for (const turn of this.#turns) turn.leave();
  }

  #cleanUp(isClean: boolean): Promise<void> | undefined {
    for (const turn of this.#turns) turn.end();
    return this.#delay?.close(isClean).then(this.#closeOwn) ?? this.#closeOwn?.();
  }
}
