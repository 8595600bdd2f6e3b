// @module-tag console
// @module-tag needs/node

import { describe, expect, test } from "vitest";
import type { Value } from "./protocol.ts";
import { difference, formsOf, shownAs } from "./value.ts";

const text = (data: string): Value => ({ encoding: "text", data, isCut: false });

describe("a value", () => {
  test.each([
    { data: '{"a":1}', forms: ["json", "text", "hex"] },
    { data: "[1", forms: ["text", "hex"] },
    { data: "12", forms: ["text", "hex"] },
    { data: "", forms: ["text", "hex"] },
    { data: "\n\u0005apple", forms: ["hex", "text"] },
  ])("$data is shown as $forms", ({ data, forms }) => {
    expect(formsOf(text(data))).toEqual(forms);
  });

  test("that is not text is shown as bytes", () => {
    const value: Value = { encoding: "base64", data: "3q1A", isCut: false };
    expect(formsOf(value)).toEqual(["hex"]);
    expect(shownAs(value, "hex")).toMatch(/^000000 {2}de ad 40 +\.\.@$/);
  });
});

test("a diff marks the changed lines and keeps the others", () => {
  const lines = difference("a\nb\nc\nd", "a\nB\nc\nd\ne");
  expect(lines.map(({ kind, text }) => `${kind} ${text}`)).toEqual([
    "same a",
    "removed b",
    "added B",
    "same c",
    "same d",
    "added e",
  ]);
});

test("very long texts are not compared line by line", () => {
  const long = "a\n".repeat(1_500);
  expect(new Set(difference(long, long).map(({ kind }) => kind))).toEqual(
    new Set(["removed", "added"]),
  );
});
