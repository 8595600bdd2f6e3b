import { causesOf, isStaleFence } from "../../../lifecycle/callback-errors.ts";
import { type CallbackEnd, runCallback } from "../../../lifecycle/run-callback.ts";
import { ConclaveError } from "../../../support/errors/errors.ts";
import type { Runtime } from "../../../support/runtime/runtime.ts";
import type { WorkerRecord } from "../group/format.ts";
import type { ResolvedRunOptions } from "../group/options.ts";
import { BodyTable, READY } from "./body-table.ts";
import { FAILING_MAX, Failures, WIDESPREAD_MIN } from "./failures.ts";
import type { Shard } from "./shard.ts";

/** The work on one shard. It should run until `shard.signal` aborts. */
export type ShardBody = (shard: Shard) => unknown;

/** The delay before a body that has returned by itself starts again. */
const RESTART_DELAY_MS = 1_000;
/** The interval at which a failing worker restarts a shard, whatever its backoff. */
const EARLY_RESTART_MS = 1_000;

const isFencedOff = (error: unknown): boolean => causesOf(error).some(isStaleFence);

interface RunnerOptions extends Pick<ResolvedRunOptions, "graceMs" | "retries"> {
  readonly body: ShardBody;
  /** @param isStopped whether the shard's signal had aborted, so that it does not restart here */
  report(error: unknown, id: string, isStopped: boolean): void;
}

/**
 * Runs the bodies of one worker, across its sessions. One process never runs two bodies of a shard
 * at once, however late the first one ends: see {@link BodyTable}.
 */
export class ShardRunner implements AsyncDisposable {
  /** Called when a shard may be started again. */
  onReady: (id: string) => void = () => {};
  /** Called whenever a shard fails with no retries left, with the time for which its body ran. */
  onExhausted: (ranMs: number) => void = () => {};
  /** Whether any body has started. */
  hasRun = false;
  readonly #runtime: Runtime;
  readonly #options: RunnerOptions;
  readonly #bodies = new BodyTable();
  readonly #failures: Failures;
  /** Each resolves when a body ends or exceeds its grace period. */
  readonly #runs = new Set<Promise<void>>();
  /** When the last body that returned by itself had started. */
  #returnedSinceMs = Number.NEGATIVE_INFINITY;
  /** How long the last body that failed had run. */
  #failedAfterMs = 0;
  #restartedEarlyMs = Number.NEGATIVE_INFINITY;
  #isDisposed = false;

  constructor(runtime: Runtime, options: RunnerOptions) {
    this.#runtime = runtime;
    this.#options = options;
    this.#failures = new Failures(runtime, options.retries);
  }

  get failing(): WorkerRecord["failing"] {
    return this.#failures.failing;
  }

  /** The number of shards that run, are within their grace period, or wait for their restart. */
  get size(): number {
    const bodies = this.#bodies;
    return bodies.all("running").size + bodies.all("lost").size + bodies.all("delayed").size;
  }

  /**
   * Whether it cannot start some shards that {@link failing} does not name, because their previous
   * bodies are still running.
   */
  get isOccupied(): boolean {
    return this.#bodies.all("lost").size > 0 || this.#bodies.all("overrun").size > FAILING_MAX;
  }

