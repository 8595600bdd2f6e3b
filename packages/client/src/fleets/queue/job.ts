import { absentAsOutcome, allOf, type Comparison, compare } from "../../etcd/kv/compare.ts";
import { type Op, op } from "../../etcd/kv/op.ts";
import { OwnershipSignal } from "../../lifecycle/ownership-signal.ts";
import { type Fence, holderFence } from "../../ownership/fence.ts";
import { GuardedKv } from "../../ownership/guarded-writes/guarded-kv.ts";
import { type CallOptions, limitsOf } from "../../support/arguments/limits.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { ConclaveError, LockLostError } from "../../support/errors/errors.ts";
import { printed } from "../../support/observe/printed.ts";
import type { Json } from "../discovery/endpoint.ts";
import type { ClaimedJob } from "./claimer.ts";
import type { QueueParts } from "./parts.ts";
import type { WorkerRegistration } from "./registration.ts";

/** What a job needs from its worker. */
export interface JobOwner {
  readonly queue: QueueParts;
  readonly registration: WorkerRegistration;
  /** Aborts at a close, or after the first period of a shutdown. */
  readonly shutdown: AbortSignal;
}

/**
 * A job that a worker has claimed. It runs *at least* once: if the worker dies or is unreachable for too long, another worker
 * makes the next {@link attempt}. Writes that must happen exactly once are committed together with {@link done}.
 *
 * @example
 * ```ts
 * import { op } from "conclave/client";
 *
 * const payments = client.queue<{ order: string }>("payments");
 * await payments.add({ order: "42" }, { id: "42" });
 * await using worker = payments.work(async (job) => {
 *   if (job.attempt > 1) console.log(`the previous attempt failed: ${job.lastError}`);
 *   console.log(job.id, job.priority, job.addedAt, `${job.fence}`, job.value.order);
 *   await job.report({ percent: 50 });
 *   job.signal.throwIfAborted(); // leaves the job to another worker
 *   if (job.value.order === "") throw job.abort("no order"); // fails the job without further retries
 *   job.assert(); // checks ownership by the clock
 *   await job.verify(); // checks it at the server
 *   job.lost.throwIfAborted(); // before an irreversible step
 *   await client.txn().if(job.guard).then(op.put("seen/42", "yes")).commit();
 *   await job.kv.commit([op.put("paid/42", "yes"), job.done]); // both or neither, exactly once
 * });
 * ```
 */
export class Job<T> {
  /** The value that was added. */
  readonly value: T;
  /** The id that the job was added with, or else a unique string. */
  readonly id: string;
  /** 1 for the first attempt. Every start counts, including those on a worker that died. */
  readonly attempt: number;
  /** Why the previous attempt failed; null in the first attempt. */
  readonly lastError: string | null;
  /** From 1, the most urgent, to 9. */
  readonly priority: number;
  /** When the job was added, by the producer's clock. */
  readonly addedAt: Date;
  /** Increases with every attempt. Pass it to the resources that the job writes to. */
  readonly fence: Fence;
  readonly #owner: JobOwner;
  readonly #claimed: ClaimedJob;
  /** Aborts when the handler has run for too long. Null without a `timeout`. */
  readonly #timeout: AbortSignal | null;
  #kv: GuardedKv | null = null;
  #done: Op<unknown> | null = null;
  #signal: OwnershipSignal | null = null;
  #lost: OwnershipSignal | null = null;
  #abortError: ConclaveError | null = null;
  #hasReported = false;
  #isClosed = false;

  /** @internal */
  constructor(owner: JobOwner, claimed: ClaimedJob, value: T, timeout: AbortSignal | null) {
    const { uid, header } = claimed.job;
    this.value = value;
    this.id = header.id ?? uid;
    this.attempt = (header.attempt ?? 0) + 1;
    this.lastError = header.error ?? null;
    this.priority = header.priority;
    this.addedAt = new Date(header.at);
    this.fence = holderFence(claimed.fence, {
      namespace: owner.queue.context.namespace,
      // Not the id, which a later job may have while this one is still running.
      names: [owner.queue.keys.of(`fence/${uid}`)],
      refusal: null,
    });
    this.#owner = owner;
    this.#claimed = claimed;
    this.#timeout = timeout;
  }

  /**
   * Asks the handler to stop. Aborts with {@link lost}, at a {@link Client.close} without a
   * `grace`, and at the end of the first period of a shutdown. If a handler that has read this
   * property ends after that, the job is not done, and goes to another worker at once. With
   * `retries: 0`, a handler that returns then makes it a dead letter.
   */
  get signal(): AbortSignal {
    this.#signal ??= this.#lostOr(this.#owner.shutdown);
    return this.#signal.signal;
  }

  /**
   * Aborts when the worker loses the job, or the handler ends or exceeds its `timeout`. That is
   * before another worker can get the job, unless this process is paused or an operator revokes its
   * lease. Use it for calls that a shutdown must not interrupt. Like {@link signal}, it checks the
   * clock whenever it is read.
   */
  get lost(): AbortSignal {
    this.#lost ??= this.#lostOr();
    return this.#lost.signal;
  }

