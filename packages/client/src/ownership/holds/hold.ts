import { assert } from "@conclave/base";
import type { Claim } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { type Comparison, compare } from "../../etcd/kv/compare.ts";
import { op } from "../../etcd/kv/op.ts";
import { isClose } from "../../etcd/session/session.ts";
import type { Holder, Section } from "../../lifecycle/section.ts";
import { type CallOptions, limitsOf } from "../../support/arguments/limits.ts";
import { checkSurplus, rejectSurplus } from "../../support/arguments/surplus.ts";
import { endedBy, onAbort } from "../../support/async/abort.ts";
import { recognizeCopies } from "../../support/errors/copies.ts";
import {
  ConclaveError,
  explanationOf,
  LockLostError,
  type LossReason,
  type Outcome,
  SessionLostError,
} from "../../support/errors/errors.ts";
import { beginHold } from "../../support/observe/diagnostics.ts";
import { printed } from "../../support/observe/printed.ts";
import { type Fence, holderFence, isKnownStale } from "../fence.ts";
import { GuardedKv } from "../guarded-writes/guarded-kv.ts";
import { deleteIfSame } from "../mutex/cleanup.ts";
import { entryGuards, type ReleaseResult } from "../mutex/entry.ts";
import type { Entry, Grant } from "../mutex/mutex.ts";
import { isDevelopment, warnOfBlindHold } from "./blind-hold.ts";
import { untilContended } from "./contention.ts";
import { HoldScope } from "./hold-scope.ts";
import { LastChecks } from "./last-check.ts";
import { WATCH_AFTER_MS, watchOwnKeys } from "./own-key-watch.ts";
import { Ownership, unseen } from "./ownership.ts";

const ALREADY_LOST: ReleaseResult = "already-lost";
const NOT_EXCLUSIVE =
  "the holders of a shared lock or a semaphore run concurrently, and would refuse each other. Use an exclusive lock";

type Lost = { readonly kind: "lost"; readonly reason: LossReason; readonly cause?: unknown };

/**
 * | ended by | its keys | reason of its signals |
 * |---|---|---|
 * | a release | are deleted; in the background if the server does not respond | CLOSED |
 * | a transaction that gives it up | are deleted by that transaction | CLOSED |
 * | a deleted or stolen key | of its other names are deleted in the background | deleted, stolen |
 * | `maxHold` | are deleted in the background, except for a lock delay | max-hold |
 * | the loss of its session | go with the lease, or when the work ends | expired, revoked, … |
 */
type HoldState =
  | { readonly kind: "held" }
  | {
      readonly kind: "released";
      /** The result of the request that deletes its keys. */
      readonly removed: Promise<ReleaseResult>;
      /** The same result, after the cleanup has finished. */
      readonly over: Promise<ReleaseResult>;
    }
  | Lost;

/** The settings of a hold besides its grant. */
export interface HoldSettings {
  /** Releases the entry. `isQuiet`: no guarded write can still be applied. Default: {@link Entry.release}. */
  readonly release?: (isQuiet: boolean) => Promise<ReleaseResult>;
  /** Called once, after release or loss. */
  readonly onOver: (isClean: boolean) => Promise<void> | undefined;
  /** Whether the caller watches its keys, and calls {@link Hold.onKeyLost}. Default false. */
  readonly isWatched?: boolean;
  /** The sections that have requested it. Default: none. */
  readonly requesters?: readonly Section[] | undefined;
  /** It is lost after this long, whatever the holder does. Null: never. */
  readonly maxHoldMs?: number | null;
  /** Whether `Locks.request` settles without waiting for the release. Default false. */
  readonly releasesInBackground?: boolean;
  /** See {@link Hold.markInternal}. A block does not keep such a lock. Default false. */
  readonly isInternal?: boolean;
}

/**
 * A lock or a leadership term. It is held while its session is alive and its queue entry exists.
 *
 * @example
 * ```ts
 * await using lock = await client.locks.acquire("order/42", { timeout: "5s" });
 * lock.signal.addEventListener("abort", () => console.log("stop"), { once: true });
 * console.log(`fence ${lock.fence}, valid for ${lock.remaining()} ms`);
 * lock.assert(); // checks the local clock
 * await lock.verify(); // checks with the server
 * await client.txn().if(lock.guard).commit(); // guards your own transaction
 * ```
 */
