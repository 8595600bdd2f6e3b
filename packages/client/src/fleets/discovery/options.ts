import type { Session } from "../../etcd/session/session.ts";
import { checkOptions, must, mustCount, type Rules } from "../../support/arguments/arguments.ts";
import {
  type Duration,
  durationMs,
  leaseTtlMs,
  timeoutMsOf,
} from "../../support/arguments/limits.ts";
import type { Json } from "./endpoint.ts";
import type { HealthCheck, HealthCheckOptions } from "./health.ts";
import { type PublishOptions, publishedDrainMs } from "./publish.ts";

/**
 * Options of {@link Services.register}.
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
 *     healthFailures: 3,
 *     healthSuccesses: 2,
 *     whenUnhealthy: "mark", // stays listed, but callers prefer other instances
 *     ttl: "15s", // removed this long after a crash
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
 * // If this process crashes, both are removed together.
 * const session = client.session.fork({ ttl: "5s" });
 * await using _http = await client.services.register("http", { addr: "10.0.0.5:80" }, { session, drain: 0 });
 * await using _rpc = await client.services.register("rpc", { addr: "10.0.0.5:81" }, { session, drain: 0 });
 * ```
 */
export interface RegisterOptions {
  /**
   * A health check that runs before the first registration and then every `healthInterval`. Only a healthy instance is listed as `up`.
   * The check fails if it returns `false`, throws, or exceeds `healthTimeout`. A result that is not
   * a boolean makes `register` reject with a TypeError, and later counts as that error. Operators
   * see the message of its error as the reason.
   */
  readonly health?: HealthCheck | undefined;
  /** The interval between health checks. Default `"5s"`. */
  readonly healthInterval?: Duration | undefined;
  /** The time limit for one health check, not counting a blocked event loop. Default `"2s"`. */
  readonly healthTimeout?: Duration | undefined;
  /** Consecutive failed checks after which a healthy instance becomes unhealthy. The first check always decides alone. Default 1. */
  readonly healthFailures?: number | undefined;
  /** Consecutive successful checks after which an unhealthy instance becomes healthy. Default 1. */
  readonly healthSuccesses?: number | undefined;
  /** Whether callers stop seeing an unhealthy instance, or see it with the status `unhealthy`. Default `"remove"`. */
  readonly whenUnhealthy?: "remove" | "mark" | undefined;
  /**
   * How long the instance is shown as `draining` before it is deleted, when it is closed or the client shuts down. 0 deletes
   * it at once. Default `"1s"`; with `publish`, `"5s"` for Traefik and a second more than the TTL for CoreDNS.
   */
  readonly drain?: Duration | undefined;
  /** Also publishes the instance for Traefik or CoreDNS. Without `session`, the registration then gets a session of its own. */
  readonly publish?: PublishOptions | undefined;
  /**
   * Gives the registration its own session with this TTL, which limits how long it stays listed after a crash. Cannot be combined with
   * `session`.
   */
  readonly ttl?: Duration | undefined;
  /**
   * The session that holds the registration. If it is lost, a fork of it is used. Default: the
   * client's shared session, or a second one with its options once the client uses locks, jobs or
   * phases, which keep their session while the process hangs.
   */
  readonly session?: Session | undefined;
  /**
   * Takes over an address that is already registered, by a predecessor that crashed or by another worker on the same port.
   * Use it only if this process listens on the address. Workers that share a port all set it: the address is then listed
   * for as long as one of them is registered, except for a moment when one takes over from another.
   * Default false: wait until the other registration has ended.
   */
  readonly replace?: boolean | undefined;
  /** The time limit for the initial registration, including any wait for the address to become free. Default `"30s"`. */
  readonly timeout?: Duration | undefined;
  /** Cancels the initial registration. After that, aborting the signal closes the registration. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Receives errors that keep the instance from being registered, such as denied credentials or a health check that throws.
   * The registration keeps retrying. Outages are not reported; see `state`. Default: one process warning for each error code.
   */
  readonly onError?: ((error: unknown) => void) | undefined;
}

export interface ResolvedRegisterOptions {
  readonly onError: RegisterOptions["onError"];
  readonly health: HealthCheckOptions | null;
  readonly whenUnhealthy: "remove" | "mark";
  readonly drainMs: number;
  readonly publish: PublishOptions;
  /** Null if the registration has no session of its own. */
  readonly ttl: Duration | null;
  readonly session: Session | null;
  readonly replace: boolean;
  readonly timeoutMs: number;
}

