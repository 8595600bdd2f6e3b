import { checkOptions, must, mustCount, nameOf, type Rules } from "../arguments.ts";
import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import { type Duration, durationMs } from "../limits.ts";
import { KeyPermits, type LimitTerms } from "./key-permits.ts";
import { LimitLeases } from "./limit-leases.ts";
import { RevisionTimes } from "./revision-times.ts";

/** What {@link Client.limiter} takes. */
export interface LimiterOptions {
  /** How many permits there are for each key, over all processes. */
  readonly rate: number;
  /** In any length of time as long as this. At least 100 ms. */
  readonly per: Duration;
  /**
   * What `take` does while the server cannot be asked. Default `"throw"`, with which nobody passes uncounted.
   * - `"throw"`: rejects with the error
   * - `"refuse"`: answers as if there were no permits
   * - `"allow"`: lets everybody pass, without counting
   */
  readonly unavailable?: "throw" | "refuse" | "allow";
  /** How long `take` waits for the server. Default `"2s"`. After that, it does not ask again for a second. */
  readonly timeout?: Duration;
  /** Take nothing ahead: each call asks the server, and `remaining` is exact. Default false. */
  readonly exact?: boolean;
}

/** What {@link Limiter.take} answers. */
export interface RatePermission {
  /** Whether the permits were there, and are taken. */
  readonly allowed: boolean;
  /** How many more could be had now, as far as this process knows: what others took ahead is not among them. */
  readonly remaining: number;
  /** When to ask again, ms from now; 0 if it was allowed. */
  readonly retryAfter: number;
}

/** How many permits to take. */
export interface TakeOptions {
  /** Default 1. All or none are taken. */
  readonly count?: number;
}

/**
 * A rate that all processes share, for each key by itself. Made by {@link Client.limiter}.
 *
 * In any interval as long as `per`, no more than `rate` permits of a key are used, over all processes, and whatever time their clocks tell:
 * the window slides. A permit is free again `per` after it was used, or up to a tenth of that later. What a killed process took is free
 * after the same time.
 */
export interface Limiter {
  /**
   * Takes a permit of `key`, if there is one. Does not wait for one.
   * @throws RangeError for a `count` beyond the rate; with `unavailable: "throw"`, ConclaveError if the server cannot be asked
   * @example
   * ```ts
   * const exports = client.limiter("exports", { rate: 10, per: "1m" });
   * const { allowed, remaining, retryAfter } = await exports.take("ada", { count: 3 });
   * console.log(allowed, remaining, retryAfter); // true 7 0
   * ```
   */
  take(key?: string, options?: TakeOptions): Promise<RatePermission>;
  /**
   * Gives permits back that were taken, for what did not happen after all.
   * @throws ConclaveError if the server cannot be asked
   * @example
   * ```ts
   * const logins = client.limiter("logins", { rate: 5, per: "1m" });
   * await logins.take("ada");
   * await logins.giveBack("ada"); // the password was right: only failures count
   * console.log((await logins.peek("ada")).remaining); // 5
   * ```
   */
  giveBack(key?: string, options?: TakeOptions): Promise<void>;
  /**
   * How many permits there are, by a linearizable read. Takes none.
   * @throws ConclaveError if the server cannot be asked
   */
  peek(key?: string): Promise<RatePermission>;
  /**
   * Forgets what was taken of `key`. What another process took ahead may still be used.
   * @throws ConclaveError if the server cannot be asked
   * @example
   * ```ts
   * await client.limiter("logins", { rate: 5, per: "1m" }).reset("ada"); // support let her in
   * ```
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

/** All limits lie below it, within the client's namespace. */
const PREFIX = "conclave.limits/";
const PER_MS_MIN = 100;
const TIMEOUT_DEFAULT_MS = 2_000;
/** How long the server is not asked after it could not be. */
const AWAY_MS = 1_000;
/** Keys and limiters that a client remembers. Those used longest ago are forgotten first, with what was taken ahead of them. Count. */
const REMEMBERED_MAX = 10_000;

/** The limiters of each client: programs make one for each request. */
const limiters = new WeakMap<ClientContext, Map<string, RateLimiter>>();

/** @throws TypeError, RangeError */
export function limiterOf(
  context: ClientContext,
  givenName: string,
  options: LimiterOptions,
): Limiter {
  const name = nameOf(givenName);
  must(typeof options === "object" && options !== null, "options", "{ rate, per }", options);
  checkOptions(options, RULES);
  const { rate, unavailable = "throw", exact = false } = options;
  mustCount(Number.isSafeInteger(rate) && rate >= 1, "rate", "a whole number from 1 up", rate);
  const perMs = durationMs(options.per, "per");
  mustCount(perMs >= PER_MS_MIN, "per", `at least ${PER_MS_MIN} ms`, options.per);
  const timeoutMs = durationMs(options.timeout ?? TIMEOUT_DEFAULT_MS, "timeout");
  const known = limiters.get(context) ?? new Map<string, RateLimiter>();
  limiters.set(context, known);
  const identity = JSON.stringify([name, rate, perMs, unavailable, timeoutMs, exact]);
  return remembered(known, identity, () => {
    const { clock } = context.runtime;
    const terms: LimitTerms = {
      context,
      times: new RevisionTimes(2 * perMs),
      leases: new LimitLeases(clock, context.leases),
      rate,
      perMs,
      isExact: exact,
      timeoutMs,
    };
    return new RateLimiter(terms, `${PREFIX}${encodeURIComponent(name)}/${perMs}/`, unavailable);
  });
}

class RateLimiter implements Limiter {
  readonly #terms: LimitTerms;
  readonly #prefix: string;
  readonly #unavailable: NonNullable<LimiterOptions["unavailable"]>;
  readonly #keys = new Map<string, KeyPermits>();
  #away: { readonly error: unknown; readonly untilMs: number } | null = null;

