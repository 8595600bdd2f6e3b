import { hostname } from "node:os";
import { type Claim, EXCLUSIVE } from "@conclave/wire";
import { checkOptions, isOfValue, must, mustCount, nameOf, type Rules } from "../arguments.ts";
import { CALL_RULES, type Duration, durationMs, leaseTtlMs } from "../limits.ts";
import { Hold } from "../ownership/hold.ts";
import { claimFields } from "../ownership/order.ts";
import type { Session } from "../session/session.ts";

const HOST = hostname();

/** A lock that is held. */
export type Lock = Hold;

/** One name, or several that are locked together, all or none. */
export type LockName = string | readonly string[];

/** What runs while a lock is held. */
export type Body<Result> = (lock: Lock) => Result | Promise<Result>;

/**
 * How a lock is asked for. All of it is optional.
 *
 * @example
 * ```ts
 * const giveUp = new AbortController(); // aborts when our caller does
 * await client.locks.request(
 *   "printer/1",
 *   {
 *     timeout: "30s", // for the waiting
 *     signal: giveUp.signal, // for the waiting, too
 *     maxHold: "10m", // for the printing
 *     delay: "15s", // what a crashed holder had sent is printed by then; printers check no fences
 *     label: "invoices",
 *   },
 *   async (lock) => lock.assert(),
 * );
 *
 * // An operator takes it from a holder that hangs, and whose lease is renewed all the same.
 * const hung = await client.locks.acquire("printer/2");
 * await using taken = await client.locks.acquire("printer/2", { steal: true });
 * console.log(taken.fence > hung.fence); // true
 * ```
 */
export interface LockOptions {
  /**
   * `"exclusive"` (the default) is for one holder; `"shared"` for any number that ask so, between those that ask for it
   * alone: readers and a writer. Who asks first is granted first, so neither side starves the other.
   *
   * Those who share hold it at the same time, each with a fence of its own: a resource that refuses smaller fences would
   * refuse the older of two rightful holders. Check fences where the exclusive holder writes. The same goes for permits.
   */
  readonly mode?: "exclusive" | "shared";
  /** How many of the permits `of` the name this lock takes: a semaphore. Everybody has to agree on `of`. */
  readonly permits?: number;
  /** How many permits the name has. Only with `permits`. */
  readonly of?: number;
  /** Gives the waiting up, and leaves nothing behind. It does not end a lock that is held. */
  readonly signal?: AbortSignal;
  /**
   * For the whole acquisition, with every step of it, also through an outage of the cluster. Default: wait as long as it takes, once
   * the cluster has taken the request.
   */
  readonly timeout?: Duration;
  /**
   * What the lock rests on: the client's `"shared"` session (the default), a session of its `"own"`, which nothing else
   * can lose, or one that was made by `session.fork()`.
   */
  readonly session?: "shared" | "own" | Session;
  /** Says in the queue entry who waits, for people who look at the queue. */
  readonly label?: string;
  /**
   * The longest it may be held. After that it is lost with reason `max-hold`: a holder that hangs, but whose session is
   * renewed all the same, does not keep others out for ever. Default: no limit.
   */
  readonly maxHold?: Duration;
  /**
   * After a holder that was lost without releasing (a crash, a partition, its `maxHold`), nobody gets the lock for so long: time for
   * what the holder had under way to arrive, where a resource cannot check fences. A clean release is immediate.
   * A waiter that crashes delays those behind it too. Whole seconds; other clients of etcd respect it as well.
   */
  readonly delay?: Duration;
  /**
   * Locks that this very task holds already. Those of a {@link Locks.request} whose body awaits this one are known without it. If a
   * circle of such tasks waits for each other, in whatever processes, one of them rejects with a {@link DeadlockError} within
   * seconds, instead of all waiting for ever. A circle of more than 1,000 tasks is not found: only a `timeout` ends it.
   */
  readonly within?: Hold | readonly Hold[];
  /**
   * Takes the lock from whoever holds it, and overtakes whoever waits: they lose it, the holder with reason `stolen`. Only
   * their fences stop what they still have under way. Not for permits.
   */
  readonly steal?: boolean;
}

