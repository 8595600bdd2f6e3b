import { EventEmitter } from "node:events";
import { onAbort } from "../abort.ts";
import type { Client } from "../client.ts";
import type { Lock as HeldLock } from "../locks/locks.ts";

/**
 * Somebody else has one of the resources. As in redlock 5.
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

/** What came of one attempt. As in redlock 5, where each Redis has a vote; here the cluster has one. */
interface ExecutionStats {
  readonly membershipSize: number;
  readonly quorumSize: number;
  readonly votesFor: Set<Client>;
  readonly votesAgainst: Map<Client, Error>;
}

type Attempts = readonly Promise<ExecutionStats>[];

/**
 * A lock could not be had, extended or released. As in redlock 5.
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
  /** What came of each attempt. */
  readonly attempts: Attempts;

  constructor(message: string, attempts: Attempts, options?: ErrorOptions) {
    super(message, options);
    this.attempts = attempts;
  }
}

/** As in redlock 5. */
export interface Settings {
  /** Without a meaning here: no clock is compared with another. */
  readonly driftFactor: number;
  /** How often to try again; -1: until the lock is there. Default 10. */
  readonly retryCount: number;
  /** Between two attempts, ms. Default 200. */
  readonly retryDelay: number;
  /** How much more or less that may be, ms. Default 100. */
  readonly retryJitter: number;
  /** How long before its end a lock is extended by `using`, ms. Here it is renewed all the time. Default 500. */
  readonly automaticExtensionThreshold: number;
}

const DEFAULTS: Settings = {
  driftFactor: 0.01,
  retryCount: 10,
  retryDelay: 200,
  retryJitter: 100,
  automaticExtensionThreshold: 500,
};

const PREFIX = "redlock/";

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
  /** That gave it. */
  readonly redlock: Redlock;
  /** What is locked. */
  readonly resources: string[];
  /** Here it is the fence: a number that grows with every holder, to be checked by what the lock protects. */
  readonly value: string;
  /** What came of each attempt. */
  readonly attempts: Attempts;
  /** When it ends by itself, by `Date.now()`; 0 once it was released or extended. */
  expiration: number;

  /** @internal */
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

  /** @throws ExecutionError if it was lost before */
  release(): Promise<{ attempts: Attempts }> {
    return this.redlock.release(this);
  }

  /** A lock on the same that ends `duration` ms from now, in place of this one. @throws ExecutionError if it is over */
  extend(duration: number): Promise<Lock> {
    return this.redlock.extend(this, duration);
  }
}

/** A signal that has the error with which it aborted, as in redlock 5. */
export type RedlockAbortSignal = AbortSignal & { error?: Error };

type Routine<Result> = (signal: RedlockAbortSignal) => Promise<Result>;

/** A lock that is held, with the timer that ends it. */
interface Held {
  readonly hold: HeldLock;
  timer: NodeJS.Timeout | undefined;
}

