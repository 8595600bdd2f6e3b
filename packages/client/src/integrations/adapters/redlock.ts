import { EventEmitter } from "node:events";
import { type Timer, withoutUndefined } from "@conclave/base";
import type { Client } from "../../client.ts";
import { fenceText } from "../../fencing/fence-token.ts";
import { refuseLazy } from "../../lifecycle/lazy-results.ts";
import type { Lifecycle } from "../../lifecycle/lifecycle.ts";
import { OwnershipSignal } from "../../lifecycle/ownership-signal.ts";
import { acquireForTask, endWithShutdown, runAsSection } from "../../lifecycle/work-context.ts";
import { JointSignal, pause } from "../../support/async/abort.ts";
import { LockLostError } from "../../support/errors/errors.ts";
import { isKind } from "../../support/runtime/retry.ts";
import { defineHidden } from "./hidden-property.ts";
import { namesOf, RedlockStore } from "./redlock-store.ts";
import { checkSameRelease } from "./same-release.ts";

/**
 * One of the resources is locked. As in redlock 5.
 *
 * @example
 * ```ts
 * import { Redlock, ResourceLockedError } from "conclave/client/redlock";
 *
 * new Redlock([client]).on("error", (error) => {
 *   if (!(error instanceof ResourceLockedError)) console.error(error);
 * });
 * ```
 */
export class ResourceLockedError extends Error {
  override readonly name = "ResourceLockedError";
}

/**
 * The result of one attempt. As in redlock 5, where each Redis has a vote; here the cluster has one.
 *
 * @example
 * ```ts
 * import { type ExecutionResult, type ExecutionStats, Redlock } from "conclave/client/redlock";
 *
 * const redlock = new Redlock([client]);
 * const result: ExecutionResult = await (await redlock.acquire(["a"], 5_000)).release();
 * const attempts: ExecutionStats[] = await Promise.all(result.attempts);
 * for (const stats of attempts) {
 *   console.log(redlock.clients.size, stats.membershipSize, stats.quorumSize); // 1 1 1
 *   console.log(stats.votesFor.size, stats.votesAgainst.size); // 1 0
 * }
 * ```
 */
export interface ExecutionStats {
  /** Always 1. */
  readonly membershipSize: number;
  /** Always 1. */
  readonly quorumSize: number;
  /** The client, if the attempt succeeded. */
  readonly votesFor: Set<Client>;
  /** The client and its error, if the attempt failed. */
  readonly votesAgainst: Map<Client, Error>;
}

/** The result of a release. As in redlock 5. */
export type ExecutionResult = { attempts: Attempts };

type Attempts = readonly Promise<ExecutionStats>[];

/**
 * A lock could not be acquired, extended or released. As in redlock 5.
 *
 * @example
 * ```ts
 * import { ExecutionError, Redlock } from "conclave/client/redlock";
 *
 * const redlock = new Redlock([client], { retryCount: 0 });
 * const lock = await redlock.acquire(["a"], 5_000);
 * const error = await redlock.acquire(["a"], 5_000).catch((error: unknown) => error);
 * if (error instanceof ExecutionError) console.log(error.attempts.length); // 1
 * await lock.release();
 * ```
 */
export class ExecutionError extends Error {
  override readonly name = "ExecutionError";
  /** The result of each attempt. */
  readonly attempts: Attempts;

  constructor(message: string, attempts: Attempts, options?: ErrorOptions) {
    super(message, options);
    this.attempts = attempts;
  }
}

/** The settings of a Redlock instance. As in redlock 5. */
export interface Settings {
  /** Ignored: clocks are never compared. */
  readonly driftFactor: number;
  /** Attempts after the first; -1 retries until the lock is acquired. Default 10. */
  readonly retryCount: number;
  /** The delay between attempts, in milliseconds. Default 200. */
  readonly retryDelay: number;
  /** The random variation of `retryDelay`, in milliseconds. Default 100. */
  readonly retryJitter: number;
  /** Validated but unused, because `using` renews its lock continuously. Default 500. */
  readonly automaticExtensionThreshold: number;
}

/** The {@link Settings} that a call changes. An omitted or `undefined` one keeps its value. */
export type SettingsInput = { readonly [Name in keyof Settings]?: Settings[Name] | undefined };

