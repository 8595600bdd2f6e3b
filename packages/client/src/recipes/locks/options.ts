import { assert, memoizeLast } from "@conclave/base";
import { type Claim, DEFAULT_TXN_OPS_MAX, EXCLUSIVE } from "@conclave/wire";
import type { Session } from "../../etcd/session/session.ts";
import { Hold } from "../../ownership/holds/hold.ts";
import { claimFields } from "../../ownership/mutex/order.ts";
import {
  checkOptions,
  must,
  mustCount,
  nameOf,
  type Rules,
  representsValue,
} from "../../support/arguments/arguments.ts";
import {
  CALL_RULES,
  type Duration,
  durationMs,
  leaseTtlMs,
} from "../../support/arguments/limits.ts";
import { isoTimeOf } from "../../support/runtime/iso-time.ts";
import { originOf, type Runtime, wallNowMs } from "../../support/runtime/runtime.ts";

/** A lock that is held. */
export type Lock = Hold;

/** One name, or up to 32 that are locked together, all or none. */
export type LockName = string | readonly string[];

/** The function that runs while a lock is held. */
export type Body<Result> = (lock: Lock) => Result | Promise<Result>;

/**
 * The options of a lock request. All are optional.
 *
 * @example
 * ```ts
 * const giveUp = new AbortController(); // aborts when our caller does
 * await client.locks.request(
 *   "printer/1",
 *   {
 *     timeout: "30s", // limits the wait
 *     signal: giveUp.signal, // cancels the wait
 *     maxHold: "10m", // limits the time that the lock is held
 *     delay: "15s", // printers cannot check fences, so let a crashed holder's jobs finish
 *     label: "invoices",
 *   },
 *   async (lock) => lock.assert(),
 * );
 *
 * for (let job = 0; job < 3; job += 1) {
 *   await client.locks.request("printer/1", { retain: "1s" }, () => {}); // only the first makes a round trip
 * }
 *
 * // An operator takes the lock from a hung holder whose lease is still being renewed.
 * const hung = await client.locks.acquire("printer/2");
 * await using taken = await client.locks.acquire("printer/2", { steal: true });
 * console.log(taken.fence > hung.fence); // true
 * await hung.until(); // its signal aborts
 * ```
 */
export interface LockOptions {
  /**
   * `"exclusive"` (the default) allows one holder. `"shared"` allows any number of shared holders
   * between exclusive ones, like readers and writers. Requests are granted in order, so neither
   * side starves.
   *
   * Each shared holder has its own fence, so a resource that refuses smaller fences would refuse the older of two valid
   * holders. Check fences where the exclusive holder writes. The same applies to permits.
   */
  readonly mode?: "exclusive" | "shared" | undefined;
  /** The number of permits to acquire, out of `of`. Makes the lock a semaphore. All requests must agree on `of`. */
  readonly permits?: number | undefined;
  /** The total number of permits of the semaphore. Requires `permits`. */
  readonly of?: number | undefined;
  /** Cancels the wait and removes the request from the queue. It does not release a lock that is held. */
  readonly signal?: AbortSignal | undefined;
  /**
   * The time limit for the whole acquisition, including cluster outages: a request whose session is lost queues again on a new one. `FOREVER`
   * does the same without a limit. Default: no limit, but a request that loses its place in the queue rejects with SessionLostError.
   * With 0, a free lock is acquired as by `try`. The call rejects with TIMEOUT if the lock is not
   * free, or if the cluster does not answer within a second.
   *
   * A waiter that is first when this time ends still gets the lock, one round trip late. That keeps
   * an overloaded lock serving, which `signal` alone does not.
   */
  readonly timeout?: Duration | undefined;
  /**
   * The session of the lock: the client's `"shared"` session (the default), its `"own"`, which is independent of other
   * locks, or one created by `session.fork()`.
   */
  readonly session?: "shared" | "own" | Session | undefined;
  /** Stored in the queue entry, to identify the requester in `query`, the console and error messages. */
  readonly label?: string | undefined;
  /**
   * The maximum time for which the lock may be held. After that it is lost with reason `max-hold`, so a holder that hangs while its session
   * is still renewed does not block others forever. A process that is blocked or paused keeps the
   * lock until its session expires. Default: no limit.
   */
  readonly maxHold?: Duration | undefined;
  /**
   * If the holder is lost without releasing (a crash, a partition, its `maxHold`), the lock stays unavailable for this long,
   * so that its requests in flight can reach a resource that cannot check fences. A release takes effect immediately. A
   * waiter that crashes also delays those behind it. Whole seconds; other etcd clients respect it too.
   *
   * The wait can be longer by four thirds of the session's TTL, and a `steal` skips it.
   */
  readonly delay?: Duration | undefined;
  /**
   * Locks that this task already holds. The locks of enclosing {@link Locks.request} bodies that await this request are
   * detected automatically, except through a queue or a stream, which causes the warning `CONCLAVE_DEADLOCK` instead. If tasks in any
   * processes wait for each other in a cycle, one of them rejects with a {@link DeadlockError} within seconds. A cycle of more than
   * 1,000 tasks may not be detected: only a `timeout` ends it.
   */
  readonly within?: Hold | readonly Hold[] | undefined;
  /**
   * Takes the lock from its holder, which loses it with reason `stolen`, and removes all waiters. Only fences stop the
   * holder's work in progress. Not available for permits.
   */
  readonly steal?: boolean | undefined;
  /**
   * Keeps the lock at the server for this long after its release, or until another client waits for it. This client's next request
   * with `retain` then takes it without a round trip, and may get the same fence. Meanwhile, a `try` of another client finds the lock
   * taken. If the lock is contended, `request` releases it as with `releaseInBackground`. Only for an exclusive lock on one name, without
   * `delay`, `steal` or its `"own"` session. Default: it is released at once.
   */
  readonly retain?: Duration | undefined;
}