/**
 * How a lock is asked for by {@link Locks.request}.
 *
 * @example
 * ```ts
 * const pay = (id: number) =>
 *   client.locks.request(`order/${id}`, { reentrant: true }, async (lock) => {
 *     await lock.kv.put(`state/order/${id}`, "paid");
 *   });
 * const settle = (id: number) =>
 *   client.locks.request(`order/${id}`, { reentrant: true }, () => pay(id)); // inside, under the same lock
 * await settle(42);
 * ```
 */
export interface RequestOptions extends LockOptions {
  /**
   * Inside the body of another `request` of this name, that was itself `reentrant`, runs at once under the same lock,
   * instead of waiting for itself for ever. Asking for an exclusive lock inside a shared one throws.
   */
  readonly reentrant?: boolean;
}

export const LOCK_RULES: Rules<RequestOptions> = {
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
  reentrant: 0,
};

/** Names that one lock can have: each takes three of the 128 operations of a transaction, with room for companions. */
export const LOCK_NAMES_MAX = 32;

/** Options, checked, in ms. */
export interface LockTerms {
  /** Sorted, none twice. */
  readonly names: readonly string[];
  readonly claim: Claim;
  readonly value: string;
  readonly maxHoldMs: number | null;
  /** 0: none. */
  readonly delayMs: number;
  readonly steals: boolean;
  readonly within: readonly Hold[];
}

/** @throws TypeError or RangeError naming what is wrong */
export function lockTerms(name: string | readonly string[], options: LockOptions): LockTerms {
  checkOptions(options, LOCK_RULES);
  const names = namesOf(name);
  const claim = claimAsked(options);
  if (claim.kind === "permits" && names.length > 1) {
    throw new TypeError("permits are of one name, not of several");
  }
  const { maxHold, delay, steal: steals = false } = options;
  const within = options.within instanceof Hold ? [options.within] : (options.within ?? []);
  const areHeld = Array.isArray(within) && within.every((each) => each instanceof Hold);
  must(areHeld, "within", "a lock or several", options.within);
  if (steals && claim.kind === "permits") throw new TypeError("permits cannot be stolen");
  return {
    names,
    claim,
    value: entryValue(options, claim, names),
    maxHoldMs: maxHold === undefined ? null : maxHoldMsOf(maxHold),
    delayMs: delay === undefined || delay === 0 ? 0 : leaseTtlMs(delay, "delay"),
    steals,
    within,
  };
}

function maxHoldMsOf(maxHold: Duration): number {
  const ms = durationMs(maxHold, "maxHold");
  mustCount(ms > 0, "maxHold", "more than 0", ms);
  return ms;
}

function namesOf(given: string | Iterable<string>): readonly string[] {
  const name = typeof given === "object" && given?.[Symbol.iterator] ? [...given] : [given];
  const names = name.map((each) => nameOf(each)).sort();
  must(names.length > 0, "name", "text, or several of them", given);
  if (names.length > LOCK_NAMES_MAX) {
    throw new RangeError(`a lock has at most ${LOCK_NAMES_MAX} names`);
  }
  const twice = names.find((each, at) => names[at - 1] === each);
  if (twice !== undefined) throw new TypeError(`${JSON.stringify(twice)} is named twice`);
  return names;
}

function claimAsked({ mode = "exclusive", permits, of }: LockOptions): Claim {
  if (permits === undefined && of === undefined) {
    return mode === "shared" ? { kind: "shared" } : EXCLUSIVE;
  }
  if (permits === undefined || of === undefined) {
    throw new TypeError("permits and of: give both or neither");
  }
  if (mode === "shared") throw new TypeError("permits: not with a mode");
  mustCount(Number.isSafeInteger(of) && of >= 1, "of", "a whole number from 1 up", of);
  const isPart = Number.isSafeInteger(permits) && permits >= 1 && permits <= of;
  mustCount(isPart, "permits", `a whole number from 1 to ${of}`, permits);
  return { kind: "permits", permits, of };
}

/** What the queue entry says about who waits, as JSON. */
function entryValue({ label }: LockOptions, claim: Claim, names: readonly string[]): string {
  must(label === undefined || isOfValue(String(label), label), "label", "text", label);
  return JSON.stringify({
    host: HOST,
    pid: process.pid,
    label: label == null ? undefined : String(label),
    since: new Date().toISOString(),
    ...(names.length > 1 && { names }),
    ...claimFields(claim),
  });
}
