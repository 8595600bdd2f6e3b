/**
 * Keeps the writes of one hold in order. Each write requires that the hold's key has not been
 * written since the last response. After an unknown outcome, the key is rewritten unchanged, so the
 * abandoned request fails however late it arrives.
 */
import { assert, byteStringOf } from "@conclave/base";
import type { WritePurpose } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { type Comparison, compare, withPurpose } from "../../etcd/kv/compare.ts";
import { type DeleteResult, type Op, op } from "../../etcd/kv/op.ts";
import { isFull } from "../../etcd/session/full-store.ts";
import type { CallLimits } from "../../etcd/transport/transport.ts";
import { endedBy, inDoubt, OperationLimit, onAbort, orAborted } from "../../support/async/abort.ts";
import { LockLostError } from "../../support/errors/errors.ts";
import { isOutage, isUncertain, retryAfter } from "../../support/runtime/retry.ts";
import { type Completed, canFindApplied, findApplied } from "./find-applied.ts";

type Ops = readonly Op<unknown>[];

/** The parts of a hold that guarded writes use. */
export interface Guarded {
  /** The held names. */
  readonly names: readonly string[];
  /** A key that exists while the guards are true. */
  readonly key: string;
  /** The revision of the grant. */
  readonly revision: number;
  /** Requires: once false, they stay false. */
  guards(ops: Ops): readonly Comparison[];
  /** @throws LockLostError if it is known to be lost */
  assert(): void;
  /** The server refused a guarded write: the hold is gone. Returns the error to throw. */
  onGuardFailed(): Error;
}

export interface WriteOptions extends CallLimits {
  readonly purpose?: WritePurpose | undefined;
}

/** One call of {@link OrderedWrites.commit}, over all of its requests. */
interface Write {
  readonly ops: Ops;
  readonly signal: AbortSignal | undefined;
  readonly deadlineMs: number;
  /** The limits for another request: the signal, and the time that is left. */
  readonly rest: () => WriteOptions;
  /** Whether its results can be recovered, so that it may continue on another member. */
  readonly isReroutable: boolean;
  /** The last completed write before this one was sent. */
  readonly last: Completed;
  /** Its current request can only be applied after this revision. */
  after: number;
}

export class OrderedWrites {
  readonly #context: ClientContext;
  readonly #hold: Guarded;
  readonly #inProgress = new Set<Promise<unknown>>();
  /**
   * For each key, resolves when the writes to it that are being repeated have ended. A range counts
   * as its first key.
   */
  readonly #repeating = new Map<string, Promise<void>>();
  /** A new write requires that the key is no newer than this. Never decreases. */
  #revision: number;
  /**
   * The highest such revision of an abandoned request that may still be applied; 0 if there is
   * none.
   */
  #abandoned = 0;
  /** No request that has been cancelled was applied after this revision. */
  #cancelledAt = 0;
  /** The end of a list whose earlier items only the writes in progress refer to. */
  #last: Completed = { ops: [], revision: 0 };

  constructor(context: ClientContext, hold: Guarded) {
    this.#context = context;
    this.#hold = hold;
    this.#revision = hold.revision;
  }

  /** Whether no write can still be applied. */
  get haveEnded(): boolean {
    return this.#inProgress.size === 0 && this.#abandoned === 0;
  }

  /** @returns the results of `ops` */
  commit(ops: Ops, limits: WriteOptions): Promise<readonly unknown[]> {
    return this.#track(this.#commit(ops, limits));
  }

