/** Tests that must fail. `runner.test.ts` runs them to check that the test commands report them. */
import { testSeed } from "@conclave/base/testing";
import { expect, test } from "vitest";
import { retryOn } from "../../support/retry.ts";

test("a bug strikes one seed in five", () => {
  expect(testSeed(1) % 5).not.toBe(0);
});

if (process.env.CONCLAVE_SEED === undefined) {
  let attempts = 0;
  test("a bug strikes the first attempt only", () => {
    expect(++attempts).toBeGreaterThan(1);
  });

  test("a safety test asks for a retry", retryOn(/./, "a reason is not enough"), () => {});
}