/**
 * The options of {@link Locks.request}.
 *
 * @example
 * ```ts
 * const pay = (id: number) =>
 *   client.locks.request(`order/${id}`, { reentrant: true }, async (lock) => {
 *     await lock.kv.put(`state/order/${id}`, "paid");
 *   });
 * const checkOut = (id: number) =>
 *   client.locks.request(`order/${id}`, { reentrant: true }, () => pay(id)); // under the same lock
 * await checkOut(42);
 *
 * await client.locks.request("order/43", { releaseInBackground: true }, () => {}); // one round trip
 * ```
 */
export interface RequestOptions extends LockOptions {
  /**
   * Inside the body of another `reentrant` request for this name, runs under the same lock instead
   * of deadlocking. Requesting an exclusive lock inside a shared one throws. Concurrent nested
   * requests exclude each other, as those of different tasks do, so they must not wait for each
   * other. The lock keeps the `maxHold`, `delay` and `session` of the outermost request.
   */
  readonly reentrant?: boolean | undefined;
  /**
   * Settles as soon as the body has, without waiting for the server to confirm the release. This saves one of the two round trips.
   * Other clients may find the lock held for a moment longer, and a deletion of the lock that this client had not noticed when the
   * body ended is not reported. Close the client before `process.exit()`, or the lock may stay held until the session expires.
   * Cannot be combined with `delay`. Default false.
   */
  readonly releaseInBackground?: boolean | undefined;
}

export const LOCK_RULES: Rules<LockOptions> = {
  ...CALL_RULES,
  mode: ["exclusive", "shared"],
  permits: 0,
  of: 0,
  session: 0,
  label: 0,
  maxHold: 0,
  delay: 0,
  within: 0,
  steal: 0,
  retain: 0,
};

export const REQUEST_RULES: Rules<RequestOptions> = {
  ...LOCK_RULES,
  reentrant: 0,
  releaseInBackground: 0,
};

/**
 * The most names of one lock. Each takes three of a transaction's 128 operations, and delay keys
 * need some too.
 */
export const LOCK_NAMES_MAX = 32;
assert(4 * LOCK_NAMES_MAX <= DEFAULT_TXN_OPS_MAX, "a lock must fit one transaction");

/** Validated options. */
export interface ResolvedLockOptions {
  /** Sorted and unique. */
  readonly names: readonly string[];
  readonly claim: Claim;
  readonly value: string;
  readonly maxHoldMs: number | null;
  /** 0: none. */
  readonly delayMs: number;
  /** 0: it is not retained. */
  readonly retainMs: number;
  readonly steals: boolean;
  readonly releasesInBackground: boolean;
  /** See {@link Hold.markInternal}. */
  readonly isInternal: boolean;
  readonly within: readonly Hold[];
  readonly session: LockOptions["session"];
  /** Whether tasks with these options can queue next to each other at the server and hand over locally. */
  readonly handsOver: boolean;
}

/** The remedy for a callback that is passed to another method than `request`. */
export const USE_REQUEST = "to run a function, use request()";

/** With a body in place of the options, the lock would stay held, and the body would never run. */
export function checkNoCallback(options: unknown): void {
  must(typeof options !== "function", "options", `an object (${USE_REQUEST})`, options);
}

