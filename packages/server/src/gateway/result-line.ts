import { type JsonType, jsonOfBytes, PiecewiseJson } from "@conclave/wire/json";
import type { LimitGarbage } from "../storage/disk/limit-garbage.ts";
import { joined } from "./exchange.ts";

/** A larger message is converted in pieces of this size. Bytes. */
export const PIECE_BYTES = 1024 * 1024;
/** Most of a large message is usually values, which base64 makes a third longer. */
const EXPECTED_FACTOR = 1.4;
/** The text of more small events than this would survive into the heap's old generation. Bytes. */
const SMALL_PIECE_BYTES = 32 * 1024;
/** Room for the field names of small events. A buffer takes memory only as it is filled. */
const NAMES_FACTOR = 5;
const NAMES_BYTES_MAX = 256 * 1024 * 1024;
/** What a piece leaves behind: its text, the parts of that, and copies of its bytes. */
const GARBAGE_FACTOR = 4;

/**
 * One message of a stream as a line of JSON. As one string, the events of a large revision would
 * take more than five times their size.
 * @param rest the end of the message
 */
export function resultLine(
  type: JsonType,
  message: Uint8Array,
  rest?: Uint8Array,
  newGarbageLimiter?: () => LimitGarbage,
): Buffer {
  if (rest === undefined || rest.length <= PIECE_BYTES) {
    return Buffer.from(`{"result":${jsonOfBytes(type, joined(message, rest))}}\n`);
  }
  const json = new PiecewiseJson(type);
  const head = `{"result":${json.push(message)}`;
  const first = json.push(rest.subarray(0, SMALL_PIECE_BYTES));
  let areSmall = first.length > EXPECTED_FACTOR * SMALL_PIECE_BYTES;
  const namesBytes = areSmall ? Math.min(NAMES_FACTOR * rest.length, NAMES_BYTES_MAX) : 0;
  let line = Buffer.allocUnsafe(Math.ceil(EXPECTED_FACTOR * rest.length) + namesBytes);
  let length = 0;
  const add = (text: string): void => {
    const end = length + Buffer.byteLength(text);
    if (end > line.length) {
      const larger = Buffer.allocUnsafe(2 * end);
      line.copy(larger, 0, 0, length);
      line = larger;
    }
    length += line.write(text, length);
  };
  add(head + first);
  const limitGarbage = newGarbageLimiter?.();
  for (let at = SMALL_PIECE_BYTES; at < rest.length; ) {
    const piece = rest.subarray(at, at + (areSmall ? SMALL_PIECE_BYTES : PIECE_BYTES));
    const text = json.push(piece);
    add(text);
    areSmall = text.length > EXPECTED_FACTOR * piece.length;
    at += piece.length;
    const comingBytes = ((rest.length - at) * text.length) / piece.length;
    limitGarbage?.(GARBAGE_FACTOR * text.length, comingBytes);
  }
  add(`${json.end()}}\n`);
  return line.subarray(0, length);
}
