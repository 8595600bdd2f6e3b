// @module-tag storage
// @module-tag needs/node

import { expect, test } from "vitest";
import { TableUnreadable } from "../../storage/level-files/table-file.ts";
import { badSectorIn } from "./records-check.ts";

test("only EIO from a table counts as a bad sector", () => {
  const from = (code: string) => ({ cause: Object.assign(new Error(code), { code }) });
  expect(badSectorIn(new TableUnreadable("read", from("EIO")))?.message).toContain("EIO");
  expect(badSectorIn(new TableUnreadable("open", from("EMFILE")))).toBeNull();
  expect(badSectorIn(new Error("write a backup", from("EIO")))).toBeNull();
});
