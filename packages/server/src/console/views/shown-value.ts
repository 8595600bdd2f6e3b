import { isUtf8 } from "node:buffer";
import { StringDecoder } from "node:string_decoder";
import type { Value } from "@conclave/console";

const PREVIEW_MAX = 160;
/** Larger values are truncated. Bytes. */
const VALUE_BYTES_MAX = 128 * 1024;

/** The beginning of a value, in one line of a list. */
export function previewOf(value: Uint8Array): string {
  const shown = Buffer.from(value.subarray(0, PREVIEW_MAX));
  return isUtf8(value) ? wholeCharactersOf(shown) : shown.toString("hex").slice(0, PREVIEW_MAX);
}

export function shownValue(bytes: Uint8Array, bytesMax: number = VALUE_BYTES_MAX): Value {
  const isCut = bytes.length > bytesMax;
  const shown = Buffer.from(bytes.subarray(0, bytesMax));
  return isUtf8(bytes)
    ? { encoding: "text", data: wholeCharactersOf(shown), isCut }
    : { encoding: "base64", data: shown.toString("base64"), isCut };
}

/** The start of a text may end within a character, which the decoder holds back. */
const wholeCharactersOf = (start: Buffer): string => new StringDecoder().write(start);
