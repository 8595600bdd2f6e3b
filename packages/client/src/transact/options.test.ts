import { expect, test } from "vitest";
import { transactTerms } from "./options.ts";

test("retry.retries counts the attempts after the first, and excludes retry.attempts", () => {
  expect(transactTerms({ retry: { retries: 0 } }).attemptsMax).toBe(1);
  expect(transactTerms({ retry: { attempts: 3 } }).attemptsMax).toBe(3);
  expect(() => transactTerms({ retry: { retries: -1 } })).toThrow(
    /retry.retries must be at least 0/,
  );
  expect(() => transactTerms({ retry: { retries: 2, attempts: 3 } })).toThrow(TypeError);
});
