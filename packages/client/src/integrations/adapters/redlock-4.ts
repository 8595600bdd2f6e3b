import { EventEmitter } from "node:events";
import type { Client } from "../../client.ts";
import { defineHidden } from "./hidden-property.ts";
import {
  ExecutionError,
  Lock,
  Redlock,
  ResourceLockedError,
  type SettingsInput,
} from "./redlock.ts";

type Callback<Result> = (error: Error | null, result?: Result) => void;

/**
 * A lock could not be acquired, extended or released. As in redlock 4.
 *
 * @example
 * ```ts
 * import { LockError, RedlockV4 } from "conclave/client/redlock";
 *
 * const redlock = new RedlockV4([client], { retryCount: 1, retryDelay: 10 });
 * const lock = await redlock.acquire("a", 10_000);
 * const error = await redlock.acquireWithOptions("a", 10_000, { retryDelay: 20 }).catch((error: unknown) => error);
 * if (error instanceof LockError) console.log(error.attempts); // 2
 * await redlock.release(lock);
 * await redlock.quit(); // closes the client
 * ```
 */
export class LockError extends Error {
  override readonly name = "LockError";
  /** The number of attempts. */
  readonly attempts: number | undefined;

  constructor(message = "Failed to lock the resource.", attempts?: number, options?: ErrorOptions) {
    super(message, options);
    this.attempts = attempts;
  }
}

/** As in redlock 4. */
class LockV4 {
  readonly redlock: RedlockV4;
  readonly resource: string[];
  readonly value: string;
  readonly attempts: number;
  readonly attemptsRemaining: number;
  expiration: number;

  constructor(
    redlock: RedlockV4,
    resource: string | string[],
    value: string,
    expiration: number,
    attempts = 0,
    attemptsRemaining = 0,
  ) {
    this.redlock = redlock;
    this.resource = [resource].flat();
    this.value = value;
    this.expiration = expiration;
    this.attempts = attempts;
    this.attemptsRemaining = attemptsRemaining;
    // Programs may pass these on without their lock.
    this.unlock = this.unlock.bind(this);
    this.extend = this.extend.bind(this);
  }

  unlock(callback?: Callback<void>): Promise<void> {
    return this.redlock.unlock(this, callback);
  }

  extend(ttl: number, callback?: Callback<LockV4>): Promise<LockV4> {
    return this.redlock.extend(this, ttl, callback);
  }
}

/**
 * A replacement for the class of redlock 4 that runs on Conclave or etcd, with promises and callbacks. For redlock 5, see {@link Redlock}. It
 * returns native promises, so Bluebird's `disposer` is not available; use {@link Redlock.using} instead.
 *
 * @example
 * ```ts
 * import { RedlockV4 as Redlock } from "conclave/client/redlock";
 *
 * const redlock = new Redlock([client], { retryCount: 10, retryDelay: 200, retryJitter: 200 });
 * redlock.on("clientError", (error) => console.error(error));
 * const lock = await redlock.lock("locks:account:322456", 10_000);
 * console.log(lock instanceof Redlock.Lock, redlock.servers.length); // true 1
 * await lock.extend(1_000);
 * await lock.unlock();
 *
 * await redlock.lock("a", 10_000).then((held) => redlock.extend(held, 10_000)).then((held) => redlock.unlock(held));
 * const failing = redlock.lockWithOptions("a", 10_000, { retryCount: 1, retryDelay: 100 });
 * console.log(await failing.catch((error) => error instanceof Redlock.LockError));
 * ```
 */
export class RedlockV4 extends EventEmitter {
  /** The class of the errors that its methods throw. */
  static readonly LockError: typeof LockError = LockError;
  /** The class of its locks. Its constructor recreates a lock, for example to release it in another process. */
  static readonly Lock: typeof LockV4 = LockV4;
  /** The one client of this instance. */
  declare readonly servers: Client[];
  readonly #redlock: Redlock;

