import { checkOptions, must, mustCount, type Rules } from "../../support/arguments/arguments.ts";
import { type Duration, durationMs, leaseTtlMs } from "../../support/arguments/limits.ts";

/**
 * Options of a session. Set them for the shared session with {@link ConnectOptions.session}, or for a separate one with {@link Session.fork}.
 *
 * @example
 * ```ts
 * import { createClient } from "conclave/client";
 *
 * let progressAtMs = performance.now();
 * await using worker = createClient("http://127.0.0.1:2379", {
 *   session: {
 *     ttl: "15s", // a crash is detected after this time
 *     margin: "5s", // the time that our own work has to stop before the lease expires
 *     renewWhile: () => performance.now() - progressAtMs < 60_000,
 *   },
 * });
 * await worker.locks.request("import", async (lock) => {
 *   await lock.kv.put("state/import/line", "1");
 *   progressAtMs = performance.now();
 * });
 * ```
 */
export interface SessionOptions {
  /**
   * How long the server keeps the lease without a renewal. A crashed holder blocks other clients
   * for up to this long, or longer if the cluster's leader changes. Default `"10s"`.
   */
  readonly ttl?: Duration | undefined;
  /**
   * How long before the lease can expire on the server the client considers the session lost. This is the time that work in progress has to
   * stop. Must be less than two thirds of `ttl`, to leave time for a renewal. Default: 30% of `ttl`.
   */
  readonly margin?: Duration | undefined;
  /**
   * What the standby thread keeps while the event loop is blocked. Default `"main"`.
   * - `"main"`: only a session that has a lock, a job or a barrier's phase. Any other can be lost if
   *   the block lasts for two thirds of `ttl` minus `margin`, which is about 3.7 s by default.
   * - `"worker"`: the session at all times, for up to `stallLimit`. That also covers leaders, shards
   *   and registrations. It cannot be combined with a custom `transport`.
   */
  readonly keepalive?: "main" | "worker" | undefined;
  /**
   * For how long the standby thread renews the session while the event loop is blocked. A hung
   * process holds its locks for at most `stallLimit + ttl`. At least 500 ms. Default: 5 minutes
   * while the session has a lock, a job or a phase, unless `renewWhile` is set. Otherwise `ttl` with
   * `keepalive: "worker"`. It also limits how long a callback keeps its hold after
   * {@link Client.close}, by default to 5 minutes.
   */
  readonly stallLimit?: Duration | undefined;
  /**
   * A health check that is called on the main thread before each renewal. While it returns `false`, the lease is not renewed: the session
   * enters the `doubt` state, and is lost at its deadline. Use it for work that can hang without blocking the event loop. It must not throw.
   * It cannot be called during a block, so the standby thread helps only with `stallLimit` or `keepalive: "worker"`.
   */
  readonly renewWhile?: (() => boolean) | undefined;
  /**
   * Releases everything the session holds as soon as its process is known to have exited, instead of after `ttl`. A dead
   * holder's last write may still be in flight then, so use fences. {@link Session.failover} tells whether it is in effect.
   * Default: only service registrations are released early; `false` turns that off too.
   */
  readonly fastFailover?: boolean | undefined;
}

const RULES: Rules<SessionOptions> = {
  ttl: 0,
  margin: 0,
  keepalive: 0,
  stallLimit: 0,
  renewWhile: "function",
  fastFailover: 0,
};

/** The validated session options, with durations in milliseconds. */
export interface ResolvedSessionOptions {
  readonly ttlMs: number;
  readonly marginMs: number;
  readonly keepalive: "main" | "worker";
  /** Null unless the program has set `stallLimit`. */
  readonly givenStallLimitMs: number | null;
  /** For how long a thread renews the session during a block, whatever it holds. 0: never. */
  readonly stallLimitMs: number;
  /** The same while it has a lock, a job or a phase, if that is longer. */
  readonly blockLimitMs: number;
  readonly renewWhile: () => boolean;
  /** If undefined, it applies to service registrations only. */
  readonly fastFailover?: boolean | undefined;
  /** Whether it holds nothing of the program's, so that its loss is no warning. Default false. */
  readonly isInternal?: boolean;
}

