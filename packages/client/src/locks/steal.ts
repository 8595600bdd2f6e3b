import type { ClientContext } from "../context.ts";
import { compare } from "../kv/compare.ts";
import { type Op, op } from "../kv/op.ts";
import { discardEntry } from "../ownership/cleanup.ts";
import { STOLEN } from "../ownership/entry.ts";
import type { Entry } from "../ownership/mutex.ts";
import { isEntry, queuePrefix } from "../ownership/order.ts";
import { isUncertain, retry } from "../retry.ts";

/** Entries removed in one transaction. Each takes two of its 128 conditions and operations. */
const VICTIMS_AT_A_TIME = 60;

/**
 * Removes all earlier entries from the entry's queues. Each victim's key is first overwritten on the thief's lease, which
 * tells its holder that it was stolen, and then deleted.
 */
export async function removeThoseAhead(
  context: ClientContext,
  entry: Entry,
  signal: AbortSignal,
  retryIf: (error: unknown) => boolean,
): Promise<void> {
  try {
    for (const name of entry.names) {
      const remove = () => removeSome(context, entry, name, signal);
      while (await retry(context.runtime, { signal, retryIf }, remove));
    }
  } catch (error) {
    throw signal.aborted ? signal.reason : error;
  }
}

/** @returns false when no earlier entry is left */
async function removeSome(
  context: ClientContext,
  entry: Entry,
  name: string,
  signal: AbortSignal,
): Promise<boolean> {
  const { items } = await context.kv.getAll(
    { prefix: queuePrefix(name) },
    { maxCreateRevision: entry.createRevision - 1, signal },
  );
  const victims = items.filter(isEntry).slice(0, VICTIMS_AT_A_TIME);
  if (victims.length === 0) return false;
  // A key that was deleted meanwhile must not be created again.
  const stillThere = victims.map(({ key, createRevision }) =>
    compare({ key }).createRevision.eq(createRevision),
  );
  const commit = (ops: readonly Op<unknown>[]) =>
    context
      .txn()
      .if(...stillThere)
      .then(...ops)
      .commitAs("idempotent", { signal });
  let isMarked = false;
  try {
    const marks = victims.map(({ key }) => op.put(key, STOLEN, { leaseId: entry.leaseId }));
    isMarked = (await commit(marks)).succeeded;
    if (isMarked) await commit(victims.map(({ key }) => op.delete(key)));
  } catch (error) {
    // The keys may be on our lease now, and would block the name for as long as it lives.
    for (const { keyText } of isMarked || isUncertain(error) ? victims : []) {
      discardEntry(context, entry, keyText, { again: entry.wasUncertain });
    }
    throw error;
  }
  return true;
}