  /**
   * Writes the hold's own key. It waits for the writes in progress, which would otherwise have to
   * be sent again.
   */
  async rewrite(put: Op<unknown>, limits: CallLimits): Promise<void> {
    using limit = new OperationLimit(this.#context.runtime.clock, "the write", limits);
    const earlier = orAborted(Promise.allSettled(this.#inProgress), limit.signal);
    await this.#track(earlier.then(() => this.#commit([put], { ...limits, signal: limit.signal })));
  }

  /** Makes later calls of {@link rewrite} wait for work that needs the hold's key unchanged. */
  delayRewrites<Result>(work: Promise<Result>): Promise<Result> {
    return this.#track(work);
  }

  #track<Result>(write: Promise<Result>): Promise<Result> {
    this.#inProgress.add(write);
    return write.finally(() => this.#inProgress.delete(write));
  }

  async #commit(ops: Ops, limits: WriteOptions): Promise<readonly unknown[]> {
    const { runtime, transport } = this.#context;
    const { signal, timeoutMs, activeClock } = transport.withTimeout(limits);
    const clock = activeClock ?? runtime.clock;
    const deadlineMs = clock.nowMs() + timeoutMs;
    const rest = () => ({
      signal,
      timeoutMs: Math.max(1, Math.ceil(deadlineMs - clock.nowMs())),
      activeClock,
      purpose: limits.purpose,
    });
    const isDelayed = this.#repeating.size > 0;
    if (isDelayed) await this.#waitFor(this.#repeatsOf(this.#keysOf(ops)), rest());
    const isReroutable = canFindApplied(ops);
    const after = this.#latestRevision;
    const write: Write = { ops, signal, deadlineMs, rest, isReroutable, last: this.#last, after };
    try {
      const first = { ...(isDelayed ? rest() : limits), isReroutable, mayBeGuarded: true };
      return this.#complete(write, await this.#send(ops, first, rest));
    } catch (error) {
      if (!isReroutable || !isUncertain(error) || !isOutage(error)) throw error;
      return await this.#recover(write, error);
    }
  }

  get #latestRevision(): number {
    return Math.max(this.#revision, this.#context.transport.server.revision);
  }

  /** Records the revision of a write, so that no identical concurrent one takes it for its own. */
  #complete({ ops, isReroutable }: Write, results: readonly unknown[]): readonly unknown[] {
    if (!isReroutable || this.#inProgress.size <= 1) return results;
    const changed = (results as DeleteResult[]).find(({ deleted }) => deleted !== 0);
    if (changed !== undefined) {
      this.#last.next = { ops, revision: changed.revision };
      this.#last = this.#last.next;
    }
    return results;
  }

  /** Finishes a write whose response was lost in an outage. */
  #recover(write: Write, first: unknown): Promise<readonly unknown[]> {
    const { ops, signal, deadlineMs, rest } = write;
    const repeated = this.#afterEarlierRepeats(ops, rest(), (isSuperseded) => {
      const repeat = () => this.#findOrRepeat(write, isSuperseded);
      const { runtime } = this.#context;
      const clock = rest().activeClock ?? runtime.clock;
      return retryAfter(first, { ...runtime, clock }, { signal, deadlineMs }, repeat);
    });
    return repeated.then(
      (results) => this.#complete(write, results),
      (cause: unknown) => {
        // A successor may have overwritten the write, so a loss does not prove that it was not
        // applied.
        if (cause instanceof LockLostError) throw Object.assign(cause, { outcome: "unknown" });
        if (!signal?.aborted) throw first;
        // Between two attempts, the retries end with the signal's own reason.
        throw cause === signal.reason ? endedBy(signal, "unknown") : inDoubt(cause);
      },
    );
  }

