import { assert, type Clock } from "@conclave/base";
import { serverDefaults } from "../config/options.ts";

/** How long the end of a turn may wait for further connections. Far below a heartbeat. ms */
export const BATCH_MS_MAX = 20;
assert(
  5 * BATCH_MS_MAX <= serverDefaults.heartbeatIntervalMs,
  "a batch must not delay a heartbeat",
);

/**
 * Extends a turn while connections are waiting to be accepted. Node accepts one connection in each
 * iteration of its event loop, and a busy member makes only a few hundred iterations per second.
 * If more clients arrive than that, they give up before they are accepted, and dial again. An
 * iteration without the work at the end of a turn takes hardly longer than the accept itself.
 */
export class AcceptBatches {
  readonly #clock: Clock;
  #hasAccepted = false;
  /** Since when the current turn has been extended; null if it has not. Monotonic ms. */
  #sinceMs: number | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  onAccepted(): void {
    this.#hasAccepted = true;
  }

  /** Called after each iteration. @returns whether the turn continues for another one */
  maybeExtendTurn(): boolean {
    if (this.#hasAccepted) {
      this.#hasAccepted = false;
      const nowMs = this.#clock.nowMs();
      this.#sinceMs ??= nowMs;
      if (nowMs - this.#sinceMs < BATCH_MS_MAX) return true;
    }
    this.#sinceMs = null;
    return false;
  }
}
