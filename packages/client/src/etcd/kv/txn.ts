import { KV, type TxnRequestInit, type TxnResponse } from "@conclave/wire";
import { refuseInBody } from "../../lifecycle/transaction-body.ts";
import { must } from "../../support/arguments/arguments.ts";
import { type CallOptions, limitsOf } from "../../support/arguments/limits.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { type CallTracker, UNTRACKED } from "../../support/async/call-tracker.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import type { Effect } from "../transport/status-errors.ts";
import type { CallLimits, Transport } from "../transport/transport.ts";
import type { Comparison } from "./compare.ts";
import type { Namespace } from "./keys.ts";
import type { Op } from "./op.ts";

/** The results of a list of operations, in the same order. */
export type Results<Ops extends readonly Op<unknown>[]> = {
  -readonly [At in keyof Ops]: Ops[At] extends Op<infer Result> ? Result : never;
};

/** The result of a transaction, including the results of the branch that ran. */
export type TxnResult<Then extends readonly Op<unknown>[], Else extends readonly Op<unknown>[]> =
  | {
      /** Whether all conditions were true, so that the `then` branch ran. */
      readonly succeeded: true;
      /** The revision of the transaction, or the current store revision if it wrote nothing. */
      readonly revision: number;
      readonly results: Results<Then>;
    }
  | {
      readonly succeeded: false;
      readonly revision: number;
      readonly results: Results<Else>;
    };

type Branch = readonly Op<unknown>[];

/** A branch before its method has been called. */
const UNSET: Branch = [];

/**
 * A transaction builder. The transaction atomically runs the `then` operations if all conditions are true, and the `else` operations
 * otherwise. Builders are immutable: each step returns a new one.
 *
 * @example
 * ```ts
 * import { compare, op } from "conclave/client";
 *
 * const done = await client
 *   .txn()
 *   .if(compare("seat/12").absent())
 *   .then(op.put("seat/12", "ada"))
 *   .else(op.get("seat/12"))
 *   .commit();
 * if (!done.succeeded) console.log("taken by", done.results[0]?.text);
 * ```
 */
export class Txn<
  Then extends readonly Op<unknown>[] = [],
  Else extends readonly Op<unknown>[] = [],
