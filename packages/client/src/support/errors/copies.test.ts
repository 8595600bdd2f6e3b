// @module-tag basics
// @module-tag needs/node

import { expect, test } from "vitest";
import { recognizeCopies } from "./copies.ts";

function loadCopy() {
  class TestBase {}
  class TestDerived extends TestBase {}
  recognizeCopies({ TestBase, TestDerived });
  return { Base: TestBase, Derived: TestDerived };
}

test("instanceof accepts the same class of another copy, and nothing else", () => {
  const [ours, theirs] = [loadCopy(), loadCopy()];
  class Custom extends ours.Base {}
  const kindsOf = (value: unknown) =>
    [ours.Base, ours.Derived, Custom].map((type) => value instanceof type);
  expect(kindsOf(new theirs.Base())).toEqual([true, false, false]);
  expect(kindsOf(new theirs.Derived())).toEqual([true, true, false]);
  expect(kindsOf(new Custom())).toEqual([true, false, true]);
  for (const other of [null, "text", {}]) expect(kindsOf(other)).toEqual([false, false, false]);
});
