// @module-tag kv
// @module-tag needs/node

import { expect, test } from "vitest";
import { resolveTransactOptions } from "./options.ts";

test("retry.retries counts the attempts after the first", () => {
  expect(resolveTransactOptions({ retry: { retries: 0 } }).attemptsMax).toBe(1);
  expect(resolveTransactOptions({ retry: { retries: 2 } }).attemptsMax).toBe(3);
  expect(() => resolveTransactOptions({ retry: { retries: -1 } })).toThrow(
    /retry.retries must be at least 0/,
  );
});
