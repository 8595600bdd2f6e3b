import { inspect } from "node:util";
import { deferred, type Timer } from "@conclave/base";
import { onAbort } from "../abort.ts";
import { ConclaveError } from "../errors.ts";
import { Backoff, isKind, isOutage } from "../retry.ts";
import type { Runtime } from "../runtime.ts";
import type { WorkerRecord } from "./format.ts";
import type { ResolvedRunOptions } from "./options.ts";
import type { Shard } from "./shard.ts";

/** The work on one shard. It should run until `shard.signal` aborts. */
export type ShardBody = (shard: Shard) => unknown;

/** The delay before a body that has returned by itself starts again. */
const RESTART_DELAY_MS = 1_000;
const BACKOFF_MIN_MS = 200;
const BACKOFF_MAX_MS = 30_000;
/** A body that runs for this long has recovered from its earlier failures. */
const RECOVERED_AFTER_MS = 60_000;
/** Failures are forgotten after this long, so that a shard that fails everywhere is tried here again. */
const FORGET_AFTER_MS = 300_000;
/** Outage errors of a shard that are ignored until it recovers. Count. */
const OUTAGES_IGNORED = 3;
/** Failing shards in a registration. Count. Further ones stay on this worker and keep backing off. */
const FAILING_MAX = 256;
const ERROR_LENGTH_MAX = 200;

interface Failures {
  count: number;
  outages: number;
  readonly backoff: Backoff;
}

/** Runs the bodies of one worker, across its sessions: their grace period, their backoff and their failures. */
export class ShardRunner implements AsyncDisposable {
  /** Called when a shard may be started again. */
  onReady: (id: string) => void = () => {};
  /** Called when {@link failing} has changed. */
  onFailingChanged: () => void = () => {};
  readonly #runtime: Runtime;
  readonly #body: ShardBody;
  readonly #options: ResolvedRunOptions;
  readonly #report: (error: unknown, id: string) => void;
  /** Shards whose body is running, even after a loss, or that wait for their restart. */
  readonly #busy = new Set<string>();
  readonly #failures = new Map<string, Failures>();
  readonly #failing = new Map<string, string>();
  readonly #restartTimers = new Map<string, Timer>();
  readonly #forgetTimers = new Map<string, Timer>();
  /** One for each running body. It resolves when the body has ended or exceeded its grace period. */
  readonly #running = new Set<Promise<void>>();
  #isDisposed = false;

  constructor(
    runtime: Runtime,
    body: ShardBody,
    options: ResolvedRunOptions,
    report: (error: unknown, id: string) => void,
  ) {
    this.#runtime = runtime;
    this.#body = body;
    this.#options = options;
    this.#report = report;
  }

  get failing(): WorkerRecord["failing"] {
    return [...this.#failing];
  }

  /** One process never runs two bodies of a shard at once, however late the first one ends. */
  isReady(id: string): boolean {
    return !this.#busy.has(id);
  }

  /** Runs the body, and then ends the ownership. Requires: the shard is ready. Never rejects. */
  async run(shard: Shard): Promise<void> {
    const { id, signal } = shard;
    this.#busy.add(id);
    if (this.#failures.has(id)) this.#forgetAfter(id, RECOVERED_AFTER_MS);
    const over = deferred<void>();
    this.#running.add(over.promise);
    let grace: Timer | undefined;
    let isOverrun = false;
    const stopListening = onAbort(signal, () => {
      grace = this.#runtime.clock.setTimer(this.#options.graceMs, () => {
        isOverrun = true;
        this.#onOverrun(shard);
        over.resolve();
      });
    });
    let delayMs = 0;
    try {
      await this.#body(shard);
      if (!signal.aborted) {
        delayMs = RESTART_DELAY_MS;
        this.#forget(id);
      }
    } catch (error) {
      if (!signal.aborted) delayMs = this.#onFailed(id, error);
      else if (!isCausedBy(signal, error)) this.#report(error, id);
    }
    stopListening();
    grace?.cancel();
    shard.end("released");
    this.#running.delete(over.promise);
    over.resolve();
    if (isOverrun) this.#forget(id);
    const restart = () => {
      this.#busy.delete(id);
      this.onReady(id);
    };
    if (delayMs === 0) restart();
    else this.#setTimer(this.#restartTimers, id, delayMs, restart);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true;
    for (const timer of this.#restartTimers.values()) timer.cancel();
    for (const timer of this.#forgetTimers.values()) timer.cancel();
    await Promise.all(this.#running);
  }

  /** @returns the delay before the next attempt */
  #onFailed(id: string, error: unknown): number {
    const backoff = new Backoff(this.#runtime.prng, BACKOFF_MIN_MS, BACKOFF_MAX_MS);
    const failures = this.#failures.get(id) ?? { count: 0, outages: 0, backoff };
    this.#failures.set(id, failures);
    this.#forgetAfter(id, FORGET_AFTER_MS);
    // An outage says nothing about the shard or the worker. But every start follows a successful claim, so errors that keep
    // coming have another cause, such as a lock that is never granted.
    if (isOutage(error) && failures.outages < OUTAGES_IGNORED) failures.outages += 1;
    else {
      failures.count += 1;
      if (failures.count > this.#options.retries) this.#markFailing(id, error);
      this.#report(error, id);
    }
    return failures.backoff.nextDelayMs();
  }

  /** The shard counts as failing until its body ends, because it cannot be started here. */
  #onOverrun(shard: Shard): void {
    const message = `the body of shard ${JSON.stringify(shard.id)} did not end within ${this.#options.graceMs} ms after its signal aborted, and may overlap with the next owner; pass shard.signal to the work, or raise grace`;
    const error = new ConclaveError("TIMEOUT", "unknown", message);
    shard.end("deleted", error);
    this.#forgetTimers.get(shard.id)?.cancel();
    this.#markFailing(shard.id, error);
    this.#report(error, shard.id);
  }

  #markFailing(id: string, error: unknown): void {
    if (!this.#failing.has(id) && this.#failing.size >= FAILING_MAX) return;
    const isNew = !this.#failing.has(id);
    const message = error instanceof Error ? String(error.message) : inspect(error);
    this.#failing.set(id, message.slice(0, ERROR_LENGTH_MAX));
    if (isNew) this.onFailingChanged();
  }

  #forgetAfter(id: string, delayMs: number): void {
    this.#setTimer(this.#forgetTimers, id, delayMs, () => this.#forget(id));
  }

  #forget(id: string): void {
    this.#failures.delete(id);
    if (this.#failing.delete(id)) this.onFailingChanged();
  }

  #setTimer(timers: Map<string, Timer>, id: string, delayMs: number, act: () => void): void {
    timers.get(id)?.cancel();
    if (this.#isDisposed) return;
    const timer = this.#runtime.clock.setTimer(delayMs, () => {
      timers.delete(id);
      act();
    });
    timers.set(id, timer);
  }
}

/** Whether a body threw only because its signal aborted. */
function isCausedBy(signal: AbortSignal, error: unknown): boolean {
  if (error === signal.reason || isKind(error, "stopped", "lost", "outage")) return true;
  return error instanceof Error && error.name === "AbortError";
}
