import { type Clock, isError } from "@conclave/base";
import type { Logger } from "../observe/logger.ts";
import type { MetricsRegistry } from "../observe/metrics.ts";

/** The kinds of code behind the boundary. They are the values of the metric's label. */
const REPORTERS = ["console", "discovery", "history", "http", "metrics"] as const;
export type Reporter = (typeof REPORTERS)[number];

export const FAILURE_MESSAGE =
  "internal error in code that only reports; the member keeps serving; please report this bug";

/** The minimum interval between two log lines of one reporter. Milliseconds. */
export const LOG_INTERVAL_MS = 60_000;

/**
 * Separates the core, where any exception is fatal, from the code that only reports or translates
 * HTTP, where an exception ends one feed or request. The origin of an exception decides, not its
 * class: an assertion can also fail in a feed's own data structures.
 */
export class Boundary {
  readonly clock: Clock;
  readonly #failures = new Map<Reporter, number>(REPORTERS.map((reporter) => [reporter, 0]));
  readonly #logger: Logger;
  readonly #loggedMs = new Map<Reporter, number>();
  #isClosed = false;
  /** The first exception of {@link sendToCore}. */
  #coreFailure: { readonly error: unknown } | null = null;

  constructor(clock: Clock, logger: Logger) {
    this.clock = clock;
    this.#logger = logger;
  }

  registerMetric(metrics: MetricsRegistry): void {
    const name = "conclave_reporting_failures_total";
    const help = "Internal errors in code that only reports. Each ended one feed or request.";
    metrics.addFamily({ name, type: "counter", help, labels: ["reporter"] }, () =>
      [...this.#failures].map(([reporter, count]) => [[reporter], count]),
    );
  }

  /** Whether the member has stopped. Reporting code is then not called again. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  close(): void {
    this.#isClosed = true;
  }

  /**
   * Counts an exception of reporting code. The log is limited by reporter, not by message, because
   * a message can contain any of the stored names.
   */
  record(reporter: Reporter, thrown: unknown): void {
    const failures = this.#failures.get(reporter)! + 1;
    this.#failures.set(reporter, failures);
    const nowMs = this.clock.nowMs();
    if (nowMs - (this.#loggedMs.get(reporter) ?? -Infinity) < LOG_INTERVAL_MS) return;
    this.#loggedMs.set(reporter, nowMs);
    const error = isError(thrown) ? (thrown.stack ?? thrown.message) : typeof thrown;
    this.#logger.error(FAILURE_MESSAGE, { reporter, failures, error });
  }

  /**
   * Calls the core on behalf of reporting code. An exception there, such as that of a damaged
   * record, is as fatal as in a client's request. It is thrown again on an empty stack, where no
   * `catch` of the caller can reach it, and before any further I/O is handled.
   * @throws SourceFailed
   */
  callCore<Result>(call: () => Result): Result {
    if (this.#isClosed) throw new SourceFailed("the member has stopped");
    try {
      return call();
    } catch (error) {
      throw fatal(error);
    }
  }

  /**
   * Like {@link callCore}, for a call that may change the core, and so leave it inconsistent. No
   * guard stops its exception, so that the code which called the guard does not continue either.
   * @throws SourceFailed
   */
  sendToCore<Result>(call: () => Result): Result {
    try {
      return call();
    } catch (error) {
      this.#coreFailure ??= { error };
      throw fatal(error);
    }
  }

  /** @throws the exception of {@link sendToCore}, if there was one */
  checkCore(): void {
    if (this.#coreFailure !== null) throw this.#coreFailure.error;
  }
}

/** Ends the process. @returns the exception for the calling code */
function fatal(error: unknown): SourceFailed {
  process.nextTick(() => {
    throw error;
  });
  return new SourceFailed("the member has failed");
}

/** Ends a report whose source is unavailable. It is not counted, because its cause already was. */
export class SourceFailed extends Error {
  override readonly name = "SourceFailed";
}