  /** Cancels the lost request, and sends the write again only if that request was not applied. */
  async #findOrRepeat(write: Write, isSuperseded: () => boolean): Promise<readonly unknown[]> {
    const { ops, rest, after, last } = write;
    if (this.#mustCancelBefore(ops)) await this.cancelAbandoned(rest());
    const until = this.#isRewrite(ops) ? Number.POSITIVE_INFINITY : this.#cancelledAt;
    const lost = { ops, after, until, isSuperseded, last };
    const results = await findApplied(this.#context, lost, rest);
    if (results === null) {
      // The lost request of a rewrite was not cancelled, and may still be applied.
      if (!this.#isRewrite(ops)) write.after = this.#latestRevision;
      return await this.#send(ops, rest(), rest);
    }
    // Unless the hold is still valid, a successor may have written the same values.
    await this.#send([], rest(), rest);
    return results;
  }

  /**
   * Repeats a write after the earlier repetitions for its keys. Otherwise, writes that were not
   * awaited could undo later ones.
   */
  #afterEarlierRepeats<Result>(
    ops: Ops,
    limits: CallLimits,
    repeat: (isSuperseded: () => boolean) => Promise<Result>,
  ): Promise<Result> {
    const keys = this.#keysOf(ops);
    const earlier = this.#repeatsOf(keys);
    // A server may apply concurrent writes in any order, so an earlier one can supersede it too.
    const ownKeys = keys.filter((key) => !this.#repeating.has(key));
    const isSuperseded = (): boolean => ownKeys.every((key) => this.#repeating.get(key) !== over);
    const repeated = this.#waitFor(earlier, limits).then(() => repeat(isSuperseded));
    const over: Promise<void> = Promise.allSettled([...earlier, repeated]).then(() => {
      for (const key of keys) if (this.#repeating.get(key) === over) this.#repeating.delete(key);
    });
    for (const key of keys) this.#repeating.set(key, over);
    return repeated;
  }

  #keysOf(ops: Ops): readonly string[] {
    return ops.flatMap((each) => {
      const { requestPut, requestDeleteRange } = each.request(this.#context.namespace);
      const key = (requestPut ?? requestDeleteRange)?.key;
      return key === undefined ? [] : [byteStringOf(key)];
    });
  }

  #repeatsOf(keys: readonly string[]): readonly Promise<void>[] {
    return keys.flatMap((key) => this.#repeating.get(key) ?? []);
  }

  async #waitFor(writes: Iterable<Promise<unknown>>, limits: CallLimits): Promise<void> {
    using limit = new OperationLimit(this.#context.runtime.clock, "the write", limits);
    await orAborted(Promise.allSettled(writes), limit.signal);
  }

  /**
   * Sends the write, and sends it again if it was refused only because the key had been rewritten.
   */
  async #send(ops: Ops, first: WriteOptions, rest: () => CallLimits): Promise<readonly unknown[]> {
    const effect = ops.every((each) => each.isRead) ? "read" : "once";
    for (let limits = first; ; limits = { ...first, ...rest() }) {
      if (this.#mustCancelBefore(ops)) await this.cancelAbandoned(limits);
      this.#hold.assert();
      const revision = this.#revision;
      const abandon = (): void => {
        if (effect === "once") this.#abandoned = Math.max(this.#abandoned, revision);
      };
      const sending = this.#ifUnchanged(ops, revision, first.purpose)
        .then(...ops)
        .else(op.getAll({ key: this.#hold.key }, { keysOnly: true }))
        .commitAs(effect, limits);
      // Immediately, because the caller may start the next write before this one rejects.
      const stopListening = onAbort(limits.signal, abandon);
      const done = await sending.finally(stopListening).catch((error: unknown) => {
        if (isUncertain(error) && !isFull(error)) abandon(); // A full store has responded.
        throw error;
      });
      this.#revision = Math.max(this.#revision, done.revision);
      if (done.succeeded) return done.results;
      const wasRewritten = (done.results[0].items[0]?.modRevision ?? 0) > revision;
      if (!wasRewritten) throw this.#hold.onGuardFailed();
    }
  }

  #mustCancelBefore(ops: Ops): boolean {
    return this.#abandoned > 0 && !this.#isRewrite(ops);
  }

  /**
   * A write of the hold's own key cancels the abandoned requests by itself. Applying it twice is
   * the same as cancelling after it.
   */
  #isRewrite(ops: Ops): boolean {
    return ops.length === 1 && ops[0]!.written === this.#hold.key;
  }

  /**
   * Ensures: no request that was abandoned before this call can be applied. If the conditions fail,
   * so do theirs.
   */
  async cancelAbandoned(limits: CallLimits): Promise<void> {
    const abandoned = this.#abandoned;
    if (abandoned === 0) return;
    assert(abandoned <= this.#revision, "a request requires a revision that this hold has seen");
    const txn = this.#ifUnchanged([], abandoned).then(touch(this.#hold.key));
    const { revision } = await txn.commitAs("idempotent", limits);
    this.#revision = Math.max(this.#revision, revision);
    this.#cancelledAt = Math.max(this.#cancelledAt, revision);
    if (this.#abandoned === abandoned) this.#abandoned = 0;
  }

  #ifUnchanged(ops: Ops, revision: number, purpose?: WritePurpose) {
    const isUnchanged = compare({ key: this.#hold.key }).modRevision.lt(revision + 1);
    const marks = purpose ? [withPurpose(this.#hold.key, purpose)] : [];
    return this.#context.txn().if(...this.#hold.guards(ops), isUnchanged, ...marks);
  }
}

/** Writes a key with its current value and lease. */
export function touch(key: string): Op<null> {
  const unchanged = { ignoreValue: true, ignoreLease: true };
  return {
    isRead: false,
    request: (namespace) => ({ requestPut: { key: namespace.keyOf(key), ...unchanged } }),
    result: () => null,
  };
}