/**
 * The class of redlock 5, on Conclave or etcd: a program goes on with another import, and a client in place of those of Redis. Waiting locks
 * stand in a queue instead of asking again and again, so they are granted at once and in order. The `error` event comes as often as it
 * would: at each attempt that finds the resource locked.
 *
 * A lock ends after its duration, even if nobody releases it. If its process crashes, it ends with the session, after ten seconds by
 * default.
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
  /** Of this instance, with the defaults for what was left out. */
  readonly settings: Settings;
  readonly #client: Client;
  readonly #held = new Map<string, Held>();

  constructor(clients: Client | Iterable<Client>, settings: Partial<Settings> = {}) {
    super();
    const [client, ...others] = Symbol.iterator in clients ? clients : [clients];
    if (typeof client?.locks?.acquire !== "function") {
      throw new TypeError("Redlock must be instantiated with a client, made by connect()");
    }
    if (others.length > 0) {
      throw new TypeError("Redlock takes one client: its cluster has a quorum of its own");
    }
    this.on("error", () => {}); // Without a listener, an "error" event would end the process.
    this.#client = client;
    const given = Object.entries(settings).filter(([, value]) => typeof value === "number");
    this.settings = { ...DEFAULTS, ...Object.fromEntries(given) };
  }

  /** Closes the client. Never rejects. */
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
    settings: Partial<Settings> = {},
  ): Promise<Lock> {
    checkDuration(duration);
    const { hold, attempts } = await this.#take(resources, { ...this.settings, ...settings });
    const lock = new Lock(this, resources, `${hold.fence}`, attempts, Date.now() + duration);
    this.#held.set(lock.value, { hold, timer: undefined });
    this.#endAfter(lock, duration);
    onAbort(hold.lost, () => this.#forget(lock.value));
    return lock;
  }

  /**
   * Releases a lock.
   * @throws ExecutionError if it was over
   */
  async release(lock: Lock, _settings?: Partial<Settings>): Promise<{ attempts: Attempts }> {
    lock.expiration = 0;
    const held = this.#held.get(lock.value);
    this.#forget(lock.value);
    const result = (await held?.hold.release()) ?? "already-lost";
    if (result !== "already-lost") return { attempts: [this.#voted(null)] };
    throw this.#failure("Cannot release a lock that is already over.");
  }

  /**
   * Gives a lock another end.
   * @throws ExecutionError if it is over
   */
  async extend(existing: Lock, duration: number, _settings?: Partial<Settings>): Promise<Lock> {
    checkDuration(duration);
    const held = this.#held.get(existing.value);
    if (existing.expiration < Date.now() || held === undefined) {
      throw new ExecutionError("Cannot extend an already-expired lock.", []);
    }
    try {
      await held.hold.verify();
    } catch (cause) {
      throw this.#failure("Cannot extend a lock that was lost.", cause);
    }
    existing.expiration = 0;
    const attempts = [this.#voted(null)];
    const { resources, value } = existing;
    const lock = new Lock(this, resources, value, attempts, Date.now() + duration);
    this.#endAfter(lock, duration);
    return lock;
  }

  /**
   * Runs `routine` while all resources are locked, for however long it takes. Its signal aborts if the lock is lost.
   * @returns what `routine` returned
   * @throws what it threw; ExecutionError if the lock could not be had, or was lost
   */
  using<Result>(
    resources: string[],
    duration: number,
    settings: Partial<Settings>,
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
    ...rest: [Routine<Result>] | [Partial<Settings>, Routine<Result>]
  ): Promise<Result> {
    checkDuration(duration);
    const [given, routine] = rest.length === 1 ? [{}, rest[0]] : rest;
    if (typeof routine !== "function") throw new Error("INVARIANT: routine is not a function.");
    const settings = { ...this.settings, ...given };
    if (settings.automaticExtensionThreshold > duration - 100) {
      throw new Error(
        "A lock `duration` must be at least 100ms greater than the `automaticExtensionThreshold` setting.",
      );
    }
    const { hold } = await this.#take(resources, settings);
    const controller = new AbortController();
    const signal: RedlockAbortSignal = controller.signal;
    const stop = onAbort(hold.signal, () => {
      signal.error = hold.signal.reason;
      controller.abort();
    });
    let result: Awaited<ReturnType<HeldLock["release"]>>;
    try {
      return await routine(signal);
    } finally {
      stop();
      result = await hold.release();
      // As redlock does: then another may have had the lock at the same time, whatever the routine returned.
      if (result === "already-lost") {
        // biome-ignore lint/correctness/noUnsafeFinally: the loss of the lock outweighs what came of the routine
        throw this.#failure("The lock was lost.", signal.error);
      }
    }
  }

  async #take(
    resources: readonly string[],
    settings: Settings,
  ): Promise<{ hold: HeldLock; attempts: Attempts }> {
    const names = [...new Set(resources)].map(
      (resource) => `${PREFIX}=${encodeURIComponent(resource)}`,
    );
    const attempts: Promise<ExecutionStats>[] = [];
    const isLocked = () => {
      const message = `The operation was applied to: 0 of the ${names.length} requested resources.`;
      attempts.push(this.#voted(new ResourceLockedError(message)));
    };
    const attemptsMax = settings.retryCount === -1 ? Infinity : settings.retryCount + 1;
    const giveUp = new AbortController();
    let timer: NodeJS.Timeout | undefined;
    const failed = () => {
      isLocked();
      if (attempts.length >= attemptsMax) giveUp.abort();
      else timer = setTimeout(failed, delayOf(settings));
    };
    const granted = (hold: HeldLock) => {
      attempts.push(this.#voted(null));
      return { hold, attempts };
    };
    try {
      const free = await this.#client.locks.try(names);
      if (free !== null) return granted(free);
      failed();
      return granted(await this.#client.locks.acquire(names, { signal: giveUp.signal }));
    } catch (cause) {
      if (cause instanceof TypeError || cause instanceof RangeError) throw cause; // no retry helps
      if (!giveUp.signal.aborted) attempts.push(this.#voted(cause as Error));
      const message = "The operation was unable to achieve a quorum during its retry window.";
      throw new ExecutionError(message, attempts, { cause });
    } finally {
      clearTimeout(timer);
    }
  }

  /** The stats of an attempt that failed with an error, which is told of, or succeeded. */
  async #voted(error: Error | null): Promise<ExecutionStats> {
    if (error !== null) this.emit("error", error);
    return {
      membershipSize: 1,
      quorumSize: 1,
      votesFor: new Set(error === null ? [this.#client] : []),
      votesAgainst: new Map(error === null ? [] : [[this.#client, error]]),
    };
  }

  #failure(message: string, cause?: unknown): ExecutionError {
    const error = new ResourceLockedError("The operation was applied to: 0 resources.");
    return new ExecutionError(message, [this.#voted(error)], { cause });
  }

  #endAfter({ value }: Lock, durationMs: number): void {
    const held = this.#held.get(value);
    if (held === undefined) return;
    clearTimeout(held.timer);
    held.timer = setTimeout(() => {
      this.#forget(value);
      void held.hold.release();
    }, durationMs);
  }

  #forget(value: string): void {
    clearTimeout(this.#held.get(value)?.timer);
    this.#held.delete(value);
  }
}

function checkDuration(duration: number): void {
  if (Math.floor(duration) !== duration) {
    throw new Error("Duration must be an integer value in milliseconds.");
  }
}

function delayOf({ retryDelay, retryJitter }: Settings): number {
  return Math.max(0, retryDelay + Math.floor((Math.random() * 2 - 1) * retryJitter));
}
