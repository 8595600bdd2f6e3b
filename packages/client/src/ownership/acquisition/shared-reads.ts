import type { Clock, Timer } from "@conclave/base";
import { waitAtMost } from "../../lifecycle/lifecycle.ts";
import { hasCode } from "../../support/errors/errors.ts";

/** How often a read checks that this process could receive its response, ms. */
const CHECK_MS = 100;
/** The most attempts of one read in a burst. */
const ATTEMPTS_MAX = 3;
/** Requests that must share a read to count as a burst. Fewer cannot have blocked the process. */
export const BURST_MIN = 50;

/** The times between which a request can use a read, on the client's clock. */
interface Period {
  /** When the request began. An earlier read may show a holder that it never met. */
  readonly sinceMs: number;
  readonly deadlineMs: number;
}

interface Read {
  readonly startedMs: number;
  readonly deadlineMs: number;
  readonly result: Promise<unknown>;
  requestCount: number;
  /** The latest deadline of the requests that share it. */
  neededUntilMs: number;
  /** Follows its timeout, for the requests that joined it late and still have time. */
  repeated: Promise<unknown> | null;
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
   * Ensures: a request waits for a response until its own deadline, and longer only in a burst.
   */
  async read<Result>(
    subject: string,
    { sinceMs, deadlineMs }: Period,
    start: (timeoutMs: number) => Promise<Result>,
  ): Promise<Result> {
    const read = this.#reads.get(subject);
    if (read === undefined || read.startedMs <= sinceMs || read.deadlineMs > deadlineMs) {
      return await this.#begin(subject, deadlineMs, start);
    }
    read.requestCount += 1;
    read.neededUntilMs = Math.max(read.neededUntilMs, deadlineMs);
    try {
      return (await read.result) as Result;
    } catch (error) {
      const leftMs = deadlineMs - this.#clock.nowMs();
      if (!hasCode(error, "TIMEOUT") || leftMs < 1) throw error;
      read.repeated ??= start(this.#timeoutUntil(read.neededUntilMs));
      if (!(await waitAtMost(this.#clock, leftMs, read.repeated))) throw error;
      return (await read.repeated) as Result;
    }
  }

  #begin<Result>(
    subject: string,
    deadlineMs: number,
    start: (timeoutMs: number) => Promise<Result>,
  ): Promise<Result> {
    const startedMs = this.#clock.nowMs();
    const timeoutMs = this.#timeoutUntil(deadlineMs);
    const isBurst = () => read.requestCount >= BURST_MIN;
    const result = this.#attempt(() => start(timeoutMs), isBurst).finally(() => {
      if (this.#reads.get(subject) === read) this.#reads.delete(subject);
    });
    const read: Read = {
      startedMs,
      deadlineMs,
      result,
      requestCount: 1,
      neededUntilMs: deadlineMs,
      repeated: null,
    };
    this.#reads.set(subject, read);
    return result;
  }

  #timeoutUntil(deadlineMs: number): number {
    return Math.max(1, Math.round(deadlineMs - this.#clock.nowMs()));
  }

  /**
   * Handling thousands of timeouts can block this process for longer than a read may take. Such a
   * read says nothing about the cluster, so it is repeated.
   */
  async #attempt<Result>(start: () => Promise<Result>, isBurst: () => boolean): Promise<Result> {
    for (let attempt = 1; ; attempt += 1) {
      using delays = new TimerDelays(this.#clock);
      try {
        return await start();
      } catch (error) {
        const isOwnFault = hasCode(error, "TIMEOUT") && isBurst() && delays.totalMs > CHECK_MS;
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
