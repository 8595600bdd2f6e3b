import { assert } from "./assert.ts";
import type { Clock, Timer } from "./clock.ts";
import { Heap } from "./heap.ts";

interface PendingTimer {
  readonly dueMs: number;
  readonly order: number;
  callback: (() => void) | null;
}

/** A clock that is advanced manually. Timers fire in order of due time, then in order of creation. */
export class VirtualClock implements Clock {
  #nowMs = 0;
  #order = 0;
  readonly #timers = new Heap<PendingTimer>((a, b) =>
    a.dueMs === b.dueMs ? a.order < b.order : a.dueMs < b.dueMs,
  );

  nowMs(): number {
    return this.#nowMs;
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    const dueMs = this.#nowMs + Math.max(0, delayMs);
    const pending: PendingTimer = { dueMs, order: this.#order, callback };
    this.#order += 1;
    this.#timers.push(pending);
    return {
      cancel: () => {
        pending.callback = null;
      },
    };
  }

  /** Advances time by `byMs`, firing each timer at its due time. */
  advance(byMs: number): void {
    assert(byMs >= 0, "cannot advance a clock by a negative duration");
    const untilMs = this.#nowMs + byMs;
    while (this.fireNext(untilMs)) {
      // A timer may schedule further timers.
    }
    this.#nowMs = untilMs;
  }

  /**
   * Advances to the next timer that is due by `untilMs` and fires only that timer, so that the caller can await its microtasks.
   * @returns false, without advancing, if no timer is due
   */
  fireNext(untilMs: number): boolean {
    const next = this.#timers.peek();
    if (next === undefined || next.dueMs > untilMs) return false;
    this.#timers.pop();
    this.#nowMs = next.dueMs;
    next.callback?.();
    return true;
  }
}
