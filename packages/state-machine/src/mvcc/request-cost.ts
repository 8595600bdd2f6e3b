import type { ByteString } from "@conclave/base";
import {
  CompareTarget,
  type CompareView,
  type DeleteRangeRequestView,
  type PutRequestView,
  type RequestOpView,
  type TxnRequestView,
} from "@conclave/wire";
import type { Lessor } from "../lessor.ts";
import { compareHolds } from "./compare.ts";
import { type KeyRange, visitRange } from "./key-range.ts";
import { keyOf, rangeOf } from "./request-keys.ts";
import { NO_SLOT } from "./revision.ts";
import type { MvccStore } from "./store.ts";

/** Keys whose revisions or leases are compared in the time of one deletion. */
const COMPARES_PER_KEY = 8;
/** Bytes of stored values that are compared or copied in the time of one deletion. */
const BYTES_PER_KEY = 512;

/**
 * Estimates a request's cost beyond its own size, from the current state, in units of one key deletion. Only work that cannot be split is
 * counted, which excludes building the response. The estimate is local to a member: it may decide whether a request is proposed, but never
 * how a command is applied. While the state is being loaded, every range has infinite cost.
 */
export class RequestCosts {
  readonly #store: MvccStore;
  readonly #lessor: Lessor;
  readonly #isLoaded: () => boolean;

  constructor(store: MvccStore, lessor: Lessor, isLoaded: () => boolean) {
    this.#isLoaded = isLoaded;
    this.#store = store;
    this.#lessor = lessor;
  }

  /** The keys in the store. */
  get keyCount(): number {
    return this.#store.index.countLive("" as ByteString, null);
  }

  /** Counts the more expensive branch. Once the cost exceeds `limit`, the result is only a lower bound. */
  ofTxn(request: TxnRequestView, limit: number): number {
    let cost = 0;
    for (const compare of request.compare) {
      cost += this.#ofCompare(compare, limit - cost);
      if (cost > limit) return cost;
    }
    const success = this.#ofBranch(request.success, limit - cost);
    return cost + Math.max(success, this.#ofBranch(request.failure, limit - cost));
  }

  ofPut(request: PutRequestView): number {
    return this.#copiedByPut(request) / BYTES_PER_KEY;
  }

  /**
   * The stored bytes that a transaction's puts with `ignore_value` would copy if it ran now.
   * Requires: the state is loaded.
   */
  copiedBytesOf(request: TxnRequestView): number {
    return this.#sumOf(request, ({ requestPut: put }) => (put ? this.#copiedByPut(put) : 0));
  }

  /**
   * The keys in the ranges that a transaction would delete if it ran now. May be 0 if they are no
   * more than `keysMax`. Requires: the state is loaded.
   */
  deletedKeysOf(request: TxnRequestView, keysMax: number): number {
    if (this.keyCount <= keysMax) return 0;
    const ofPlain = ({ requestDeleteRange: it }: RequestOpView) => (it ? this.ofDelete(it) : 0);
    if (this.#sumOf(request, ofPlain) <= keysMax) return 0;
    const ranges = this.#deletedRangesOf(request).filter(({ isSingle }) => !isSingle);
    let [keys, from] = [0, "" as ByteString];
    // Ranges may overlap, and a key is deleted only once.
    for (const { key, end } of ranges.sort((a, b) => (a.key < b.key ? -1 : 1))) {
      if (key > from) from = key;
      if (end !== null && end <= from) continue;
      keys += this.#store.index.countLive(from, end);
      if (end === null) break;
      from = end;
    }
    return keys;
  }

  #deletedRangesOf({ compare, success, failure }: TxnRequestView): KeyRange[] {
    const branch = compare.every((it) => compareHolds(this.#store, it)) ? success : failure;
    return branch.flatMap(({ requestDeleteRange, requestTxn }) => {
      if (requestTxn !== null) return this.#deletedRangesOf(requestTxn);
      return requestDeleteRange === null ? [] : [rangeOf(requestDeleteRange)];
    });
  }

  /** Adds up the operations in the branches that would be taken. */
  #sumOf(request: TxnRequestView, ofPlain: (operation: RequestOpView) => number): number {
    const { compare, success, failure } = request;
    const ofOperation = (operation: RequestOpView): number =>
      operation.requestTxn ? this.#sumOf(operation.requestTxn, ofPlain) : ofPlain(operation);
    const ofBranch = (branch: readonly RequestOpView[]): number =>
      branch.reduce((sum, operation) => sum + ofOperation(operation), 0);
    const [ifTrue, ifFalse] = [ofBranch(success), ofBranch(failure)];
    if (ifTrue === ifFalse) return ifTrue;
    return compare.every((it) => compareHolds(this.#store, it)) ? ifTrue : ifFalse;
  }

  #copiedByPut(request: PutRequestView): number {
    if (!request.ignoreValue) return 0;
    const slot = this.#store.index.liveAt(keyOf(request), this.#store.revision);
    return slot === NO_SLOT ? 0 : this.#store.pairBytesAt(slot);
  }

  ofDelete(request: DeleteRangeRequestView): number {
    return this.#keysIn(request);
  }

  /** 0 for a single key. */
  #keysIn(request: DeleteRangeRequestView | CompareView): number {
    if (request.rangeEndStart === request.rangeEndEnd) return 0;
    if (!this.#isLoaded()) return Number.POSITIVE_INFINITY;
    const { key, end } = rangeOf(request);
    return end !== null && end <= key ? 0 : this.#store.index.countLive(key, end);
  }

  ofRevoke(lease: bigint): number {
    return this.#lessor.keyCountOf(lease);
  }

  /** Whether a put would attach another key to a lease that has `keysMax` of them. */
  overfillsLease(request: PutRequestView, keysMax: number): boolean {
    const { lease } = request;
    if (lease === 0n || this.#lessor.keyCountOf(lease) < keysMax) return false;
    return this.#lessor.leaseOf(keyOf(request)) !== lease;
  }

  /** The first put in either branch for which {@link overfillsLease} holds, or null. */
  putThatOverfillsLease(
    { success, failure }: TxnRequestView,
    keysMax: number,
  ): PutRequestView | null {
    if (this.#lessor.attachedCount < keysMax) return null;
    for (const { requestPut, requestTxn } of [...success, ...failure]) {
      if (requestPut !== null && this.overfillsLease(requestPut, keysMax)) return requestPut;
      const nested = requestTxn && this.putThatOverfillsLease(requestTxn, keysMax);
      if (nested !== null) return nested;
    }
    return null;
  }

  #ofBranch(branch: readonly RequestOpView[], limit: number): number {
    let cost = 0;
    for (const { requestPut, requestDeleteRange, requestTxn } of branch) {
      if (requestPut !== null) cost += this.ofPut(requestPut);
      else if (requestDeleteRange !== null) cost += this.ofDelete(requestDeleteRange);
      else if (requestTxn !== null) cost += this.ofTxn(requestTxn, limit - cost);
      if (cost > limit) break;
    }
    return cost;
  }

  #ofCompare(compare: CompareView, limit: number): number {
    const store = this.#store;
    if (compare.target !== CompareTarget.VALUE || !this.#isLoaded())
      return this.#keysIn(compare) / COMPARES_PER_KEY;
    let cost = 0;
    visitRange(store, rangeOf(compare), store.revision, (_key, slot) => {
      cost += 1 + store.pairBytesAt(slot) / BYTES_PER_KEY;
      return cost <= limit;
    });
    return cost;
  }
}
