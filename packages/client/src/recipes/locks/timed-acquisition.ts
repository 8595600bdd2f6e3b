/**
 * Acquires timed locks. A free lock is created on its own lease. A waiter queues on a session, and
 * its entry is reattached to that lease when it is granted.
 */

import { EXCLUSIVE, TIMED_SUFFIX } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { type Comparison, compare } from "../../etcd/kv/compare.ts";
import { AbandonedKeys } from "../../ownership/acquisition/abandoned-keys.ts";
import {
  Acquisition,
  type AcquisitionLimits,
  acquisitionLimitsOf,
} from "../../ownership/acquisition/acquisition.ts";
import type { AdmittedRequest } from "../../ownership/acquisition/admitted-request.ts";
import { checkQueues } from "../../ownership/acquisition/try-lock.ts";
import { entryKey, nobodyIn } from "../../ownership/mutex/entry.ts";
import {
  type Entry,
  type Grant,
  type Grantable,
  grantIfUnblocked,
} from "../../ownership/mutex/mutex.ts";
import { viewAfterCreationInEmptyQueues } from "../../ownership/mutex/views-without-read.ts";
import { shortcutOf } from "../../ownership/waiting/shortcuts.ts";
import type { Rules } from "../../support/arguments/arguments.ts";
import { CALL_RULES, type Duration, limitsOf } from "../../support/arguments/limits.ts";
import { inDoubt, JointSignal, onAbort, orAborted } from "../../support/async/abort.ts";
import { hasCode, LockLostError } from "../../support/errors/errors.ts";
import { isOutage, isUncertain, retry } from "../../support/runtime/retry.ts";
import { drawNonce, type Runtime } from "../../support/runtime/runtime.ts";
import { Deadlocks } from "./deadlock.ts";
import {
  checkNoCallback,
  entryValue,
  type LockName,
  type LockOptions,
  namesOf,
} from "./options.ts";
import { RetainedLocks } from "./retain.ts";
import { enclosingHolds } from "./task-holds.ts";
import {
  awaitCleanup,
  type KeysWrite,
  putOnLease,
  putOnNewLease,
  retryOnNewLease,
  revokeEventually,
  type Written,
} from "./timed-keys.ts";
import { LATE_RESPONSES_MAX, lateError, lockTtlMs, TimedLock } from "./timed-lock.ts";
import { checkOwner } from "./timed-owner.ts";

/** The options of {@link Locks.acquireFor} and {@link Locks.tryFor}. */
export interface TimedLockOptions extends Pick<LockOptions, "timeout" | "signal" | "label"> {
  /**
   * Lets any process find the lock with `locks.resume(name, { owner })`, to extend or release it
   * without its token. A second request of the same owner waits like any other. After a
   * request that has failed with the outcome `"unknown"`, the owner may have the lock. Default: none.
   */
  readonly owner?: string | undefined;
}

const RULES: Rules<TimedLockOptions> = { ...CALL_RULES, label: 0, owner: 0 };

/** A granted entry on the lease of a timed lock. Its time may have run out meanwhile. */
interface TimedGrant {
  readonly grant: Grant<Grantable>;
  readonly written: Written;
}

/** A write that may have acquired the lock for its owner. */
interface UnsettledWrite extends Omit<Written, "revision"> {
  readonly write: KeysWrite;
  readonly grantAt: (revision: number) => TimedGrant["grant"];
}

/** The checked arguments of `acquireFor` or `tryFor`. */
interface TimedRequest {
  readonly names: readonly string[];
  readonly ttlMs: number;
  readonly value: string;
  readonly limits: AcquisitionLimits;
  readonly hasOwner: boolean;
}

/** @throws TypeError, RangeError */
export function resolveTimedRequest(
  runtime: Runtime,
  given: LockName,
  ttl: Duration,
  options: TimedLockOptions,
): TimedRequest {
  checkNoCallback(options);
  const [names, ttlMs] = [namesOf(given), lockTtlMs(ttl)];
  const limits = acquisitionLimitsOf(limitsOf(options, RULES));
  if (options.owner !== undefined) checkOwner(options.owner);
  const value = entryValue(runtime, options, EXCLUSIVE, names);
  return { names, ttlMs, limits, value, hasOwner: options.owner !== undefined };
}

