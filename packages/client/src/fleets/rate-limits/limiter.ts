import { KV } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { deleteRequest } from "../../etcd/kv/op.ts";
import {
  checkOptions,
  must,
  mustCount,
  mustHave,
  nameOf,
  type Rules,
} from "../../support/arguments/arguments.ts";
import { type Duration, durationMs, timeoutMsOf } from "../../support/arguments/limits.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { ActiveClock } from "../../support/runtime/active-clock.ts";
import { isOutage } from "../../support/runtime/retry.ts";
import {
  ContentionTimeout,
  KeyPermits,
  type RatePermission,
  type SharedLimit,
} from "./key-permits.ts";
import { LimitLeases } from "./limit-leases.ts";
import { RevisionTimes } from "./revision-times.ts";

/** Options of {@link Client.limiter}. */
export interface LimiterOptions {
  /** Permits per key, across all processes. */
  readonly rate: number;
  /** The length of the sliding window. At least 100 ms. */
  readonly per: Duration;
  /**
   * What `take` does if the server is unreachable, or the call times out. Default `"throw"`.
   * - `"throw"`: rejects with the error
   * - `"refuse"`: responds as if no permits were left
   * - `"allow"`: allows every call, without counting it
   */
  readonly unavailable?: "throw" | "refuse" | "allow" | undefined;
  /**
   * How long `take` waits for each of its requests, and how long it retries on a busy key, not
   * counting the time in which the event loop is blocked. Default `"2s"`. After an outage is
   * detected, calls return immediately for one second.
   */
  readonly timeout?: Duration | undefined;
  /** Reserve nothing in advance: each call asks the server, and `remaining` is exact. Default false. */
  readonly exact?: boolean | undefined;
}

/** How many permits to take. */
export interface TakeOptions {
  /** Default 1. All or none are taken. */
  readonly count?: number | undefined;
}

/**
 * A rate limit per key that all processes share. Created by {@link Client.limiter}.
 *
 * In any interval of length `per`, at most `rate` permits of a key are used across all processes, whatever their wall clocks say.
 * A permit is free again `per` after its use, or about a tenth of that later, even if the process that took it was killed.
 */
export interface Limiter {
  /**
   * Takes a permit of `key`, if there is one. Does not wait for one.
   * @throws RangeError for a `count` beyond the rate; with `unavailable: "throw"`, ConclaveError if the server is unreachable
   * @example
   * ```ts
   * const exports = client.limiter("exports", { rate: 10, per: "1m" });
   * const { allowed, remaining, retryAfter } = await exports.take("ada", { count: 3 });
   * console.log(allowed, remaining, retryAfter); // true 7 0
   * ```
   */
  take(key?: string, options?: TakeOptions): Promise<RatePermission>;
  /**
   * Returns permits that were taken but not needed. Call it soon after `take`: it returns recent
   * permits of the key, which may be those of a later call, so that the rate is exceeded.
   * @throws ConclaveError if the server is unreachable. Repeat the call only if the outcome is
   *   `"not-applied"`: otherwise it may return the permits twice, so that the rate is exceeded
   * @example
   * ```ts
   * const logins = client.limiter("logins", { rate: 5, per: "1m" });
   * await logins.take("ada");
   * await logins.giveBack("ada"); // the password was right: only failures count
   * console.log((await logins.peek("ada")).remaining); // 5
   * await logins.reset("ada"); // for example, after support unlocks the account
   * ```
   */
  giveBack(key?: string, options?: TakeOptions): Promise<void>;
  /**
   * Reads the number of free permits (linearizable). Takes none.
   * @throws ConclaveError if the server is unreachable
   */
  peek(key?: string): Promise<RatePermission>;
  /**
   * Clears the count of `key`. Permits that another process has reserved may still be used.
   * @throws ConclaveError if the server is unreachable
   */
  reset(key?: string): Promise<void>;
}

const RULES: Rules<LimiterOptions> = {
  rate: "number",
  per: 0,
  unavailable: ["throw", "refuse", "allow"],
  timeout: 0,
  exact: 0,
};
const TAKE_RULES: Rules<TakeOptions> = { count: "number" };

/** The prefix of all limits, within the client's namespace. */
const PREFIX = "conclave.limits/";
const PER_MS_MIN = 100;
/** How long calls fail without a request after an outage is detected. */
const OUTAGE_CACHE_MS = 1_000;
/** Keys and limiters that a client remembers. The least recently used is dropped first, with its reserved permits. Count. */
const REMEMBERED_MAX = 10_000;

/** The limiters of one client. Programs may call `limiter()` for each request. */
class Limiters {
  readonly byOptions = new Map<string, RateLimiter>();
}

