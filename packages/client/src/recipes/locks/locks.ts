import type { ClientContext } from "../../etcd/context.ts";
import { checkBytes } from "../../etcd/kv/keys.ts";
import { noteCallbackError } from "../../lifecycle/callback-errors.ts";
import { refuseLazy } from "../../lifecycle/lazy-results.ts";
import { acquireForTask } from "../../lifecycle/work-context.ts";
import {
  Acquisition,
  type AcquisitionLimits,
  acquisitionLimitsOf,
} from "../../ownership/acquisition/acquisition.ts";
import {
  type AdmittedRequest,
  maybeAdmit,
  waitForAdmission,
} from "../../ownership/acquisition/admitted-request.ts";
import { timedLockIdOf } from "../../ownership/acquisition/token.ts";
import { Hold } from "../../ownership/holds/hold.ts";
import type { ReleaseResult } from "../../ownership/mutex/entry.ts";
import { queuePrefix } from "../../ownership/mutex/order.ts";
import {
  checkOptions,
  must,
  mustCount,
  type Rules,
  type RuleTable,
} from "../../support/arguments/arguments.ts";
import {
  CALL_RULES,
  type CallOptions,
  type Duration,
  limitsOf,
} from "../../support/arguments/limits.ts";
import { checkSurplus, rejectSurplus } from "../../support/arguments/surplus.ts";
import { orAborted } from "../../support/async/abort.ts";
import type { Outcome } from "../../support/errors/errors.ts";
import { attemptLock } from "./attempt.ts";
import {
  type Body,
  LOCK_RULES,
  type Lock,
  type LockName,
  type LockOptions,
  namesOf,
  REQUEST_RULES,
  type RequestOptions,
  type ResolvedLockOptions,
  resolveLockOptions,
  USE_REQUEST,
} from "./options.ts";
import { type LockQuery, type LockQueryOptions, lockQueryOf } from "./query.ts";
import { lockAround, runInside, runOutermost } from "./reentry.ts";
import { remainingTimes } from "./remaining-times.ts";
import { runHeld } from "./task-holds.ts";
import {
  resolveTimedRequest,
  TimedAcquisition,
  type TimedLockOptions,
} from "./timed-acquisition.ts";
import { TimedLock } from "./timed-lock.ts";
import { checkOwner } from "./timed-owner.ts";

export type { Lock, LockName } from "./options.ts";

const QUERY_LIMIT_DEFAULT = 10_000;

const sectionOf = (lock: Lock | null) => lock?.section;

/**
 * Named locks, granted in the order of the requests, across processes and clients. Go's `concurrency.Mutex`, `etcdctl lock`
 * and the `v3lock` service use the same queues. The shared key layout has two consequences:
 * - A lock named `order` also waits for the holder of `order/42`, and a `try` or a `steal` that
 *   only such a holder blocks fails with FAILED_PRECONDITION.
 * - This SDK ignores data without a lease below a lock's name, such as `order/42/state`, and the registrations of a service
 *   with the same name. Go and `etcdctl` wait for both, so keep data elsewhere, such as `state/order/42`.
 *
 * A distributed lock cannot stop a holder that was paused. Pass `lock.fence` to the protected resource, and have it refuse
 * smaller fences.
 *
 * @example
 * ```ts
 * const done = await client.locks.request("order/42", { timeout: "5s" }, async (lock) => {
 *   await lock.kv.put("state/order/42", "paid");
 *   return true;
 * });
 * console.log(done);
 *
 * await using nightly = await client.locks.try("nightly"); // null if somebody else has it
 * if (nightly !== null) console.log(`fence ${nightly.fence}`);
 * ```
 */
export class Locks {
  readonly #context: ClientContext;
  /** Locks whose release in the background has no response yet. */
  readonly #releasing = new Set<Lock>();
  /** Only the program's locks from `acquire` have work under them that a shutdown cannot see. */
  readonly #isOfProgram: boolean;

  /** @internal */
  constructor(context: ClientContext, user: "program" | "sdk" = "sdk") {
    this.#context = context;
    this.#isOfProgram = user === "program";
  }

