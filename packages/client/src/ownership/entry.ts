import type { Claim } from "@conclave/wire";
import { orAborted } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import { allOf, type Comparison, compare } from "../kv/compare.ts";
import type { Bytes } from "../kv/keys.ts";
import type { RangeResult } from "../kv/op.ts";
import { isOutage, isUncertain, retry } from "../retry.ts";
import { assertHadSpace } from "../session/full-store.ts";
import type { Session } from "../session/session.ts";
import { discardEntry, type LeaseRef } from "./cleanup.ts";
import { EntryNonces } from "./entry-nonces.ts";
import { type Companion, EntryRequests } from "./entry-requests.ts";
import { LocalQueues, type LocalTurn } from "./local-queue.ts";
import {
  isContenderKey,
  isGrantedJointly,
  isWide,
  obstacles,
  placesIn,
  queuePrefix,
  type View,
} from "./order.ts";

/** The error code for the loss of an entry. */
export type LossCode = "LOCK_LOST" | "LEADERSHIP_LOST";

/** A request to enter queues. */
export interface Entering {
  /** The names. Several are entered atomically. */
  readonly names: readonly string[];
  readonly claim: Claim;
  /** Describes the contender. */
  readonly value: Bytes;
  readonly session: Session;
  /** Put before the lease id in the keys. Default: none. */
  readonly mark?: string;
  /** Appended to the keys to mark the kind of entry. Default: none. */
  readonly suffix?: string;
  /**
   * The task's turn, if it queues next to other tasks of its client and takes over from them locally. Only for an exclusive
   * claim on one name without companions. The caller ends the turn. Default: none.
   */
  readonly local?: LocalTurn | null;
  /** Whether to keep trying during an outage, until the signal aborts. Default true. */
  readonly waitsOutOutages?: boolean;
  /** Keys on leases of their own that are created and deleted with the entry. */
  readonly companions?: readonly Companion[];
}

/**
 * A place in the queue of a name: the key `<name>/<lease hex>-<nonce>`, ordered by create revision. An entry for several
 * names has one such key in each queue, all created at one revision. Entries therefore have the same order in every queue
 * and never wait for each other in a cycle.
 *
 * Go's `concurrency` package, `etcdctl lock` and `elect`, and the `v3lock` and `v3election` services use the same queues.
 * The nonce gives each attempt its own key, so that two holds on one session are distinct and a lost response can be
 * resolved by reading the key. Nonces are reused: see {@link EntryNonces}.
 */
export interface QueueEntry {
  readonly names: readonly string[];
  readonly claim: Claim;
  /** In each queue, in the order of `names`. */
  readonly keys: readonly string[];
  readonly companionKeys: readonly string[];
  readonly session: Session;
  readonly leaseId: bigint;
  /** Part of each key; null if it must not be reused. */
  nonce: string | null;
  /** Orders the queue, and is the fence once the entry is granted. */
  readonly createRevision: number;
  /**
   * Whether a request to create the keys has an unknown outcome. It may still be in flight, and create them again after they
   * are deleted.
   */
  readonly wasUncertain: boolean;
  /** Whether it was granted when it was created. */
  readonly wasGranted: boolean;
  /** Notifies the next task of this client of the release. If null, that task asks the server. */
  readonly local: LocalTurn | null;
  /** The task of this client that was directly ahead of it when it was created, if any. */
  readonly ahead: LocalTurn | null;
  /** The queue as read at creation, if that shows what to wait for. */
  readonly view?: View | undefined;
  /** The value that the entry was created with. */
  readonly value?: Bytes;
}

/** Written into the entries of a stolen lock before they are deleted. */
export const STOLEN = "stolen";

/** Marks the keys of candidates, which can step back during a transfer; a lock request in the same queue cannot. */
export const CANDIDATE_SUFFIX = "c";

/** Marks the keys of wide claims, which are rewritten when they are granted after a wait. */
export const NOTIFYING_SUFFIX = "p";

/** The key of an entry on `leaseId`. */
export function entryKey(name: string, leaseId: bigint, nonce: string, mark = ""): string {
  return `${queuePrefix(name)}${mark}${leaseId.toString(16)}-${nonce}`;
}

/** True while no leased key exists below the name. */
export function nobodyIn(name: string): Comparison {
  return compare({ prefix: queuePrefix(name) }).leaseId.eq(0n);
}

/**
 * Appends a new entry to its queues, at one revision. After any failure the entry is gone, or will be deleted.
 * @throws ConclaveError (FAILED_PRECONDITION if the claim conflicts with earlier ones), SessionLostError, or the signal's
 *   reason
 */
