import type { ByteString } from "@conclave/base";
import type { EndedLease, LeaseList, LeaseRow, Owner } from "@conclave/console";
import type { FoundLeases } from "../feed/lease-searches.ts";
import type { ViewContext } from "../feed/view-context.ts";
import { ownerOfCandidate, processIn } from "./owner.ts";
import { EVERYTHING } from "./readable-queues.ts";
import { rowsOf, searchedIn } from "./rows.ts";

const EXAMPLES_MAX = 3;
/** Keys of one lease that a search covers. Count. */
const SEARCHED_MAX = 50;

export function readLeases(context: ViewContext, query: URLSearchParams): LeaseList {
  const searched = searchedIn(query);
  const { shownCount, ids, isComplete } = findLeases(context, searched);
  const { feed, member } = context;
  const progress = { isComplete: isComplete && feed.isComplete, isTruncated: feed.isTruncated };
  const page = rowsOf({ feed: progress }, ids, query, (id) => id);
  // A long search may have found a lease that has ended since, or has got other keys.
  const rows = page.rows
    .filter((id) => member.state.lease(id) !== null)
    .filter((id) => context.mayRead(EVERYTHING) || isShownTo(context, id))
    .map((id) => rowOf(context, id));
  return { all: shownCount, ...page, rows, ended: endedLeases(context, searched) };
}

/** Null until the first search for the user is complete. */
export function countShownLeases(context: ViewContext): number | null {
  if (context.mayRead(EVERYTHING)) return context.member.state.leaseCount;
  const { shownCount, isComplete } = findLeases(context, "");
  return isComplete ? shownCount : null;
}

function findLeases(context: ViewContext, searched: string): FoundLeases {
  const showsAll = context.mayRead(EVERYTHING);
  if (showsAll && searched === "") {
    const ids = context.member.state.leaseIds();
    return { shownCount: ids.length, ids, isComplete: true };
  }
  return context.leaseSearches.continue(`${context.rights}\n${searched}`, (id) => {
    if (!showsAll && !isShownTo(context, id)) return "hidden";
    return searched === "" || isFound(context, id, searched) ? "found" : "other";
  });
}

/** A lease without keys may be another user's idle session, unless it counts for this user. */
function isShownTo(context: ViewContext, id: bigint): boolean {
  const { state } = context.member;
  if (firstKeys(context, id, 1).length > 0) return context.mayReadAll(state.keysOnLease(id));
  return state.leaseOwnerOf(id) === context.user;
}

function endedLeases({ member, mayReadAll }: ViewContext, searched: string): EndedLease[] {
  return member.endedLeases
    .filter(({ firstKey }) => mayReadAll([firstKey]))
    .map(({ id, cause, atMs, keyCount, firstKey }) => ({
      id: BigInt.asUintN(64, id).toString(16),
      cause,
      atMs,
      keys: keyCount,
      firstKey: textOf(firstKey),
    }))
    .filter(({ id, firstKey }) => `${id} ${firstKey}`.toLowerCase().includes(searched))
    .reverse();
}

/** @returns the first keys of a lease, in no particular order */
function firstKeys({ member }: ViewContext, id: bigint, max: number): ByteString[] {
  const keys: ByteString[] = [];
  for (const key of member.state.keysOnLease(id)) {
    if (keys.length === max) break;
    keys.push(key);
  }
  return keys;
}

const textOf = (key: ByteString): string => Buffer.from(key, "latin1").toString();

function isFound(context: ViewContext, id: bigint, searched: string): boolean {
  if (BigInt.asUintN(64, id).toString(16).includes(searched)) return true;
  return firstKeys(context, id, SEARCHED_MAX).some(
    (key) =>
      textOf(key).toLowerCase().includes(searched) ||
      context.feed.entryOf(key)?.text.toLowerCase().includes(searched),
  );
}

function rowOf(context: ViewContext, id: bigint): LeaseRow {
  const keys = countOf(context.member.state.keysOnLease(id));
  return {
    lease: context.leaseTimes.of(id),
    keys,
    examples: firstKeys(context, id, EXAMPLES_MAX).map(textOf),
    owner: ownerOfLease(context, id, keys),
  };
}

function ownerOfLease(context: ViewContext, id: bigint, keyCount: number): Owner | null {
  const entry = firstEntry(context, id);
  if (entry !== undefined) return ownerOfCandidate(context, entry);
  // Permission to read its keys is what reveals a lease's process.
  return keyCount === 0 ? null : processIn({ ...context.member.processOfLease(id) });
}

/** Most leases with locks have one among their first keys. */
function firstEntry(context: ViewContext, id: bigint) {
  for (const key of firstKeys(context, id, EXAMPLES_MAX)) {
    const entry = context.feed.entryOf(key);
    if (entry !== undefined) return entry;
  }
  return undefined;
}

function countOf(keys: Iterable<ByteString>): number {
  return keys instanceof Set ? keys.size : [...keys].length;
}
