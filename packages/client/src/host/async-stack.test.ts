// @module-tag basics
// @module-tag needs/node

import { expect, test, vi } from "vitest";
import { functionsOnStack } from "./async-stack.ts";

test.each([false, true])(
  "names the functions that await the caller (Error is frozen, as with --frozen-intrinsics: %s)",
  async (isFrozen) => {
    const inspect = async (depth: number): Promise<readonly string[]> => {
      await Promise.resolve();
      return depth === 0 ? functionsOnStack() : await inspect(depth - 1);
    };
    const receiver = { "conclave holds 1": async () => await inspect(Error.stackTraceLimit) };
    if (isFrozen) vi.stubGlobal("Error", Object.freeze(class extends Error {}));
    const names = await receiver["conclave holds 1"]().finally(() => vi.unstubAllGlobals());
    expect(names).toEqual(expect.arrayContaining(["inspect", "conclave holds 1"]));
  },
);