export async function enterQueue(
  context: ClientContext,
  entering: Entering,
  signal: AbortSignal,
): Promise<QueueEntry> {
  const { session, names, claim, value, local = null, waitsOutOutages = true } = entering;
  const { suffix = isWide(claim) ? NOTIFYING_SUFFIX : "" } = entering;
  const { runtime } = context;
  const outages = { signal, retryIf: (error: unknown) => waitsOutOutages && isOutage(error) };
  const leaseId = await retry(runtime, outages, () => session.open({ signal }));
  const nonce = context.shared(EntryNonces).take(session);
  const keys = names.map((name) => entryKey(name, leaseId, nonce, entering.mark) + suffix);
  const companionKeys = (entering.companions ?? []).map(({ key }) => key);
  const creation: EntryCreation = {
    session,
    keys,
    leaseId,
    local,
    wasUncertain: false,
    inFlight: null,
  };
  const create = async (): Promise<Created> => {
    try {
      // Sent synchronously if nothing is ahead: the next task relies on that.
      if (local?.ahead) return await createBehind(context, entering, creation, local.ahead, signal);
      return (await createEntry(context, entering, creation, null, signal))!;
    } catch (error) {
      if (!mayRepeat(error) || signal.aborted) throw error;
      creation.wasUncertain ||= isUncertain(error);
      local?.repeat();
      const found = await retry(runtime, outages, () => context.kv.get(keys[0]!, { signal }));
      if (found === null) {
        assertHadSpace(error);
        throw error; // Retried with the same keys, which cannot be created twice.
      }
      local?.markQueued(found.createRevision);
      return { createRevision: found.createRevision, wasGranted: false, ahead: null };
    }
  };
  const mayRepeat = (error: unknown): boolean => isUncertain(error) || outages.retryIf(error);
  try {
    const created = await retry(runtime, { signal, retryIf: mayRepeat }, create);
    const { wasUncertain } = creation;
    const entry = { names, claim, value, keys, companionKeys, session, leaseId, nonce, local };
    return Object.assign(entry, created, { wasUncertain });
  } catch (error) {
    const wasSent = local === null || local.key !== "";
    if (!wasSent) context.shared(EntryNonces).giveBack(session, nonce);
    throw abandon(context, creation, wasSent ? [...keys, ...companionKeys] : [], signal, error);
  }
}

/** The attempts to create one entry. */
export interface Creation extends LeaseRef {
  /** Whether a request before the last one has an unknown outcome. */
  wasUncertain: boolean;
  /** The last request; null before the first. */
  inFlight: Promise<unknown> | null;
}

/**
 * Sends a request that creates an entry. If the caller's signal aborts, the caller stops waiting but the request is not
 * cancelled: its response tells the cleanup that the key cannot appear later, so the key need not be watched.
 */
export function sendCreation<Result>(
  creation: Creation,
  commit: (options: { readonly signal: AbortSignal }) => Promise<Result>,
  signal: AbortSignal,
): Promise<Result> {
  signal.throwIfAborted();
  const request = commit({ signal: creation.session.signal });
  creation.inFlight = request;
  return orAborted(request, signal);
}

/** Deletes the keys of an entry whose creation failed or was given up. @returns the error to throw */
export function abandon(
  context: ClientContext,
  creation: Creation,
  keys: readonly string[],
  signal: AbortSignal,
  error: unknown,
): unknown {
  const { session, wasUncertain, inFlight } = creation;
  if (error instanceof ConclaveError && error.code === "LEASE_NOT_FOUND") {
    session.onLeaseNotFound();
    return session.signal.reason;
  }
  const pending = wasUncertain ? {} : { isOneRequest: true, ...(inFlight && { inFlight }) };
  for (const key of inFlight === null ? [] : keys) {
    discardEntry(context, creation, key, { again: true, ...pending });
  }
  return signal.aborted ? signal.reason : error;
}

type EntryCreation = Creation & Pick<QueueEntry, "keys" | "local">;
type Created = Pick<QueueEntry, "createRevision" | "wasGranted" | "ahead" | "view">;

/** Creates the entry behind that of the previous local task, in whatever order the server processes the requests. */
async function createBehind(
  context: ClientContext,
  entering: Entering,
  creation: EntryCreation,
  ahead: LocalTurn,
  signal: AbortSignal,
): Promise<Created> {
  const localQueues = context.shared(LocalQueues);
  if (ahead.isInFlight && localQueues.reliesOnOrder()) {
    const created = await createEntry(context, entering, creation, ahead, signal);
    if (created !== null) return created;
    creation.local?.repeat();
    await ahead.untilAnswered(signal);
    if (ahead.wasCreatedFirstTime) localQueues.onReordered();
  }
  await ahead.untilAnswered(signal);
  return (await createEntry(context, entering, creation, null, signal))!;
}

