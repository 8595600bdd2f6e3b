import { byteStringOf, bytesOf } from "@conclave/base";
import { claimOf, FilterType, type KeyValue as WireKeyValue } from "@conclave/wire";
import type { ClientContext } from "../context.ts";
import { LockLostError } from "../errors.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { textOf } from "../kv/keys.ts";
import { op, type RangeResult } from "../kv/op.ts";
import { retry } from "../retry.ts";
import { onFirst, untilEvent } from "../watch/until-event.ts";
import { discardEntry } from "./cleanup.ts";
import { type LossCode, type QueueEntry, queuePrefix } from "./entry.ts";
import { LocalQueues } from "./local-queue.ts";
import {
  disagreement,
  disagreementError,
  isEntry,
  isWide,
  obstacles,
  placeOf,
  tellingCount,
  type View,
  WATCHED_MAX,
} from "./order.ts";
import { tellGranted, untilRoom } from "./permits-wait.ts";

/**
 * How long a task that takes over from another of its client relies on its entry without asking for it, ms. As long again
 * passes, as in every hold, before it watches its key: what becomes of that is known a tenth of a second later at most.
 */
const UNASKED_MAX_MS = 50;

/**
 * Waits until the entry is granted in all of its queues, and proves it by a linearizable read that finds its keys: a
 * waiter whose own key went away must not take the lead (failure mode 4, the phantom leader). Directly behind another task
 * of this client it is granted when that gives up its hold, and an entry that was created a moment ago is proof enough; what
 * becomes of an older one is found out then, for nothing is watched meanwhile.
 * On any failure the entry is gone, or will be.
 * @returns the revision of that read, or of the creation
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
      const unaskedMs = context.runtime.clock.nowMs() - entry.local!.sentAtMs;
      if (unaskedMs <= UNASKED_MAX_MS) return entry.createRevision;
      return await findAllKeys(context, entry, code, signal);
    }
    // Nobody can come before it any more, so what was granted in one queue stays granted while it waits in the next.
    let revision = 0;
    for (const at of entry.names.keys()) {
      revision = await waitInQueue(context, entry, at, code, signal);
    }
    if (isWide(entry.claim)) tellGranted(context, entry);
    if (entry.names.length === 1) return revision;
    return await findAllKeys(context, entry, code, signal);
  } catch (error) {
    for (const key of [...entry.keys, ...entry.companionKeys]) {
      discardEntry(context, entry, key, { again: entry.wasUncertain });
    }
    throw signal.aborted ? signal.reason : error;
  }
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
    // Behind the last that keeps out an uncounted claim nobody does: what is left to look at lies before it.
    if (entry.claim.kind !== "permits") newest = inTheWay[0]!.createRevision;
    if (inTheWay.length > WATCHED_MAX) {
      const hasRoom = await untilRoom(context, entry, view, signal);
      if (hasRoom) return await findAllKeys(context, entry, code, signal);
    } else {
      const watched = [...inTheWay.map(({ key }) => bytesOf(key)), entry.keys[at]!];
      await untilOneGoes(context, watched, revision + 1, signal);
    }
  }
}

/**
 * The entry's key and those before it, at one revision: all of them, or as many of the last as tell that it has to wait.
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
  const { newest, limit = tellingCount(claim) } = among;
  const name = entry.names[at]!;
  const before = op.getAll(
    { prefix: queuePrefix(name) },
    {
      maxCreateRevision: newest,
      sort: { by: "create", order: "descend" },
      keysOnly: claim.kind === "exclusive",
      limit,
    },
  );
  const { revision, results } = await retry(context.runtime, { signal }, () =>
    context.txn().then(op.get(entry.keys[at]!), before).commit({ signal }),
  );
  const [own, queue] = results as [KeyValue | null, RangeResult];
  if (own?.createRevision !== entry.createRevision) throw goneError(entry, code);
  const ahead = queue.items.filter(isEntry).map(placeOf).reverse();
  // Judged when it entered, unless the answer was lost. Those who came later and were refused do not count.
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
  const { revision, results } = await retry(context.runtime, { signal }, () =>
    context
      .txn()
      .then(...entry.keys.map((key) => op.get(key)))
      .commit({ signal }),
  );
  const isOurs = (found: unknown) =>
    (found as KeyValue | null)?.createRevision === entry.createRevision;
  if (!results.every(isOurs)) throw goneError(entry, code);
  return revision;
}

function goneError(entry: QueueEntry, code: LossCode): LockLostError {
  return new LockLostError(code, "not-applied", entry.names.join(", "), "deleted");
}

/** Resolves when one of some keys is deleted at or after a revision, or the answer may have been compacted away. */
function untilOneGoes(
  context: ClientContext,
  keys: readonly (string | Uint8Array)[],
  startRevision: number,
  signal: AbortSignal,
): Promise<void> {
  return untilEvent(signal, (resolve, onFailed) =>
    keys.map((key) => onFirst(context, "delete", key, startRevision, resolve, onFailed)),
  );
}

