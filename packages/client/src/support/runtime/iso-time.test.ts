// @module-tag basics
// @module-tag needs/node

import { expect, test } from "vitest";
import { isoTimeOf } from "./iso-time.ts";

test("a time is formatted as by Date, whichever time came before it", () => {
  for (const startMs of [0, Date.UTC(2027, 0, 1), Date.UTC(10_000, 0, 1), Date.UTC(-1, 0, 1)]) {
    for (const offsetMs of [0, 7, 42, 999, 999.9, 1_000, 1, -0.5, -1, -1_000, -1_001]) {
      expect(isoTimeOf(startMs + offsetMs)).toBe(new Date(startMs + offsetMs).toISOString());
    }
  }
});

test.each([Number.NaN, Number.POSITIVE_INFINITY])("the time %d is refused every time", (wallMs) => {
  expect(() => isoTimeOf(wallMs)).toThrow(RangeError);
  expect(() => isoTimeOf(wallMs)).toThrow(RangeError);
});
