import type { Clock, Timer } from "@conclave/base";
import { type Boundary, type Reporter, SourceFailed } from "./boundary.ts";

/**
 * One feed or request behind the boundary. All calls into its code go through its report, so the
 * first exception ends the report, with its timers and subscriptions, and nothing else.
 */
export class Report implements Clock {
  readonly #boundary: Boundary;
  readonly #reporter: Reporter;
  readonly #onFailure: () => void;
  readonly #cleanups = new Set<() => void>();
  #state: "running" | "ended" | "failed" = "running";

  /** @param onFailure called once, after an exception has ended the report */
  constructor(boundary: Boundary, reporter: Reporter, onFailure: () => void) {
    this.#boundary = boundary;
    this.#reporter = reporter;
    this.#onFailure = onFailure;
  }

  get isRunning(): boolean {
    return this.#state === "running" && !this.#boundary.isClosed;
  }

  get hasFailed(): boolean {
    return this.#state === "failed";
  }

  /** Runs a callback, unless the report has ended. Returns undefined then, or if it throws. */
  call<Result>(callback: () => Result): Result | undefined {
    if (!this.isRunning) return undefined;
    try {
      return callback();
    } catch (error) {
      return this.#onThrown(error);
    }
  }

  /** Wraps a callback, as if in {@link call}. Every write passes one, so it allocates no closure. */
  guard<Inputs extends readonly unknown[], Result>(
    callback: (...inputs: Inputs) => Result,
  ): (...inputs: Inputs) => Result | undefined {
    return (...inputs) => {
      if (!this.isRunning) return undefined;
      try {
        return callback(...inputs);
      } catch (error) {
        return this.#onThrown(error);
      }
    };
  }

  #onThrown(error: unknown): undefined {
    this.#boundary.checkCore();
    this.#fail(error);
    return undefined;
  }

  /** Starts `work` synchronously. Never rejects. */
  async run(work: () => void | Promise<void>): Promise<void> {
    try {
      if (this.isRunning) await work();
    } catch (error) {
      this.#fail(error);
    }
  }

  nowMs(): number {
    return this.#boundary.clock.nowMs();
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    const cancel = (): void => {
      this.#cleanups.delete(cancel);
      timer.cancel();
    };
    const timer = this.#boundary.clock.setTimer(delayMs, () => {
      this.#cleanups.delete(cancel);
      this.call(callback);
    });
    this.atEnd(cancel);
    return { cancel };
  }

  /** Calls back as soon as the current callback has returned. */
  defer(callback: () => void): void {
    queueMicrotask(this.guard(callback));
  }

  /** Resolves after pending I/O has been handled. For `work` of {@link run} that takes long. */
  nextTurn(): Promise<void> {
    return new Promise((resolve) => setImmediate(resolve));
  }

  /** Calls `cleanup` when the report ends or fails, or now if it already has. */
  atEnd(cleanup: () => void): void {
    if (this.isRunning) this.#cleanups.add(cleanup);
    else this.#attempt(cleanup);
  }

  end(): void {
    if (this.#state === "running") this.#finish("ended");
  }

  #fail(error: unknown): void {
    this.#record(error);
    if (this.#state !== "running") return;
    this.#finish("failed");
    this.#attempt(this.#onFailure);
  }

  #finish(state: "ended" | "failed"): void {
    this.#state = state;
    for (const cleanup of this.#cleanups) this.#attempt(cleanup);
    this.#cleanups.clear();
  }

  #attempt(callback: () => void): void {
    try {
      callback();
    } catch (error) {
      this.#boundary.checkCore();
      this.#record(error);
    }
  }

  #record(error: unknown): void {
    if (!(error instanceof SourceFailed)) this.#boundary.record(this.#reporter, error);
  }
}
