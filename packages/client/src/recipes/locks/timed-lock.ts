import { timedEntryLease } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { allOf, type Comparison, compare } from "../../etcd/kv/compare.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { op } from "../../etcd/kv/op.ts";
import type { CallLimits } from "../../etcd/transport/transport.ts";
import { type TimedLockId, timedTokenOf } from "../../ownership/acquisition/token.ts";
import { type Fence, holderFence, isKnownStale } from "../../ownership/fence.ts";
import { GuardedKv } from "../../ownership/guarded-writes/guarded-kv.ts";
import { STOLEN } from "../../ownership/mutex/entry.ts";
import { mustCount } from "../../support/arguments/arguments.ts";
import {
  type CallOptions,
  type Duration,
  leaseTtlMs,
  limitsOf,
} from "../../support/arguments/limits.ts";
import { checkSurplus, rejectSurplus } from "../../support/arguments/surplus.ts";
import { inDoubt } from "../../support/async/abort.ts";
import { ConclaveError, LockLostError, type Outcome } from "../../support/errors/errors.ts";
import type { TimedLockChange } from "../../support/runtime/runtime.ts";
import {
  awaitCleanup,
  deleteKeys,
  extendKeys,
  retryOnNewLease,
  revokeEventually,
  type Written,
} from "./timed-keys.ts";
import { findOwned } from "./timed-owner.ts";

/**
 * How often a lock is acquired or extended although each response arrives after its time has run
 * out. After that, the time is evidently too short for this connection.
 */
export const LATE_RESPONSES_MAX = 3;

/**
 * An exclusive lock that lasts for a given time, even if its process exits. Any process that has
 * its {@link token} can continue with it. It has no signal, because nothing renews or watches it:
 * check {@link remaining}, and pass {@link fence} to the protected resource.
 *
 * @example
 * ```ts
 * const { token } = await client.locks.acquireFor("seat/12A", "5m", {
 *   timeout: "10s",
 *   label: "ada",
 * });
 *
 * // In another request or process:
 * const lock = await client.locks.resume("seat/12A", token);
 * if (lock !== null) {
 *   if (lock.remaining() < 60_000) await lock.extend("5m");
 *   await lock.kv.put("state/seat/12A", "sold"); // commits only while the lock is held
 *   await client.txn().if(lock.guard).commit(); // guards your own transaction
 *   await lock.verify();
 *   console.log(lock.name, lock.names, `${lock.fence}`);
 *   console.log(await lock.release()); // released
 * }
 * ```
 */
export class TimedLock {
  /** The name of the lock. Several names are joined by commas. */
  readonly name: string;
  /**
   * Increases with every holder of the name. An extension does not change it. After
   * {@link Locks.fromToken}, reading it throws a TypeError until the server has confirmed it.
   */
  readonly fence: Fence;
  /** {@link fence}, without the check of {@link unconfirmed}. */
  readonly #fence: Fence;
  readonly #context: ClientContext;
  readonly #names: readonly string[];
  readonly #id: TimedLockId;
  /** It cannot expire before this time, on the client's clock, unless it is extended elsewhere. */
  #validUntilMs = Number.NEGATIVE_INFINITY;
  /** The revision at which the entry was on the lease that `#validUntilMs` refers to. */
  #revision = 0;
  /** Whether the server has shown that the entry existed, so that the fence is genuine. */
  #isConfirmed = false;
  /** Whether the program has released it or learned of its end, since it was last extended. */
  #isEndSeen = false;
  /** Whether this object has acquired or extended it. */
  #hasWritten = false;
  /** Whether this object has released it, or is about to. That also ends a concurrent extension. */
  #isReleased = false;
  #kv: GuardedKv | null = null;

  /** @internal */
  private constructor(context: ClientContext, names: readonly string[], id: TimedLockId) {
    this.name = names.join(", ");
    this.#names = names;
    const scope = { namespace: context.namespace, names, refusal: null };
    this.fence = holderFence(id.createRevision, scope);
    this.#fence = this.fence;
    this.#context = context;
    this.#id = id;
  }

  /** The lock of an entry that has just been granted. @internal */
  static acquired(
    context: ClientContext,
    names: readonly string[],
    id: TimedLockId,
    written: Written,
  ): TimedLock {
    const lock = new TimedLock(context, names, id);
    lock.#onWritten(written);
    return lock;
  }

