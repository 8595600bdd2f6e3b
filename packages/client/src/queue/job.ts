import { JointSignal } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import type { Json } from "../discovery/endpoint.ts";
import { ConclaveError, LockLostError } from "../errors.ts";
import { allOf, type Comparison, compare } from "../kv/compare.ts";
import { type Op, op } from "../kv/op.ts";
import { type CallOptions, limitsOf } from "../limits.ts";
import { Fence } from "../ownership/fence.ts";
import { GuardedKv } from "../ownership/guarded-kv.ts";
import { printed } from "../printed.ts";
import type { QueueKeys } from "./format.ts";
import type { Post } from "./post.ts";
import type { Taken } from "./taker.ts";

/** What a job needs of its worker. */
export interface JobPlace {
  readonly context: ClientContext;
  readonly keys: QueueKeys;
  readonly queueName: string;
  readonly post: Post;
  /** Asks to end. */
  readonly signal: AbortSignal;
  /** The jobs are no longer ours. */
  readonly lost: AbortSignal;
}

/** Of one job: what listens to it goes with the job, however long the worker lives. */
class JobSignal extends JointSignal {
  expire(reason: ConclaveError): void {
    this.end(reason);
  }
}

/**
 * A job that a worker has. It is run *at least* once: if its worker dies, or cannot be reached for too long, another one gets it, with
 * the next {@link attempt}. What must happen exactly once is written together with {@link done}.
 *
 * @example
 * ```ts
 * import { op } from "conclave/client";
 *
 * const payments = client.queue<{ order: string }>("payments");
 * await payments.add({ order: "42" }, { id: "42" });
 * await using worker = payments.work(async (job) => {
 *   if (job.attempt > 1) console.log(`again, for the last attempt ended so: ${job.lastError}`);
 *   console.log(job.id, job.priority, job.addedAt, `${job.fence}`, job.value.order);
 *   await job.report({ percent: 50 });
 *   if (job.signal.aborted) throw job.abort("too late"); // gives it up, however many attempts are left
 *   job.assert(); // that it is ours, by the clock
 *   await job.verify(); // by the server
 *   job.lost.throwIfAborted(); // before what cannot be taken back
 *   await client.txn().if(job.guard).then(op.put("seen/42", "yes")).commit();
 *   await job.kv.commit([op.put("paid/42", "yes"), job.done]); // both or none, and once
 * });
 * ```
 */
export class Job<T> {
  /** What was added. */
  readonly value: T;
  /** As given by who added it, else a unique text. */
  readonly id: string;
  /** 1 for the first; each start counts, also of a worker that died. */
  readonly attempt: number;
  /** Why the attempt before this one ended; null for the first. */
  readonly lastError: string | null;
  /** From 1, which goes first, to 9. */
  readonly priority: number;
  /** By the clock of who added it. */
  readonly addedAt: Date;
  /** Grows with every worker that gets this job. Give it to whatever the job writes to. */
  readonly fence: Fence;
  readonly #place: JobPlace;
  readonly #taken: Taken;
  #kv: GuardedKv | null = null;
  #mayBeDone = false;
  #hasReported = false;
  #isOver = false;
  #final: unknown = null;
  #signal: JobSignal | null = null;
  #lost: JobSignal | null = null;
  /** Why its time is up. */
  #expiry: ConclaveError | null = null;

  /** @internal */
  constructor(place: JobPlace, taken: Taken, value: T) {
    const { uid, header } = taken.job;
    this.value = value;
    this.id = header.id ?? uid;
    this.attempt = (header.attempt ?? 0) + 1;
    this.lastError = header.error ?? null;
    this.priority = header.priority;
    this.addedAt = new Date(header.at);
    this.fence = new Fence(taken.fence);
    this.#place = place;
    this.#taken = taken;
  }

  /**
   * Tells the work to end. Aborts when the job is lost, as {@link lost} does; before that when the client is about to be closed
   * ({@link Client.close} with a `grace`). A job that fails after that is given to another worker at once.
   */
  get signal(): AbortSignal {
    this.#signal ??= this.#signalWith(this.#place.signal);
    return this.#signal.signal;
  }

  /**
   * Aborts when the job is no longer ours, before another worker can get it: also when its handler took longer than `timeout`. For calls
   * that must not be cut off half-way.
   */
  get lost(): AbortSignal {
    this.#lost ??= this.#signalWith(this.#place.lost);
    return this.#lost.signal;
  }

