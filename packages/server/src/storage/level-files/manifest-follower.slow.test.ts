// @module-tag storage
// @module-tag needs/cpu

import { randomBytes } from "node:crypto";
import { mkdtemp, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { nodeDisk } from "../disk/node-disk.ts";
import { openLevel } from "../state/level-database.ts";
import { findLiveFiles } from "./find-damage.ts";
import { ManifestFollower } from "./manifest-follower.ts";

async function opened() {
  const directory = await mkdtemp(join(tmpdir(), "conclave-manifest-"));
  const level = await openLevel(directory);
  onTestFinished(() => level.close().then(() => rm(directory, { recursive: true })));
  return { directory, level };
}

test("following a MANIFEST finds the same tables as reading all of it, with records of any size", async () => {
  const { directory, level } = await opened();
  const follower = new ManifestFollower(nodeDisk, directory);
  for (let nth = 0; nth < 30; nth += 1) {
    // A record contains the first and last key of each new table.
    const key = `${nth % 7}`.padEnd([10, 5_000, 200_000][nth % 3]!, "k");
    const batch = level.batch();
    batch.put(key, Buffer.of(nth));
    await batch.write({ sync: false });
    await level.compactRange(key, key);
    const { live } = await findLiveFiles(nodeDisk, directory, await nodeDisk.list(directory));
    const others = [follower, follower, new ManifestFollower(nodeDisk, directory)];
    for (const { tables } of await Promise.all(others.map((each) => each.liveFiles()))) {
      expect([...tables.keys()]).toEqual([...live!.tables.keys()]);
    }
  }
}, 120_000);

test("LevelDB's diagnostic log is emptied once it is large", async () => {
  const { directory, level } = await opened();
  const path = join(directory, "LOG");
  await writeFile(path, randomBytes(5 * 1024 ** 2));
  await level.trimDiagnostics?.();
  expect((await stat(path)).size).toBe(0);
});
