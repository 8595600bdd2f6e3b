// @module-tag storage
// @module-tag needs/node

import { link, mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { nodeDisk } from "../disk/node-disk.ts";
import { openLevel } from "../state/level-database.ts";
import { prepareFiles } from "./prepare-files.ts";

test("the files of a failed compaction and of an interrupted backup are removed before opening, and live tables are kept", async () => {
  const directory = await mkdtemp(join(tmpdir(), "leftovers-"));
  try {
    const tablesAfter = async (key: string): Promise<readonly string[]> => {
      const level = await openLevel(directory);
      const batch = level.batch();
      batch.put(key, Buffer.from("value"));
      await batch.write({ sync: true });
      await level.close();
      return (await readdir(directory)).filter((name) => name.endsWith(".ldb"));
    };
    await tablesAfter("first");
    const tables = await tablesAfter("second"); // the second start turns the log into a table
    expect(tables).toHaveLength(1);
    await writeFile(join(directory, "000999.ldb"), "half a table");
    await link(join(directory, tables[0]!), join(directory, `${tables[0]}.held-1`));
    await prepareFiles(nodeDisk, directory);
    expect((await readdir(directory)).filter((name) => name.includes(".ldb"))).toEqual(tables);
    await prepareFiles(nodeDisk, join(directory, "nothing here"));
  } finally {
    await rm(directory, { recursive: true });
  }
});
