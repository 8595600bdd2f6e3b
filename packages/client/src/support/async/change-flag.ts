import type { Clock, Timer } from "@conclave/base";
import { orAborted } from "./abort.ts";

/** Wakes one loop when it has work. A change that happens while the loop is busy is remembered. */
export class ChangeFlag implements Disposable {
  readonly #clock: Clock;
  #raised = Promise.withResolvers<void>();
  #alarm: { readonly dueMs: number; readonly timer: Timer } | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  raise(): void {
    this.#raised.resolve();
  }

  /** Raises the flag at this time of the clock, unless it is taken or raised by such a call before then. */
  raiseAt(dueMs: number): void {
    if (dueMs >= (this.#alarm?.dueMs ?? Number.POSITIVE_INFINITY)) return;
    this.#alarm?.timer.cancel();
    const timer = this.#clock.setTimer(dueMs - this.#clock.nowMs(), () => this.raise());
    this.#alarm = { dueMs, timer };
  }

  /** Waits until the flag is raised, and lowers it. @throws the signal's reason */
  async take(signal: AbortSignal): Promise<void> {
    await orAborted(this.#raised.promise, signal);
    this.#raised = Promise.withResolvers();
    this[Symbol.dispose]();
  }

  [Symbol.dispose](): void {
    this.#alarm?.timer.cancel();
    this.#alarm = null;
  }
}
