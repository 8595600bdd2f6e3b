// @module-tag tooling
// @module-tag needs/cores

import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { seededPrng } from "@conclave/base";
import { afterAll, expect, test } from "vitest";
import { Fuzzer, type FuzzTarget } from "./fuzzer.ts";
import { HangGuard } from "./hang-guard.ts";

const guard = new HangGuard();
afterAll(() => guard[Symbol.asyncDispose]());

const fuzzerFor = (run: FuzzTarget["run"]) =>
  new Fuzzer(
    { name: "example", corpus: [Buffer.from("valid")], run, refusals: [RangeError] },
    guard,
  );
const input = Uint8Array.of(0xca, 0xfe);

test("an unexpected error fails with the input", async () => {
  const fuzzer = fuzzerFor(() => {
    throw new TypeError("cannot read properties of undefined");
  });
  await expect(fuzzer.run(input)).rejects.toThrow("example failed on cafe");
});

test("an input that allocates too much memory fails", async () => {
  const fuzzer = fuzzerFor(() => new Uint8Array(64 * 2 ** 20));
  await expect(fuzzer.run(input)).rejects.toThrow(/took .* bytes for cafe/);
});

test("an input that repeatedly blocks the event loop for a second fails", async () => {
  const fuzzer = fuzzerFor(() => {
    const untilMs = performance.now() + 1_050;
    while (performance.now() < untilMs);
  });
  await expect(fuzzer.run(input)).rejects.toThrow(/took \d+ ms for cafe/);
});

test("an input with a new outcome is mutated further", async () => {
  const seen = new Set<number>();
  const fuzzer = fuzzerFor((bytes) => {
    const depth = Buffer.from(bytes).toString("latin1").split("x").length;
    seen.add(depth);
    return "x".repeat(Math.min(depth, 20)); // each additional x is a new outcome
  });
  await fuzzer.runRandom(seededPrng(1), 20_000);
  expect(fuzzer.result.outcomes).toBeGreaterThan(5);
  expect(fuzzer.result).toMatchObject({ count: 20_000, accepted: 20_000 });
});

test("an input that hangs a target is printed and ends the run", async () => {
  const program = join(import.meta.dirname, "hanging-program.ts");
  const { signal, stderr } = spawnSync(process.execPath, [program], { timeout: 60_000 });
  expect(stderr.toString()).toContain("example hangs on cafe");
  expect(signal).toBe("SIGKILL");
}, 90_000);
