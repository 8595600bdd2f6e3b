// @module-tag storage
// @module-tag needs/node

import { link, mkdtempDisposable, readdir, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { nodeDisk } from "../disk/node-disk.ts";
import { openLevel } from "../state/level-database.ts";
import { prepareFiles } from "./prepare-files.ts";

test("the files of a failed compaction and of an interrupted backup are removed before opening, and live tables are kept", async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), "leftovers-"));
  const tablesAfter = async (key: string): Promise<readonly string[]> => {
    const level = await openLevel(directory.path);
    const batch = level.batch();
    batch.put(key, Buffer.from("value"));
    await batch.write({ sync: true });
    await level.close();
    return (await readdir(directory.path)).filter((name) => name.endsWith(".ldb"));
  };
  await tablesAfter("first");
  const tables = await tablesAfter("second"); // the second start turns the log into a table
  expect(tables).toHaveLength(1);
  await writeFile(join(directory.path, "000999.ldb"), "half a table");
  await link(join(directory.path, tables[0]!), join(directory.path, `${tables[0]}.held-1`));
  await prepareFiles(nodeDisk, directory.path);
  expect((await readdir(directory.path)).filter((name) => name.includes(".ldb"))).toEqual(tables);
  await prepareFiles(nodeDisk, join(directory.path, "nothing here"));
});
