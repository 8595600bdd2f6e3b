// @module-tag storage
// @module-tag compatibility
// @module-tag needs/node
// @module-tag slow
// @module-tag repeat/full

import { describe, expect, test } from "vitest";
import { FORMAT_VERSION } from "../../../packages/server/src/storage/log/wal-format.ts";
import { unpacked } from "./packed-directory.ts";
import { DATA_REMEDY, recordedDirectories } from "./releases.ts";
import { storedData } from "./replayed-log.ts";

const directories = recordedDirectories();

test("each format of the log has a recording", () => {
  const recorded = new Set(directories.flatMap(({ stored }) => stored.logFormats));
  const known = Array.from({ length: FORMAT_VERSION }, (_, before) => before + 1);
  const missing = known.filter((format) => !recorded.has(format));
  expect(missing, "record the new format: see test/compat/golden/record.ts").toEqual([]);
});

describe.each(directories)("the data directory $name", { timeout: 60_000 }, ({ file, stored }) => {
  test("yields the state that its release computed, at each log index", async () => {
    await using directory = await unpacked(file);
    expect(await storedData(directory.path), DATA_REMEDY).toEqual(stored);
  });
});