const DEFAULTS: Settings = {
  driftFactor: 0.01,
  retryCount: 10,
  retryDelay: 200,
  retryJitter: 100,
  automaticExtensionThreshold: 500,
};

/**
 * A lock that was acquired. As in redlock 5.
 *
 * @example
 * ```ts
 * import { Redlock } from "conclave/client/redlock";
 *
 * const lock = await new Redlock([client]).acquire(["a"], 5_000);
 * const { redlock, attempts } = lock;
 * console.log(attempts.length, redlock.settings.retryCount); // 1 10
 * await redlock.release(await redlock.extend(lock, 5_000));
 * await redlock.quit(); // closes the client
 * ```
 */
export class Lock {
  /** The instance that acquired it. */
  readonly redlock: Redlock;
  /** The locked resources. */
  readonly resources: string[];
  /** The fencing token: 16 digits that grow with every holder and sort as text. The protected resource can check it. */
  readonly value: string;
  /** The result of each attempt. */
  readonly attempts: Attempts;
  /** The expiry time, comparable with `Date.now()`. 0 after the lock was released or extended. */
  expiration: number;

  /** Recreates a lock from its fields, for example to release it in another process. */
  constructor(
    redlock: Redlock,
    resources: string[],
    value: string,
    attempts: Attempts,
    expiration: number,
  ) {
    this.redlock = redlock;
    this.resources = resources;
    this.value = value;
    this.attempts = attempts;
    this.expiration = expiration;
  }

  /** Releases the lock. @throws ExecutionError if it has already ended */
  release(): Promise<ExecutionResult> {
    return this.redlock.release(this);
  }

  /** Replaces this lock with one that expires `duration` ms from now. @throws ExecutionError if it has ended */
  extend(duration: number): Promise<Lock> {
    return this.redlock.extend(this, duration);
  }
}

/** A signal that carries the error that aborted it, as in redlock 5. */
export type RedlockAbortSignal = AbortSignal & { error?: Error };

type Routine<Result> = (signal: RedlockAbortSignal) => Promise<Result>;

/**
 * A replacement for the class of redlock 5 that runs on Conclave or etcd: change the import, and pass a client instead of the Redis clients.
 * Waiters are queued instead of polling, so they acquire the lock in order and as soon as it is free. The `error` event is still emitted for
 * every attempt that would have found the resource locked.
 *
 * A lock from `acquire` lasts for its duration, even if its process quits or crashes.
 *
 * @example
 * ```ts
 * import { Redlock } from "conclave/client/redlock";
 *
 * const redlock = new Redlock([client], {
 *   driftFactor: 0.01,
 *   retryCount: 10,
 *   retryDelay: 200,
 *   retryJitter: 200,
 *   automaticExtensionThreshold: 500,
 * });
 * redlock.on("error", (error) => console.error(error));
 *
 * await redlock.using(["sender", "recipient"], 5_000, async (signal) => {
 *   if (signal.aborted) throw signal.error; // the lock was lost
 * });
 *
 * let lock = await redlock.acquire(["a"], 5_000);
 * lock = await lock.extend(5_000);
 * console.log(lock.resources, lock.value, lock.expiration > Date.now());
 * await lock.release();
 * ```
 */
export class Redlock extends EventEmitter {
  /** The settings of this instance, including defaults. */
  readonly settings: Settings;
  /** The one client of this instance. */
  declare readonly clients: Set<Client>;
  readonly #client: Client;
  readonly #lifecycle: Lifecycle;
  readonly #store: RedlockStore;

  constructor(clients: Client | Iterable<Client>, settings: SettingsInput = {}) {
    super();
    const [client, ...others] = Symbol.iterator in clients ? clients : [clients];
    if (typeof client?.locks?.acquire !== "function") {
      throw new TypeError(
        "Redlock must be instantiated with a client returned by connect() or createClient()",
      );
    }
    checkSameRelease(client, "Redlock");
    if (others.length > 0) {
      throw new TypeError("Redlock takes one client: its cluster already provides the quorum");
    }
    this.on("error", () => {}); // Without a listener, an "error" event would end the process.
    defineHidden(this, "clients", new Set([client]));
    this.#client = client;
    this.#lifecycle = client.context.lifecycle;
    this.#store = client.context.singleton(RedlockStore);
    const given = Object.entries(settings).filter(([, value]) => typeof value === "number");
    this.settings = { ...DEFAULTS, ...Object.fromEntries(given) };
  }

