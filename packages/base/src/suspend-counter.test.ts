// @module-tag basics
// @module-tag needs/node

import { expect, test, vi } from "vitest";
import { SuspendCounter } from "./suspend-counter.ts";

function machine(report = (ms: number): number => ms) {
  const now = { monotonic: 5, wall: 1_700_000_000_000, uptime: 60_990 };
  const uptimeMs = vi.fn(() => report(now.uptime));
  const clocks = { monotonicMs: () => now.monotonic, wallMs: () => now.wall, uptimeMs };
  const counter = new SuspendCounter(clocks);
  const totalAfter = ({ runMs = 20, suspendMs = 0, stepMs = 0 }): number => {
    now.monotonic += runMs;
    now.uptime += runMs + suspendMs;
    now.wall += runMs + suspendMs + stepMs;
    return counter.totalMs(now.monotonic);
  };
  return { totalAfter, uptimeMs };
}

test("a suspend counts from the first reading after it, and short ones add up", () => {
  const { totalAfter } = machine();
  const totals = [20_000, 0, 600, 600].map((suspendMs) => totalAfter({ suspendMs }));
  expect(totals).toEqual([20_000, 20_000, 20_000, 21_200]);
});

test.each([3_600_000, -3_600_000])("a step of the wall clock by %d ms adds nothing", (stepMs) => {
  const { totalAfter } = machine((ms) => ms - (ms % 1_000));
  expect(totalAfter({ stepMs })).toBe(0);
  expect(machine().totalAfter({ stepMs, suspendMs: 5_000 })).toBe(5_000);
});

test("the uptime is not read again while the other clocks agree", () => {
  const { totalAfter, uptimeMs } = machine();
  expect(totalAfter({ runMs: 3_600_000 })).toBe(0);
  expect(uptimeMs).toHaveBeenCalledOnce();
});

test("nothing is added if the uptime is unknown", () => {
  expect(machine(() => Number.NaN).totalAfter({ suspendMs: 20_000 })).toBe(0);
});
