// @module-tag kv
// @module-tag needs/node

import { expect, test } from "vitest";
import { endOfPrefix, keptRange, Namespace } from "./keys.ts";

const plain = new Namespace("");

test.each([
  ["a/", "a0"],
  [Uint8Array.of(1, 0xff, 0xff), Uint8Array.of(2)],
  [Uint8Array.of(0xff), Uint8Array.of(0)],
  ["", Uint8Array.of(0)],
])("the range of prefix %j ends at %j", (prefix, end) => {
  expect(Buffer.from(plain.rangeOf({ prefix }).rangeEnd)).toEqual(Buffer.from(end));
});

test("the errors for an empty key, and for a range in place of a key, suggest getAll and deleteAll", () => {
  const of = (key: unknown) => () => plain.keyOf(key as string);
  expect(of("")).toThrow('getAll({ prefix: "" }) or deleteAll({ prefix: "" })');
  expect(of({ prefix: "a/" })).toThrow("for several keys, use getAll() or deleteAll()");
});

test("a Buffer passed as a prefix is not modified", () => {
  const prefix = Buffer.from("a/");
  expect(Buffer.from(endOfPrefix(prefix)).toString()).toBe("a0");
  const { key, rangeEnd } = plain.rangeOf({ prefix });
  expect(`${Buffer.from(key)}..${Buffer.from(rangeEnd)}`).toBe("a/..a0");
  expect(prefix.toString()).toBe("a/");
});

test("a kept range has its own buffers, of the exact size", () => {
  const kept = keptRange(plain.rangeOf("watched/"));
  expect(kept.key.buffer.byteLength).toBe("watched/".length);
  expect(Buffer.from(kept.rangeEnd).toString()).toBe("watched0");
});

test("an empty key is rejected in every form", () => {
  for (const empty of ["", new Uint8Array(0), { key: "" }]) {
    expect(() => plain.rangeOf(empty)).toThrow(TypeError);
  }
});
