import { assert } from "@conclave/base";
import type { ClientContext } from "../../etcd/context.ts";
import type { Session } from "../../etcd/session/session.ts";
import { waitAtMost } from "../../lifecycle/lifecycle.ts";
import type { Acquisition } from "../../ownership/acquisition/acquisition.ts";
import { createIfFree } from "../../ownership/acquisition/try-lock.ts";
import { Hold } from "../../ownership/holds/hold.ts";
import { errorToThrow } from "../../ownership/mutex/creation.ts";
import { type EntryOptions, NOTIFYING_SUFFIX } from "../../ownership/mutex/entry.ts";
import { Entry, type Grant } from "../../ownership/mutex/mutex.ts";
import { isWide } from "../../ownership/mutex/order.ts";
import { LOCAL_SLOTS, LocalQueues } from "../../ownership/waiting/local-queue.ts";
import { notifyGranted } from "../../ownership/waiting/permits-wait.ts";
import { shortcutOf } from "../../ownership/waiting/shortcuts.ts";
import { orAborted } from "../../support/async/abort.ts";
import { isOutage, retry } from "../../support/runtime/retry.ts";
import { AttemptTickets } from "./attempt-tickets.ts";
import { Deadlocks } from "./deadlock.ts";
import { type LockDelay, openLockDelay } from "./lock-delay.ts";
import type { Lock, ResolvedLockOptions } from "./options.ts";
import { type RetainedLock, RetainedLocks } from "./retain.ts";
import { stealSome } from "./steal.ts";
import { enclosingHolds } from "./task-holds.ts";

/** The fraction of its timeout for which a request waits for the registrations to move. */
const MOVE_TIMEOUT_PART = 1 / 10;

/**
 * The steps of one attempt, in the order in which `attempt.ts` takes them, and the resources that
 * they open. The resulting lock closes those when it is over; otherwise {@link abandon} does.
 */
export class AttemptSteps {
  /** Whether the entry is created only if it need not wait. A thief makes room for its entry. */
  readonly isConditional: boolean;
  readonly #context: ClientContext;
  readonly #acquisition: Acquisition;
  readonly #options: ResolvedLockOptions;
  readonly #isTry: boolean;
  readonly #tickets: AttemptTickets;
  #entry: Entry | null = null;
  #delay: LockDelay | null = null;
  #closeOwnSession: (() => Promise<void>) | null = null;

  constructor(acquisition: Acquisition, options: ResolvedLockOptions, method: "acquire" | "try") {
    this.#context = acquisition.context;
    this.#acquisition = acquisition;
    this.#options = options;
    this.#isTry = method === "try";
    this.#tickets = new AttemptTickets(acquisition, options.names);
    this.isConditional = this.#isTry && !options.steals;
  }

  /** The first name. A lock with `retain` has no other. */
  get name(): string {
    return this.#options.names[0]!;
  }

  get signal(): AbortSignal {
    return this.#acquisition.signal;
  }

