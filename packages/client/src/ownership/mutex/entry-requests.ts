/**
 * The requests of the protocol. Every lock creates and deletes an entry, so those two bypass the
 * `Txn` builder and its checks.
 */
import {
  type Claim,
  type CompareInit,
  CompareResult,
  CompareTarget,
  type RequestOpInit,
  SortOrder,
  SortTarget,
  type TxnResponse,
} from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import type { Comparison } from "../../etcd/kv/compare.ts";
import { mayBeTooManyKeys } from "../../etcd/kv/delete-in-pieces.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { bytesToSend, type KeyRange } from "../../etcd/kv/keys.ts";
import { op, type RangeResult, rangeResult } from "../../etcd/kv/op.ts";
import type { CallLimits } from "../../etcd/transport/transport.ts";
import { onlyClaimsLike, type StoredEntry } from "./entry.ts";
import {
  decidingCount,
  entriesIn,
  FRONT_MAX,
  hasEntryKey,
  type QueueView,
  queuePrefix,
  type View,
  valueStartOf,
} from "./order.ts";
import { incompleteResponse, TxnBatcher } from "./txn-batcher.ts";
import { queueAmongReaders, queueOfEqualClaims } from "./views-without-read.ts";

/** An entry with a larger value is not batched, so that a batch stays small. */
const BATCHED_VALUE_BYTES_MAX = 4_096;
/** The semaphores that a client remembers as full. Count. Beyond it, all are forgotten. */
export const FULL_NAMES_MAX = 100;
/** The values of writers sort before those of readers, so this read finds them in any position. */
const LOWEST_VALUES = { limit: 16, sortTarget: SortTarget.VALUE, sortOrder: SortOrder.ASCEND };

/** Whether a semaphore can have so many holders that counting them is cheaper than reading them. */
const isLarge = (claim: Claim): boolean =>
  claim.kind === "permits" && claim.of >= 32 * claim.permits;

/** The result of a request that creates an entry. */
export interface Created {
  /** 0 if a condition failed. */
  readonly createRevision: number;
  /** The entries before it, if the request has read enough of them. */
  readonly view: View | null;
  /**
   * If a condition failed, the newest keys of its queues: without values for an exclusive claim,
   * and none for a shared one.
   */
  readonly others: readonly KeyValue[];
}

/** Sends the requests of one client's entries. Those of concurrent tasks share a request. */
export class EntryRequests {
  readonly #context: ClientContext;
  readonly #creations: TxnBatcher;
  /**
   * Separate, because a waiter would miss a deletion at the revision of its own read, and a full
   * store accepts only deletions.
   */
  readonly #deletions: TxnBatcher;
  /**
   * The large semaphores that this client has found full, and not half empty since. They are not
   * counted, because a waiter needs the entries, and the server would compare those of all waiters.
   */
  readonly #fullNames = new Set<string>();

  constructor(context: ClientContext) {
    this.#context = context;
    this.#creations = new TxnBatcher(context.transport);
    this.#deletions = new TxnBatcher(context.transport, { hasPriority: true });
  }

  /**
   * Reads the queues and creates the entry, unless it exists or a condition fails.
   * @param timeoutMs default: the client's
   * @throws ConclaveError
   */
  create(
    entry: StoredEntry,
    conditions: readonly Comparison[],
    signal: AbortSignal,
    extendedTimeoutMs?: number,
  ): Promise<TxnResponse> {
    const { namespace } = this.#context;
    const { names, claim, delayKeys } = entry;
    const keys = entry.keys.map((key) => namespace.keyOf(key));
    const value = bytesToSend(entry.value);
    const compare = keys.map((key) => createdAt(key, 0));
    for (const condition of conditions) compare.push(...condition.requests(namespace));
    const success = this.#queueReads(entry, conditions.length === 0);
    // The entry's own key shows whether an earlier request created it. The queues show a `try`
    // whether the lock is taken.
    const failure: RequestOpInit[] = [{ requestRange: { key: keys[0] } }];
    if (conditions.length > 0 && claim.kind !== "shared")
      failure.push(...success.slice(-names.length));
    for (const key of keys) success.push({ requestPut: { key, value, lease: entry.leaseId } });
    for (const { put } of delayKeys) success.push(put.request(namespace));
    const request = { compare, success, failure };
    const isSmall = keys.length + delayKeys.length === 1 && value.length <= BATCHED_VALUE_BYTES_MAX;
    const response =
      isSmall && extendedTimeoutMs === undefined
        ? this.#creations.send(request, queuePrefix(names[0]!), signal)
        : this.#creations.sendAlone(request, signal, extendedTimeoutMs);
    if (success[0]!.requestTxn === undefined) return response;
    // A member limits the values that a request compares, but not those that it reads.
    return response.catch((error: unknown) => {
      if (!mayBeTooManyKeys(error)) throw error;
      const reading = success.flatMap((each) => each.requestTxn?.failure ?? each);
      return this.#creations.sendAlone({ ...request, success: reading }, signal, extendedTimeoutMs);
    });
  }

