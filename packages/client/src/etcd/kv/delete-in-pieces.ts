import type { CallOptions } from "../../support/arguments/limits.ts";
import { inDoubt } from "../../support/async/abort.ts";
import { hasCode } from "../../support/errors/errors.ts";
import { type Bytes, bytesFrom, endOfPrefix, type Target } from "./keys.ts";
import type { Kv } from "./kv.ts";

/** The keys of the first piece, which are read to find its end. */
const PIECE_KEYS = 10_000;
/** After each accepted piece. At a constant limit, about one piece in five is then refused. */
const GROWTH = 1.2;

/** Whether a request was refused, as it is if it deletes or compares too many keys. */
export const mayBeTooManyKeys = (error: unknown): boolean => hasCode(error, "INVALID_ARGUMENT");

/**
 * Deletes the keys with a prefix in ascending order, in pieces whose size follows what the member
 * accepts. A key that is written meanwhile may remain.
 * @param remove deletes one piece, and resolves with the number of its keys
 * @returns the number of deleted keys
 * @throws ConclaveError, with the outcome `"unknown"` if some keys have been deleted
 */
export async function deleteInPieces(
  kv: Pick<Kv, "getAll">,
  prefix: Bytes,
  options: CallOptions,
  remove: (piece: Target) => Promise<number>,
): Promise<number> {
  let from = bytesFrom(prefix, "prefix");
  const to = from.length === 0 ? undefined : endOfPrefix(from);
  let [deleted, limit] = [0, PIECE_KEYS];
  try {
    for (;;) {
      const { items, more } = await kv.getAll({ from, to }, { ...options, limit, keysOnly: true });
      if (items.length === 0) return deleted;
      const { key } = items.at(-1)!;
      const next = Buffer.concat([key, Uint8Array.of(0)]);
      try {
        // In a range, one very long key can exceed a low limit.
        deleted += await remove(items.length === 1 ? { key } : { from, to: next });
      } catch (error) {
        // Two long keys as its bounds can exceed the size of a request.
        const mayShrink = mayBeTooManyKeys(error) || hasCode(error, "TOO_LARGE");
        if (!mayShrink || items.length === 1) throw error;
        limit = Math.ceil(items.length / 2);
        continue;
      }
      if (!more) return deleted;
      from = next;
      // Later keys may be shorter.
      limit = Math.min(PIECE_KEYS, Math.ceil(limit * GROWTH));
    }
  } catch (error) {
    throw deleted === 0 ? error : inDoubt(error, `${deleted} keys had already been deleted`);
  }
}
