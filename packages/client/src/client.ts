import { Admin } from "./etcd/admin/admin.ts";
import { Users } from "./etcd/admin/users.ts";
import { ClientContext } from "./etcd/context.ts";
import type { KeyValue } from "./etcd/kv/key-value.ts";
import { type Bytes, checkBytes, checkIsRange, type Target } from "./etcd/kv/keys.ts";
import { Kv } from "./etcd/kv/kv.ts";
import { Txn } from "./etcd/kv/txn.ts";
import { type KeyCodec, type KeyTemplate, keyTemplate } from "./etcd/kv/typed-key.ts";
import type { ValueCodec } from "./etcd/kv/value-codec.ts";
import { type Live, type LiveOptions, openLive } from "./etcd/mirror/live.ts";
import { type Mirror, type MirrorOptions, openMirror } from "./etcd/mirror/mirror.ts";
import type { ClientSettings } from "./etcd/options.ts";
import { Leases } from "./etcd/session/leases.ts";
import type { Session } from "./etcd/session/session.ts";
import type { Connection } from "./etcd/transport/connection.ts";
import { type ClosableCaller, closedError } from "./etcd/transport/transport.ts";
import { Watch, type WatchOptions } from "./etcd/watch/watch.ts";
import { Services } from "./fleets/discovery/services.ts";
import type { JobRun, ScheduledRun } from "./fleets/jobs/job-run.ts";
import { forgetOnce, type OnceOptions, once } from "./fleets/jobs/once.ts";
import { removeSchedule, Schedule } from "./fleets/jobs/schedule.ts";
import { resolveSchedule, type ScheduleOptions } from "./fleets/jobs/schedule-options.ts";
import type { StoredResult } from "./fleets/jobs/stored-result.ts";
import type { QueueOptions } from "./fleets/queue/options.ts";
import { Queue } from "./fleets/queue/queue.ts";
import { type Limiter, type LimiterOptions, limiterOf } from "./fleets/rate-limits/limiter.ts";
import type { ShardsOptions } from "./fleets/shards/group/options.ts";
import { Shards } from "./fleets/shards/shards.ts";
import { warnOfUnseenLoss } from "./lifecycle/shutdown-warnings.ts";
import { refuseInBody } from "./lifecycle/transaction-body.ts";
import { type Barrier, type BarrierOptions, openBarrier } from "./recipes/barriers/barrier.ts";
import type { CyclicBarrier } from "./recipes/barriers/cyclic-barrier.ts";
import { KeyLatch, type Latch, type LatchOptions } from "./recipes/barriers/latch.ts";
import { Election, type ElectionOptions } from "./recipes/elections/election.ts";
import { Locks } from "./recipes/locks/locks.ts";
import type { TransactOptions } from "./recipes/transact/attempt/options.ts";
import { type Counter, CounterKey } from "./recipes/transact/counter.ts";
import { type TransactBody, transact } from "./recipes/transact/transact.ts";
import { checkOptions, must, type Rules } from "./support/arguments/arguments.ts";
import { type CallOptions, type Duration, durationMs } from "./support/arguments/limits.ts";
import { checkSurplus, rejectSurplus } from "./support/arguments/surplus.ts";
import { onAbort, pause } from "./support/async/abort.ts";
import { type Asked, asyncFacade } from "./support/async/async-facade.ts";
import type { Runtime } from "./support/runtime/runtime.ts";

/** Options of {@link Client.close}. */
export interface CloseOptions {
  /**
   * The length of each of the two periods of a graceful shutdown. With 0, everything is released at
   * once, even under a running callback. Default: no graceful shutdown.
   */
  readonly grace?: Duration | undefined;
  /** @internal Awaited after the registrations have drained, before new work is refused. Must not reject. */
  readonly afterDrain?: (() => Promise<void>) | undefined;
}

const INTERNAL_CLOSE_RULES: Rules<CloseOptions> = { grace: 0, afterDrain: "function" };

