import type { Client } from "../../client.ts";
import type { RatePermission } from "../../fleets/rate-limits/key-permits.ts";
import { type Limiter, type LimiterOptions, remembered } from "../../fleets/rate-limits/limiter.ts";
import { checkOptions, type Rules } from "../../support/arguments/arguments.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { isOutage } from "../../support/runtime/retry.ts";
import { checkSameRelease } from "./same-release.ts";

/** Options of the stores, in addition to those of the framework's limiter. */
export interface RateLimitStoreOptions extends Pick<LimiterOptions, "unavailable" | "timeout"> {
  /** Limits with the same name share their counters. Default: the framework's name. */
  readonly name?: string | undefined;
}

/** Uses of a key in the last `per`, as frameworks count them: the limit plus one for a refused request. */
interface Usage {
  readonly hits: number;
  readonly resetMs: number;
}

/** The result of a `keyGenerator`, which is often a numeric user id, or undefined for a missing header. */
type Key = string | number | undefined;

/** Refused requests of one key, until the time at which they were told to retry. */
interface Refusals {
  count: number;
  resetAtMs: number;
}

/** A framework refunds a request after its response, which may be this long after the reset time. */
const REFUND_LATE_MS = 1_000;

const RULES: Rules<RateLimitStoreOptions> = { name: 0, unavailable: 0, timeout: 0 };

/** The limits of one store. Frameworks pass the rate with each call, or once. */
class LimitCounter {
  readonly #client: Client;
  readonly #name: string;
  readonly #options: RateLimitStoreOptions;
  readonly #refusals = new Map<string, Refusals>();

  constructor(client: Client, name: string, options: RateLimitStoreOptions) {
    checkSameRelease(client, "the rate limit store");
    this.#client = client;
    this.#name = name;
    this.#options = options;
  }

