/** The transactions that create and delete an entry. Every lock sends both, so they bypass the `Txn` builder and its checks. */
import {
  type Claim,
  type CompareInit,
  CompareResult,
  CompareTarget,
  KV,
  type RequestOpInit,
  type ResponseOp,
  SortOrder,
  SortTarget,
  type TxnRequestInit,
  type TxnResponse,
} from "@conclave/wire";
import type { ClientContext } from "../context.ts";
import { type Bytes, bytesToSend, type KeyRange } from "../kv/keys.ts";
import { type RangeResult, rangeResult } from "../kv/op.ts";
import { decidingCount, isWide, queuePrefix } from "./order.ts";
import { incompleteResponse, TxnBatcher } from "./txn-batcher.ts";

/** An entry with a larger value is not batched, so that a batch stays small. */
const BATCHED_VALUE_BYTES_MAX = 4_096;

/** A key on a lease of its own that is created and deleted with an entry. */
export interface Companion {
  readonly key: string;
  readonly leaseId: bigint;
  readonly value: Bytes;
}

export interface NewEntry {
  readonly names: readonly string[];
  readonly claim: Claim;
  readonly value: Bytes;
  /** In each queue, in the order of `names`. */
  readonly keys: readonly string[];
  readonly leaseId: bigint;
  readonly companions: readonly Companion[];
}

export interface CreateResult {
  readonly revision: number;
  /** False if the entry existed, or the key that had to precede it did not. */
  readonly isNew: boolean;
  /** Null if the entry does not exist. */
  readonly createRevision: number | null;
  /**
   * For an exclusive claim, the newest entries before it in each queue, newest first and without values; none unless it is
   * new. For other claims, the reads of {@link claimReads} for each queue.
   */
  readonly queues: readonly RangeResult[];
}

export interface OldEntry {
  readonly keys: readonly string[];
  readonly companionKeys: readonly string[];
  readonly createRevision: number;
  readonly leaseId: bigint;
}

/** Sends the requests of one client's entries. Those of concurrent tasks share a request. */
export class EntryRequests {
  readonly #context: ClientContext;
  readonly #creations: TxnBatcher;
  /** Separate, because a waiter would miss a deletion at the revision of its own read, and a full store accepts only deletions. */
  readonly #deletions: TxnBatcher;

  constructor(context: ClientContext) {
    this.#context = context;
    this.#creations = new TxnBatcher(context.transport);
    this.#deletions = new TxnBatcher(context.transport);
  }

  /** Creates the entry unless it exists. With `behind`, only if that key exists. @throws ConclaveError */
  async create(entry: NewEntry, behind: string | null, signal: AbortSignal): Promise<CreateResult> {
    const { namespace, transport } = this.#context;
    const { names, claim, leaseId, companions } = entry;
    const keys = entry.keys.map((key) => namespace.keyOf(key));
    const value = bytesToSend(entry.value);
    const compare = keys.map((key) => createdAt(key, CompareResult.EQUAL, 0));
    if (behind !== null) compare.push(createdAt(namespace.keyOf(behind), CompareResult.GREATER, 0));
    const puts = keys.map((key) => put(key, value, leaseId));
    for (const each of companions) {
      puts.push(put(namespace.keyOf(each.key), bytesToSend(each.value), each.leaseId));
    }
    const isExclusive = claim.kind === "exclusive";
    const reads: RequestOpInit[] = [];
    for (const name of names) {
      const queue = namespace.rangeOf(queuePrefix(name));
      if (isExclusive) reads.push(read(queue, decidingCount(claim), SortOrder.DESCEND, true));
      else reads.push(...claimReads(queue, claim, puts.length));
    }
    const getOwn: RequestOpInit = { requestRange: { key: keys[0] } };
    // The reads of an exclusive claim come first, so that they are empty if the lock is free.
    const request: TxnRequestInit = isExclusive
      ? { compare, success: reads.concat(puts), failure: [getOwn] }
      : { compare, success: puts.concat(reads), failure: [getOwn, ...reads] };
    const isBatched = puts.length === 1 && value.length <= BATCHED_VALUE_BYTES_MAX;
    const response = await (isBatched
      ? this.#creations.send(request, queuePrefix(names[0]!), signal)
      : transport.call(KV.Txn, request, "once", { signal, isMovable: true }));
    return this.#resultOf(response, isExclusive, reads.length);
  }

