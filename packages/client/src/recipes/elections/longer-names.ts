import { bytesOf } from "@conclave/base";
import { op } from "../../etcd/kv/op.ts";
import { onFirst, untilEvent } from "../../etcd/watch/until-event.ts";
import { isCandidateKey } from "../../ownership/mutex/entry.ts";
import { isKeyOf, keyTextOf, longerNameError } from "../../ownership/mutex/longer-names.ts";
import type { Entry, Shortcut } from "../../ownership/mutex/mutex.ts";
import { entriesIn, queuePrefix } from "../../ownership/mutex/order.ts";
import { retry } from "../../support/runtime/retry.ts";

/**
 * Makes a candidate wait for the entries of its own election, and then for the locks of longer
 * names, which end. The leader of a longer name may stay for ever, so the candidate fails once it
 * has no predecessor but such a candidate is ahead of it.
 */
export function pastLongerNames(entry: Entry, usual: Shortcut | undefined): Shortcut {
  const name = entry.names[0]!;
  return (view, signal) => {
    if (view.queues[0]!.ahead.every((each) => isKeyOf(name, keyTextOf(each))))
      return usual?.(view, signal) ?? null;
    return untilPredecessorLeaves(entry, name, signal).then(() => null);
  };
}

/** @throws ConclaveError FAILED_PRECONDITION if a candidate of a longer name, and no entry of `name`, is ahead */
async function untilPredecessorLeaves(
  { context, createRevision, keys }: Entry,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  const queue = op.getAll({ prefix: queuePrefix(name) }, { maxCreateRevision: createRevision - 1 });
  const read = () => context.readAll({ signal }, queue);
  const { results, revision } = await retry(context.runtime, { signal }, read);
  const ahead = entriesIn(results[0].items);
  if (ahead.length === 0) return;
  const own = ahead.findLast((each) => isKeyOf(name, keyTextOf(each)));
  const lasting = own === undefined ? ahead.map(keyTextOf).find(isCandidateKey) : undefined;
  if (lasting !== undefined) throw longerNameError(name, lasting);
  const predecessor = own ?? ahead.at(-1)!;
  await untilEvent(signal, (resolve, onFailed) =>
    [bytesOf(predecessor.key), ...keys].map((key) =>
      onFirst(context, "delete", key, revision + 1, resolve, onFailed),
    ),
  );
}
