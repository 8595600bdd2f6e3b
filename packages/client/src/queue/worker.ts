import { deferred } from "@conclave/base";
import { JointSignal, onAbort, pause } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { runObserved } from "../diagnostics.ts";
import { ConclaveError } from "../errors.ts";
import type { Encoded } from "../kv/value-codec.ts";
import { Backoff } from "../retry.ts";
import { type Company, companyOf } from "./company.ts";
import { type Ending, Endings } from "./endings.ts";
import type { Header, QueueKeys } from "./format.ts";
import type { IdMemory } from "./id-memory.ts";
import type { Intake } from "./intake.ts";
import { Job, type JobPlace } from "./job.ts";
import { Keeper } from "./keeper.ts";
import { takePost } from "./post.ts";
import { type Taken, Taker } from "./taker.ts";
import { Turn } from "./turn.ts";
import type { WorkerTerms } from "./work-terms.ts";

/** Pauses between attempts to take jobs, or to end them, while the server cannot be asked, ms. */
const RETRY_MIN_MS = 50;
const RETRY_MAX_MS = 5_000;

/** What a worker needs of its queue. */
export interface WorkerParts<T> {
  readonly context: ClientContext;
  readonly keys: QueueKeys;
  readonly queueName: string;
  readonly ids: IdMemory;
  readonly intake: Intake;
  readonly wallMs: () => number;
  readonly decode: (pair: Encoded) => T;
}

type Handler<T> = (job: Job<T>) => unknown;

/** Where jobs are run as long as the worker's session lasts. */
interface Place extends JobPlace {
  readonly endings: Endings;
  readonly taker: Taker;
  onGone(): void;
  dispose(): void;
}

/** Runs a handler for the jobs of a queue, until it is closed. */
export class WorkerLoop<T> {
  readonly #parts: WorkerParts<T>;
  readonly #handler: Handler<T>;
  readonly #terms: WorkerTerms;
  /** Takes no more jobs. */
  readonly #stop = new AbortController();
  /** Asks running jobs to end. */
  readonly #hurry = new AbortController();
  readonly #leaveShutdown: () => void;
  readonly #ended: Promise<void>;
  readonly #jobs = new Set<Promise<void>>();
  readonly #company: Company;
  #running = 0;
  #onFree = () => {};
  readonly #warned = new Set<string>();

