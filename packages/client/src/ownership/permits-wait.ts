import { bytesOf } from "@conclave/base";
import type { ClientContext } from "../context.ts";
import { compare } from "../kv/compare.ts";
import { textOf } from "../kv/keys.ts";
import { op } from "../kv/op.ts";
import { retry } from "../retry.ts";
import { onFirst, untilEvent } from "../watch/until-event.ts";
import { NOTIFYING_SUFFIX } from "./entry.ts";
import { FrontWatches } from "./front-watch.ts";
import type { Entry } from "./mutex.ts";
import { NEXT_MAX, type Place, type View, waitersIn } from "./order.ts";

/** How long a waiter relies on a single entry ahead of it, whose process may be dead, ms. */
const ONE_NOTIFIER_MS = 500;

/**
 * Waits for permits of a large semaphore. Any holder may free one, so the first {@link NEXT_MAX} waiters watch the whole
 * queue. Each later waiter watches the entry that many places ahead, which is rewritten when it is granted, and after a while
 * those in between too. A release therefore wakes only a few waiters, however many there are.
 * @returns the view that the front watch has proved; null if the caller has to read again
 * @throws the signal's reason
 */
export async function untilPermits(
  context: ClientContext,
  entry: Entry,
  view: View,
  signal: AbortSignal,
): Promise<View | null> {
  const startRevision = view.revision + 1;
  const waiters = waitersIn(view.queues[0]!.ahead);
  // Older versions of this SDK do not rewrite their entries.
  const notifiers = waiters.slice(-NEXT_MAX).filter(isNotifying);
  if (waiters.length < NEXT_MAX || notifiers.length === 0) {
    return await context.shared(FrontWatches).untilUnblocked(entry, view, signal);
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
  return null;
}

const isNotifying = ({ key, claim }: Place): boolean =>
  claim.kind === "permits" && textOf(bytesOf(key)).endsWith(NOTIFYING_SUFFIX);

/** Rewrites, in the background, an entry that was granted after a wait: see {@link untilPermits}. */
export function notifyGranted(context: ClientContext, entry: Entry): void {
  const { keys, createRevision, leaseId, contender, session } = entry;
  const { signal } = session;
  const write = () =>
    context
      .txn()
      .if(compare({ key: keys[0]! }).modRevision.eq(createRevision))
      .then(op.put(keys[0]!, contender.value, { leaseId }))
      .commitAs("idempotent", { signal });
  // If this fails, the waiters behind it wake at its release.
  retry(context.runtime, { signal }, write).catch(() => {});
}
