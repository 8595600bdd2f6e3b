// @module-tag shutdown
// @module-tag needs/node

import { expect, test } from "vitest";
import { refusalOf } from "./exit.ts";

test("a failed start is reported in one line with all its causes", () => {
  const cause = new Error("EIO: i/o error,\n write", { cause: "no error" });
  const error = new Error("the write-ahead log cannot be prepared for writing", { cause });
  expect(refusalOf(error)).toEqual({
    exitCode: 1,
    message: "Error: the write-ahead log cannot be prepared for writing: EIO: i/o error, write",
  });
});
