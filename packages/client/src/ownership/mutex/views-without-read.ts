/**
 * Every view that does not come from a read of the queue, and thus every way in which a lock is
 * granted without one. Each function proves what a read would have shown: that the entry's own key
 * existed at the view's revision, and which earlier entries can still block it.
 *
 * Only a timed or a shared lock can have several names here. A further use of a retained lock needs
 * no view, because it continues the first grant: see `recipes/locks/retain.ts`.
 */
import { assert, type ByteString, byteStringOf } from "@conclave/base";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import type { Permits, QueueView, View } from "./order.ts";

/**
 * The view after some keys of the queue have been deleted; null if the entry's own key is one.
 *
 * Proof: no entry can get ahead of one that exists, so the entries ahead change only by deletion. A
 * single watch delivers whole revisions in order, so it reports a deletion of the own key no later
 * than any that follows it. Separate watches would not (failure mode 4).
 *
 * Requires: `deleted` are the next events after `view` of one watch on the whole queue.
 */
export function viewAfterDeletions(
  view: View,
  ownKey: ByteString,
  deleted: readonly KeyValue[],
): View | null {
  assert(view.queues.length === 1, "one watch follows one queue");
  const revision = deleted.at(-1)!.modRevision;
  const gone = new Set(deleted.map(({ key }) => byteStringOf(key)));
  const isOwnGone = gone.has(ownKey);
  if (isOwnGone) return null;
  const { ahead, isWhole } = view.queues[0]!;
  return { revision, queues: [{ ahead: ahead.filter(({ key }) => !gone.has(key)), isWhole }] };
}

/**
 * The view after the task directly ahead, of the same client, has handed the lock over.
 *
 * Proof: that task's exclusive claim was granted, so every entry before it was gone, and `view`
 * shows no entry between the two. Its own key may still exist, but counts as gone: the task has
 * stopped, none of its guarded writes can still be applied, and its key is being deleted. This is
 * the only view that omits a conflicting entry that the server may still have.
 *
 * Requires: `previous` is the ticket of the newest entry ahead in `view`, or in an earlier view.
 */
export function viewAfterHandover(view: View, previous: { readonly state: string }): View {
  assert(view.queues.length === 1, "only a lock on one name is handed over");
  assert(previous.state === "handed-over", "the previous holder has handed the lock over");
  return viewOfFirstEntry(view.revision);
}

/**
 * The view of a timed lock whose keys were created at `revision`.
 *
 * Proof: the server checked in the same transaction that the queues had no entry.
 *
 * Requires: the conditions of that transaction are true only for queues without entries.
 */
export function viewAfterCreationInEmptyQueues(names: readonly string[], revision: number): View {
  return { revision, queues: names.map(() => ({ ahead: [], isWhole: true })) };
}

/**
 * One queue in the view from the creation of a shared claim, if it has only shared claims.
 *
 * Proof: the server checked in the same transaction that every value in the queue begins like that
 * of a shared claim. The view omits those entries, because none of them blocks another.
 */
export function queueAmongReaders(): QueueView {
  return { ahead: [], isWhole: true };
}

/**
 * The queue in the view from the creation of a claim for permits, behind `keyCount` equal claims.
 *
 * Proof: the server checked in the same transaction that every value in the queue begins like that
 * of this claim, and counted the keys. So the claims agree. If all their permits fit, none blocks
 * it, and the view omits them. Otherwise the view is not whole, and grants nothing.
 */
export function queueOfEqualClaims({ permits, of }: Permits, keyCount: number): QueueView {
  return { ahead: [], isWhole: (keyCount + 1) * permits <= of, keyCount };
}

/**
 * The view of a resumed term whose key was reattached to this client's lease at `revision`.
 *
 * Proof: only an entry that was granted has a token, and no entry can get ahead of one that was
 * first. The key still had the token's create revision when it was reattached, so it is that entry.
 */
export function viewOfResumedTerm(revision: number): View {
  return viewOfFirstEntry(revision);
}

function viewOfFirstEntry(revision: number): View {
  return { revision, queues: [{ ahead: [], isWhole: true }] };
}
