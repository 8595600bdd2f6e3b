/** The latency of a session's renewals, compared with its margin. */
export interface SessionTiming {
  /** The number of recent renewals measured, at most 100. */
  readonly renewals: number;
  /** The 99th percentile of the time from when a renewal was due to its response, in milliseconds. `null` before the first renewal. */
  readonly p99: number | null;
  /** The session's margin in milliseconds. */
  readonly margin: number;
  /**
   * Whether the margin is less than three times `p99`. If so, the session's time limits are too short for this network, cluster or process,
   * and it may be lost without any failure. Increase `ttl` and `margin`.
   */
  readonly isMarginTight: boolean;
}

/** The number of recent renewals to keep. */
const SAMPLES_MAX = 100;
/** An adequate margin covers this many slow renewals (failure mode 14). */
const SLOW_RENEWALS_IN_MARGIN = 3;

/** Measures the renewals of one session. */
export class RenewalTimes {
  readonly #marginMs: number;
  readonly #tookMs: number[] = [];
  #next: PromiseWithResolvers<void> = Promise.withResolvers();

  constructor(marginMs: number) {
    this.#marginMs = marginMs;
  }

  add(tookMs: number): void {
    this.#tookMs.push(tookMs);
    if (this.#tookMs.length > SAMPLES_MAX) this.#tookMs.shift();
    this.wake();
  }

  /** Wakes the readers, so that they check their signal. */
  wake(): void {
    this.#next.resolve();
    this.#next = Promise.withResolvers();
  }

  get timing(): SessionTiming {
    const sorted = [...this.#tookMs].sort((a, b) => a - b);
    const p99 = sorted[Math.ceil(sorted.length * 0.99) - 1] ?? null;
    return {
      renewals: sorted.length,
      p99,
      margin: this.#marginMs,
      isMarginTight: this.#marginMs < (p99 ?? 0) * SLOW_RENEWALS_IN_MARGIN,
    };
  }

  /** Yields the current timing, and again after each renewal, until `lost` aborts. A slow reader skips updates. */
  async *read(lost: AbortSignal): AsyncGenerator<SessionTiming, void, undefined> {
    while (!lost.aborted) {
      const next = this.#next.promise;
      yield this.timing;
      await next;
    }
  }
}
