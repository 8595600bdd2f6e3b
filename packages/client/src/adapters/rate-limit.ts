import type { Client } from "../client.ts";
import { ConclaveError } from "../errors.ts";
import type { Limiter, LimiterOptions, RatePermission } from "../rate-limits/limiter.ts";

/**
 * What the stores take, beside what the framework's own limiter is told.
 *
 * @example
 * ```ts
 * import { expressRateLimitStore } from "conclave/client/rate-limit";
 *
 * const store = expressRateLimitStore(client, { name: "search", unavailable: "allow", timeout: "200ms" });
 * ```
 */
export interface RateLimitStoreOptions extends Pick<LimiterOptions, "unavailable" | "timeout"> {
  /** Tells limits apart: those with the same name count together. Default: the framework's. */
  readonly name?: string;
}

/** How often a key was used in the last `per`, as frameworks count: one more than the limit if there was nothing left. */
interface Usage {
  readonly hits: number;
  readonly resetMs: number;
}

/** What a `keyGenerator` returns: often the number of a user, or a header that is missing. */
type Key = string | number | undefined;

/** The limits of one store: frameworks tell the rate with each call, or once. */
class LimitCounter {
  readonly #client: Client;
  readonly #name: string;
  readonly #options: RateLimitStoreOptions;

  constructor(client: Client, name: string, options: RateLimitStoreOptions) {
    this.#client = client;
    this.#name = name;
    this.#options = options;
  }