  #resultOf(response: TxnResponse, isExclusive: boolean, readCount: number): CreateResult {
    const { succeeded: isNew, responses } = response;
    const revision = response.header?.revision ?? 0;
    const rangeOf = (each: ResponseOp | undefined): RangeResult => {
      if (each?.responseRange == null) throw incompleteResponse();
      return rangeResult(this.#context.namespace, each.responseRange, revision);
    };
    const from = isExclusive ? 0 : responses.length - readCount;
    const queues: RangeResult[] = [];
    for (let at = 0; at < readCount && (isNew || !isExclusive); at += 1) {
      queues.push(rangeOf(responses[from + at]));
    }
    const own = isNew ? revision : rangeOf(responses[0]).items[0]?.createRevision;
    return { revision, isNew, createRevision: own ?? null, queues };
  }

  /**
   * Deletes the entry's keys. The conditions are those of `entryGuards`.
   * @returns a response that has succeeded if the entry was still there
   * @throws ConclaveError
   */
  delete(entry: OldEntry, signal: AbortSignal): Promise<TxnResponse> {
    const { namespace, transport } = this.#context;
    const keys = entry.keys.map((key) => namespace.keyOf(key));
    const compare = keys.map((key) => createdAt(key, CompareResult.EQUAL, entry.createRevision));
    if (keys.length === 1) compare.push(leasedBy(keys[0]!, entry.leaseId));
    for (const key of entry.companionKeys) keys.push(namespace.keyOf(key));
    const success = keys.map((key): RequestOpInit => ({ requestDeleteRange: { key } }));
    if (keys.length === 1) return this.#deletions.send({ compare, success }, null, signal);
    // If one of several keys is gone, the others must still be deleted.
    return transport.call(KV.Txn, { compare, success, failure: success }, "once", {
      signal,
      isMovable: true,
    });
  }
}

/**
 * The reads that show whether a non-exclusive claim has to wait and agrees with the others: the whole queue for a shared claim,
 * the oldest entries for permits, and also the newest for a wide claim.
 * @param ownCount the entry's own keys. All may be in one queue: those of `order` and `order/42` are both below `order/`
 */
function claimReads(queue: KeyRange, claim: Claim, ownCount: number): readonly RequestOpInit[] {
  const count = decidingCount(claim);
  if (count === 0) return [{ requestRange: queue }];
  if (!isWide(claim)) return [read(queue, count + ownCount, SortOrder.ASCEND, false)];
  return [
    read(queue, 1 + ownCount, SortOrder.ASCEND, false),
    read(queue, count + ownCount, SortOrder.DESCEND, false),
  ];
}

function read(
  { key, rangeEnd }: KeyRange,
  limit: number,
  sortOrder: SortOrder,
  keysOnly: boolean,
): RequestOpInit {
  const sortTarget = SortTarget.CREATE;
  return { requestRange: { key, rangeEnd, limit, sortTarget, sortOrder, keysOnly } };
}

function put(key: Uint8Array, value: Uint8Array, lease: bigint): RequestOpInit {
  return { requestPut: { key, value, lease } };
}

function createdAt(key: Uint8Array, result: CompareResult, createRevision: number): CompareInit {
  return { key, result, target: CompareTarget.CREATE, createRevision };
}

function leasedBy(key: Uint8Array, lease: bigint): CompareInit {
  return { key, result: CompareResult.EQUAL, target: CompareTarget.LEASE, lease };
}
