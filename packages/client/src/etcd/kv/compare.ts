import {
  type CompareInit,
  CompareResult,
  CompareTarget,
  OUTCOME_VERSION,
  WRITE_PURPOSE_VERSIONS,
  type WritePurpose,
} from "@conclave/wire";
import { must, mustCount } from "../../support/arguments/arguments.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { type Bytes, bytesToSend, type Namespace, type Target } from "./keys.ts";

/** A condition of a transaction. Created by {@link compare}. */
export interface Comparison {
  /** @internal */
  requests(namespace: Namespace): readonly CompareInit[];
}

/** Operators that compare a field of a key with an operand. */
export interface Relations<Operand> {
  /** Equal to. */
  eq(operand: Operand): Comparison;
  /** Not equal to. */
  ne(operand: Operand): Comparison;
  /** Less than. */
  lt(operand: Operand): Comparison;
  /** Greater than. */
  gt(operand: Operand): Comparison;
}

/**
 * Builds conditions on a key or a range. A condition on a range is true if it is true for every key in the range; an empty range is treated as
 * one missing key. A missing key has a version, revisions and lease ID of 0, and any condition on its value is false.
 *
 * @example
 * ```ts
 * import { compare, op } from "conclave/client";
 *
 * const { leaseId } = await client.leases.grant("1m");
 * await client.kv.put("host/a", "up", { leaseId });
 * const host = compare("host/a");
 * const drained = await client
 *   .txn()
 *   .if(host.exists(), host.leaseId.eq(leaseId), host.value.ne("draining"), host.version.lt(100))
 *   .then(op.put("host/a", "draining", { keepLease: true }))
 *   .commit();
 * console.log(drained.succeeded); // true
 *
 * // No key under jobs/ has been created since this read.
 * const { revision } = await client.kv.getAll("jobs/");
 * const unchanged = compare("jobs/").createRevision.lt(revision + 1);
 * const { succeeded } = await client.txn().if(unchanged).then(op.put("plan", "made")).commit();
 * console.log(succeeded); // true
 * ```
 */
export interface Comparable<Value = Bytes> {
  /** The number of writes to the key since it was created. */
  readonly version: Relations<number>;
  /** The revision at which the key was created. */
  readonly createRevision: Relations<number>;
  /** The revision at which the key was last modified. */
  readonly modRevision: Relations<number>;
  /** The ID of the lease that the key is attached to. */
  readonly leaseId: Relations<bigint>;
  /** The value, compared as bytes. */
  readonly value: Relations<Value>;
  /** True if the key does not exist. */
  absent(): Comparison;
  /** True if the key exists. */
  exists(): Comparison;
}

/** A class rather than closures, because each lock request creates several instances and uses only one operator. */
class RelationsOf<Operand> implements Relations<Operand> {
  readonly #target: Target;
  readonly #operandInit: (operand: Operand) => CompareInit;

  constructor(target: Target, operandInit: (operand: Operand) => CompareInit) {
    this.#target = target;
    this.#operandInit = operandInit;
  }

  eq(operand: Operand): Comparison {
    return this.#comparison(CompareResult.EQUAL, operand);
  }

  ne(operand: Operand): Comparison {
    return this.#comparison(CompareResult.NOT_EQUAL, operand);
  }

  lt(operand: Operand): Comparison {
    return this.#comparison(CompareResult.LESS, operand);
  }

  gt(operand: Operand): Comparison {
    return this.#comparison(CompareResult.GREATER, operand);
  }

  #comparison(result: CompareResult, operand: Operand): Comparison {
    return {
      requests: (namespace) => {
        const { key, rangeEnd } = namespace.rangeOf(this.#target);
        return [{ key, rangeEnd, result, ...this.#operandInit(operand) }];
      },
    };
  }
}

/** Rejects a missing operand, which would be sent as 0 and match a key that does not exist. */
function integerInit(target: CompareTarget, field: "version" | "createRevision" | "modRevision") {
  return (operand: number): CompareInit => {
    mustCount(Number.isSafeInteger(operand), field, "an integer", operand);
    return { target, [field]: operand };
  };
}

const versionInit = integerInit(CompareTarget.VERSION, "version");
const createInit = integerInit(CompareTarget.CREATE, "createRevision");
const modInit = integerInit(CompareTarget.MOD, "modRevision");
const leaseInit = (lease: bigint): CompareInit => {
  must(typeof lease === "bigint", "leaseId", "a bigint", lease);
  return { target: CompareTarget.LEASE, lease };
};

/**
 * Builds conditions on a key or a range, for use with {@link Txn.if}.
 *
 * @example
 * ```ts
 * import { compare, op } from "conclave/client";
 *
 * const seen = await client.kv.put("stock/42", "7");
 * const sold = await client
 *   .txn()
 *   .if(compare("stock/42").modRevision.eq(seen.revision), compare("holds/").absent())
 *   .then(op.put("stock/42", "6"))
 *   .commit();
 * console.log(sold.succeeded);
 * ```
 */
export function compare(target: Target): Comparable {
  checkSurplus(arguments, 1);
  return comparable<Bytes>(target, (value) => value);
}

/** Combines conditions with a logical AND. @internal */
export function allOf(...conditions: readonly Comparison[]): Comparison {
  return {
    requests: (namespace) => conditions.flatMap((condition) => condition.requests(namespace)),
  };
}

/** {@link compare} for values that are encoded first. @internal */
export function comparable<Value>(
  target: Target,
  encode: (value: Value) => Bytes,
): Comparable<Value> {
  const createRevision = new RelationsOf(target, createInit);
  return {
    version: new RelationsOf(target, versionInit),
    createRevision,
    modRevision: new RelationsOf(target, modInit),
    leaseId: new RelationsOf(target, leaseInit),
    value: new RelationsOf(target, (value: Value) => ({
      target: CompareTarget.VALUE,
      value: bytesToSend(encode(value)),
    })),
    absent: () => createRevision.eq(0),
    exists: () => createRevision.gt(0),
  };
}

/** A comparison that is always true, and tells Conclave how a storage limit applies to the transaction. Requires: `key` may be read. */
export function withPurpose(key: string, purpose: WritePurpose): Comparison {
  return compare({ key }).version.ne(WRITE_PURPOSE_VERSIONS[purpose]);
}

/** Like {@link withPurpose}: the transaction records the outcome of work that has started, so Conclave accepts it in a full store. */
export function asOutcome(key: string): Comparison {
  return compare({ key }).version.ne(OUTCOME_VERSION);
}

/**
 * `absent()` and {@link asOutcome} in one comparison, for transactions of users, who may need all the others that a server allows. Servers
 * take an operand that does not match the target as 0.
 */
export function absentAsOutcome(key: string): Comparison {
  const init = () => ({ target: CompareTarget.CREATE, version: OUTCOME_VERSION });
  return new RelationsOf({ key }, init).eq(0);
}
