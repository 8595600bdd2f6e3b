/** Number of consecutive responses to one connection that justify an early write. */
export const EARLY_FLUSH_RESPONSES_MIN = 8;

interface FlushableConnection {
  /** Only flushes the output, because a handler is running. */
  flushEarly(): void;
}

/**
 * Requests are read and answered one connection at a time, so when responses for the next connection begin, the previous one is usually
 * done. Its output is flushed immediately, and its callers can continue while the other responses are computed. Short runs wait for the end
 * of the turn, because the extra writes would cost more than they save.
 */
export class EarlyFlush {
  #connection: FlushableConnection | null = null;
  #answers = 0;

  /** Call before writing a response to `connection`. */
  next(connection: FlushableConnection): void {
    if (this.#connection === connection) {
      this.#answers += 1;
      return;
    }
    if (this.#answers >= EARLY_FLUSH_RESPONSES_MIN) this.#connection?.flushEarly();
    this.#connection = connection;
    this.#answers = 1;
  }

  /** The connection is being flushed, or has closed. */
  end(connection: FlushableConnection): void {
    if (this.#connection !== connection) return;
    this.#connection = null;
    this.#answers = 0;
  }
}
