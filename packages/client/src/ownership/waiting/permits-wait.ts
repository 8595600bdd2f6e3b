import { bytesOf } from "@conclave/base";
import { compare } from "../../etcd/kv/compare.ts";
import { textOf } from "../../etcd/kv/keys.ts";
import { op } from "../../etcd/kv/op.ts";
import { onFirst, untilEvent } from "../../etcd/watch/until-event.ts";
import { retry } from "../../support/runtime/retry.ts";
import { NOTIFYING_SUFFIX } from "../mutex/entry.ts";
import type { Entry } from "../mutex/mutex.ts";
import { NEXT_MAX, type SeenEntry, type View, waitersIn } from "../mutex/order.ts";

/** How long a waiter relies on a single entry ahead of it, whose process may be dead, ms. */
const ONE_NOTIFIER_MS = 500;

/**
 * Waits for permits of a large semaphore. Any holder may free one, so the first {@link NEXT_MAX}
 * waiters watch the whole queue. Each later waiter watches the entry that many positions ahead,
 * which is rewritten when it is granted, and after a while those in between too. A release
 * therefore wakes only a few waiters, however many there are.
 * @returns null for a waiter that has to watch the whole queue; otherwise resolves when it has to
 *   read again
 * @throws the signal's reason
 */
export function untilNotified(entry: Entry, view: View, signal: AbortSignal): Promise<null> | null {
  const { context } = entry;
  const startRevision = view.revision + 1;
  const waiters = waitersIn(view.queues[0]!.ahead);
  // Only entries with the suffix are rewritten when they are granted.
  const notifiers = waiters.slice(-NEXT_MAX).filter(isNotifying);
  if (waiters.length < NEXT_MAX || notifiers.length === 0) return null;
  return untilEvent(signal, (onEvents, onFailed) => {
    const watch = ({ key }: SeenEntry) => {
      const range = context.namespace.rangeOf({ key: bytesOf(key) });
      return context.hub.open({ ...range, startRevision }, { onEvents, onFailed });
    };
    const own = onFirst(context, "delete", entry.keys[0]!, startRevision, onEvents, onFailed);
    const watches = [watch(notifiers[0]!), own];
    const widen = () => watches.push(...notifiers.slice(1).map(watch));
    const timer = context.runtime.clock.setTimer(ONE_NOTIFIER_MS, widen);
    const close = (): void => {
      timer.cancel();
      for (const each of watches) each.close();
    };
    return [{ close }];
  }).then(() => null);
}

const isNotifying = ({ key, claim }: SeenEntry): boolean =>
  claim.kind === "permits" && textOf(bytesOf(key)).endsWith(NOTIFYING_SUFFIX);

/** Rewrites, in the background, an entry that was granted after a wait: see {@link untilNotified}. */
export function notifyGranted(entry: Entry): void {
  const { context, keys, createRevision, leaseId, value, session } = entry;
  const [key, signal] = [keys[0]!, session.internalSignal];
  const txn = context.txn().if(compare({ key }).modRevision.eq(createRevision));
  const put = op.put(key, value, { leaseId });
  const write = () => txn.then(put).commitAs("idempotent", { signal });
  // If this fails, the waiters behind it wake at its release.
  retry(context.runtime, { signal }, write).catch(() => {});
}
