import type { RequestOpView, ResponseOpInit, TxnRequestView } from "@conclave/wire";
import type { Refusal } from "../store/refusal.ts";
import { compareHolds } from "./compare.ts";
import { rangeOf } from "./request-keys.ts";
import type { ResponseReader } from "./response-reader.ts";
import type { MvccStore } from "./store.ts";
import { checkIgnored, checkLease, deleteRange, type LeaseLookup, putPair } from "./write.ts";

/**
 * Evaluates a transaction: runs all compares against the initial state, validates the chosen branches, and then executes them. `run` cannot
 * fail.
 */
export class TxnEvaluation {
  /** Whether all compares hold. */
  readonly succeeded: boolean;
  readonly #store: MvccStore;
  readonly #branch: readonly RequestOpView[];
  /** The branch's nested transactions, by operation index. */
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
   * Returns why the transaction is refused, or null. This depends only on replicated state (etcd #18667). As in etcd, all puts are checked
   * before any range, and a put with both a missing key and a missing lease reports the key, whereas a standalone put reports the lease.
   */
  check(leases: LeaseLookup): Refusal | null {
    return this.#checkEach(checkPut, leases) ?? this.#checkEach(checkRange, leases);
  }

  /** Requires: {@link check} returned null, and a write is in progress unless it only reads. */
  run(reader: ResponseReader): ResponseOpInit[] {
    return this.#branch.map((operation, at) => {
      if (operation.requestTxn === null) return operate(this.#store, operation, reader);
      const nested = this.#nested[at]!;
      const responses = nested.run(reader);
      return { responseTxn: { header: {}, succeeded: nested.succeeded, responses } };
    });
  }

  /** Like {@link run}, if no local client waits for the responses. */
  runWrites(): void {
    for (let at = 0; at < this.#branch.length; at += 1) {
      const { requestPut, requestDeleteRange, requestTxn } = this.#branch[at]!;
      if (requestPut !== null) putPair(this.#store, requestPut);
      else if (requestDeleteRange !== null) deleteRange(this.#store, requestDeleteRange);
      else if (requestTxn !== null) this.#nested[at]!.runWrites();
    }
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

/** Unlike in a standalone Range, a negative revision counts as compacted, unless it is -1 and the store was never compacted. */
function checkRange(store: MvccStore, { requestRange }: RequestOpView): Refusal | null {
  const revision = requestRange?.revision ?? 0;
  if (revision === 0) return null;
  if (revision > store.revision) return "futureRevision";
  return revision < store.compactRevision ? "compacted" : null;
}

function operate(
  store: MvccStore,
  operation: RequestOpView,
  reader: ResponseReader,
): ResponseOpInit {
  const { requestRange, requestPut, requestDeleteRange } = operation;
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
