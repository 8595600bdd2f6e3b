import type { Clock, Timer } from "@conclave/base";
import { hasCode } from "../errors/errors.ts";

/** How often a read checks that this process could receive its response, ms. */
const CHECK_MS = 100;
/** The most attempts of one read. */
const ATTEMPTS_MAX = 3;

interface Read {
  readonly startedMs: number;
  readonly result: Promise<unknown>;
  isShared: boolean;
}

/** Lets requests that time out together share the reads that find their holder. */
export class SharedReads {
  readonly #clock: Clock;
  /** The latest read in progress for each subject. Bounded by the requests that wait for them. */
  readonly #reads = new Map<string, Read>();

  constructor({ runtime }: { readonly runtime: { readonly clock: Clock } }) {
    this.#clock = runtime.clock;
  }

  /**
   * Joins the read of `subject` that is in progress, or else calls `start`.
   * @param sinceMs when the request began. An earlier read may show a holder that it never met.
   */
  read<Result>(subject: string, sinceMs: number, start: () => Promise<Result>): Promise<Result> {
    const known = this.#reads.get(subject);
    if (known !== undefined && known.startedMs > sinceMs) {
      known.isShared = true;
      return known.result as Promise<Result>;
    }
    const result = this.#attempt(start, () => read.isShared).finally(() => {
      if (this.#reads.get(subject) === read) this.#reads.delete(subject);
    });
    const read: Read = { startedMs: this.#clock.nowMs(), result, isShared: false };
    this.#reads.set(subject, read);
    return result;
  }

  /**
   * Handling thousands of timeouts can block this process for longer than a read may take. Such a
   * read says nothing about the cluster, so it is repeated.
   */
  async #attempt<Result>(start: () => Promise<Result>, isShared: () => boolean): Promise<Result> {
    for (let attempt = 1; ; attempt += 1) {
      using delays = new TimerDelays(this.#clock);
      try {
        return await start();
      } catch (error) {
        const isOwnFault = hasCode(error, "TIMEOUT") && isShared() && delays.totalMs > CHECK_MS;
        if (!isOwnFault || attempt === ATTEMPTS_MAX) throw error;
      }
    }
  }
}

/** Measures how long the event loop is blocked, until it is disposed of. */
class TimerDelays implements Disposable {
  totalMs = 0;
  #timer: Timer;

  constructor(clock: Clock) {
    const next = (): Timer => {
      const dueMs = clock.nowMs() + CHECK_MS;
      return clock.setTimer(CHECK_MS, () => {
        this.totalMs += clock.nowMs() - dueMs;
        this.#timer = next();
      });
    };
    this.#timer = next();
  }

  [Symbol.dispose](): void {
    this.#timer.cancel();
  }
}