const REGISTER_RULES: Rules<RegisterOptions> = {
  health: "function",
  healthInterval: 0,
  healthTimeout: 0,
  healthFailures: 0,
  healthSuccesses: 0,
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
export function resolveRegisterOptions(options: RegisterOptions): ResolvedRegisterOptions {
  checkOptions(options, REGISTER_RULES);
  const { health, whenUnhealthy = "remove", ttl = null, session = null, publish = {} } = options;
  if (ttl !== null && session !== null) throw new TypeError("pass either ttl or session, not both");
  if (typeof publish.traefik !== "boolean" && publish.traefik !== undefined) {
    checkOptions(publish.traefik, { root: 0 }, "publish.traefik");
  }
  const intervalMs = durationMs(options.healthInterval ?? "5s", "healthInterval");
  mustCount(intervalMs >= 1, "healthInterval", "at least 1 ms", intervalMs);
  const timeoutMs = durationMs(options.healthTimeout ?? "2s", "healthTimeout");
  const { healthFailures: failures = 1, healthSuccesses: successes = 1 } = options;
  const counts = { healthFailures: failures, healthSuccesses: successes };
  for (const [name, count] of Object.entries(counts)) {
    mustCount(Number.isSafeInteger(count) && count >= 1, name, "an integer of at least 1", count);
  }
  if (ttl !== null) leaseTtlMs(ttl, "ttl");
  return {
    health:
      health === undefined ? null : { check: health, intervalMs, timeoutMs, failures, successes },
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
 * The load-balancing policy.
 * - `round-robin`: weighted round-robin, from a random start.
 * - `random`: weighted random choice.
 * - `p2c` (power of two choices): weighted random choice, but a second choice is used if the first has too many calls in flight.
 */
export type Balance = "round-robin" | "random" | "p2c";

/**
 * Options of {@link Services.use}.
 *
 * @example
 * ```ts
 * const stop = new AbortController();
 * const catalog = await client.services.use("catalog", {
 *   balance: "round-robin",
 *   where: { version: "2" },
 *   prefer: { zone: "a", min: 2 }, // use only this zone while at least two of its instances are up
 *   signal: stop.signal,
 *   onError: (error) => console.error("the list may be stale", error),
 * });
 * console.log(catalog.endpoints.length);
 * await catalog.close();
 * ```
 */
export interface UseOptions {
  /** The load-balancing policy. Default `"p2c"`. */
  readonly balance?: Balance | undefined;
  /**
   * Includes only instances whose `meta` has all these fields with equal values; `2` does not equal `"2"`. The view never falls back to
   * other instances. Default: all instances.
   */
  readonly where?: { readonly [name: string]: Json } | undefined;
  /** Uses only endpoints in this zone while at least `min` of them (default 1) are up and not reported as failing. Otherwise uses all zones. */
  readonly prefer?: { readonly zone: string; readonly min?: number | undefined } | undefined;
  /** How long to wait for the first endpoint. Default: no wait, so the view may be empty. */
  readonly wait?: Duration | undefined;
  /** Ends the view. Pending calls and loops reject with CANCELLED. */
  readonly signal?: AbortSignal | undefined;
  /** Receives errors that keep the view from updating; see {@link MirrorOptions.onError}. */
  readonly onError?: ((error: unknown) => void) | undefined;
}

/**
 * Options of {@link Service.pick}, {@link Service.call} and {@link Service.fetch}.
 *
 * @example
 * ```ts
 * await using _me = await client.services.register("carts", { addr: "10.0.0.5:80" }, { drain: 0 });
 * await using carts = await client.services.use("carts", { wait: "5s" });
 * console.log(carts.pick({ affinityKey: "customer-7" }).addr); // 10.0.0.5:80
 * ```
 */
export interface PickOptions {
  /**
   * Calls with the same key go to the same instance while it is available, in every process and
   * regardless of `balance` and `prefer`. This gives no exclusion: while instances change, two of
   * them can get calls for one key. Default: the view's policy chooses.
   */
  readonly affinityKey?: string | undefined;
}

/** @throws TypeError */
export function checkedKey(key: string | undefined): string | undefined {
  must(key === undefined || typeof key === "string", "affinityKey", "a string", key);
  return key;
}

export interface BalancerOptions {
  readonly balance: Balance;
  readonly zone: string | null;
  readonly zoneMin: number;
}

const USE_RULES: Rules<UseOptions> = {
  balance: ["round-robin", "random", "p2c"],
  where: 0,
  prefer: { zone: 0, min: 0 },
  wait: 0,
  onError: "function",
  signal: "signal",
};

/** @throws TypeError, RangeError */
export function resolveBalancerOptions(options: UseOptions): BalancerOptions {
  checkOptions(options, USE_RULES);
  const { balance = "p2c", prefer } = options;
  const { zone = null, min: zoneMin = 1 } = prefer ?? {};
  must(zone === null || typeof zone === "string", "prefer.zone", "a string", zone);
  mustCount(zoneMin >= 1, "prefer.min", "at least 1", zoneMin);
  return { balance, zone, zoneMin };
}
