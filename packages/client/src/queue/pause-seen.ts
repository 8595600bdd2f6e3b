import type { ClientContext } from "../context.ts";
import { compare } from "../kv/compare.ts";
import { op } from "../kv/op.ts";
import { pausedText, type QueueKeys } from "./format.ts";

/**
 * Pauses a queue, or has it go on, if it is as somebody saw it.
 * @param seen the revision that paused it; 0: it was not paused
 * @returns whether it was so
 */
export async function pauseSeen(
  store: Pick<ClientContext, "txn">,
  keys: QueueKeys,
  seen: number,
  nowMs: number,
): Promise<boolean> {
  const key = keys.of("paused");
  const { succeeded } = await store
    .txn()
    .if(compare({ key }).createRevision.eq(seen))
    .then(seen === 0 ? op.put(key, pausedText(nowMs)) : op.delete(key))
    .commit();
  return succeeded;
}