  /** A `try` that overtook a release of the same turn would find the lock taken. */
  sendDeletions(): void {
    this.#deletions.flush();
  }

  /** A comparison of values always has the plain reads as its `failure`. */
  #queueReads({ names, claim }: StoredEntry, mayCount: boolean): RequestOpInit[] {
    const { namespace, transport } = this.#context;
    const reads: RequestOpInit[] = [];
    for (const name of names) {
      const range = namespace.rangeOf(queuePrefix(name));
      const failure = readsOf(range, claim);
      // On etcd, a comparison costs every member as much as the read costs one.
      if (!transport.server.isConclave) reads.push(...failure);
      else if (claim.kind === "shared") {
        const [above, below] = onlyClaimsLike(claim, name).map((it) => [...it.requests(namespace)]);
        const lowest = { ...range, ...LOWEST_VALUES };
        const success = [{ requestTxn: { compare: above, failure: [{ requestRange: lowest }] } }];
        reads.push({ requestTxn: { compare: below, success, failure } });
      } else if (mayCount && isLarge(claim) && !this.#fullNames.has(name)) {
        const compare = onlyClaimsLike(claim, name).flatMap((it) => it.requests(namespace));
        const success = [{ requestRange: { ...range, countOnly: true } }];
        reads.push({ requestTxn: { compare, success, failure } });
      } else reads.push(...failure);
    }
    return reads;
  }

  /** Interprets the response to {@link create}. @throws ConclaveError PROTOCOL */
  resultOf({ names, claim }: StoredEntry, response: TxnResponse): Created {
    const revision = response.header?.revision ?? 0;
    const rangeAt = (at: number, { responses }: TxnResponse = response): RangeResult => {
      const read = responses[at];
      if (read?.responseTxn != null) return rangeAt(0, read.responseTxn);
      if (read?.responseRange == null) throw incompleteResponse();
      return rangeResult(this.#context.namespace, read.responseRange, revision);
    };
    if (!response.succeeded) {
      const others = response.responses.slice(1).flatMap((_, at) => rangeAt(at + 1).items);
      return { createRevision: rangeAt(0).items[0]?.createRevision ?? 0, view: null, others };
    }
    const queues = names.map((name, at) => {
      const nested = response.responses[at]?.responseTxn ?? undefined;
      if (nested?.responses[0]?.responseTxn?.succeeded) return queueAmongReaders();
      const range = rangeAt(at);
      if (claim.kind !== "permits") return createdIn(range, claim);
      // A claim for permits has one name, and counts its queue or reads it twice.
      if (isLarge(claim)) this.#noteUse(name, ((range.count + 1) * claim.permits) / claim.of);
      if (nested?.succeeded) return queueOfEqualClaims(claim, range.count);
      return bothEnds(range, rangeAt(1, nested));
    });
    const view = queues.every((queue) => queue !== null) ? { revision, queues } : null;
    return { createRevision: revision, view, others: [] };
  }

  /** @param use the requested fraction of a semaphore's permits */
  #noteUse(name: string, use: number): void {
    if (use <= 1 / 2) this.#fullNames.delete(name);
    if (use > 1 && this.#fullNames.add(name).size > FULL_NAMES_MAX) this.#fullNames.clear();
  }

  /**
   * Reads the entry's keys and the entries before it, at one revision.
   * @param newest for each queue, the last create revision to read
   * @param limit how many keys of each queue to read, the newest first; 0 for all
   */
  async read(
    { names, keys }: StoredEntry,
    newest: readonly number[],
    limit: number,
    limits: CallLimits,
  ): Promise<{ readonly own: readonly (KeyValue | undefined)[]; readonly view: View }> {
    const sort = { by: "create", order: "descend" } as const;
    const { revision, results } = await this.#context.readAll(
      limits,
      ...keys.map((key) => op.getAll({ key })),
      ...names.map((name, at) =>
        op.getAll({ prefix: queuePrefix(name) }, { maxCreateRevision: newest[at]!, sort, limit }),
      ),
    );
    const own = results.slice(0, keys.length).map(({ items }) => items[0]);
    return { own, view: { revision, queues: results.slice(keys.length).map(queueOf) } };
  }

  /**
   * Deletes the entry's keys. The conditions are those of `entryGuards`.
   * @param mark a further condition, which is always true
   * @returns a response that has succeeded if the entry was still there
   * @throws ConclaveError
   */
  delete(entry: StoredEntry, signal: AbortSignal, mark?: Comparison): Promise<TxnResponse> {
    const { namespace, transport } = this.#context;
    const keys = entry.keys.map((key) => namespace.keyOf(key));
    const compare = keys.map((key) => createdAt(key, entry.createRevision));
    if (keys.length === 1) compare.push(leasedBy(keys[0]!, entry.leaseId));
    if (mark !== undefined) compare.push(...mark.requests(namespace));
    for (const { key } of entry.delayKeys) keys.push(namespace.keyOf(key));
    const success = keys.map((key): RequestOpInit => ({ requestDeleteRange: { key } }));
    // If one of several keys is gone, the others must still be deleted.
    if (keys.length > 1) {
      const failure = keys.map((key, at) => ({
        requestTxn: { compare: [createdAt(key, entry.createRevision)], success: [success[at]!] },
      }));
      return this.#deletions.sendAlone({ compare, success, failure }, signal);
    }
    // A release that waits for guarded transactions would delay the others in its batch.
    return transport.admission.guardedTxns.untilEnded(keys[0]!) === null
      ? this.#deletions.send({ compare, success }, null, signal)
      : this.#deletions.sendAlone({ compare, success }, signal);
  }
}

