// @module-tag tooling
// @module-tag needs/cpu

import { expect, test } from "vitest";
import { FaultScript, formatScript, parseScript, type ScriptedFault } from "./fault-script.ts";
import { shrink } from "./shrink.ts";

const faults: ScriptedFault[] = Array.from({ length: 40 }, (_, at) => ({
  atMs: at * 10.25,
  kind: at % 2 === 0 ? "crashes" : "heals",
  details: at % 3 === 0 ? `m${at}` : "",
}));

test("shrinking keeps only the faults that the failure needs", async () => {
  const needed = [faults[3], faults[17], faults[38]];
  let runs = 0;
  const left = await shrink(faults, async (candidate) => {
    runs += 1;
    return needed.every((fault) => fault !== undefined && candidate.includes(fault));
  });
  expect(left).toEqual(needed);
  expect(runs).toBeLessThan(100);
});

test("a run that fails without faults shrinks to an empty script", async () => {
  expect(await shrink(faults, async () => true)).toEqual([]);
});

test("a fault script round-trips through its text form", () => {
  expect(parseScript(formatScript(41, faults))).toEqual({ seed: 41, faults });
  expect(() => parseScript("12 crashes m1")).toThrow("begins with its seed");
  expect(() => parseScript("seed 1\ncrashes")).toThrow("not a fault: crashes");
});

test("a run with a script injects and records only the script's faults", () => {
  const script = new FaultScript(faults.slice(0, 1));
  expect(script.admits(0, "crashes", "m0")).toBe(true);
  expect(script.admits(0, "crashes", "m1")).toBe(false);
  expect(script.faults).toEqual(faults.slice(0, 1));
  expect(new FaultScript().admits(1, "heals", "")).toBe(true);
});
