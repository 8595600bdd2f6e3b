import { type ByteString, utf8ByteString } from "@conclave/base";
import { mustCount } from "../arguments/arguments.ts";
import { type CallOptions, limitsOf } from "../arguments/limits.ts";
import type { ClientContext } from "../context.ts";
import { invalidValueError } from "../kv/value-codec.ts";
import { LocalQueues } from "../ownership/waiting/local-queue.ts";
import type { Seen, Snapshot } from "./reads.ts";
import { transact } from "./transact.ts";
import type { Transaction } from "./transaction.ts";

/** A range of numbers reserved exclusively for the caller. */
export interface NumberBlock extends Iterable<number> {
  /** The first number in the block. */
  readonly first: number;
  /** The last number in the block, inclusive. */
  readonly last: number;
}

/**
 * A counter shared by many processes, stored in one key as a decimal string. Values are safe integers. Each addition is applied exactly once,
 * even if its response is lost. Created by {@link Client.counter}.
 *
 * Under contention, an addition behaves like any other transaction: it is retried, and eventually queues for a lock. If you need many numbers,
 * reserve them in blocks.
 */
export interface Counter {
  /**
   * Adds `amount` (default 1), and returns the new value.
   * @throws RangeError if the amount or the result is not a safe integer, in which case the counter is unchanged; ConclaveError INVALID_VALUE
   * if the key does not contain a number
   * @example
   * ```ts
   * const views = client.counter("views");
   * await views.add();
   * console.log(await views.add(10), await views.get());
   * ```
   */
  add(amount?: number, options?: CallOptions): Promise<number>;
  /**
   * Returns the current value, using a linearizable read. The initial value is 0.
   * @throws ConclaveError UNAVAILABLE, TIMEOUT, CANCELLED; INVALID_VALUE if the key does not contain a number
   */
  get(options?: CallOptions): Promise<number>;
  /**
   * Reserves the next `size` numbers in one round trip. Unused numbers are never reissued.
   * @throws the same errors as `add`
   * @example
   * ```ts
   * const ids = await client.counter("ids").block(1000);
   * for (const id of ids) if (id < ids.first + 3) console.log(`order ${id}`);
   * ```
   */
  block(size: number, options?: CallOptions): Promise<NumberBlock>;
}

/** The {@link Counter} of one key. */
export class CounterKey implements Counter {
  readonly #context: ClientContext;
  readonly #key: string;
  readonly #id: ByteString;
  /** The last known state of the key, which usually saves a read. */
  #known: Snapshot;

  constructor(context: ClientContext, key: string) {
    this.#context = context;
    this.#key = key;
    this.#id = utf8ByteString(key);
    this.#known = this.#snapshot(0, null);
  }

  async add(amount = 1, options: CallOptions = {}): Promise<number> {
    mustCount(Number.isSafeInteger(amount), "amount", "an integer", amount);
    const body = async (tx: Transaction) => {
      const text = await tx.get(this.#key);
      const sum = numberOf(this.#key, text) + amount;
      if (!Number.isSafeInteger(sum)) {
        throw new RangeError(`${this.#key}: ${sum} is outside the safe integer range`);
      }
      tx.put(this.#key, String(sum));
      return sum;
    };
    using limit = this.#context.limit(`updating the counter ${this.#key}`, limitsOf(options));
    const { signal } = limit;
    // The additions of one client take turns, because they would conflict with each other.
    const queue = this.#context.singleton(LocalQueues).of(`conclave.counter/${this.#key}`);
    const turn = await queue.enter(signal);
    try {
      const done = await transact(this.#context, body, { signal }, this.#known);
      if (done.revision > this.#known.revision) {
        const value = new TextEncoder().encode(String(done.value));
        this.#known = this.#snapshot(done.revision, { value, modRevision: done.revision });
      }
      return done.value;
    } finally {
      turn.end();
    }
  }

  async get(options: CallOptions = {}): Promise<number> {
    const pair = await this.#context.kv.get(this.#key, options);
    return numberOf(this.#key, pair?.text ?? null);
  }

  async block(size: number, options: CallOptions = {}): Promise<NumberBlock> {
    mustCount(Number.isSafeInteger(size) && size >= 1, "size", "a positive integer", size);
    const last = await this.add(size, options);
    const first = last - size + 1;
    return {
      first,
      last,
      *[Symbol.iterator]() {
        for (let number = first; number <= last; number += 1) yield number;
      },
    };
  }

  #snapshot(revision: number, pair: Pick<Seen, "value" | "modRevision"> | null): Snapshot {
    const seen = pair && { ...pair, keyText: this.#key };
    return { revision, pairs: new Map([[this.#id, seen]]), ranges: new Map() };
  }
}

function numberOf(key: string, text: string | null): number {
  if (text === null) return 0;
  const number = Number(text);
  if (!/^\uFEFF?-?\d+$/.test(text) || !Number.isSafeInteger(number)) {
    throw invalidValueError(key, `${JSON.stringify(text)} is not a safe integer`);
  }
  return number;
}
