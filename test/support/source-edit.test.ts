// @module-tag tooling
// @module-tag needs/processes

import { expect, test } from "vitest";
import { editSource } from "./source-edit.ts";

const edit = { file: "a.ts", find: "x > 0", replace: "x >= $&" };

test("the text is replaced literally, once", () => {
  expect(editSource("if (x > 0) y();", edit)).toBe("if (x >= $&) y();");
});

test.each([
  { why: "is missing", code: "if (x > 1) y();" },
  { why: "occurs twice", code: "x > 0 || x > 0" },
])("an edit whose text $why is refused", ({ code }) => {
  expect(() => editSource(code, edit)).toThrow("a.ts: expected exactly one occurrence of: x > 0");
});
