import type { Client } from "@conclave/client";
import { ConclaveError } from "@conclave/client";
import { deleteInPieces, mayBeTooManyKeys } from "@conclave/client/internal";
import { KEY_BYTES_PER_KEY } from "@conclave/state-machine";
import { memoryLimitsOf } from "../../member/resources/memory-limits.ts";

type Kv = Pick<Client["kv"], "getAll" | "deleteAll">;

/**
 * A member checks only its own limit, but all members apply the write. So no write is larger than
 * a member with this memory accepts.
 */
const SMALL_MEMBER = { memoryBytes: 512 * 1024 ** 2, heapBytesMax: Infinity };
const KEYS_MAX = memoryLimitsOf(SMALL_MEMBER).keysMax;
const KEY_BYTES_MAX = KEYS_MAX * KEY_BYTES_PER_KEY;
const PAGE_KEYS = 10_000;

/** Deletes the keys with a prefix: at once if every member can take that, otherwise in pieces. @returns their number */
export async function deletePrefix(kv: Kv, prefix: string): Promise<number> {
  const inPieces = (): Promise<number> =>
    deleteInPieces(withShortPages(kv), prefix, {}, async (piece) => {
      return (await kv.deleteAll(piece)).deleted;
    });
  if (await isTooLarge(kv, prefix)) return inPieces();
  try {
    return (await kv.deleteAll({ prefix })).deleted;
  } catch (error) {
    if (!mayBeTooManyKeys(error)) throw error;
    return inPieces();
  }
}

async function isTooLarge(kv: Kv, prefix: string): Promise<boolean> {
  // The last byte of UTF-8 text is below 0xff.
  const end = Buffer.from(prefix).map((byte, at, { length }) => byte + Number(at === length - 1));
  const to = prefix === "" ? undefined : end;
  try {
    const options = { limit: PAGE_KEYS, keysOnly: true };
    let page = await kv.getAll({ prefix }, options);
    if (page.count > KEYS_MAX) return true;
    for (let keyBytes = 0; ;) {
      for (const { key } of page.items) keyBytes += key.length;
      if (keyBytes > KEY_BYTES_MAX || !page.more) return keyBytes > KEY_BYTES_MAX;
      const from = Buffer.concat([page.items.at(-1)!.key, Uint8Array.of(0)]);
      page = await kv.getAll({ from, to }, options);
    }
  } catch (error) {
    // A user who may only write these keys cannot count them.
    if (error instanceof ConclaveError && error.code === "PERMISSION_DENIED") return false;
    throw error;
  }
}

/** Ends each page before its keys exceed the bytes of one write. */
function withShortPages(kv: Kv): Pick<Kv, "getAll"> {
  const getAll: Kv["getAll"] = async (target, options) => {
    const page = await kv.getAll(target, options);
    let keyBytes = 0;
    const end = page.items.findIndex(({ key }) => {
      keyBytes += key.length;
      return keyBytes > KEY_BYTES_MAX;
    });
    return end === -1 ? page : { ...page, items: page.items.slice(0, end || 1), more: true };
  };
  return { getAll };
}
