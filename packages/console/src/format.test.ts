// @module-tag console
// @module-tag needs/node

import { expect, test } from "vitest";
import { bytes, exact, rate, span } from "./format.ts";

test.each([
  [-5, "0 s"],
  [59_999, "59 s"],
  [60_000, "1 min"],
  [725_000, "12 min 5 s"],
  [12_000_000, "3 h 20 min"],
  [187_200_000, "2 d 4 h"],
])("%i ms are %s", (ms, text) => expect(span(ms)).toBe(text));

test("sizes and rates are rounded to significant digits", () => {
  expect([0, 1_023, 1_536, 20 * 2 ** 20, 2 ** 31].map(bytes)).toEqual([
    "0 B",
    "1,023 B",
    "1.5 KiB",
    "20 MiB",
    "2 GiB",
  ]);
  expect([0.25, 12.34, 1_234.5].map(rate)).toEqual(["0.3", "12.3", "1,235"]);
});

test("an exact time includes the date unless it is today", () => {
  const noon = new Date(2026, 11, 22, 12, 0, 5).getTime();
  expect(exact(noon, noon + 60_000)).toBe("12:00:05");
  expect(exact(noon, noon + 86_400_000)).toBe("22 Dec 12:00:05");
});
