import type { Clock, Timer } from "@conclave/base";

/** What changes gather for each watcher that was told. A response costs a member and a client about 6 µs together. Milliseconds. */
const WATCHER_MS = 0.02;
/** No event is held for longer. Milliseconds. */
export const HOLD_MS_MAX = 25;
/** Responses that wait for nothing after a quiet time: a change of leaders is a few events in a row. Count. */
export const BURST_RESPONSES = 3_000;
/** A quiet time. Milliseconds. */
export const QUIET_MS = 250;

/**
 * Decides how long changes gather for crowds of watchers. Without it a key with a thousand watchers and a few hundred writes a second takes
 * the whole event loop, one small response after the other, and every other request waits behind them.
 */
export class CrowdPace {
  readonly #clock: Clock;
  readonly #release: () => void;
  #servedAtMs = Number.NEGATIVE_INFINITY;
  /** Since the last quiet time. */
  #responses = 0;
  #timer: Timer | null = null;

  constructor(clock: Clock, release: () => void) {
    this.#clock = clock;
    this.#release = release;
  }

  /** So many watchers were told of changes. @returns whether the next changes gather; `release` is called when they may go */
  onServed(watchers: number): boolean {
    const nowMs = this.#clock.nowMs();
    if (nowMs - this.#servedAtMs >= QUIET_MS) this.#responses = 0;
    this.#servedAtMs = nowMs;
    this.#responses += watchers;
    if (this.#responses < BURST_RESPONSES) return false;
    this.#timer ??= this.#clock.setTimer(Math.min(watchers * WATCHER_MS, HOLD_MS_MAX), () => {
      this.#timer = null;
      this.#release();
    });
    return true;
  }

  stop(): void {
    this.#timer?.cancel();
  }
}
