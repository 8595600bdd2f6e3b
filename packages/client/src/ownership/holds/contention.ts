import { claimOf } from "@conclave/wire";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { untilEvent } from "../../etcd/watch/until-event.ts";
import { isKeyOf, keyTextOf } from "../mutex/longer-names.ts";
import type { Entry } from "../mutex/mutex.ts";
import { blocks, entriesIn, isEntry, queuePrefix, waitersIn } from "../mutex/order.ts";
import { LocalQueues } from "../waiting/local-queue.ts";
import { QueueWatches } from "../waiting/queue-watch.ts";

/**
 * A watch replays every entry since the holder's own. After a wait of more revisions than this,
 * the holder first reads the newest entry, which is usually a waiter.
 */
const REPLAYED_MAX = 16;

/**
 * Resolves when another task of this client, or any later entry, waits for what the entry holds. Never rejects; stays
 * pending if the watch fails or `over` aborts first.
 */
export function untilContended(
  entry: Entry,
  grantRevision: number,
  over: AbortSignal,
): Promise<void> {
  const { context, names, claim, createRevision: after } = entry;
  const hasWaiter = async (name: string, newcomers: readonly KeyValue[]): Promise<boolean> => {
    const own = newcomers.filter(({ keyText }) => isKeyOf(name, keyText));
    if (claim.kind !== "permits") return own.some(({ text }) => blocks(claim, claimOf(text)));
    // Whether permits run out depends on the whole queue.
    const { items } = await context.kv.getAll({ prefix: queuePrefix(name) });
    return waitersIn(entriesIn(items)).some(
      (each) => each.createRevision > after && isKeyOf(name, keyTextOf(each)),
    );
  };
  const watch = (name: string, resolve: () => void) =>
    context.singleton(QueueWatches).open("queued", name, {
      after,
      onChanges: (pairs) => hasWaiter(name, pairs).then((isSo) => isSo && resolve(), ignore),
      // Compacted events may have hidden a waiter, and a false report is harmless.
      onFailed: ({ code }) => code === "COMPACTED" && resolve(),
    });
  const readAndWatch = (name: string, resolve: () => void) => {
    let watching: { close(): void } | undefined;
    let isClosed = false;
    context.kv
      .getAll(queuePrefix(name), {
        sort: { by: "create", order: "descend" },
        limit: 1,
        signal: over,
      })
      .then(({ items }) => items.filter((it) => isEntry(it) && it.createRevision > after))
      .then((newest) => newest.length > 0 && hasWaiter(name, newest))
      .catch(() => false)
      .then((isSo) => {
        if (isSo) resolve();
        else if (!isClosed) watching = watch(name, resolve);
      })
      .catch(ignore);
    const close = (): void => {
      isClosed = true;
      watching?.close();
    };
    return { close };
  };
  const follow = grantRevision - after > REPLAYED_MAX ? readAndWatch : watch;
  // A local task that waits for a slot to request a shared lock may not have to wait for this one.
  const local = claim.kind === "exclusive" ? names : [];
  return untilEvent(over, (resolve) => [
    ...local.map((name) => context.singleton(LocalQueues).of(name).onWaiting(resolve)),
    ...names.map((name) => follow(name, resolve)),
  ]).catch(() => new Promise(ignore));
}

const ignore = (): void => {};
