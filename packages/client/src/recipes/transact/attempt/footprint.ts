import { type ByteString, utf8ByteString } from "@conclave/base";
import type { ReadSet } from "./reads.ts";

/** Keys and ranges of an attempt. No key is in one of the ranges. */
export interface Footprint {
  readonly keys: readonly ByteString[];
  readonly prefixes: readonly ByteString[];
}

/** The footprint of `reads` and some further keys. */
export function footprintOf(reads: ReadSet, further: Iterable<ByteString> = []): Footprint {
  const prefixes = [...reads.ranges.keys()].map(utf8ByteString);
  const all = [...new Set([...reads.pairs.keys(), ...further])];
  return { keys: all.filter((key) => !prefixes.some((each) => key.startsWith(each))), prefixes };
}

export function isIn({ keys, prefixes }: Footprint, key: ByteString): boolean {
  return keys.includes(key) || prefixes.some((prefix) => key.startsWith(prefix));
}
