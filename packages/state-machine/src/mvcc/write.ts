import type { ByteString } from "@conclave/base";
import { type DeleteRangeRequestView, EMPTY_BYTES, type PutRequestView } from "@conclave/wire";
import type { Refusal } from "../store/refusal.ts";
import { visitRange } from "./key-range.ts";
import { keyOf, rangeOf } from "./request-keys.ts";
import { NO_SLOT } from "./revision.ts";
import type { MvccStore } from "./store.ts";

export interface LeaseLookup {
  has(id: bigint): boolean;
}

/** Refuses a put with a lease that does not exist. */
export function checkLease(leases: LeaseLookup, { lease }: PutRequestView): Refusal | null {
  return lease !== 0n && !leases.has(lease) ? "leaseNotFound" : null;
}

/** Refuses a put that keeps the value or lease of a key that does not exist. */
export function checkIgnored(store: MvccStore, request: PutRequestView): Refusal | null {
  if (!request.ignoreValue && !request.ignoreLease) return null;
  const exists = store.index.liveAt(keyOf(request), store.readRevision) !== NO_SLOT;
  return exists ? null : "keyNotFound";
}

/** Puts within a write. Requires: {@link checkLease} and {@link checkIgnored} refused nothing before the write began. */
export function putPair(store: MvccStore, request: PutRequestView): void {
  const key = keyOf(request);
  const needsSlot = request.ignoreValue || request.ignoreLease;
  const slot = needsSlot ? store.index.liveAt(key, store.readRevision) : NO_SLOT;
  let lease = request.lease;
  if (request.ignoreLease) lease = slot === NO_SLOT ? 0n : store.leases.leaseOf(key);
  if (!request.ignoreValue) {
    store.put(key, request.source, request.valueStart, request.valueEnd, lease);
  } else if (slot !== NO_SLOT) store.putAgain(key, slot, lease);
  // If an earlier operation of the same transaction deleted the key, the kept value is empty.
  else store.put(key, EMPTY_BYTES, 0, 0, lease);
}

/** Deletes within a write, in key order. @returns the number of keys deleted */
export function deleteRange(store: MvccStore, request: DeleteRangeRequestView): number {
  const range = rangeOf(request);
  if (range.isSingle) return store.delete(range.key) ? 1 : 0;
  const keys: ByteString[] = [];
  visitRange(store, range, store.readRevision, (key) => {
    keys.push(key);
    return true;
  });
  store.deleteAll(keys);
  return keys.length;
}
