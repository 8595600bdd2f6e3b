// @module-tag basics
// @module-tag needs/node

import { expect, onTestFinished, test, vi } from "vitest";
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

test("a mocked Date decides the whole text, and leaves nothing behind", () => {
  onTestFinished(() => void vi.unstubAllGlobals());
  class FrozenDate extends Date {
    constructor() {
      super(0);
    }
  }
  vi.stubGlobal("Date", FrozenDate);
  expect(isoTimeOf(5_007)).toBe("1970-01-01T00:00:00.000Z");
  vi.unstubAllGlobals();
  expect(isoTimeOf(5_007)).toBe("1970-01-01T00:00:05.007Z");
});

test("a mocked toISOString decides the whole text", () => {
  const spy = vi.spyOn(Date.prototype, "toISOString").mockReturnValue("mocked");
  onTestFinished(() => spy.mockRestore());
  expect(isoTimeOf(5_007)).toBe("mocked");
});

test("a string from a mocked Date.now is parsed", () => {
  expect(isoTimeOf("2020-01-01" as unknown as number)).toBe("2020-01-01T00:00:00.000Z");
});
