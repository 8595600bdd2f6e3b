/**
 * The transaction with which a waiter ends its wait. It keeps the entry if the queues no longer
 * block it, and otherwise deletes it.
 *
 * Under overload, each waiter times out before it learns that its predecessor has left, so the lock
 * would stay free. These transactions reach the log in the order of the timeouts instead, and the
 * first one after a release finds nothing ahead.
 */
import { bytesOf } from "@conclave/base";
import type { Claim } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { type Comparison, compare } from "../../etcd/kv/compare.ts";
import { type Op, op, type RangeResult } from "../../etcd/kv/op.ts";
import { entryGuards, type StoredEntry } from "./entry.ts";
import { queueOf } from "./entry-requests.ts";
import { blockingFront, FRONT_MAX, type QueueView, queuePrefix, type View } from "./order.ts";

/** What the caller adds to the transaction. */
export interface LeaveOptions {
  /** The entry is kept only if these are true too. */
  readonly conditions: readonly Comparison[];
  /** They run last, whatever happens to the entry. */
  readonly reads: readonly Op<RangeResult>[];
}

export interface LeaveResult {
  /** `missing`: its first key had been deleted or stolen, and the transaction changed nothing. */
  readonly entry: "kept" | "deleted" | "missing";
  /** Null unless the entry was kept. */
  readonly view: View | null;
  /** The results of {@link LeaveOptions.reads}. */
  readonly ranges: readonly RangeResult[];
}

/**
 * Sends the transaction, which is not repeated if its outcome is unknown.
 * @param last the latest view of the entry, however old
 * @throws ConclaveError
 */
export async function leaveUnlessFirst(
  context: ClientContext,
  entry: StoredEntry,
  last: View | null,
  { conditions, reads }: LeaveOptions,
  signal: AbortSignal,
): Promise<LeaveResult> {
  const [firstGuard, ...otherGuards] = entryGuards(entry);
  const earlier = { maxCreateRevision: entry.createRevision - 1 };
  const keys = [...entry.keys, ...entry.companions.map(({ key }) => key)];
  const keepOrDelete = context
    .txn()
    .if(...otherGuards, ...conditions, ...frontsAreGone(entry, last))
    .then(...entry.names.map((name) => op.getAll({ prefix: queuePrefix(name) }, earlier)))
    .else(...keys.map((key) => op.delete(key)));
  // The outer condition keeps a late request from deleting a later entry with the same keys.
  const { succeeded, revision, results } = await context
    .txn()
    .if(firstGuard!)
    .then(keepOrDelete.asOp(), ...reads)
    .else(...reads)
    .commitAs("once", { signal, hasPriority: true, isReroutable: true });
  if (!succeeded) return { entry: "missing", view: null, ranges: results };
  const [decided, ...ranges] = results;
  if (!decided.succeeded) return { entry: "deleted", view: null, ranges };
  return { entry: "kept", view: { revision, queues: decided.results.map(queueOf) }, ranges };
}

/**
 * Conditions that are true if each queue has lost all the entries that blocked this one. They only
 * decide whether the entry is deleted; a grant rests on the reads that follow them.
 */
function frontsAreGone(
  { names, claim, createRevision }: StoredEntry,
  last: View | null,
): Comparison[] {
  const queues = last?.queues ?? [];
  const ranges = names.map((name, at) => {
    const mustBeGone = newestBlocking(claim, queues[at]) ?? createRevision - 1;
    return compare({ prefix: queuePrefix(name) }).createRevision.gt(mustBeGone);
  });
  // These add nothing to the ranges. etcd reads every key of a range to compare it, so a crowd of
  // waiters is cheaper if most of them fail on a single key first.
  const known = queues.flatMap(({ ahead }) => blockingFront(claim, ahead)).slice(-FRONT_MAX);
  const singles = known.map((it) =>
    compare({ key: bytesOf(it.key) }).createRevision.ne(it.createRevision),
  );
  return [...singles, ...ranges];
}

/** The create revision up to which all entries must go; 0 if none must, null if it is unknown. */
function newestBlocking(claim: Claim, queue: QueueView | undefined): number | null {
  if (queue === undefined) return null;
  return blockingFront(claim, queue.ahead).at(-1)?.createRevision ?? (queue.isWhole ? 0 : null);
}
