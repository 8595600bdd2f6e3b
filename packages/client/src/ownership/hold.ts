import { endedBy, onAbort } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { beginHold } from "../diagnostics.ts";
import { ConclaveError, LockLostError, type LossReason, SessionLostError } from "../errors.ts";
import type { Comparison } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { op } from "../kv/op.ts";
import { type CallOptions, limitsOf } from "../limits.ts";
import { OwnershipSignal } from "../ownership-signal.ts";
import { printed } from "../printed.ts";
import type { Session } from "../session/session.ts";
import { isDevelopment, warnOfBlindHold } from "./blind-hold.ts";
import type { LossCode, QueueEntry } from "./entry.ts";
import { entryGuards, type ReleaseResult, releaseLater, removeEntry } from "./entry.ts";
import { Fence } from "./fence.ts";
import { GuardedKv } from "./guarded-kv.ts";
import { HoldScope } from "./hold-scope.ts";
import { OwnKeyWatch } from "./own-key-watch.ts";
import { untilContended } from "./wait.ts";

/**
 * A hold is watched only once it has lasted this long, ms: most are shorter, and a watch costs them more than the lock.
 * Nothing is missed, for the watch starts at the revision of the acquisition.
 */
const WATCH_AFTER_MS = 50;

const ALREADY_LOST: ReleaseResult = "already-lost";

type Lost = { readonly kind: "lost"; readonly reason: LossReason; readonly cause?: unknown };

type HoldState =
  | { readonly kind: "held" }
  | {
      readonly kind: "released";
      /** What came of the request that deletes its keys. */
      readonly removed: Promise<ReleaseResult>;
      /** The same, once all that goes with the hold has ended. */
      readonly over: Promise<ReleaseResult>;
    }
  | Lost;

/** What goes with a hold besides its entry. */
export interface HoldTerms {
  readonly code: LossCode;
  /** Of the read or write that proved the hold. */
  readonly revision: number;
  /**
   * Called once its release is under way. `isQuiet`: nothing that is guarded by the hold can come into effect any more that is
   * not known to have.
   */
  readonly onLeaving?: (isQuiet: boolean) => void;
  /** Called once, after release or loss. */
  readonly onOver: (isClean: boolean) => Promise<void>;
  /** It is given up after so long, whatever its holder does. Null: never. */
  readonly maxHoldMs?: number | null;
}

/**
 * What is ours while the session lives and the queue entry stands: a lock, or the leadership of a term.
 *
 * @example
 * ```ts
 * await using lock = await client.locks.acquire("order/42", { timeout: "5s" });
 * lock.signal.addEventListener("abort", () => console.log("stop"), { once: true });
 * console.log(`fence ${lock.fence}, proven for ${lock.remaining()} ms`);
 * lock.assert(); // by the clock
 * await lock.verify(); // by the server
 * await client.txn().if(lock.guard).commit(); // in a transaction of one's own
 * ```
 */
export class Hold implements AsyncDisposable {
  /** The names that are held: one, but for a lock of several. */
  readonly names: readonly string[];
  /** The queue entries that stand for it, one for each name. Within the client's namespace. */
  readonly keys: readonly string[];
  /** Writes that commit only while held. */
  readonly kv: GuardedKv;
  protected readonly context: ClientContext;
  protected readonly session: Session;
  readonly #fence: Fence;
  readonly #entry: QueueEntry;
  readonly #terms: HoldTerms;
  readonly #stopped = new OwnershipSignal(() => this.session.remaining());
  readonly #over = new OwnershipSignal(() => this.session.remaining());
  /** Tells the client's shutdown that the hold is over. */
  readonly #leaveShutdown: () => void;
  /** End what watches over the hold. */
  readonly #stops: (() => void)[] = [];
  /** Tells those who observe holds of its end, if there are any. */
  readonly #observed: ((end: string) => void) | null;
  #contended: Promise<void> | null = null;
  /** While its key is deleted on purpose: what comes of it. */
  #givingUp: Promise<ReleaseResult> | null = null;
  /** Whether somebody has conditions on it, for transactions that are not ours to see. */
  #guardsAreOut = false;
  /** Whether the entry of a lost session was left to be deleted. */
  #isDiscarded = false;
  #state: HoldState = { kind: "held" };
  /** Whether its holder looked at something that tells of a loss, or hands the fence on. */
  #isMinded = false;