  #signalWith(source: AbortSignal): JobSignal {
    const own = new JobSignal(source);
    if (this.#expiry !== null) own.expire(this.#expiry);
    if (this.#isOver) own[Symbol.dispose]();
    return own;
  }

  /** Writes that commit only while the job is ours. */
  get kv(): GuardedKv {
    this.#kv ??= new GuardedKv(() => this.#place.context.txn(), {
      names: [],
      guards: () => [this.guard],
      assert: () => this.assert(),
      onGuardFailed: () => this.#lostError("deleted"),
    });
    return this.#kv;
  }

  /** A condition for your own transactions: true while the job is ours. `tx.require(job)` does the same in {@link Client.transact}. */
  get guard(): Comparison {
    const { key, createRevision } = this.#taken;
    return allOf(this.#place.post.guard, compare({ key }).createRevision.eq(createRevision));
  }

  /**
   * Finishes the job as a part of a transaction: with `job.kv.commit([…, job.done])`, or `tx.require(job)` and `tx.add(job.done)`. The
   * writes beside it happen exactly once, whatever becomes of the worker and of answers.
   */
  get done(): Op<unknown> {
    this.#mayBeDone = true;
    return op.put(this.#place.keys.of(`over/${this.#taken.job.uid}`), "");
  }

  /** @throws LockLostError if it is not ours by the clock; ConclaveError CLOSED if its handler has ended, TIMEOUT if it took too long */
  assert(): void {
    if (this.#expiry !== null) {
      const { message } = this.#expiry;
      throw new ConclaveError("TIMEOUT", "not-applied", message, { cause: this.#expiry });
    }
    if (this.#isOver) {
      throw new ConclaveError("CLOSED", "not-applied", `job ${this.id}: its handler has ended`);
    }
    if (this.#place.post.session.remaining() === 0 || this.#place.lost.aborted) {
      throw this.#lostError("expired");
    }
  }

  /** Asks the server whether the job is still ours. @throws LockLostError if not; ConclaveError if the server cannot be asked */
  async verify(options: CallOptions = {}): Promise<void> {
    this.assert();
    const { succeeded } = await this.#place.context
      .txn()
      .if(this.guard)
      .then(op.getAll({ key: this.#taken.key }, { countOnly: true }))
      .commitAs("read", limitsOf(options));
    if (!succeeded) throw this.#lostError("deleted");
  }

  /**
   * Tells how far it is, for {@link Queue.running}.
   * @throws TypeError for what has no JSON; LockLostError if the job is not ours any more; ConclaveError
   */
  async report(progress: Json): Promise<void> {
    const leaseId = await this.#place.post.session.open();
    const key = this.#place.keys.of(`progress/${this.#taken.job.uid}`);
    this.#hasReported = true;
    await this.kv.put(key, JSON.stringify(progress), { leaseId });
  }

  /**
   * The error to throw to give the job up for good: `throw job.abort("no such address")`. It goes to the dead letters at once,
   * however many attempts are left.
   */
  abort(reason: string | Error): ConclaveError {
    const message = typeof reason === "string" ? reason : reason.message;
    this.#final = new ConclaveError("ABORTED", "unknown", message, { cause: reason });
    return this.#final as ConclaveError;
  }

  /** Its handler took too long: it is not ours from now on. @internal */
  expire(reason: ConclaveError): void {
    this.#expiry = reason;
    this.#signal?.expire(reason);
    this.#lost?.expire(reason);
  }

  /** Its handler has ended, with `error` if it failed. @internal */
  close(error?: unknown) {
    this.#isOver = true;
    this.#signal?.[Symbol.dispose]();
    this.#lost?.[Symbol.dispose]();
    return {
      // A handler that goes on after its time may ask for `done` until the attempt has ended.
      mayBeOver: this.#mayBeDone || this.#expiry !== null,
      hasProgress: this.#hasReported,
      isFinal: error !== undefined && error === this.#final,
    };
  }

  #lostError(reason: "expired" | "deleted"): LockLostError {
    const name = `${this.#place.queueName}, job ${this.id}`;
    return new LockLostError("LOCK_LOST", "not-applied", name, reason, {
      cause: this.#expiry ?? this.#place.lost.reason,
    });
  }
}

printed(Job.prototype, ({ id, value, attempt, priority, fence }) => ({
  id,
  value,
  attempt,
  priority,
  fence,
}));
