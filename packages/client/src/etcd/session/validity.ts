import { assert } from "@conclave/base";

/**
 * The period for which a lease is known to be alive.
 *
 * The server resets the TTL when it receives a renewal, which is between the request and the response. Only the send
 * time is safe to count from: counting from the response overestimates the validity (failure mode 2). The margin puts
 * the local deadline before the server's, so that the holder is notified before another client can acquire its locks.
 */
export class Validity {
  readonly #marginMs: number;
  /** Send time of the last acknowledged renewal. Never decreases. */
  #provenAtMs: number;
  #ttlMs: number;

  /** Requires: `marginMs < ttlMs`. `sentAtMs` is when the grant was sent, monotonic. */
  constructor(sentAtMs: number, ttlMs: number, marginMs: number) {
    assert(marginMs < ttlMs, "the margin must be shorter than the TTL");
    this.#marginMs = marginMs;
    this.#provenAtMs = sentAtMs;
    this.#ttlMs = ttlMs;
  }

  /** The lease must not be relied on after this time. Monotonic ms. */
  get deadlineMs(): number {
    return this.#provenAtMs + this.#ttlMs - this.#marginMs;
  }

  /** The lease cannot expire on the server before this time. Monotonic ms. */
  get earliestExpiryMs(): number {
    return this.#provenAtMs + this.#ttlMs;
  }

  isProvenAt(nowMs: number): boolean {
    return nowMs < this.deadlineMs;
  }

  /**
   * Records an acknowledged renewal. Responses may arrive out of order, because a hedged renewal uses another
   * connection, so a renewal older than the last one is ignored.
   */
  onRenewed(sentAtMs: number, ttlMs: number): void {
    if (sentAtMs < this.#provenAtMs) return;
    this.#provenAtMs = sentAtMs;
    this.#ttlMs = ttlMs;
  }
}
