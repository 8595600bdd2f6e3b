/**
 * The queue behind the lock and election services.
 *
 * All calls with one lease share a key, and the cleanup of a failed call can reach the log after a
 * retry on another member has been granted. Each call therefore writes the key when it joins, a
 * cleanup deletes the key only if that write is still the last, and a call is granted only after
 * its own write has been the last at the head of the queue.
 */
import { type ByteString, byteStringOf, bytesOf, prefixEnd, utf8ByteString } from "@conclave/base";
import {
  type CompareInit,
  CompareResult,
  CompareTarget,
  type EtcdError,
  LIMIT_EXCEEDED,
  type RequestOpInit,
  type ResponseHeader,
  SortOrder,
  SortTarget,
  type TxnResponse,
} from "@conclave/wire";
import { EtcdFailure } from "../errors/etcd-failure.ts";
import { REROUTED } from "./abortable.ts";
import type { LocalClient } from "./member-client.ts";
import type { QueueCleanup } from "./queue-cleanup.ts";

/** A place in the queue of all keys under a prefix, ordered by create revision. */
interface QueueEntry {
  readonly prefix: ByteString;
  readonly key: Uint8Array;
  readonly createRevision: number;
  /** The revision of this call's write. It equals `createRevision` if the call created the key. */
  readonly modRevision: number;
}

/**
 * Creates the entry `<prefix><lease in hex>`, signed as Go prints it, or rewrites the existing
 * one. A lease has one place in the queue, because etcd's lock is re-entrant by lease.
 * @param place without a `value`, an existing entry keeps its own
 */
export async function joinQueue(
  client: LocalClient,
  cleanup: QueueCleanup,
  place: { readonly prefix: ByteString; readonly lease: bigint; readonly value?: Uint8Array },
): Promise<QueueEntry> {
  const { prefix, lease, value } = place;
  const key = bytesOf(prefix.concat(utf8ByteString(lease.toString(16))));
  const read = { requestRange: { key } };
  const entryOf = ({ responses, header }: TxnResponse): QueueEntry => {
    const existing = responses[0]?.responseRange?.kvs[0];
    const modRevision = header?.revision ?? 0;
    return { prefix, key, createRevision: existing?.createRevision ?? modRevision, modRevision };
  };
  const onLate = (response: TxnResponse): void => {
    const entry = entryOf(response);
    // An entry that already existed may be held by another call.
    if (entry.modRevision === entry.createRevision) cleanup.removeUnlessRetried(client, entry);
  };
  // This write may be applied long after its call has failed, so it must not replace a value that
  // the leader has proclaimed since.
  const answer = await client.txn(
    {
      compare: [isCreatedAt(key, 0)],
      success: [{ requestPut: { key, lease, ...(value && { value }) } }],
      failure: [read, touch(key)],
    },
    onLate,
  );
  const entry = entryOf(answer);
  const existing = answer.responses[0]?.responseRange?.kvs[0];
  if (!value || !existing || Buffer.compare(existing.value, value) === 0) return entry;
  const { succeeded, header } = await client.txn({
    compare: [isCreatedAt(key, entry.createRevision)],
    success: [{ requestPut: { key, value, lease } }],
  });
  return succeeded ? { ...entry, modRevision: header?.revision ?? 0 } : entry;
}

function isCreatedAt(key: Uint8Array, createRevision: number): CompareInit {
  return { result: CompareResult.EQUAL, target: CompareTarget.CREATE, key, createRevision };
}

/** Gives a key a new mod revision. */
function touch(key: Uint8Array): RequestOpInit {
  return { requestPut: { key, ignoreValue: true, ignoreLease: true } };
}

/**
 * Waits until every entry under the prefix that is older than `createRevision` is gone, watching only the youngest of
 * them, so that each release wakes one waiter.
 */
async function waitForTurn(
  client: LocalClient,
  prefix: ByteString,
  createRevision: number,
  signal: AbortSignal,
  onWaiting: () => void,
): Promise<void> {
  for (;;) {
    const older = await client.range({
      key: bytesOf(prefix),
      rangeEnd: bytesOf(prefixEnd(prefix)),
      limit: 1,
      maxCreateRevision: createRevision - 1,
      sortOrder: SortOrder.DESCEND,
      sortTarget: SortTarget.CREATE,
      keysOnly: true,
    });
    const predecessor = older.kvs[0];
    if (predecessor === undefined) return;
    onWaiting();
    const startRevision = (older.header?.revision ?? 0) + 1;
    for await (const change of client.watch({ key: predecessor.key, startRevision }, signal)) {
      if (change.kv === null) break;
    }
    signal.throwIfAborted();
  }
}

/** As in etcd, a caller without a lease gets one with this TTL, which is never renewed. */
const ORPHAN_LEASE_TTL_SECONDS = 60;

/** Grants a lease if the caller has none. Keys are named after the lease, so such callers would otherwise share the name "0". */
export function leaseOrNew(client: LocalClient, lease: bigint): Promise<bigint> {
  return lease === 0n ? client.grantLease(ORPHAN_LEASE_TTL_SECONDS) : Promise.resolve(lease);
}

/**
 * Waits until the entry is first, and verifies that it still exists. If the call fails, the entry
 * is removed so that it blocks no other waiter.
 * @returns the header of a revision at which the entry was first. It may be gone by now
 * @throws EtcdFailure with `lostError` if the entry is gone
 */
export async function waitInQueue(
  client: LocalClient,
  cleanup: QueueCleanup,
  entry: QueueEntry,
  lostError: EtcdError,
  signal: AbortSignal,
): Promise<ResponseHeader> {
  // An entry that already existed may be held by another call, unless it is seen waiting.
  let mayBeHeld = entry.modRevision !== entry.createRevision;
  try {
    await waitForTurn(client, entry.prefix, entry.createRevision, signal, () => {
      mayBeHeld = false;
    });
    return await claimOwnKey(client, entry, lostError, signal);
  } catch (error) {
    if (mayBeHeld) throw error;
    const isCancelled = signal.aborted && signal.reason !== REROUTED;
    const isAtLimit =
      error instanceof EtcdFailure && error.message.startsWith(LIMIT_EXCEEDED.watches);
    if (isCancelled || isAtLimit) await cleanup.remove(client, entry);
    else cleanup.removeUnlessRetried(client, entry);
    throw error;
  }
}

/**
 * The caller holds the lock only if its key still exists: its lease may have expired in the queue
 * (etcd issue 11456).
 */
async function claimOwnKey(
  client: LocalClient,
  entry: QueueEntry,
  error: EtcdError,
  signal: AbortSignal,
): Promise<ResponseHeader> {
  const { key } = entry;
  const own = await client.range({ key });
  signal.throwIfAborted();
  if (own.kvs[0]?.createRevision !== entry.createRevision) throw new EtcdFailure(error);
  const hasLaterCall = own.kvs.some(({ modRevision }) => modRevision !== entry.modRevision);
  if (!hasLaterCall) return own.header ?? client.header();
  const compare = [isCreatedAt(key, entry.createRevision)];
  const answer = await client.txn({ compare, success: [touch(key)] });
  if (!answer.succeeded) throw new EtcdFailure(error);
  return answer.header ?? client.header();
}

/** The common prefix of the keys in the queue of a lock or an election. */
export function prefixOf(name: Uint8Array): ByteString {
  return byteStringOf(name).concat(utf8ByteString("/"));
}
