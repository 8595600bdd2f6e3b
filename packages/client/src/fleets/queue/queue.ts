import type { ClientContext } from "../../etcd/context.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { type Op, op } from "../../etcd/kv/op.ts";
import { AgreedClock } from "../../etcd/session/agreed-clock.ts";
import { refuseInBody } from "../../lifecycle/transaction-body.ts";
import { checkOptions, must, nameOf } from "../../support/arguments/arguments.ts";
import { CALL_RULES, type CallOptions, limitsOf } from "../../support/arguments/limits.ts";
import { checkSurplus, rejectSurplus } from "../../support/arguments/surplus.ts";
import { inDoubt, type OperationLimit } from "../../support/async/abort.ts";
import { type Asked, asyncFacade } from "../../support/async/async-facade.ts";
import { wallNowMs } from "../../support/runtime/runtime.ts";
import { corrected } from "./add-batcher.ts";
import { DeadLetters } from "./dead-letters.ts";
import { FinishedIds } from "./finished-ids.ts";
import {
  claimedKeys,
  countsOf,
  encodeJob,
  parentOf,
  pausedText,
  type QueueCounts,
  QueueKeys,
  type RunningJob,
  runningJob,
  uidOf,
} from "./format.ts";
import type { Job } from "./job.ts";
import {
  ADD_RULES,
  type AddOptions,
  checkSegment,
  JOB_RULES,
  jobCodec,
  newJob,
} from "./job-factory.ts";
import { keepMsOf, type QueueOptions, resolveWorkOptions, type WorkOptions } from "./options.ts";
import { type QueueParts, SharedWriters } from "./parts.ts";
import { type Worker, WorkerLoop } from "./worker.ts";

/** Jobs of `addAll` that are in flight at once. Count. */
const ADDING_MAX = 1_000;
/** Jobs that `running` reads in one request. Count. */
const READ_MAX = 100;

/**
 * Jobs that run at least once, on any free worker on any machine. Created by {@link Client.queue}.
 *
 * @example
 * ```ts
 * import { z } from "zod";
 *
 * const mails = client.queue("mails", { codec: z.object({ to: z.string() }), keep: "10m" });
 * console.log(`queue ${mails.name}`);
 * await mails.add({ to: "ada@example.org" }, { id: "welcome/ada", priority: 1 });
 * await mails.add({ to: "ada@example.org" }, { delay: "3d" });
 *
 * await using worker = mails.work(async (job) => console.log(`sending to ${job.value.to}`), {
 *   concurrency: 8,
 *   retries: 4,
 *   backoff: "1s",
 *   timeout: "1m",
 *   onError: (error) => console.error("the worker will retry:", error),
 * });
 * ```
 */
export class Queue<T> {
  /** The name passed to {@link Client.queue}. */
  readonly name: string;
  /** Jobs that have failed permanently. */
  readonly dead: Asked<DeadLetters<T>>;
  readonly #parts: QueueParts<T>;

