/**
 * Lets the creation of an entry continue after its timeout.
 *
 * Under overload, a request that waits behind the other tasks of its client gets its turn when less
 * than a round trip of its timeout is left. If it gave up while its entry is created, so would
 * every request after it, and the lock would stay free.
 */
import type { Clock } from "@conclave/base";
import { JointSignal } from "../../support/async/abort.ts";
import { DIAGNOSIS_TIMEOUT_MS } from "./explain-timeout.ts";

/** The rest of the time that an error may take is for deleting the entry. ms */
const OVERTIME_MS = DIAGNOSIS_TIMEOUT_MS / 2;

/** A signal that aborts with the reason of `limit`, but up to {@link OVERTIME_MS} later. */
export class Overtime extends JointSignal {
  /**
   * @param maybeBegin called when `limit` aborts. Returns the signals that end the overtime early,
   *   or null if there is none
   */
  constructor(clock: Clock, limit: AbortSignal, maybeBegin: () => readonly AbortSignal[] | null) {
    super();
    const end = (): void => this.end(limit.reason);
    this.follow(limit, () => {
      const signals = maybeBegin();
      if (signals === null) return end();
      const timer = clock.setTimer(OVERTIME_MS, end, true);
      this.stopWith(() => timer.cancel());
      for (const signal of signals) this.follow(signal, end);
    });
  }
}
