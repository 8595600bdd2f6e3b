// @module-tag basics
// @module-tag needs/node

import { expect, test } from "vitest";
import { checkOptions } from "./arguments.ts";

const RULES = { namespace: 0, retry: { retries: 0, delay: 0 } } as const;

test.each([
  [{ namepace: "a/" }, 'unknown option "namepace"; did you mean "namespace"?'],
  [{ prefix: "a/" }, 'unknown option "prefix"; did you mean "namespace"?'],
  [{ unlike: undefined }, 'unknown option "unlike"; expected one of namespace, retry'],
  [{ retry: { dealy: 1 } }, 'unknown option "retry.dealy"; did you mean "retry.delay"?'],
  [
    { retry: { attempts: 1 } },
    'unknown option "retry.attempts"; pass "retries", which does not count the first attempt',
  ],
  ["1s", 'options must be { namespace, retry }; received "1s"'],
  [
    Promise.resolve({}),
    "options must be { namespace, retry }; received a promise (is an `await` missing?)",
  ],
])("the options %j are a TypeError", (options, message) => {
  expect(() => checkOptions(options, RULES)).toThrow(new TypeError(message));
});

test("a known option may be undefined", () => {
  expect(() => checkOptions({ namespace: undefined, retry: undefined }, RULES)).not.toThrow();
});
