// Stored pairs, headers and watch responses are hand-encoded to avoid an object for each. Everything else uses `@conclave/wire`.
import { Writer } from "@conclave/wire";

/** Bytes of `value` as a varint. Requires: a safe integer, not negative. */
export function varintSize(value: number): number {
  let size = 1;
  for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) size += 1;
  return size;
}

/** Writes a varint and returns the position after it. Requires: a safe integer, not negative. */
export function writeVarint(target: Uint8Array, at: number, value: number): number {
  let position = at;
  let rest = value;
  while (rest >= 0x80000000) {
    target[position] = (rest % 128) | 0x80;
    rest = Math.floor(rest / 128);
    position += 1;
  }
  while (rest >= 0x80) {
    target[position] = (rest & 0x7f) | 0x80;
    rest >>>= 7;
    position += 1;
  }
  target[position] = rest;
  return position + 1;
}

/** Requires: a signed 64-bit number. */
export function writeVarint64(target: Uint8Array, at: number, value: bigint): number {
  const writer = new Writer(target);
  writer.position = at;
  writer.int64Bigint(value);
  return writer.position;
}
