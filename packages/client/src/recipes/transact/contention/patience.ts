import type { Clock } from "@conclave/base";

/**
 * A call waits for other transactions in the first of this many parts of its timeout. Those that
 * have waited together conflict afterwards, and need several times as long to commit.
 */
export const TIMEOUT_PARTS = 10;

export interface Caller extends Disposable {
  /** Treats it as a new call with the rest of its timeout. */
  restart(): void;
}

/** Whether the limits of its callers still let a transaction wait for others. */
export class Patience {
  /** The callers that allow no more waiting. Those of a counter or a latch share transactions. */
  #overdueCount = 0;
  #controller: AbortController | null = null;

  get isOver(): boolean {
    return this.#overdueCount > 0;
  }

  /** Aborts when {@link isOver} is true. Read it for each wait, because callers come and go. */
  get signal(): AbortSignal {
    if (this.isOver) return AbortSignal.abort();
    this.#controller ??= new AbortController();
    return this.#controller.signal;
  }

  /** Adds a caller until the result is disposed of. */
  addCaller(clock: Clock, timeoutMs: number | undefined): Caller | null {
    if (timeoutMs === undefined) return null;
    const deadlineMs = clock.nowMs() + timeoutMs;
    let stop = this.#endAfter(clock, timeoutMs / TIMEOUT_PARTS);
    return {
      restart: () => {
        stop();
        stop = this.#endAfter(clock, (deadlineMs - clock.nowMs()) / TIMEOUT_PARTS);
      },
      [Symbol.dispose]: () => stop(),
    };
  }

  /** @returns a function that undoes it */
  #endAfter(clock: Clock, delayMs: number): () => void {
    let isOverdue = false;
    const timer = clock.setTimer(delayMs, () => {
      isOverdue = true;
      this.end();
    });
    return () => {
      timer.cancel();
      if (isOverdue) this.#overdueCount -= 1;
    };
  }

  end(): void {
    this.#overdueCount += 1;
    this.#controller?.abort();
    this.#controller = null;
  }
}
