/**
 * Lets the creation of an entry continue after its timeout.
 *
 * Under overload, a request that waits behind the other tasks of its client gets its turn when less
 * than a round trip of its timeout is left. If it gave up while its entry is created, so would
 * every request after it, and the lock would stay free.
 *
 * An entry that leaves as soon as it exists finds a release only by its last attempt, on average
 * half a round trip late, and its client writes twice per round trip. If further tasks wait behind
 * it, an entry with `delay` or for permits therefore also waits for a few round trips, in which an
 * event can grant it.
 */
import type { Clock } from "@conclave/base";
import { JointSignal } from "../../support/async/abort.ts";
import { DIAGNOSIS_TIMEOUT_MS } from "./explain-timeout.ts";

/** The rest of the time that an error may take is for deleting the entry. ms */
const OVERTIME_MS = DIAGNOSIS_TIMEOUT_MS / 2;

/** A signal that aborts with the reason of `limit`, but up to {@link OVERTIME_MS} later. */
export class Overtime extends JointSignal {
  readonly #clock: Clock;
  readonly #limit: AbortSignal;
  readonly #sinceMs: number;
  #isUsedUp = false;

  /**
   * @param maybeBegin called when `limit` aborts. Returns the signals that end the overtime early,
   *   or null if there is none
   */
  constructor(clock: Clock, limit: AbortSignal, maybeBegin: () => readonly AbortSignal[] | null) {
    super();
    this.#clock = clock;
    this.#limit = limit;
    this.#sinceMs = clock.nowMs();
    this.follow(limit, () => {
      const signals = this.#isUsedUp ? null : maybeBegin();
      if (signals === null) return this.#useUp();
      this.#useUpAfter(OVERTIME_MS);
      for (const signal of signals) this.follow(signal, this.#useUp);
    });
  }

  /**
   * Called once the entry exists. It may wait for twice as long as its creation took, which lets
   * two short sections ahead of it finish. On a slow link, the last attempt needs that time.
   */
  shorten(): void {
    const waitMs = 2 * (this.#clock.nowMs() - this.#sinceMs);
    if (waitMs > OVERTIME_MS) this.#useUp();
    else this.#useUpAfter(waitMs);
  }

  #useUpAfter(delayMs: number): void {
    const timer = this.#clock.setTimer(delayMs, this.#useUp, true);
    this.stopWith(() => timer.cancel());
  }

  readonly #useUp = (): void => {
    this.#isUsedUp = true;
    if (this.#limit.aborted) this.end(this.#limit.reason);
  };
}
