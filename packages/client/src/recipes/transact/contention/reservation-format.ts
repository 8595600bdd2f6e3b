/**
 * A reservation is the key `conclave.transact/reserved/SLOT` on a lease of its own. Its value lists
 * hashes, so it is small, and does not show the keys to other users. A collision only delays.
 */
import { type ByteString, bytesOf, crc32c } from "@conclave/base";
import { OWN_PREFIX } from "@conclave/wire";
import type { KeyValue } from "../../../etcd/kv/key-value.ts";
import type { Footprint } from "../attempt/footprint.ts";

export const RESERVED_PREFIX: string = `${OWN_PREFIX}reserved/`;
const QUEUED = "queued";

const hashOf = (key: string): string => crc32c(bytesOf(key as ByteString)).toString(16);
const prefixWord = (prefix: string): string => `${prefix.length}:${hashOf(prefix)}`;

/** Words separated by spaces: `HASH` for a key, and `LENGTH:HASH` for a prefix. */
export function reservationValue({ keys, prefixes }: Footprint): string {
  return [...keys.map(hashOf), ...prefixes.map(prefixWord)].join(" ");
}

/** The value before the turn starts. Later turns wait for it, but commits do not. */
export const queuedValue = (value: string): string => `${QUEUED} ${value}`;

/** A reservation as it was read from the store. */
export interface StoredReservation {
  readonly pair: KeyValue;
  readonly isQueued: boolean;
  covers(key: ByteString): boolean;
}

/** A word of any other form matches no key. Neither does a pair that would never expire. */
export function parseReservation(pair: KeyValue): StoredReservation {
  const text = pair.leaseId === 0n ? "" : pair.text;
  const words = new Set(text.split(" "));
  const lengths = [...new Set(text.match(/\b\d+(?=:)/g))].map(Number);
  const covers = (key: ByteString): boolean =>
    words.has(hashOf(key)) || lengths.some((length) => words.has(prefixWord(key.slice(0, length))));
  return { pair, isQueued: words.has(QUEUED), covers };
}
