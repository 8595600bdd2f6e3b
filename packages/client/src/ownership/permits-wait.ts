import { byteStringOf, bytesOf, utf8ByteString } from "@conclave/base";
import { FilterType } from "@conclave/wire";
import type { ClientContext } from "../context.ts";
import { compare } from "../kv/compare.ts";
import { textOf } from "../kv/keys.ts";
import { op } from "../kv/op.ts";
import { retry } from "../retry.ts";
import { onFirst, untilEvent } from "../watch/until-event.ts";
import { NOTIFYING_SUFFIX, type QueueEntry } from "./entry.ts";
import { NEXT_MAX, obstacles, type Place, queuePrefix, type View, waitersIn } from "./order.ts";

/** How long a waiter relies on a single entry ahead of it, whose process may be dead, ms. */
const ONE_NOTIFIER_MS = 500;

/**
 * Waits for permits of a large semaphore. Any holder may free one, so the first {@link NEXT_MAX} waiters watch the whole
 * queue. Each later waiter watches the entry that many places ahead, which is rewritten when it is granted, and after a while
 * those in between too. A release therefore wakes only a few waiters, however many there are.
 * @returns true if the entry is granted provided that it still exists; false if the caller has to read again
 * @throws the signal's reason
 */
export async function untilPermits(
  context: ClientContext,
  entry: QueueEntry,
  view: View,
  signal: AbortSignal,
): Promise<boolean> {
  const startRevision = view.revision + 1;
  const waiters = waitersIn(view.ahead);
  // Older versions of this SDK do not rewrite their entries.
  const notifiers = waiters.slice(-NEXT_MAX).filter(isNotifying);
  if (waiters.length < NEXT_MAX || notifiers.length === 0) {
    return (await untilEnoughAreGone(context, entry, view, signal)) && view.isWhole;
  }
  const { hub, namespace, runtime } = context;
  await untilEvent(signal, (onEvents, onFailed) => {
    const watch = ({ key }: Place) =>
      hub.open(
        { ...namespace.rangeOf({ key: bytesOf(key) }), startRevision },
        { onEvents, onFailed },
      );
    const watches = [
      watch(notifiers[0]!),
      onFirst(context, "delete", entry.keys[0]!, startRevision, onEvents, onFailed),
    ];
    const widen = () => watches.push(...notifiers.slice(1).map(watch));
    const timer = runtime.clock.setTimer(ONE_NOTIFIER_MS, widen);
    const close = (): void => {
      timer.cancel();
      for (const each of watches) each.close();
    };
    return [{ close }];
  });
  return false;
}

const isNotifying = ({ key, claim }: Place): boolean =>
  claim.kind === "permits" && textOf(bytesOf(key)).endsWith(NOTIFYING_SUFFIX);

/** Watches the whole queue and counts locally, so that only waiters that are granted send a request. */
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

/** Rewrites, in the background, an entry that was granted after a wait: see {@link untilPermits}. */
export function notifyGranted(context: ClientContext, entry: QueueEntry): void {
  const { keys, createRevision, leaseId, value, session } = entry;
  const { signal } = session;
  const write = () =>
    context
      .txn()
      .if(compare({ key: keys[0]! }).modRevision.eq(createRevision))
      .then(op.put(keys[0]!, value!, { leaseId }))
      .commitAs("idempotent", { signal });
  // If this fails, the waiters behind it wake at its release.
  retry(context.runtime, { signal }, write).catch(() => {});
}
