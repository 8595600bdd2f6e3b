import { setTimeout as sleep } from "node:timers/promises";

/** The part of the class that the examples use, common to redlock 5 and ours. */
export interface AnyRedlock {
  on(event: "error", listener: (error: Error) => void): unknown;
  quit(): Promise<void>;
  release(lock: AnyLock, settings?: object): Promise<unknown>;
  extend(lock: AnyLock, duration: number): Promise<AnyLock>;
  acquire(resources: string[], duration: number, settings?: object): Promise<AnyLock>;
  using<Result>(
    resources: string[],
    duration: number,
    routine: (signal: AbortSignal & { error?: Error }) => Promise<Result>,
  ): Promise<Result>;
  using<Result>(
    resources: string[],
    duration: number,
    settings: object,
    routine: (signal: AbortSignal & { error?: Error }) => Promise<Result>,
  ): Promise<Result>;
}

interface AnyLock {
  readonly resources: string[];
  readonly expiration: number;
  readonly attempts: readonly Promise<{
    votesFor: Set<unknown>;
    votesAgainst: Map<unknown, Error>;
  }>[];
  extend(duration: number): Promise<AnyLock>;
  release(): Promise<{ attempts: readonly unknown[] }>;
}

/** A use of redlock, which returns what it would print. */
export type RedlockExample = (
  redlock: AnyRedlock,
  print: (...values: readonly unknown[]) => void,
  /** Another instance, on its own connection. */
  other: AnyRedlock,
) => Promise<void>;

const ONCE = { retryCount: 0 };

const nameOf = (error: unknown) =>
  error instanceof Error ? `${error.name}: ${error.message}` : error;

/** The usage shown in the README of redlock 5, and the handling of a locked resource. */
export const REDLOCK_EXAMPLES: Readonly<Record<string, RedlockExample>> = {
  "a routine under an auto-extending lock": async (redlock, print) => {
    const result = await redlock.using(["sender", "recipient"], 1_000, async (signal) => {
      await sleep(1_600); // longer than the lock's duration
      if (signal.aborted) throw signal.error;
      const second = redlock.acquire(["recipient"], 1_000, { retryCount: 0 });
      print(await second.then(() => "locked twice", nameOf));
      return "done";
    });
    print(result);
  },

  "a lock that is acquired, extended and released": async (redlock, print) => {
    let lock = await redlock.acquire(["a"], 5_000);
    try {
      print(lock.resources, lock.attempts.length, lock.expiration > Date.now() + 4_000);
      lock = await lock.extend(10_000);
      print(lock.expiration > Date.now() + 9_000);
    } finally {
      print((await lock.release()).attempts.length, lock.expiration);
    }
    await (await redlock.acquire(["a"], 5_000, { retryCount: 0 })).release();
  },

  "a resource that stays locked": async (redlock, print) => {
    const errors: string[] = [];
    redlock.on("error", (error) => errors.push(error.name));
    const lock = await redlock.acquire(["a", "b"], 5_000);
    const settings = { retryCount: 3, retryDelay: 50, retryJitter: 10 };
    const failure = await redlock.acquire(["b"], 5_000, settings).catch((error) => error);
    print(nameOf(failure), failure.attempts.length);
    print([...new Set(errors)], errors.length >= 4); // redlock also reports the release with which it cleans up
    const [stats] = await Promise.all(failure.attempts as AnyLock["attempts"]);
    print(stats?.votesFor.size, [...(stats?.votesAgainst.values() ?? [])].map(nameOf));
    await lock.release();
  },

  "a resource that is released meanwhile": async (redlock, print) => {
    const lock = await redlock.acquire(["a"], 5_000);
    const waiting = redlock.acquire(["a"], 5_000);
    await sleep(100);
    await lock.release();
    print((await (await waiting).release()).attempts.length);
  },

  "a lock that is not released ends after its duration": async (redlock, print) => {
    const lock = await redlock.acquire(["a"], 300);
    const next = await redlock.acquire(["a"], 5_000, { retryDelay: 100 });
    print(nameOf(await lock.extend(1_000).catch((error) => error)));
    await next.release();
  },

  "a lock that another instance extends and releases": async (redlock, print, other) => {
    const lock = await other.extend(await redlock.acquire(["a", "b"], 2_000), 60_000);
    await sleep(2_100);
    print(nameOf(await redlock.acquire(["b"], 1_000, ONCE).catch((error) => error)));
    await redlock.release(lock);
    print(nameOf(await other.release(lock, ONCE).catch((error) => error)));
    await (await other.acquire(["a", "b"], 5_000, ONCE)).release();
  },

  "a lock of 30 days outlasts quit()": async (redlock, print, other) => {
    const lock = await other.acquire(["monthly"], 30 * 86_400_000);
    await other.quit();
    print(nameOf(await redlock.acquire(["monthly"], 1_000, ONCE).catch((error) => error)));
    await redlock.release(lock);
  },

  "a release after the lock has passed to another holder": async (redlock, print, other) => {
    const expired = await redlock.acquire(["a"], 100);
    const lock = await other.acquire(["a"], 60_000, { retryCount: -1, retryDelay: 50 });
    print(nameOf(await redlock.release(expired, ONCE).catch((error) => error)));
    print(nameOf(await redlock.acquire(["a"], 1_000, ONCE).catch((error) => error)));
    await lock.release();
  },

  "invalid arguments": async (redlock, print) => {
    print(nameOf(await redlock.acquire(["a"], 0.5).catch((error) => error)));
    print(nameOf(await redlock.using(["a"], 550, async () => 1).catch((error) => error)));
  },

  "an error of the routine": async (redlock, print) => {
    const failing = redlock.using(["a"], 1_000, { retryCount: 0 }, async () => {
      throw new Error("from the routine");
    });
    print(nameOf(await failing.catch((error) => error)));
    await (await redlock.acquire(["a"], 1_000, { retryCount: 0 })).release();
  },
};