export class Hold extends Ownership implements AsyncDisposable {
  /** The names that are held: one, unless several were locked together. */
  readonly names: readonly string[];
  /** The keys of its queue entries, one for each name, within the client's namespace. */
  readonly keys: readonly string[];
  /** Writes that commit only while the lock or term is held. */
  readonly kv: GuardedKv;
  /** @internal */
  readonly settings: HoldSettings;
  /** @internal */
  readonly context: ClientContext;
  /** Its record for a shutdown. It ends when the keys are released. @internal */
  readonly section: Section;
  readonly #entry: Entry;
  /** The revision of its fence. */
  readonly #createRevision: number;
  readonly #grantRevision: number;
  /** Functions that stop its timers and watches. */
  readonly #stops: (() => void)[] = [];
  /** Publishes its end on the diagnostics channel; null without subscribers. */
  readonly #observed: ((end: string) => void) | null;
  /** Created on first use, because many holders never read it. */
  #fence: Fence | null = null;
  #contended: Promise<void> | null = null;
  /** The pending result of a transaction that gives it up. */
  #givingUp: Promise<ReleaseResult> | null = null;
  /** Whether its guards were handed out, for transactions that the SDK cannot track. */
  #guardsAreOut = false;
  /** Whether it was released after its loss, which may have deleted its keys. */
  #isReleasedLate = false;
  /** Whether a release or a close has found that a key was gone. */
  #wasFoundGone = false;
  /** Ends its protection against a block. Null if it has none. */
  #unprotect: (() => void) | null = null;
  #state: HoldState = { kind: "held" };

  /** @internal */
  constructor(grant: Grant, settings: HoldSettings) {
    const { entry } = grant;
    const { context } = entry;
    super(entry.session);
    this.context = context;
    this.names = entry.names;
    this.keys = entry.keys;
    this.#entry = entry;
    this.#createRevision = entry.createRevision;
    this.#grantRevision = grant.revision;
    this.settings = settings;
    const holder: Holder = {
      work: this,
      isEndless: this.isTerm,
      describe: () => this.#describe(),
      askToStop: (reason) => this.askToStop(() => reason),
    };
    this.section = context.lifecycle.openHolder(holder, settings.requesters);
    this.kv = new GuardedKv(context, {
      names: this.names,
      key: this.key,
      revision: grant.revision,
      guards: () => {
        this.isObserved = true;
        return entryGuards(this.#entry);
      },
      assert: () => this.assert(),
      onGuardFailed: () => this.onGuardFailed(),
    });
    const { maxHoldMs = null } = settings;
    const timer = context.runtime.clock.setTimer(WATCH_AFTER_MS, () => this.#watchOwnKeys(grant));
    this.#stops.push(() => timer.cancel());
    if (!this.isTerm && !settings.isInternal) this.#unprotect = this.session.protect(maxHoldMs);
    if (maxHoldMs !== null) this.#after(maxHoldMs, () => this.#lose("max-hold"), true);
    context.runtime.onHold?.(this);
    if (settings.isInternal) this.markInternal();
    const kind = this.isTerm ? "election" : "lock";
    this.#observed = beginHold(kind, this.names, entry.createRevision);
    // Last, because the session may have ended since the grant, and the observers must see that.
    this.#stops.push(onAbort(this.session.internalSignal, () => this.#onSessionLost()));
  }

  /** Increases with every holder of the name, except between uses of a retained lock. Pass it to the resource that the hold protects. */
  get fence(): Fence {
    this.isObserved = true;
    this.#fence ??= holderFence(this.#createRevision, {
      namespace: this.context.namespace,
      names: this.#entry.names,
      refusal: this.#entry.claim.kind === "exclusive" ? null : NOT_EXCLUSIVE,
    });
    return this.#fence;
  }

  /**
   * The name, for messages. Several names are joined by commas.
   *
   * @example
   * ```ts
   * await using lock = await client.locks.acquire(["acct/b", "acct/a"]);
   * console.log(lock.name, lock.names.length); // acct/a, acct/b 2
   * ```
   */
  get name(): string {
    return this.names.length === 1 ? this.names[0]! : this.names.join(", ");
  }

  /**
   * The key of its queue entry, or the first of several, within the client's namespace.
   *
   * @example
   * ```ts
   * await using lock = await client.locks.acquire("order/42");
   * const entry = await client.kv.get(lock.key);
   * console.log(entry?.createRevision === lock.fence.revision, lock.keys.length); // true 1
   * ```
   */
  get key(): string {
    return this.keys[0]!;
  }

  /** @internal */
  get claim(): Claim {
    return this.#entry.claim;
  }

  /** Whether it is a term, whose entry's value belongs to the user. @internal */
  get isTerm(): boolean {
    return this.#entry.code === "LEADERSHIP_LOST";
  }

