// @module-tag storage
// @module-tag needs/node

import { execFileSync } from "node:child_process";
import { closeSync, constants, openSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { blockPool } from "../../testing/blocked-pool.ts";
import { temporaryDirectory } from "../testing/directory-run.ts";
import { DiskThread, WRITE_BYTES_MAX } from "./disk-thread.ts";
import { diskOver } from "./node-disk.ts";

async function threadAndDirectory() {
  const thread = new DiskThread((error) => expect.unreachable(error.message));
  onTestFinished(() => thread.close());
  return { thread, disk: diskOver(thread.calls), directory: await temporaryDirectory() };
}

test("files are created, written concurrently, renamed and removed while the pool is blocked", async () => {
  const { disk, directory } = await threadAndDirectory();
  await using _ = blockPool(directory);
  const parts = [400, 9_000, WRITE_BYTES_MAX + 1, 8].map((size) => Buffer.alloc(size, `${size} `));
  const writeFile = async (name: string): Promise<void> => {
    const file = await disk.open(join(directory, name), { create: true, isLog: true });
    let end = 0;
    for (const part of parts) {
      await file.writeDurably(end, part);
      end += part.length;
    }
    await file.sync();
    await file.close();
  };
  await Promise.all(["a", "b"].map(writeFile));
  await disk.rename(join(directory, "a"), join(directory, "c"));
  await disk.remove(join(directory, "b"));
  await disk.syncDirectory(directory);
  expect([...(await disk.list(directory))].sort()).toEqual(["c", "pipe"]);
  const found = readFileSync(join(directory, "c"));
  expect(found.equals(Buffer.concat(parts, found.length))).toBe(true);
  expect(found.length).toBeGreaterThanOrEqual(Buffer.concat(parts).length);
});

test("errors keep their code and message", async () => {
  const { thread, disk, directory } = await threadAndDirectory();
  await using _ = blockPool(directory);
  const missing = { code: "ENOENT", message: expect.stringContaining("missing") };
  await expect(disk.remove(join(directory, "missing"))).rejects.toMatchObject(missing);
  const readOnly = await thread.calls.open(directory, constants.O_RDONLY);
  const write = thread.calls.write(readOnly, Buffer.from("a"), 0);
  await expect(write).rejects.toMatchObject({ code: "EBADF" });
  await thread.calls.close(readOnly);
});

test("a call does not wait behind a slow one while the pool is idle", async () => {
  const { thread, disk, directory } = await threadAndDirectory();
  {
    // With the pool blocked, this call completes only once the thread has started.
    await using _ = blockPool(directory);
    await disk.list(directory);
  }
  const path = join(directory, "slow");
  execFileSync("mkfifo", [path]);
  const slow = thread.calls.open(path, constants.O_RDONLY);
  expect(await disk.list(directory)).toContain("slow");
  const writer = openSync(path, constants.O_WRONLY);
  await thread.calls.close(await slow);
  closeSync(writer);
});

test("calls complete if they were made before or after the thread is closed", async () => {
  const { thread, disk, directory } = await threadAndDirectory();
  const opening = disk.open(join(directory, "a"), { create: true });
  thread.close();
  await (await opening).close();
  await disk.rename(join(directory, "a"), join(directory, "b"));
  expect(readdirSync(directory)).toEqual(["b"]);
});