/** The part of the class of redlock 4 that the examples use. */
export interface AnyRedlockV4 {
  lock(resource: string | string[], ttl: number, callback?: LockCallback): Promise<AnyLockV4>;
  lockWithOptions(resource: string, ttl: number, options: object): Promise<AnyLockV4>;
  extend(lock: AnyLockV4, ttl: number): Promise<AnyLockV4>;
  unlock(lock: AnyLockV4): Promise<void>;
}

interface AnyLockV4 {
  readonly resource: string[];
  readonly attempts: number;
  unlock(callback?: (error: Error | null) => void): Promise<void>;
  extend(ttl: number): Promise<AnyLockV4>;
}

type LockCallback = (error: Error | null, lock?: AnyLockV4) => void;

/** The usage shown in the README of redlock 4. */
export const REDLOCK_4_EXAMPLES: Readonly<
  Record<
    string,
    (redlock: AnyRedlockV4, print: (...values: readonly unknown[]) => void) => Promise<void>
  >
> = {
  promises: async (redlock, print) => {
    const lock = await redlock.lock("locks:account:322456", 30_000);
    print(lock.resource, lock.attempts);
    const extended = await lock.extend(30_000);
    print(extended === lock);
    await lock.unlock();
    await redlock.unlock(await redlock.extend(await redlock.lock(["a", "b"], 30_000), 30_000));
  },

  callbacks: async (redlock, print) => {
    const lock = await new Promise<AnyLockV4>((resolve) => {
      redlock.lock("a", 30_000, (error, held) => {
        print(error);
        if (held !== undefined) resolve(held);
      });
    });
    print(await new Promise((resolve) => lock.unlock(resolve)));
  },

  "a resource that stays locked": async (redlock, print) => {
    const lock = await redlock.lock("a", 5_000);
    const options = { retryCount: 2, retryDelay: 20 };
    const error = await redlock.lockWithOptions("a", 1_000, options).catch((thrown) => thrown);
    print(nameOf(error), error.attempts);
    await lock.unlock();
    print(nameOf(await lock.unlock().catch((thrown) => thrown)));
    print(nameOf(await lock.extend(1_000).catch((thrown) => thrown)));
  },
};
