/** `try` adds conditions to the creation, so that a lock that is taken costs no key. */

import { type Comparison, compare } from "../../etcd/kv/compare.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { op } from "../../etcd/kv/op.ts";
import { waitAtMost } from "../../lifecycle/lifecycle.ts";
import { pause } from "../../support/async/abort.ts";
import { Backoff } from "../../support/runtime/retry.ts";
import { PendingReleases } from "../mutex/cleanup.ts";
import { nobodyIn } from "../mutex/entry.ts";
import { queueOf } from "../mutex/entry-requests.ts";
import type { Entry } from "../mutex/mutex.ts";
import {
  assertAgreement,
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
 * The races that a claim for several permits may lose before it joins the queue. Count. If it is
 * refused there, its entry also blocks the smaller claims behind it, although they would fit.
 */
const RACES_MAX = 50;
/** Delays between those races, ms. Without jitter, simultaneous requests would keep losing. */
const RETRY_MIN_MS = 1;
const RETRY_MAX_MS = 50;

const racesMaxOf = (claim: Entry["claim"]): number =>
  claim.kind === "permits" && claim.permits > 1 ? RACES_MAX : 1;

/** @returns false if the lock is taken. Otherwise the entry exists, and no earlier one blocks it */
export async function createIfFree(entry: Entry, signal: AbortSignal): Promise<boolean> {
  const createIf = async (conditions: readonly Comparison[]): Promise<boolean | null> => {
    const { createRevision, others } = await entry.create(signal, conditions);
    if (createRevision > 0) return true;
    // Otherwise other leased keys, such as registrations, or compatible claims may be the cause.
    return others.some((key) => hasEntryKey(key) && !isAbandoned(entry, key)) ? false : null;
  };
  const { claim, context } = entry;
  const isFree = claim.kind === "exclusive" ? await createIf(entry.names.map(nobodyIn)) : null;
  if (isFree !== null) return isFree;
  const backoff = new Backoff(context.runtime.prng, RETRY_MIN_MS, RETRY_MAX_MS);
  for (let races = 1; ; races += 1) {
    const stillFree = await checkQueues(entry, signal);
    const isCreated = stillFree === null ? false : await createIf(stillFree);
    if (isCreated !== null) return isCreated;
    if (races === racesMaxOf(claim)) return await createUnlessBlocked(entry, signal);
    await pause(context.runtime.clock, backoff.nextDelayMs(), signal);
  }
}

/**
 * Follows a lost race. In a busy queue, a condition would fail again and again, so the entry is
 * created without one, and deleted if an earlier entry blocks it.
 */
async function createUnlessBlocked(entry: Entry, signal: AbortSignal): Promise<boolean> {
  const { context, keys } = entry;
  await entry.create(signal);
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

/** An entry before its creation. A timed lock has no keys yet. */
type NewEntry = Pick<Entry, "context" | "names" | "claim" | "keys">;

/**
 * Whether this client has given up the entry. A request that it left at a slow member can create
 * one after the release.
 */
const isAbandoned = ({ context }: NewEntry, { keyText }: KeyValue): boolean =>
  context.singleton(PendingReleases).has(keyText) || context.singleton(AbandonedKeys).has(keyText);

/**
 * Reads the queues to see whether the claim would have to wait. If not, it deletes this client's
 * abandoned entries from them.
 * @returns null if it would; otherwise conditions that hold as long as no entry is added
 */
export async function checkQueues(
  entry: NewEntry,
  signal: AbortSignal,
): Promise<Comparison[] | null> {
  const { context, names, keys } = entry;
  const reads = names.map((name) => op.getAll(queuePrefix(name)));
  const { results, revision } = await context.readAll({ signal }, ...reads);
  const abandoned = results.flatMap(({ items }) => items).filter((key) => isAbandoned(entry, key));
  // A late request may have created the entry itself. The next attempt finds it.
  const isOther = (key: KeyValue) => !abandoned.includes(key) && !keys.includes(key.keyText);
  const queues = results.map(({ items }) => ({ ahead: entriesIn(items.filter(isOther)) }));
  if (mustWait(entry, queues)) return null;
  const remove = ({ key }: KeyValue) =>
    context.txn().then(op.delete(key)).commitAs("idempotent", { signal });
  await Promise.all(abandoned.map(remove));
  // An empty queue may be entered and left meanwhile. Any other must get no new key.
  return names.map((name, at) =>
    results[at]!.items.some(({ leaseId }) => leaseId !== 0n)
      ? compare(queuePrefix(name)).createRevision.lt(revision + 1)
      : nobodyIn(name),
  );
}