  /** @internal */
  constructor(context: ClientContext, name: string, options: QueueOptions<T>) {
    this.name = nameOf(name);
    const keys = new QueueKeys(this.name);
    const finishedIds = new FinishedIds(context, keys, keepMsOf(options));
    const codec = jobCodec(options.codec);
    const writers = context.singleton(SharedWriters);
    this.#parts = {
      context,
      keys,
      codec,
      finishedIds,
      get adds() {
        return writers.of(keys).adds;
      },
      get removals() {
        return writers.of(keys).removals;
      },
    };
    this.dead = asyncFacade(context.lifecycle, () => new DeadLetters(this.#parts));
  }

  /**
   * Adds a job. @returns false if its `id` is taken
   * @throws TypeError, RangeError; ConclaveError INVALID_VALUE, TOO_LARGE, LOCAL_QUEUE_FULL, or with outcome `"unknown"` if the job
   *   may have been added: with an `id`, it is safe to add it again
   */
  async add(value: T, options: AddOptions & CallOptions = {}): Promise<boolean> {
    checkSurplus(arguments, 2);
    refuseInBody(this.#parts.context.lifecycle, "queue.add()", "use tx.add(queue.op(…))");
    const { context, adds } = this.#parts;
    const limits = limitsOf(options, ADD_RULES);
    const job = newJob(this.#parts, value, options);
    const { id, due, priority } = job.header;
    const placement = { job, lane: due === undefined ? priority : null, newId: id };
    if (limits.timeoutMs === undefined && limits.signal === undefined) {
      return context.lifecycle.trackCall(adds.place(placement));
    }
    using limit = context.beginCall("adding a job", limits);
    return await adds.place(placement, limit.signal);
  }

  /**
   * Adds many jobs, about a hundred in each transaction. @returns how many were added
   * @throws the same errors as {@link add}, after which some jobs may have been added
   * @example
   * ```ts
   * const thumbnails = client.queue<{ image: string }>("thumbnails");
   * const images = ["a.png", "b.png", "a.png"].map((image) => ({ image }));
   * console.log(await thumbnails.addAll(images, ({ image }) => ({ id: image }))); // 2
   * ```
   */
  async addAll(
    values: Iterable<T>,
    optionsOf: (value: T) => AddOptions = () => ({}),
  ): Promise<number> {
    checkSurplus(arguments, 2);
    using _call = this.#parts.context.beginCall("adding jobs", {});
    let added = 0;
    let started = 0;
    const adding: Promise<boolean>[] = [];
    const settle = async (): Promise<void> => {
      started += adding.length;
      const results = await Promise.all(adding.splice(0)).catch((error: unknown) => {
        throw started > 1 ? inDoubt(error, "other jobs may have been added") : error;
      });
      added += results.filter(Boolean).length;
    };
    for (const value of values) {
      adding.push(this.add(value, optionsOf(value)));
      if (adding.length === ADDING_MAX) await settle();
    }
    await settle();
    return added;
  }

  /**
   * Adds a job as part of a transaction, so that it exists if and only if the other writes do. A worker queues it shortly after
   * the commit, and drops it if its `id` is taken by then.
   * @throws the same errors as {@link add}
   * @example
   * ```ts
   * import { op } from "conclave/client";
   *
   * const mails = client.queue<{ to: string }>("mails");
   * await client.txn().then(op.put("users/ada", "new"), mails.op({ to: "ada" })).commit();
   * await client.transact((tx) => {
   *   tx.put("users/bob", "new");
   *   tx.add(mails.op({ to: "bob" }));
   * });
   * ```
   */
  op(value: T, options: AddOptions = {}): Op<unknown> {
    checkSurplus(arguments, 2);
    checkOptions(options, JOB_RULES);
    const { context, keys } = this.#parts;
    const job = newJob(this.#parts, value, options);
    const { uid, header, payload } = corrected(job, context.singleton(AgreedClock).correctionMs);
    return op.put(keys.of(`in/${uid}`), encodeJob(header, payload));
  }

  /**
   * Removes the waiting, delayed or dead job with this `id`, and frees the id. @returns false if it is running, finished or unknown
   * @throws TypeError; ConclaveError, with outcome `"unknown"` if the job may have been removed
   */
  async remove(id: string, options: CallOptions = {}): Promise<boolean> {
    checkSurplus(arguments, 2);
    refuseInBody(this.#parts.context.lifecycle, "queue.remove()");
    checkSegment(id, "id");
    using limit = this.#limit("removing a job", options);
    return await this.#parts.removals.removeJob(id, limit.signal);
  }

  /**
   * Deletes a drained queue: its counters, the ids of its finished jobs and its paused state. The name can be used again.
   * @returns false if nothing was stored
   * @throws ConclaveError; FAILED_PRECONDITION if the queue has jobs, dead letters or workers
   * @example
   * ```ts
   * const imports = client.queue<string>("imports");
   * await imports.add("a.csv", { id: "a", delay: "3d" });
   * console.log(await imports.remove("a")); // true
   * console.log(await imports.delete()); // true
   * ```
   */
  async delete(options: CallOptions = {}): Promise<boolean> {
    checkSurplus(arguments, 1);
    refuseInBody(this.#parts.context.lifecycle, "queue.delete()");
    using limit = this.#limit("deleting a queue", options);
    return await this.#parts.removals.removeQueue(limit.signal);
  }

  /**
   * Runs `handler` for jobs until the worker or the client is closed. A job is finished when its handler returns. If the handler
   * throws, the job is retried after a backoff, behind the waiting jobs.
   * @throws TypeError, RangeError
   */
  work(handler: (job: Job<T>) => unknown, options: WorkOptions = {}): Worker {
    checkSurplus(arguments, 2);
    must(typeof handler === "function", "handler", "a function", handler);
    const loop = new WorkerLoop(this.#parts, handler, resolveWorkOptions(options));
    const close = (...given: readonly unknown[]) => rejectSurplus(given, 0) ?? loop.close();
    return { close, [Symbol.asyncDispose]: close };
  }

  /** Counts the jobs in each state, in one read whose cost does not depend on their number. @throws ConclaveError */
  async counts(options: CallOptions = {}): Promise<QueueCounts> {
    checkSurplus(arguments, 1);
    refuseInBody(this.#parts.context.lifecycle, "queue.counts()");
    const { context, keys } = this.#parts;
    using _call = context.lifecycle.openCall();
    const { results } = await context.readAll(
      limitsOf(options),
      op.getAll(keys.of("count/")),
      op.getAll(keys.of("in/"), { countOnly: true }),
    );
    return countsOf(results[0].items, results[1].count);
  }

  /** Lists the running jobs with their workers and progress. @throws ConclaveError */
  async running(options: CallOptions = {}): Promise<readonly RunningJob[]> {
    checkSurplus(arguments, 1);
    refuseInBody(this.#parts.context.lifecycle, "queue.running()");
    const { context, keys } = this.#parts;
    const limits = limitsOf(options);
    using _call = context.beginCall("listing jobs", {});
    const reads = ["run/", "worker/", "progress/"].map((path) => op.getAll(keys.of(path)));
    const pairs = (await context.readAll(limits, ...reads)).results.map(({ items }) => items);
    const byKey = new Map<string, KeyValue>(pairs.flat().map((pair) => [pair.keyText, pair]));
    const claimed = pairs[0]!.flatMap((claim) =>
      claimedKeys(claim, keys).map((key) => ({ claim, key })),
    );
    const running: RunningJob[] = [];
    while (claimed.length > 0) {
      const some = claimed.splice(0, READ_MAX);
      const { results } = await context.readAll(limits, ...some.map(({ key }) => op.get(key)));
      for (const [index, { claim, key }] of some.entries()) {
        const pair = results[index];
        const worker = byKey.get(keys.of(`worker/${parentOf(claim.keyText)}`));
        const progress = byKey.get(keys.of(`progress/${uidOf(key)}`));
        const job = pair && runningJob(pair, claim, worker, progress);
        if (job) running.push(job);
      }
    }
    return running;
  }

  /** Stops all workers from claiming jobs until {@link resume}. Running jobs continue. @throws ConclaveError */
  async pause(options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 1);
    refuseInBody(this.#parts.context.lifecycle, "queue.pause()");
    checkOptions(options, CALL_RULES);
    const { context, keys } = this.#parts;
    using _call = context.lifecycle.openCall();
    await context.kv.put(keys.of("paused"), pausedText(wallNowMs(context.runtime)), options);
  }

  /** Ends {@link pause}. @throws ConclaveError */
  async resume(options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 1);
    refuseInBody(this.#parts.context.lifecycle, "queue.resume()");
    checkOptions(options, CALL_RULES);
    const { context, keys } = this.#parts;
    using _call = context.lifecycle.openCall();
    await context.kv.delete(keys.of("paused"), options);
  }

  #limit(what: string, options: CallOptions): OperationLimit {
    const { context } = this.#parts;
    const limit = context.beginCall(what, limitsOf(options));
    limit.alsoEndWith(context.closed);
    return limit;
  }
}
