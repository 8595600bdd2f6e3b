/**
 * A member checksums the data of an entry in several contexts: the frame in which it arrives, the
 * group in the log, and a frame for each follower. The CRC of a concatenation can be computed from
 * those of its parts, so large data is read only once. The result is the same number.
 */
import { crc32 } from "node:zlib";

/** The data of an entry, which is never modified, and the offset of its bytes in a buffer. */
export interface PlacedEntry {
  readonly at: number;
  readonly data: Uint8Array;
}

/** Shorter data is read again, which is faster than remembering its CRC. Bytes. */
const REMEMBERED_BYTES_MIN = 8 * 1024;

const remembered = new WeakMap<Uint8Array, number>();

/**
 * The CRC-32 of `bytes[from, to)`, continued from `seed`.
 * Requires: `entries` lie within that range, in order, and have the same contents as their places.
 */
export function crc32WithEntries(
  bytes: Uint8Array,
  from: number,
  to: number,
  seed: number,
  entries: readonly PlacedEntry[],
): number {
  let crc = seed;
  let done = from;
  for (const { at, data } of entries) {
    if (data.length < REMEMBERED_BYTES_MIN) continue;
    crc = continueCrc(crc, bytes.subarray(done, at));
    crc = concatenated(crc, crcOfEntry(data), data.length);
    done = at + data.length;
  }
  return continueCrc(crc, bytes.subarray(done, to));
}

/** zlib returns 0 instead of the seed for an empty array that has no memory. */
function continueCrc(crc: number, bytes: Uint8Array): number {
  return bytes.length === 0 ? crc : crc32(bytes, crc);
}

function crcOfEntry(data: Uint8Array): number {
  let crc = remembered.get(data);
  if (crc === undefined) {
    crc = crc32(data);
    remembered.set(data, crc);
  }
  return crc;
}

/** CRC-32's polynomial. In this bit order, the highest bit is the coefficient of x^0. */
const POLYNOMIAL = 0xedb88320 | 0;
const X_TO_THE_8 = 1 << 23;

/** Multiplying by `SHIFTS[n]` moves a CRC past 2^n bytes: it is x^(8 * 2^n). */
const SHIFTS = new Int32Array(32);
SHIFTS[0] = X_TO_THE_8;
for (let n = 1; n < SHIFTS.length; n += 1) SHIFTS[n] = multiply(SHIFTS[n - 1]!, SHIFTS[n - 1]!);

/** A CRC is linear: that of two parts is the first, moved past the second, plus the second. */
function concatenated(firstCrc: number, secondCrc: number, secondBytes: number): number {
  let moved = firstCrc | 0;
  for (let left = secondBytes, n = 0; left > 0; left >>>= 1, n += 1) {
    if ((left & 1) === 1) moved = multiply(moved, SHIFTS[n]!);
  }
  return (moved ^ secondCrc) >>> 0;
}

/** The product of two polynomials, modulo {@link POLYNOMIAL}. */
function multiply(a: number, b: number): number {
  let product = 0;
  let multiple = b;
  for (let left = a; left !== 0; left <<= 1) {
    if (left < 0) product ^= multiple;
    multiple = (multiple >>> 1) ^ (-(multiple & 1) & POLYNOMIAL);
  }
  return product;
}