/** @throws TypeError or RangeError naming what is wrong */
export function resolveLockOptions(
  runtime: Runtime,
  name: string | readonly string[],
  options: RequestOptions,
  isInternal = false,
): ResolvedLockOptions {
  checkNoCallback(options);
  checkOptions(options, REQUEST_RULES);
  const names = namesOf(name);
  const claim = claimAsked(options);
  if (claim.kind === "permits" && names.length > 1) {
    throw new TypeError("permits cannot be combined with several names");
  }
  const maxHoldMs = maxHoldMsOf(options);
  const within = withinOf(options);
  const steals = stealsOf(options, claim);
  const delayMs = delayMsOf(options);
  const isPlain = delayMs === 0 && !steals && names.length === 1 && claim.kind === "exclusive";
  const retainMs = retainMsOf(options, isPlain);
  return {
    names,
    claim,
    value: entryValue(runtime, options, claim, names),
    maxHoldMs,
    delayMs,
    retainMs,
    steals,
    releasesInBackground: Boolean(options.releaseInBackground),
    isInternal,
    within,
    session: options.session,
    handsOver: isPlain && within.length === 0,
  };
}

function maxHoldMsOf({ maxHold }: LockOptions): number | null {
  const maxHoldMs = maxHold === undefined ? null : durationMs(maxHold, "maxHold");
  mustCount(maxHoldMs !== 0, "maxHold", "greater than 0", maxHoldMs);
  return maxHoldMs;
}

function withinOf({ within }: LockOptions): readonly Hold[] {
  const holds = within instanceof Hold ? [within] : (within ?? []);
  const areHeld = Array.isArray(holds) && holds.every((each) => each instanceof Hold);
  must(areHeld, "within", "a lock or an array of locks", within);
  return holds;
}

function stealsOf({ steal = false }: LockOptions, claim: Claim): boolean {
  if (steal && claim.kind === "permits") {
    throw new TypeError("steal cannot be combined with permits");
  }
  return steal;
}

function delayMsOf({ delay, releaseInBackground }: RequestOptions): number {
  const delayMs = delay === undefined || delay === 0 ? 0 : leaseTtlMs(delay, "delay");
  // Closing the client would cancel the release, and start the delay.
  if (delayMs > 0 && releaseInBackground) {
    throw new TypeError("releaseInBackground cannot be combined with delay");
  }
  return delayMs;
}

/** @param isPlain whether it is an exclusive lock on one name, without `delay` or `steal` */
function retainMsOf({ retain, session }: LockOptions, isPlain: boolean): number {
  const retainMs = retain === undefined ? 0 : durationMs(retain, "retain");
  if (retainMs > 0 && (!isPlain || session === "own")) {
    throw new TypeError(
      'retain requires an exclusive lock on one name, without delay, steal or session: "own"',
    );
  }
  return retainMs;
}

/** Sorted. @throws TypeError, RangeError */
export function namesOf(given: string | Iterable<string>): readonly string[] {
  if (typeof given === "string") return [nameOf(given)];
  const name = typeof given === "object" && given?.[Symbol.iterator] ? [...given] : [given];
  const names = [...new Set(name.map((each) => nameOf(each)))].sort();
  must(names.length > 0, "name", "a string or a non-empty array of strings", given);
  if (names.length > LOCK_NAMES_MAX) {
    throw new RangeError(
      `a lock must have at most ${LOCK_NAMES_MAX} names; received ${names.length}`,
    );
  }
  return names;
}

function claimAsked({ mode = "exclusive", permits, of }: LockOptions): Claim {
  if (permits === undefined && of === undefined) {
    return mode === "shared" ? { kind: "shared" } : EXCLUSIVE;
  }
  if (permits === undefined || of === undefined) {
    throw new TypeError("permits and of must be passed together");
  }
  if (mode === "shared") throw new TypeError("permits cannot be combined with shared mode");
  mustCount(Number.isSafeInteger(of) && of >= 1, "of", "a positive integer", of);
  const isPart = Number.isSafeInteger(permits) && permits >= 1 && permits <= of;
  mustCount(isPart, "permits", `an integer from 1 to ${of}`, permits);
  return { kind: "permits", permits, of };
}

const quotedHost = memoizeLast((host: string) => JSON.stringify(host));

/** The JSON value of the queue entry, which describes the requester. */
export function entryValue(
  runtime: Runtime,
  { label, owner }: { readonly label?: LockOptions["label"]; readonly owner?: string | undefined },
  claim: Claim,
  names: readonly string[],
): string {
  must(label === undefined || representsValue(String(label), label), "label", "a string", label);
  const { host, pid } = originOf(runtime);
  const since = isoTimeOf(wallNowMs(runtime));
  if (label == null && owner === undefined && names.length === 1 && claim.kind === "exclusive") {
    return `{"host":${quotedHost(host)},"pid":${pid},"since":"${since}"}`;
  }
  const requester = { host, pid, label: label == null ? undefined : String(label), owner };
  const several = names.length > 1 && { names };
  // The claim comes first: see `valueStartOf`.
  return JSON.stringify({ ...claimFields(claim), ...requester, since, ...several });
}