/** One call of `acquireFor` or `tryFor`. */
export class TimedAcquisition extends Acquisition {
  /** The last attempt, the grant of the lock's lease, and the move of the keys to it. */
  protected override readonly lastRoundTrips: number = 3;
  readonly #names: readonly string[];
  readonly #ttlMs: number;
  readonly #value: string;
  /** Another process can then resume the lock as soon as it is written, so it is never taken back. */
  readonly #hasOwner: boolean;
  #unsettled: UnsettledWrite | null = null;

  constructor(context: ClientContext, request: TimedRequest, admitted: AdmittedRequest) {
    const { names, ttlMs, value, limits } = request;
    super(context, "locking", { names }, limits, admitted);
    this.#names = names;
    this.#ttlMs = ttlMs;
    this.#value = value;
    this.#hasOwner = request.hasOwner;
  }

  override withOutcome(error: unknown): unknown {
    if (this.#unsettled === null) return super.withOutcome(error);
    return inDoubt(error, "the owner may have the lock, which resume() would find");
  }

  /** Also disposes of this object. */
  acquire(): Promise<TimedLock> {
    const attempt = () => this.#repeatIfLate(() => this.#createOrWait());
    return this.wait("lock", attempt) as Promise<TimedLock>;
  }

  /** @returns null if the lock is taken */
  async try(): Promise<TimedLock | null> {
    using ending = new JointSignal(this.signal);
    const { signal } = ending;
    await orAborted(Promise.all(this.context.singleton(RetainedLocks).giveUp(this.#names)), signal);
    const retryIf = (error: unknown) => this.hasTimeout && isOutage(error);
    const create = async () => (await this.#settle()) ?? (await this.#createIfFree(signal));
    const obtain = () => retry(this.context.runtime, { signal, retryIf }, create);
    return await this.#repeatIfLate(obtain).catch((error: unknown) => {
      throw this.withOutcome(error);
    });
  }

  /**
   * Makes the lock, unless its time has run out before the response arrived. Another client may
   * then hold the name already, so the acquisition starts again.
   */
  async #repeatIfLate(obtain: () => Promise<TimedGrant | null>): Promise<TimedLock | null> {
    const { context } = this;
    for (let count = 0; count < LATE_RESPONSES_MAX; count += 1) {
      const obtained = await obtain();
      if (obtained === null) return null;
      const { grant, written } = obtained;
      const { keys, createRevision } = grant.entry;
      if (context.runtime.clock.nowMs() < written.validUntilMs) {
        return TimedLock.acquired(context, this.#names, { keys, createRevision }, written);
      }
      if (!this.#hasOwner) {
        this.#abandon(keys);
        void revokeEventually(context, written.leaseId);
      }
      this.unbind();
      this.entry = null;
    }
    throw lateError(this.#names.join(", "), "not-applied");
  }

  async #createOrWait(): Promise<TimedGrant> {
    const create = async () =>
      (await this.#settle()) ?? (await this.#createIf(this.#names.map(nobodyIn)));
    const created = await retry(this.context.runtime, { signal: this.signal }, create);
    return created ?? (await this.#waitInQueue());
  }

  /** @returns null if the lock is taken */
  async #createIfFree(signal: AbortSignal): Promise<TimedGrant | null> {
    const entry = { context: this.context, names: this.#names, claim: EXCLUSIVE, keys: [] };
    for (;;) {
      const free = await checkQueues(entry, signal);
      if (free === null) return null;
      const created = await this.#createIf(free.conditions(0));
      if (created !== null) return created;
    }
  }

  /** This needs no session. Requires: the conditions are true only if the queues have no entry. */
  async #createIf(isFree: readonly Comparison[]): Promise<TimedGrant | null> {
    const nonce = drawNonce(this.context.runtime.prng);
    const keys = this.#names.map((name) => entryKey(name, 0n, nonce) + TIMED_SUFFIX);
    const grantAt = (revision: number): TimedGrant["grant"] => {
      const entry = { names: this.#names, claim: EXCLUSIVE, keys, createRevision: revision };
      return grantIfUnblocked(entry, viewAfterCreationInEmptyQueues(this.#names, revision))!;
    };
    return await this.#put(keys, isFree, grantAt, this.signal);
  }

  /** The session is its own: closing it removes the entry after any failure, and keeps a delayed request from creating it again. */
  async #waitInQueue(): Promise<TimedGrant> {
    const context = this.context;
    const { session, closeOwn } = context.sessions.choose("own");
    try {
      using _wait = context.singleton(Deadlocks).suspect(this.#names, enclosingHolds());
      this.bindTo(session);
      const kind = { code: "LOCK_LOST", claim: EXCLUSIVE, suffix: TIMED_SUFFIX } as const;
      const startedMs = context.runtime.clock.nowMs();
      const entry = await this.enter({ ...kind, names: this.#names, value: this.#value, session });
      const enteringMs = context.runtime.clock.nowMs() - startedMs;
      this.onWaitingForOthers();
      const options = { shortcut: shortcutOf(entry), lastAttempt: this.lastAttemptOf(entry) };
      const waiting = entry.untilGranted(this.signal, options);
      const grant = await context.singleton(Deadlocks).detect(entry, waiting, []);
      return await this.#reattach(entry, grant, enteringMs);
    } finally {
      const revoking = this.untilRevoked(closeOwn());
      if (revoking !== undefined) await awaitCleanup(context, revoking);
    }
  }

  /**
   * Moves a granted entry from its session to the lease of the lock.
   * @param enteringMs how long the entry's creation took, which also needed a lease and a write
   */
  async #reattach(
    entry: Entry,
    grant: TimedGrant["grant"],
    enteringMs: number,
  ): Promise<TimedGrant> {
    const { keys, session } = entry;
    const isOnSession = keys.flatMap((key) => [
      compare({ key }).createRevision.eq(entry.createRevision),
      compare({ key }).leaseId.eq(entry.leaseId),
    ]);
    using limit = this.limitAfterGrant(session, enteringMs);
    // Retried for as long as the session can survive an outage.
    const obtained = await this.#put(keys, isOnSession, () => grant, limit.signal, session.ttlMs);
    if (obtained !== null) return obtained;
    throw new LockLostError("LOCK_LOST", "not-applied", this.#names.join(", "), "deleted");
  }

  /** @returns null if a condition was false */
  async #put(
    keys: readonly string[],
    conditions: readonly Comparison[],
    grantAt: UnsettledWrite["grantAt"],
    signal: AbortSignal,
    timeoutMs?: number,
  ): Promise<TimedGrant | null> {
    using ending = new JointSignal(signal);
    const limits = { signal: ending.signal, timeoutMs };
    const write = { conditions, pairs: keys.map((keyText) => ({ keyText, text: this.#value })) };
    const writeFor = (leaseId: bigint, validUntilMs: number): KeysWrite => {
      if (this.#hasOwner) this.#unsettled = { write, leaseId, validUntilMs, grantAt };
      // Nobody would have the token. A closing client waits only for revocations that are registered at once.
      else onAbort(ending.signal, () => this.context.sessions.revokeLater(leaseId, 0));
      return write;
    };
    const ifInDoubt = this.#hasOwner ? "keep" : "delete";
    const put = () => putOnNewLease(this.context, writeFor, this.#ttlMs, limits, ifInDoubt);
    try {
      const written = await retryOnNewLease(this.context, limits, put);
      if (!this.#hasOwner) ending.signal.throwIfAborted();
      this.#unsettled = null;
      return written && { grant: grantAt(written.revision), written };
    } catch (error) {
      if (!isUncertain(error)) this.#unsettled = null;
      if (this.#unsettled === null) this.#abandon(keys);
      throw error;
    }
  }

  /**
   * Repeats the write that is in doubt, because a new attempt would wait behind it.
   * @returns null if there is none, or it has not acquired the lock
   */
  async #settle(): Promise<TimedGrant | null> {
    if (this.#unsettled === null) return null;
    const { context, signal } = this;
    const { write, leaseId, validUntilMs, grantAt } = this.#unsettled;
    const revision = await putOnLease(context, write, leaseId, { signal }).catch(
      (error: unknown) => (hasCode(error, "LEASE_NOT_FOUND") ? null : Promise.reject(error)),
    );
    this.#unsettled = null;
    if (revision !== null)
      return { grant: grantAt(revision), written: { leaseId, revision, validUntilMs } };
    void revokeEventually(context, leaseId);
    return null;
  }

  #abandon(keys: readonly string[]): void {
    for (const key of keys) this.context.singleton(AbandonedKeys).add(key);
  }
}
