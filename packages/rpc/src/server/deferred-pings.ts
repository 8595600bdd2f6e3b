import type { Clock, Timer } from "@conclave/base";

/** After this delay, a deferred PING acknowledgement is sent with the next output. */
export const PING_ACK_DELAY_MS_MIN = 5;
/** The maximum delay if there is no other output. */
export const PING_ACK_DELAY_MS_MAX = 20;
/** This many deferred PINGs are acknowledged immediately. */
export const DEFERRED_PINGS_MAX = 8;
/**
 * Above this much output, a PING is acknowledged immediately. It is half of grpc-go's initial estimate of the bandwidth-delay product, so a
 * delayed acknowledgement never makes grpc-go enlarge its windows.
 */
export const PING_MEASURED_BYTES = 32 * 1024;

/**
 * Defers the acknowledgement of bandwidth probes. grpc-go sends a PING with the first data after each acknowledgement, which adds two
 * messages, each with its own write and read, to every round of calls. Sending the acknowledgement a little later, with other output, makes
 * them cheap and rare. RFC 9113 6.7 recommends prioritizing PING responses, so a PING is still acknowledged immediately on an idle
 * connection, and during large transfers, where its timing determines the windows.
 */
export class DeferredPings {
  readonly #clock: Clock;
  readonly #answer: (payload: Uint8Array) => void;
  #pending: Uint8Array[] = [];
  /** When the oldest PING arrived, in monotonic ms. */
  #pendingSinceMs = 0;
  /** Total bytes written at that time. */
  #writtenBytes = 0;
  #timer: Timer | null = null;

  constructor(clock: Clock, answer: (payload: Uint8Array) => void) {
    this.#clock = clock;
    this.#answer = answer;
  }

  get hasPending(): boolean {
    return this.#pending.length > 0;
  }

  /** @param writtenBytes the total output so far */
  defer(payload: Uint8Array, writtenBytes: number): void {
    this.#pending.push(Uint8Array.from(payload));
    if (this.#pending.length === 1) {
      this.#pendingSinceMs = this.#clock.nowMs();
      this.#writtenBytes = writtenBytes;
    }
    if (this.#pending.length >= DEFERRED_PINGS_MAX) this.#answerAll();
    else this.#timer ??= this.#clock.setTimer(PING_ACK_DELAY_MS_MAX, this.#onTimer);
  }

  /** Call before a flush. Adds the acknowledgements if they are due. */
  beforeFlush(writtenBytes: number): void {
    const isDue = this.#clock.nowMs() - this.#pendingSinceMs >= PING_ACK_DELAY_MS_MIN;
    if (isDue || writtenBytes - this.#writtenBytes > PING_MEASURED_BYTES) this.#answerAll();
  }

  /** Discards the pending acknowledgements. */
  forget(): void {
    this.#timer?.cancel();
    this.#timer = null;
    this.#pending = [];
  }

  readonly #onTimer = (): void => {
    this.#timer = null;
    this.#answerAll();
  };

  #answerAll(): void {
    const pending = this.#pending;
    this.forget();
    for (const payload of pending) this.#answer(payload);
  }
}