  async take(key: Key, rate: number, per: number): Promise<Usage> {
    if (rate < 1) return { hits: 1, resetMs: per };
    return usageOf(await answered(this.#limiter(rate, per).take(String(key))), rate, per);
  }

  async peek(key: Key, rate: number, per: number): Promise<Usage> {
    if (rate < 1) return { hits: 0, resetMs: 0 };
    const { remaining } = await answered(this.#limiter(rate, per).peek(String(key)));
    return { hits: rate - remaining, resetMs: per };
  }

  async giveBack(key: Key, rate: number, per: number): Promise<void> {
    if (rate >= 1) await answered(this.#limiter(rate, per).giveBack(String(key)));
  }

  async reset(key: Key, rate: number, per: number): Promise<void> {
    if (rate >= 1) await answered(this.#limiter(rate, per).reset(String(key)));
  }

  #limiter(rate: number, per: number): Limiter {
    const { name: _, ...options } = this.#options;
    return this.#client.limiter(this.#name, { ...options, rate, per });
  }
}

/**
 * Has frameworks answer with 503 when the server cannot be asked. They show the message of such an error to the customer, so it has no
 * addresses; the cause has them.
 */
async function answered<Result>(asking: Promise<Result>): Promise<Result> {
  try {
    return await asking;
  } catch (cause) {
    if (!(cause instanceof ConclaveError)) throw cause;
    const message = "the rate limit cannot be checked at the moment";
    const error = new ConclaveError(cause.code, cause.outcome, message, { cause });
    const headers = { "retry-after": "1" };
    throw Object.assign(error, { status: 503, statusCode: 503, expose: false, headers });
  }
}

const usageOf = (
  { allowed, remaining, retryAfter }: RatePermission,
  rate: number,
  per: number,
): Usage =>
  allowed ? { hits: rate - remaining, resetMs: per } : { hits: rate + 1, resetMs: retryAfter };

/** As express-rate-limit declares it. */
interface ExpressStore {
  init(options: object): void;
  readonly prefix: string;
  increment(key: string): Promise<{ totalHits: number; resetTime: Date | undefined }>;
  decrement(key: string): Promise<void>;
  resetKey(key: string): Promise<void>;
  get(key: string): Promise<{ totalHits: number; resetTime: Date | undefined }>;
}

/**
 * A store for `express-rate-limit`, with which all processes count together. Its `limit` has to be a number.
 *
 * @example
 * ```ts
 * import { expressRateLimitStore } from "conclave/client/rate-limit";
 * import express from "express";
 * import { rateLimit } from "express-rate-limit";
 *
 * const app = express();
 * app.use(rateLimit({ windowMs: 60_000, limit: 100, store: expressRateLimitStore(client) }));
 * ```
 */
export function expressRateLimitStore(
  client: Client,
  options: RateLimitStoreOptions = {},
): ExpressStore {
  const { name = "express" } = options;
  const counter = new LimitCounter(client, name, options);
  let settings: { readonly limit?: unknown; readonly windowMs?: number } = {};
  const terms = (): readonly [rate: number, per: number] => {
    const { limit, windowMs = 60_000 } = settings;
    if (typeof limit === "number") return [limit, windowMs];
    const remedy = "make a rateLimit() for each limit, or ask client.limiter() yourself";
    throw new TypeError(`limit must be a number for this store, got ${typeof limit}: ${remedy}`);
  };
  const told = ({ hits, resetMs }: Usage) => ({
    totalHits: hits,
    resetTime: new Date(Date.now() + resetMs),
  });
  return {
    prefix: `${name}/`,
    init: (given) => {
      settings = given;
    },
    increment: async (key) => told(await counter.take(key, ...terms())),
    decrement: async (key) => counter.giveBack(key, ...terms()),
    resetKey: async (key) => counter.reset(key, ...terms()),
    get: async (key) => told(await counter.peek(key, ...terms())),
  };
}

type FastifyCallback = (error: Error | null, result?: { current: number; ttl: number }) => void;

/** As `@fastify/rate-limit` declares it. */
interface FastifyStore {
  incr(key: string, callback: FastifyCallback, timeWindow: number, max: number): void;
  read(key: string, callback: FastifyCallback, timeWindow: number, max: number): void;
  decr(key: string, callback: FastifyCallback, timeWindow: number, max: number): void;
  child(routeOptions: object): FastifyStore;
}

/** What this store cannot do, for it counts nothing that is refused. */
interface FastifySettings {
  readonly ban?: number;
  readonly continueExceeding?: boolean;
  readonly exponentialBackoff?: boolean;
  readonly routeInfo?: { readonly method?: unknown; readonly url?: string };
}

/**
 * A store for `@fastify/rate-limit`, with which all processes count together. What is refused is not counted: so it takes no `ban` above 0,
 * no `continueExceeding` and no `exponentialBackoff`.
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
  return class ConclaveStore implements FastifyStore {
    readonly #name: string;
    readonly #counter: LimitCounter;

    constructor(settings: FastifySettings, name = options.name ?? "fastify") {
      const { ban = -1, continueExceeding, exponentialBackoff } = settings;
      const refused = Object.entries({ ban: ban > 0, continueExceeding, exponentialBackoff });
      const [wrong] = refused.find(([, isSet]) => isSet) ?? [];
      if (wrong !== undefined) {
        throw new TypeError(`${wrong} has no effect with this store, which counts no refusals`);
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
      const giving = this.#counter.giveBack(key, max, timeWindow);
      answer(
        giving.then(() => this.#counter.peek(key, max, timeWindow)),
        callback,
      );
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

/** As `@nestjs/throttler` declares it. */
interface NestStorage {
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
}

/**
 * A storage for `@nestjs/throttler`, with which all processes count together.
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
  const { name = "nest", ...more } = options;
  const seconds = (ms: number) => Math.ceil(ms / 1_000);
  return {
    async increment(key, ttl, limit, blockDuration, throttlerName) {
      const counter = new LimitCounter(client, `${name}-${throttlerName}`, options);
      const blocked = (ms: number) => ({
        totalHits: limit + 1,
        timeToExpire: seconds(ttl),
        isBlocked: true,
        timeToBlockExpire: seconds(ms),
      });
      // Who asked too often is kept out for longer than the window: a limit of its own, of one permit.
      const terms = { ...more, rate: 1, per: blockDuration };
      const blocks = blockDuration > ttl ? client.limiter(`${name}-blocked`, terms) : null;
      const block = blocks === null ? null : await answered(blocks.peek(key));
      if (block?.allowed === false) return blocked(block.retryAfter);
      const { hits, resetMs } = await counter.take(key, limit, ttl);
      if (hits > limit) {
        if (blocks !== null) await answered(blocks.take(key));
        return blocked(blocks === null ? resetMs : blockDuration);
      }
      return {
        totalHits: hits,
        timeToExpire: seconds(resetMs),
        isBlocked: false,
        timeToBlockExpire: 0,
      };
    },
  };
}
