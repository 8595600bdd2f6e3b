import { type ByteString, byteStringOf, keyAfter } from "@conclave/base";
import {
  type DeleteRangeRequestView,
  type PutRequestView,
  type RangeRequest,
  type RequestOpView,
  SortOrder,
  SortTarget,
  type TxnRequestView,
} from "@conclave/wire";
import type { Refusal } from "../store/refusal.ts";
import { keyOf } from "./request-keys.ts";

/**
 * The checks that do not depend on the state, and run before a transaction is proposed: keys are present, there are at most `opsMax`
 * compares or operations per branch (a nested transaction gets the remainder), and no key is written twice.
 * @returns the name of the refusal, or null
 */
export function checkTxnRequest(request: TxnRequestView, opsMax: number): Refusal | null {
  const refusal = checkOperations(request, opsMax);
  if (refusal !== null) return refusal;
  // Runs last, because the operation limit bounds its cost.
  return writesTwice(request.success) || writesTwice(request.failure) ? "duplicateKey" : null;
}

export function checkRangeRequest(request: RangeRequest): Refusal | null {
  return request.key.length === 0 ? "keyNotProvided" : checkSorting(request);
}

function checkSorting({ sortOrder, sortTarget }: RangeRequest): Refusal | null {
  if (sortOrder < SortOrder.NONE || sortOrder > SortOrder.DESCEND) return "invalidSortOption";
  if (sortTarget < SortTarget.KEY || sortTarget > SortTarget.VALUE) return "invalidSortOption";
  return null;
}

export function checkPutRequest(request: PutRequestView): Refusal | null {
  if (request.keyStart === request.keyEnd) return "keyNotProvided";
  if (request.ignoreValue && request.valueEnd > request.valueStart) return "valueProvided";
  if (request.ignoreLease && request.lease !== 0n) return "leaseProvided";
  return null;
}

export function checkDeleteRangeRequest(request: DeleteRangeRequestView): Refusal | null {
  return request.keyStart === request.keyEnd ? "keyNotProvided" : null;
}

/** Whether a transaction only reads, so that it needs no log entry. A nested one counts as writing, as in etcd. */
export function isTxnReadOnly(request: TxnRequestView): boolean {
  return everyOperation(request, (range) => range !== null);
}

/** Whether a transaction may be answered from local state. One without any operation may, as in etcd. */
export function isTxnSerializable(request: TxnRequestView): boolean {
  return everyOperation(request, (range) => range?.serializable === true);
}

function everyOperation(
  request: TxnRequestView,
  test: (range: RangeRequest | null) => boolean,
): boolean {
  const holds = (op: RequestOpView) => test(op.requestRange);
  return request.success.every(holds) && request.failure.every(holds);
}

function checkOperations(request: TxnRequestView, opsMax: number): Refusal | null {
  const { compare, success, failure } = request;
  const count = Math.max(compare.length, success.length, failure.length);
  if (count > opsMax) return "tooManyOps";
  for (const comparison of compare) {
    if (comparison.keyStart === comparison.keyEnd) return "keyNotProvided";
  }
  return checkBranch(success, opsMax - count) ?? checkBranch(failure, opsMax - count);
}

function checkBranch(branch: readonly RequestOpView[], opsMax: number): Refusal | null {
  for (const op of branch) {
    const refusal = checkOperation(op, opsMax);
    if (refusal !== null) return refusal;
  }
  return null;
}

function checkOperation(op: RequestOpView, opsMax: number): Refusal | null {
  const range = op.requestRange;
  if (range !== null)
    return range.keyStart === range.keyEnd ? "keyNotProvided" : checkSorting(range);
  if (op.requestPut !== null) return checkPutRequest(op.requestPut);
  if (op.requestDeleteRange !== null) return checkDeleteRangeRequest(op.requestDeleteRange);
  if (op.requestTxn !== null) return checkOperations(op.requestTxn, opsMax);
  return "keyNotFound";
}

/** Whether two writes in a branch overlap. Most branches only put or only delete. */
function writesTwice(branch: readonly RequestOpView[]): boolean {
  const puts: PutRequestView[] = [];
  const deleteCount = collectPuts(branch, puts);
  // Deletes may overlap each other.
  if (puts.length === 0) return false;
  if (deleteCount === 0 && haveDistinctKeys(puts)) return false;
  return writesOf(branch) === null;
}

