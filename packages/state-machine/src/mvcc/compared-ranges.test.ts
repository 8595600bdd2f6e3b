// @module-tag kv
// @module-tag needs/node

import { CompareResult, CompareTarget } from "@conclave/wire";
import { expect, onTestFinished, test, vi } from "vitest";
import { bytes, Member } from "../testing/member.ts";
import { REMEMBERED_KEYS_MIN } from "./compared-ranges.ts";
import { MvccStore } from "./store.ts";

const { EQUAL, GREATER, LESS } = CompareResult;

function fill(member: Member, prefix: string, value: string, count = REMEMBERED_KEYS_MIN): Member {
  for (let at = 0; at < count; at += 1) member.put(`${prefix}${at}`, value);
  return member;
}

function holds(member: Member, result: CompareResult, value: string, key = "q/", end = "q0") {
  const range = { key: bytes(key), rangeEnd: bytes(end) };
  const compare = [{ ...range, target: CompareTarget.VALUE, result, value: bytes(value) }];
  const response = member.txn({ compare });
  if (response.kind !== "txn") throw new Error(`unexpected result: ${response.kind}`);
  return response.succeeded;
}

test("a repeated comparison of a long range reads only the values that were written since", () => {
  const member = fill(new Member(), "q/", "m", 300);
  expect(holds(member, GREATER, "a")).toBe(true);
  member.put("q/new", "m");
  const reads = vi.spyOn(MvccStore.prototype, "pairAt");
  onTestFinished(() => reads.mockRestore());
  expect(holds(member, GREATER, "a")).toBe(true);
  expect(reads).toHaveBeenCalledTimes(1);
});

test.each(["q/new", "q/7"])("it fails as long as %s has a value that differs", (key) => {
  const member = fill(new Member(), "q/", "m", 2 * REMEMBERED_KEYS_MIN);
  expect(holds(member, EQUAL, "m")).toBe(true);
  member.put(key, "x");
  member.put("q/later", "m");
  expect([holds(member, EQUAL, "m"), holds(member, EQUAL, "m")]).toEqual([false, false]);
  member.delete(key);
  expect(holds(member, EQUAL, "m")).toBe(true);
  member.delete("q/", "q0");
  expect(holds(member, EQUAL, "m")).toBe(false);
});

test("it sees a value that the comparing transaction itself has written", () => {
  const member = fill(new Member(), "q/", "m");
  const range = { key: bytes("q/"), rangeEnd: bytes("q0") };
  member.txn({
    compare: [{ ...range, target: CompareTarget.VALUE, result: EQUAL, value: bytes("m") }],
    success: [{ requestPut: { key: bytes("q/new"), value: bytes("x") } }],
  });
  expect(holds(member, EQUAL, "m")).toBe(false);
});

test("it says nothing about another operator, operand or range", () => {
  const member = fill(new Member(), "q/", "m");
  for (const key of ["p", "r"]) member.put(key, "a");
  expect(holds(member, GREATER, "b")).toBe(true);
  expect(holds(member, LESS, "b")).toBe(false);
  expect(holds(member, GREATER, "x")).toBe(false);
  expect(holds(member, GREATER, "b", "p")).toBe(false);
  for (const end of ["s", "\0"]) expect(holds(member, GREATER, "b", "q/", end)).toBe(false);
});

test("it is forgotten when the state is replaced", () => {
  const member = fill(new Member(), "q/", "m");
  expect(holds(member, EQUAL, "m")).toBe(true);
  const other = fill(new Member(), "q/", "x");
  member.store.clear();
  member.machine.reset();
  for (const [key, value] of other.store.entries()) member.store.put(key, value);
  member.store.seal();
  member.load();
  expect(holds(member, EQUAL, "m")).toBe(false);
});