> {
  readonly #transport: Transport;
  readonly #calls: CallTracker;
  readonly #namespace: Namespace;
  readonly #conditions: readonly Comparison[];
  readonly #success: Branch;
  readonly #failure: Branch;
  /** Whether `then` or `else` was called on it, which returned another builder. */
  #wasContinued = false;

  /** @internal */
  constructor(
    transport: Transport,
    namespace: Namespace,
    calls: CallTracker = UNTRACKED,
    conditions: readonly Comparison[] = [],
    success: Branch = UNSET,
    failure: Branch = UNSET,
  ) {
    this.#transport = transport;
    this.#calls = calls;
    this.#namespace = namespace;
    this.#conditions = conditions;
    this.#success = success;
    this.#failure = failure;
  }

  /** Adds conditions. They are combined with any earlier conditions, and all must be true. */
  if(...conditions: readonly Comparison[]): Txn<Then, Else> {
    const areMade = conditions.every((each) => typeof each?.requests === "function");
    must(areMade, "conditions", "created with compare()", conditions[0]);
    const all = [...this.#conditions, ...conditions];
    return new Txn(
      this.#transport,
      this.#namespace,
      this.#calls,
      all,
      this.#success,
      this.#failure,
    );
  }

  /**
   * Sets the operations to run if all conditions are true.
   * @throws TypeError if it has them already, or if the builder is awaited instead of `commit()`
   */
  // biome-ignore lint/suspicious/noThenProperty: etcd's If/Then/Else is the field's word, and awaiting by mistake is refused.
  then<const Ops extends readonly Op<unknown>[]>(...ops: Ops): Txn<Ops, Else> {
    const [, reject] = ops as readonly unknown[];
    if (typeof reject === "function") {
      reject(new TypeError("a transaction cannot be awaited directly; call commit()"));
    } else {
      this.#checkBranch("then", this.#success, ops);
    }
    return new Txn(
      this.#transport,
      this.#namespace,
      this.#calls,
      this.#conditions,
      ops,
      this.#failure,
    );
  }

  /** Sets the operations to run if any condition is false. @throws TypeError if it has them */
  else<const Ops extends readonly Op<unknown>[]>(...ops: Ops): Txn<Then, Ops> {
    this.#checkBranch("else", this.#failure, ops);
    return new Txn(
      this.#transport,
      this.#namespace,
      this.#calls,
      this.#conditions,
      this.#success,
      ops,
    );
  }

  /**
   * Executes the transaction. Read-only transactions are retried. A transaction that contains writes is never retried if it may already have
   * been applied.
   * @throws TypeError if it is empty; ConclaveError, with the outcome `"unknown"` if the
   *   transaction
   * may have been applied
   */
  async commit(options: CallOptions = {}): Promise<TxnResult<Then, Else>> {
    checkSurplus(arguments, 1);
    refuseInBody(this.#calls, "txn()", "use the methods of tx");
    this.#checkNotDropped();
    const limits = { ...limitsOf(options), mayBeGuarded: true };
    return await this.commitAs(this.#isRead() ? "read" : "once", limits);
  }

  /** @internal For transactions that are safe to retry because they write a nonce. */
  async commitAs(effect: Effect, limits: CallLimits): Promise<TxnResult<Then, Else>> {
    const request = this.#request(this.#namespace);
    const call = this.#transport.call(KV.Txn, request, effect, limits);
    if (limits.mayBeGuarded) this.#transport.admission.keepAheadOfRelease(request, call);
    const response = await this.#calls.trackCall(call);
    return this.#result(this.#namespace, response, response.header?.revision ?? 0);
  }

  /**
   * Converts this transaction to an operation, to nest it in another. Its conditions are evaluated against the state before the outer
   * transaction, and its result becomes one entry in the outer transaction's results.
   * @example
   * ```ts
   * import { compare, op } from "conclave/client";
   *
   * const seat = client.txn().if(compare("seat/12").absent()).then(op.put("seat/12", "ada"));
   * const { results } = await client.txn().then(op.put("asked", "1"), seat.asOp()).commit();
   * console.log(results[1]?.succeeded ? "seated" : "taken");
   * ```
   */
  asOp(): Op<TxnResult<Then, Else>> {
    return {
      isRead: this.#isRead(),
      request: (namespace) => ({ requestTxn: this.#request(namespace) }),
      result: (namespace, { responseTxn }, revision) =>
        this.#result(namespace, responseTxn, revision),
    };
  }

  #request(namespace: Namespace): TxnRequestInit {
    return {
      compare: this.#conditions.flatMap((condition) => condition.requests(namespace)),
      success: this.#success.map((each) => each.request(namespace)),
      failure: this.#failure.map((each) => each.request(namespace)),
    };
  }

  #result(
    namespace: Namespace,
    response: TxnResponse | null,
    revision: number,
  ): TxnResult<Then, Else> {
    const succeeded = response?.succeeded ?? false;
    const taken = succeeded ? this.#success : this.#failure;
    if (taken.length !== response?.responses.length) {
      throw new ConclaveError("PROTOCOL", "unknown", "the response to a transaction is incomplete");
    }
    const { responses } = response;
    const results = taken.map((each, at) => each.result(namespace, responses[at]!, revision));
    return { succeeded, revision, results } as TxnResult<Then, Else>;
  }

  #checkBranch(name: string, earlier: Branch, ops: Branch): void {
    const areMade = ops.every((each) => typeof each?.request === "function");
    must(areMade, "operations", "created with op", ops[0]);
    if (earlier !== UNSET)
      throw new TypeError(`${name}() was called twice; pass all operations at once: ${name}(a, b)`);
    this.#wasContinued = true;
  }

  /** A builder without a branch can only check conditions. Otherwise its steps were lost. */
  #checkNotDropped(): void {
    if (this.#success !== UNSET || this.#failure !== UNSET) return;
    if (this.#conditions.length > 0 && !this.#wasContinued) return;
    throw new TypeError(
      "the transaction has no operations. Each step returns a new builder, so commit the last " +
        "one: txn().if(…).then(...operations).commit()",
    );
  }

  #isRead(): boolean {
    return this.#success.every((each) => each.isRead) && this.#failure.every((each) => each.isRead);
  }
}
