import { type ByteString, byteStringOf } from "@conclave/base";
import { AFTER_ALL_KEYS, intervalOf, type KeyInterval, KeyRanges } from "./key-ranges.ts";

/** The keys that a user may read, or write. */
export type KeySet = Pick<KeyRanges, "covers" | "coversKey" | "coversBetween" | "intervals">;

/** Parts with up to this many ranges are copied into one, which is faster to search. Count. */
export const COPIED_RANGES_MAX = 32;

/** The union of the ranges of a user's roles. A large part is shared with its other users. */
export function unionOf(parts: readonly KeyRanges[]): KeySet {
  if (parts.length === 1) return parts[0]!;
  const shared = parts.filter(({ count }) => count > COPIED_RANGES_MAX);
  const copied = merged(parts.filter(({ count }) => count <= COPIED_RANGES_MAX));
  return shared.length === 0 ? copied : new RangeUnion([copied, ...shared]);
}

function merged(parts: readonly KeyRanges[]): KeyRanges {
  return new KeyRanges(parts.flatMap((part) => part.intervals()));
}

/** Answers like the {@link KeyRanges} of all its parts, without building them. */
class RangeUnion implements KeySet {
  readonly #parts: readonly KeyRanges[];

  constructor(parts: readonly KeyRanges[]) {
    this.#parts = parts;
  }

  intervals(): KeyInterval[] {
    return merged(this.#parts).intervals();
  }

  covers(key: Uint8Array, rangeEnd: Uint8Array): boolean {
    if (rangeEnd.length === 0) return this.#parts.some((part) => part.covers(key, rangeEnd));
    return this.coversBetween(...intervalOf(byteStringOf(key), byteStringOf(rangeEnd)));
  }

  coversKey(key: ByteString): boolean {
    return this.#parts.some((part) => part.coversKey(key));
  }

  coversBetween(start: ByteString, rangeEnd: ByteString | null): boolean {
    if (!this.coversKey(start)) return false;
    const end = rangeEnd ?? AFTER_ALL_KEYS;
    // Grows until it contains `end`, which precedes `start` in an inverted range.
    let [low, high] = [start, start];
    while (end <= low || end > high) {
      const isInverted = end <= low;
      const edge = isInverted ? low : high;
      for (const part of this.#parts) {
        const [from, to] = part.intervalAround(edge) ?? [edge, edge];
        if (from < low) low = from;
        if (to > high) high = to;
      }
      if (edge === (isInverted ? low : high)) return false;
    }
    return true;
  }
}
