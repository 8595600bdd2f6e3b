// @module-tag storage
// @module-tag needs/node

import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readlink, rename, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { segmentName } from "./log/wal-format.ts";
import { placeLog } from "./log-place.ts";

let directory: string;
let path: string;
let fast: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "conclave-log-place-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  path = join(directory, "wal");
  fast = join(directory, "disk", "fast");
});

const writeLog = async (at: string): Promise<void> => {
  await mkdir(at, { recursive: true });
  await writeFile(join(at, segmentName(1, 1)), "");
};

test("a new member's log is created in the configured directory, and stays there", async () => {
  await placeLog(path, fast);
  expect(await readlink(path)).toBe(fast);
  await writeLog(fast);
  await placeLog(path, fast);
  expect(await readlink(path)).toBe(fast);
});

test("a log in another directory must be moved first", async () => {
  await writeLog(path);
  await expect(placeLog(path, fast)).rejects.toThrow(`move that directory to ${fast} first`);
  expect(existsSync(fast), "mv would move the log into it").toBe(false);
  await mkdir(fast, { recursive: true });
  await expect(placeLog(path, fast)).rejects.toThrow(`the files of that directory into ${fast}`);
  await rename(path, fast);
  await placeLog(path, fast);
  expect(await readlink(path)).toBe(fast);
  const faster = join(directory, "faster");
  await expect(placeLog(path, faster)).rejects.toThrow(`the log is in ${fast}`);
  await rename(fast, faster);
  await placeLog(path, faster);
  expect(await readlink(path)).toBe(faster);
});

test("a log on an unmounted disk is reported as missing, not recreated", async () => {
  await placeLog(path, fast);
  await rm(fast, { recursive: true });
  await expect(placeLog(path, join(directory, "new"))).rejects.toThrow(`the log is in ${fast}`);
});

test("a directory with other files in it is refused", async () => {
  await mkdir(fast, { recursive: true });
  await writeFile(join(fast, "0000000000000000-0000000000000000.wal.etcd"), "");
  await expect(placeLog(path, fast)).rejects.toThrow("is not empty and contains no Conclave log");
});

test("etcd's log is not taken for the member's own", async () => {
  await mkdir(fast, { recursive: true });
  await writeFile(join(fast, segmentName(0, 0)), "04000000000000840804100000000000", "hex");
  await expect(placeLog(path, fast)).rejects.toThrow("contains etcd's log");
  await writeLog(path);
  await expect(placeLog(path, fast)).rejects.toThrow("contains etcd's log");
});

test("the configured directory may be the default one, also through a symbolic link", async () => {
  await placeLog(path, path);
  await writeLog(path);
  await symlink(directory, join(directory, "alias"));
  await expect(placeLog(path, join(directory, "alias/wal"))).resolves.toBeUndefined();
});
