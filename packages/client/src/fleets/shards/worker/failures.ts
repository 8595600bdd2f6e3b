/** Counts the failures of each shard on one worker, and decides when it has no retries left. */
import { inspect } from "node:util";
import { Backoff, isOutage } from "../../../support/runtime/retry.ts";
import type { Runtime } from "../../../support/runtime/runtime.ts";
import type { WorkerRecord } from "../group/format.ts";

const BACKOFF_MIN_MS = 200;
const BACKOFF_MAX_MS = 30_000;
/** A body that runs for this long has recovered from its earlier failures. */
const RECOVERED_AFTER_MS = 60_000;
/** Failures are forgotten after this long, so that a shard that fails everywhere is tried again. */
const FORGET_AFTER_MS = 300_000;
const RETRIES_DEFAULT = 3;
/** By default, the retries end early on a worker on which most shards have failed for this long. */
const WIDESPREAD_AFTER_MS = 4_000;
/** The fewest failing shards that suggest a problem of the worker. Count. */
export const WIDESPREAD_MIN = 3;
/** Outage errors of a shard that are ignored until it recovers. Count. */
const OUTAGES_IGNORED = 3;
/** Failing shards in a registration. Count. With more, the worker as a whole is failing. */
export const FAILING_MAX = 256;
const ERROR_LENGTH_MAX = 200;

/** The recent failures of one shard. */
interface Streak {
  readonly sinceMs: number;
  readonly backoff: Backoff;
  /** The failures that count against its retries. */
  count: number;
  /** Those that were ignored. Count. */
  outages: number;
  /** When it is forgotten. */
  expiryMs: number;
}

export class Failures {
  readonly #runtime: Runtime;
  /** Null: the default. */
  readonly #retries: number | null;
  readonly #streaks = new Map<string, Streak>();
  /** The shards without retries left, with their last errors. */
  readonly #failing = new Map<string, string>();

  constructor(runtime: Runtime, retries: number | null) {
    this.#runtime = runtime;
    this.#retries = retries;
  }

  /** The first {@link FAILING_MAX} shards without retries left. */
  get failing(): WorkerRecord["failing"] {
    const entries = this.#failing.entries();
    const length = Math.min(this.#failing.size, FAILING_MAX);
    return Array.from({ length }, () => entries.next().value!);
  }

  get failingCount(): number {
    return this.#failing.size;
  }

  hasFailed(id: string): boolean {
    return this.#streaks.has(id);
  }

  /** Records a failure. @returns the delay before the restart, and whether the failure counts */
  add(id: string, error: unknown): { readonly delayMs: number; readonly counts: boolean } {
    const streak = this.#streaks.get(id) ?? this.#beginStreak(id);
    this.#forgetAfter(id, FORGET_AFTER_MS);
    // An outage says nothing about the shard or the worker. But every start follows a successful
    // claim, so errors that keep coming have another cause, such as a lock that is never granted.
    const isIgnored = isOutage(error) && streak.outages < OUTAGES_IGNORED;
    if (isIgnored) streak.outages += 1;
    else streak.count += 1;
    return { delayMs: streak.backoff.nextDelayMs(), counts: !isIgnored };
  }

  /**
   * Whether a shard has no retries left. Requires: it has failed.
   * @param shardCount the number of shards that the worker has
   */
  isExhausted(id: string, shardCount: number): boolean {
    const { count, sinceMs } = this.#streaks.get(id)!;
    if (this.#retries !== null) return count > this.#retries;
    if (count > RETRIES_DEFAULT) return true;
    // If most shards fail, the worker is the likely cause, and slow retries only delay their move.
    const isWidespread = this.#streaks.size >= Math.max(WIDESPREAD_MIN, shardCount / 2);
    const hasLasted = count > 1 && this.#runtime.clock.nowMs() - sinceMs >= WIDESPREAD_AFTER_MS;
    return isWidespread && hasLasted;
  }

  markFailing(id: string, error: unknown): void {
    const message = error instanceof Error ? String(error.message) : inspect(error);
    this.#failing.set(id, message.slice(0, ERROR_LENGTH_MAX));
  }

  /** No longer reports these shards as failing. They get no retries back. */
  unmarkFailing(isChosen: (id: string) => boolean): void {
    for (const id of this.#failing.keys()) if (isChosen(id)) this.#failing.delete(id);
  }

  onStarted(id: string): void {
    this.#forgetAfter(id, RECOVERED_AFTER_MS);
  }

  /** A body that is stopped early has not shown that it recovered. */
  onStopped(id: string): void {
    this.#forgetAfter(id, FORGET_AFTER_MS);
  }

  /** Keeps the failures until {@link forget} is called. */
  keep(id: string): void {
    this.#forgetAfter(id, Number.POSITIVE_INFINITY);
  }

  forget(id: string): void {
    this.#streaks.delete(id);
    this.#failing.delete(id);
  }

  forgetExpired(): void {
    const nowMs = this.#runtime.clock.nowMs();
    for (const [id, { expiryMs }] of this.#streaks) if (expiryMs <= nowMs) this.forget(id);
  }

  #beginStreak(id: string): Streak {
    const { clock, prng } = this.#runtime;
    const backoff = new Backoff(prng, BACKOFF_MIN_MS, BACKOFF_MAX_MS);
    const streak = { sinceMs: clock.nowMs(), backoff, count: 0, outages: 0, expiryMs: 0 };
    this.#streaks.set(id, streak);
    return streak;
  }

  #forgetAfter(id: string, delayMs: number): void {
    const streak = this.#streaks.get(id);
    if (streak !== undefined) streak.expiryMs = this.#runtime.clock.nowMs() + delayMs;
  }
}
