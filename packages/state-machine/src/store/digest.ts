import { type ByteString, bytesOf } from "@conclave/base";

/**
 * An incremental fingerprint of a set of records: the sum of their hashes, which is independent of order. It detects corruption and
 * diverging code, but not tampering.
 */
export class StateDigest {
  #sum = 0;

  add(recordHash: number): void {
    this.#sum = (this.#sum + recordHash) | 0;
  }

  remove(recordHash: number): void {
    this.#sum = (this.#sum - recordHash) | 0;
  }

  get sum(): number {
    return this.#sum;
  }

  clear(): void {
    this.#sum = 0;
  }

  /** The fingerprint combined with counters that are not in any record, as an unsigned 32-bit value. */
  with(...counters: readonly number[]): number {
    let hash = this.#sum;
    for (const counter of counters) {
      hash = scramble(hash ^ (counter >>> 0));
      hash = scramble(hash ^ Math.floor(counter / 2 ** 32));
    }
    return hash >>> 0;
  }
}

/** Records up to this size are copied here, which costs less than a DataView for each. */
const scratch = new Uint8Array(512);
const scratchView = new DataView(scratch.buffer);

/**
 * A seeded hash of `bytes[from, to)`. It runs on every write, so it processes four bytes at a time
 * in two lanes, at less than half the cost of CRC-32C. Members and backups compare its results.
 */
export function hashOfBytes(bytes: Uint8Array, seed: number, from = 0, to = bytes.length): number {
  const length = to - from;
  if (length > scratch.length) {
    return hashOfView(new DataView(bytes.buffer, bytes.byteOffset + from, length), seed, 0, length);
  }
  scratch.set(length === bytes.length ? bytes : bytes.subarray(from, to));
  return hashOfView(scratchView, seed, 0, length);
}

/** The same as {@link hashOfBytes}, and faster for a caller that has many records in one view. */
export function hashOfView(view: DataView, seed: number, from: number, to: number): number {
  const length = (to - from) | 0;
  let even = seed | 0;
  let odd = ~seed;
  let at = from | 0;
  for (const wordsEnd = (at + (length & ~7)) | 0; at < wordsEnd; at = (at + 8) | 0) {
    even = round(even, view.getInt32(at, true));
    odd = round(odd, view.getInt32((at + 4) | 0, true));
  }
  for (; at < to; at += 1) even = round(even, view.getUint8(at));
  return combineLanes(even, odd, length);
}

function combineLanes(even: number, odd: number, length: number): number {
  return scramble(scramble(even ^ length) + odd);
}

/** Hashes the key and value of a record that is not a revision. */
export function hashOfRecord(key: string, value: Uint8Array): number {
  return hashOfBytes(value, hashOfBytes(bytesOf(key as ByteString), 0));
}

/** The round function of xxHash32. */
function round(lane: number, word: number): number {
  const sum = (lane + Math.imul(word, 0x85ebca77)) | 0;
  return Math.imul((sum << 13) | (sum >>> 19), 0x9e3779b1);
}

/** Mixes every input bit into every output bit. */
function scramble(value: number): number {
  let hash = value ^ (value >>> 16);
  hash = Math.imul(hash, 0x7feb352d);
  hash ^= hash >>> 15;
  hash = Math.imul(hash, 0x846ca68b);
  return hash ^ (hash >>> 16);
}

/** Entries between checkpoints. The same on all members, so that they have indexes in common. */
export const CHECKPOINT_ENTRIES = 100;
/** Checkpoints kept. A member that lags by up to this many times {@link CHECKPOINT_ENTRIES} can still be compared. */
const CHECKPOINTS_MAX = 64;

/** The digest that the state had when the entry at `index` was applied. */
export interface StateCheckpoint {
  readonly index: number;
  readonly digest: number;
}

/** The most recent checkpoints of this member's state. */
export class StateCheckpoints {
  #newestLast: StateCheckpoint[] = [];

  add(index: number, digest: number): void {
    this.#newestLast.push({ index, digest });
    if (this.#newestLast.length > CHECKPOINTS_MAX) this.#newestLast.shift();
  }

  /** Oldest first. */
  all(): readonly StateCheckpoint[] {
    return this.#newestLast;
  }

  clear(): void {
    this.#newestLast = [];
  }
}
