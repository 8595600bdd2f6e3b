import type { ClientContext } from "../context.ts";
import { compare } from "../kv/compare.ts";
import { op } from "../kv/op.ts";
import { onceKeys } from "./keys.ts";

/**
 * Forgets a run of {@link Client.once} as somebody saw it. The lock is not taken, only free: whoever takes it later finds that there is
 * no record.
 * @returns `"busy"`: it is under way; `"changed"`: it is another one, or gone
 */
export async function forgetSeen(
  store: Pick<ClientContext, "txn">,
  name: string,
  modRevision: number,
): Promise<"forgotten" | "busy" | "changed"> {
  const { record, lock } = onceKeys(name);
  const line = { prefix: `${lock}/` };
  const { succeeded, results } = await store
    .txn()
    .if(compare({ key: record }).modRevision.eq(modRevision), compare(line).absent())
    .then(op.delete(record))
    .else(op.getAll(line, { countOnly: true }))
    .commit();
  if (succeeded) return "forgotten";
  return results[0].count > 0 ? "busy" : "changed";
}
