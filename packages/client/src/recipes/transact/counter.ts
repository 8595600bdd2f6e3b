import type { ClientContext } from "../../etcd/context.ts";
import { refuseInBody } from "../../lifecycle/transaction-body.ts";
import { checkOptions, mustCount } from "../../support/arguments/arguments.ts";
import { CALL_RULES, type CallOptions, limitsOf } from "../../support/arguments/limits.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { Additions, type CounterCache, numberOf } from "./additions.ts";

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
 * The concurrent additions of one client share a commit. If one task needs many numbers, reserve
 * them in blocks.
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
  readonly #cache: CounterCache = { value: 0, modRevision: 0 };

  constructor(context: ClientContext, key: string) {
    this.#context = context;
    this.#key = key;
  }

  async add(amount = 1, options: CallOptions = {}): Promise<number> {
    checkSurplus(arguments, 2);
    refuseInBody(this.#context.lifecycle, "a counter's addition", "use tx.get() and tx.put()");
    mustCount(Number.isSafeInteger(amount), "amount", "an integer", amount);
    const limits = limitsOf(options);
    using limit = this.#context.limit(`updating the counter ${this.#key}`, limits);
    const additions = this.#context.singleton(Additions);
    return await additions.add(this.#key, amount, this.#cache, limit.signal, limits.timeoutMs);
  }

  async get(options: CallOptions = {}): Promise<number> {
    checkSurplus(arguments, 1);
    checkOptions(options, CALL_RULES);
    refuseInBody(this.#context.lifecycle, "counter.get()", "use tx.get()");
    const pair = await this.#context.kv.get(this.#key, options);
    return numberOf(this.#key, pair?.text ?? null);
  }

  async block(size: number, options: CallOptions = {}): Promise<NumberBlock> {
    checkSurplus(arguments, 2);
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
}
