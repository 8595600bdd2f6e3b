import {
  CompareTarget,
  type CompareView,
  type DeleteRangeRequestView,
  type PutRequestView,
  type RequestOpView,
  type TxnRequestView,
} from "@conclave/wire";
import type { Lessor } from "../lessor.ts";
import { visitRange } from "./key-range.ts";
import { keyOf, rangeOf } from "./request-keys.ts";
import { NO_SLOT } from "./revision.ts";
import type { MvccStore } from "./store.ts";

/** Keys whose revisions or leases are compared in the time of one deletion. */
const COMPARES_PER_KEY = 8;
/** Bytes of stored values that are compared or copied in the time of one deletion. */
const BYTES_PER_KEY = 512;
/**
 * Bytes of deleted keys that count as one deletion. They are in memory about four times, and each
 * member may accept its largest delete at the same moment.
 */
export const KEY_BYTES_PER_KEY = 128;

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
   * The stored bytes that a transaction's puts with `ignore_value` copy, in its larger branch.
   * Requires: the state is loaded.
   */
  copiedBytesOf(request: TxnRequestView): number {
    return sumOfPuts(request, (put) => this.#copiedByPut(put));
  }

  #copiedByPut(request: PutRequestView): number {
    if (!request.ignoreValue) return 0;
    const slot = this.#store.index.liveAt(keyOf(request), this.#store.revision);
    return slot === NO_SLOT ? 0 : this.#store.pairBytesAt(slot);
  }

  /**
   * Long keys count by their bytes, however few they are, because small deletes add up. Beyond
   * `limit`, the result is only a lower bound.
   */
  ofDelete(request: DeleteRangeRequestView, limit: number): number {
    const keys = this.#keysIn(request);
    if (keys === 0 || keys > limit) return keys;
    let keyBytes = 0;
    visitRange(this.#store, rangeOf(request), this.#store.revision, (key) => {
      keyBytes += key.length;
      return keyBytes <= limit * KEY_BYTES_PER_KEY;
    });
    return Math.max(keys, keyBytes / KEY_BYTES_PER_KEY);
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

  /**
   * A put with which a transaction would bring a lease above `keysMax` keys, or null.
   * @param putsMax at least the number of its puts
   */
  putThatOverfillsLease(
    request: TxnRequestView,
    putsMax: number,
    keysMax: number,
  ): PutRequestView | null {
    const lessor = this.#lessor;
    if (lessor.attachedCount + putsMax <= keysMax) return null;
    const attaches = (put: PutRequestView): boolean =>
      put.lease !== 0n && lessor.leaseOf(keyOf(put)) !== put.lease;
    const lastPuts = new Map<bigint, PutRequestView>();
    const count = sumOfPuts(request, (put) => {
      if (!attaches(put)) return 0;
      lastPuts.set(put.lease, put);
      return 1;
    });
    for (const [lease, put] of lastPuts) {
      const room = keysMax - lessor.keyCountOf(lease);
      if (count <= room) continue;
      const added = sumOfPuts(request, (it) => Number(it.lease === lease && attaches(it)));
      if (added > room) return put;
    }
    return null;
  }

  #ofBranch(branch: readonly RequestOpView[], limit: number): number {
    let cost = 0;
    for (const { requestPut, requestDeleteRange, requestTxn } of branch) {
      if (requestPut !== null) cost += this.ofPut(requestPut);
      else if (requestDeleteRange !== null) cost += this.ofDelete(requestDeleteRange, limit - cost);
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

/** Adds up the puts of a transaction's larger branch, because a concurrent write may choose it. */
export function sumOfPuts(
  { success, failure }: TxnRequestView,
  ofPut: (put: PutRequestView) => number,
): number {
  return Math.max(sumOfBranch(success, ofPut), sumOfBranch(failure, ofPut));
}

function sumOfBranch(
  branch: readonly RequestOpView[],
  ofPut: (put: PutRequestView) => number,
): number {
  let sum = 0;
  for (const { requestPut, requestTxn } of branch) {
    if (requestPut !== null) sum += ofPut(requestPut);
    else if (requestTxn !== null) sum += sumOfPuts(requestTxn, ofPut);
  }
  return sum;
}
