/** Combines a client's concurrent additions to one counter into one transaction. */
import { type ByteString, utf8ByteString } from "@conclave/base";
import type { ClientContext } from "../../etcd/context.ts";
import { bytesFrom } from "../../etcd/kv/keys.ts";
import { invalidValueError } from "../../etcd/kv/value-codec.ts";
import { LOCAL_WAITERS_MAX } from "../../ownership/waiting/local-queue.ts";
import { inDoubt, JointSignal, onAbort } from "../../support/async/abort.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { isOutage, isUncertain } from "../../support/runtime/retry.ts";
import type { CommitListener } from "./attempt/commit.ts";
import type { Snapshot } from "./attempt/reads.ts";
import type { Transaction } from "./attempt/transaction.ts";
import { Patience } from "./contention/patience.ts";
import { transact } from "./transact.ts";

/** The last known state of a counter's key, which usually saves a read. */
export interface CounterCache {
  value: number;
  /** 0 if the key does not exist. */
  modRevision: number;
}

interface Addition {
  readonly amount: number;
  readonly cache: CounterCache;
  readonly signal: AbortSignal;
  readonly result: PromiseWithResolvers<number>;
}

/** The additions to one key. */
interface Queue {
  /** Those that are in no batch yet, in the order of their calls. */
  readonly waiting: Set<Addition>;
  readonly patience: Patience;
}

/** The counters of a client that have additions in progress. */
export class Additions {
  readonly #context: ClientContext;
  readonly #queues = new Map<ByteString, Queue>();

  constructor(context: ClientContext) {
    this.#context = context;
  }