  /**
   * Runs `body` while holding the lock.
   * @returns what `body` returned, if the lock was held to the end
   * @throws what `body` threw; LockLostError if the lock was lost, even though `body` returned; ConclaveError if the lock
   *   could not be acquired. A failure to release is never thrown: the release is retried in the background
   *
   * @example
   * ```ts
   * import { fenceHeaders } from "conclave/client/fencing";
   *
   * await client.locks.request("order/42", async (lock) => {
   *   const request = { headers: fenceHeaders(lock.fence), signal: lock.signal };
   *   console.log(request); // for the service that ships it
   *   await lock.kv.put("state/order/42", "shipped"); // commits only while held
   * });
   * ```
   */
  request<Result>(name: LockName, body: Body<Result>): Promise<Result>;
  request<Result>(name: LockName, options: RequestOptions, body: Body<Result>): Promise<Result>;
  request<Result>(
    name: LockName,
    ...rest: [body: Body<Result>] | [options: RequestOptions, body: Body<Result>]
  ): Promise<Result> {
    const refusal = rejectSurplus(
      arguments,
      typeof rest[0] === "function" ? 2 : 3,
      "the body must be the last argument",
    );
    if (refusal !== null) return refusal;
    const [given, body] = rest.length < 2 ? [{}, ...rest] : rest;
    const options = (given ?? {}) as RequestOptions;
    if (typeof body !== "function" || options.reentrant)
      return this.#reenter(name, options, body as Body<Result>);
    return this.runUnder(this.#acquire(name, options, REQUEST_RULES), body as Body<Result>);
  }

  /**
   * Waits for the lock.
   * @throws ConclaveError TIMEOUT or CANCELLED, after the request has left the queue (in an outage,
   *   it leaves later); SessionLostError if there is no `timeout` and the request loses its place
   *   together with its session; LockLostError if a `steal` or an operator removes it;
   *   DeadlockError
   *
   * @example
   * ```ts
   * await using lock = await client.locks.acquire("order/42", { timeout: "5s" });
   * ```
   */
  acquire(name: LockName, options: LockOptions = {}): Promise<Lock> {
    const refusal = rejectSurplus(arguments, 2, USE_REQUEST);
    if (refusal !== null) return refusal;
    const { lifecycle } = this.#context;
    const acquire = () => this.#acquire(name, options, LOCK_RULES);
    return this.#isOfProgram ? acquireForTask(lifecycle, name, acquire, sectionOf) : acquire();
  }

  /** {@link acquire} for the SDK's own coordination: see {@link Hold.markInternal}. @internal */
  acquireInternal(name: LockName, options: LockOptions): Promise<Lock> {
    const acquire = () => this.#acquire(name, options, LOCK_RULES, true);
    return acquireForTask(this.#context.lifecycle, name, acquire, sectionOf);
  }

  #acquire(
    name: LockName,
    options: LockOptions,
    rules: RuleTable,
    isInternal = false,
  ): Promise<Lock> {
    // Neither this nor `request` is an async function, which would cost each lock two more promises.
    try {
      const resolved = resolveLockOptions(this.#context.runtime, name, options, isInternal);
      const limits = acquisitionLimitsOf(limitsOf(options, rules));
      const admitted = maybeAdmit(this.#context);
      if (admitted === null) return this.#acquireAfterWait(resolved, limits);
      return this.#acquireWith(admitted, resolved, limits);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /**
   * Acquires the lock if it is free; otherwise returns null and writes nothing.
   * @throws ConclaveError if the server cannot be reached
   */
  try(name: LockName, options: LockOptions = {}): Promise<Lock | null> {
    const refusal = rejectSurplus(arguments, 2, USE_REQUEST);
    if (refusal !== null) return refusal;
    if (!this.#isOfProgram) return this.#try(name, options);
    return acquireForTask(this.#context.lifecycle, name, () => this.#try(name, options), sectionOf);
  }

  async #try(name: LockName, options: LockOptions): Promise<Lock | null> {
    const resolved = resolveLockOptions(this.#context.runtime, name, options);
    const limits = acquisitionLimitsOf(limitsOf(options, LOCK_RULES));
    const admitted =
      maybeAdmit(this.#context) ?? (await waitForAdmission(this.#context, limits, "try"));
    using acquisition = new Acquisition(this.#context, "locking", resolved, limits, admitted);
    try {
      return await this.#tryWith(acquisition, resolved);
    } catch (error) {
      const explained = acquisition.signal.aborted ? await acquisition.explained(error) : error;
      throw acquisition.withOutcome(explained);
    }
  }

  /**
   * Waits for the lock, and holds it for `ttl` whatever happens to this client: see
   * {@link TimedLock}. `ttl` is rounded up to whole seconds and to the server's minimum, and can
   * start again after a leader change or a restart of the cluster. It starts before the response
   * arrives: {@link TimedLock.remaining} tells how much is left. If nothing is, the call acquires
   * the lock again. Several names are locked together, all or none.
   * @throws the same errors as {@link acquire}; LockLostError if no time is left three times in a
   *   row
   */
  async acquireFor(
    name: LockName,
    ttl: Duration,
    options: TimedLockOptions = {},
  ): Promise<TimedLock> {
    checkSurplus(arguments, 3, USE_REQUEST);
    const context = this.#context;
    const request = resolveTimedRequest(context.runtime, name, ttl, options);
    const admitted =
      maybeAdmit(context) ?? (await waitForAdmission(context, request.limits, "acquire"));
    const acquisition = new TimedAcquisition(context, request, admitted);
    if (!acquisition.isImmediate) return await acquisition.acquire();
    const attempt = () => this.#afterReleases(request.names, acquisition, () => acquisition.try());
    return await acquisition.wait("lock", () => acquisition.orTimeout(attempt()));
  }

  /**
   * Like {@link acquireFor}, but returns null if the lock is not free.
   * @throws ConclaveError if the server cannot be reached; LockLostError as {@link acquireFor} does
   *
   * @example
   * ```ts
   * const lock = await client.locks.tryFor("seat/12A", "10m");
   * console.log(lock === null ? "reserved by somebody else" : `yours for ${lock.remaining()} ms`);
   * ```
   */
  async tryFor(
    name: LockName,
    ttl: Duration,
    options: TimedLockOptions = {},
  ): Promise<TimedLock | null> {
    checkSurplus(arguments, 3, USE_REQUEST);
    const context = this.#context;
    const request = resolveTimedRequest(context.runtime, name, ttl, options);
    const admitted =
      maybeAdmit(context) ?? (await waitForAdmission(context, request.limits, "try"));
    using acquisition = new TimedAcquisition(context, request, admitted);
    return await this.#afterReleases(request.names, acquisition, () => acquisition.try());
  }

  /**
   * Continues with the lock that a {@link TimedLock.token} refers to. The server confirms its fence
   * and its remaining time, so the token may come from a browser. Given `{ owner }` instead,
   * continues with the lock on these names if that {@link TimedLockOptions.owner} holds it.
   * @returns null if the lock has ended or has another owner; for a token, also in its last second,
   *   or if the token was changed
   * @throws TypeError with the code INVALID_TOKEN if `token` is not the token of a timed lock on
   *   exactly these names; ConclaveError if the server cannot be reached
   */
  async resume(
    name: LockName,
    token: string | { readonly owner: string },
    options: CallOptions = {},
  ): Promise<TimedLock | null> {
    checkSurplus(arguments, 3);
    const names = namesOf(name);
    if (typeof token === "object" && token !== null && "owner" in token) {
      checkOptions(token, { owner: 0 });
      checkOwner(token.owner);
      return await TimedLock.ownedBy(this.#context, names, token.owner, options);
    }
    const id = timedLockIdOf(names, token);
    return await this.#context.lifecycle.trackCall(
      TimedLock.resumed(this.#context, names, id, options),
    );
  }

  /**
   * Like {@link resume}, but makes no request. The lock may have ended, and its token may have been
   * changed, so reading its fence before a successful `verify` or `extend` throws a TypeError.
   * @throws TypeError as {@link resume} does
   *
   * @example
   * ```ts
   * const { token } = await client.locks.acquireFor("seat/12A", "5m");
   * console.log(await client.locks.fromToken("seat/12A", token).release()); // released
   * ```
   */
  fromToken(name: LockName, token: string): TimedLock {
    checkSurplus(arguments, 2);
    const names = namesOf(name);
    return TimedLock.unconfirmed(this.#context, names, timedLockIdOf(names, token));
  }

  /**
   * Lists the holders and waiters of every name that begins with `prefix`, with one linearizable read. The locks and
   * elections of other etcd clients are included. Each timed lock takes one more request.
   * @throws RangeError for a limit below 1; ConclaveError UNAVAILABLE, TIMEOUT, CANCELLED
   *
   * @example
   * ```ts
   * await using lock = await client.locks.acquire("order/42", { label: "pay" });
   * const { held, pending } = await client.locks.query("order/");
   * for (const { name, owner, fence } of held) console.log(name, owner?.label, `${fence}`);
   * for (const { name, isTimed, remaining } of held) if (isTimed) console.log(name, remaining);
   * for (const { name, position } of pending) console.log(name, position);
   * ```
   */
  async query(prefix = "", options: LockQueryOptions = {}): Promise<LockQuery> {
    checkSurplus(arguments, 2);
    checkBytes(prefix, "prefix");
    checkOptions(options, { ...CALL_RULES, limit: 0 } satisfies Rules<LockQueryOptions>);
    const { limit = QUERY_LIMIT_DEFAULT } = options;
    mustCount(Number.isSafeInteger(limit) && limit >= 1, "limit", "a positive integer", limit);
    using _call = this.#context.beginCall("listing locks", {});
    const startedMs = this.#context.runtime.clock.nowMs();
    const { revision, items, more } = await this.#context.kv.getAll(
      { prefix },
      { ...options, limit },
    );
    const remaining = await remainingTimes(this.#context, items, options, startedMs);
    return { revision, ...lockQueryOf(items, remaining), isTruncated: more };
  }

  /** The second half of {@link request}: runs `body` under an acquired lock, and releases it. @internal */
  async runUnder<Result>(acquiring: Lock | Promise<Lock>, body: Body<Result>): Promise<Result> {
    const lock = acquiring instanceof Hold ? acquiring : await acquiring;
    lock.isLossSeen = true; // This call reports it, and the releases are quiet.
    // The body could miss such a loss, because a signal that has already aborted calls no listener.
    throwIfLost(lock, "not-applied");
    let result: Result;
    try {
      result = refuseLazy(await runHeld(lock, body), "lock", lock.name);
    } catch (error) {
      noteCallbackError(error);
      await this.#release(lock);
      throw error;
    }
    throwIfLost(lock, "unknown");
    if ((await this.#release(lock)) === "already-lost") throw lock.lossFoundAtRelease();
    return result;
  }

  #release(lock: Lock): Promise<ReleaseResult> | null {
    if (!lock.settings.releasesInBackground) return lock.release();
    this.#releasing.add(lock);
    void lock.release().then(() => this.#releasing.delete(lock));
    return null;
  }

  #tryWith(acquisition: Acquisition, resolved: ResolvedLockOptions): Promise<Lock | null> {
    const attempt = () => attemptLock(acquisition, resolved, "try");
    return this.#afterReleases(resolved.names, acquisition, attempt);
  }

  /** A `try` could overtake a release in the background, and then find the lock taken. */
  #afterReleases<Held>(
    names: readonly string[],
    { signal }: Acquisition,
    attempt: () => Promise<Held>,
  ): Promise<Held> {
    const isBelow = (key: string) => names.some((name) => key.startsWith(queuePrefix(name)));
    const locks = [...this.#releasing].filter(({ keys }) => keys.some(isBelow));
    if (locks.length === 0) return attempt();
    return orAborted(Promise.all(locks.map((lock) => lock.release())), signal).then(attempt);
  }

  async #reenter<Result>(
    name: LockName,
    options: RequestOptions,
    body: Body<Result>,
  ): Promise<Result> {
    must(typeof body === "function", "body", "a function (the last argument)", body);
    const resolved = resolveLockOptions(this.#context.runtime, name, options);
    if (resolved.claim.kind === "permits")
      throw new TypeError("reentrant cannot be combined with permits");
    const outer = lockAround(this.#context, resolved);
    if (outer !== null) {
      const result = await runInside(outer, resolved, body, limitsOf(options, REQUEST_RULES));
      return refuseLazy(result, "lock", resolved.names.join(", "));
    }
    const run = (lock: Lock) => runOutermost(lock, resolved, body);
    return await this.runUnder(this.#acquire(name, options, REQUEST_RULES), run);
  }

  async #acquireAfterWait(resolved: ResolvedLockOptions, limits: AcquisitionLimits): Promise<Lock> {
    const admitted = await waitForAdmission(this.#context, limits, "acquire");
    return await this.#acquireWith(admitted, resolved, limits);
  }

  #acquireWith(
    admitted: AdmittedRequest,
    resolved: ResolvedLockOptions,
    limits: AcquisitionLimits,
  ): Promise<Lock> {
    const acquisition = new Acquisition(this.#context, "locking", resolved, limits, admitted);
    const attempt = acquisition.isImmediate
      ? () => acquisition.orTimeout(this.#tryWith(acquisition, resolved))
      : () => attemptLock(acquisition, resolved, "acquire");
    return acquisition.wait("lock", attempt) as Promise<Lock>;
  }
}

function throwIfLost(lock: Lock, outcome: Outcome): void {
  const loss = lock.loss(outcome);
  if (loss === null) return;
  void lock.release(); // Others need not wait for the lease to expire.
  throw loss;
}
