// @module-tag shutdown
// @module-tag needs/node

import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { StaleFenceError } from "../fencing/fence-token.ts";
import { ConclaveError } from "../support/errors/errors.ts";
import { isCausedBy } from "./callback-errors.ts";

const reason = new Error("the term is over");
const outage = new ConclaveError("UNAVAILABLE", "unknown", "no member responds");
const wrapped = (cause: unknown) => new Error("the sync failed", { cause });
const circular = new Error("a bug");
circular.cause = circular;

// test/compat/hosts/libraries.test.ts has the errors of axios, execa, got and openai.
test.each([
  ["the reason", reason],
  ["the reason in a chain of causes", wrapped(wrapped(reason))],
  [
    "an AbortError of another realm",
    runInNewContext("Object.assign(Error(), { name: 'AbortError' })"),
  ],
  ["a wrapped AbortError", wrapped(new DOMException("aborted", "AbortError"))],
  ["a StaleFenceError", new StaleFenceError("orders", 1, 2)],
  ["an outage", outage],
])("%s is a clean stop, but only after the signal has aborted", (_, error) => {
  expect(isCausedBy(AbortSignal.abort(reason), error)).toBe(true);
  expect(isCausedBy(new AbortController().signal, error)).toBe(false);
});

test.each([
  ["another error", new Error("no longer the leader")],
  ["another error that an outage caused", wrapped(outage)],
  ["an error that is its own cause", circular],
  ["undefined", undefined],
  ["null", null],
])("%s is a failure, even after the signal has aborted", (_, error) => {
  expect(isCausedBy(AbortSignal.abort(reason), error)).toBe(false);
});
