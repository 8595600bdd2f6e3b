import { compare } from "../../etcd/kv/compare.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { type Op, op } from "../../etcd/kv/op.ts";
import { discardEntry } from "../../ownership/mutex/cleanup.ts";
import { STOLEN } from "../../ownership/mutex/entry.ts";
import { isKeyOf, longerNameError } from "../../ownership/mutex/longer-names.ts";
import type { Entry } from "../../ownership/mutex/mutex.ts";
import { isEntry, queuePrefix } from "../../ownership/mutex/order.ts";
import { isUncertain } from "../../support/runtime/retry.ts";

/** Entries removed in one transaction. Each takes two of its 128 conditions and operations. */
const VICTIMS_AT_A_TIME = 60;

/**
 * Removes earlier entries from one of the entry's queues. Each victim's key is first overwritten on the thief's lease, which
 * tells its holder that it was stolen, and then deleted.
 * @param onTaken called when a victim has lost its entry, or may have
 * @returns false when no earlier entry is left
 * @throws ConclaveError FAILED_PRECONDITION if one belongs to a longer name, and must stay
 */
export async function stealSome(
  entry: Entry,
  name: string,
  signal: AbortSignal,
  onTaken: () => void,
): Promise<boolean> {
  const { context, leaseId } = entry;
  const victims = await nextVictims(entry, name, signal);
  if (victims.length === 0) return false;
  // A key that was deleted meanwhile must not be created again.
  const stillThere = victims.map((it) =>
    compare({ key: it.key }).createRevision.eq(it.createRevision),
  );
  const txn = context.txn().if(...stillThere);
  let mayBeMarked = false;
  const onUncertainRetry = (): void => {
    mayBeMarked = true;
  };
  const commit = async (ops: Op<unknown>[]): Promise<boolean> =>
    (await txn.then(...ops).commitAs("idempotent", { signal, onUncertainRetry })).succeeded;
  try {
    const isMarked = await commit(victims.map(({ key }) => op.put(key, STOLEN, { leaseId })));
    mayBeMarked ||= isMarked;
    if (!mayBeMarked) return true;
    const isDeleted = isMarked && (await commit(victims.map(({ key }) => op.delete(key))));
    // One of them is gone. The others cannot be left to the next call, which may be cancelled.
    if (!isDeleted) await Promise.all(victims.map(({ key }) => deleteIfMarked(entry, key, signal)));
  } catch (error) {
    if (!mayBeMarked && !isUncertain(error)) throw error;
    // The keys may be on our lease now, and would block the name for as long as it lives. An
    // entry without a mark goes too, because a request in flight could still mark it.
    for (const { keyText, createRevision } of victims) {
      discardEntry(context, entry, keyText, { again: false, identity: { createRevision } });
    }
    onTaken();
    throw error;
  }
  onTaken();
  return true;
}

async function nextVictims(thief: Entry, name: string, signal: AbortSignal): Promise<KeyValue[]> {
  const ahead = { maxCreateRevision: thief.createRevision - 1, signal };
  const { items } = await thief.context.kv.getAll({ prefix: queuePrefix(name) }, ahead);
  const entries = items.filter(isEntry);
  const other = entries.find(({ keyText }) => !isKeyOf(name, keyText));
  if (other !== undefined) throw longerNameError(name, other.keyText);
  return entries.slice(0, VICTIMS_AT_A_TIME);
}

async function deleteIfMarked(thief: Entry, key: Uint8Array, signal: AbortSignal): Promise<void> {
  const { leaseId, value } = compare({ key });
  await thief.context
    .txn()
    .if(leaseId.eq(thief.leaseId), value.eq(STOLEN))
    .then(op.delete(key))
    .commitAs("idempotent", { signal });
}
