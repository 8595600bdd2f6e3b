import type { Clock, Timer } from "@conclave/base";

/** The input that backpressure pauses. */
export interface HeldReader {
  pauseReading(reason: "output"): void;
  resumeReading(reason: "output"): void;
}

export interface BackpressureLimits {
  readonly outputHighWaterBytes: number;
  readonly outputFullBytes: number;
  readonly outputStallTimeoutMs: number;
}

/**
 * Pauses reading from a peer that sends requests without reading the responses, and closes the connection if it reads nothing for too long.
 * A peer that is slowly reading one large response is not paused, because it may need to renew leases.
 */
export class Backpressure {
  readonly #reader: HeldReader;
  readonly #limits: BackpressureLimits;
  readonly #clock: Clock;
  readonly #onStalled: () => void;
  #paused = false;
  /** Set while a write is stalled. */
  #timer: Timer | null = null;

  constructor(reader: HeldReader, limits: BackpressureLimits, clock: Clock, onStalled: () => void) {
    this.#reader = reader;
    this.#limits = limits;
    this.#clock = clock;
    this.#onStalled = onStalled;
  }

  /** Whether reading is paused. */
  get paused(): boolean {
    return this.#paused;
  }

  /**
   * Call after writing, with the number of bytes that the socket has not accepted.
   * @param hasEnough whether the limit of deferred requests has been reached
   */
  update(bufferedBytes: number, hasEnough: boolean): void {
    if (bufferedBytes >= this.#limits.outputHighWaterBytes && this.#timer === null) {
      this.#timer = this.#clock.setTimer(this.#limits.outputStallTimeoutMs, this.#onStalled);
    }
    const mustPause = hasEnough || bufferedBytes >= this.#limits.outputFullBytes;
    if (mustPause === this.#paused) return;
    this.#paused = mustPause;
    if (mustPause) this.#reader.pauseReading("output");
    else this.#reader.resumeReading("output");
  }

  /** Clears the stall timer, for example because a write has completed. */
  stop(): void {
    this.#timer?.cancel();
    this.#timer = null;
  }
}
