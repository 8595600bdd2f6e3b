/**
 * Weighted rendezvous hashing: each instance draws a number from the key and its own address, and
 * the highest score wins. Callers of different releases must agree, so no result may ever change.
 */

/** Two hashes of an address. With one, two instances of a large service could draw alike. */
export type AddressHash = readonly [number, number];

export const hashOfKey = (key: string): number => hashOf(key, 1);

export const hashOfAddress = (addr: string): AddressHash => [hashOf(addr, 2), hashOf(addr, 3)];

/** A uniform signed 32-bit integer. Among equal weights, the highest has the highest score. */
export function drawOf(keyHash: number, address: AddressHash): number {
  return mix(mix(keyHash ^ address[0]) ^ address[1]);
}

/** The negative of an exponential variable, which is the highest in proportion to its rate. */
export function scoreOf(draw: number, weight: number): number {
  return Math.log(fractionOf(draw)) / weight;
}

/** At least {@link scoreOf}, and faster to compute, because log(x) <= x - 1. */
export function scoreBoundOf(draw: number, weight: number): number {
  return (fractionOf(draw) - 1) / weight;
}

const fractionOf = (draw: number): number => (draw + 2 ** 31 + 0.5) / 2 ** 32;

/** Hashes the UTF-16 code units. */
function hashOf(text: string, seed: number): number {
  let hash = mix(seed);
  for (let at = 0; at < text.length; at += 1) hash = mix(hash ^ text.charCodeAt(at));
  return hash;
}

/** The finalizer of MurmurHash3: a permutation in which each input bit affects every output bit. */
function mix(word: number): number {
  const first = Math.imul(word ^ (word >>> 16), 0x85eb_ca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2_ae35);
  return second ^ (second >>> 16);
}
