// @module-tag kv
// @module-tag needs/node

import { expect, test } from "vitest";
import { type Bytes, bytesFrom, bytesToSend } from "./keys.ts";

const AB = Uint8Array.of(0x41, 0x42);
const shared = new SharedArrayBuffer(2);
new Uint8Array(shared).set(AB);
const padded = Uint8Array.of(0, 0, 0x41, 0x42, 0);

test.each([
  { what: "an ArrayBuffer", value: AB.buffer },
  { what: "a SharedArrayBuffer", value: shared },
  { what: "an array of wider numbers", value: Uint16Array.of(0x4241) },
  { what: "a part of a buffer", value: new DataView(padded.buffer, 2, 2) },
  { what: "a Buffer", value: Buffer.from("AB") },
])("the bytes of $what are used unchanged", ({ value }) => {
  for (const toBytes of [bytesFrom, bytesToSend]) {
    expect(Buffer.from(toBytes(value as unknown as Bytes)).toString()).toBe("AB");
  }
});

test.each([
  { value: 7, message: "value must be a string or bytes (convert it with String()); received 7" },
  { value: undefined, message: "value must be a string or bytes; received undefined" },
  {
    value: { password: "secret" },
    message:
      "value must be a string or bytes (convert it with JSON.stringify()); received an object (Object)",
  },
  {
    value: [1],
    message:
      "value must be a string or bytes (convert it with JSON.stringify()); received an array",
  },
])("a value that is neither a string nor bytes is rejected: $message", ({ value, message }) => {
  for (const toBytes of [bytesFrom, bytesToSend]) {
    expect(() => toBytes(value as unknown as Bytes)).toThrow(message);
  }
});