/**
 * A connection to a cluster, and the entry point to all SDK features. Created by {@link createClient} or {@link connect}.
 *
 * @example
 * ```ts
 * const { revision } = await client.kv.put("greeting", "hello");
 * await client.locks.request("order/42", async (lock) => {
 *   await lock.kv.put("state/order/42", "paid");
 * });
 * console.log(revision, client.session.state);
 * ```
 */
export class Client implements AsyncDisposable {
  /** The key-value API. */
  readonly kv: Kv;
  /** The low-level lease API. */
  readonly leases: Leases;
  /** Distributed locks. */
  readonly locks: Locks;
  /** Service discovery: registers instances and balances calls across them. */
  readonly services: Services;
  /** Cluster membership and maintenance. */
  readonly admin: Asked<Admin>;
  /** Users, roles and authentication settings. */
  readonly users: Asked<Users>;
  /** Whether the cluster is reachable, and why not. */
  readonly connection: Connection;
  readonly #context: ClientContext;
  #stopListening = () => {};
  #closing: Promise<void> | null = null;

  /** @internal */
  constructor(
    caller: ClosableCaller,
    settings: ClientSettings,
    runtime: Runtime,
    signal: AbortSignal | undefined,
  ) {
    const context = new ClientContext(caller, settings, runtime);
    this.#context = context;
    const { transport, namespace, lifecycle } = context;
    this.kv = new Kv(transport, namespace, lifecycle);
    this.connection = context.connection;
    this.leases = new Leases(transport, namespace, runtime, lifecycle);
    this.admin = asyncFacade(lifecycle, () => new Admin(context));
    this.users = asyncFacade(lifecycle, () => new Users(transport, namespace));
    this.locks = new Locks(context, "program");
    this.services = new Services(context);
    this.#stopListening = onAbort(signal, () => void this.close().catch(warnOfUnseenLoss));
  }

  /**
   * The session shared by this client's locks and elections. Its lease is granted on first use. A lost session never recovers: the next
   * operation that needs a session creates a new one, which this property then returns.
   */
  get session(): Session {
    return this.#context.sessions.shared;
  }

