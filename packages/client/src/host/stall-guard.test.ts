// @module-tag leases
// @module-tag needs/isolation
// @module-tag ci

import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { OwnershipSignal } from "../lifecycle/ownership-signal.ts";
import { beforeContinuations, enableGuard } from "./stall-guard.ts";

let disableGuard = enableGuard();

const ALWAYS = Number.NEGATIVE_INFINITY;
const NEVER = Number.POSITIVE_INFINITY;

test("a check runs before code resumes from any await, until it is removed", async () => {
  let looks = 0;
  const stop = beforeContinuations(() => {
    looks += 1;
    return ALWAYS;
  });
  for (const awaited of [() => null, () => sleep(1), () => nextTurn()]) {
    looks = 0;
    await awaited();
    expect(looks).toBeGreaterThan(0);
  }
  stop();
  looks = 0;
  await nextTurn();
  expect(looks).toBe(0);
});

test("removing one check, even twice, keeps the others", async () => {
  let looks = 0;
  const stopOther = beforeContinuations(() => NEVER);
  const stop = beforeContinuations(() => {
    looks += 1;
    return ALWAYS;
  });
  stopOther();
  stopOther();
  await null;
  expect(looks).toBeGreaterThan(0);
  stop();
});

test("an await runs no check that is not due, however many there are", async () => {
  let looks = 0;
  const stops = Array.from({ length: 1_000 }, () =>
    beforeContinuations(() => {
      looks += 1;
      return NEVER;
    }),
  );
  for (let at = 0; at < 1_000; at += 1) await null;
  expect(looks).toBe(1_000); // each once, after the first await
  for (const stop of stops) stop();
});

test("a check runs again when it is due, after those that are due earlier", async () => {
  const startMs = performance.now();
  const now = vi.spyOn(performance, "now").mockReturnValue(startMs);
  onTestFinished(() => now.mockRestore());
  const looks: number[] = [];
  const stops = [20, 10].map((delayMs) => {
    let dueMs = performance.now() + delayMs;
    return beforeContinuations(() => {
      if (performance.now() < dueMs) return dueMs;
      looks.push(delayMs);
      dueMs = NEVER;
      return dueMs;
    });
  });
  await null;
  expect(looks).toEqual([]);
  now.mockReturnValue(startMs + 30); // no timer runs meanwhile
  await null;
  expect(looks).toEqual([10, 20]);
  for (const stop of stops) stop();
});

test("checks that another check removes, including itself, do not run again", async () => {
  const looks: string[] = [];
  const stopOther = beforeContinuations(() => {
    looks.push("other");
    return NEVER;
  });
  await null;
  const stop = beforeContinuations(() => {
    looks.push("ending");
    stopOther();
    stop();
    return ALWAYS;
  });
  await null;
  await null;
  expect(looks).toEqual(["other", "ending"]);
});

test("checks run only while user code has the signal of something that is held", async () => {
  disableGuard();
  let looks = 0;
  const stop = beforeContinuations(() => {
    looks += 1;
    return ALWAYS;
  });
  const isChecked = async () => {
    looks = 0;
    await nextTurn();
    return looks > 0;
  };
  for (const end of ["abort", Symbol.dispose] as const) {
    const held = new OwnershipSignal(() => {});
    void held.internalSignal;
    expect(await isChecked()).toBe(false);
    void held.signal;
    expect(await isChecked()).toBe(true);
    held[end](() => new Error("released"));
    void held.signal;
    expect(await isChecked()).toBe(false);
  }
  stop();
  disableGuard = enableGuard();
});
