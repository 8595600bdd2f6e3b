import { type ByteString, byteStringOf } from "@conclave/base";
import { Reader, sizeOfInt64Bigint } from "@conclave/wire";
import { varintSize, writeVarint, writeVarint64 } from "../protobuf.ts";

/** Node's latin1 writer, which skips the encoding dispatch of `write`. */
const latin1Write: (this: Uint8Array, text: string, at: number, length: number) => number =
  Buffer.prototype.latin1Write;

/** Tags of mvccpb.KeyValue: field number and wire type. */
const TAG_KEY = 0x0a;
const TAG_CREATE_REVISION = 0x10;
const TAG_MOD_REVISION = 0x18;
const TAG_VERSION = 0x20;
const TAG_VALUE = 0x2a;
const TAG_LEASE = 0x30;
const FIELDS: ReadonlySet<number> = new Set([1, 2, 3, 4, 5, 6]);

/**
 * Encodes an mvccpb.KeyValue. A pair is encoded once, and the same bytes are stored, returned and sent to watchers. The value is
 * `source[valueStart, valueEnd)`, so this is the only copy that a put makes from the log entry.
 */
export function encodeKeyValue(
  key: ByteString,
  createRevision: number,
  modRevision: number,
  version: number,
  source: Uint8Array,
  valueStart: number,
  valueEnd: number,
  lease: bigint,
): Uint8Array {
  const keyLength = key.length;
  const valueLength = valueEnd - valueStart;
  let size = 4 + varintSize(keyLength) + keyLength;
  size += varintSize(createRevision) + varintSize(modRevision) + varintSize(version);
  if (valueLength > 0) size += 1 + varintSize(valueLength) + valueLength;
  if (lease !== 0n) size += 1 + sizeOfInt64Bigint(lease);
  const target = Buffer.allocUnsafe(size);
  target[0] = TAG_KEY;
  let at = writeVarint(target, 1, keyLength);
  at += latin1Write.call(target, key, at, keyLength);
  target[at] = TAG_CREATE_REVISION;
  at = writeVarint(target, at + 1, createRevision);
  target[at] = TAG_MOD_REVISION;
  at = writeVarint(target, at + 1, modRevision);
  target[at] = TAG_VERSION;
  at = writeVarint(target, at + 1, version);
  if (valueLength > 0) {
    target[at] = TAG_VALUE;
    at = writeVarint(target, at + 1, valueLength);
    copyBytes(source, valueStart, valueEnd, target, at);
    at += valueLength;
  }
  if (lease !== 0n) {
    target[at] = TAG_LEASE;
    writeVarint64(target, at + 1, lease);
  }
  return target;
}

/** Encodes a delete as in its watch event: only the key and mod revision. A missing create revision marks a tombstone. */
export function encodeTombstone(key: ByteString, modRevision: number): Uint8Array {
  const keyLength = key.length;
  const target = Buffer.allocUnsafe(tombstoneBytes(key, modRevision));
  target[0] = TAG_KEY;
  let at = writeVarint(target, 1, keyLength);
  at += latin1Write.call(target, key, at, keyLength);
  target[at] = TAG_MOD_REVISION;
  writeVarint(target, at + 1, modRevision);
  return target;
}

export function tombstoneBytes({ length }: ByteString, modRevision: number): number {
  return 2 + varintSize(length) + length + varintSize(modRevision);
}

/** A fast check that the pair at `start` is not a tombstone: a short key followed by a create revision. False is inconclusive. */
export function isSurelyLive(source: Uint8Array, start: number): boolean {
  const keyLength = source[start + 1]!;
  return (
    source[start] === TAG_KEY &&
    keyLength < 0x80 &&
    source[start + 2 + keyLength] === TAG_CREATE_REVISION
  );
}

/** A fast check that the pair at `start` is live, and has this mod revision. False is inconclusive. */
export function isSurelyOfRevision(source: Uint8Array, start: number, revision: number): boolean {
  if (!isSurelyLive(source, start)) return false;
  let at = start + 3 + source[start + 1]!;
  while (source[at]! >= 0x80) at += 1; // the create revision
  if (source[at + 1] !== TAG_MOD_REVISION) return false;
  let found = 0;
  at += 2;
  for (let factor = 1; at < source.length; at += 1, factor *= 128) {
    found += (source[at]! & 0x7f) * factor;
    if (source[at]! < 0x80) break;
  }
  return found === revision;
}

const EMPTY = new Uint8Array(0);

/** The fields of a stored pair, read in place. Reused: valid until the next `read`. */
export class KeyValueView {
  createRevision = 0;
  modRevision = 0;
  version = 0;
  lease = 0n;
  valueStart = 0;
  valueEnd = 0;
  #bytes: Uint8Array = EMPTY;
  #keyStart = 0;
  #keyEnd = 0;

  /** Reads `bytes[start, end)`. @throws DecodeError */
  read(bytes: Uint8Array, start = 0, end = bytes.length): this {
    const reader = Reader.between(bytes, start, end);
    this.#bytes = bytes;
    this.createRevision = 0;
    this.modRevision = 0;
    this.version = 0;
    this.lease = 0n;
    this.valueStart = 0;
    this.valueEnd = 0;
    this.#keyStart = 0;
    this.#keyEnd = 0;
    while (reader.position < end) {
      const tag = reader.tag();
      switch (tag) {
        case TAG_KEY:
          this.#keyStart = reader.passBytes();
          this.#keyEnd = reader.position;
          break;
        case TAG_CREATE_REVISION:
          this.createRevision = reader.uint64Number();
          break;
        case TAG_MOD_REVISION:
          this.modRevision = reader.uint64Number();
          break;
        case TAG_VERSION:
          this.version = reader.uint64Number();
          break;
        case TAG_VALUE:
          this.valueStart = reader.passBytes();
          this.valueEnd = reader.position;
          break;
        case TAG_LEASE:
          this.lease = reader.int64Bigint();
          break;
        default:
          reader.skip(tag, FIELDS);
      }
    }
    return this;
  }

  get isTombstone(): boolean {
    return this.createRevision === 0;
  }

  get keyLength(): number {
    return this.#keyEnd - this.#keyStart;
  }

  key(): ByteString {
    return byteStringOf(this.#bytes, this.#keyStart, this.#keyEnd);
  }

  value(): Uint8Array {
    return this.#bytes.subarray(this.valueStart, this.valueEnd);
  }
}

/** Copies short runs in a loop, because `set` on a subarray costs an allocation and a call into the runtime. */
function copyBytes(
  source: Uint8Array,
  start: number,
  end: number,
  target: Uint8Array,
  at: number,
): void {
  const length = end - start;
  if (length <= 32) {
    for (let i = 0; i < length; i += 1) target[at + i] = source[start + i]!;
    return;
  }
  target.set(source.subarray(start, end), at);
}
