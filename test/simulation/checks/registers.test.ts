// @module-tag tooling
// @module-tag needs/cpu

import { expect, test } from "vitest";
import type { RegisterInput, RegisterOperation } from "../history.ts";
import { checkRegisters } from "./registers.ts";

function operation(input: RegisterInput, output: string, invokedAt: number): RegisterOperation {
  return { key: "r/0", input, output, invokedAt, completedAt: invokedAt + 1 };
}

const write = (value: string, at: number) => operation({ kind: "write", value }, "written", at);
const read = (value: string, at: number) => operation({ kind: "read" }, value, at);
const swap = (expected: string, value: string, output: string, at: number) =>
  operation({ kind: "swap", expected, value }, output, at);

test("sequential writes, swaps and reads of a register are linearizable", () => {
  const history = [
    read("", 0),
    swap("", "a", "written", 2),
    write("b", 4),
    swap("a", "c", "refused", 6),
  ];
  expect(() => checkRegisters([...history, read("b", 8)])).not.toThrow();
});

test("many reads without a response do not exhaust the search", () => {
  const reads = Array.from({ length: 30 }, (_, at) => read("", 4 + at));
  const unanswered = [write("b", 2), ...reads].map((each) => ({
    ...each,
    output: undefined,
    completedAt: Number.POSITIVE_INFINITY,
  }));
  const endingWith = (value: string) => [write("a", 0), ...unanswered, read(value, 50)];
  expect(() => checkRegisters(endingWith("a"))).not.toThrow();
  expect(() => checkRegisters(endingWith(""))).toThrow("M6: r/0 is not linearizable");
});

test.each<[why: string, history: RegisterOperation[]]>([
  ["a stale read", [write("a", 0), write("b", 2), read("a", 4)]],
  ["a lost update", [write("a", 0), swap("a", "b", "written", 2), swap("a", "c", "written", 4)]],
  ["a refusal for no reason", [write("a", 0), swap("a", "b", "refused", 2)]],
])("M6: detects %s", (_why, history) => {
  expect(() => checkRegisters(history)).toThrow("M6: r/0 is not linearizable");
});
