import { bytesOf } from "@conclave/base";
import type { ClientContext } from "../context.ts";
import { LockLostError } from "../errors.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { op } from "../kv/op.ts";
import { retry } from "../retry.ts";
import { onFirst, untilEvent } from "../watch/until-event.ts";
import { type LossCode, type QueueEntry, releaseLater } from "./entry.ts";
import { FrontWatches } from "./front-watch.ts";
import {
  decidingCount,
  disagreement,
  disagreementError,
  FRONT_MAX,
  isEntry,
  isWide,
  obstacles,
  placeOf,
  queuePrefix,
  type View,
  WATCHED_MAX,
} from "./order.ts";
import { notifyGranted, untilPermits } from "./permits-wait.ts";

/**
 * How long a task that takes over locally trusts its new entry without reading it, ms. The hold starts to watch its key
 * after the same time again, so a deletion is noticed within 100 ms.
 */
const UNVERIFIED_MAX_MS = 50;

/**
 * Waits until the entry is granted in all of its queues. A waiter whose own key is gone must not become the holder (failure mode
 * 4), so the grant is confirmed by a linearizable read, or by a watch that includes that key. An entry directly behind another
 * task of this client is granted when that task releases, and needs the read only if it is older than
 * {@link UNVERIFIED_MAX_MS}. After any failure the entry is gone, or will be deleted.
 * @returns the revision that proves the grant
 * @throws LockLostError if the entry is gone; the signal's reason
 */
export async function waitUntilGranted(
  context: ClientContext,
  entry: QueueEntry,
  code: LossCode,
  signal: AbortSignal,
): Promise<number> {
  try {
    if ((await entry.ahead?.untilOver(signal)) === "given-up") {
      const unverifiedMs = context.runtime.clock.nowMs() - entry.local!.sentAtMs;
      if (unverifiedMs <= UNVERIFIED_MAX_MS) return entry.createRevision;
      return await findAllKeys(context, entry, code, signal);
    }
    // No entry can get ahead of it, so a grant in one queue holds while it waits in the next.
    let revision = 0;
    for (const at of entry.names.keys()) {
      revision = await waitInQueue(context, entry, at, code, signal);
    }
    if (isWide(entry.claim)) notifyGranted(context, entry);
    if (entry.names.length === 1) return revision;
    return await findAllKeys(context, entry, code, signal);
  } catch (error) {
    releaseLater(context, entry);
    if (error instanceof LockLostError) await checkLease(context, entry, signal);
    throw signal.aborted ? signal.reason : error;
  }
}

/** Ends the session if the entry went with its lease, so that the caller can queue again on a new one. Never rejects. */
async function checkLease(
  { runtime, leases }: ClientContext,
  { session, leaseId }: QueueEntry,
  signal: AbortSignal,
): Promise<void> {
  const read = () => leases.timeToLive(leaseId, { signal });
  const lease = await retry(runtime, { signal }, read).catch(() => undefined);
  if (lease === null) session.onLeaseNotFound();
}

async function waitInQueue(
  context: ClientContext,
  entry: QueueEntry,
  at: number,
  code: LossCode,
  signal: AbortSignal,
): Promise<number> {
  let newest = entry.createRevision - 1;
  let known = entry.view;
  for (;;) {
    const view = known ?? (await lookAhead(context, entry, at, { newest }, code, signal));
    known = undefined;
    const { revision, ahead } = view;
    const inTheWay = obstacles(entry.claim, ahead);
    if (inTheWay.length === 0) return revision;
    // No entry after the last obstacle blocks a claim without permits, so the next read can start there.
    if (entry.claim.kind !== "permits") newest = inTheWay[0]!.createRevision;
    if (entry.claim.kind === "exclusive" && view.isWhole && ahead.length <= FRONT_MAX) {
      const grantRevision = await context
        .shared(FrontWatches)
        .untilUnblocked(entry, at, view, signal);
      // A watch on etcd that falls behind a compaction can miss the deletion of the own key, so there the grant is read.
      if (grantRevision !== null && context.transport.isConclave) return grantRevision;
    } else if (inTheWay.length > WATCHED_MAX) {
      const hasRoom = await untilPermits(context, entry, view, signal);
      if (hasRoom) return await findAllKeys(context, entry, code, signal);
    } else {
      const watched = [...inTheWay.map(({ key }) => bytesOf(key)), entry.keys[at]!];
      await untilOneIsDeleted(context, watched, revision + 1, signal);
    }
  }
}

/**
 * Reads the entry's key and the entries before it, at one revision: all of them, or enough to prove that it has to wait.
 * @param among `newest`: the last create revision that matters; `limit`: how many to read, 0 for all
 */
async function lookAhead(
  context: ClientContext,
  entry: QueueEntry,
  at: number,
  among: { readonly newest: number; readonly limit?: number },
  code: LossCode,
  signal: AbortSignal,
): Promise<View> {
  const { claim } = entry;
  const { newest, limit = decidingCount(claim) } = among;
  const name = entry.names[at]!;
  const before = op.getAll(
    { prefix: queuePrefix(name) },
    {
      maxCreateRevision: newest,
      sort: { by: "create", order: "descend" },
      limit,
    },
  );
  const read = () => context.readAll({ signal }, op.get(entry.keys[at]!), before);
  const { revision, results } = await retry(context.runtime, { signal }, read);
  const [own, queue] = results;
  if (own?.createRevision !== entry.createRevision) throw goneError(entry, code);
  const ahead = queue.items.filter(isEntry).map(placeOf).reverse();
  // Conflicts were checked at creation, unless that response was lost.
  const isJudged = claim.kind === "exclusive" || !entry.wasUncertain;
  if (queue.more && !(isJudged && obstacles(claim, ahead).length > 0)) {
    return await lookAhead(context, entry, at, { newest, limit: 0 }, code, signal);
  }
  const contradiction = isJudged ? null : disagreement(claim, ahead);
  if (contradiction !== null) throw disagreementError(name, contradiction);
  return { revision, ahead, isWhole: !queue.more };
}

async function findAllKeys(
  context: ClientContext,
  entry: QueueEntry,
  code: LossCode,
  signal: AbortSignal,
): Promise<number> {
  const read = () => context.readAll({ signal }, ...entry.keys.map((key) => op.get(key)));
  const { revision, results } = await retry(context.runtime, { signal }, read);
  const isOurs = (found: KeyValue | null) => found?.createRevision === entry.createRevision;
  if (!results.every(isOurs)) throw goneError(entry, code);
  return revision;
}

function goneError(entry: QueueEntry, code: LossCode): LockLostError {
  return new LockLostError(code, "not-applied", entry.names.join(", "), "deleted");
}

/** Resolves when one of the keys is deleted at or after a revision, or when that event may have been compacted away. */
function untilOneIsDeleted(
  context: ClientContext,
  keys: readonly (string | Uint8Array)[],
  startRevision: number,
  signal: AbortSignal,
): Promise<void> {
  return untilEvent(signal, (resolve, onFailed) =>
    keys.map((key) => onFirst(context, "delete", key, startRevision, resolve, onFailed)),
  );
}
