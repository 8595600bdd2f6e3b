// @module-tag tooling
// @module-tag needs/node

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { chooseSeed, replayCommand, testSeeds } from "./seed.ts";

beforeEach(() => {
  vi.stubEnv("CONCLAVE_SEED", undefined);
  vi.stubEnv("CONCLAVE_SEEDS", undefined);
});
afterEach(() => vi.unstubAllEnvs());

test("without variables the seeds are the same in every run", () => {
  expect(chooseSeed(7)).toBe(7);
  expect(chooseSeed()).toBe(135_947_899); // from the title of this test
  expect(testSeeds(20, 3)).toEqual([20, 21, 22]);
});

test("CONCLAVE_SEED selects the first seed, and CONCLAVE_SEEDS the number of seeds", () => {
  vi.stubEnv("CONCLAVE_SEED", "41");
  expect([chooseSeed(7), chooseSeed(), testSeeds(20, 3)]).toEqual([41, 41, [41]]);
  vi.stubEnv("CONCLAVE_SEEDS", "2");
  expect(testSeeds(20, 3)).toEqual([41, 42]);
  vi.stubEnv("CONCLAVE_SEED", undefined);
  expect(testSeeds(20, 3)).toEqual([20, 21]);
});

test("a non-numeric seed is rejected", () => {
  vi.stubEnv("CONCLAVE_SEED", "0x2a");
  expect(() => chooseSeed()).toThrow("CONCLAVE_SEED must be a non-negative integer; received 0x2a");
});

test("the replay command includes the file and the other settings", () => {
  vi.stubEnv("CONCLAVE_SEEDS", "9");
  vi.stubEnv("CONCLAVE_SCALE", "50");
  const command = replayCommand(41);
  expect(command).toMatch(/^CONCLAVE_SEED=41 .*CONCLAVE_SCALE=50 .*npx vitest run /);
  expect(command).toMatch(/packages\/base\/src\/testing\/seed\.test\.ts$/);
  expect(command).not.toContain("CONCLAVE_SEEDS");
});
