// @module-tag basics
// @module-tag needs/node

import { mock } from "node:test";
import { expect, test, vi } from "vitest";
import { asyncFacade } from "./async-facade.ts";
import { UNTRACKED } from "./call-tracker.ts";

class Limiter {
  async take(): Promise<string> {
    return "real";
  }
}

const stub = async () => "stub";

test.each<[string, (limiter: Limiter) => () => unknown]>([
  [
    "an assignment",
    (limiter) => {
      const { take } = limiter;
      limiter.take = stub;
      return () => Object.assign(limiter, { take });
    },
  ],
  [
    "node:test",
    (limiter) => {
      mock.method(limiter, "take", stub);
      return () => mock.reset();
    },
  ],
  ["Vitest", (limiter) => vi.spyOn(limiter, "take").mockImplementation(stub).mockRestore],
])("%s replaces a method, and restores it", async (_, replace) => {
  const shared = new Limiter();
  const [limiter, other] = [1, 2].map(() => asyncFacade(UNTRACKED, () => shared));
  const restore = replace(limiter!);
  expect([await limiter!.take(), await other!.take()]).toEqual(["stub", "real"]);
  restore();
  expect(await limiter!.take()).toBe("real");
});
