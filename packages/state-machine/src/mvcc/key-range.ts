import { type ByteString, byteStringOf } from "@conclave/base";
import { NO_SLOT } from "./revision.ts";
import type { MvccStore } from "./store.ts";

/** The keys of a request: a single key, or [key, end), where a null end means no upper bound. */
export interface KeyRange {
  readonly key: ByteString;
  readonly isSingle: boolean;
  readonly end: ByteString | null;
}

/**
 * Parses etcd's range notation: an empty end means a single key, one zero byte means no upper bound, and anything else is an exclusive
 * bound. An end at or before the key is a valid, empty range.
 */
export function keyRangeFrom(key: ByteString, rangeEnd: ByteString): KeyRange {
  const isSingle = rangeEnd === "";
  return { key, isSingle, end: isSingle || rangeEnd === "\0" ? null : rangeEnd };
}

/** Like {@link keyRangeFrom}, for byte arrays. */
export function keyRangeOf(key: Uint8Array, rangeEnd: Uint8Array): KeyRange {
  const end = rangeEnd.length === 0 ? ("" as ByteString) : byteStringOf(rangeEnd);
  return keyRangeFrom(byteStringOf(key), end);
}

export function rangeContains(range: KeyRange, key: ByteString): boolean {
  if (range.isSingle) return range.key === key;
  return range.key <= key && (range.end === null || key < range.end);
}

type ReadRefusal = "compacted" | "futureRevision";

/** Returns why a read at `revision` is refused, or null. A revision of 0 or less means the latest. */
export function checkReadRevision(store: MvccStore, revision: number): ReadRefusal | null {
  if (revision <= 0) return null;
  if (revision > store.readRevision) return "futureRevision";
  if (revision < store.compactRevision) return "compacted";
  return null;
}

/** Visits the keys of a range that existed at `at`, in order, until `visit` returns false. */
export function visitRange(
  store: MvccStore,
  range: KeyRange,
  at: number,
  visit: (key: ByteString, slot: number) => boolean,
): void {
  if (!range.isSingle) {
    store.index.visitLive(range.key, range.end, at, visit);
    return;
  }
  const slot = store.index.liveAt(range.key, at);
  if (slot !== NO_SLOT) visit(range.key, slot);
}
