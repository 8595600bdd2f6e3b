// @module-tag monitoring
// @module-tag needs/node

import { execFileSync } from "node:child_process";
import { readdirSync, rmSync, statSync } from "node:fs";
import { mkdtemp, open, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, onTestFinished, test, vi } from "vitest";
import { blockPool } from "../testing/blocked-pool.ts";
import { BackgroundWriter, flushLogFiles, WAITING_BYTES_MAX } from "./background-writer.ts";
import { LogFile } from "./log-outputs.ts";

async function temporaryFile(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "conclave-log-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  return join(directory, "member.log");
}

const LIMITS = {
  sizeBytesMax: 20,
  ageMsMax: Infinity,
  filesMax: 2,
  isLocalTime: false,
  isCompressed: false,
};

/** A clock that advances by one second on each read. */
function ticking(): () => Date {
  let nowMs = Date.UTC(2026, 0, 2, 3, 4, 5);
  return () => {
    nowMs += 1_000;
    return new Date(nowMs);
  };
}

/** Writes the lines, and waits until they are in the file. */
async function writeTo(file: LogFile, ...lines: readonly string[]): Promise<void> {
  const writer = new BackgroundWriter(file);
  for (const line of lines) writer.write(line);
  await flushLogFiles();
}

const numbered = (...numbers: readonly number[]): string[] =>
  numbers.map((nth) => `line ${nth} ...\n`);

test("lines are appended to an existing file", async () => {
  const path = await temporaryFile();
  await writeTo(new LogFile(path, null, ticking()), "one\n");
  await writeTo(new LogFile(`file://${path}`, null, ticking()), "two\n");
  expect(await readFile(path, "utf8")).toBe("one\ntwo\n");
});

test("lines wait for a stuck file system up to a limit, and later ones are dropped", async () => {
  const path = await temporaryFile();
  const writer = new BackgroundWriter(new LogFile(path, null, ticking()));
  const line = `${"x".repeat(1023)}\n`;
  {
    await using _ = blockPool(join(path, ".."));
    for (let bytes = 0; bytes < 2 * WAITING_BYTES_MAX; bytes += line.length) writer.write(line);
    expect(statSync(path).size).toBe(0);
  }
  await vi.waitFor(() => expect(statSync(path).size).toBe(WAITING_BYTES_MAX), 10_000);
});

test("a full file is renamed with a timestamp, and only the newest files are kept", async () => {
  const path = await temporaryFile();
  await writeTo(new LogFile(path, LIMITS, ticking()), ...numbered(1, 2, 3, 4, 5, 6, 7, 8));
  const names = (await readdir(join(path, ".."))).sort();
  expect(names).toEqual([
    expect.stringMatching(/^member-2026-01-02T03-04-\d\d\.000\.log$/),
    expect.stringMatching(/^member-2026-01-02T03-04-\d\d\.000\.log$/),
    "member.log",
  ]);
  const contents = names.map((name) => readFile(join(path, "..", name), "utf8"));
  expect((await Promise.all(contents)).join("")).toBe("line 6 ...\nline 7 ...\nline 8 ...\n");
});

test("rotated files are compressed if configured, and keep their mode", async () => {
  const path = await temporaryFile();
  await writeFile(path, "", { mode: 0o600 });
  const file = new LogFile(path, { ...LIMITS, isCompressed: true }, ticking());
  await writeTo(file, "the first line\n", "the second line\n");
  const compressed = await vi.waitFor(async () => {
    const names = await readdir(join(path, ".."));
    expect(names).toEqual([expect.stringMatching(/\.log\.gz$/), "member.log"]);
    return join(path, "..", names[0]!);
  }, 10_000);
  expect(gunzipSync(await readFile(compressed)).toString()).toBe("the first line\n");
  if (process.platform !== "win32") expect(statSync(compressed).mode & 0o777).toBe(0o600);
});

// An unhandled rejection would end the member, and fails this test run.
test("a rotated file may be deleted while it is being compressed", async () => {
  const path = await temporaryFile();
  const file = new LogFile(path, { ...LIMITS, isCompressed: true }, ticking());
  // A pipe in the place of the file keeps the compression in progress.
  rmSync(path);
  execFileSync("mkfifo", [path]);
  await writeTo(file, "the first line\n", "the second line\n");
  const rotated = join(path, "..", readdirSync(join(path, "..")).sort()[0]!);
  const pipe = await open(rotated, "w");
  await rm(rotated);
  await pipe.write("the first line\n");
  await pipe.close();
  await vi.waitFor(async () => {
    expect(gunzipSync(await readFile(`${rotated}.gz`)).toString()).toBe("the first line\n");
  }, 10_000);
});

test("a file that is being compressed counts as one", async () => {
  const path = await temporaryFile();
  const earlier = ["member-2025-01-01T00-00-00.000.log.gz", "member-2025-02-01T00-00-00.000.log"];
  for (const name of [...earlier, `${earlier[1]}.gz`]) await writeFile(join(path, "..", name), "");
  await writeTo(new LogFile(path, { ...LIMITS, filesMax: 3 }, ticking()), ...numbered(1, 2));
  expect(await readdir(join(path, ".."))).toEqual(expect.arrayContaining(earlier));
});

test("files from a clock that was ahead do not displace newer ones", async () => {
  const path = await temporaryFile();
  const ahead = new LogFile(path, LIMITS, () => new Date(Date.UTC(2040, 0)));
  await writeTo(ahead, ...numbered(1, 2));
  const corrected = new LogFile(path, LIMITS, ticking());
  await writeTo(corrected, ...numbered(3, 4, 5, 6));
  expect((await readdir(join(path, ".."))).filter((name) => name.includes("2026"))).toHaveLength(2);
});
