import type { ClientContext } from "../../etcd/context.ts";
import { orAborted } from "../../support/async/abort.ts";

/** The longest that an isolated job and the other jobs wait for each other, because a handler may hang. */
const WAIT_MAX_MS = 300_000;

/**
 * Tracks the running jobs of one client, across all its queues. A job that kills or blocks the process takes the others with it,
 * so a suspected job runs alone, with the gate closed.
 */
export class IsolationGate {
  readonly #context: ClientContext;
  readonly #jobs = new Set<Promise<void>>();
  #opened: PromiseWithResolvers<void> | null = null;

  constructor(context: ClientContext) {
    this.#context = context;
  }

  get isOpen(): boolean {
    return this.#opened === null;
  }

  /** Keeps other jobs from starting until {@link open}. Requires: the gate is open. */
  close(): void {
    this.#opened = Promise.withResolvers();
  }

  open(): void {
    this.#opened?.resolve();
    this.#opened = null;
  }

  /** Resolves when the gate is open or `signal` aborts. */
  async untilOpen(signal: AbortSignal): Promise<void> {
    while (this.#opened !== null && !signal.aborted) {
      await orAborted(this.#opened.promise, signal).catch(() => {});
    }
  }

  add(job: Promise<void>): void {
    this.#jobs.add(job);
    void job.finally(() => this.#jobs.delete(job));
  }

  /** Resolves when no job runs or `signal` aborts. Jobs that outlast the limit are not waited for again. */
  async untilIdle(signal: AbortSignal): Promise<void> {
    const jobs = [...this.#jobs];
    using limit = this.#context.limit("waiting for jobs", { signal, timeoutMs: WAIT_MAX_MS });
    await orAborted(Promise.all(jobs), limit.signal).catch(() => {
      if (!signal.aborted) for (const job of jobs) this.#jobs.delete(job);
    });
  }
}