/** The default of `renewWhile`. */
const ALWAYS_RENEW = (): boolean => true;

const TTL_DEFAULT_MS = 10_000;
export const STALL_LIMIT_DEFAULT_MS: number = 5 * 60_000;
const MARGIN_DEFAULT_PART = 0.3;
/** A larger margin would put the deadline before the renewal, which is sent after a third of the TTL. */
const MARGIN_MAX_PART = 2 / 3;
/** About the resolution of timers, ms. A smaller number was probably meant as seconds. */
const MARGIN_NUMBER_MIN = 10;
/** The main thread sends at most ten heartbeats per second, so a shorter limit would be unreliable. */
export const STALL_LIMIT_MIN_MS = 500;

/**
 * Validates the options. Missing ones are taken from `defaults`, except those derived from an explicit `ttl`.
 * @throws RangeError, TypeError
 */
export function resolveSessionOptions(
  options: SessionOptions,
  defaults?: ResolvedSessionOptions,
): ResolvedSessionOptions {
  checkOptions(options, RULES, defaults === undefined ? "session" : undefined);
  const ttlMs =
    options.ttl === undefined
      ? (defaults?.ttlMs ?? TTL_DEFAULT_MS)
      : leaseTtlMs(options.ttl, "ttl");
  if (ttlMs < 1_000)
    throw new RangeError("ttl must be at least 1s, the shortest TTL that the protocol supports");
  const inherited = options.ttl === undefined ? defaults : undefined;
  const keepalive = options.keepalive ?? defaults?.keepalive ?? "main";
  const isThread = keepalive === "main" || keepalive === "worker";
  must(isThread, "keepalive", '"main" or "worker"', keepalive);
  const renewWhile = options.renewWhile ?? defaults?.renewWhile ?? ALWAYS_RENEW;
  const fastFailover = options.fastFailover ?? defaults?.fastFailover;
  const isSwitch = fastFailover === undefined || typeof fastFailover === "boolean";
  must(isSwitch, "fastFailover", "a boolean", fastFailover);
  const stallLimitMs = stallLimitOf(options, inherited);
  return {
    ttlMs,
    marginMs: marginOf(options, ttlMs, inherited),
    keepalive,
    givenStallLimitMs: stallLimitMs,
    stallLimitMs: keepalive === "worker" ? (stallLimitMs ?? ttlMs) : 0,
    blockLimitMs: stallLimitMs ?? (renewWhile === ALWAYS_RENEW ? STALL_LIMIT_DEFAULT_MS : 0),
    renewWhile,
    fastFailover,
  };
}

function marginOf(
  options: SessionOptions,
  ttlMs: number,
  inherited?: ResolvedSessionOptions,
): number {
  const defaultMs = inherited?.marginMs ?? ttlMs * MARGIN_DEFAULT_PART;
  const marginMs = options.margin === undefined ? defaultMs : durationMs(options.margin, "margin");
  const isMistaken = typeof options.margin === "number" && marginMs < MARGIN_NUMBER_MIN;
  const isInside = marginMs > 0 && marginMs < ttlMs * MARGIN_MAX_PART && !isMistaken;
  mustCount(
    isInside,
    "margin",
    `greater than 0 and less than two thirds of ttl (${ttlMs} ms)`,
    marginMs,
  );
  return marginMs;
}

/** @returns null unless the program has set it */
function stallLimitOf(options: SessionOptions, inherited?: ResolvedSessionOptions): number | null {
  if (options.stallLimit === undefined) return inherited?.givenStallLimitMs ?? null;
  const stallLimitMs = durationMs(options.stallLimit, "stallLimit");
  mustCount(stallLimitMs >= STALL_LIMIT_MIN_MS, "stallLimit", "at least 500 ms", stallLimitMs);
  return stallLimitMs;
}