/**
 * The reads that show whether a claim has to wait. For permits, the oldest entries show whether it
 * agrees with the others.
 */
function readsOf({ key, rangeEnd }: KeyRange, claim: Claim): readonly RequestOpInit[] {
  if (claim.kind === "shared") return [{ requestRange: { key, rangeEnd } }];
  const keysOnly = claim.kind === "exclusive";
  const read = (limit: number, sortOrder: SortOrder): RequestOpInit => ({
    requestRange: { key, rangeEnd, limit, sortTarget: SortTarget.CREATE, sortOrder, keysOnly },
  });
  const newest = read(decidingCount(claim), SortOrder.DESCEND);
  return keysOnly ? [newest] : [read(FRONT_MAX, SortOrder.ASCEND), newest];
}

export function queueOf({ items, more, count }: RangeResult): QueueView {
  return { ahead: entriesIn(items), isWhole: !more, keyCount: count };
}

/** The queue as a creation read it; null if it has to be read again with its values. */
function createdIn(range: RangeResult, claim: Claim): QueueView | null {
  // An exclusive claim reads only keys, and etcd 3.7 omits the lease together with the value. A key
  // of another form may thus be an entry or not.
  if (claim.kind === "exclusive" && !range.items.every(hasEntryKey)) return null;
  return claim.kind === "shared" && range.more ? withoutReaders(range, claim) : queueOf(range);
}

/**
 * The queue of a shared claim, from its lowest values; null if an obstacle may be missing. The
 * server has checked that no value sorts after those of readers. So if the last one is a reader's,
 * all that were omitted are too.
 */
function withoutReaders(lowest: RangeResult, claim: Claim): QueueView | null {
  if (!lowest.items.at(-1)!.text.startsWith(valueStartOf(claim))) return null;
  const queue = { ...queueOf(lowest), isWhole: true };
  // An omitted reader may be older than a claim for permits, which is then the one to be refused.
  return queue.ahead.some((entry) => entry.claim.kind === "permits") ? null : queue;
}

/**
 * Merges the oldest and the newest entries of a queue; null if the oldest non-exclusive one may be
 * missing.
 */
function bothEnds(oldest: RangeResult, newest: RangeResult): QueueView | null {
  if (!newest.more) return queueOf(newest);
  if (entriesIn(oldest.items).every(({ claim }) => claim.kind === "exclusive")) return null;
  const isNew = new Set(newest.items.map(({ keyText }) => keyText));
  const others = oldest.items.filter(({ keyText }) => !isNew.has(keyText));
  return { ahead: entriesIn([...others, ...newest.items]), isWhole: false, keyCount: newest.count };
}

function createdAt(key: Uint8Array, createRevision: number): CompareInit {
  return { key, result: CompareResult.EQUAL, target: CompareTarget.CREATE, createRevision };
}

function leasedBy(key: Uint8Array, lease: bigint): CompareInit {
  return { key, result: CompareResult.EQUAL, target: CompareTarget.LEASE, lease };
}
