import { Reader } from "./codec/reader.ts";

/** Tags of the WatchRequest variants, and of the id field in each. */
const TAG_CREATE = 0x0a;
const TAG_CANCEL = 0x12;
const TAG_ID_OF_CREATE = 0x38;
const TAG_ID_OF_CANCEL = 0x08;
const NO_FIELDS: ReadonlySet<number> = new Set();

/**
 * Reads the exact id from an encoded WatchRequest: a number, or a bigint outside the safe integers, where the decoder clamps it.
 * Requires: the request is well formed.
 */
export function watchIdOf(request: Uint8Array): number | bigint {
  const reader = new Reader(request);
  let id = 0n;
  while (reader.position < reader.end) {
    const tag = reader.tag();
    if (tag !== TAG_CREATE && tag !== TAG_CANCEL) {
      reader.skip(tag, NO_FIELDS);
      continue;
    }
    const idTag = tag === TAG_CREATE ? TAG_ID_OF_CREATE : TAG_ID_OF_CANCEL;
    const outerEnd = reader.enter();
    while (reader.position < reader.end) {
      const fieldTag = reader.tag();
      if (fieldTag === idTag) id = reader.int64Bigint();
      else reader.skip(fieldTag, NO_FIELDS);
    }
    reader.leave(outerEnd);
  }
  const value = Number(id);
  return Number.isSafeInteger(value) ? value : id;
}