  /** @internal */
  constructor(context: ClientContext, entry: QueueEntry, terms: HoldTerms) {
    this.context = context;
    this.session = entry.session;
    this.names = entry.names;
    this.keys = entry.keys;
    this.#fence = new Fence(entry.createRevision);
    this.#entry = entry;
    this.#terms = terms;
    const { lifecycle } = context;
    this.#leaveShutdown = lifecycle.enter(() => this.#stopped.abort(() => lifecycle.signal.reason));
    this.kv = new GuardedKv(() => context.txn(), {
      names: this.names,
      guards: () => {
        this.#isMinded = true;
        return entryGuards(this.#entry);
      },
      assert: () => this.assert(),
      onGuardFailed: () => this.onGuardFailed(),
    });
    const { maxHoldMs = null } = terms;
    this.#after(WATCH_AFTER_MS, () => this.#watchOwnKeys());
    if (maxHoldMs !== null) this.#after(maxHoldMs, () => this.#lose("max-hold"));
    this.#stops.push(onAbort(this.session.signal, () => this.#onSessionLost()));
    context.runtime.onHold?.(this);
    const kind = this.isTerm ? "election" : "lock";
    this.#observed = beginHold(kind, this.names, entry.createRevision);
  }

  /** Grows with every holder of the name. Give it to whatever the hold protects. */
  get fence(): Fence {
    this.#isMinded = true;
    return this.#fence;
  }

  /**
   * What is held, for messages; of several names, all of them.
   * @example
   * ```ts
   * await using lock = await client.locks.acquire(["acct/b", "acct/a"]);
   * console.log(lock.name, lock.names.length); // acct/a, acct/b 2
   * ```
   */
  get name(): string {
    return this.names.join(", ");
  }

  /**
   * The queue entry that stands for it, the first of several. Within the client's namespace.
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

  /**
   * Tells the work to end. Aborts when the hold is lost, as {@link lost} does; before that when its holder is asked to end,
   * while it still holds: the client is about to be closed ({@link Client.close} with a `grace`), or the `signal` of
   * {@link Election.lead} aborted.
   */
  get signal(): AbortSignal {
    this.#isMinded = true;
    return this.ending;
  }

  /** {@link signal} for those who only pass the hold on. @internal */
  get ending(): AbortSignal {
    return this.#stopped.signal;
  }

  /**
   * Aborts when the hold is over, and not before: when it is lost, with a {@link LockLostError} that says why, before the
   * server can grant it to another; or when it is released, with a {@link ConclaveError} CLOSED. For calls that must not be
   * cut off half-way, such as a payment: a deploy aborts {@link signal} while they are still protected.
   * @example
   * ```ts
   * const pay = async (order: string, options: { signal: AbortSignal; headers: Record<string, string> }) => {
   *   console.log(`pays ${order}`, options.headers); // fetch("https://…", options)
   * };
   * await client.locks.request("order/42", async (lock) => {
   *   // The key lets the service recognise the second attempt of a holder that crashed after the first.
   *   await pay("order/42", { signal: lock.lost, headers: { "Idempotency-Key": "order/42" } });
   *   await lock.kv.put("state/order/42", "paid");
   * });
   * ```
   */
  get lost(): AbortSignal {
    this.#isMinded = true;
    return this.#over.signal;
  }

  /** Whether its entry's value is its holder's own to use, as a term's is. @internal */
  get isTerm(): boolean {
    return this.#terms.code === "LEADERSHIP_LOST";
  }

  /** Whether it was released or lost. @internal */
  get isOver(): boolean {
    this.session.remaining();
    return this.#state.kind !== "held";
  }

  /** How long it is still proven to be ours, ms; 0 if it is not. Looks at the clock, not at a flag. */
  remaining(): number {
    this.#isMinded = true;
    return this.#state.kind === "held" ? this.session.remaining() : 0;
  }

  /** @throws LockLostError if it is lost by the clock at this moment; ConclaveError CLOSED if it was released */
  assert(): void {
    this.#isMinded = true;
    this.session.remaining();
    if (this.#state.kind === "lost") throw this.#lossError("not-applied");
    if (this.#state.kind === "released") throw this.#releasedError();
  }

  /**
   * Asks the server, by a linearizable read, whether the hold is still ours.
   * @throws LockLostError if not; ConclaveError if the server cannot be asked
   */
  async verify(options: CallOptions = {}): Promise<void> {
    this.assert();
    const { results } = await this.context
      .txn()
      .then(...this.keys.map((key) => op.get(key)))
      .commitAs("read", limitsOf(options));
    const { leaseId } = this.#entry;
    const isOurs = (own: KeyValue | null) =>
      own?.createRevision === this.fence.revision && own.leaseId === leaseId;
    if (this.#state.kind === "held" && !results.every(isOurs)) this.#lose("deleted");
    this.assert();
  }

  /**
   * A condition for your own transactions: true while the hold is ours.
   * @throws TypeError for a lock of several names, which takes several conditions: {@link guards}
   */
  get guard(): Comparison {
    const [guard, ...others] = this.guards;
    if (guard === undefined || others.length > 0) {
      throw new TypeError("a lock of several names has several guards: .if(...lock.guards)");
    }
    return guard;
  }

  /**
   * Conditions for your own transactions, one for each name: true while the hold is ours. After they were asked for, the next task
   * of this client holds the lock only when the server has said that it was given up: take them from here, rather than
   * make them of `key` and `fence`, and no write of yours can come after one of the next holder.
   */
  get guards(): readonly Comparison[] {
    this.#guardsAreOut = true;
    this.#isMinded = true;
    return entryGuards(this.#entry);
  }

  /**
   * Resolves when somebody else waits for it: a hint to wind up soon, for work that can stop anywhere. Never rejects.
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
    this.#contended ??= untilContended(this.context, this.#entry, this.lost);
    return this.#contended;
  }

  /**
   * A place for resources that shall not outlive the hold: see {@link HoldScope}. Never rejects: of a hold that is over, it is over.
   * @param ending what ends it. Default: {@link signal}. With {@link lost}, what the work under way needs is there until its end
   */
  async scope(ending: AbortSignal = this.signal): Promise<HoldScope> {
    return new HoldScope(ending);
  }

  /**
   * Gives the hold up. Never throws; calling it again gives the same answer.
   * @example
   * ```ts
   * const lock = await client.locks.acquire("order/42");
   * console.log(await lock.release()); // released
   * ```
   */
  release(): Promise<ReleaseResult> {
    const state = this.#state;
    if (state.kind === "released") return state.over;
    if (state.kind === "lost") {
      this.#onWorkEnded();
      return Promise.resolve(ALREADY_LOST);
    }
    return this.#end(() => {
      const removed = removeEntry(this.context, this.#entry);
      this.#terms.onLeaving?.(!this.#guardsAreOut && this.kv.isSettled);
      return removed;
    });
  }

  /** What was done under a lost hold is over: others need not wait for the rest of its lease. A lock-delay stays. */
  #onWorkEnded(): void {
    if (!this.session.signal.aborted || this.#isDiscarded) return;
    this.#isDiscarded = true;
    releaseLater(this.context, this.#entry, this.keys);
  }

  /**
   * Gives the hold up by a transaction of the caller's, which tells whether the hold was ours until then. If it throws, the
   * hold goes on, unless its key is gone.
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
      if (this.#state.kind === "held") await this.#end(() => removed);
      return;
    }
    const wasToldOfEnd = this.#state.kind === "released" && this.#state.removed === removed;
    if (wasToldOfEnd) this.#state = { kind: "lost", reason: "deleted" };
    throw this.onGuardFailed();
  }

  /** A key that is gone while it is given up went by that, most likely, and another leads: the answer may be long in coming. */
  #onKeyLost(reason: LossReason): void {
    const removed = this.#givingUp;
    if (removed === null || reason !== "deleted") this.#lose(reason);
    else if (this.#state.kind === "held") void this.#end(() => removed);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release().then(() => {});
  }

  /**
   * Aborts `signal` when another does, to tell the work to stop, while the hold itself stays until it is released.
   * @internal
   */
  endWith(stop: AbortSignal): void {
    const tell = () => this.#stopped.abort(() => endedBy(stop, "not-applied"));
    this.#stops.push(onAbort(stop, tell));
  }

  /** Takes it away, as an administrator may. Never rejects. @internal */
  async deleteKeys(): Promise<void> {
    await Promise.allSettled(this.keys.map((key) => this.context.kv.delete(key)));
  }

  /** Why it was lost, or null. @internal */
  loss(): LockLostError | null {
    this.session.remaining();
    return this.#state.kind === "lost" ? this.#lossError("unknown") : null;
  }

  /** The release found that the key had gone before. @internal */
  lossFoundAtRelease(): LockLostError {
    return new LockLostError(this.#terms.code, "unknown", this.name, "deleted");
  }

  #after(delayMs: number, act: () => void): void {
    const timer = this.context.runtime.clock.setTimer(delayMs, act);
    this.#stops.push(() => timer.cancel());
  }

  #watchOwnKeys(): void {
    const { ttlMs } = this.session;
    if (isDevelopment()) {
      this.#after(ttlMs, () => this.#isMinded || warnOfBlindHold(this.name, ttlMs));
    }
    const terms = {
      startRevision: this.#terms.revision + 1,
      isTerm: this.isTerm,
      onLost: (reason: LossReason) => this.#onKeyLost(reason),
    };
    for (const key of this.keys) {
      const ownKey = new OwnKeyWatch(this.context, this.#entry, key, terms);
      this.#stops.push(() => ownKey.close());
    }
  }

  #onSessionLost(): void {
    const { reason } = this.session.signal;
    this.#lose(reason instanceof SessionLostError ? reason.reason : "session", reason);
  }

  /** The server refused a guarded write: it is lost, or was released. */
  protected onGuardFailed(): Error {
    if (this.#state.kind === "held") this.#lose("deleted");
    return this.#state.kind === "released" ? this.#releasedError() : this.#lossError("not-applied");
  }

  #lose(reason: LossReason, cause?: unknown): void {
    // A key that went with its lease is not why: after a pause, its event can come before anyone has looked at the clock.
    this.session.remaining();
    if (this.#state.kind === "held") void this.#end({ kind: "lost", reason, cause });
  }

  /**
   * Every hold ends here, once.
   *
   * | ended by | its keys | its signals say |
   * |---|---|---|
   * | its release | are being deleted; in the background if the server is silent | CLOSED |
   * | a transaction that gives it up | are deleted by that | CLOSED |
   * | somebody who deleted or stole a key | those of its other names are deleted in the background | lost: deleted, stolen |
   * | `maxHold` | are deleted in the background, but for a lock-delay | lost: max-hold |
   * | the loss of its session | go with the lease, or when the work under it has ended | lost: expired, revoked, … |
   *
   * @param ending why it is lost, or what deletes its keys
   * @returns what came of the keys, once all that goes with the hold has ended
   */
  #end(ending: Lost | (() => Promise<ReleaseResult>)): Promise<ReleaseResult> {
    const lost = typeof ending === "function" ? null : ending;
    for (const stop of this.#stops) stop(); // First: whoever looks at the session on the way may find it lost.
    const removed = typeof ending === "function" ? ending() : Promise.resolve(ALREADY_LOST);
    const over = this.#untilOver(removed);
    this.#state = lost ?? { kind: "released", removed, over };
    const reason = () => (lost === null ? this.#releasedError() : this.#lossError("unknown"));
    this.#stopped.abort(reason);
    this.#over.abort(reason);
    if (lost !== null) this.#removeRest(lost.reason);
    this.#observed?.(lost?.reason ?? "released");
    return over;
  }

  async #untilOver(removed: Promise<ReleaseResult>): Promise<ReleaseResult> {
    const result = await removed;
    this.#leaveShutdown();
    await this.#terms.onOver(result === "released");
    return result;
  }

  #removeRest(reason: LossReason): void {
    this.session.renewNow(); // A key that is gone may mean that its lease is.
    const isLeft = reason === "max-hold" || this.keys.length > 1;
    if (isLeft && !this.session.signal.aborted) {
      releaseLater(this.context, this.#entry, this.keys); // Companions stay: they make the lock-delay.
    }
  }

  #lossError(outcome: "unknown" | "not-applied"): LockLostError {
    const { reason, cause } = this.#state as Lost;
    return new LockLostError(this.#terms.code, outcome, this.name, reason, { cause });
  }

  #releasedError(): ConclaveError {
    return new ConclaveError(
      "CLOSED",
      "not-applied",
      `${JSON.stringify(this.name)} was released; is every call that uses it awaited?`,
    );
  }
}

printed(Hold.prototype, (hold) => ({
  name: hold.name,
  key: hold.key,
  fence: hold.fence,
  remaining: Math.round(hold.remaining()),
}));
