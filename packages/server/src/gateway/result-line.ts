import { type JsonType, jsonOfBytes, PiecewiseJson } from "@conclave/wire/json";
import { joined } from "./exchange.ts";

/** A larger message is converted in pieces of this size. Bytes. */
export const PIECE_BYTES = 1024 * 1024;
/** Most of a large message is usually values, which base64 makes a third longer. */
const EXPECTED_FACTOR = 1.4;

/**
 * One message of a stream as a line of JSON. As one string, the events of a large revision would
 * take more than five times their size.
 * @param rest the end of the message
 */
export function resultLine(type: JsonType, message: Uint8Array, rest?: Uint8Array): Buffer {
  if (rest === undefined || rest.length <= PIECE_BYTES) {
    return Buffer.from(`{"result":${jsonOfBytes(type, joined(message, rest))}}\n`);
  }
  let line = Buffer.allocUnsafe(Math.ceil(EXPECTED_FACTOR * rest.length));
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
  const json = new PiecewiseJson(type);
  add(`{"result":${json.push(message)}`);
  for (let at = 0; at < rest.length; at += PIECE_BYTES) {
    add(json.push(rest.subarray(at, at + PIECE_BYTES)));
  }
  add(`${json.end()}}\n`);
  return line.subarray(0, length);
}
