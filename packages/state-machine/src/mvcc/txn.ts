import type { RequestOpView, ResponseOpInit, TxnRequestView } from "@conclave/wire";
import type { Refusal } from "../store/refusal.ts";
import { compareHolds } from "./compare.ts";
import { rangeOf } from "./request-keys.ts";
import type { ResponseReader } from "./response-reader.ts";
import type { MvccStore } from "./store.ts";
import { checkIgnored, checkLease, deleteRange, type LeaseLookup, putPair } from "./write.ts";

/**
 * Evaluates a transaction: all compares on the state before, then checks that nothing of the chosen branches can be
 * refused, then runs them. From `run` on nothing fails.
 */
export class TxnEvaluation {
  /** Whether all compares hold. */
  readonly succeeded: boolean;
  readonly #store: MvccStore;
  readonly #branch: readonly RequestOpView[];
  /** The nested transactions of the branch, at their places in it. */
  readonly #nested: TxnEvaluation[] = [];

  constructor(store: MvccStore, request: TxnRequestView) {
    this.#store = store;
    this.succeeded = request.compare.every((compare) => compareHolds(store, compare));
    this.#branch = this.succeeded ? request.success : request.failure;
    for (let at = 0; at < this.#branch.length; at += 1) {
      const { requestTxn } = this.#branch[at]!;
      if (requestTxn !== null) this.#nested[at] = new TxnEvaluation(store, requestTxn);
    }
  }

  /**
   * Why the transaction cannot run, or null. Decided by replicated state alone, the same on every member (etcd #18667). As etcd
   * does, all puts are checked before any range, and a put that misses its key and its lease is refused for the key, while a
   * put alone is refused for the lease.
   */
  check(leases: LeaseLookup): Refusal | null {
    return this.#checkEach(checkPut, leases) ?? this.#checkEach(checkRange, leases);
  }

  /**
   * Requires: {@link check} refuses nothing; and, unless the branches only read, a write is under way.
   * @param reader null on members where no client waits for the response: nothing is read then
   */
  run(reader: ResponseReader | null): ResponseOpInit[] {
    return this.#branch.map((operation, at) => {
      if (operation.requestTxn === null) return operate(this.#store, operation, reader);
      const nested = this.#nested[at]!;
      const responses = nested.run(reader);
      return { responseTxn: { header: {}, succeeded: nested.succeeded, responses } };
    });
  }

  /** The first refusal of the operations that will run, in order. */
  #checkEach(check: typeof checkPut, leases: LeaseLookup): Refusal | null {
    for (let at = 0; at < this.#branch.length; at += 1) {
      const operation = this.#branch[at]!;
      const refusal =
        operation.requestTxn === null
          ? check(this.#store, operation, leases)
          : this.#nested[at]!.#checkEach(check, leases);
      if (refusal !== null) return refusal;
    }
    return null;
  }
}

function checkPut(
  store: MvccStore,
  { requestPut }: RequestOpView,
  leases: LeaseLookup,
): Refusal | null {
  if (requestPut === null) return null;
  return checkIgnored(store, requestPut) ?? checkLease(leases, requestPut);
}

/** Unlike in a Range by itself, a negative revision is below any compact revision but that of a fresh store. */
function checkRange(store: MvccStore, { requestRange }: RequestOpView): Refusal | null {
  const revision = requestRange?.revision ?? 0;
  if (revision === 0) return null;
  if (revision > store.revision) return "futureRevision";
  return revision < store.compactRevision ? "compacted" : null;
}

function operate(
  store: MvccStore,
  operation: RequestOpView,
  reader: ResponseReader | null,
): ResponseOpInit {
  const { requestRange, requestPut, requestDeleteRange } = operation;
  if (reader === null) {
    if (requestPut !== null) putPair(store, requestPut);
    else if (requestDeleteRange !== null) deleteRange(store, requestDeleteRange);
    return {};
  }
  if (requestPut !== null) {
    const prevKv = reader.beforePut(requestPut);
    putPair(store, requestPut);
    return reader.complete({ responsePut: { header: { revision: store.readRevision }, prevKv } });
  }
  if (requestDeleteRange !== null) {
    const prevKvs = reader.beforeDelete(requestDeleteRange);
    const deleted = deleteRange(store, requestDeleteRange);
    const header = { revision: store.readRevision };
    return reader.complete({ responseDeleteRange: { header, deleted, prevKvs } });
  }
  if (requestRange === null) return {};
  const { kvs, more, count } = reader.range(requestRange, rangeOf(requestRange));
  const header = { revision: store.readRevision };
  return reader.complete({ responseRange: { header, kvs, more, count } });
}
