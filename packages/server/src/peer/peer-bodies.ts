/** The encodings of the small requests and responses between members. */
import type { LogIndex } from "@conclave/raft";
import type { StateCheckpoint } from "@conclave/state-machine";

/** The digests of a member's state at the indexes that it remembers. */
export interface StateReport {
  readonly checkpoints: readonly StateCheckpoint[];
  /** The index at which the state was copied from another member, if it is still unconfirmed; otherwise null. */
  readonly copiedAt: LogIndex | null;
}

/** A lease id as 8 big-endian bytes. */
export function encodeLeaseId(id: bigint): Uint8Array {
  const bytes = Buffer.allocUnsafe(8);
  bytes.writeBigInt64BE(BigInt.asIntN(64, id));
  return bytes;
}

export function decodeLeaseId(bytes: Uint8Array): bigint {
  return bytes.length === 8 ? Buffer.from(bytes).readBigInt64BE() : 0n;
}

/** Numbers as 8-byte big-endian doubles. */
export function encodeNumbers(...values: number[]): Uint8Array {
  const bytes = Buffer.allocUnsafe(8 * values.length);
  for (const [at, value] of values.entries()) bytes.writeDoubleBE(value, 8 * at);
  return bytes;
}

export function encodeStateReport({ checkpoints, copiedAt }: StateReport): Uint8Array {
  const numbers = checkpoints.flatMap(({ index, digest }) => [index, digest]);
  return encodeNumbers(...numbers, ...(copiedAt === null ? [] : [-copiedAt, 0]));
}

/** @returns null unless the bytes are pairs of numbers. */
export function decodeStateReport(bytes: Uint8Array): StateReport | null {
  const numbers = decodeNumbers(bytes, Math.floor(bytes.length / 16) * 2);
  if (numbers === null) return null;
  const checkpoints: StateCheckpoint[] = [];
  let copiedAt: LogIndex | null = null;
  for (let at = 0; at < numbers.length; at += 2) {
    const [index, digest] = [numbers[at]!, numbers[at + 1]!];
    if (index < 0) copiedAt = -index;
    else checkpoints.push({ index, digest });
  }
  return { checkpoints, copiedAt };
}

/** @returns null unless the bytes are exactly `count` numbers. */
export function decodeNumbers(bytes: Uint8Array, count: number): number[] | null {
  if (bytes.length !== 8 * count) return null;
  const buffer = Buffer.from(bytes);
  return Array.from({ length: count }, (_, at) => buffer.readDoubleBE(8 * at));
}