const NO_BYTES = new Uint8Array(0);

/**
 * Resolves when somebody asks for what the entry holds: another task of this client, or anybody behind it in one of its
 * queues. Never rejects; it stays pending if the watch fails or `over` aborts first.
 */
export function untilContended(
  context: ClientContext,
  entry: QueueEntry,
  over: AbortSignal,
): Promise<void> {
  return new Promise((resolve) => {
    const stops: (() => void)[] = [];
    const end = () => {
      for (const stop of stops.splice(0)) stop();
    };
    const onContended = () => {
      resolve();
      end();
    };
    over.addEventListener("abort", end, { once: true });
    for (const name of entry.names) {
      // Who waits here for a turn to ask for what is shared, has not asked yet.
      if (entry.claim.kind === "exclusive") {
        stops.push(context.shared(LocalQueues).of(name).onWaiting(onContended));
      }
      stops.push(onNewcomer(context, entry, name, onContended));
    }
    if (over.aborted) end();
  });
}

/** Whether a newcomer may have to wait for our entry. */
function isKeptOut({ claim, createRevision }: QueueEntry, newcomer: WireKeyValue): boolean {
  const ours = { key: byteStringOf(NO_BYTES), createRevision, claim };
  return obstacles(claimOf(textOf(newcomer.value)), [ours]).length > 0;
}

const isNewEntry = ({ createRevision, modRevision, lease }: WireKeyValue): boolean =>
  createRevision === modRevision && lease !== 0n;

function isSomebodyWaitingBehind(
  { createRevision }: QueueEntry,
  queue: readonly KeyValue[],
): boolean {
  const places = queue
    .filter(isEntry)
    .map(placeOf)
    .sort((a, b) => a.createRevision - b.createRevision);
  return places.some(
    (place, at) =>
      place.createRevision > createRevision &&
      obstacles(place.claim, places.slice(0, at)).length > 0,
  );
}

/** Calls back when an entry was created after ours: from the revision after it on nothing is missed. */
function onNewcomer(
  context: ClientContext,
  entry: QueueEntry,
  name: string,
  callback: () => void,
): () => void {
  const { hub, namespace } = context;
  const prefix = queuePrefix(name);
  // With those before it, a counted claim may be one too many: the whole queue tells. Who cannot look, does not yield.
  const lookForWaiters = () => {
    const { kv } = context;
    void kv.getAll({ prefix }).then(
      ({ items }) => {
        if (isSomebodyWaitingBehind(entry, items)) callback();
      },
      () => {},
    );
  };
  const request = {
    ...namespace.rangeOf({ prefix }),
    startRevision: entry.createRevision + 1,
    filters: [FilterType.NODELETE],
  };
  const subscription = hub.open(request, {
    onEvents: (events) => {
      const newcomers = events.flatMap(({ kv }) => (isNewEntry(kv!) ? [kv!] : []));
      if (entry.claim.kind === "permits" && newcomers.length > 0) lookForWaiters();
      else if (newcomers.some((newcomer) => isKeptOut(entry, newcomer))) callback();
    },
    // Newcomers whose creation was compacted away are as good as seen: to yield for nobody does no harm.
    onFailed: (error) => {
      if (error.code === "COMPACTED") callback();
    },
  });
  return () => subscription.close();
}
