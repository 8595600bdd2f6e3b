// @module-tag basics
// @module-tag needs/node

import { expect, test, vi } from "vitest";
import { functionsOnStack } from "./async-stack.ts";

test("a frozen Error, as with --frozen-intrinsics, hides the stack without an exception", () => {
  const caller = () => functionsOnStack();
  expect(caller()).toContain("caller");
  vi.stubGlobal("Error", Object.freeze(class extends Error {}));
  try {
    expect(caller()).toEqual([]);
  } finally {
    vi.unstubAllGlobals();
  }
});
