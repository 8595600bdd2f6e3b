import { deferred } from "@conclave/base";
import { JointSignal, onAbort, pause } from "../abort.ts";
import type { ClientContext } from "../context.ts";

/** For a job that runs alone, others wait no longer than this, nor does it for them, ms: a handler may hang. */
const ALONE_MAX_MS = 300_000;

const companies = new WeakMap<ClientContext, Company>();

/** The one of a client, whatever queues it works on. */
export function companyOf(context: ClientContext): Company {
  const company = companies.get(context) ?? new Company(context);
  companies.set(context, company);
  return company;
}

/**
 * The jobs that one client runs: one that kills or blocks the process takes all of them along. So a job that may do that runs while the
 * company is closed, and alone.
 */
export class Company {
  readonly #context: ClientContext;
  readonly #jobs = new Set<Promise<void>>();
  /** Those that nobody waits for any more. */
  readonly #outwaited = new WeakSet<Promise<void>>();
  #closed: ReturnType<typeof deferred<void>> | null = null;

  constructor(context: ClientContext) {
    this.#context = context;
  }

  get isOpen(): boolean {
    return this.#closed === null;
  }

  /** Lets nobody else take a job, until {@link open}. Requires: it is open. */
  close(): void {
    this.#closed = deferred<void>();
  }

  open(): void {
    this.#closed?.resolve();
    this.#closed = null;
  }

  /** Resolves when it is open, or `signal` aborts. */
  async untilOpen(signal: AbortSignal): Promise<void> {
    while (this.#closed !== null && !signal.aborted) {
      const ended = deferred<void>();
      const stop = onAbort(signal, ended.resolve);
      await Promise.race([this.#closed.promise, ended.promise]);
      stop();
    }
  }

  add(job: Promise<void>): void {
    this.#jobs.add(job);
    void job.finally(() => this.#jobs.delete(job));
  }

  /** Resolves when no job runs, but for those that take too long, or when `signal` aborts. */
  async untilQuiet(signal: AbortSignal): Promise<void> {
    const awaited = [...this.#jobs].filter((job) => !this.#outwaited.has(job));
    const quiet = new AbortController();
    using ending = new JointSignal(signal, quiet.signal);
    void Promise.all(awaited).then(() => quiet.abort());
    const isTooLong = await pause(this.#context.runtime.clock, ALONE_MAX_MS, ending.signal).then(
      () => true,
      () => false,
    );
    if (isTooLong) for (const job of awaited) this.#outwaited.add(job);
  }
}
