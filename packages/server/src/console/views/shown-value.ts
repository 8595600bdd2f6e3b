import { isUtf8 } from "node:buffer";
import type { Value } from "@conclave/console";

const PREVIEW_MAX = 160;
/** Larger values are truncated. Bytes. */
const VALUE_BYTES_MAX = 128 * 1024;

/** The beginning of a value, in one line of a list. */
export function previewOf(value: Uint8Array): string {
  const shown = Buffer.from(value.subarray(0, PREVIEW_MAX));
  return isUtf8(value) ? shown.toString() : shown.toString("hex").slice(0, PREVIEW_MAX);
}

export function shownValue(bytes: Uint8Array, bytesMax: number = VALUE_BYTES_MAX): Value {
  const isCut = bytes.length > bytesMax;
  const shown = Buffer.from(bytes.subarray(0, bytesMax));
  const encoding = isUtf8(bytes) ? "text" : "base64";
  return { encoding, data: shown.toString(encoding === "text" ? "utf8" : "base64"), isCut };
}
