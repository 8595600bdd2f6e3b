// @module-tag backup
// @module-tag needs/node

import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../storage/testing/directory-run.ts";
import { finishFile } from "./backup-directory.ts";

test("of several backups that take the same name at once, one gets it and the others fail", async () => {
  const directory = await temporaryDirectory();
  const writers = ["a", "b", "c", "d"];
  for (const writer of writers) await writeFile(join(directory, writer), writer);
  const path = join(directory, "same.db");
  const results = await Promise.allSettled(
    writers.map((writer) => finishFile(join(directory, writer), path)),
  );
  const winners = writers.filter((_, at) => results[at]!.status === "fulfilled");
  expect(winners).toEqual([await readFile(path, "utf8")]);
  const others = writers.filter((writer) => writer !== winners[0]);
  expect((await readdir(directory)).sort()).toEqual([...others, "same.db"]);
});
