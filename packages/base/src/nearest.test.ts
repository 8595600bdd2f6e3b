// @module-tag basics
// @module-tag needs/node

import { expect, test } from "vitest";
import { editDistance, nearestOf } from "./nearest.ts";

test("the nearest word is the one with the fewest edits, if any is near", () => {
  expect(editDistance("kitten", "sitting")).toBe(3);
  expect(editDistance("", "abc")).toBe(3);
  expect(nearestOf("data-dri", ["name", "data-dir", "data-dirs"])).toBe("data-dir");
  expect(nearestOf("dataDir", ["name", "dataDirectory"])).toBe("dataDirectory");
  expect(nearestOf("x", ["name"])).toBeUndefined();
  expect(nearestOf("zzzzzzzzzz", ["listen-client-urls"])).toBeUndefined();
});