  /** Whether more shards have no retries left than are working, or too many to report. */
  get isMostlyFailing(): boolean {
    const { failingCount } = this.#failures;
    if (failingCount > FAILING_MAX) return true;
    let working = 0;
    for (const [id, { shard }] of this.#bodies.all("running")) {
      if (!this.#failures.hasFailed(id) && !shard.isOver) working += 1;
      if (working >= failingCount) return false;
    }
    return true;
  }

  /**
   * Whether a body that started at `startMs` or later has returned, or has run for `durationMs`.
   */
  hasWorked(startMs: number, durationMs: number): boolean {
    const latestMs = this.#runtime.clock.nowMs() - durationMs;
    for (const { shard, sinceMs } of this.#bodies.all("running").values()) {
      if (sinceMs >= startMs && sinceMs <= latestMs && !shard.isOver) return true;
    }
    return this.#returnedSinceMs >= startMs;
  }

  owns(id: string): boolean {
    const body = this.#bodies.stateOf(id);
    return body.kind === "running" && !body.shard.ending.aborted;
  }

  isReady(id: string): boolean {
    return this.#bodies.stateOf(id).kind === "ready";
  }

  /** The shard has gone to another worker. If it returns, it starts without a delay. */
  cancelRestart(id: string): void {
    const body = this.#bodies.stateOf(id);
    if (body.kind !== "delayed") return;
    body.timer.cancel();
    this.#bodies.move(id, READY);
  }

  /**
   * Restarts one of many delayed shards, so that the worker notices a recovery before their backoff
   * ends. Restarts all once a body has clearly outlasted the failures.
   */
  restartEarly(failingSinceMs: number): void {
    const nowMs = this.#runtime.clock.nowMs();
    if (this.size < WIDESPREAD_MIN || nowMs - this.#restartedEarlyMs < EARLY_RESTART_MS) return;
    this.#restartedEarlyMs = nowMs;
    const convincingMs = 2 * this.#failedAfterMs + EARLY_RESTART_MS / 2;
    const hasRecovered = this.hasWorked(failingSinceMs, convincingMs);
    const delayed = [...this.#bodies.all("delayed").keys()];
    for (const id of hasRecovered ? delayed : delayed.slice(0, 1)) this.#restart(id);
  }

  forgetExpired(): void {
    this.#failures.forgetExpired();
  }

  /** Lets the shards that failed here and have moved away return. They have no retries left. */
  forgiveAbsent(): void {
    this.#failures.unmarkFailing((id) => this.isReady(id));
  }

  /** Runs the body, and then ends the ownership. Requires: the shard is ready. Never rejects. */
  run(shard: Shard): Promise<void> {
    const run = this.#run(shard).then(() => void this.#runs.delete(run));
    this.#runs.add(run);
    this.hasRun = true;
    return run;
  }

  /** Records that the ownership of a shard has ended, which may be before its body has. */
  onOver(id: string): void {
    if (this.#bodies.stateOf(id).kind === "running") this.#bodies.move(id, { kind: "lost" });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true;
    for (const { timer } of this.#bodies.all("delayed").values()) timer.cancel();
    await Promise.all(this.#runs);
  }

  async #run(shard: Shard): Promise<void> {
    const { id } = shard;
    const { signal } = shard;
    const { clock } = this.#runtime;
    const { body, graceMs } = this.#options;
    const sinceMs = clock.nowMs();
    this.#bodies.move(id, { kind: "running", shard, sinceMs });
    this.#failures.onStarted(id);
    const end = await runCallback(clock, () => body(shard), signal, graceMs);
    const wasStopped = signal.aborted;
    if (end.kind === "overran") {
      void this.#onOverrun(shard, end.ended);
      return;
    }
    this.#bodies.move(id, READY);
    if (wasStopped) this.#onStopped(id, end);
    else if (end.kind === "returned") this.#onReturned(id, sinceMs);
    else this.#onFailed(id, end.error, clock.nowMs() - sinceMs);
    shard.end("released");
    if (wasStopped) this.onReady(id);
  }

  #onStopped(id: string, end: CallbackEnd<unknown>): void {
    this.#reportAfterStop(id, end);
    this.#failures.onStopped(id);
  }

  #onReturned(id: string, sinceMs: number): void {
    this.#returnedSinceMs = sinceMs;
    this.#failures.forget(id);
    this.#restartAfter(id, RESTART_DELAY_MS);
  }

  #onFailed(id: string, error: unknown, ranMs: number): void {
    this.#failedAfterMs = ranMs;
    const { delayMs, counts } = this.#failures.add(id, error);
    this.#restartAfter(id, delayMs);
    if (!counts) return;
    if (this.#failures.isExhausted(id, this.size)) this.#markFailing(id, error, ranMs);
    this.#options.report(error, id, false);
  }

  /** The shard counts as failing until its body ends, because it cannot be started here. */
  async #onOverrun(shard: Shard, ended: Promise<CallbackEnd<unknown>>): Promise<void> {
    const { id } = shard;
    const message = `the body of shard ${JSON.stringify(id)} did not end within ${this.#options.graceMs} ms after its signal aborted, and may overlap with the next owner; pass shard.signal to the work, or raise grace`;
    const error = new ConclaveError("TIMEOUT", "unknown", message);
    this.#bodies.move(id, { kind: "overrun" });
    shard.end("deleted", error);
    this.#failures.keep(id);
    this.#markFailing(id, error, 0);
    this.#options.report(error, id, true);

    this.#reportAfterStop(id, await ended);
    this.#bodies.move(id, READY);
    this.#failures.forget(id);
    this.onReady(id);
  }

  /** A refused write is no failure, but programs count on `onError` to learn of the refusal. */
  #reportAfterStop(id: string, end: CallbackEnd<unknown>): void {
    if (end.kind === "returned") return;
    if (end.kind === "threw" || isFencedOff(end.error)) this.#options.report(end.error, id, true);
  }

  #markFailing(id: string, error: unknown, ranMs: number): void {
    this.#failures.markFailing(id, error);
    this.onExhausted(ranMs);
  }

  #restartAfter(id: string, delayMs: number): void {
    if (this.#isDisposed) return;
    const timer = this.#runtime.clock.setTimer(delayMs, () => this.#restart(id), true);
    this.#bodies.move(id, { kind: "delayed", timer });
  }

  #restart(id: string): void {
    this.cancelRestart(id);
    this.onReady(id);
  }
}
