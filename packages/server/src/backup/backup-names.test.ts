// @module-tag backup
// @module-tag needs/node

import { expect, test } from "vitest";
import { backupsAmong, copyNameOf, parseName, stemOf } from "./backup-names.ts";

// These names are in users' buckets, so every later version must read them.
test.each([
  [
    "m1",
    ".db",
    7,
    { id: 0xabn, parentId: 0n },
    "m1-id00000000000000ab-2026-12-29T02-05-54.007Z-r7.db",
  ],
  [
    "m1",
    ".inc",
    7,
    { id: 0xabn, parentId: 0xcdn },
    "m1-id00000000000000ab-from00000000000000cd-2026-12-29T02-05-54.007Z-r7.inc",
  ],
  ["m1", ".db", 7, null, "m1-2026-12-29T02-05-54.007Z-r7.db"],
  ["a/b-r2", ".inc", 22068755400001, null, "a%2Fb-r2-2026-12-29T02-05-54.007Z-r22068755400001.inc"],
])("the copy of a backup of %s has a stable name", (member, ending, revision, identity, name) => {
  const time = new Date("2026-12-29T02:05:54.007Z");
  const original = parseName(stemOf(member, time) + ending)!;
  expect(copyNameOf(original, revision, identity)).toBe(name);
  expect(parseName(name)).toEqual({
    name,
    member: encodeURIComponent(member),
    timeMs: time.getTime(),
    revision,
    identity,
    ending,
  });
});

test("rclone's unfinished uploads are not backups", () => {
  expect(backupsAmong(["m1-2026-12-29T02-05-54.007Z-r7.db.0a1b2c3d.partial"])).toEqual([]);
});
