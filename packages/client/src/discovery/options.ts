import type { Clock } from "@conclave/base";
import { OperationLimit, orAborted, pause } from "../abort.ts";
import { checkOptions, must, mustCount, type Rules } from "../arguments.ts";
import { type Duration, durationMs, leaseTtlMs, timeoutMsOf } from "../limits.ts";
import type { Session } from "../session/session.ts";
import { type PublishOptions, publishedDrainMs } from "./publish.ts";

/** Whether the instance can take calls. `signal` aborts when the answer is no longer waited for. */
export type HealthCheck = (signal: AbortSignal) => boolean | Promise<boolean>;

/** How a health check is asked, in ms. */
interface HealthTerms {
  readonly check: HealthCheck;
  readonly intervalMs: number;
  readonly timeoutMs: number;
}

/**
 * Asks a health check again and again until `signal` aborts, one question at a time. False, a failure and no answer in time
 * are the same: not healthy. `onVerdict` gets null for healthy, else why not.
 */
export async function watchHealth(
  clock: Clock,
  terms: HealthTerms,
  signal: AbortSignal,
  onVerdict: (problem: unknown) => void,
): Promise<void> {
  while (!signal.aborted) {
    const problem = await ask(clock, terms, signal);
    if (signal.aborted) return;
    onVerdict(problem);
    await pause(clock, terms.intervalMs, signal).catch(() => {}); // The loop looks at it.
  }
}

async function ask(clock: Clock, terms: HealthTerms, signal: AbortSignal): Promise<unknown> {
  const { check, timeoutMs } = terms;
  using limit = new OperationLimit(clock, "the health check", { timeoutMs, signal });
  const answering = Promise.resolve().then(() => check(limit.signal));
  try {
    const isHealthy = await orAborted(answering, limit.signal);
    return isHealthy ? null : new Error("the health check returned false");
  } catch (error) {
    return error ?? new Error("the health check failed");
  }
}

/**
 * How {@link Services.register} keeps the entry. All of it is optional.
 *
 * @example
 * ```ts
 * const stop = new AbortController(); // aborts when the process ends
 * await using _me = await client.services.register(
 *   "catalog",
 *   { addr: "10.0.0.5:8080" },
 *   {
 *     health: () => process.memoryUsage().rss < 2 ** 33,
 *     healthInterval: "10s",
 *     healthTimeout: "1s",
 *     whenUnhealthy: "mark", // callers prefer the others, and still see this one
 *     ttl: "15s", // gone so long after a crash
 *     replace: true, // we listen on this address: another holder has crashed or shares the port
 *     timeout: "1m",
 *     drain: 0,
 *     signal: stop.signal,
 *     onError: (error) => console.error("not registered", error),
 *   },
 * );
 * ```
 * @example
 * ```ts
 * // Both go away together, should this process die.
 * const session = client.session.fork({ ttl: "5s" });
 * await using _http = await client.services.register("http", { addr: "10.0.0.5:80" }, { session, drain: 0 });
 * await using _rpc = await client.services.register("rpc", { addr: "10.0.0.5:81" }, { session, drain: 0 });
 * ```
 */
export interface RegisterOptions {
  /**
   * Asked every `healthInterval`, before the first registration too: only a healthy instance is shown as `up`. False, an
   * error, and no answer within `healthTimeout` mean unhealthy; `true` brings it back.
   */
  readonly health?: HealthCheck;
  /** Default `"5s"`. */
  readonly healthInterval?: Duration;
  /** Default `"2s"`. */
  readonly healthTimeout?: Duration;
  /** What becomes of an unhealthy instance: removed, or shown with status `unhealthy`. Default `"remove"`. */
  readonly whenUnhealthy?: "remove" | "mark";
  /**
   * How long the instance is shown as `draining` before it is deleted, when it is closed or the client shuts down. 0 deletes
   * it at once. Default `"1s"`; with `publish`, `"5s"` for Traefik and a second more than the TTL for CoreDNS.
   */
  readonly drain?: Duration;
  /** Also publishes the instance for Traefik or CoreDNS. Without `session`, the registration then gets a session of its own. */
  readonly publish?: PublishOptions;
  /** Gives the registration a session of its own: how long it outlives a crash. Not with `session`. */
  readonly ttl?: Duration;
  /** What it rests on; after its loss, a fork of it. Default: the shared session, after its loss the next one. */
  readonly session?: Session;
  /**
   * Takes over an address that is already registered, by a predecessor that crashed or by another worker on the same port.
   * Use it only if this process listens on the address. Workers that share a port all set it: the address is then listed
   * for as long as one of them is registered. Default false: wait until the other registration has ended.
   */
  readonly replace?: boolean;
  /** For the first registration, waiting for the other one included. Default `"30s"`. */
  readonly timeout?: Duration;
  /** Until the first registration: gives it up. Then: ends it, as disposing of it does. */
  readonly signal?: AbortSignal;
  /**
   * Receives errors that keep the instance from being registered, such as denied credentials. The registration keeps
   * retrying. Outages are not reported; see `state`. Default: one process warning for each error code.
   */
  readonly onError?: (error: unknown) => void;
}