  constructor(clients: Client | Iterable<Client>, settings: SettingsInput = {}) {
    super();
    this.#redlock = new Redlock(clients, settings);
    defineHidden(this, "servers", [...this.#redlock.clients]);
    this.#redlock.on("error", (error) => {
      if (!(error instanceof ResourceLockedError)) this.emit("clientError", error);
    });
  }

  /** Closes the client. Never rejects. */
  quit(callback?: Callback<void>): Promise<void> {
    // As in redlock 4, one reply per client. The type stays `void`, on which programs rely.
    const replies: Promise<unknown> = this.#redlock.quit().then(() => ["OK"]);
    return withCallback(replies as Promise<void>, callback);
  }

  /** Locks a resource, or several of them. @throws LockError */
  lock(resource: string | string[], ttl: number, callback?: Callback<LockV4>): Promise<LockV4> {
    return this.lockWithOptions(resource, ttl, {}, callback);
  }

  /** The same as {@link lock}. @throws LockError */
  acquire(resource: string | string[], ttl: number, callback?: Callback<LockV4>): Promise<LockV4> {
    return this.lockWithOptions(resource, ttl, {}, callback);
  }

  /** Locks resources with settings that apply only to this lock. @throws LockError */
  lockWithOptions(
    resource: string | string[],
    ttl: number,
    options: SettingsInput,
    callback?: Callback<LockV4>,
  ): Promise<LockV4> {
    return withCallback(this.#lock([resource].flat(), ttl, options), callback);
  }

  /** The same as {@link lockWithOptions}. @throws LockError */
  acquireWithOptions(
    resource: string | string[],
    ttl: number,
    options: SettingsInput,
    callback?: Callback<LockV4>,
  ): Promise<LockV4> {
    return this.lockWithOptions(resource, ttl, options, callback);
  }

  /** Releases a lock. @throws LockError if the lock has ended */
  unlock(lock: LockV4, callback?: Callback<void>): Promise<void> {
    return withCallback(this.#unlock(lock), callback);
  }

  /** The same as {@link unlock}. @throws LockError */
  release(lock: LockV4, callback?: Callback<void>): Promise<void> {
    return this.unlock(lock, callback);
  }

  /** Makes a lock expire `ttl` ms from now. @throws LockError if it has ended */
  extend(lock: LockV4, ttl: number, callback?: Callback<LockV4>): Promise<LockV4> {
    return withCallback(this.#extend(lock, ttl), callback);
  }

  async #lock(resource: string[], ttl: number, options: SettingsInput): Promise<LockV4> {
    const retryCount = options.retryCount || this.#redlock.settings.retryCount;
    let lock: Lock;
    try {
      lock = await this.#redlock.acquire(resource, ttl, { ...options, retryCount });
    } catch (cause) {
      const attempts = cause instanceof ExecutionError ? cause.attempts.length : 0;
      const message = `Exceeded ${retryCount} attempts to lock the resource "${resource}".`;
      throw new LockError(message, attempts, { cause });
    }
    const attempts = lock.attempts.length;
    return new LockV4(this, resource, lock.value, lock.expiration, attempts, retryCount - attempts);
  }

  #asLock({ resource, value, expiration }: LockV4): Lock {
    return new Lock(this.#redlock, [resource].flat(), value, [], expiration);
  }

  async #unlock(held: LockV4): Promise<void> {
    held.expiration = 0;
    try {
      await this.#asLock(held).release();
    } catch (cause) {
      const message = `Unable to fully release the lock on resource "${held.resource}".`;
      throw new LockError(message, undefined, { cause });
    }
  }

  async #extend(held: LockV4, ttl: number): Promise<LockV4> {
    try {
      held.expiration = (await this.#asLock(held).extend(ttl)).expiration;
      return held;
    } catch (cause) {
      const message = `Cannot extend lock on resource "${held.resource}" because the lock has already expired.`;
      throw new LockError(message, 0, { cause });
    }
  }
}

/** Also passes the outcome to the callback, if there is one. */
function withCallback<Result>(
  promise: Promise<Result>,
  callback?: Callback<Result>,
): Promise<Result> {
  if (callback !== undefined) promise.then((result) => callback(null, result), callback);
  return promise;
}
