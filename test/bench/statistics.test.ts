// @module-tag tooling
// @module-tag needs/processes

import { expect, test } from "vitest";
import { cellOf, withWinner } from "./statistics.ts";

test.each([
  [[1, 3, 2], "more", "1 **3** 2"],
  [[Number.NaN, 3, 2], "less", "– 3 **2**"],
  [[1.321, 1.322], "less", "1.32 1.32"],
  [[1, Number.NaN], "more", "1 –"],
] as const)("%j, where %s is better, is shown as %s", (values, isBetter, shown) => {
  const cells = values.map((value) => cellOf(value));
  expect(withWinner(cells, isBetter).join(" ")).toBe(shown);
});