  async take(key: Key, rate: number, per: number): Promise<Usage> {
    if (rate < 1) return { hits: 1, resetMs: per };
    const taking = this.#limiter(rate, per).take(String(key));
    const { allowed, remaining, retryAfter } = await withHttpStatus(taking);
    if (allowed) return { hits: rate - remaining, resetMs: per };
    const refusals = remembered(this.#refusals, String(key), () => ({ count: 0, resetAtMs: 0 }));
    const nowMs = this.#now();
    if (nowMs >= refusals.resetAtMs + REFUND_LATE_MS) {
      Object.assign(refusals, { count: 0, resetAtMs: nowMs + retryAfter });
    }
    refusals.count += 1;
    return { hits: rate + 1, resetMs: retryAfter };
  }

  async peek(key: Key, rate: number, per: number): Promise<Usage> {
    if (rate < 1) return { hits: 0, resetMs: 0 };
    const { remaining } = await withHttpStatus(this.#limiter(rate, per).peek(String(key)));
    return { hits: rate - remaining, resetMs: per };
  }

  /** Frameworks also refund refused requests, which took no permit. As in their own stores, those are cancelled first. */
  async giveBack(key: Key, rate: number, per: number): Promise<void> {
    const refusals = this.#refusals.get(String(key));
    if (refusals?.count && this.#now() < refusals.resetAtMs + REFUND_LATE_MS) {
      refusals.count -= 1;
      return;
    }
    if (rate >= 1) await withHttpStatus(this.#limiter(rate, per).giveBack(String(key)));
  }

  async reset(key: Key, rate: number, per: number): Promise<void> {
    this.#refusals.delete(String(key));
    if (rate >= 1) await withHttpStatus(this.#limiter(rate, per).reset(String(key)));
  }

  #now(): number {
    return this.#client.context.runtime.clock.nowMs();
  }

  #limiter(rate: number, per: number): Limiter {
    const { name: _, ...options } = this.#options;
    return this.#client.limiter(this.#name, { ...options, rate, per });
  }
}

/**
 * Makes frameworks respond with 503 while the server is unreachable. They send the message of such an error to the caller, so
 * only its cause contains addresses.
 */
async function withHttpStatus<Result>(request: Promise<Result>): Promise<Result> {
  try {
    return await request;
  } catch (cause) {
    if (!(cause instanceof ConclaveError)) throw cause;
    const message = "the rate limit cannot be checked at the moment";
    const error = new ConclaveError(cause.code, cause.outcome, message, { cause });
    const headers = { "retry-after": "1" };
    throw Object.assign(error, { status: 503, statusCode: 503, expose: false, headers });
  }
}

const clientsWithDefaultName = new WeakSet<Client>();

/** Two middlewares would otherwise share their counts, whatever their limits. @throws TypeError */
function claimDefaultName(client: Client): void {
  if (clientsWithDefaultName.has(client)) {
    throw new TypeError(
      "this client already has an Express store without a name, whose counts this one would " +
        'share; give each limit its own, as in expressRateLimitStore(client, { name: "login" })',
    );
  }
  clientsWithDefaultName.add(client);
}

/** Matches the declaration of express-rate-limit. */
type ExpressStore = {
  init(options: object): void;
  readonly prefix: string;
  increment(key: string): Promise<{ totalHits: number; resetTime: Date | undefined }>;
  decrement(key: string): Promise<void>;
  resetKey(key: string): Promise<void>;
  get(key: string): Promise<{ totalHits: number; resetTime: Date | undefined }>;
};

/**
 * Returns an `express-rate-limit` store whose counters are shared by all processes. The middleware's `limit` must be a number.
 *
 * @example
 * ```ts
 * import { expressRateLimitStore } from "conclave/client/rate-limit";
 * import express from "express";
 * import { rateLimit } from "express-rate-limit";
 *
 * const app = express();
 * const store = expressRateLimitStore(client, { name: "search", unavailable: "allow", timeout: "200ms" });
 * app.use(rateLimit({ windowMs: 60_000, limit: 100, store }));
 * ```
 */
export function expressRateLimitStore(
  client: Client,
  options: RateLimitStoreOptions = {},
): ExpressStore {
  checkSurplus(arguments, 2);
  checkOptions(options, RULES);
  if (options.name === undefined) claimDefaultName(client);
  const { name = "express" } = options;
  const counter = new LimitCounter(client, name, options);
  let settings: { readonly limit?: unknown; readonly windowMs?: number } = {};
  const rateAndPeriod = (): readonly [rate: number, per: number] => {
    const { limit, windowMs = 60_000 } = settings;
    if (typeof limit === "number") return [limit, windowMs];
    const remedy = "create a rateLimit() for each limit, or call client.limiter() directly";
    throw new TypeError(
      `limit must be a number for this store; received ${typeof limit}; ${remedy}`,
    );
  };
  const toResult = ({ hits, resetMs }: Usage) => ({
    totalHits: hits,
    resetTime: new Date(Date.now() + resetMs),
  });
  return {
    prefix: `${name}/`,
    init: (given) => {
      settings = given;
    },
    increment: async (key) => toResult(await counter.take(key, ...rateAndPeriod())),
    decrement: async (key) => counter.giveBack(key, ...rateAndPeriod()),
    resetKey: async (key) => counter.reset(key, ...rateAndPeriod()),
    get: async (key) => toResult(await counter.peek(key, ...rateAndPeriod())),
  };
}

type FastifyCallback = (error: Error | null, result?: { current: number; ttl: number }) => void;

/**
 * An instance of the class that {@link fastifyRateLimitStore} returns. It matches the declaration of
 * `@fastify/rate-limit`.
 */
export type FastifyStore = {
  incr(key: string, callback: FastifyCallback, timeWindow: number, max: number): void;
  read(key: string, callback: FastifyCallback, timeWindow: number, max: number): void;
  decr(key: string, callback: FastifyCallback, timeWindow: number, max: number): void;
  child(routeOptions: object): FastifyStore;
};

/** Settings that this store cannot support, because it does not count refused requests. */
interface FastifySettings {
  readonly ban?: number;
  readonly continueExceeding?: boolean;
  readonly exponentialBackoff?: boolean;
  readonly routeInfo?: { readonly method?: unknown; readonly url?: string };
}

/**
 * Returns a `@fastify/rate-limit` store whose counters are shared by all processes. Rejected requests are not counted, so `ban` above 0,
 * `continueExceeding` and `exponentialBackoff` are not supported and cause an error.
 *
 * @example
 * ```ts
 * import rateLimit from "@fastify/rate-limit";
 * import { fastifyRateLimitStore } from "conclave/client/rate-limit";
 * import fastify from "fastify";
 *
 * const app = fastify();
 * await app.register(rateLimit, { max: 100, timeWindow: "1 minute", store: fastifyRateLimitStore(client) });
 * ```
 */
export function fastifyRateLimitStore(
  client: Client,
  options: RateLimitStoreOptions = {},
): new (
  settings: object,
) => FastifyStore {
  checkSurplus(arguments, 2);
  checkOptions(options, RULES);
  return class ConclaveStore implements FastifyStore {
    readonly #name: string;
    readonly #counter: LimitCounter;

    constructor(settings: FastifySettings, name = options.name ?? "fastify") {
      const { ban = -1, continueExceeding, exponentialBackoff } = settings;
      const refused = Object.entries({ ban: ban > 0, continueExceeding, exponentialBackoff });
      const [wrong] = refused.find(([, isSet]) => isSet) ?? [];
      if (wrong !== undefined) {
        throw new TypeError(
          `${wrong} has no effect with this store, which does not count rejected requests`,
        );
      }
      this.#name = name;
      this.#counter = new LimitCounter(client, name, options);
    }

    incr(key: string, callback: FastifyCallback, timeWindow: number, max: number): void {
      answer(this.#counter.take(key, max, timeWindow), callback);
    }

    read(key: string, callback: FastifyCallback, timeWindow: number, max: number): void {
      answer(this.#counter.peek(key, max, timeWindow), callback);
    }

    decr(key: string, callback: FastifyCallback, timeWindow: number, max: number): void {
      const peek = () => this.#counter.peek(key, max, timeWindow);
      answer(this.#counter.giveBack(key, max, timeWindow).then(peek), callback);
    }

    child(settings: FastifySettings): FastifyStore {
      const { method = "", url = "" } = settings.routeInfo ?? {};
      return new ConclaveStore(settings, `${this.#name}-${method}${url}`);
    }
  };
}

function answer(usage: Promise<Usage>, callback: FastifyCallback): void {
  usage.then(
    ({ hits, resetMs }) => callback(null, { current: hits, ttl: resetMs }),
    (error: Error) => callback(error),
  );
}

/** Matches the declaration of `@nestjs/throttler`. */
type NestStorage = {
  increment(
    key: string,
    ttl: number,
    limit: number,
    blockDuration: number,
    throttlerName: string,
  ): Promise<{
    totalHits: number;
    timeToExpire: number;
    isBlocked: boolean;
    timeToBlockExpire: number;
  }>;
};

/**
 * Returns a `@nestjs/throttler` storage whose counters are shared by all processes.
 *
 * @example
 * ```ts
 * import { ThrottlerModule } from "@nestjs/throttler";
 * import { nestThrottlerStorage } from "conclave/client/rate-limit";
 *
 * ThrottlerModule.forRoot({ throttlers: [{ ttl: 60_000, limit: 100 }], storage: nestThrottlerStorage(client) });
 * ```
 */
export function nestThrottlerStorage(
  client: Client,
  options: RateLimitStoreOptions = {},
): NestStorage {
  checkSurplus(arguments, 2);
  checkOptions(options, RULES);
  const { name = "nest", ...more } = options;
  const seconds = (ms: number) => Math.ceil(ms / 1_000);
  /** `peek` rejects during an outage, regardless of `unavailable`. */
  const onFailure = (error: unknown): Pick<RatePermission, "allowed" | "retryAfter"> => {
    if (!isOutage(error) || (more.unavailable ?? "throw") === "throw") throw error;
    return { allowed: more.unavailable === "allow", retryAfter: 1_000 };
  };
  return {
    async increment(key, ttl, limit, blockDuration, throttlerName) {
      const counter = new LimitCounter(client, `${name}-${throttlerName}`, options);
      const blocked = (ms: number) => ({
        totalHits: limit + 1,
        timeToExpire: seconds(ttl),
        isBlocked: true,
        timeToBlockExpire: seconds(ms),
      });
      // A block that outlasts the window is a separate limit with one permit.
      const blocking = { ...more, rate: 1, per: blockDuration };
      const blocks = blockDuration > ttl ? client.limiter(`${name}-blocked`, blocking) : null;
      const block =
        blocks === null ? null : await withHttpStatus(blocks.peek(key).catch(onFailure));
      if (block?.allowed === false) return blocked(block.retryAfter);
      const { hits, resetMs } = await counter.take(key, limit, ttl);
      if (hits > limit) {
        if (blocks !== null) await withHttpStatus(blocks.take(key));
        return blocked(blocks === null ? resetMs : blockDuration);
      }
      const timeToExpire = seconds(resetMs);
      return { totalHits: hits, timeToExpire, isBlocked: false, timeToBlockExpire: 0 };
    },
  };
}