  /** Whether a `try` can fail without a request, because another task of this client is ahead. */
  get isTakenLocally(): boolean {
    if (!this.#isTry || !this.#needsTickets) return false;
    const queues = this.#context.singleton(LocalQueues);
    return this.#options.names.some((name) => queues.isInUse(name));
  }

  /** Registers the attempt for the deadlock warning, until the result is disposed of. */
  suspectDeadlock(): Disposable | null {
    if (this.#isTry) return null;
    const { names, within } = this.#options;
    return this.#context.singleton(Deadlocks).suspect(names, [...within, ...enclosingHolds()]);
  }

  /**
   * Queues behind the other tasks of this client.
   * @returns null if there is no need to wait
   */
  joinLocalQueues(slots: number = this.#options.handsOver ? 1 : LOCAL_SLOTS): Promise<void> | null {
    return this.#needsTickets ? this.#tickets.join(slots) : null;
  }

  get #needsTickets(): boolean {
    const { steals, claim, within } = this.#options;
    // A thief does not wait for anybody.
    if (steals) return false;
    // A `try` for a shared lock may succeed although another task is about to request it too.
    if (this.#isTry) return claim.kind === "exclusive";
    // A task that holds other locks waits at the server, where deadlocks can be detected.
    return within.length === 0;
  }

  /** From here on, {@link signal} also aborts when the session ends. */
  chooseSession(): Session {
    const choice = this.#options.session;
    const { session, closeOwn } = this.#context.sessions.choose(choice);
    if (choice === "own") this.#closeOwnSession = closeOwn;
    this.#acquisition.bindTo(session);
    return session;
  }

  /** Makes the entry, which does not exist at the server yet. */
  prepareEntry(session: Session): Entry | Promise<Entry> {
    this.#acquisition.allowOvertime(session);
    // A request that overtook the release of a retained lock would find the lock taken.
    const releases = this.#context.singleton(RetainedLocks).giveUp(this.#options.names);
    const { sessions } = this.#context;
    const moving = this.#options.isInternal ? null : sessions.beforeProtecting(session);
    const earlier = moving === null ? releases : [...releases, this.#briefly(moving)];
    const leaseId = earlier.length === 0 && this.#options.delayMs === 0 ? session.leaseId : null;
    if (leaseId === null) return this.#prepareEntryLater(session, earlier);
    return this.#newEntry(session, leaseId);
  }

  /** A request must not time out for the sake of the registrations. */
  #briefly(moving: Promise<void>): Promise<unknown> {
    const limitMs = this.#acquisition.remainingMs * MOVE_TIMEOUT_PART;
    return waitAtMost(this.#context.runtime.clock, limitMs, moving);
  }

  async #prepareEntryLater(session: Session, earlier: readonly Promise<unknown>[]): Promise<Entry> {
    const { signal } = this;
    if (earlier.length > 0) await orAborted(Promise.all(earlier), signal);
    if (this.#options.delayMs > 0) {
      const open = () => openLockDelay(this.#context, session, this.#options, signal);
      this.#delay = await this.#retryInOutage(open);
    }
    const leaseId =
      session.leaseId ?? (await this.#acquisition.open(session, this.#entryWaitsOutOutages));
    return this.#newEntry(session, leaseId);
  }

  #newEntry(session: Session, leaseId: bigint): Entry {
    assert(this.#entry === null, "an attempt has one entry");
    const { names, claim, value } = this.#options;
    const options: EntryOptions = {
      code: "LOCK_LOST",
      names,
      claim,
      value,
      session,
      suffix: this.#notifiesWaiters ? NOTIFYING_SUFFIX : "",
      delayKeys: this.#delay?.delayKeys,
      waitsOutOutages: this.#entryWaitsOutOutages,
    };
    this.#entry = new Entry(this.#context, options, leaseId);
    this.#acquisition.entry = this.#entry;
    return this.#entry;
  }

  /** Whether later waiters for permits may rely on this entry: see `permits-wait.ts`. */
  get #notifiesWaiters(): boolean {
    return isWide(this.#options.claim) && !this.isConditional;
  }

  /** A `try` without a timeout reports an outage at once. */
  get #waitsOutOutages(): boolean {
    return !this.#isTry || this.#acquisition.hasTimeout;
  }

  get #entryWaitsOutOutages(): boolean {
    return !this.isConditional && this.#waitsOutOutages;
  }

  #retryInOutage<Result>(request: () => Promise<Result>): Promise<Result> {
    const retryIf = (error: unknown): boolean => this.#waitsOutOutages && isOutage(error);
    return retry(this.#context.runtime, { signal: this.signal, retryIf }, request);
  }

  /** {@link createIfFree} or {@link createInOrder}. Resolves with false if the lock is taken. */
  create(entry: Entry): Promise<unknown> {
    return this.isConditional ? this.createIfFree(entry) : this.createInOrder(entry);
  }

  /** Appends the entry to its queues, behind those of the earlier tasks of this client. */
  createInOrder(entry: Entry): Promise<unknown> {
    return this.#tickets.createInOrder(entry);
  }

  /** @returns false if the lock is taken */
  createIfFree(entry: Entry): Promise<boolean> {
    this.#tickets.onSending(entry);
    return createIfFree(entry, this.signal);
  }

  /** Records that the entry exists. @returns null unless the creation has proved its grant */
  grantAtCreation(entry: Entry): Grant | null {
    if (this.#mayWaitInOvertime) this.#acquisition.shortenOvertime();
    else this.#acquisition.endOvertime();
    this.#tickets.forHandover?.setState("queued");
    return entry.grant(entry.view);
  }

  /** Whether last attempts alone would serve this client's backlog slowly: see `overtime.ts`. */
  get #mayWaitInOvertime(): boolean {
    const { claim, names } = this.#options;
    if (this.#delay === null && claim.kind !== "permits") return false;
    return names.some((name) => this.#context.singleton(LocalQueues).hasWaiters(name));
  }

  /** @throws DeadlockError; the errors of {@link Entry.untilGranted} */
  async waitForGrant(entry: Entry): Promise<Grant> {
    const { steals, within } = this.#options;
    this.#acquisition.onWaitingForOthers();
    if (steals) await this.#removeEarlierEntries(entry);
    // The view from a thief's creation still shows its victims.
    const first = steals ? null : entry.view;
    const shortcut = shortcutOf(entry, this.#tickets.forHandover);
    // The next task of this client has little time left too, so it does not wait for the response.
    const lastAttempt = this.#acquisition.lastAttemptOf(entry, () => this.#tickets.leave());
    const waiting = entry.untilGranted(this.signal, { shortcut, first, lastAttempt });
    const held = within.length > 0 ? within : this.#tickets.awaitedHolds;
    const grant = await this.#context.singleton(Deadlocks).detect(entry, waiting, held);
    if (this.#notifiesWaiters) notifyGranted(entry);
    // The session may have ended during the awaits since the grant.
    entry.session.assertNotLost();
    return grant;
  }

  async #removeEarlierEntries(entry: Entry): Promise<void> {
    const { signal } = this;
    const onTaken = (): void => {
      this.#acquisition.hasStolen = true;
    };
    try {
      for (const name of entry.names) {
        let mayHaveMore = true;
        while (mayHaveMore) {
          mayHaveMore = await this.#retryInOutage(() => stealSome(entry, name, signal, onTaken));
        }
      }
    } catch (error) {
      throw errorToThrow(signal, error);
    }
  }

  /** Makes the lock for a grant that is not retained. */
  hold(grant: Grant): Lock {
    const { claim, maxHoldMs, releasesInBackground, retainMs, isInternal } = this.#options;
    const tickets = this.#tickets;
    // Tasks wait for a shared lock one after the other, and then hold it together.
    if (claim.kind !== "exclusive") tickets.leave();
    return new Hold(grant, {
      requesters: this.#acquisition.requesters,
      maxHoldMs,
      isInternal,
      // A caller with `retain` has accepted that the lock outlasts its request.
      releasesInBackground: releasesInBackground || retainMs > 0,
      release: (isQuiet) => {
        const released = grant.entry.release();
        // Otherwise a write of this holder could still be applied after one of the next.
        if (isQuiet) tickets.forHandover?.setState("handed-over");
        // The next task's request is sent along with the release, and may overtake it. With
        // `retain`, that would count as contention.
        if (retainMs === 0) tickets.leave();
        return released;
      },
      onOver: (isClean) => {
        if (isClean) tickets.forHandover?.setState("handed-over");
        return this.#close(isClean);
      },
    });
  }

  /** Makes the lock for one use of a retained entry. */
  use(retained: RetainedLock): Lock {
    return retained.use(this.#options, this.#acquisition.requesters, (isClean) =>
      this.#close(isClean),
    );
  }

  /** Ends an attempt that has no lock. Never rejects. */
  abandon(): Promise<null> | null {
    this.#acquisition.endOvertime();
    this.#entry?.discard();
    const closing = this.#close(true);
    return (closing && this.#acquisition.untilRevoked(closing))?.then(() => null) ?? null;
  }

  #close(isClean: boolean): Promise<void> | undefined {
    this.#tickets.end();
    return this.#delay?.close(isClean).then(this.#closeOwnSession) ?? this.#closeOwnSession?.();
  }
}