/** @returns null if `ahead` is not in the queue */
async function createEntry(
  context: ClientContext,
  { names, claim, value, companions = [] }: Entering,
  creation: EntryCreation,
  ahead: LocalTurn | null,
  signal: AbortSignal,
): Promise<Created | null> {
  const { keys, leaseId, local } = creation;
  const entry = { names, claim, value, keys, leaseId, companions };
  local?.send(keys[0]!, context.runtime.clock.nowMs());
  const { revision, isNew, createRevision, queues } = await sendCreation(
    creation,
    (options) => context.shared(EntryRequests).create(entry, ahead?.key ?? null, options.signal),
    signal,
  );
  if (createRevision === null) return null;
  // Immediately, because the response for the next task may have arrived with this one.
  local?.markQueued(createRevision);
  if (claim.kind !== "exclusive") {
    const read = isWide(claim) ? [joined(queues)] : queues;
    const wasGranted = await isGrantedJointly(names, claim, createRevision, read, (name) =>
      context.kv.getAll({ prefix: queuePrefix(name) }, { signal }),
    );
    const view = isWide(claim) && isNew ? viewOf(claim, revision, read[0]!) : undefined;
    return { createRevision, wasGranted, ahead: null, view };
  }
  const wasGranted = isNew && queues.every(({ items }) => items.length === 0);
  if (wasGranted || !isNew || names.length > 1) {
    return { createRevision, wasGranted, ahead: null, view: undefined };
  }
  const { items } = queues[0]!;
  const previous = local && context.shared(LocalQueues).find(names[0]!, items[0]!);
  // Only the value tells whether another kind of key is an entry.
  const isClear = previous === null && items.every(isContenderKey);
  const view = isClear ? viewOf(claim, revision, queues[0]!) : undefined;
  return { createRevision, wasGranted, ahead: previous, view };
}

/** The entries ahead of a new one, if they show what it has to wait for. Keys that are not entries may hide them. */
function viewOf(claim: Claim, revision: number, queue: RangeResult): View | undefined {
  const ahead = placesIn(queue.items, revision);
  const showsObstacle = obstacles(claim, ahead).length > 0;
  return showsObstacle ? { revision, ahead, isWhole: !queue.more } : undefined;
}

/** Merges the oldest and the newest entries of a queue. */
function joined([oldest, newest]: readonly RangeResult[]): RangeResult {
  const isNew = new Set(newest!.items.map(({ keyText }) => keyText));
  const others = oldest!.items.filter(({ keyText }) => !isNew.has(keyText));
  return { ...newest!, items: [...others, ...newest!.items] };
}

/**
 * The result of a release.
 * - `released`: it was held until now
 * - `already-lost`: it had been lost before
 * - `unknown`: the server could not be reached; the key is deleted in the background, or expires with the session
 */
export type ReleaseResult = "released" | "already-lost" | "unknown";

/**
 * One condition for each key: it has its original create revision and lease. Only the lease reveals a term that was resumed
 * elsewhere or a stolen lock, since both keep their key. Entries for several names are never moved, and omit the lease to
 * stay within the limit on conditions.
 */
export function entryGuards({ keys, createRevision, leaseId }: QueueEntry): readonly Comparison[] {
  return keys.map((key) => {
    const own = compare({ key });
    const isThere = own.createRevision.eq(createRevision);
    return keys.length > 1 ? isThere : allOf(isThere, own.leaseId.eq(leaseId));
  });
}

/**
 * Deletes an entry's keys at one revision, or in the background if the server cannot be reached. The nonce makes the keys
 * unique, so this is safe to repeat.
 */
export async function removeEntry(
  context: ClientContext,
  entry: QueueEntry,
): Promise<ReleaseResult> {
  const result = await tryToRemove(context, entry);
  if (result === "unknown" || entry.wasUncertain) releaseLater(context, entry);
  return result;
}

/** Deletes the entry's keys, or the given ones, in the background. */
export function releaseLater(
  context: ClientContext,
  entry: QueueEntry,
  keys: readonly string[] = [...entry.keys, ...entry.companionKeys],
): void {
  for (const key of keys) {
    discardEntry(context, entry, key, { again: entry.wasUncertain });
  }
}

async function tryToRemove(context: ClientContext, entry: QueueEntry): Promise<ReleaseResult> {
  const { session, nonce, wasUncertain } = entry;
  const { signal } = session;
  const remove = () => context.shared(EntryRequests).delete(entry, signal);
  let wasRepeated = false;
  try {
    const { succeeded } = await remove().catch((error: unknown) => {
      if (!isUncertain(error) || signal.aborted) throw error;
      wasRepeated = true;
      return remove();
    });
    // If the second attempt found no key, the first most likely deleted it.
    if (wasRepeated) return "released";
    if (!succeeded) return "already-lost";
    if (nonce !== null && !wasUncertain) context.shared(EntryNonces).giveBack(session, nonce);
    return "released";
  } catch {
    return "unknown";
  }
}
