/** Failed calls that a client remembers. Count. Beyond it, the oldest is forgotten. */
export const FAILED_ARRIVALS_MAX = 1_000;

/**
 * The calls without `by` that failed while their keys may still count. The client's next call at
 * the same barrier is taken for the retry of one, and continues as the same party.
 */
export class FailedArrivals {
  /** Oldest first. */
  readonly #calls: { readonly barrier: string; readonly partyPrefix: string }[] = [];

  add(barrier: string, partyPrefix: string): void {
    if (this.#calls.push({ barrier, partyPrefix }) > FAILED_ARRIVALS_MAX) this.#calls.shift();
  }

  /** @returns the prefix of the keys of a party whose call failed; null if there is none */
  take(barrier: string): string | null {
    const at = this.#calls.findLastIndex((call) => call.barrier === barrier);
    return at < 0 ? null : this.#calls.splice(at, 1)[0]!.partyPrefix;
  }
}
