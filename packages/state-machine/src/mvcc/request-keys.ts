import { type ByteString, byteStringOf } from "@conclave/base";
import { type KeyRange, keyRangeFrom } from "./key-range.ts";

interface ViewWithKey {
  readonly source: Uint8Array;
  readonly keyStart: number;
  readonly keyEnd: number;
}

interface ViewWithRange extends ViewWithKey {
  readonly rangeEndStart: number;
  readonly rangeEndEnd: number;
}

const NO_END = "" as ByteString;

export function keyOf({ source, keyStart, keyEnd }: ViewWithKey): ByteString {
  return byteStringOf(source, keyStart, keyEnd);
}

export function rangeOf(view: ViewWithRange): KeyRange {
  const { source, rangeEndStart: start, rangeEndEnd: end } = view;
  return keyRangeFrom(keyOf(view), start === end ? NO_END : byteStringOf(source, start, end));
}
