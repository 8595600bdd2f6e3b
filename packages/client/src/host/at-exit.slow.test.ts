// @module-tag shutdown
// @module-tag needs/isolation
// @module-tag ci

import { expect, test, vi } from "vitest";

test("copies of the SDK share one listener, which exists only while it is needed", async () => {
  const before = process.listeners("exit");
  const added = () => process.listeners("exit").filter((each) => !before.includes(each));
  const called: number[] = [];
  const stops: (() => void)[] = [];
  for (const copy of [0, 1, 2]) {
    vi.resetModules();
    const { atExit } = await import("./at-exit.ts");
    stops.push(atExit(() => called.push(copy)));
  }
  stops[0]!();
  expect(added()).toHaveLength(1);
  added()[0]!(0);
  expect(called).toEqual([1, 2]);
  for (const stop of stops) stop();
  expect(added()).toEqual([]);
});