/** @throws TypeError, RangeError */
export function limiterOf(
  context: ClientContext,
  givenName: string,
  options: LimiterOptions,
): Limiter {
  const name = nameOf(givenName);
  mustHave(options, "options", "rate and per");
  checkOptions(options, RULES);
  const { rate, unavailable = "throw", exact = false } = options;
  mustCount(Number.isSafeInteger(rate) && rate >= 1, "rate", "a positive integer", rate);
  const perMs = durationMs(options.per, "per");
  mustCount(perMs >= PER_MS_MIN, "per", `at least ${PER_MS_MIN} ms`, options.per);
  const timeoutMs = timeoutMsOf(options.timeout ?? "2s");
  const identity = JSON.stringify([name, rate, perMs, unavailable, timeoutMs, exact]);
  return remembered(context.singleton(Limiters).byOptions, identity, () => {
    const times = new RevisionTimes(2 * perMs);
    const limits = { timeoutMs, activeClock: new ActiveClock(context.runtime.clock, timeoutMs) };
    const leases = new LimitLeases(context, limits);
    const shared = { context, times, leases, rate, perMs, isExact: exact, limits };
    return new RateLimiter(shared, `${PREFIX}${encodeURIComponent(name)}/`, unavailable);
  });
}

class RateLimiter implements Limiter {
  readonly #shared: SharedLimit;
  readonly #prefix: string;
  readonly #unavailable: LimiterOptions["unavailable"];
  readonly #keys = new Map<string, KeyPermits>();
  #outage: { readonly error: unknown; readonly untilMs: number } | null = null;

  constructor(shared: SharedLimit, prefix: string, unavailable: LimiterOptions["unavailable"]) {
    this.#shared = shared;
    this.#prefix = prefix;
    this.#unavailable = unavailable;
  }

  async take(key = "", options: TakeOptions = {}): Promise<RatePermission> {
    checkSurplus(arguments, 2);
    const permits = this.#permitsOf(key);
    const count = this.#countOf(options);
    try {
      return await this.#unlessInOutage(() => permits.take(count));
    } catch (error) {
      if (!isOutage(error) || this.#unavailable === "throw") throw error;
      return this.#unavailable === "allow"
        ? { allowed: true, remaining: this.#shared.rate - count, retryAfter: 0 }
        : { allowed: false, remaining: 0, retryAfter: OUTAGE_CACHE_MS };
    }
  }

  async giveBack(key = "", options: TakeOptions = {}): Promise<void> {
    checkSurplus(arguments, 2);
    await this.#permitsOf(key).giveBack(this.#countOf(options));
  }

  async peek(key = ""): Promise<RatePermission> {
    checkSurplus(arguments, 1);
    const permits = this.#permitsOf(key);
    return await this.#unlessInOutage(() => permits.free());
  }

  async reset(key = ""): Promise<void> {
    checkSurplus(arguments, 1);
    const { context, perMs, limits } = this.#shared;
    this.#permitsOf(key);
    this.#keys.delete(key);
    const request = deleteRequest(context.namespace, { key: `${this.#prefix}${perMs}/${key}` }, {});
    await context.transport.call(KV.DeleteRange, request, "once", limits);
  }

  /** After an outage is detected, repeats its error for a moment, so that callers do not each wait for `timeout`. */
  async #unlessInOutage<Result>(request: () => Promise<Result>): Promise<Result> {
    const { clock } = this.#shared.context.runtime;
    if (this.#outage !== null && clock.nowMs() < this.#outage.untilMs) throw this.#outage.error;
    try {
      return await request();
    } catch (error) {
      const isUnreachable = isOutage(error) && !(error instanceof ContentionTimeout);
      if (isUnreachable) this.#outage = { error, untilMs: clock.nowMs() + OUTAGE_CACHE_MS };
      throw error;
    }
  }

  #countOf(options: TakeOptions): number {
    checkOptions(options, TAKE_RULES);
    const { count = 1 } = options;
    const { rate } = this.#shared;
    mustCount(count >= 1 && count <= rate, "count", `from 1 to ${rate} (the rate)`, count);
    return count;
  }

  #permitsOf(key: string): KeyPermits {
    must(typeof key === "string", "key", "a string", key);
    return remembered(this.#keys, key, () => {
      const path = `${this.#shared.perMs}/${key}`;
      // The length keeps the queue of "a" apart from that of "a/b".
      const queuePrefix = `${this.#prefix}writers/${path.length}/${path}/`;
      return new KeyPermits(this.#shared, this.#prefix + path, queuePrefix);
    });
  }
}

/** Looks up `key` in a least-recently-used cache, and creates its value if it is missing. */
export function remembered<Value>(all: Map<string, Value>, key: string, make: () => Value): Value {
  const value = all.get(key) ?? make();
  all.delete(key);
  all.set(key, value);
  if (all.size > REMEMBERED_MAX) all.delete(all.keys().next().value!);
  return value;
}
