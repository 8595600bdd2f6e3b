import { must, nameOf } from "../arguments.ts";
import { type Asked, asyncFacade } from "../async-facade.ts";
import type { ClientContext } from "../context.ts";
import { type Op, op } from "../kv/op.ts";
import type { CallOptions } from "../limits.ts";
import type { DeadLetters } from "./dead-letters.ts";
import { jobBytes, type QueueCounts, QueueKeys } from "./format.ts";
import type { Job } from "./job.ts";
import { type AddOptions, NewJobs } from "./new-jobs.ts";
import type { QueueOptions, RunningJob, Worker, WorkOptions } from "./options.ts";
import { QueueRoom } from "./queue-room.ts";
import { workTerms } from "./work-terms.ts";

/**
 * Jobs that are run at least once, by whichever worker is free, on any machine. Made by {@link Client.queue}.
 *
 * @example
 * ```ts
 * interface Mail {
 *   readonly to: string;
 * }
 * const mails = client.queue<Mail>("mails");
 * console.log(`adds to ${mails.name}`);
 * await mails.add({ to: "ada@example.org" }, { id: "welcome/ada", priority: 1 });
 * await mails.add({ to: "ada@example.org" }, { delay: "3d" });
 *
 * await using worker = mails.work(async (job) => console.log(`to ${job.value.to}`), {
 *   concurrency: 8,
 *   attempts: 5,
 *   backoff: "1s",
 *   timeout: "1m",
 * });
 * ```
 */
export class Queue<T> {
  /** As given. */
  readonly name: string;
  /** What failed for good. */
  readonly dead: Asked<DeadLetters<T>>;
  readonly #keys: QueueKeys;
  readonly #jobs: NewJobs<T>;
  readonly #room: () => QueueRoom<T>;

  /** @internal */
  constructor(context: ClientContext, name: string, options: QueueOptions<T>) {
    this.name = nameOf(name);
    this.#keys = new QueueKeys(this.name);
    this.#jobs = new NewJobs(context.runtime, this.name, options.codec);
    let room: QueueRoom<T> | null = null;
    this.#room = () => {
      room ??= new QueueRoom(context, this.#keys, this.#jobs, this.name, options);
      return room;
    };
    this.dead = asyncFacade(() => this.#room().dead);
  }

  /**
   * Adds a job. @returns whether it was added: false if its `id` is known
   * @throws TypeError, RangeError; ConclaveError INVALID_VALUE, TOO_LARGE, LOCAL_QUEUE_FULL, or with outcome `"unknown"` if it may be
   *   added all the same: with an `id`, adding it again is safe
   */
  async add(value: T, options: AddOptions & CallOptions = {}): Promise<boolean> {
    return this.#room().add(value, options);
  }

  /**
   * Adds many jobs, about a hundred in each transaction. @returns how many were added
   * @throws as {@link add} does, after which some may be added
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
    return this.#room().addAll(values, optionsOf);
  }

  /**
   * Adds a job as a part of a transaction: it exists exactly if what is written beside it does. A worker puts it in its line a moment
   * later. If its `id` is known by then, it is dropped.
   * @throws as {@link add} does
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
    const { uid, header, payload } = this.#jobs.make(value, options);
    return op.put(this.#keys.of(`in/${uid}`), jobBytes(header, payload));
  }

  /**
   * Removes the job with this `id`, unless a worker has it: whether it waits, is delayed, or is a dead letter. Then the id can be added
   * again, with another value or delay. @returns whether it was removed: then it does not run any more
   * @throws TypeError; ConclaveError, with outcome `"unknown"` if it may be removed all the same
   * @example
   * ```ts
   * const reminders = client.queue<{ to: string }>("reminders");
   * await reminders.add({ to: "ada" }, { id: "order/42", delay: "3d" });
   * console.log(await reminders.remove("order/42")); // true
   * ```
   */
  async remove(id: string, options: CallOptions = {}): Promise<boolean> {
    return this.#room().remove(id, options);
  }

  /**
   * Runs `handler` for jobs, until the worker or the client is closed. A job is finished when its handler has returned; if it throws, the
   * job is tried again later, behind those that wait.
   * @throws TypeError, RangeError
   */
  work(handler: (job: Job<T>) => unknown, options: WorkOptions = {}): Worker {
    must(typeof handler === "function", "handler", "a function", handler);
    const terms = workTerms(options);
    const worker = this.#room().work(handler, terms);
    const close = () => worker.close();
    return { close, [Symbol.asyncDispose]: close };
  }

  /** How many jobs there are, in one short read, however many there are. @throws ConclaveError */
  async counts(options: CallOptions = {}): Promise<QueueCounts> {
    return this.#room().counts(options);
  }

  /** What is being worked on, by whom, and how far it is. @throws ConclaveError */
  async running(options: CallOptions = {}): Promise<readonly RunningJob[]> {
    return this.#room().running(options);
  }

  /** Has all workers take no more jobs, until {@link resume}. Those that run go on. @throws ConclaveError */
  async pause(options: CallOptions = {}): Promise<void> {
    return this.#room().pause(options);
  }

  /** Ends {@link pause}. @throws ConclaveError */
  async resume(options: CallOptions = {}): Promise<void> {
    return this.#room().resume(options);
  }
}
