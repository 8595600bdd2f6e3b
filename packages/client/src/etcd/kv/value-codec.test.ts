// @module-tag kv
// @module-tag needs/node

import { expect, test } from "vitest";
import { decoderOf, jsonOf, type ValueCodec } from "./value-codec.ts";

test.each([
  { what: "options, which belong behind it", codec: { signal: AbortSignal.abort() } },
  { what: "nothing", codec: undefined },
  { what: "null", codec: null },
  { what: "the two functions that a typed key takes", codec: { encode: String, decode: Number } },
])("an invalid codec is rejected immediately: $what", ({ codec }) => {
  const make = () => decoderOf(codec as unknown as ValueCodec<unknown>);
  expect(make).toThrow(TypeError);
  expect(make).toThrow("codec must be a Standard Schema or a function");
});

test("a schema that is also a function is used as a schema", () => {
  const validate = (value: unknown) => ({ value: `validated ${value}` });
  const schema = Object.assign(() => "called", {
    "~standard": { version: 1 as const, vendor: "test", validate },
  });
  const pair = { keyText: "k", value: new TextEncoder().encode("7") };
  expect(decoderOf<string, typeof pair>(schema)(pair)).toBe("validated 7");
});

test("a value that cannot be serialized as JSON is rejected", () => {
  expect(() => jsonOf(undefined)).toThrow(TypeError);
  expect(jsonOf({ many: [1n, { more: -(2n ** 64n) }] })).toBe(
    '{"many":[{"$bigint":"1"},{"more":{"$bigint":"-18446744073709551616"}}]}',
  );
});
