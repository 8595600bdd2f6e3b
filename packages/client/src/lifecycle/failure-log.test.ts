// @module-tag shutdown
// @module-tag needs/node

import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { describeError, ERRORS_MAX, FailureLog, MESSAGES_PER_PLACE_MAX } from "./failure-log.ts";

const errorAt = (message: string, ...frames: string[]): Error =>
  Object.assign(new Error(message), {
    stack: [`Error: ${message}`, ...frames.map((frame) => `    at ${frame}`)].join("\n"),
  });

function reportedOf(errors: readonly unknown[]): number {
  const log = new FailureLog();
  return errors.filter((error) => log.maybeDescribe(error) !== null).length;
}

test("a description has the stack and the causes, and no other properties", () => {
  const refused = Object.assign(errorAt("refused", "connect"), { code: "ECONNREFUSED" });
  const cause = Object.assign(new AggregateError([refused], ""), { stack: "" });
  const error = Object.assign(errorAt("fetch failed", "send"), { cause, password: "secret" });
  expect(describeError(error).split("\n")).toEqual([
    "fetch failed",
    "    at send",
    "caused by: AggregateError: ",
    "including: refused (ECONNREFUSED)",
    "    at connect",
  ]);
});

test("any thrown value can be described", () => {
  const circular = errorAt("circular");
  circular.cause = circular;
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  const foreign: unknown = runInNewContext("new TypeError('foreign')");
  expect([circular, undefined, "text", proxy, foreign].map(describeError)).toEqual([
    "circular",
    "undefined",
    "'text'",
    "(a value that cannot be read)",
    expect.stringMatching(/^TypeError: foreign\n +at /),
  ]);
});

test("errors with one message are both reported if their places or their causes differ", () => {
  expect(reportedOf([errorAt("failed", "query", "a"), errorAt("failed", "query", "b")])).toBe(2);
  const causedBy = (cause: string) => Object.assign(errorAt("failed", "a"), { cause });
  expect(reportedOf([causedBy("refused"), causedBy("reset"), causedBy("reset")])).toBe(2);
});

test("an error is a repetition whatever has resumed its callback", () => {
  const resumed = errorAt("failed", "a", "runNextTicks (node:internal/process:1:1)", "async b");
  expect(reportedOf([resumed, errorAt("failed", "a", "async b", "async c")])).toBe(1);
});

test("messages that keep changing neither flood the log nor hide another error", () => {
  const many = (make: (at: number) => Error) => Array.from({ length: 500 }, (_, at) => make(at));
  const changing = many((at) => errorAt(`request ${at} failed`, "a"));
  expect(reportedOf([...changing, errorAt("failed", "b")])).toBe(MESSAGES_PER_PLACE_MAX + 1);
  expect(reportedOf(many((at) => errorAt("failed", `f (a.js:${at})`)))).toBe(ERRORS_MAX);
});
