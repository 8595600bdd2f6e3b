import { byteStringOf, bytesOf, utf8ByteString } from "@conclave/base";
import { FilterType } from "@conclave/wire";
import type { ClientContext } from "../context.ts";
import { compare } from "../kv/compare.ts";
import { textOf } from "../kv/keys.ts";
import { op } from "../kv/op.ts";
import { retry } from "../retry.ts";
import { onFirst, untilEvent } from "../watch/until-event.ts";
import { type QueueEntry, queuePrefix, TELLING_SUFFIX } from "./entry.ts";
import { NEXT_MAX, obstacles, type Place, type View, waitersIn } from "./order.ts";

/**
 * Waits as those do who want some of many permits. Each of the holders may make room, so the next {@link NEXT_MAX} waiters watch the
 * whole queue. A waiter behind them watches the one that stands so many places before it, whose entry is written anew when it is
 * granted. So a release is told to a few, however many wait.
 * @returns whether the entry is granted if it still stands; else the caller has to look again
 * @throws the signal's reason
 */
export async function untilRoom(
  context: ClientContext,
  entry: QueueEntry,
  view: View,
  signal: AbortSignal,
): Promise<boolean> {
  const startRevision = view.revision + 1;
  const waiters = waitersIn(view.ahead);
  // Entries of other versions of this SDK are not written anew.
  const teller = waiters.length < NEXT_MAX ? undefined : waiters.slice(-NEXT_MAX).find(isTelling);
  if (teller === undefined) {
    return (await untilEnoughAreGone(context, entry, view, signal)) && view.isWhole;
  }
  const { hub, namespace } = context;
  await untilEvent(signal, (resolve, onFailed) => [
    hub.open(
      { ...namespace.rangeOf({ key: bytesOf(teller.key) }), startRevision },
      { onEvents: resolve, onFailed },
    ),
    onFirst(context, "delete", entry.keys[0]!, startRevision, resolve, onFailed),
  ]);
  return false;
}

const isTelling = ({ key, claim }: Place): boolean =>
  claim.kind === "permits" && textOf(bytesOf(key)).endsWith(TELLING_SUFFIX);

/** Watches the whole queue, but asks the server only when there is room: of many waiters, those wake who are granted. */
async function untilEnoughAreGone(
  { hub, namespace }: ClientContext,
  entry: QueueEntry,
  { ahead, revision }: View,
  signal: AbortSignal,
): Promise<boolean> {
  const prefix = queuePrefix(entry.names[0]!);
  const request = {
    ...namespace.rangeOf({ prefix }),
    startRevision: revision + 1,
    filters: [FilterType.NOPUT],
  };
  const ownKey = utf8ByteString(entry.keys[0]!);
  let left = ahead;
  let hasRoom = false;
  await untilEvent(signal, (resolve, onFailed) => {
    const subscription = hub.open(request, {
      onEvents: (events) => {
        const gone = new Set(events.map(({ kv }) => byteStringOf(namespace.strip(kv!.key))));
        left = left.filter(({ key }) => !gone.has(key));
        hasRoom = obstacles(entry.claim, left).length === 0;
        if (hasRoom || gone.has(ownKey)) resolve();
      },
      onFailed,
    });
    return [subscription];
  });
  return hasRoom;
}

/** Writes an entry anew that waited and is granted now, in the background: see {@link untilRoom}. */
export function tellGranted(context: ClientContext, entry: QueueEntry): void {
  const { keys, createRevision, leaseId, value, session } = entry;
  const { signal } = session;
  const write = () =>
    context
      .txn()
      .if(compare({ key: keys[0]! }).modRevision.eq(createRevision))
      .then(op.put(keys[0]!, value!, { leaseId }))
      .commit({ signal });
  // Those behind it learn of its release, if not of this.
  retry(context.runtime, { signal }, write).catch(() => {});
}