  /** Returns the leader election with the given name. */
  election(name: string, options: ElectionOptions = {}): Election {
    checkSurplus(arguments, 2);
    return new Election(this.#context, name, options);
  }

  /** Returns a transaction builder: `txn().if(…).then(…).else(…).commit()`. */
  txn(): Txn {
    checkSurplus(arguments, 0);
    const { transport, namespace, lifecycle } = this.#context;
    return new Txn(transport, namespace, lifecycle);
  }

  /**
   * Runs `body` as an optimistic transaction. Its reads see a single revision, and its writes are applied atomically. If anything it read has
   * changed by the time of the commit, `body` runs again. See {@link Transaction}.
   *
   * If the response to a commit is lost, the client determines whether the commit was applied, and never applies it twice.
   * @returns the value that `body` returned in the attempt that has committed
   * @throws any error thrown by `body`, in which case nothing is written; LockLostError if a required lock was lost; ConclaveError ABORTED,
   * CONFLICT or TOO_LARGE; TIMEOUT or CANCELLED, with the outcome `"unknown"` if a commit was in flight
   */
  async transact<Value>(body: TransactBody<Value>, options: TransactOptions = {}): Promise<Value> {
    checkSurplus(arguments, 2);
    must(typeof body === "function", "body", "a function", body);
    refuseInBody(this.#context.lifecycle, "transact()", "pass tx to the inner function");
    return (await transact(this.#context, body, options)).value;
  }

  /**
   * Defines a template for typed keys. Each segment of `template` that starts with a colon is a parameter, whose value must be non-empty and
   * contain no slash. `codec` is either a Standard Schema (zod, valibot, arktype and others) for JSON values, or an `encode` and a `decode`
   * function. Invalid values are rejected on both reads and writes. Bigints keep their full precision. See {@link TypedKey}.
   */
  key<const Template extends string, T>(
    template: Template,
    codec: KeyCodec<T>,
  ): KeyTemplate<Template, T> {
    checkSurplus(arguments, 2);
    return keyTemplate(template, codec);
  }

  /** Returns the distributed counter stored at `key`. See {@link Counter}. */
  counter(key: string): Counter {
    checkSurplus(arguments, 1);
    checkBytes(key, "key");
    return asyncFacade<Counter>(this.#context.lifecycle, () => new CounterKey(this.#context, key));
  }

  /**
   * Returns a rate limiter shared by all processes. It allows `rate` permits per key in any window of length `per`. See {@link Limiter}. An
   * invalid argument makes its methods reject with a TypeError or RangeError.
   */
  limiter(name: string, options: LimiterOptions): Limiter {
    checkSurplus(arguments, 2);
    return asyncFacade<Limiter>(this.#context.lifecycle, () =>
      limiterOf(this.#context, name, options),
    );
  }

  /**
   * A {@link Barrier} that is held and released or, with `parties`, a {@link CyclicBarrier} at which that many parties wait for
   * each other. An invalid argument makes their methods reject with a TypeError or RangeError.
   */
  barrier(name: string): Barrier;
  barrier(name: string, options: BarrierOptions): CyclicBarrier;
  barrier(name: string, options?: BarrierOptions): Barrier | CyclicBarrier {
    checkSurplus(arguments, 2);
    return asyncFacade<Barrier & CyclicBarrier>(
      this.#context.lifecycle,
      () => openBarrier(this.#context, name, options) as Barrier & CyclicBarrier,
    );
  }

  /** A counter that processes count down, and that others wait for until it reaches 0. See {@link Latch}. */
  latch(name: string, options: LatchOptions = {}): Latch {
    checkSurplus(arguments, 2);
    return asyncFacade<Latch>(
      this.#context.lifecycle,
      () => new KeyLatch(this.#context, name, options),
    );
  }

  /**
   * Runs `body` once under this name across all processes, and stores its result. Concurrent callers wait for the result, and
   * later callers get it immediately. After a crash, a waiting caller starts the next attempt. If `body` throws, the waiting
   * callers reject too, and a later call tries again. See {@link JobRun} and {@link OnceOptions}.
   *
   * @returns the stored result, which is the same for every caller. Without a `codec` it is stored
   * as JSON, so that a `Date` comes back as a string. If it could not be stored, later callers get
   * undefined
   * @throws the error thrown by `body` in this call; ConclaveError ABORTED if `body` threw in
   *   another call, or if this call ran or awaited it and its result cannot be stored, such as a
   *   `Map`; DeadlockError; TIMEOUT, CANCELLED
   * @example
   * ```ts
   * const { rows } = await client.once("migrate/42", async (run) => {
   *   console.log(`attempt ${run.attempt}, with fence ${run.fence}`);
   *   return { rows: 7 };
   * });
   * console.log(rows); // 7, in every process
   * ```
   */
  once<Result>(
    name: string,
    body: (run: JobRun) => Result | Promise<Result>,
    options: OnceOptions<Result> & { readonly codec: KeyCodec<Result> },
  ): Promise<Result>;
  once<Result>(
    name: string,
    body: (run: JobRun) => Result | Promise<Result>,
    options?: OnceOptions<Result>,
  ): Promise<StoredResult<Result>>;
  async once<Result>(
    name: string,
    body: (run: JobRun) => Result | Promise<Result>,
    options: OnceOptions<Result> = {},
  ): Promise<unknown> {
    checkSurplus(arguments, 3);
    refuseInBody(this.#context.lifecycle, "once()");
    return await once(this.#context, name, body, options);
  }

  /**
   * Deletes the stored result, so that the next {@link once} of this name runs again.
   * @returns whether there was anything to delete
   * @throws ConclaveError FAILED_PRECONDITION while the job is running in any process; UNAVAILABLE, TIMEOUT, CANCELLED
   * @example
   * ```ts
   * await client.once("migrate/42", async () => "done");
   * console.log(await client.forgetOnce("migrate/42")); // true
   * ```
   */
  async forgetOnce(name: string, options: CallOptions = {}): Promise<boolean> {
    checkSurplus(arguments, 2);
    refuseInBody(this.#context.lifecycle, "forgetOnce()");
    return forgetOnce(this.#context, name, options);
  }

  /**
   * Runs `job` on a cron schedule. Each run happens in only one of the processes that use this schedule name. See {@link Schedule} and
   * {@link ScheduleOptions}.
   *
   * @param cron five fields, or six with seconds first, such as `"0 3 * * *"`
   * @throws TypeError or RangeError for an invalid argument, or if this client has an open schedule
   * with the name
   */
  schedule<Result>(
    name: string,
    cron: string,
    job: (run: ScheduledRun) => Result | Promise<Result>,
    options: ScheduleOptions<Result> = {},
  ): Schedule {
    checkSurplus(arguments, 4);
    if (this.#context.closed.aborted) throw closedError();
    const resolved = resolveSchedule<unknown>(name, cron, job, options as ScheduleOptions);
    return new Schedule(this.#context, resolved);
  }

  /**
   * Deletes the definition and the run records of a schedule that was renamed or retired. A process that still has the
   * schedule creates it again.
   * @returns whether there was anything to delete
   * @throws ConclaveError FAILED_PRECONDITION while a run is in progress; UNAVAILABLE, TIMEOUT, CANCELLED
   * @example
   * ```ts
   * const old = client.schedule("old-report", "0 3 * * *", async () => "sent");
   * await old.runNow();
   * await old.close();
   * console.log(await client.removeSchedule("old-report")); // true
   * ```
   */
  async removeSchedule(name: string, options: CallOptions = {}): Promise<boolean> {
    checkSurplus(arguments, 2);
    refuseInBody(this.#context.lifecycle, "removeSchedule()");
    return removeSchedule(this.#context, name, options);
  }

  /** Returns a job queue. Workers on any machine process its jobs, each at least once. See {@link Queue}. */
  queue<T>(name: string, options: QueueOptions<T> = {}): Queue<T> {
    checkSurplus(arguments, 2);
    return new Queue(this.#context, name, options);
  }

  /** Returns a set of shards that are distributed across a fleet, with one fenced owner per shard. See {@link Shards}. */
  shards(name: string, options: ShardsOptions = {}): Shards {
    checkSurplus(arguments, 2);
    return new Shards(this.#context, name, options);
  }

  /** Watches a key or a range for changes, starting now or at a given revision. See {@link Watch}. */
  watch(target: Target, options: WatchOptions = {}): Watch {
    checkSurplus(arguments, 2);
    if (this.#context.closed.aborted) throw closedError();
    const { hub, namespace, lifecycle } = this.#context;
    return new Watch(hub, namespace, target, options, lifecycle.finished);
  }

  /**
   * Creates a local copy of the keys in `target` and keeps it up to date. Resolves once the initial load is complete. Values are decoded by
   * `codec`, which is a Standard Schema for JSON or a function that receives each key-value pair. Without a codec, the values are the pairs
   * themselves. See {@link Mirror}.
   *
   * @throws ConclaveError if the keys cannot be read, or INVALID_VALUE with `invalid: "throw"`
   */
  mirror(target: Target, codec?: undefined, options?: MirrorOptions): Promise<Mirror<KeyValue>>;
  mirror<T>(target: Target, codec: ValueCodec<T>, options?: MirrorOptions): Promise<Mirror<T>>;
  async mirror<T>(
    target: Target,
    codec: ValueCodec<T> = (pair) => pair as T,
    options: MirrorOptions = {},
  ): Promise<Mirror<T>> {
    checkSurplus(arguments, 3);
    checkIsRange(target);
    const open = () => openMirror(this.#context, target, codec, options);
    return this.#context.onceReachable(options, open);
  }

  /**
   * Reads and validates the value of one key, and keeps it up to date. Use it for configuration that changes at run time. See {@link Live}.
   *
   * @throws ConclaveError KEY_NOT_FOUND, INVALID_VALUE or the error of the initial read, unless `fallback` is set
   */
  async live<T>(key: Bytes, codec: ValueCodec<T>, options: LiveOptions<T> = {}): Promise<Live<T>> {
    checkSurplus(arguments, 3);
    return this.#context.onceReachable(options, () => openLive(this.#context, key, codec, options));
  }

  /**
   * Waits on the client's clock. Unlike `setTimeout`, it follows virtual time in a simulation, so a loop that uses it can be tested there.
   *
   * @throws ConclaveError CANCELLED as soon as `signal` aborts, or CLOSED when the client has closed; RangeError for an invalid duration
   * @example
   * ```ts
   * await client.locks.request("poller", async (lock) => {
   *   await client.sleep("50ms", { signal: lock.signal });
   * });
   * ```
   */
  async sleep(duration: Duration, options: Pick<CallOptions, "signal"> = {}): Promise<void> {
    checkSurplus(arguments, 2);
    checkOptions(options, { signal: "signal" });
    const { runtime, closed } = this.#context;
    using limit = this.#context.limit("sleep", options);
    limit.alsoEndWith(closed);
    await pause(runtime.clock, durationMs(duration, "duration"), limit.signal);
  }

  /**
   * Closes the client. Without a `grace`, every wait rejects with CLOSED, and so do loops over a
   * watch or a mirror's changes. The `signal` of every hold aborts at once. While a callback runs,
   * `close` waits for it for up to 5 s. Then it releases what is held, unless one still runs.
   *
   * With a `grace`, the registrations drain, and two periods of at most that length follow:
   *
   * 1. No new work starts. Work and calls in progress continue, and get their locks. The signals of
   *    leaders, shards, locks from `acquire` and holders that wait in `until()` abort.
   * 2. The signals of lock callbacks and jobs abort too. Only a section that began in the first
   *    period gets further locks.
   *
   * Afterwards no lock is granted. Sections that are younger than `grace` get up to 5 s more, a
   * warning names those that are left, and `for await` loops end without an error.
   *
   * If a callback is still running then, no hold is released, unless `grace` is 0. The holds stay
   * until the last callback has ended, for at most `session.stallLimit`, by default 5 minutes. They
   * do not keep the process alive. A second call waits for the first, and with a `grace` of 0 it
   * then releases them.
   * @throws RangeError for an invalid `grace`; LockLostError if a lock or term that the program has
   * not released was lost, and it has not seen that. The client is closed all the same
   * @example
   * ```ts
   * import { createClient } from "conclave/client";
   *
   * const worker = createClient("http://127.0.0.1:2379");
   * const lock = await worker.locks.acquire("nightly");
   * lock.signal.addEventListener("abort", async () => {
   *   await lock.kv.put("state/nightly", "stopped halfway"); // still protected
   *   await lock.release();
   * });
   * await worker.close({ grace: "5s" });
   * ```
   */
  close(options: CloseOptions = {}): Promise<void> {
    const refusal = rejectSurplus(arguments, 1);
    if (refusal !== null) return refusal;
    // An error must not offer the internal option.
    checkOptions(options, "afterDrain" in Object(options) ? INTERNAL_CLOSE_RULES : { grace: 0 });
    const graceMs = options.grace == null ? null : durationMs(options.grace, "grace");
    if (options.afterDrain)
      this.#context.lifecycle.extendShutdown(graceMs ?? 0, options.afterDrain);
    if (this.#closing === null) this.#closing = this.#close(graceMs);
    else if (graceMs === 0 && !options.afterDrain) {
      this.#closing = this.#closing.then(() => this.#context.close(true));
    }
    return this.#closing.then(() => this.#context.sessions.losses.throwUnseen());
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(graceMs: number | null): Promise<void> {
    this.#stopListening();
    const { lifecycle, runtime } = this.#context;
    const stopping =
      graceMs === null
        ? lifecycle.stopAtOnce(runtime.clock)
        : lifecycle.shutDown(runtime.clock, graceMs);
    if (stopping !== null) await stopping;
    const isForced = graceMs !== null && !lifecycle.stages.hasGraceStarted;
    await this.#context.close(isForced);
  }

  /** @internal For the adapters, which receive only the client. */
  get context(): ClientContext {
    return this.#context;
  }
}
