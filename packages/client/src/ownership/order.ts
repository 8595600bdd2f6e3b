import { type ByteString, byteStringOf } from "@conclave/base";
import { type Claim, claimOf, permitsOf, whichWait } from "@conclave/wire";
import { ConclaveError } from "../errors.ts";
import type { KeyValue } from "../kv/key-value.ts";
import type { RangeResult } from "../kv/op.ts";

/** An entry as others see it. */
export interface Place {
  /** Without the namespace; a foreign key may be no text. */
  readonly key: ByteString;
  readonly createRevision: number;
  readonly claim: Claim;
}

/** What a waiter has read of the entries before it. */
export interface View {
  /** Of the read. */
  readonly revision: number;
  /** The oldest first. */
  readonly ahead: readonly Place[];
  /** Whether these are all; else there are older ones, too. */
  readonly isWhole: boolean;
}

/** What an entry's value says of its claim. */
export function claimFields(claim: Claim): Readonly<Record<string, unknown>> {
  if (claim.kind === "shared") return { mode: "shared" };
  if (claim.kind === "permits") return { permits: claim.permits, of: claim.of };
  return {};
}

/**
 * Those before us, oldest first, of whom one at least has to go before `claim` is granted; none if it is granted. Of
 * several that all have to go, it is the last: a waiter watches one key and is woken once (failure mode 16). For a counted
 * claim it is the last ones that leave it no room.
 */
export function obstacles(claim: Claim, ahead: readonly Place[]): readonly Place[] {
  if (claim.kind === "exclusive") return ahead.slice(-1);
  const excluding = ahead.findLast((place) => isExcluding(claim, place.claim));
  if (excluding !== undefined) return [excluding];
  if (claim.kind === "shared") return [];
  // Those who still wait count as well, or a small claim could overtake a large one for ever.
  let left = claim.of - claim.permits;
  const from = ahead.findLastIndex((place) => {
    left -= permitsOf(place.claim);
    return left < 0;
  });
  return from === -1 ? [] : ahead.slice(from);
}

/** Keys that a waiter watches one by one. Count. */
export const WATCHED_MAX = 8;
/** Waiters for permits that watch the whole queue, if more than {@link WATCHED_MAX} keys could make room: the next ones. Count. */
export const NEXT_MAX = 16;

/** Whether a claim may have to wait for any of more entries than can be watched one by one. */
export function isWide(claim: Claim): boolean {
  return claim.kind === "permits" && claim.of - claim.permits + 1 > WATCHED_MAX;
}

/**
 * How many entries before a claim tell that it has to wait, whatever they ask for; 0 if it takes all. Of a wide claim they also tell
 * whether it is among the next ones.
 */
export function tellingCount(claim: Claim): number {
  if (claim.kind === "exclusive") return 1;
  if (claim.kind === "shared") return 0;
  return isWide(claim) ? claim.of + NEXT_MAX : claim.of - claim.permits + 1;
}

/** Those of a queue who have to wait. If its oldest entries are left out, those are named who wait in any case. */
export function waitersIn(queue: readonly Place[]): readonly Place[] {
  const waits = whichWait(queue.map(({ claim }) => claim));
  return queue.filter((_, at) => waits[at]);
}

/**
 * Why `claim` cannot stand in one queue with those before it, or null. The oldest of them that is not exclusive decides:
 * one that contradicts it is being refused itself.
 */
export function disagreement(claim: Claim, ahead: readonly Place[]): string | null {
  const other = ahead.find(({ claim: each }) => each.kind !== "exclusive")?.claim;
  if (other === undefined || claim.kind === "exclusive") return null;
  if (other.kind !== claim.kind) return "others in the queue ask for permits of it, or share it";
  if (other.kind === "permits" && claim.kind === "permits" && other.of !== claim.of) {
    return `others in the queue ask for permits out of ${other.of}, not out of ${claim.of}`;
  }
  return null;
}

function isExcluding(claim: Claim, before: Claim): boolean {
  return claim.kind === "shared" ? before.kind !== "shared" : before.kind === "exclusive";
}

/** Whether a claim that waits is kept out by this one before it. */
export function keepsOut(before: Claim, claim: Claim): boolean {
  return claim.kind !== "shared" || isExcluding(claim, before);
}

/**
 * Whether a key below a name stands in its queue. Every contender's key has a lease; one without is what somebody keeps
 * there, such as `order/42/state` beside the lock `order/42`, and would be waited for in vain.
 */
export const isEntry = ({ leaseId }: KeyValue): boolean => leaseId !== 0n;

/** An entry of a queue, as it was read with its value. */
export function placeOf(entry: KeyValue): Place {
  const key = byteStringOf(entry.key);
  return { key, createRevision: entry.createRevision, claim: claimOf(entry.text) };
}

/** The error for a claim that contradicts those before it. */
export function disagreementError(name: string, why: string): ConclaveError {
  return new ConclaveError("FAILED_PRECONDITION", "not-applied", `${JSON.stringify(name)}: ${why}`);
}

/** The entries that were there before a revision, the oldest first. */
export function placesBefore(createRevision: number, { items }: RangeResult): readonly Place[] {
  return items
    .filter((other) => isEntry(other) && other.createRevision < createRevision)
    .map(placeOf)
    .sort((a, b) => a.createRevision - b.createRevision);
}

/**
 * Whether a claim that others may hold at the same time is granted in each of its queues, by those that stand before it there. Of a
 * long queue only the first were read: then it has to wait.
 * @throws ConclaveError FAILED_PRECONDITION: it contradicts them
 */
export async function isGrantedJointly(
  names: readonly string[],
  claim: Claim,
  createRevision: number,
  queues: readonly RangeResult[],
  readAll: (name: string) => Promise<RangeResult>,
): Promise<boolean> {
  const placesIn = (queue: RangeResult) => placesBefore(createRevision, queue);
  let isGranted = true;
  for (const [at, name] of names.entries()) {
    let queue = queues[at]!;
    // The first that is not exclusive says what the name is for.
    if (queue.more && placesIn(queue).every((place) => place.claim.kind === "exclusive")) {
      queue = await readAll(name);
    }
    const places = placesIn(queue);
    const contradiction = disagreement(claim, places);
    if (contradiction !== null) throw disagreementError(name, contradiction);
    isGranted &&= !queue.more && obstacles(claim, places).length === 0;
  }
  return isGranted;
}