  constructor(parts: WorkerParts<T>, handler: Handler<T>, terms: WorkerTerms) {
    this.#parts = parts;
    this.#company = companyOf(parts.context);
    this.#handler = handler;
    this.#terms = terms;
    const { lifecycle, closed } = parts.context;
    this.#leaveShutdown = lifecycle.enter(() => {
      this.#hurry.abort(lifecycle.signal.reason);
      this.#stop.abort(lifecycle.signal.reason);
    });
    const stopListening = onAbort(closed, () => this.#stop.abort(closed.reason));
    this.#ended = Promise.all([this.#serve(), this.#keep()])
      .then(() => {})
      .finally(() => {
        stopListening();
        this.#leaveShutdown();
      });
  }

  /** Takes no more jobs, and resolves when those that run have ended. */
  close(): Promise<void> {
    this.#stop.abort(new ConclaveError("CLOSED", "not-applied", "the worker was closed"));
    return this.#ended;
  }

  /** Does it again and again, with pauses while it fails. */
  async #persist(act: () => Promise<void>, signal: AbortSignal): Promise<void> {
    const { clock, prng } = this.#parts.context.runtime;
    const backoff = new Backoff(prng, RETRY_MIN_MS, RETRY_MAX_MS);
    while (!signal.aborted) {
      const beganMs = clock.nowMs();
      try {
        await act();
        backoff.reset();
      } catch (error) {
        if (signal.aborted) return;
        this.#warn(error);
        if (clock.nowMs() - beganMs > RETRY_MAX_MS) backoff.reset();
        await pause(clock, backoff.nextDelayMs(), signal).catch(() => {});
      }
    }
  }

  /** Of what will not pass by itself, once for each kind. */
  #warn(error: unknown): void {
    const code = error instanceof ConclaveError ? error.code : String(error);
    if ((error instanceof ConclaveError && !LASTING.has(code)) || this.#warned.has(code)) return;
    this.#warned.add(code);
    const message = `a worker of the queue "${this.#parts.queueName}" gets no further, and tries again: ${(error as Error).message}`;
    process.emitWarning(message, { code: "CONCLAVE_WORKER" });
  }

  #keep(): Promise<void> {
    const { context, keys, ids, intake, wallMs } = this.#parts;
    const endingOfLost = (header: Header): Ending => {
      const error = "its worker died, was blocked for too long, or could not be reached";
      const attempt = (header.attempt ?? 0) + 1;
      // Any job of the worker may be to blame, unless this one ran alone. Who allows one attempt wants no second start all the same.
      const isSpared = header.alone !== true && this.#terms.attempts > 1;
      if (!isSpared && this.#isLast(header)) return { kind: "dead", error };
      const again = { kind: "again", error, isFirst: true, isSpared } as const;
      if (attempt === 1) return { ...again, dueMs: wallMs() };
      // Each after a time of its own: other workers of the same process may take its companions.
      const spread = 1 + context.runtime.prng.nextUint32() / 2 ** 32;
      const delayMs = this.#backoffMs(attempt, new Error(error)) * spread;
      return { ...again, dueMs: wallMs() + delayMs, isAlone: true };
    };
    const keeper = new Keeper(context, keys, { ids, intake, wallMs, endingOfLost });
    return this.#persist(() => keeper.run(this.#stop.signal), this.#stop.signal);
  }

  async #serve(): Promise<void> {
    await using turn = new Turn(this.#parts.context, this.#parts.keys);
    const stop = this.#stop.signal;
    await this.#persist(async () => {
      const place = await this.#takePlace(stop);
      using ending = new JointSignal(stop, place.lost);
      await this.#persist(() => this.#workAt(place, turn, ending.signal), ending.signal);
      if (place.lost.aborted) return; // What still runs there is another worker's now.
      await this.#untilEnded();
      place.dispose();
      await this.#parts.context.kv.delete(place.post.key).catch(() => {});
    }, stop);
    await this.#untilEnded();
  }

  async #takePlace(stop: AbortSignal): Promise<Place> {
    const { context, keys, ids, wallMs, queueName } = this.#parts;
    const post = await takePost(context, keys, new Date(wallMs()).toISOString(), stop);
    const gone = new AbortController();
    const lost = new JointSignal(post.session.signal, gone.signal);
    const signal = new JointSignal(lost.signal, this.#hurry.signal);
    return {
      ...{ context, keys, queueName, post, lost: lost.signal, signal: signal.signal },
      endings: new Endings(context, keys, {
        ...{ guard: post.guard, ids, wallMs, signal: lost.signal },
      }),
      taker: new Taker(context, keys, post, lost.signal),
      onGone: () => {
        const message = "the key of a worker was deleted";
        gone.abort(new ConclaveError("SESSION_LOST", "unknown", message));
      },
      dispose: () => {
        lost[Symbol.dispose]();
        signal[Symbol.dispose]();
      },
    };
  }

  async #workAt(place: Place, turn: Turn, ending: AbortSignal): Promise<void> {
    for (;;) {
      const free = await this.#freePlaces();
      await this.#company.untilOpen(ending);
      if (ending.aborted) return;
      const taken = await turn.take(place.taker, free, ending);
      if (taken === null) place.onGone();
      for (const job of taken ?? []) {
        if (job.isAlone) await this.#runAlone(job, place);
        else {
          await this.#company.untilOpen(place.lost);
          this.#start(job, place);
        }
      }
    }
  }

  #start(job: Taken, place: Place): void {
    if (place.lost.aborted) return; // It is another worker's now.
    const running = this.#run(job, place).finally(() => this.#jobs.delete(running));
    this.#jobs.add(running);
    this.#company.add(running);
  }

  /** The taker has closed the company for it. */
  async #runAlone(job: Taken, place: Place): Promise<void> {
    try {
      await this.#company.untilQuiet(place.lost);
      this.#start(job, place);
      await this.#company.untilQuiet(place.lost);
    } finally {
      this.#company.open();
    }
  }

  async #untilEnded(): Promise<void> {
    while (this.#jobs.size > 0) await Promise.all(this.#jobs);
  }

  /** Resolves when a job can be run, with how many can. */
  async #freePlaces(): Promise<number> {
    while (this.#running >= this.#terms.concurrency) {
      const free = deferred<void>();
      this.#onFree = free.resolve;
      await free.promise;
    }
    return this.#terms.concurrency - this.#running;
  }

  async #run(taken: Taken, place: Place): Promise<void> {
    const { job: stored, key, createRevision, claim } = taken;
    this.#running += 1;
    let job: Job<T> | null = null;
    let ending: Ending = { kind: "done" };
    let closed = { mayBeOver: false, hasProgress: false, isFinal: false };
    try {
      if (stored.header.removed !== true) {
        const value = this.#parts.decode({ keyText: key, value: stored.payload });
        const current = new Job(place, taken, value);
        job = current;
        const { attempt } = current;
        const observed = { kind: "queue", name: this.#parts.queueName, attempt } as const;
        await runObserved(observed, () => this.#handle(current));
        closed = current.close();
      }
    } catch (error) {
      // What cannot be read will not be readable later.
      closed = job?.close(error) ?? { ...closed, isFinal: true };
      ending = this.#endingOf(error, stored.header, closed.isFinal, place);
    }
    this.#running -= 1;
    this.#onFree();
    const { mayBeOver, hasProgress } = closed;
    const ended = { job: stored, key, createRevision, ending, claim, mayBeOver, hasProgress };
    await this.#persistEnd(() => place.endings.end(ended), place.lost);
  }

  /** Runs the handler, and waits for it no longer than it may take. */
  async #handle(job: Job<T>): Promise<void> {
    const { timeoutMs } = this.#terms;
    if (timeoutMs === null) {
      await this.#handler(job);
      return;
    }
    const late = deferred<never>();
    const timer = this.#parts.context.runtime.clock.setTimer(timeoutMs, () => {
      const message = `job ${job.id}: its handler took longer than ${timeoutMs} ms`;
      const error = new ConclaveError("TIMEOUT", "unknown", message);
      late.reject(error); // before the handler can fail by the signal
      job.expire(error);
    });
    try {
      await Promise.race([late.promise, (async () => this.#handler(job))()]);
    } finally {
      timer.cancel();
    }
  }

  /** Whether the attempt that ends now is the last one. */
  #isLast({ attempt = 0, spared = 0 }: Header): boolean {
    return attempt + 1 - spared >= this.#terms.attempts;
  }

  #endingOf(error: unknown, header: Header, isFinal: boolean, place: Place): Ending {
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    const nowMs = this.#parts.wallMs();
    if (place.signal.aborted && !isFinal) {
      return { kind: "again", dueMs: nowMs, error: text, isFirst: true, isSpared: true };
    }
    if (isFinal || this.#isLast(header)) return { kind: "dead", error: text };
    const dueMs = nowMs + this.#backoffMs((header.attempt ?? 0) + 1, error);
    return { kind: "again", dueMs, error: text, isFirst: false };
  }

  /** A function of the user's that fails must not keep the job from being ended. */
  #backoffMs(attempt: number, error: unknown): number {
    try {
      return this.#terms.backoffMs(attempt, error);
    } catch (failure) {
      this.#warn(failure);
      return RETRY_MAX_MS;
    }
  }

  /** Once the job is lost, another worker ends it. */
  async #persistEnd(end: () => Promise<boolean>, lost: AbortSignal): Promise<void> {
    const { clock, prng } = this.#parts.context.runtime;
    const backoff = new Backoff(prng, RETRY_MIN_MS, RETRY_MAX_MS);
    while (!lost.aborted) {
      try {
        await end();
        return;
      } catch (error) {
        if (lost.aborted) return;
        this.#warn(error);
        await pause(clock, backoff.nextDelayMs(), lost).catch(() => {});
      }
    }
  }
}

const LASTING: ReadonlySet<string> = new Set([
  "INVALID_ARGUMENT",
  "NO_SPACE",
  "PERMISSION_DENIED",
  "TOO_LARGE",
  "UNAUTHENTICATED",
  "UNIMPLEMENTED",
]);
