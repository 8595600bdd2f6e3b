// @module-tag barriers
// @module-tag needs/node

import { expect, test } from "vitest";
import { FAILED_ARRIVALS_MAX, FailedArrivals } from "./failed-arrivals.ts";

test("a failed call is continued once, and the oldest is forgotten beyond the limit", () => {
  const failed = new FailedArrivals();
  for (let at = 0; at <= FAILED_ARRIVALS_MAX; at += 1) failed.add(`b${at}`, `b${at}/key`);
  expect(["b0", "b1", "b1"].map((name) => failed.take(name))).toEqual([null, "b1/key", null]);
});