  /** @returns the value of the counter after this addition */
  async add(
    key: string,
    amount: number,
    cache: CounterCache,
    signal: AbortSignal,
    timeoutMs: number | undefined,
  ): Promise<number> {
    signal.throwIfAborted();
    const id = utf8ByteString(key);
    const queue = this.#queues.get(id) ?? { waiting: new Set(), patience: new Patience() };
    const { waiting, patience } = queue;
    if (waiting.size > LOCAL_WAITERS_MAX) {
      const message = `${LOCAL_WAITERS_MAX} tasks of this client are already waiting for the counter ${JSON.stringify(key)}`;
      throw new ConclaveError("LOCAL_QUEUE_FULL", "not-applied", message);
    }
    const addition: Addition = { amount, cache, signal, result: Promise.withResolvers() };
    waiting.add(addition);
    using _caller = patience.addCaller(this.#context.runtime.clock, timeoutMs);
    if (!this.#queues.has(id)) {
      this.#queues.set(id, queue);
      queueMicrotask(() => void this.#drain(key, queue, cache));
    }
    const stop = onAbort(signal, () => {
      if (waiting.delete(addition)) addition.result.reject(signal.reason);
    });
    return await addition.result.promise.finally(stop);
  }

  /**
   * Several additions start with a read, unless a commit has just succeeded. An outage then stops
   * them before their commit, so those that time out know that they were not applied.
   */
  async #drain(key: string, queue: Queue, cache: CounterCache): Promise<void> {
    const { waiting } = queue;
    let known = waiting.size === 1 ? cache : null;
    while (waiting.size > 0) known = await new Batch(this.#context, key, queue).run(known);
    this.#queues.delete(utf8ByteString(key));
  }
}

/** One transaction, of which each attempt takes all waiting additions. */
class Batch implements CommitListener {
  readonly #context: ClientContext;
  readonly #key: string;
  readonly #waiting: Set<Addition>;
  readonly #patience: Patience;
  /** Aborts when the last addition is cancelled. */
  readonly #cancelled = new JointSignal();
  /** The additions, each with its result in the latest attempt, which may be out of range. */
  readonly #sums = new Map<Addition, number>();
  /** The value that the latest attempt writes, if any. */
  #total: number | null = null;
  /** Whether that value includes an addition that has been cancelled since. */
  #isStale = false;
  #mayBeApplied = false;

  constructor(context: ClientContext, key: string, { waiting, patience }: Queue) {
    this.#context = context;
    this.#key = key;
    this.#waiting = waiting;
    this.#patience = patience;
  }

  /** Never rejects. @returns the state that it has written, if any */
  async run(known: CounterCache | null): Promise<CounterCache | null> {
    using cancelled = this.#cancelled;
    const { signal } = cancelled;
    this.#takeWaiting();
    const [first] = this.#sums.keys();
    try {
      const hooks = {
        known: known && this.#snapshotOf(known),
        listener: this,
        patience: this.#patience,
      };
      const done = await transact(this.#context, (tx) => this.#body(tx), { signal }, hooks);
      return this.#onCommitted(done.revision);
    } catch (error) {
      if (isOutage(error) && !isUncertain(error)) this.#requeueAllBut(first!);
      for (const { result } of this.#sums.keys()) result.reject(error);
      return null;
    }
  }

  maybeStart(): boolean {
    this.#mayBeApplied = !this.#isStale;
    return this.#mayBeApplied;
  }

  onNotApplied(): void {
    this.#mayBeApplied = false;
  }

  async #body(tx: Transaction): Promise<void> {
    const stored = numberOf(this.#key, await tx.get(this.#key));
    tx.signal.throwIfAborted();
    this.#takeWaiting();
    this.#isStale = false;
    this.#total = null;
    for (const addition of this.#sums.keys()) {
      const sum: number = (this.#total ?? stored) + addition.amount;
      this.#sums.set(addition, sum);
      if (Number.isSafeInteger(sum)) this.#total = sum;
    }
    if (this.#total !== null) tx.put(this.#key, String(this.#total));
  }

  #takeWaiting(): void {
    for (const addition of this.#waiting) {
      this.#sums.set(addition, Number.NaN);
      this.#cancelled.stopWith(onAbort(addition.signal, () => this.#cancel(addition)));
    }
    this.#waiting.clear();
  }

  /** The client's timeout starts when an addition is first, so the others may outlast an outage. */
  #requeueAllBut(first: Addition): void {
    const others = [...this.#sums.keys(), ...this.#waiting].filter(
      (each) => each !== first && !each.signal.aborted,
    );
    this.#waiting.clear();
    for (const addition of others) {
      this.#sums.delete(addition);
      this.#waiting.add(addition);
    }
  }

  #cancel(addition: Addition): void {
    const { signal, result } = addition;
    if (this.#sums.size === 1) {
      this.#cancelled.alsoEndWith(signal); // The transaction reports the outcome.
      return;
    }
    this.#sums.delete(addition);
    this.#isStale = true;
    result.reject(this.#mayBeApplied ? inDoubt(signal.reason) : signal.reason);
  }

  /** Null if the attempt might write nothing, because only a commit validates the cache. */
  #snapshotOf({ value, modRevision }: CounterCache): Snapshot | null {
    for (const { amount } of this.#sums.keys()) {
      if (!Number.isSafeInteger(value + amount)) return null;
    }
    const pair = { keyText: this.#key, value: bytesFrom(String(value)), modRevision };
    const pairs = new Map([[utf8ByteString(this.#key), modRevision === 0 ? null : pair]]);
    return { revision: modRevision, pairs, ranges: new Map() };
  }

  #onCommitted(modRevision: number): CounterCache | null {
    const written = this.#total === null ? null : { value: this.#total, modRevision };
    for (const [{ cache, result }, sum] of this.#sums) {
      Object.assign(cache, written);
      if (Number.isSafeInteger(sum)) result.resolve(sum);
      else result.reject(new RangeError(`${this.#key}: ${sum} is outside the safe integer range`));
    }
    return written;
  }
}

/** The value of a counter's key. @throws ConclaveError INVALID_VALUE */
export function numberOf(key: string, text: string | null): number {
  if (text === null) return 0;
  const number = Number(text);
  if (!/^\uFEFF?-?\d+$/.test(text) || !Number.isSafeInteger(number)) {
    throw invalidValueError(key, "it is not a safe integer");
  }
  return number;
}
