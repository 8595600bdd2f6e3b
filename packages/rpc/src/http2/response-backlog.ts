import { Fifo } from "@conclave/base";

/** A unary call that the service has deferred. */
export interface WaitingCall {
  /** Called when there is room, or when the call is cancelled. */
  onRoom: (() => void) | null;
}

/** This many responses may always be queued, whatever their size. */
const ANSWERS_MIN = 16;
/** This many bytes may always be queued, whatever the number of responses. */
const BYTES_MIN = 1024 * 1024;
/** Total size of deferred requests above which reading from the client stops. */
export const REQUEST_BYTES_MAX = 16 * 1024 * 1024;

/**
 * Limits the unary responses that are queued for one client. Above the limit, services defer their reads from the store, so a thousand
 * concurrent requests for large responses are answered at the rate at which the client reads.
 */
export class ResponseBacklog {
  #answers = 0;
  #bytes = 0;
  readonly #waiting = new Fifo<{ readonly call: WaitingCall; readonly requestBytes: number }>();
  #requestBytes = 0;

  get hasRoom(): boolean {
    return this.#answers < ANSWERS_MIN || this.#bytes < BYTES_MIN;
  }

  /** Whether so many requests are deferred that reading must stop. */
  get isFull(): boolean {
    return this.#requestBytes > REQUEST_BYTES_MAX;
  }

  /** Counts a queued response. */
  take(bytes: number): void {
    this.#answers += 1;
    this.#bytes += bytes;
  }

  /** The response was sent or cancelled. */
  giveBack(bytes: number): void {
    this.#answers -= 1;
    this.#bytes -= bytes;
  }

  wait(call: WaitingCall, requestBytes: number): void {
    this.#waiting.push({ call, requestBytes });
    this.#requestBytes += requestBytes;
  }

  /** Resumes deferred calls while there is room. Must not be called from inside a handler. */
  resumeWaiting(): void {
    while (this.#waiting.length > 0 && this.hasRoom) {
      const { call, requestBytes } = this.#waiting.shift()!;
      this.#requestBytes -= requestBytes;
      const { onRoom } = call;
      call.onRoom = null;
      onRoom?.();
    }
  }
}