/** Options, checked, in ms. */
export interface RegisterTerms {
  readonly onError: RegisterOptions["onError"];
  readonly health: HealthTerms | null;
  readonly whenUnhealthy: "remove" | "mark";
  readonly drainMs: number;
  readonly publish: PublishOptions;
  /** Null: no session of its own. */
  readonly ttl: Duration | null;
  readonly session: Session | null;
  readonly replace: boolean;
  readonly timeoutMs: number;
}

const REGISTER_RULES: Rules<RegisterOptions> = {
  health: "function",
  healthInterval: 0,
  healthTimeout: 0,
  whenUnhealthy: ["remove", "mark"],
  drain: 0,
  publish: { name: 0, traefik: 0, coredns: { zone: 0, path: 0, ttl: 0 } },
  ttl: 0,
  session: 0,
  replace: 0,
  timeout: 0,
  signal: "signal",
  onError: "function",
};

/** @throws TypeError, RangeError */
export function registerTerms(options: RegisterOptions): RegisterTerms {
  checkOptions(options, REGISTER_RULES);
  const { health, whenUnhealthy = "remove", ttl = null, session = null, publish = {} } = options;
  if (ttl !== null && session !== null) throw new TypeError("either ttl or session, not both");
  if (typeof publish.traefik !== "boolean" && publish.traefik !== undefined) {
    checkOptions(publish.traefik, { root: 0 }, "publish.traefik");
  }
  const intervalMs = durationMs(options.healthInterval ?? "5s", "healthInterval");
  mustCount(intervalMs >= 1, "healthInterval", "1 ms or more", intervalMs);
  const timeoutMs = durationMs(options.healthTimeout ?? "2s", "healthTimeout");
  if (ttl !== null) leaseTtlMs(ttl, "ttl");
  return {
    health: health === undefined ? null : { check: health, intervalMs, timeoutMs },
    whenUnhealthy,
    drainMs: durationMs(options.drain ?? Math.max(1_000, publishedDrainMs(publish)), "drain"),
    publish,
    ttl,
    session,
    replace: options.replace ?? false,
    timeoutMs: timeoutMsOf(options.timeout ?? "30s"),
    onError: options.onError ?? undefined,
  };
}

/**
 * How one endpoint is chosen of several.
 * - `round-robin`: in turn, each as often as its weight says
 * - `random`: at random, by weight
 * - `p2c`: of two at random, the one with less under way and fewer recent failures for its weight
 */
export type Balance = "round-robin" | "random" | "p2c";

/**
 * How {@link Services.use} picks. All of it is optional.
 *
 * @example
 * ```ts
 * const stop = new AbortController();
 * await using catalog = await client.services.use("catalog", {
 *   balance: "round-robin",
 *   prefer: { zone: "a", min: 2 }, // stay in the zone while two there are up
 *   signal: stop.signal,
 *   onError: (error) => console.error("the list may be stale", error),
 * });
 * console.log(catalog.endpoints.length);
 * ```
 */
export interface UseOptions {
  /** Default `"p2c"`. */
  readonly balance?: Balance;
  /**
   * Stay in this zone while it has at least `min` endpoints (default 1) that are up and were not reported; else take all
   * zones.
   */
  readonly prefer?: { readonly zone: string; readonly min?: number };
  /** Wait this long for a first endpoint. Default: do not wait, the view may be empty. */
  readonly wait?: Duration;
  /** Ends the view. Pending calls and loops reject with CANCELLED. */
  readonly signal?: AbortSignal;
  /** Receives errors that keep the view from updating; see {@link MirrorOptions.onError}. */
  readonly onError?: (error: unknown) => void;
}

/** Options, checked, in ms. */
export interface BalanceTerms {
  readonly balance: Balance;
  readonly zone: string | null;
  readonly zoneMin: number;
}

const USE_RULES: Rules<UseOptions> = {
  balance: ["round-robin", "random", "p2c"],
  prefer: { zone: 0, min: 0 },
  wait: 0,
  onError: "function",
  signal: "signal",
};

/** @throws TypeError, RangeError */
export function balanceTerms(options: UseOptions): BalanceTerms {
  checkOptions(options, USE_RULES);
  const { balance = "p2c", prefer } = options;
  const { zone = null, min: zoneMin = 1 } = prefer ?? {};
  must(zone === null || typeof zone === "string", "prefer.zone", "text", zone);
  mustCount(zoneMin >= 1, "prefer.min", "1 or more", zoneMin);
  return { balance, zone, zoneMin };
}

/** @throws RangeError */
export function waitMsOf({ wait }: UseOptions): number | null {
  return wait === undefined ? null : timeoutMsOf(wait, "wait");
}