  /** Closes the client. Acquired locks stay until they expire. Never rejects. */
  async quit(): Promise<void> {
    await this.#client.close();
  }

  /**
   * Locks all resources, or none.
   * @throws ExecutionError after the last attempt; RangeError for more than 32 resources
   */
  async acquire(
    resources: string[],
    duration: number,
    settings: SettingsInput = {},
  ): Promise<Lock> {
    checkDuration(duration);
    const names = namesOf(resources);
    let expiration = 0;
    const take = () =>
      this.#take(names, settings, (isFirst) => {
        const onStart = () => (expiration = Date.now() + duration);
        return this.#store.createFor(names, duration, isFirst, onStart);
      });
    const { fence, attempts } = await acquireForTask(this.#lifecycle, resources, take, (taken) =>
      this.#store.sectionOf(taken.fence),
    );
    return new Lock(this, resources, fenceText(fence), attempts, expiration);
  }

  /**
   * Releases a lock, which any instance in any process may have acquired.
   * @throws ExecutionError if it has ended, or the server is unreachable
   */
  async release(lock: Lock, _settings?: SettingsInput): Promise<ExecutionResult> {
    lock.expiration = 0;
    const releasing = this.#store.release(namesOf(lock.resources), Number(lock.value));
    return { attempts: await this.#applied(releasing, lock.resources) };
  }

  /**
   * Makes a lock expire `duration` ms from now.
   * @throws ExecutionError if it has ended, or the server is unreachable
   */
  async extend(existing: Lock, duration: number, _settings?: SettingsInput): Promise<Lock> {
    checkDuration(duration);
    const { resources, value } = existing;
    const nowMs = Date.now();
    if (existing.expiration < nowMs) {
      throw new ExecutionError("Cannot extend an already-expired lock.", []);
    }
    const extending = this.#store.extend(namesOf(resources), Number(value), duration);
    const attempts = await this.#applied(this.#lifecycle.trackCall(extending), resources);
    existing.expiration = 0;
    return new Lock(this, resources, value, attempts, nowMs + duration);
  }

  /**
   * Runs `routine` while all resources are locked, however long it takes. Its signal aborts if the lock is lost.
   * @param duration how long the routine may block the event loop without losing the lock, in ms
   * @returns the result of `routine`
   * @throws any error thrown by `routine`; ExecutionError if the lock could not be acquired, or was lost
   */
  using<Result>(
    resources: string[],
    duration: number,
    settings: SettingsInput,
    routine: (signal: RedlockAbortSignal) => Promise<Result>,
  ): Promise<Result>;
  using<Result>(
    resources: string[],
    duration: number,
    routine: (signal: RedlockAbortSignal) => Promise<Result>,
  ): Promise<Result>;
  async using<Result>(
    resources: string[],
    duration: number,
    ...rest: [Routine<Result>] | [SettingsInput, Routine<Result>]
  ): Promise<Result> {
    checkDuration(duration);
    const [given, routine] = rest.length === 1 ? [{}, rest[0]] : rest;
    if (typeof routine !== "function") throw new Error("INVARIANT: routine is not a function.");
    const settings = { ...this.settings, ...withoutUndefined(given) };
    if (settings.automaticExtensionThreshold > duration - 100) {
      throw new Error(
        "A lock `duration` must be at least 100ms greater than the `automaticExtensionThreshold` setting.",
      );
    }
    const names = namesOf(resources);
    const client = this.#client;
    const { sessions } = client.context;
    const fork = () => sessions.shared.forkSurviving(duration);
    let session = fork();
    try {
      const { fence } = await this.#take(names, settings, async (isFirst) => {
        if (session.internalSignal.aborted) session = fork();
        const created = await this.#store.create(names, await session.open(), isFirst);
        session.assert(); // The response may have been read after a block.
        return created;
      });
      using held = OwnershipSignal.following(session.internalSignal);
      using guard = this.#store.guard(
        client,
        names,
        fence,
        () =>
          held.abort(() => new LockLostError("LOCK_LOST", "unknown", names.join(", "), "deleted")),
        (reason) => held.abort(() => reason),
      );
      const signal: RedlockAbortSignal = held.signal;
      Object.defineProperty(signal, "error", { get: () => signal.reason });
      const section = this.#lifecycle.openCallback(null, guard.section);
      const [outcome] = await Promise.allSettled([runAsSection(section, () => routine(signal))]);
      guard.stopWatching();
      // The routine may have returned only because of its signal, and then its job is not done.
      if (held.hasAborted) for (const each of guard.section.requesters) each.isRefused = true;
      // As in redlock, a lost lock outweighs the result of the routine. In an outage, closing the session releases it.
      const wasHeld =
        !session.internalSignal.aborted &&
        (await this.#store.release(names, fence).catch(() => true));
      if (!wasHeld) throw this.#failure(notApplied(names), signal.error);
      if (outcome.status === "rejected") throw outcome.reason;
      return refuseLazy(outcome.value, "lock", names.join(", "));
    } finally {
      await session.close();
    }
  }

  /** Counts attempts as redlock does: one for each error, and one for each `retryDelay` spent in the queue. */
  async #take(
    names: string[],
    given: SettingsInput,
    create: (isFirst: boolean) => Promise<number | null>,
  ): Promise<{ fence: number; attempts: Attempts }> {
    const settings = { ...this.settings, ...withoutUndefined(given) };
    const { runtime } = this.#client.context;
    const attempts: Promise<ExecutionStats>[] = [];
    const exhausted = new AbortController();
    using ending = new JointSignal(exhausted.signal);
    endWithShutdown(this.#lifecycle, ending);
    const { signal } = ending;
    const delayMs = (): number => {
      const jitter = (runtime.prng.nextUint32() / 2 ** 31 - 1) * settings.retryJitter;
      return Math.max(0, settings.retryDelay + Math.floor(jitter));
    };
    const onFailed = (error: Error): void => {
      attempts.push(this.#voted(error));
      if (settings.retryCount !== -1 && attempts.length > settings.retryCount)
        exhausted.abort(error);
    };
    const attempt = async (): Promise<number> => {
      const fence = await create(false);
      if (fence !== null) return fence;
      let timer: Timer | undefined;
      const onLocked = (): void => {
        onFailed(notApplied(names));
        if (!signal.aborted) timer = runtime.clock.setTimer(delayMs(), onLocked, true);
      };
      onLocked();
      signal.throwIfAborted();
      const limit = { signal, isExhausted: () => exhausted.signal.aborted };
      const waiting = this.#store.waitInOrder(this.#client, names, limit, () => create(true));
      return waiting.finally(() => timer?.cancel());
    };
    while (!signal.aborted) {
      try {
        const fence = await attempt();
        return { fence, attempts: [...attempts, this.#voted(null)] };
      } catch (error) {
        if (signal.aborted) break;
        if (isKind(error, "invalid")) throw error;
        onFailed(error as Error);
        await pause(runtime.clock, delayMs(), signal).catch(() => {});
      }
    }
    throw new ExecutionError(NO_QUORUM, attempts, { cause: signal.reason });
  }

  /** The attempts of an extension or a release. @throws ExecutionError unless it resolves with true */
  async #applied(operation: Promise<boolean>, resources: string[]): Promise<Attempts> {
    const result = await operation.catch((error: Error) => error);
    if (result === true) return [this.#voted(null)];
    throw result === false ? this.#failure(notApplied(resources)) : this.#failure(result, result);
  }

  /** The result of an attempt. Emits its error, if it has one. */
  async #voted(error: Error | null): Promise<ExecutionStats> {
    if (error !== null) this.emit("error", error);
    return {
      membershipSize: 1,
      quorumSize: 1,
      votesFor: new Set(error === null ? [this.#client] : []),
      votesAgainst: new Map(error === null ? [] : [[this.#client, error]]),
    };
  }

  #failure(error: Error, cause?: unknown): ExecutionError {
    return new ExecutionError(NO_QUORUM, [this.#voted(error)], { cause });
  }
}

const NO_QUORUM = "The operation was unable to achieve a quorum during its retry window.";

function notApplied({ length }: readonly string[]): ResourceLockedError {
  const message = `The operation was applied to: 0 of the ${length} requested resources.`;
  return new ResourceLockedError(message);
}

function checkDuration(duration: number): void {
  if (Math.floor(duration) !== duration) {
    throw new Error("Duration must be an integer value in milliseconds.");
  }
}
