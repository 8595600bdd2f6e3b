/** Acquires timed locks. A free lock is created on its own lease. A waiter queues on a session, and its entry moves to that lease when it is granted. */
import { EXCLUSIVE, TIMED_SUFFIX } from "@conclave/wire";
import { JointSignal, onAbort, orAborted } from "../abort.ts";
import { nameOf, type Rules } from "../arguments.ts";
import type { ClientContext } from "../context.ts";
import { LockLostError } from "../errors.ts";
import { type Comparison, compare } from "../kv/compare.ts";
import { CALL_RULES, type Duration, limitsOf } from "../limits.ts";
import { entryGuards, entryKey, nobodyIn } from "../ownership/entry.ts";
import { isEntry, queuePrefix } from "../ownership/order.ts";
import { shortcutOf } from "../ownership/shortcuts.ts";
import { isOutage, retry } from "../retry.ts";
import { drawNonce } from "../runtime.ts";
import { Acquisition, waitToAcquire } from "./acquisition.ts";
import { detectDeadlock } from "./deadlock.ts";
import { type LockOptions, resolveLockOptions } from "./options.ts";
import { PossibleDeadlocks } from "./possible-deadlock.ts";
import { RetainedLocks } from "./retain.ts";
import { enclosingHolds } from "./task-holds.ts";
import { awaitCleanup, putOnNewLease, retryOnNewLease } from "./timed-keys.ts";
import { lockTtlMs, TimedLock } from "./timed-lock.ts";

/** The options of {@link Locks.acquireFor} and {@link Locks.tryFor}. */
export type TimedLockOptions = Pick<LockOptions, "timeout" | "signal" | "label">;

const RULES: Rules<TimedLockOptions> = { ...CALL_RULES, label: 0 };

/** One call of `acquireFor` or `tryFor`. */
export class TimedAcquisition extends Acquisition {
  readonly #context: ClientContext;
  readonly #name: string;
  readonly #ttlMs: number;
  readonly #value: string;

  /** @throws TypeError, RangeError */
  constructor(context: ClientContext, given: string, ttl: Duration, options: TimedLockOptions) {
    const [name, ttlMs, limits] = [nameOf(given), lockTtlMs(ttl), limitsOf(options, RULES)];
    const { label } = options;
    const { value } = resolveLockOptions(name, label === undefined ? {} : { label });
    super(context, limits, () => `locking ${JSON.stringify(name)}`);
    this.#context = context;
    this.#name = name;
    this.#ttlMs = ttlMs;
    this.#value = value;
  }

  /** Also disposes of this object. */
  acquire(): Promise<TimedLock> {
    const { runtime } = this.#context;
    const wait = { kind: "lock", names: [this.#name], session: "own" } as const;
    return waitToAcquire(this.#context, this, wait, async () => {
      const create = () => this.#createIf(nobodyIn(this.#name));
      return (await retry(runtime, { signal: this.signal }, create)) ?? (await this.#waitInQueue());
    });
  }

  /** @returns null if the lock is taken */
  async try(): Promise<TimedLock | null> {
    using ending = new JointSignal(this.signal);
    const { signal } = ending;
    const queue = { prefix: queuePrefix(this.#name) };
    await orAborted(Promise.all(this.#context.shared(RetainedLocks).giveUp([this.#name])), signal);
    const retryIf = (error: unknown) => this.hasTimeout && isOutage(error);
    return await retry(this.#context.runtime, { signal, retryIf }, async () => {
      for (;;) {
        const { items, revision } = await this.#context.kv.getAll(queue, { signal });
        if (items.some(isEntry)) return null;
        // The registrations of a service with the same name have leases too.
        const lock = items.some(({ leaseId }) => leaseId !== 0n)
          ? await this.#createIf(compare(queue).createRevision.lt(revision + 1))
          : await this.#createIf(nobodyIn(this.#name));
        if (lock !== null) return lock;
      }
    });
  }

  /** This needs no `Entry.grant`, and no session: the server creates the key only if the queue has no entry. */
  async #createIf(isFree: Comparison): Promise<TimedLock | null> {
    const context = this.#context;
    const key = entryKey(this.#name, 0n, drawNonce(context.runtime.prng)) + TIMED_SUFFIX;
    const written = await this.#put(key, [isFree]);
    return written && new TimedLock(context, this.#name, { key, createRevision: written.revision });
  }

  /** The session is its own: closing it removes the entry after any failure, and keeps a delayed request from creating it again. */
  async #waitInQueue(): Promise<TimedLock> {
    const context = this.#context;
    const { session, closeOwn } = context.sessions.choose("own");
    try {
      using _wait = context.shared(PossibleDeadlocks).add([this.#name], enclosingHolds());
      this.bindTo(session);
      const kind = { code: "LOCK_LOST", claim: EXCLUSIVE, suffix: TIMED_SUFFIX } as const;
      const contender = { ...kind, names: [this.#name], value: this.#value, session };
      const entry = await this.enter(context, contender);
      const waiting = entry.untilGranted(this.signal, shortcutOf(context, entry));
      await detectDeadlock(context, entry, waiting, []);
      const key = entry.keys[0]!;
      // Retried for as long as the session can survive an outage.
      if ((await this.#put(key, entryGuards(entry), session.ttlMs)) !== null) {
        return new TimedLock(context, this.#name, { key, createRevision: entry.createRevision });
      }
      throw new LockLostError("LOCK_LOST", "not-applied", this.#name, "deleted");
    } finally {
      await awaitCleanup(context, closeOwn());
    }
  }

  async #put(keyText: string, conditions: readonly Comparison[], timeoutMs?: number) {
    using ending = new JointSignal(this.signal);
    const limits = { signal: ending.signal, timeoutMs };
    const writeFor = (leaseId: bigint) => {
      // Nobody would have the token. A closing client waits only for revocations that are registered at once.
      onAbort(ending.signal, () => this.#context.sessions.revokeLater(leaseId, 0));
      return { conditions, pairs: [{ keyText, text: this.#value }] };
    };
    const put = () => putOnNewLease(this.#context, writeFor, this.#ttlMs, limits);
    const written = await retryOnNewLease(this.#context, limits, put);
    ending.signal.throwIfAborted();
    return written;
  }
}
