// Stored pairs, headers and watch responses are hand-encoded to avoid an object for each. Everything else uses `@conclave/wire`.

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

/** Bytes of a 64-bit number as a varint; negative ones take ten. */
export function varint64Size(value: bigint): number {
  let size = 1;
  for (let rest = BigInt.asUintN(64, value) >> 7n; rest > 0n; rest >>= 7n) size += 1;
  return size;
}

export function writeVarint64(target: Uint8Array, at: number, value: bigint): number {
  let position = at;
  let rest = BigInt.asUintN(64, value);
  while (rest >= 128n) {
    target[position] = Number(rest & 0x7fn) | 0x80;
    rest >>= 7n;
    position += 1;
  }
  target[position] = Number(rest);
  return position + 1;
}
