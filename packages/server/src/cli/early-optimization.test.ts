// @module-tag cli
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import { OPTIMIZE_AFTER_MS, optimizeEarly } from "./early-optimization.ts";

const NODE_20 = "11.3.244.8-node.38";

test.each([
  { when: "on Node 20", version: NODE_20, nodeFlags: [], expected: ["--interrupt-budget=8000"] },
  { when: "on Node 22", version: "12.4.254.21-node.33", nodeFlags: [], expected: [] },
  { when: "if it is set", version: NODE_20, nodeFlags: ["--interrupt_budget=1"], expected: [] },
])("the interrupt budget gets $expected after startup $when", ({ expected, ...engine }) => {
  const clock = new VirtualClock();
  const flags: string[] = [];
  optimizeEarly({ ...engine, setFlags: (flag) => flags.push(flag) }, clock);
  clock.advance(OPTIMIZE_AFTER_MS - 1);
  expect(flags).toEqual([]);
  clock.advance(1);
  expect(flags).toEqual(expected);
});
