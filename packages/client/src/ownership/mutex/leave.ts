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
import { type DeleteResult, type Op, op, type RangeResult } from "../../etcd/kv/op.ts";
import { entryGuards, type StoredEntry } from "./entry.ts";
import { queueOf } from "./entry-requests.ts";
import {
  blockingFront,
  FRONT_MAX,
  LEAVING_MAX,
  obstacles,
  type QueueView,
  queuePrefix,
  type SeenEntry,
  type View,
} from "./order.ts";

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
  const keys = [...entry.keys, ...entry.delayKeys.map(({ key }) => key)];
  const decide = (queues: readonly QueueView[], choicesLeft: number): Op<Decision> => {
    const keepOrDelete = context
      .txn()
      .if(...otherGuards, ...conditions, ...frontsAreGone(entry, queues))
      .then(...entry.names.map((name) => op.getAll({ prefix: queuePrefix(name) }, earlier)))
      .else(...keys.map((key) => op.delete(key)))
      .asOp();
    const newest = choicesLeft > 0 ? newestObstacle(entry.claim, queues) : undefined;
    if (newest === undefined) return keepOrDelete;
    const rest = { ...queues[0]!, ahead: queues[0]!.ahead.filter((it) => it !== newest) };
    const without = decide([rest], choicesLeft - 1);
    return context.txn().if(isGone(newest)).then(without).else(keepOrDelete).asOp();
  };
  // The outer condition keeps a late request from deleting a later entry with the same keys.
  const { succeeded, revision, results } = await context
    .txn()
    .if(firstGuard!)
    .then(decide(last?.queues ?? [], LEAVING_MAX), ...reads)
    .else(...reads)
    .commitAs("once", { signal, hasPriority: true, isReroutable: true });
  if (!succeeded) return { entry: "missing", view: null, ranges: results };
  const [decided, ...ranges] = results;
  const queues = queuesIn(decided);
  return { entry: queues ? "kept" : "deleted", view: queues && { revision, queues }, ranges };
}

/** The result of a transaction that reads the queues, deletes the keys, or nests another. */
interface Decision {
  readonly succeeded: boolean;
  readonly results: readonly (RangeResult | DeleteResult | Decision)[];
}

/** @returns null if the keys were deleted */
function queuesIn({ succeeded, results }: Decision): readonly QueueView[] | null {
  const first = results[0]!;
  if ("succeeded" in first) return queuesIn(first);
  return succeeded ? (results as readonly RangeResult[]).map(queueOf) : null;
}

/**
 * A shared claim, or one for permits, also fits beside old holders once the waiters behind those
 * have left. Conditions cannot count, so the transaction asks for those waiters one by one.
 * @returns undefined unless the claim has one queue, whose entries are all known
 */
function newestObstacle(claim: Claim, queues: readonly QueueView[]): SeenEntry | undefined {
  if (claim.kind === "exclusive" || queues.length !== 1) return undefined;
  const { ahead, isWhole } = queues[0]!;
  return isWhole ? obstacles(claim, ahead).at(-1) : undefined;
}

const isGone = ({ key, createRevision }: SeenEntry): Comparison =>
  compare({ key: bytesOf(key) }).createRevision.ne(createRevision);

/**
 * Conditions that are true if each queue has lost all the entries that blocked this one. They only
 * decide whether the entry is deleted; a grant rests on the reads that follow them.
 */
function frontsAreGone(
  { names, claim, createRevision }: StoredEntry,
  queues: readonly QueueView[],
): Comparison[] {
  const ranges = names.map((name, at) => {
    const mustBeGone = newestBlocking(claim, queues[at]) ?? createRevision - 1;
    return compare({ prefix: queuePrefix(name) }).createRevision.gt(mustBeGone);
  });
  // These add nothing to the ranges. etcd reads every key of a range to compare it, so a crowd of
  // waiters is cheaper if most of them fail on a single key first.
  const known = queues.flatMap(({ ahead }) => blockingFront(claim, ahead)).slice(-FRONT_MAX);
  return [...known.map(isGone), ...ranges];
}

/** The create revision up to which all entries must go; 0 if none must, null if it is unknown. */
function newestBlocking(claim: Claim, queue: QueueView | undefined): number | null {
  if (queue === undefined) return null;
  return blockingFront(claim, queue.ahead).at(-1)?.createRevision ?? (queue.isWhole ? 0 : null);
}