  /** Writes that commit only while this worker owns the job. At most one commit with {@link done} succeeds. */
  get kv(): GuardedKv {
    this.#kv ??= new GuardedKv(this.#owner.queue.context, {
      names: [],
      key: this.#owner.registration.key,
      revision: this.#claimed.fence,
      guards: (ops) => [this.#done && ops.includes(this.#done) ? this.guard : this.#isOwned()],
      assert: () => this.assert(),
      onGuardFailed: () => this.#lostError("deleted"),
    });
    return this.#kv;
  }

  /**
   * A condition for your own transactions: true while this worker owns the job and {@link done} has not been committed.
   * `tx.require(job)` does the same in {@link Client.transact}.
   */
  get guard(): Comparison {
    return allOf(this.#isOwned(), absentAsOutcome(this.#keyOf("over")));
  }

  /**
   * Finishes the job as part of a transaction: `job.kv.commit([…, job.done])`, or `tx.require(job)` with `tx.add(job.done)`. The
   * other writes happen exactly once, even if the worker dies or repeats the transaction after a lost response. A repetition of
   * one that was applied rejects with LockLostError.
   */
  get done(): Op<unknown> {
    this.#done ??= op.put(this.#keyOf("over"), "");
    return this.#done;
  }

  /** @throws LockLostError if the local clock shows that the job is lost; ConclaveError CLOSED after the handler has ended, TIMEOUT after its `timeout` */
  assert(): void {
    if (this.#timeout?.aborted) {
      const cause: Error = this.#timeout.reason;
      throw new ConclaveError("TIMEOUT", "not-applied", cause.message, { cause });
    }
    if (this.#isClosed) throw this.#endedError();
    if (this.#owner.registration.lost.aborted) throw this.#lostError("expired");
  }

  /** Checks {@link guard} at the server. @throws LockLostError if it is false; ConclaveError if the server is unreachable */
  async verify(options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 1);
    this.assert();
    const { context } = this.#owner.queue;
    using _call = context.lifecycle.openCall();
    const { succeeded } = await context
      .txn()
      .if(this.guard)
      .then(op.getAll({ key: this.#claimed.key }, { countOnly: true }))
      .commitAs("read", limitsOf(options));
    if (!succeeded) throw this.#lostError("deleted");
  }

  /**
   * Reports progress, which {@link Queue.running} shows.
   * @throws TypeError for a value that is not JSON; LockLostError if the job is lost; ConclaveError
   */
  async report(progress: Json): Promise<void> {
    checkSurplus(arguments, 1);
    const { leaseId } = this.#owner.registration;
    this.#hasReported = true;
    await this.kv.put(this.#keyOf("progress"), JSON.stringify(progress), { leaseId });
  }

  /** Returns an error that makes the job a dead letter without further retries: `throw job.abort("no such address")`. */
  abort(reason: string | Error): ConclaveError {
    checkSurplus(arguments, 1);
    const message = typeof reason === "string" ? reason : reason.message;
    this.#abortError = new ConclaveError("ABORTED", "unknown", message, { cause: reason });
    return this.#abortError;
  }

  /** Whether `error` came from {@link abort}. @internal */
  isAbortError(error: unknown): boolean {
    return error !== null && error === this.#abortError;
  }

  /** A handler that has read {@link signal} may have returned only because of it. @internal */
  throwIfToldToStop(): void {
    if (this.#signal?.hasAborted) throw this.#signal.internalSignal.reason;
  }

  /** Ends the attempt, and returns which keys the handler may have written. @internal */
  close(): { readonly mayBeDone: boolean; readonly mayHaveProgress: boolean } {
    this.#isClosed = true;
    for (const signal of [this.#signal, this.#lost]) if (signal !== null) this.#end(signal);
    // A handler that timed out is still running, and may commit `done` until the result is recorded.
    const mayBeDone = this.#done !== null || this.#timeout?.aborted === true;
    return { mayBeDone, mayHaveProgress: this.#hasReported };
  }

  #lostOr(...others: readonly AbortSignal[]): OwnershipSignal {
    const sources = [this.#timeout ?? [], this.#owner.registration.lost, others].flat();
    const follower = OwnershipSignal.following(...sources);
    if (this.#isClosed) this.#end(follower);
    return follower;
  }

  /** Tasks that the handler has left running must not work beside the next attempt. */
  #end(signal: OwnershipSignal): void {
    signal.abort(() => this.#endedError());
    signal[Symbol.dispose]();
  }

  #endedError(): ConclaveError {
    return new ConclaveError("CLOSED", "not-applied", `job ${this.id}: its handler has ended`);
  }

  #isOwned(): Comparison {
    const { key, createRevision } = this.#claimed;
    const isSameAttempt = compare({ key }).createRevision.eq(createRevision);
    return allOf(this.#owner.registration.guard, isSameAttempt);
  }

  #keyOf(kind: "over" | "progress"): string {
    return this.#owner.queue.keys.of(`${kind}/${this.#claimed.job.uid}`);
  }

  #lostError(reason: "expired" | "deleted"): LockLostError {
    const name = `${this.#owner.queue.keys.name}, job ${this.id}`;
    const cause: unknown = this.#timeout?.reason ?? this.#owner.registration.lost.reason;
    return new LockLostError("LOCK_LOST", "not-applied", name, reason, { cause });
  }
}

printed(Job.prototype, ({ id, value, attempt, priority, fence }) => ({
  id,
  value,
  attempt,
  priority,
  fence,
}));