  constructor(
    terms: LimitTerms,
    prefix: string,
    unavailable: NonNullable<LimiterOptions["unavailable"]>,
  ) {
    this.#terms = terms;
    this.#prefix = prefix;
    this.#unavailable = unavailable;
  }

  async take(key = "", options: TakeOptions = {}): Promise<RatePermission> {
    const permits = this.#permitsOf(key);
    const count = this.#countOf(options);
    const { clock } = this.#terms.context.runtime;
    try {
      if (this.#away !== null && clock.nowMs() < this.#away.untilMs) throw this.#away.error;
      const { isAllowed, remaining, retryAfterMs } = await permits.take(count);
      this.#away = null;
      return { allowed: isAllowed, remaining, retryAfter: Math.ceil(retryAfterMs) };
    } catch (error) {
      if (!isAway(error)) throw error;
      if (this.#away?.error !== error) {
        this.#away = { error, untilMs: clock.nowMs() + AWAY_MS };
      }
      if (this.#unavailable === "throw") throw error;
      return this.#unavailable === "allow"
        ? { allowed: true, remaining: this.#terms.rate - count, retryAfter: 0 }
        : { allowed: false, remaining: 0, retryAfter: AWAY_MS };
    }
  }

  async giveBack(key = "", options: TakeOptions = {}): Promise<void> {
    await this.#permitsOf(key).giveBack(this.#countOf(options));
  }

  async peek(key = ""): Promise<RatePermission> {
    const { count, nextAfterMs } = await this.#permitsOf(key).free();
    return { allowed: count > 0, remaining: count, retryAfter: Math.ceil(nextAfterMs) };
  }

  async reset(key = ""): Promise<void> {
    const { context, timeoutMs } = this.#terms;
    this.#permitsOf(key);
    this.#keys.delete(key);
    await context.kv.delete(this.#prefix + key, { timeout: timeoutMs });
  }

  #countOf(options: TakeOptions): number {
    checkOptions(options, TAKE_RULES);
    const { count = 1 } = options;
    const { rate } = this.#terms;
    mustCount(count >= 1 && count <= rate, "count", `from 1 to the rate, ${rate}`, count);
    return count;
  }

  #permitsOf(key: string): KeyPermits {
    must(typeof key === "string", "key", "text", key);
    return remembered(this.#keys, key, () => new KeyPermits(this.#terms, this.#prefix + key));
  }
}

/** What the server did not say no to: it did not answer. */
function isAway(error: unknown): boolean {
  const codes: readonly string[] = ["UNAVAILABLE", "TIMEOUT", "NO_LEADER", "TOO_MANY_REQUESTS"];
  return error instanceof ConclaveError && codes.includes(error.code);
}

/** The value of a key, made if it is new. It is the last to be forgotten then. */
function remembered<Value>(all: Map<string, Value>, key: string, make: () => Value): Value {
  const value = all.get(key) ?? make();
  all.delete(key);
  all.set(key, value);
  if (all.size > REMEMBERED_MAX) {
    const [oldest] = all.keys();
    if (oldest !== undefined) all.delete(oldest);
  }
  return value;
}
