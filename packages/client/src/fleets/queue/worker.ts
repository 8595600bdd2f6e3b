import { format } from "node:util";
import { isIndexFull } from "../../etcd/session/full-store.ts";
import { causesOf } from "../../lifecycle/callback-errors.ts";
import { FailureLog } from "../../lifecycle/failure-log.ts";
import { refuseLazy, unfinishedWorkError } from "../../lifecycle/lazy-results.ts";
import { runCallback, startTimeout } from "../../lifecycle/run-callback.ts";
import { type RunningJob, RunningJobs } from "../../lifecycle/running-jobs.ts";
import type { Section } from "../../lifecycle/section.ts";
import { ErrorReporter, type NextStep, supervise } from "../../lifecycle/supervisor.ts";
import { failIfRefused, runAsSection } from "../../lifecycle/work-context.ts";
import { JointSignal, onAbort, pause } from "../../support/async/abort.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { warn } from "../../support/errors/warn.ts";
import { runObserved } from "../../support/observe/diagnostics.ts";
import { BACKGROUND_DELAY } from "../../support/runtime/retry.ts";
import { isDueToOutage } from "../jobs/outage-errors.ts";
import { type Claim, type ClaimedJob, JobClaimer, rewriteClaim } from "./claimer.ts";
import { type AttemptResult, type Completion, Completions, ERROR_OMITTED } from "./completions.ts";
import type { Header } from "./format.ts";
import { IsolationGate } from "./isolation-gate.ts";
import { Job, type JobOwner } from "./job.ts";
import type { ResolvedWorkOptions } from "./options.ts";
import type { QueueParts } from "./parts.ts";
import { WorkerRegistration } from "./registration.ts";
import { Sweeper } from "./sweeper.ts";
import { WakeUpLock } from "./wake-up.ts";

/** Runs jobs until it is closed. */
export interface Worker extends AsyncDisposable {
  /**
   * Stops claiming jobs, and resolves when the running jobs have ended. If a handler awaits this
   * call, it waits only for the other jobs. Never rejects.
   */
  close(): Promise<void>;
}

type Handler<T> = (job: Job<T>) => unknown;

/** The state of a worker that lasts as long as one registration. */
interface Registered extends JobOwner {
  readonly claimer: JobClaimer;
  readonly completions: Completions;
}

type Attempted = Pick<Completion, "result" | "mayBeDone" | "mayHaveProgress"> & {
  /** The handler returned after it was told to stop, so it failed unless it committed `done`. */
  readonly wasStopped?: boolean;
};

const NOTHING_WRITTEN = { mayBeDone: false, mayHaveProgress: false };

/** Stored with the job, where it also shows that the previous attempt crashed. Earlier SDKs store the same text. */
const CRASH_ERROR = "its worker died, was blocked for too long, or could not be reached";
const ORPHAN_ERRORS = {
  crash: CRASH_ERROR,
  shutdown: "its worker was shut down before it had ended",
  outage: "its worker lost its session in an outage",
} as const;

/**
 * A job can cause the shutdown that cuts it, as through an uncaught exception. So after this many
 * attempts that did not count, being cut again counts as a crash. Count.
 */
const SHUTDOWNS_MAX = 5;

/** How long a worker claims nothing after a handler has met a full index. */
const SPACE_WAIT_MS = 1_000;
/** The delay of such a job doubles up to this, so it runs soon after space is freed. */
const SPACE_DELAY_MAX_MS = 60_000;

/** Returns a job to the front of the queue, after an attempt that ended through no fault of its own. */
function interrupted(error: string): AttemptResult {
  return { kind: "retry", error, delayMs: 0, flags: { first: true }, isSpared: true };
}

/** A full store keeps no errors, and a job that kills its workers must still be found. */
function hasJustCrashed({ first, error }: Header): boolean {
  return first === true && (error === CRASH_ERROR || error === ERROR_OMITTED);
}

/** Returns a job that has not started to the front of the queue. */
function handedBack({ isIsolated }: ClaimedJob): Attempted {
  const error = "its worker was closed before it started";
  const flags = isIsolated ? ({ first: true, alone: true } as const) : ({ first: true } as const);
  const result = { kind: "retry", error, delayMs: 0, flags, isSpared: true } as const;
  return { result, ...NOTHING_WRITTEN };
}

