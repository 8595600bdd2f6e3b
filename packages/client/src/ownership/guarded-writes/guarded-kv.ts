import type { ClientContext } from "../../etcd/context.ts";
import type { Bytes, Target } from "../../etcd/kv/keys.ts";
import {
  type DeleteOptions,
  type DeleteResult,
  KV_RULES,
  type Op,
  op,
  type PutOptions,
  type PutResult,
  targetOf,
} from "../../etcd/kv/op.ts";
import type { Results } from "../../etcd/kv/txn.ts";
import type { TypedKey, WrittenTo } from "../../etcd/kv/typed-key.ts";
import { refuseInBody } from "../../lifecycle/transaction-body.ts";
import { checkOptions } from "../../support/arguments/arguments.ts";
import { type CallOptions, limitsOf } from "../../support/arguments/limits.ts";
import { checkSurplus, rejectSurplus } from "../../support/arguments/surplus.ts";
import type { CallTracker } from "../../support/async/call-tracker.ts";
import { warnOfKeysBelow } from "./key-below-name.ts";
import { type Guarded, OrderedWrites } from "./ordered-writes.ts";

/**
 * Writes that commit only while the server still has the hold. Each is one transaction guarded by the fence, so a holder
 * that was paused for too long cannot write after its successor.
 *
 * Writes take effect at most once and in order: one that has failed or was cancelled is never applied after a later one. Puts and
 * deletes continue on another member if theirs is slow or fails. Concurrent writes may be applied in any order.
 *
 * Do not write keys below the name of the hold, such as `order/42/state` under the lock `order/42`: other etcd clients treat
 * such a key as a waiter and wait for it for ever. A process warning reports the first such write.
 *
 * @throws LockLostError with outcome `"not-applied"` once the hold is lost
 *
 * @example
 * ```ts
 * import { op } from "conclave/client";
 *
 * await client.locks.request("order/42", async (lock) => {
 *   await lock.kv.put("orders/42/state", "paid");
 *   await lock.kv.commit([op.put("orders/42/state", "sent"), op.delete("orders/42/cart")]);
 *   await lock.kv.deleteAll({ prefix: "orders/42/item-" });
 *   const { deleted } = await lock.kv.delete("orders/42/note");
 *   console.log(deleted); // 0: there was none
 * });
 * ```
 */
export class GuardedKv {
  /** @internal */
  readonly writes: OrderedWrites;
  readonly #hold: Guarded;
  readonly #calls: CallTracker;

  /** @internal All objects that write under one key must share their `writes`. */
  constructor(context: ClientContext, hold: Guarded, writes?: OrderedWrites) {
    this.writes = writes ?? new OrderedWrites(context, hold);
    this.#hold = hold;
    this.#calls = context.lifecycle;
  }

  /** Writes one pair if the hold is still valid. @throws LockLostError if not; ConclaveError */
  async put<Key extends Bytes | TypedKey<unknown> = Bytes>(
    key: Key,
    value: WrittenTo<Key>,
    options: PutOptions & CallOptions = {},
  ): Promise<PutResult> {
    checkSurplus(arguments, 3);
    checkOptions(options, KV_RULES.put);
    const { timeout, signal, leaseId, previous, keepLease } = options;
    const put = op.put(key, value, { leaseId, previous, keepLease });
    const [written] = await this.commit([put], { timeout, signal });
    return written;
  }

  /** Deletes one key if the hold is still valid. @throws LockLostError if not; ConclaveError */
  delete(
    key: Bytes | TypedKey<unknown>,
    options: DeleteOptions & CallOptions = {},
  ): Promise<DeleteResult> {
    return rejectSurplus(arguments, 2) ?? this.deleteAll(targetOf(key), options);
  }

  /** Deletes every key of a range if the hold is still valid. @throws LockLostError if not; ConclaveError */
  async deleteAll(
    target: Target,
    options: DeleteOptions & CallOptions = {},
  ): Promise<DeleteResult> {
    checkSurplus(arguments, 2);
    checkOptions(options, KV_RULES.delete);
    const { timeout, signal, previous } = options;
    const [deleted] = await this.commit([op.deleteAll(target, { previous })], { timeout, signal });
    return deleted;
  }

  /**
   * Applies several operations atomically, and returns their results in order.
   * @throws LockLostError if the hold is lost; ConclaveError, with outcome `"unknown"` if they may have been applied
   */
  async commit<const Ops extends readonly Op<unknown>[]>(
    ops: Ops,
    options: CallOptions = {},
  ): Promise<Results<Ops>> {
    checkSurplus(arguments, 2);
    refuseInBody(this.#calls, "a guarded write", "use tx.require(lock) and tx.put()");
    this.#hold.assert();
    warnOfKeysBelow(this.#hold.names, ops);
    const writing = this.writes.commit(ops, limitsOf(options));
    return (await this.#calls.trackCall(writing)) as Results<Ops>;
  }
}
