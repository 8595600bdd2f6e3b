import { utf8ByteString } from "@conclave/base";
import { isDelay, priorityOfKey, type QueuedEntry } from "@conclave/client/internal";
import type { QueueDetail, QueueEntry, QueueList, QueueRow } from "@conclave/console";
import { timedEntryLease } from "@conclave/wire";
import type { Queue } from "../feed/queue-feed.ts";
import type { ViewContext } from "../feed/view-context.ts";
import { nameOfKey } from "./key-name.ts";
import { ownerOfCandidate, ownerOfEntry, sinceMsOf } from "./owner.ts";
import { isReadable, readableQueue, readableQueues } from "./readable-queues.ts";
import { rowsOf, searchedIn } from "./rows.ts";
import { leaderlessElections, termsOf } from "./terms.ts";

const WAITING_MAX = 100;

export function readQueues(context: ViewContext, query: URLSearchParams): QueueList {
  const { feed, rights } = context;
  const kind = query.get("kind") ?? "lock";
  const searched = searchedIn(query);
  const isContended = query.get("waiting") === "true";
  const isInternalShown = query.get("internal") === "true";
  const ofKind = feed.cached(JSON.stringify([rights, kind]), () =>
    readableQueues(context).filter(({ isElection }) => isElection === (kind === "election")),
  );
  const all = feed.cached(JSON.stringify([rights, kind, isInternalShown]), () =>
    ofKind.filter(({ isInternal }) => isInternalShown || !isInternal),
  );
  const filters = JSON.stringify([rights, kind, isInternalShown, searched, isContended]);
  const found = feed.cached(filters, () =>
    all.filter(
      (queue) =>
        (searched === "" || queue.searched.includes(searched)) &&
        (!isContended || hasWaiters(queue)),
    ),
  );
  const rows = rowsOf(context, found, query, (queue) =>
    queue.isElection ? electionRowOf(context, queue) : rowOf(queue),
  );
  const leaderless =
    kind === "election" && !isContended ? leaderlessElections(context, searched) : [];
  return { all: all.length, hidden: ofKind.length - all.length, leaderless, ...rows };
}

/** Not cached, because the leader's process may become known later, and can depend on the user's permissions. */
function electionRowOf(context: ViewContext, queue: Queue): QueueRow {
  const [leader] = queue.entries;
  return { ...rowOf(queue), holder: leader ? ownerOfCandidate(context, leader.kv) : null };
}

function hasWaiters({ pairs, entries }: Queue): boolean {
  return pairs.size > 1 && entries.some(({ isWaiting }) => isWaiting);
}

/** Rows are cached until their queue changes, because most of a list stays the same between updates. */
const rows = new WeakMap<readonly QueuedEntry[], QueueRow>();

function rowOf({ name, entries }: Queue): QueueRow {
  const known = rows.get(entries);
  if (known !== undefined) return known;
  const held = entries.filter(({ isWaiting }) => !isWaiting);
  const [first] = held;
  const row = {
    name,
    holder: first === undefined || isDelay(first.kv) ? null : ownerOfEntry(first.kv),
    isTimed: first !== undefined && timedEntryLease(first.kv.keyText) !== null,
    holders: held.length,
    waiting: entries.length - held.length,
    sinceMs: first === undefined ? null : sinceMsOf(first.kv),
    fence: first?.kv.createRevision ?? 0,
  };
  rows.set(entries, row);
  return row;
}

export function readQueue(context: ViewContext, query: URLSearchParams): QueueDetail | null {
  if (!context.feed.isComplete) return null;
  const name = query.get("name") ?? "";
  const queue = readableQueue(context, name);
  const entries = queue?.entries ?? [];
  const waiting = entries.filter(({ isWaiting }) => isWaiting);
  const entryOf = (entry: QueuedEntry) => describe(context, entry, queue?.isElection === true);
  return {
    kind: queue?.isElection ? "election" : "lock",
    isReadable: isReadable(context, { prefix: utf8ByteString(`${name}/`) }),
    held: entries.filter(({ isWaiting }) => !isWaiting).map(entryOf),
    waiting: waiting.slice(0, WAITING_MAX).map(entryOf),
    waitingTotal: waiting.length,
    terms: termsOf(context, name),
  };
}

function describe(
  context: ViewContext,
  { kv, claim }: QueuedEntry,
  isCandidate: boolean,
): QueueEntry {
  return {
    key: nameOfKey(kv.key),
    owner: isCandidate ? ownerOfCandidate(context, kv) : ownerOfEntry(kv),
    priority: priorityOfKey(kv.keyText),
    mode: isDelay(kv) ? "delay" : claim.kind,
    permits: claim.kind === "permits" ? `${claim.permits} of ${claim.of}` : null,
    sinceMs: sinceMsOf(kv),
    createRevision: kv.createRevision,
    lease: context.leaseTimes.of(kv.leaseId),
  };
}
