/**
 * Bytes stored as a latin1 string, one character per byte. V8 stores such a string compactly, and `<`, `===` and Map lookups compare it
 * bytewise, which makes it the cheapest key for an ordered index of binary keys.
 */
export type ByteString = {
  readonly unit: "ByteString";
  slice(start?: number, end?: number): ByteString;
  concat(...others: readonly ByteString[]): ByteString;
} & string;

/** Copies `bytes[from, to)`, so the caller may reuse the buffer. Takes offsets because a subarray would cost more than the copy. */
export function byteStringOf(bytes: Uint8Array, from = 0, to = bytes.length): ByteString {
  return Buffer.prototype.latin1Slice.call(bytes, from, to) as ByteString;
}

/** Copies a byte string into a new buffer. */
export function bytesOf(text: ByteString): Buffer {
  return Buffer.from(text, "latin1");
}

/** Encodes a string as UTF-8. */
export function utf8ByteString(text: string): ByteString {
  return byteStringOf(Buffer.from(text, "utf8"));
}

/** The empty byte string, which precedes all others. */
export const NO_BYTES = "" as ByteString;

/** The smallest key. As the end of a range, it means that there is no end. */
export const ZERO_BYTE = "\0" as ByteString;

/** The smallest key that is greater than `key`. */
export function keyAfter(key: ByteString): ByteString {
  return key.concat(ZERO_BYTE);
}

/** The end of the range of all keys that start with a prefix: etcd's GetPrefixRangeEnd. */
export function prefixEnd(prefix: ByteString): ByteString {
  for (let at = prefix.length - 1; at >= 0; at -= 1) {
    const code = prefix.charCodeAt(at);
    if (code < 0xff) return (prefix.slice(0, at) + String.fromCharCode(code + 1)) as ByteString;
  }
  return ZERO_BYTE;
}