/** Runs a handler for the jobs of a queue. It registers again whenever its session is lost. */
export class WorkerLoop<T> {
  readonly #queue: QueueParts<T>;
  readonly #handler: Handler<T>;
  readonly #options: ResolvedWorkOptions;
  readonly #reporter: ErrorReporter;
  readonly #gate: IsolationGate;
  readonly #closing = new AbortController();
  /** Asks running handlers to stop, at a close, or after the first period of a shutdown. */
  readonly #shutdown = new AbortController();
  readonly #section: Section;
  readonly #ended: Promise<void>;
  /** Jobs whose result is not recorded yet. */
  readonly #jobs = new Map<Promise<void>, Claim>();
  readonly #attempts: RunningJobs;
  readonly #failures = new FailureLog();
  /** Jobs whose handler has not ended. */
  #running = 0;
  /** A handler has met a full index since the last pause. */
  #isShortOfSpace = false;
  #onSlotFree = (): void => {};

  constructor(queue: QueueParts<T>, handler: Handler<T>, options: ResolvedWorkOptions) {
    this.#queue = queue;
    this.#handler = handler;
    this.#options = options;
    const subject = `a worker of the queue "${queue.keys.name}"`;
    this.#reporter = new ErrorReporter(subject, "CONCLAVE_WORKER", options.onError);
    this.#attempts = new RunningJobs(queue.context.runtime, subject, "CONCLAVE_WORKER");
    this.#gate = queue.context.singleton(IsolationGate);
    this.#section = queue.context.lifecycle.openHolder({
      isEndless: false,
      callbacks: () => this.#attempts.all,
      describe: () => `a worker of the queue "${this.#queue.keys.name}"`,
      askToStop: (reason) => this.#shutdown.abort(reason),
    });
    this.#ended = this.#run();
  }

  close(): Promise<void> {
    this.#closing.abort(new ConclaveError("CLOSED", "not-applied", "the worker was closed"));
    return this.#attempts.untilClosed(this.#ended);
  }

  async #run(): Promise<void> {
    const { lifecycle, closed } = this.#queue.context;
    using stop = new JointSignal(this.#closing.signal, lifecycle.stages.signalOf("grace"), closed);
    const stopListening = onAbort(lifecycle.stages.signalOf("grace"), () => this.#rewriteClaims());
    const sweeper = new Sweeper(this.#queue, (header, cause) =>
      this.#resultOfOrphan(header, cause),
    );
    await Promise.all([
      this.#supervise(stop.signal, () => this.#registerAndWork(stop.signal)),
      this.#supervise(stop.signal, () => sweeper.run(stop.signal)),
    ]);
    await Promise.all(this.#jobs.keys());
    stopListening();
    this.#section.end();
  }

  #rewriteClaims(): void {
    for (const claim of new Set(this.#jobs.values())) void rewriteClaim(this.#queue.context, claim);
  }

  #supervise(signal: AbortSignal, step: () => Promise<NextStep>): Promise<void> {
    return supervise(this.#queue.context, { signal, reporter: this.#reporter }, step);
  }

  async #registerAndWork(stop: AbortSignal): Promise<NextStep> {
    const queue = this.#queue;
    const session = queue.context.sessions.usable();
    const leaseId = await session.open({ signal: stop });
    await using registration = new WorkerRegistration(queue, session, leaseId, this.#reporter);
    await registration.register();
    using _held = session.holding(`a worker of the queue ${JSON.stringify(queue.keys.name)}`);
    const registered: Registered = {
      queue,
      registration,
      shutdown: this.#shutdown.signal,
      claimer: new JobClaimer(queue.context, queue.keys, registration),
      completions: new Completions(queue, registration.lost, registration),
    };
    using active = new JointSignal(stop, registration.lost);
    await this.#supervise(active.signal, () => this.#work(registered, active.signal));
    if (!registration.lost.aborted) await Promise.all(this.#jobs.keys());
    return "again";
  }

  /** Claims and starts jobs until `signal` aborts. After an error the wake-up lock passes to a worker that can use it. */
  async #work(registered: Registered, signal: AbortSignal): Promise<NextStep> {
    const { lost } = registered.registration;
    await using wakeUp = new WakeUpLock(this.#queue.context, this.#queue.keys);
    for (;;) {
      const slots = await this.#freeSlots();
      if (this.#isShortOfSpace) await this.#waitForSpace(signal);
      await this.#gate.untilOpen(signal);
      if (signal.aborted) return "done";
      const claim = () =>
        this.#attempts.whileClaiming(() => registered.claimer.claim(slots, signal));
      for (const claimed of await wakeUp.untilClaimed(claim, signal)) {
        await (claimed.isIsolated ? this.#gate.untilIdle(lost) : this.#gate.untilOpen(lost));
        if (!lost.aborted) this.#start(claimed, registered);
        if (!claimed.isIsolated) continue;
        await this.#gate.untilIdle(lost);
        this.#gate.open();
      }
    }
  }

  /** The next jobs would probably fail too, and their retries take more of the index than they do. */
  async #waitForSpace(signal: AbortSignal): Promise<void> {
    await pause(this.#queue.context.runtime.clock, SPACE_WAIT_MS, signal).catch(() => {});
    this.#isShortOfSpace = false;
  }

  async #freeSlots(): Promise<number> {
    while (this.#running >= this.#options.concurrency) {
      const free = Promise.withResolvers<void>();
      this.#onSlotFree = free.resolve;
      await free.promise;
    }
    return this.#options.concurrency - this.#running;
  }

  #start(claimed: ClaimedJob, registered: Registered): void {
    const job = this.#process(claimed, registered).finally(() => this.#jobs.delete(job));
    this.#jobs.set(job, claimed.claim);
    this.#gate.add(job);
  }

  async #process(claimed: ClaimedJob, registered: Registered): Promise<void> {
    const { registration, completions } = registered;
    using attempt = this.#attempts.open();
    this.#running += 1;
    // A close cannot wait for a job at the isolation gate, which may be waiting for its caller.
    const attempted = this.#attempts.isClosed
      ? handedBack(claimed)
      : await this.#attempt(claimed, registered, attempt);
    const completion = { ...claimed, ...attempted };
    this.#running -= 1;
    this.#onSlotFree();
    // Once the registration is lost, the sweeper ends the attempt.
    const record = () => registration.persist(() => completions.complete(completion));
    const isDone = !registration.lost.aborted && (await record().catch(() => false));
    if (attempted.wasStopped && !isDone) this.#warnOfFailure(registered.shutdown.reason);
  }

  /** Never rejects. */
  async #attempt(claimed: ClaimedJob, owner: JobOwner, attempt: RunningJob): Promise<Attempted> {
    const { uid, header, payload } = claimed.job;
    if (header.removed === true) return { result: { kind: "done" }, ...NOTHING_WRITTEN };
    const { clock } = this.#queue.context.upkeep.runtime;
    const { timeoutMs } = this.#options;
    using _protection = owner.registration.protect(timeoutMs);
    const late = () => `job ${header.id ?? uid}: its handler took longer than ${timeoutMs} ms`;
    const timeout = timeoutMs === null ? null : startTimeout(clock, timeoutMs, late);
    const signal = timeout?.signal ?? null;
    let job: Job<T> | null = null;
    let result: AttemptResult = { kind: "done" };
    /** Whether the handler has returned, and must not start again even if the job is not done. */
    let isFinal = false;
    let wasStopped = false;
    try {
      const value = this.#queue.codec.decode({ keyText: claimed.key, value: payload });
      const current = new Job(owner, claimed, value, signal);
      job = current;
      const { name } = owner.queue.keys;
      const run = async (): Promise<unknown> => {
        const returned = await attempt.run(() => this.#handler(current));
        const unfinished = unfinishedWorkError(returned, "queue", name);
        isFinal = unfinished !== null || this.#options.retries === 0;
        if (unfinished !== null) throw unfinished;
        return returned;
      };
      const handle = async (): Promise<unknown> => {
        const call = () => failIfRefused(run);
        const { lifecycle } = this.#queue.context;
        const work = () => runAsSection(lifecycle.openCallback(null, this.#section), call);
        const end = await runCallback(clock, work, signal, 0);
        timeout?.cancel();
        signal?.throwIfAborted(); // Whatever the handler did afterwards.
        if (end.kind === "threw") throw end.error;
        current.throwIfToldToStop();
        return end.kind === "returned" ? end.value : undefined;
      };
      const { traceparent } = header;
      const facts = { kind: "queue", name, attempt: job.attempt, traceparent } as const;
      refuseLazy(await runObserved(facts, handle), "queue", name);
    } catch (error) {
      // A value that cannot be decoded now will not be decoded in a retry either.
      const isAborted = job?.isAbortError(error) ?? true;
      wasStopped = isFinal && error === owner.shutdown.reason;
      result =
        isAborted || wasStopped
          ? { kind: "dead", error: this.#textOf(error) }
          : this.#resultOfError(error, header, isFinal, owner);
    }
    timeout?.cancel();
    return { result, wasStopped, ...(job?.close() ?? NOTHING_WRITTEN) };
  }

  #resultOfError(
    thrown: unknown,
    header: Header,
    isFinal: boolean,
    owner: JobOwner,
  ): AttemptResult {
    const error = this.#textOf(thrown);
    const isShuttingDown = this.#section.stages.hasReached("grace");
    const isOutage = this.#options.retries > 0 && isDueToOutage(this.#queue.context, thrown);
    if (!isFinal && (isShuttingDown || isOutage || owner.registration.lost.aborted))
      return interrupted(error);
    this.#warnOfFailure(thrown);
    if (!isFinal && this.#options.retries > 0 && causesOf(thrown).some(isIndexFull)) {
      this.#isShortOfSpace = true;
      // It grows, so that urgent jobs do not keep the worker from those that would free space.
      const waitMs = Math.min(SPACE_WAIT_MS * 2 ** (header.spared ?? 0), SPACE_DELAY_MAX_MS);
      const delayMs = Math.max(waitMs, this.#backoffMs(header, thrown));
      return { kind: "retry", error, delayMs, isSpared: true };
    }
    if (isFinal || this.#isLastAttempt(header)) return { kind: "dead", error };
    return { kind: "retry", error, delayMs: this.#backoffMs(header, thrown) };
  }

  /** `onError` does not receive a handler's errors, but it replaces all warnings of its worker. */
  #warnOfFailure(error: unknown): void {
    if (this.#options.onError !== undefined) return;
    const description = this.#failures.maybeDescribe(error);
    if (description === null) return;
    warn("CONCLAVE_WORKER", `a job of the queue "${this.#queue.keys.name}" failed: ${description}`);
  }

  #textOf(thrown: unknown): string {
    if (!(thrown instanceof Error)) return format("%s", thrown);
    if (this.#queue.context.runtime.isSimulated) return String(thrown);
    return thrown.stack ?? thrown.message;
  }

  #resultOfOrphan(header: Header, found: keyof typeof ORPHAN_ERRORS): AttemptResult {
    const mayBeCause =
      found === "shutdown" && header.first === true && (header.spared ?? 0) >= SHUTDOWNS_MAX;
    const cause = mayBeCause ? "crash" : found;
    const error = ORPHAN_ERRORS[cause];
    // The handler may have done its work, and `retries: 0` forbids a second start.
    if (this.#options.retries === 0) return { kind: "dead", error };
    if (cause !== "crash" || !(header.alone || hasJustCrashed(header))) return interrupted(error);
    // Any job of that worker may be the cause, unless this one ran alone.
    const isSpared = header.alone !== true;
    if (!isSpared && this.#isLastAttempt(header)) return { kind: "dead", error };
    // The jitter separates the suspects, which other clients in the same process might otherwise start together.
    const jitter = 1 + this.#queue.context.runtime.prng.nextUint32() / 2 ** 32;
    const delayMs = this.#backoffMs(header, new Error(error)) * jitter;
    return { kind: "retry", error, isSpared, delayMs, flags: { first: true, alone: true } };
  }

  #isLastAttempt({ attempt = 0, spared = 0 }: Header): boolean {
    return attempt - spared >= this.#options.retries;
  }

  /** A `backoff` function that throws must not keep the result from being recorded. */
  #backoffMs({ attempt = 0, spared = 0 }: Header, error: unknown): number {
    try {
      return this.#options.backoffMs(attempt - spared + 1, error);
    } catch (failure) {
      this.#reporter.report(failure);
      return BACKGROUND_DELAY.maxMs;
    }
  }
}
