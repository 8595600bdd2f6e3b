import { warn } from "../../support/errors/warn.ts";

/** A callback that returns within this time has probably only started its work, ms. */
const EARLY_MS = 1_000;
/** Early returns in a row that cause the warning. One or two can have a reason of their own. */
const EARLY_RETURNS_MIN = 3;

/**
 * Warns once about a callback of `lead` that is written like the listener of an "elected" event: it
 * starts a timer and returns. Each return ends the term, so every candidate starts such timers.
 */
export class EarlyReturns {
  readonly #election: string;
  #count = 0;

  constructor(election: string) {
    this.#election = election;
  }

  /** @param isUnasked whether the callback returned although its signal had not aborted */
  onEnd(isUnasked: boolean, ranMs: number): void {
    if (this.#count >= EARLY_RETURNS_MIN) return;
    this.#count = isUnasked && ranMs < EARLY_MS ? this.#count + 1 : 0;
    if (this.#count < EARLY_RETURNS_MIN) return;
    const message =
      `the callback that leads ${JSON.stringify(this.#election)} keeps returning at once. A term ` +
      "ends when its callback returns, so a timer that it has started runs in every process. " +
      "Await term.until() and then stop the timer, or use client.schedule";
    warn("CONCLAVE_LEAD", message);
  }
}
