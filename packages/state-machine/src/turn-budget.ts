/**
 * An amount of work that all requests share in one turn of the event loop. It decides only when a response is built, never what a
 * command does.
 */
export class TurnBudget {
  left: number;
  readonly #total: number;
  readonly #defer: (callback: () => void) => void;
  #isRefillScheduled = false;

  /** @param defer runs a callback after the current turn */
  constructor(total: number, defer: (callback: () => void) => void) {
    this.left = total;
    this.#total = total;
    this.#defer = defer;
  }

  spend(work: number): void {
    this.left -= work;
    // A refill in every turn would cost small requests more than their reads do.
    if (this.#isRefillScheduled || this.left > this.#total * 0.75) return;
    this.#isRefillScheduled = true;
    this.#defer(() => {
      this.#isRefillScheduled = false;
      this.left = this.#total;
    });
  }
}
