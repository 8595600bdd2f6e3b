import { byteStringOf } from "@conclave/base";
import {
  type DeleteRangeRequest,
  OUTCOME_VERSION,
  type PutRequest,
  type RequestOp,
  type TxnRequest,
  WRITE_PURPOSE_VERSIONS,
} from "@conclave/wire";
import { memoryBytesOf } from "./key-index.ts";
import { keyRangeOf } from "./key-range.ts";
import { NO_SLOT } from "./revision.ts";
import type { MvccStore } from "./store.ts";

/** What a write would do to the index if it ran now. For a transaction, the larger branch is counted. */
export interface IndexEffect {
  readonly hasPut: boolean;
  /** The memory of the keys without a lease that it creates. */
  readonly addedBytes: number;
  /**
   * Whether it may use the reserve of a full index: it puts a key on a lease or deletes one,
   * creates no more keys without a lease than it deletes, and moves no such key onto a lease, where
   * it would take more; or it states that it records the progress or the outcome of work. A lease
   * among its comparisons is not enough, because a producer that holds a lock would fill the
   * reserve for good.
   */
  readonly isCoordination: boolean;
}

interface Counts {
  readonly addedBytes: number;
  /** The keys without a lease that it creates, less the keys that it deletes. */
  readonly addedKeys: number;
  readonly hasPut: boolean;
  readonly leasesOrDeletes: boolean;
  readonly movesOntoLease: boolean;
}

const NOTHING: Counts = {
  addedBytes: 0,
  addedKeys: 0,
  hasPut: false,
  leasesOrDeletes: false,
  movesOntoLease: false,
};

/** It depends on which keys exist, so a refusal must not reach a user who may not write them. */
export function indexEffectOf(store: MvccStore, request: PutRequest | TxnRequest): IndexEffect {
  const isTxn = "compare" in request;
  const counts = isTxn ? ofTxn(store, request) : ofPut(store, request);
  const { addedBytes, addedKeys, hasPut, leasesOrDeletes, movesOntoLease } = counts;
  const isMarked = isTxn && request.compare.some(({ version }) => isFinishing(version));
  const addsNoData = leasesOrDeletes && addedKeys <= 0 && !movesOntoLease;
  return { hasPut, addedBytes, isCoordination: isMarked || addsNoData };
}

const isFinishing = (version: number | null | undefined): boolean =>
  version === WRITE_PURPOSE_VERSIONS.finishing || version === OUTCOME_VERSION;

function ofPut(store: MvccStore, put: PutRequest): Counts {
  const { key, lease, ignoreLease, ignoreValue } = put;
  const name = byteStringOf(key);
  const exists = store.index.liveAt(name, store.revision) !== NO_SLOT;
  const wasLeased = store.leases.leaseOf(name) !== 0n;
  const isLeased = lease !== 0n || (ignoreLease && wasLeased);
  // These two fail for an absent key. The lock service has such a put in its other branch.
  const mayAdd = !isLeased && !ignoreLease && !ignoreValue;
  const isAdded = mayAdd && !exists;
  return {
    addedBytes: isAdded ? memoryBytesOf(1, 1, key.length) : 0,
    addedKeys: Number(isAdded),
    hasPut: true,
    leasesOrDeletes: isLeased,
    movesOntoLease: isLeased && exists && !wasLeased,
  };
}

function ofDelete({ index, revision }: MvccStore, request: DeleteRangeRequest): Counts {
  const { key, end } = keyRangeOf(request.key, request.rangeEnd);
  const isEmpty = end !== null && end <= key;
  const isSingle = request.rangeEnd.length === 0;
  const inRange = isSingle || isEmpty ? 0 : index.countLive(key, end);
  const deleted = isSingle ? Number(index.liveAt(key, revision) !== NO_SLOT) : inRange;
  return { ...NOTHING, addedKeys: -deleted, leasesOrDeletes: deleted > 0 };
}

function ofTxn(store: MvccStore, { success, failure }: TxnRequest): Counts {
  const [a, b] = [ofBranch(store, success), ofBranch(store, failure)];
  return {
    addedBytes: Math.max(a.addedBytes, b.addedBytes),
    addedKeys: Math.max(a.addedKeys, b.addedKeys),
    hasPut: a.hasPut || b.hasPut,
    leasesOrDeletes: a.leasesOrDeletes || b.leasesOrDeletes,
    movesOntoLease: a.movesOntoLease || b.movesOntoLease,
  };
}

function ofBranch(store: MvccStore, branch: readonly RequestOp[]): Counts {
  const ofOperation = ({ requestPut, requestDeleteRange, requestTxn }: RequestOp): Counts => {
    if (requestPut !== null) return ofPut(store, requestPut);
    if (requestDeleteRange !== null) return ofDelete(store, requestDeleteRange);
    return requestTxn === null ? NOTHING : ofTxn(store, requestTxn);
  };
  return branch.map(ofOperation).reduce(sum, NOTHING);
}

const sum = (a: Counts, b: Counts): Counts => ({
  addedBytes: a.addedBytes + b.addedBytes,
  addedKeys: a.addedKeys + b.addedKeys,
  hasPut: a.hasPut || b.hasPut,
  leasesOrDeletes: a.leasesOrDeletes || b.leasesOrDeletes,
  movesOntoLease: a.movesOntoLease || b.movesOntoLease,
});
