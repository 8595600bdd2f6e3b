import type { Claim } from "@conclave/wire";
import { pause } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import { allOf, type Comparison, compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import type { Bytes } from "../kv/keys.ts";
import { type Op, op, type RangeOptions, type RangeResult } from "../kv/op.ts";
import { Backoff, FOREGROUND_DELAY, isOutage, isUncertain, retry } from "../retry.ts";
import { assertHadSpace } from "../session/full-store.ts";
import type { Session } from "../session/session.ts";
import { discardEntry, type LeaseRef } from "./cleanup.ts";
import { EntryNonces } from "./entry-nonces.ts";
import type { LocalTurn } from "./local-queue.ts";
import { LocalQueues } from "./local-queue.ts";
import {
  isGrantedJointly,
  isWide,
  obstacles,
  placesBefore,
  tellingCount,
  type View,
} from "./order.ts";

/** Which kind of ownership a queue decides about, for the code of its errors. */
export type LossCode = "LOCK_LOST" | "LEADERSHIP_LOST";

/** What is put into the queues. */
export interface Entering {
  /** The queues: one, or several at once, all or none. */
  readonly names: readonly string[];
  readonly claim: Claim;
  /** What the entry says about who waits. */
  readonly value: Bytes;
  readonly session: Session;
  /** Tells entries of one kind from others by their keys. Default: none. */
  readonly suffix?: string;
  /**
   * The turn of its task, if that is one of those that stand one behind the other in the queue, in the order in which they asked, and
   * take over from each other: of one name, exclusive and without companions. Whoever took it ends it. Default: none.
   */
  readonly local?: LocalTurn | null;
  /** Whether to go on asking while the cluster is away, until the signal aborts. Default: one call's retries. */
  readonly isPatient?: boolean;
  /** Keys that are created with the entry on leases of their own, and deleted with it. */
  readonly companions?: readonly Companion[];
}

export interface Companion {
  readonly key: string;
  readonly leaseId: bigint;
  readonly value: Bytes;
}

/**
 * One place in the queue of a name: the key `<name>/<lease hex>-<nonce>`, ordered by create revision. With several names it
 * is one such key in each queue, created at one revision: whoever is before it in one queue is before it in all, so
 * that entries never wait for each other in a circle.
 *
 * Any key under the prefix takes part in the queue, which is how Go's `concurrency` package, `etcdctl lock` and
 * `elect`, and the `v3lock` and `v3election` services see it too. The nonce gives each attempt a key of its own, so that
 * two holds on one session are two, and an answer that got lost is settled by looking for the key. Those of entries that
 * are gone for certain are used again: see {@link EntryNonces}.
 */
export interface QueueEntry {
  readonly names: readonly string[];
  readonly claim: Claim;
  /** In each queue, in the order of `names`. */
  readonly keys: readonly string[];
  readonly companionKeys: readonly string[];
  readonly session: Session;
  readonly leaseId: bigint;
  /** In all of its keys; null if it is not to be used again. */
  nonce: string | null;
  /** Orders the queue; the fence of whoever is granted it. */
  readonly createRevision: number;
  /**
   * Whether an attempt to create the keys was answered by silence. Such a request may still be under way somewhere and
   * create them again after they were deleted.
   */
  readonly wasUncertain: boolean;
  /** Whether nothing stood in its way when it was created. */
  readonly wasGranted: boolean;
  /** Tells the task of this client that comes next how it ends. Null: that has to ask the server. */
  readonly local: LocalTurn | null;
  /** Another task of this client that stood directly before it when it was created, if there was one. */
  readonly ahead: LocalTurn | null;
  /** What was read when it was created, if that tells a wide claim whom to wait for. */
  readonly view?: View | undefined;
  /** What the entry was created with. */
  readonly value?: Bytes;
}

/** What a thief writes into the entries of those whom it robs, before it deletes them. */
export const STOLEN = "stolen";

export const queuePrefix = (name: string): string => `${name}/`;

/** Ends the keys of candidates, which can step back for one another; a lock in the same queue cannot. */
export const CANDIDATE_SUFFIX = "c";

/** Ends the keys of wide claims: they are written anew when they were waiting, and are granted. */
export const TELLING_SUFFIX = "p";

/** The key of an entry on `leaseId`. */
export function entryKey(name: string, leaseId: bigint, nonce: string): string {
  return `${queuePrefix(name)}${leaseId.toString(16)}-${nonce}`;
}

/** True while nobody stands in the queue of a name. */
export function nobodyIn(name: string): Comparison {
  return compare({ prefix: queuePrefix(name) }).leaseId.eq(0n);
}

/**
 * Puts a new entry at the end of its queues, at one revision. On any failure the entry is gone, or will be.
 * @throws ConclaveError (FAILED_PRECONDITION: the claim contradicts those before it), SessionLostError, or the signal's reason
 */
export async function enterQueue(
  context: ClientContext,
  entering: Entering,
  signal: AbortSignal,
): Promise<QueueEntry> {
  const { session, names, claim, value, local = null, isPatient = false } = entering;
  const { suffix = isWide(claim) ? TELLING_SUFFIX : "" } = entering;
  const persist = <Result>(step: () => Promise<Result>) =>
    isPatient ? retry(context.runtime, { signal }, step) : step();
  const leaseId = await persist(() => session.open({ signal }));
  const nonce = context.shared(EntryNonces).take(session);
  const keys = names.map((name) => entryKey(name, leaseId, nonce) + suffix);
  const companionKeys = (entering.companions ?? []).map(({ key }) => key);
  const entry = { names, claim, value, keys, companionKeys, session, leaseId, nonce, local };
  let wasUncertain = false;
  const { clock, prng } = context.runtime;
  const backoff = new Backoff(prng, FOREGROUND_DELAY.minMs, FOREGROUND_DELAY.maxMs);
  try {
    for (;;) {
      try {
        const created = await createInOrder(context, entering, entry, signal);
        return { ...entry, wasUncertain, ...created };
      } catch (error) {
        const mayAskAgain = isUncertain(error) || (isPatient && isOutage(error));
        if (!mayAskAgain || signal.aborted) throw error;
        wasUncertain ||= isUncertain(error);
        local?.repeat();
        const found = await persist(() => context.kv.get(keys[0]!, { signal }));
        if (found === null) {
          assertHadSpace(error);
          await pause(clock, backoff.nextDelayMs(), signal);
          continue; // The same keys again: creating them twice is not possible.
        }
        const { createRevision } = found;
        local?.stand(createRevision);
        return { ...entry, wasUncertain, createRevision, wasGranted: false, ahead: null };
      }
    }
  } catch (error) {
    const wasSent = local === null || local.key !== "";
    if (!wasSent) context.shared(EntryNonces).giveBack(session, nonce);
    const everyKey = wasSent ? [...keys, ...companionKeys] : [];
    throw abandoned(context, entry, everyKey, signal, error, { isOneRequest: !wasUncertain });
  }
}

/** Cleans up after an entry that was given up, and returns the error to throw. */
export function abandoned(
  context: ClientContext,
  lease: LeaseRef,
  keys: readonly string[],
  signal: AbortSignal,
  error: unknown,
  { isOneRequest }: { readonly isOneRequest: boolean },
): unknown {
  const { session } = lease;
  if (error instanceof ConclaveError && error.code === "LEASE_NOT_FOUND") {
    session.onLeaseNotFound();
    return session.signal.reason;
  }
  for (const key of keys) discardEntry(context, lease, key, { again: true, isOneRequest });
  return signal.aborted ? signal.reason : error;
}

type Asked = Pick<QueueEntry, "keys" | "leaseId" | "local">;
type Created = Pick<QueueEntry, "createRevision" | "wasGranted" | "ahead" | "view">;

/** Creates it behind the one that was asked for before it, whatever the order in which the server takes requests. */
async function createInOrder(
  context: ClientContext,
  entering: Entering,
  asked: Asked,
  signal: AbortSignal,
): Promise<Created> {
  const localQueues = context.shared(LocalQueues);
  const ahead = asked.local?.ahead ?? null;
  if (ahead?.isUnderWay && localQueues.reliesOnOrder()) {
    const created = await createEntry(context, entering, asked, ahead, signal);
    if (created !== null) return created;
    asked.local?.repeat();
    await ahead.untilAnswered(signal);
    if (ahead.stoodAtOnce) localQueues.noteDisorder();
  }
  // Without a pause if there is none before it: whoever asks next relies on this request having been made.
  if (ahead !== null) await ahead.untilAnswered(signal);
  return (await createEntry(context, entering, asked, null, signal))!;
}

/** @returns null if `ahead` does not stand in the queue */
async function createEntry(
  context: ClientContext,
  { names, claim, value, companions = [] }: Entering,
  { keys, leaseId, local }: Asked,
  ahead: LocalTurn | null,
  signal: AbortSignal,
): Promise<Created | null> {
  const puts = [
    ...keys.map((key) => op.put(key, value, { leaseId })),
    ...companions.map((each) => op.put(each.key, each.value, { leaseId: each.leaseId })),
  ];
  const conditions = keys.map((key) => compare({ key }).absent());
  if (ahead !== null) conditions.push(compare({ key: ahead.key }).exists());
  // An exclusive claim only has to know who is before it, if anybody; others, what those before them ask for. Its own keys
  // may all lie in one queue, those of `order` and `order/42` in the first.
  const ownCount = names.length + companions.length;
  const reads = names.flatMap((name) =>
    wantedOf(claim, ownCount).map((wanted) => op.getAll({ prefix: queuePrefix(name) }, wanted)),
  );
  const txn = context
    .txn()
    .if(...conditions)
    .then(...(puts as Op<unknown>[]), ...reads)
    .else(op.get(keys[0]!), ...reads);
  local?.send(keys[0]!, context.runtime.clock.nowMs());
  const { revision, succeeded, results } = await txn.commit({ signal });
  const found = succeeded ? null : (results[0] as KeyValue | null);
  if (ahead !== null && !succeeded && found === null) return null;
  const createRevision = found?.createRevision ?? revision;
  // Now, for the answer for whoever is behind it may have come with this one.
  local?.stand(createRevision);
  const ranges = results.slice(-reads.length) as RangeResult[];
  const queues = isWide(claim) ? [joined(ranges)] : ranges;
  // The keys of one entry, companions included, share its revision.
  const older = queues.map(({ items }) =>
    items.filter((other) => other.createRevision < createRevision),
  );
  const wasGranted =
    claim.kind === "exclusive"
      ? // Of an entry that was found at a second attempt, the newest may be younger, and hide those before it.
        succeeded && older.every(({ length }) => length === 0)
      : await isGrantedJointly(names, claim, createRevision, queues, (name) =>
          context.kv.getAll({ prefix: queuePrefix(name) }, { signal }),
        );
  const [last] = succeeded && local !== null ? older[0]! : [];
  const view = isWide(claim) && succeeded ? viewOf(claim, revision, queues[0]!) : undefined;
  const standsAhead = last === undefined ? null : context.shared(LocalQueues).find(names[0]!, last);
  return { createRevision, wasGranted, ahead: standsAhead, view };
}

/** What a new entry sees before it, if that tells whom it has to wait for: keys without a lease may hide the others. */
function viewOf(claim: Claim, revision: number, queue: RangeResult): View | undefined {
  const ahead = placesBefore(revision, queue);
  const isTold = obstacles(claim, ahead).length > 0;
  return isTold ? { revision, ahead, isWhole: !queue.more } : undefined;
}

/** As much of a queue as tells whether a claim has to wait, and agrees with the others there: of what is shared, all. */
function wantedOf(claim: Claim, ownCount: number): readonly RangeOptions[] {
  const count = tellingCount(claim);
  if (count === 0) return [{}];
  const newest = { limit: count + ownCount, sort: { by: "create", order: "descend" } } as const;
  if (claim.kind === "exclusive") return [{ ...newest, keysOnly: true }];
  const oldest = { ...newest, sort: { by: "create" } } as const;
  return isWide(claim) ? [{ ...oldest, limit: 1 + ownCount }, newest] : [oldest];
}

/** Two parts of a queue, the oldest entries and the newest, as one. */
function joined([oldest, newest]: readonly RangeResult[]): RangeResult {
  const isNew = new Set(newest!.items.map(({ keyText }) => keyText));
  const others = oldest!.items.filter(({ keyText }) => !isNew.has(keyText));
  return { ...newest!, items: [...others, ...newest!.items] };
}

/**
 * How giving up a hold went.
 * - `released`: it was ours until now, and is no longer
 * - `already-lost`: someone else had ended it before
 * - `unknown`: the server could not be asked; the key is deleted in the background, or expires with the session
 */
export type ReleaseResult = "released" | "already-lost" | "unknown";

/**
 * Conditions, one for each key of the entry: it stands as it was created, on the lease it was created on. A term that was
 * resumed elsewhere kept its key, and a stolen lock has it still: only the lease tells. Entries of several names are
 * never moved, and spare the conditions for more names.
 */
export function entryGuards({ keys, createRevision, leaseId }: QueueEntry): readonly Comparison[] {
  return keys.map((key) => {
    const own = compare({ key });
    const isThere = own.createRevision.eq(createRevision);
    return keys.length > 1 ? isThere : allOf(isThere, own.leaseId.eq(leaseId));
  });
}

/**
 * Deletes an entry's keys if they are all still ours, at one revision; what cannot be asked for now is done in the
 * background. The nonce makes the keys ours alone, so this is safe to repeat.
 */
export async function removeEntry(
  context: ClientContext,
  entry: QueueEntry,
): Promise<ReleaseResult> {
  const result = await tryToRemove(context, entry);
  if (result === "unknown" || entry.wasUncertain) releaseLater(context, entry);
  return result;
}

/** Has whatever is left of the entry, or some of its keys, deleted in the background. */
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
  const deletes = [...entry.keys, ...entry.companionKeys].map((key) => op.delete(key));
  // Of several keys some may be gone, and the others are to go too.
  const rest = deletes.length > 1 ? deletes : [];
  const remove = () =>
    context
      .txn()
      .if(...entryGuards(entry))
      .then(...deletes)
      .else(...rest)
      .commit({ signal });
  let wasRepeated = false;
  try {
    const { succeeded } = await remove().catch((error: unknown) => {
      if (!isUncertain(error) || signal.aborted) throw error;
      wasRepeated = true;
      return remove();
    });
    // Gone at the second attempt: most likely by the first.
    if (wasRepeated) return "released";
    if (!succeeded) return "already-lost";
    if (nonce !== null && !wasUncertain) context.shared(EntryNonces).giveBack(session, nonce);
    return "released";
  } catch {
    return "unknown";
  }
}
