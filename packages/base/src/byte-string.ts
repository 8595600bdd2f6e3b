/**
 * Bytes stored as a latin1 string, one character per byte. V8 stores such a string compactly, and `<`, `===` and Map lookups compare it
 * bytewise, which makes it the cheapest key for an ordered index of binary keys.
 */
export type ByteString = string & { readonly unit: "ByteString" };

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
