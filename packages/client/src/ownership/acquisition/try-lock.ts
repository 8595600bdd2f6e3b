/**
 * `try` adds conditions to the creation, so that a lock that is taken costs no key. The key of a
 * refused `try` would look like a waiter to the others, and keep them from a permit that is free.
 */

import { type Claim, permitsOf } from "@conclave/wire";
import { type Comparison, compare } from "../../etcd/kv/compare.ts";
import { mayBeTooManyKeys } from "../../etcd/kv/delete-in-pieces.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { op, type RangeResult } from "../../etcd/kv/op.ts";
import { waitAtMost } from "../../lifecycle/lifecycle.ts";
import { orAborted, pause } from "../../support/async/abort.ts";
import { Backoff } from "../../support/runtime/retry.ts";
import { LastChecks } from "../holds/last-check.ts";
import { deleteIfSame, PendingReleases } from "../mutex/cleanup.ts";
import { nobodyIn, onlyClaimsLike } from "../mutex/entry.ts";
import { EntryRequests, queueOf } from "../mutex/entry-requests.ts";
import { isKeyOf, keyTextOf, longerNameError } from "../mutex/longer-names.ts";
import type { Entry } from "../mutex/mutex.ts";
import {
  assertAgreement,
  disagreement,
  entriesIn,
  hasEntryKey,
  obstacles,
  type QueueView,
  queuePrefix,
} from "../mutex/order.ts";
import { AbandonedKeys } from "./abandoned-keys.ts";

/** How long a refusal waits for the deletion of its entry, which continues in the background. ms */
const DELETION_WAIT_MS = 500;
/**
 * How often a `try` repeats the race for the last free place. Count. A distant client can lose
 * every race, so it then creates its entry without a condition. With n places, it needs only an
 * nth of the races, because the entry is less likely to be blocked.
 */
const RACES_MAX = 50;
/** Delays between races, ms. Without jitter, simultaneous requests would keep losing. */
const RETRY_MIN_MS = 1;
const RETRY_MAX_MS = 50;

/** @returns false if the lock is taken. Otherwise the entry exists, and no earlier one blocks it */
export async function createIfFree(entry: Entry, signal: AbortSignal): Promise<boolean> {
  const { clock, prng } = entry.context.runtime;
  const revocations = entry.context.singleton(LastChecks).revocationsOf(entry.names);
  if (revocations !== null) {
    await orAborted(waitAtMost(clock, DELETION_WAIT_MS, Promise.all(revocations)), signal);
  }
  if (entry.claim.kind === "exclusive") {
    entry.context.singleton(EntryRequests).sendDeletions();
    const { createRevision, others } = await entry.create(signal, entry.names.map(nobodyIn));
    if (createRevision > 0) return true;
    if (isTaken(entry, others)) return false;
  }
  const backoff = new Backoff(prng, RETRY_MIN_MS, RETRY_MAX_MS);
  for (let lost = 0; ; lost += 1) {
    const isCreated = await race(entry, lost, signal);
    if (isCreated !== null) return isCreated;
    await pause(clock, backoff.nextDelayMs(), signal);
  }
}

/**
 * Reads the queues, and creates the entry unless too many others arrive meanwhile.
 * @param lost the number of earlier races
 * @returns null if this one is lost too, and the lock may still be free
 */
async function race(entry: Entry, lost: number, signal: AbortSignal): Promise<boolean | null> {
  const free = await checkQueues(entry, signal);
  if (free === null) return false;
  // The first race allows for no arrival, because nothing shows yet what the others claim.
  const spare = lost === 0 ? 0 : free.spare;
  const isLast = spare === Infinity || (lost - 1) * (spare + 1) >= RACES_MAX;
  const { createRevision, others } = await entry.create(
    signal,
    isLast ? [] : free.conditions(spare),
  );
  if (createRevision > 0) return lost === 0 || (await keepUnlessBlocked(entry, signal));
  return isTaken(entry, others) ? false : null;
}

/** Whether the keys that a failed creation has read prove that the claim would have to wait. */
function isTaken(entry: Entry, keys: readonly KeyValue[]): boolean {
  // Other leased keys, such as registrations, can fail a condition too.
  const isOwnName = ({ keyText }: KeyValue) =>
    entry.names.includes(keyText.slice(0, keyText.lastIndexOf("/")));
  const others = keys.filter(
    (key) => hasEntryKey(key) && isOwnName(key) && !isAbandoned(entry, key),
  );
  const ahead = entriesIn(others);
  // A conflict of claims is an error, and takes a read of the whole queue to confirm.
  return disagreement(entry.claim, ahead) === null && obstacles(entry.claim, ahead).length > 0;
}

/** Deletes the entry if the arrivals since its check have left no room for it. */
async function keepUnlessBlocked(entry: Entry, signal: AbortSignal): Promise<boolean> {
  const { context, keys } = entry;
  if (!(await isBlocked(entry, signal))) return true;
  entry.discard();
  const deleted = context.singleton(PendingReleases).untilCleared(keys);
  await waitAtMost(context.runtime.clock, DELETION_WAIT_MS, deleted);
  return false;
}