  /** The lock that a token refers to, or null if it has ended. @internal */
  static async resumed(
    context: ClientContext,
    names: readonly string[],
    id: TimedLockId,
    options: CallOptions,
  ): Promise<TimedLock | null> {
    const lock = new TimedLock(context, names, id);
    using limit = lock.#limit("resuming", options);
    await lock.#readTime({ ...limitsOf(options), signal: limit.signal });
    return lock.remaining() > 0 ? lock : null;
  }

  /**
   * The lock that `owner` holds on these names, or null. It may be in its last second.
   * @internal
   */
  static async ownedBy(
    context: ClientContext,
    names: readonly string[],
    owner: string,
    options: CallOptions,
  ): Promise<TimedLock | null> {
    using limit = context.beginCall(
      `resuming ${JSON.stringify(names.join(", "))}`,
      limitsOf(options),
    );
    const limits = { ...limitsOf(options), signal: limit.signal };
    const id = await findOwned(context, names, owner, limits);
    if (id === null) return null;
    const lock = new TimedLock(context, names, id);
    await lock.#readTime(limits);
    return lock.#isConfirmed ? lock : null;
  }

  /** The lock that a token claims to refer to. Reading its fence too early throws. @internal */
  static unconfirmed(context: ClientContext, names: readonly string[], id: TimedLockId): TimedLock {
    const lock = new TimedLock(context, names, id);
    const { fence } = lock;
    const get = (): Fence => {
      if (!lock.#isConfirmed) throw unconfirmedError(lock.name);
      return fence;
    };
    // Copying or logging the object must not throw.
    return Object.defineProperty(lock, "fence", { get, enumerable: false });
  }

  #confirm(): void {
    if (!this.#isConfirmed)
      Object.defineProperty(this, "fence", { value: this.#fence, enumerable: true });
    this.#isConfirmed = true;
  }

  /** The names that are held, sorted: one, unless several were locked together. */
  get names(): readonly string[] {
    return this.#names;
  }

  /**
   * Identifies this acquisition for {@link Locks.resume}. It is safe in URLs, and never refers to a
   * later holder. It is not a credential: any client that can read the lock's key can derive it.
   */
  get token(): string {
    return timedTokenOf(this.#names, this.#id);
  }

  /**
   * Writes that commit only while the lock is held. Those of this object take effect in order;
   * those of another process that has the token are not part of that order.
   */
  get kv(): GuardedKv {
    this.#kv ??= new GuardedKv(this.#context, {
      names: this.#names,
      key: this.#id.keys[0]!,
      revision: this.#id.createRevision,
      guards: () => [this.guard],
      // Another process may have extended the lock, so only the server knows that it has ended.
      assert: () => {},
      onGuardFailed: () => this.#onLost(),
    });
    return this.#kv;
  }

  /**
   * Returns the number of milliseconds for which the lock is known to be valid, or 0. It makes no
   * request, so it does not know of an extension, a release or a theft by another process. After
   * {@link Locks.fromToken}, it is 0 until the lock is extended.
   */
  remaining(): number {
    const remainingMs = this.#remainingMs();
    // After `fromToken`, 0 only means that the time is not known.
    if (remainingMs === 0 && this.#revision > 0) this.#isEndSeen = true;
    return remainingMs;
  }

  #remainingMs(): number {
    if (this.#isReleased) return 0;
    return Math.max(0, this.#validUntilMs - this.#context.runtime.clock.nowMs());
  }

  /** A condition for your own transactions that is true while the lock is held. */
  get guard(): Comparison {
    const key = this.#id.keys[0]!;
    const { createRevision, version, leaseId, value } = compare({ key });
    // An entry that waited is written again at its grant. A restored backup may show it before that, on any lease.
    const isGranted = version.gt(timedEntryLease(key) === 0n ? 0 : 1);
    // A stolen entry is on the thief's session, whose lease must not be revoked.
    return allOf(
      createRevision.eq(this.#id.createRevision),
      isGranted,
      leaseId.ne(0n),
      value.ne(STOLEN),
      // All keys are granted together, and a thief holds a name only after it has deleted the key.
      ...this.#id.keys
        .slice(1)
        .map((other) => compare({ key: other }).createRevision.eq(this.#id.createRevision)),
    );
  }

  /**
   * Makes the lock expire `ttl` after this call began, which may be sooner than before. It needs a new lease, so it fails while the
   * store is full or the user is at its lease limit.
   * @throws LockLostError if it has ended; ConclaveError, with outcome `"unknown"` if it may have been extended
   */
  async extend(ttl: Duration, options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 2);
    const ttlMs = lockTtlMs(ttl);
    using limit = this.#limit("extending", options);
    const limits = { ...limitsOf(options), signal: limit.signal, hasPriority: true };
    let doubt: string | null = null;
    const onUncertainRetry = (): void => {
      doubt ??= "it may have been extended, but the response was lost";
    };
    for (let count = 0; count < LATE_RESPONSES_MAX; count += 1) {
      await this.#reattach(ttlMs, limits, onUncertainRetry).catch((error: unknown) => {
        throw doubt === null ? error : inDoubt(error, doubt);
      });
      if (this.#validUntilMs > this.#context.runtime.clock.nowMs()) return;
      doubt = "it was extended, but the response was late";
    }
    this.#isEndSeen = true;
    throw lateError(this.name, "unknown");
  }

  async #reattach(ttlMs: number, limits: CallLimits, onUncertainRetry: () => void): Promise<void> {
    const context = this.#context;
    // An extension that fails may still be applied, and may shorten the time.
    this.#validUntilMs = Math.min(this.#validUntilMs, context.runtime.clock.nowMs() + ttlMs);
    this.#report("extending", ttlMs);
    const find = () => this.#find(limits);
    const extend = () => extendKeys(context, find, ttlMs, limits, onUncertainRetry);
    const extended = await retryOnNewLease(context, limits, extend);
    if (extended === null) throw this.#onLost();
    this.#onWritten(extended);
    await awaitCleanup(context, revokeEventually(context, extended.previousLeaseId));
  }

  /**
   * Checks the lock with a linearizable read.
   * @throws LockLostError if it has ended; ConclaveError if the server cannot be reached
   */
  async verify(options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 1);
    using _call = this.#context.lifecycle.openCall();
    if ((await this.#find(limitsOf(options))).length === 0) throw this.#onLost();
  }

  /**
   * Releases the lock, unless it has ended.
   * @throws LockLostError if it has ended unnoticed, and this object has acquired or extended it,
   * or has outlasted the time that `resume` found; ConclaveError if the server cannot be reached.
   * Call it again, or let the lock expire
   */
  release(options: CallOptions = {}): Promise<"released" | "already-lost"> {
    const released = rejectSurplus(arguments, 1) ?? this.#release(options);
    // A listener cannot await it, and the lock ends by itself. A wrong argument is not hidden.
    const result: typeof released = released.catch((error: unknown) => {
      if (error instanceof ConclaveError) result.catch(() => {});
      throw error;
    });
    return result;
  }

  async #release(options: CallOptions): Promise<"released" | "already-lost"> {
    using limit = this.#limit("releasing", options);
    const limits = { ...limitsOf(options), signal: limit.signal, hasPriority: true };
    const pairs = await this.#find(limits);
    // Several processes may release a lock by its token, and only one of them finds it.
    const hasOverrun = this.#revision > 0 && this.#remainingMs() === 0;
    const isUnseen = !this.#isEndSeen && (this.#hasWritten || hasOverrun);
    this.#end(pairs.length === 0 ? "lost" : "released");
    if (pairs.length === 0) {
      if (this.#names.length > 1) await this.#releaseRest(limits);
      if (isUnseen && !isKnownStale(this.#fence)) throw this.#lossError("unknown");
      return "already-lost";
    }
    this.#isReleased = true;
    await this.#delete(pairs, limits).catch((error: unknown) => {
      this.#isReleased = false; // The program may keep the lock, and extend it.
      throw error;
    });
    return "released";
  }

  /** After the loss of one name, the others would stay taken for the rest of the time. */
  async #releaseRest(limits: CallLimits): Promise<void> {
    const { keys, createRevision } = this.#id;
    const { results } = await this.#context.readAll(limits, ...keys.map((key) => op.get(key)));
    for (const [at, name] of this.#names.entries()) {
      if (results[at] === null) continue;
      const part = new TimedLock(this.#context, [name], { keys: [keys[at]!], createRevision });
      const pairs = await part.#find(limits);
      if (pairs.length > 0) await this.#delete(pairs, limits);
    }
  }

  async #delete(pairs: readonly KeyValue[], limits: CallLimits): Promise<void> {
    await deleteKeys(this.#context, pairs, limits);
    await awaitCleanup(this.#context, revokeEventually(this.#context, pairs[0]!.leaseId));
  }

  /** Applies the caller's timeout to all steps together. */
  #limit(verb: string, options: CallOptions) {
    return this.#context.beginCall(`${verb} ${JSON.stringify(this.name)}`, limitsOf(options));
  }

  /** Its keys, if it is held. */
  async #find(limits: CallLimits): Promise<readonly KeyValue[]> {
    const txn = this.#context.txn().if(this.guard);
    const reads = this.#id.keys.map((key) => op.getAll({ key }));
    const read = await txn.then(...reads).commitAs("read", limits);
    if (!read.succeeded) return [];
    this.#confirm();
    return read.results.flatMap(({ items }) => items);
  }

  /** Asks the server how much time is left. It reports whole seconds, rounded down. */
  async #readTime({ signal, timeoutMs }: CallLimits): Promise<void> {
    const { leases, runtime } = this.#context;
    const options = { ...(signal && { signal }), ...(timeoutMs && { timeout: timeoutMs }) };
    let endedLeaseId = 0n;
    for (;;) {
      const [entry] = await this.#find({ signal, timeoutMs });
      if (entry === undefined || entry.leaseId === endedLeaseId) return;
      const sentAtMs = runtime.clock.nowMs();
      const lease = await leases.timeToLive(entry.leaseId, options);
      if (lease !== null && lease.remaining > 0) {
        this.#validUntilMs = sentAtMs + lease.remaining;
        this.#revision = entry.modRevision;
        return;
      }
      // Another process may have extended the lock between the two reads, which reattaches it to
      // another lease.
      endedLeaseId = entry.leaseId;
    }
  }

  #onWritten({ revision, validUntilMs }: Written): void {
    // The responses to concurrent extensions may arrive in any order.
    if (revision < this.#revision) return;
    this.#revision = revision;
    this.#validUntilMs = validUntilMs;
    this.#confirm();
    this.#hasWritten = true;
    if (this.#isReleased) return;
    this.#isEndSeen = false;
    this.#report("granted", this.#remainingMs());
  }

  /** The server no longer has the entry. @returns the error to throw */
  #onLost(): LockLostError {
    this.#end("lost");
    return this.#lossError("not-applied");
  }

  #lossError(outcome: Outcome): LockLostError {
    const explanation = "; its time has run out, or it was released or stolen";
    return new LockLostError("LOCK_LOST", outcome, this.name, "expired", { explanation });
  }

  #end(kind: "released" | "lost"): void {
    this.#validUntilMs = Number.NEGATIVE_INFINITY;
    this.#isEndSeen = true;
    // The response to an earlier extension may still arrive, and must not make it valid again.
    this.#revision = Math.max(this.#revision, this.#context.transport.server.revision + 1);
    this.#report(kind, 0);
  }

  #report(kind: TimedLockChange["kind"], remainingMs: number): void {
    const { keys, createRevision: fence } = this.#id;
    for (const [at, name] of this.#names.entries()) {
      this.#context.runtime.onTimedLock?.({ kind, name, key: keys[at]!, fence, remainingMs });
    }
  }
}

/** The error after {@link LATE_RESPONSES_MAX} late responses. */
export function lateError(name: string, outcome: Outcome): LockLostError {
  const explanation = `; its time ran out ${LATE_RESPONSES_MAX} times before the server's response arrived. Use a longer ttl`;
  return new LockLostError("LOCK_LOST", outcome, name, "expired", { explanation });
}

function unconfirmedError(name: string): TypeError {
  return new TypeError(
    `the server has not confirmed the token of ${JSON.stringify(name)}, and a changed token can ` +
      "have any fence; use await locks.resume(name, token) instead of fromToken()",
  );
}

/** @throws RangeError */
export function lockTtlMs(ttl: Duration): number {
  const ttlMs = leaseTtlMs(ttl, "ttl");
  mustCount(ttlMs > 0, "ttl", "greater than 0", ttlMs);
  return ttlMs;
}
