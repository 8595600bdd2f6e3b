import { type ByteString, byteStringOf } from "@conclave/base";
import {
  type PutRequest,
  type RequestOp,
  type TxnRequest,
  WRITE_PURPOSE_VERSIONS,
  type WritePurpose,
} from "@conclave/wire";
import type { Rights } from "./auth/rights.ts";
import { keyRangeOf, rangeContains } from "./mvcc/key-range.ts";
import { NO_SLOT } from "./mvcc/revision.ts";
import type { MvccStore } from "./mvcc/store.ts";
import { REVISION_KEY_BYTES } from "./store/records.ts";

/** The effect that a write would have on the stored bytes if it ran now. For a transaction, the larger branch is counted. */
export interface Footprint {
  /** Bytes of the records that its puts add to the store, or 0 if it has no puts. */
  readonly putBytes: number;
  /** `putBytes`, less the current values that it replaces or deletes by key. */
  readonly growthBytes: number;
  /** The keys that it is credited for, because it deletes them or shortens their values. */
  readonly creditedKeys: readonly ByteString[];
  readonly hasDelete: boolean;
  /** It puts a key on a lease, or compares a key that is on one, as locks and queue workers do. */
  readonly usesLease: boolean;
  /** The purpose that a transaction states, if any. */
  readonly purpose: WritePurpose | null;
}

/** A record's key, and the usual size of its revisions, version, lease and field tags. Bytes. */
const RECORD_OVERHEAD_BYTES = REVISION_KEY_BYTES + 32;

/**
 * The footprint of a put or a transaction. It looks only at keys that `rights` cover, so a refusal reveals nothing about other keys.
 * @param creditedElsewhere keys that writes in flight are credited for: a value can be freed only once
 */
export function footprintOf(
  mvcc: MvccStore,
  rights: Rights,
  request: PutRequest | TxnRequest,
  creditedElsewhere?: ReadonlySet<ByteString>,
): Footprint {
  let hasDelete = false;
  let usesLease = false;
  const ownKey = (key: Uint8Array): ByteString | null =>
    rights.writable.covers(key, NO_END) ? byteStringOf(key) : null;
  const isLeased = (key: ByteString | null): boolean =>
    key !== null && mvcc.leases.leaseOf(key) !== 0n;
  const slotOf = (key: ByteString | null): number =>
    key === null ? NO_SLOT : mvcc.index.liveAt(key, mvcc.readRevision);
  const credited = new Set<ByteString>();
  /** The same keys in order, so that a branch can find its own. */
  const creditedKeys: ByteString[] = [];
  const maybeCredit = (key: ByteString): boolean => {
    if (credited.has(key) || creditedElsewhere?.has(key)) return false;
    credited.add(key);
    creditedKeys.push(key);
    return true;
  };
  const ofPut = (put: PutRequest): Sizes => {
    const key = ownKey(put.key);
    const slot = slotOf(key);
    usesLease ||= put.lease !== 0n || (put.ignoreLease && isLeased(key));
    const keyBytes = RECORD_OVERHEAD_BYTES + put.key.length;
    const oldBytes =
      slot === NO_SLOT ? 0 : mvcc.pairBytesAt(slot) - mvcc.keyOnlyAt(key!, slot).length;
    const newBytes = put.ignoreValue ? oldBytes : fieldBytes(put.value.length);
    const putBytes = keyBytes + newBytes;
    const growthBytes = slot === NO_SLOT ? putBytes : newBytes - oldBytes;
    return { putBytes, growthBytes: growthBytes >= 0 || maybeCredit(key!) ? growthBytes : 0 };
  };
  const ofOperation = ({ requestPut, requestDeleteRange, requestTxn }: RequestOp): Sizes => {
    if (requestPut !== null) return ofPut(requestPut);
    if (requestTxn !== null) return ofTxn(requestTxn);
    if (requestDeleteRange === null) return NOTHING;
    hasDelete = true;
    const range = keyRangeOf(requestDeleteRange.key, requestDeleteRange.rangeEnd);
    const slot = slotOf(ownKey(requestDeleteRange.key));
    if (slot === NO_SLOT || !rangeContains(range, range.key) || !maybeCredit(range.key))
      return NOTHING;
    return { putBytes: 0, growthBytes: -mvcc.index.revisions.bytes(slot) };
  };
  const ofBranch = (branch: readonly RequestOp[]): Sizes =>
    branch.map(ofOperation).reduce(sum, NOTHING);
  const ofTxn = ({ compare, success, failure }: TxnRequest): Sizes => {
    usesLease ||= compare.some(({ key }) => isLeased(ownKey(key)));
    const first = creditedKeys.length;
    const a = ofBranch(success);
    // Only one branch runs, so both may be credited for the same key.
    const ofSuccess = creditedKeys.splice(first);
    for (const key of ofSuccess) credited.delete(key);
    const b = ofBranch(failure);
    for (const key of ofSuccess) maybeCredit(key);
    return {
      putBytes: Math.max(a.putBytes, b.putBytes),
      growthBytes: Math.max(a.growthBytes, b.growthBytes),
    };
  };
  const sizes = "compare" in request ? ofTxn(request) : ofPut(request);
  return { ...sizes, creditedKeys, hasDelete, usesLease, purpose: purposeOf(request) };
}

function purposeOf(request: PutRequest | TxnRequest): WritePurpose | null {
  for (const { version } of "compare" in request ? request.compare : []) {
    if (version === WRITE_PURPOSE_VERSIONS.optional) return "optional";
    if (version === WRITE_PURPOSE_VERSIONS.finishing) return "finishing";
  }
  return null;
}

type Sizes = Pick<Footprint, "putBytes" | "growthBytes">;

const NO_END = new Uint8Array(0);
const NOTHING: Sizes = { putBytes: 0, growthBytes: 0 };

const sum = (a: Sizes, b: Sizes): Sizes => ({
  putBytes: a.putBytes + b.putBytes,
  growthBytes: a.growthBytes + b.growthBytes,
});

/** The size of a protobuf field of bytes: tag, length and content. An empty one is left out. */
const fieldBytes = (length: number): number =>
  length === 0 ? 0 : 1 + Math.ceil((32 - Math.clz32(length)) / 7) + length;