  /** @internal */
  protected async isStored(options: CallOptions): Promise<boolean> {
    const reads = this.keys.map((key) => op.get(key));
    const { results } = await this.context.lifecycle.trackCall(
      this.context.readAll(limitsOf(options), ...reads),
    );
    const { createRevision, leaseId } = this.#entry;
    return results.every(
      (own) => own?.createRevision === createRevision && own.leaseId === leaseId,
    );
  }

  /**
   * A condition for your own transactions that is true while it is held.
   * @throws TypeError for a lock on several names, which needs several conditions: use {@link guards}
   */
  get guard(): Comparison {
    if (this.keys.length === 1) return this.guards[0]!;
    throw new TypeError("a lock with several names has several guards; use .if(...lock.guards)");
  }

  /**
   * Conditions for your own transactions, one for each name, that are true while it is held. Use these instead of building
   * conditions from `key` and `fence`: once they have been read, the next task of this client gets the lock only after the
   * server has confirmed the release, so none of your writes can follow one of the next holder.
   */
  get guards(): readonly Comparison[] {
    this.#guardsAreOut = true;
    this.isObserved = true;
    // After a release, the entry may still exist for the next holder of this client.
    if (this.#state.kind !== "released") return entryGuards(this.#entry);
    return this.keys.map((key) => compare({ key }).createRevision.lt(0));
  }

  /**
   * Resolves when another task or client is waiting: a hint to finish soon, for work that can be interrupted.
   * Never rejects.
   *
   * @example
   * ```ts
   * await client.locks.request("reindex", async (lock) => {
   *   let isWanted = false;
   *   lock.contended.then(() => (isWanted = true));
   *   for (let page = 0; page < 3 && !isWanted; page += 1) await lock.kv.put("state/reindex/page", `${page}`);
   * });
   * ```
   */
  get contended(): Promise<void> {
    this.#contended ??= untilContended(this.#entry, this.#grantRevision, this.ended);
    return this.#contended;
  }

  /**
   * Resolves when {@link signal} aborts, which a shutdown then does at its start. Never rejects.
   */
  override until(): Promise<void> {
    const refusal = rejectSurplus(arguments, 0);
    if (refusal !== null) return refusal;
    const { section } = this;
    section.isEndless = true;
    if (section.stages.hasReached("grace")) section.askToStop();
    return super.until();
  }

  /**
   * A scope for resources that must not outlive the hold: see {@link HoldScope}. Never rejects; the scope of a hold that is
   * over is already disposed.
   * @param ending ends the scope. Default: {@link signal}. With {@link lost}, resources stay available during a grace period
   */
  async scope(ending: AbortSignal = this.signal): Promise<HoldScope> {
    checkSurplus(arguments, 1);
    return new HoldScope(ending);
  }

  /**
   * Releases the lock or term. It may be called again.
   * @returns `"already-lost"` after a loss that the program has seen; `"unknown"` if the server
   * did not respond
   * @throws LockLostError if it was lost, and no error or signal has shown the program that. If
   * nobody awaits the call, that is no unhandled rejection
   *
   * @example
   * ```ts
   * const lock = await client.locks.acquire("order/42");
   * console.log(await lock.release()); // released
   * ```
   */
  release(): Promise<ReleaseResult> {
    const refusal = rejectSurplus(arguments, 0);
    if (refusal !== null) return refusal;
    const over = this.#release();
    if (this.isLossSeen) return over;
    const checked = over.then((result) => {
      const loss = this.takeUnseenLoss();
      if (loss !== null) throw loss;
      return result;
    });
    checked.catch(() => {}); // A listener cannot await it, and the loss concerns no other work.
    return checked;
  }

  #release(): Promise<ReleaseResult> {
    // After a block, no timer has found the session lost yet.
    if (this.#state.kind === "held") this.session.checkDeadline();
    const state = this.#state;
    if (state.kind === "released") return state.over;
    if (state.kind === "lost") {
      // The work has ended, so others need not wait for the lease to expire. A lock delay still applies.
      this.#isReleasedLate = true;
      this.context.sessions.losses.delete(this);
      if (this.session.internalSignal.aborted) this.#entry.discard(this.keys);
      return Promise.resolve(ALREADY_LOST);
    }
    const isQuiet = !this.#guardsAreOut && this.kv.writes.haveEnded;
    return this.#endByRelease(() => this.settings.release?.(isQuiet) ?? this.#entry.release());
  }

  /** Its loss, unless the program has seen it. From then on, it has. @internal */
  takeUnseenLoss(): ConclaveError | null {
    if (this.isLossSeen || !(this.#wasFoundGone || this.#isLossNews())) return null;
    this.isLossSeen = true;
    if (isKnownStale(this.fence)) return null;
    return this.#wasFoundGone ? this.lossFoundAtRelease() : this.endError("unknown");
  }

  /** Whether it has ended by a loss that no signal has shown. A `close` is no such loss. */
  #isLossNews(): boolean {
    const state = this.#state;
    if (state.kind !== "lost" || isClose(state.reason) || this.wasAbortSeen) return false;
    return !(state.cause instanceof SessionLostError && this.session.isLossSeen);
  }

  /**
   * Protects it against a block only for `limitMs`, until the result is called.
   * Requires: it has no `maxHold`.
   * @internal
   */
  limitBlocks(limitMs: number): () => void {
    this.#protectFor(limitMs);
    return () => this.#protectFor(null);
  }

  #protectFor(limitMs: number | null): void {
    const unprotect = this.#unprotect;
    if (unprotect === null) return;
    this.#unprotect = this.session.protect(limitMs);
    unprotect();
  }

  /** The SDK holds it for its own coordination, so the program is not told of a loss. @internal */
  markInternal(): void {
    this.section.isInternal = true;
    this.isLossSeen = true;
  }

  /**
   * Releases the hold through the caller's transaction, which reports whether it was still held. If that throws, the hold
   * continues unless its key is gone.
   */
  protected async giveUpBy(remove: () => Promise<boolean>): Promise<void> {
    this.assert();
    const removing = remove();
    const removed = removing.then<ReleaseResult, ReleaseResult>(
      (wasOurs) => (wasOurs ? "released" : "already-lost"),
      () => "unknown",
    );
    this.#givingUp = removed;
    const wasOurs = await removing.finally(() => {
      this.#givingUp = null;
    });
    if (wasOurs) {
      if (this.#state.kind === "held") await this.#endByRelease(() => removed);
      return;
    }
    const endedByThisCall = this.#state.kind === "released" && this.#state.removed === removed;
    // `onKeyLost` took the deletion for this transaction's, but it was someone else's.
    if (endedByThisCall) this.#setState({ kind: "lost", reason: "deleted" });
    throw this.onGuardFailed();
  }

  /**
   * A key that disappears during {@link giveUpBy} was most likely deleted by it. The successor may lead before the response
   * arrives.
   * @internal
   */
  onKeyLost(reason: LossReason): void {
    const removed = this.#givingUp;
    if (removed === null || reason !== "deleted") this.#lose(reason);
    else if (this.#state.kind === "held") void this.#endByRelease(() => removed);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release().then(() => {});
  }

  /**
   * For `using` without `await`, which only TypeScript refuses before the lock is acquired. It
   * releases in the background.
   * @throws LockLostError as {@link release} does, if the loss is known already
   * @internal
   */
  [Symbol.dispose](): void {
    void this.#release();
    const loss = this.takeUnseenLoss();
    if (loss !== null) throw loss;
  }

  /** Aborts {@link signal} when `stop` aborts. The hold itself continues until it is released. @internal */
  endWith(stop: AbortSignal): void {
    const abort = () => this.askToStop(() => endedBy(stop, "not-applied"));
    this.#stops.push(onAbort(stop, abort));
  }

  /** Deletes its keys, as an administrator might. Never rejects. @internal */
  async deleteKeys(): Promise<void> {
    const identity = { createRevision: this.fence.revision };
    await Promise.allSettled(this.keys.map((key) => deleteIfSame(this.context, key, identity, {})));
  }

  /** Why it was lost, or null. @internal */
  loss(outcome: Outcome = "unknown"): ConclaveError | null {
    return this.isOver && this.#state.kind === "lost" ? this.endError(outcome) : null;
  }

  /** The error for a release that found the key already gone. @internal */
  lossFoundAtRelease(): LockLostError {
    return new LockLostError(this.#entry.code, "unknown", this.name, "deleted");
  }

  /** Names it in a warning. */
  #describe(): string {
    const name = JSON.stringify(this.name);
    if (this.isTerm) return `the leadership ${name}`;
    const { label } = JSON.parse(String(this.#entry.value)) as { readonly label?: string };
    return label === undefined ? `the lock ${name}` : `the lock ${name} (${label})`;
  }

  #after(delayMs: number, act: () => void, isSkippable = false): void {
    const timer = this.context.upkeep.runtime.clock.setTimer(delayMs, act, isSkippable);
    this.#stops.push(() => timer.cancel());
  }

  #watchOwnKeys(grant: Grant): void {
    const { ttlMs } = this.session;
    if (isDevelopment()) {
      this.#after(ttlMs, () => this.isObserved || warnOfBlindHold(this.name, ttlMs));
    }
    if (this.settings.isWatched) return;
    this.#stops.push(watchOwnKeys(grant, (why) => this.onKeyLost(why)));
  }

  #onSessionLost(): void {
    const cause: unknown = this.session.internalSignal.reason;
    const reason = cause instanceof SessionLostError ? cause.reason : "session";
    if (!isClose(reason) && !this.section.isInternal) this.session.reportLost(this.#describe());
    this.#lose(reason, cause);
    if (!isClose(reason) || this.isLossSeen || this.#givingUp !== null) return;
    this.context.singleton(LastChecks).add(this.#entry, () => {
      if (this.#isReleasedLate) return;
      this.#wasFoundGone = true;
      this.context.sessions.losses.add(this, this.session);
    });
  }

  /** The server refused a guarded write, so the hold is lost or released. */
  protected onGuardFailed(): Error {
    this.isLossSeen = true;
    this.#lose("deleted");
    return this.endError("not-applied");
  }

  #lose(reason: LossReason, cause?: unknown): void {
    // The session comes first: after a pause, the deletion of an expired lease's key can arrive before the clock is checked.
    this.session.checkDeadline();
    if (this.#state.kind === "held") this.#endByLoss({ kind: "lost", reason, cause });
  }

  /** @returns the result of `remove`, which deletes its keys, after the cleanup has finished */
  #endByRelease(remove: () => Promise<ReleaseResult>): Promise<ReleaseResult> {
    this.#stopWatching();
    const removed = remove();
    const over = this.#cleanUpAfter(removed, this.#givingUp === null);
    this.#setState({ kind: "released", removed, over });
    this.markEnded();
    this.#observed?.("released");
    return over;
  }

  #endByLoss(lost: Lost): void {
    this.#stopWatching();
    void this.#cleanUpAfter(Promise.resolve(ALREADY_LOST));
    this.#setState(lost);
    this.markEnded();
    this.session.renewNow(); // A missing key may mean that the lease is gone.
    // Keys on a session that is still renewed would block the name. The delay keys stay until
    // their own lease expires.
    const mayHaveKeys = lost.reason === "max-hold" || this.keys.length > 1;
    if (mayHaveKeys && !this.session.internalSignal.aborted) this.#entry.discard(this.keys);
    this.#observed?.(lost.reason);
    if (!this.isLossSeen && this.#isLossNews())
      this.context.sessions.losses.add(this, this.session);
  }

  /** Call it first: any later check of the session may find it lost, and end the hold again. */
  #stopWatching(): void {
    assert(this.#state.kind === "held", "a hold ends once");
    for (const stop of this.#stops) stop();
    this.#unprotect?.();
    this.#unprotect = null;
    const { section } = this;
    if (section.wasAsked && this.wasToldToStop) {
      for (const requester of section.requesters) requester.isRefused = true;
    }
    this.context.lifecycle.onHoldOver(section);
  }

  /** @param isRelease false after a loss or during a transfer, which report in other ways */
  #cleanUpAfter(removed: Promise<ReleaseResult>, isRelease = false): Promise<ReleaseResult> {
    return removed.then((result) => {
      this.section.end();
      this.#wasFoundGone ||= isRelease && result === "already-lost";
      return this.settings.onOver(result === "released")?.then(() => result) ?? result;
    });
  }

  #setState(state: Exclude<HoldState, { kind: "held" }>): void {
    assert(this.#state.kind !== "lost", "a loss is final");
    this.#state = state;
  }

  /** The stack trace of an ordinary release is of no use, and expensive to capture. @internal */
  protected override reasonOfEnd(): ConclaveError {
    const { stackTraceLimit } = Error;
    if (this.#state.kind === "released") Reflect.set(Error, "stackTraceLimit", 0);
    const reason = super.reasonOfEnd();
    Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
    return reason;
  }

  /** @internal */
  protected endError(outcome: Outcome): ConclaveError {
    const state = this.#state;
    if (state.kind === "lost") {
      const { reason, cause } = state;
      const options = { cause, explanation: explanationOf(reason, this.context.transport.wording) };
      return new LockLostError(this.#entry.code, outcome, this.name, reason, options);
    }
    const message = `${JSON.stringify(this.name)} was released; is every call that uses it awaited?`;
    return new ConclaveError("CLOSED", "not-applied", message);
  }
}

printed(Hold.prototype, (hold) => ({
  name: hold.name,
  key: hold.key,
  fence: hold.fence,
  remaining: Math.round(unseen(hold, () => hold.remaining())),
}));

recognizeCopies({ Hold }); // For `within`.