/** Reads the queues only if the creation has seen too little of them. */
async function isBlocked(entry: Entry, signal: AbortSignal): Promise<boolean> {
  const { context, names, claim, createRevision, view } = entry;
  if (view !== null) {
    if (mustWait(entry, view.queues)) return true;
    if (view.queues.every(({ isWhole }) => isWhole)) return false;
  }
  const earlier = { maxCreateRevision: createRevision - 1 };
  const reads = names.map((name) => op.getAll(queuePrefix(name), earlier));
  const { results } = await context.readAll({ signal }, ...reads);
  return mustWait({ names, claim }, results.map(queueOf));
}

/** @throws ConclaveError FAILED_PRECONDITION if the claim cannot share a queue with these entries */
function mustWait(
  { names, claim }: Pick<Entry, "names" | "claim">,
  queues: readonly Pick<QueueView, "ahead">[],
): boolean {
  assertAgreement(names, claim, queues);
  return queues.some(({ ahead }) => obstacles(claim, ahead).length > 0);
}

/** @throws ConclaveError FAILED_PRECONDITION also if only the entries of longer names block it */
function isBlockedByOwnName(entry: NewEntry, queues: readonly Pick<QueueView, "ahead">[]): boolean {
  const own = queues.map(({ ahead }, at) => ({
    ahead: ahead.filter((each) => isKeyOf(entry.names[at]!, keyTextOf(each))),
  }));
  if (mustWait(entry, own)) return true;
  for (const [at, name] of entry.names.entries()) {
    const { ahead } = queues[at]!;
    if (!mustWait({ names: [name], claim: entry.claim }, [{ ahead }])) continue;
    throw longerNameError(name, ahead.map(keyTextOf).find((key) => !isKeyOf(name, key))!);
  }
  return false;
}

/** An entry before its creation. A timed lock has no keys yet. */
type NewEntry = Pick<Entry, "context" | "names" | "claim" | "keys">;

/**
 * Whether this client has given up the entry. A request that it left at a slow member can create
 * one after the release.
 */
const isAbandoned = ({ context }: NewEntry, pair: KeyValue): boolean =>
  context.singleton(PendingReleases).has(pair) ||
  context.singleton(AbandonedKeys).has(pair.keyText);

/** Queues in which a claim would not have had to wait. */
interface FreeQueues {
  /** How many entries like those in the queues could be added before the claim would wait. */
  readonly spare: number;
  /** Conditions that fail if more entries than `arrivals` are added, and possibly sooner. */
  conditions(arrivals: number): Comparison[];
}

/**
 * Reads the queues to see whether the claim would have to wait. If not, it deletes this client's
 * abandoned entries from them.
 * @returns null if it would
 */
export async function checkQueues(
  entry: NewEntry,
  signal: AbortSignal,
): Promise<FreeQueues | null> {
  const { context, names, keys } = entry;
  const { results, revision } = await readUnlessOnlyReaders(entry, signal);
  // Conditions cannot count, but the entries of one name have different revisions.
  const atMost = (arrivals: number, name: string) =>
    compare(queuePrefix(name)).createRevision.lt(revision + arrivals + 1);
  if (results === null) {
    return { spare: Infinity, conditions: (arrivals) => names.map((it) => atMost(arrivals, it)) };
  }
  const abandoned = results.flatMap(({ items }) => items).filter((key) => isAbandoned(entry, key));
  // A late request may have created the entry itself. The next attempt finds it.
  const isOther = (key: KeyValue) => !abandoned.includes(key) && !keys.includes(key.keyText);
  const queues = results.map(({ items }) => ({ ahead: entriesIn(items.filter(isOther)) }));
  if (isBlockedByOwnName(entry, queues)) return null;
  const remove = ({ key, createRevision }: KeyValue) =>
    deleteIfSame(context, key, { createRevision }, { signal });
  await Promise.all(abandoned.map(remove));
  // An empty queue may also be entered and left meanwhile.
  const conditions = (arrivals: number) =>
    names.map((name, at) =>
      arrivals > 0 || results[at]!.items.some(({ leaseId }) => leaseId !== 0n)
        ? atMost(arrivals, name)
        : nobodyIn(name),
    );
  const holders = queues.flatMap(({ ahead }) => ahead.map(({ claim }) => claim));
  return { spare: spareBeside(holders, entry.claim), conditions };
}

/** The results are null if the claim is shared, and every queue has readers and nothing else. */
async function readUnlessOnlyReaders(
  { context, names, claim }: NewEntry,
  signal: AbortSignal,
): Promise<{ readonly revision: number; readonly results: readonly RangeResult[] | null }> {
  const reads = names.map((name) => op.getAll(queuePrefix(name)));
  if (claim.kind !== "shared") return await context.readAll({ signal }, ...reads);
  const txn = context.txn().if(...names.flatMap((name) => onlyClaimsLike(claim, name)));
  try {
    const { succeeded, revision, results } = await txn.else(...reads).commitAs("read", { signal });
    return { revision, results: succeeded ? null : results };
  } catch (error) {
    if (!mayBeTooManyKeys(error)) throw error;
    return await context.readAll({ signal }, ...reads);
  }
}

function spareBeside(holders: readonly Claim[], claim: Claim): number {
  // Only readers hold a lock beside others. Without any, the next arrival may be a writer.
  if (claim.kind !== "permits") return holders.length > 0 ? Infinity : 0;
  let [left, largest] = [claim.of, 0];
  for (const permits of [claim, ...holders].map(permitsOf)) {
    left -= permits;
    largest = Math.max(largest, permits);
  }
  // A blocked claim for several permits would hide them from smaller ones, so it keeps a margin.
  return Math.floor(left / (claim.permits > 1 ? 2 * largest : largest));
}