/** Adds the puts of a branch, and of all branches nested in it. @returns the number of deletes */
function collectPuts(branch: readonly RequestOpView[], puts: PutRequestView[]): number {
  let deleteCount = 0;
  for (const { requestPut, requestDeleteRange, requestTxn } of branch) {
    if (requestPut !== null) puts.push(requestPut);
    else if (requestDeleteRange !== null) deleteCount += 1;
    else if (requestTxn !== null) {
      deleteCount += collectPuts(requestTxn.success, puts) + collectPuts(requestTxn.failure, puts);
    }
  }
  return deleteCount;
}

function haveDistinctKeys(puts: readonly PutRequestView[]): boolean {
  return puts.length === 1 || new Set(puts.map(keyOf)).size === puts.length;
}

/** What one branch writes, nested transactions included. */
interface Writes {
  readonly puts: Set<ByteString>;
  /** Sorted and disjoint: nested transactions can hold tens of thousands of puts and deletes. */
  readonly deletes: DeletedRange[];
}

interface DeletedRange {
  readonly start: ByteString;
  readonly end: ByteString;
}

/**
 * Collects the writes of a branch in etcd's order, which determines what is refused: first the deletes at this level, then each nested
 * transaction (a later one is checked against the deletes of an earlier one, but not the reverse), then the puts at this level.
 * @returns null if two writes overlap
 */
function writesOf(branch: readonly RequestOpView[]): Writes | null {
  const writes: Writes = { puts: new Set(), deletes: [] };
  for (const { requestDeleteRange } of branch) {
    if (requestDeleteRange !== null) addDeleted(writes, deletedRangeOf(requestDeleteRange));
  }
  for (const { requestTxn } of branch) {
    if (requestTxn !== null && !addNested(writes, requestTxn)) return null;
  }
  for (const { requestPut } of branch) {
    if (requestPut === null) continue;
    const key = keyOf(requestPut);
    if (writes.puts.has(key) || isDeleted(writes, key)) return null;
    writes.puts.add(key);
  }
  return writes;
}

/** The two branches of a nested transaction exclude each other, so they may put the same keys. */
function addNested(writes: Writes, request: TxnRequestView): boolean {
  const success = writesOf(request.success);
  const failure = writesOf(request.failure);
  if (success === null || failure === null) return false;
  for (const key of success.puts) {
    if (writes.puts.has(key) || isDeleted(writes, key)) return false;
    writes.puts.add(key);
  }
  for (const key of failure.puts) {
    if (writes.puts.has(key) && !success.puts.has(key)) return false;
    if (isDeleted(writes, key)) return false;
    writes.puts.add(key);
  }
  for (const range of success.deletes) addDeleted(writes, range);
  for (const range of failure.deletes) addDeleted(writes, range);
  return true;
}

/** An open-ended delete (an end of one zero byte) yields an empty range here. etcd's check has the same gap. */
function deletedRangeOf(request: DeleteRangeRequestView): DeletedRange {
  const start = keyOf(request);
  const end = request.rangeEnd.length > 0 ? byteStringOf(request.rangeEnd) : keyAfter(start);
  return { start, end };
}

function addDeleted({ deletes }: Writes, { start, end }: DeletedRange): void {
  if (end <= start) return;
  const first = firstEndingAfter(deletes, start);
  let next = first;
  while (next < deletes.length && deletes[next]!.start < end) next += 1;
  const merged = { start, end };
  if (next > first) {
    if (deletes[first]!.start < start) merged.start = deletes[first]!.start;
    if (deletes[next - 1]!.end > end) merged.end = deletes[next - 1]!.end;
  }
  deletes.splice(first, next - first, merged);
}

function isDeleted({ deletes }: Writes, key: ByteString): boolean {
  const range = deletes[firstEndingAfter(deletes, key)];
  return range !== undefined && range.start <= key;
}

function firstEndingAfter(ranges: readonly DeletedRange[], key: ByteString): number {
  let low = 0;
  let high = ranges.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (ranges[middle]!.end <= key) low = middle + 1;
    else high = middle;
  }
  return low;
}
