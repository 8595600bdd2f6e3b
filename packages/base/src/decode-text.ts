/**
 * Decodes a text file, without its byte order mark.
 * @param name what the error calls the file
 * @throws TypeError if it is not UTF-8
 */
export function decodeText(bytes: Uint8Array, name: string): string {
  try {
    const text = new TextDecoder("utf-8", { fatal: true }).decode(bytes);
    // UTF-16 without a byte order mark can be valid UTF-8.
    if (!text.includes("\0")) return text;
  } catch {
    // Reported below.
  }
  throw new TypeError(`${name} is not UTF-8 text; save it in that encoding`);
}
