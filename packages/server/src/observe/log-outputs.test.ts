import { execFileSync } from "node:child_process";
import { readdirSync, rmSync } from "node:fs";
import { mkdtemp, open, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, onTestFinished, test, vi } from "vitest";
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

test("lines are appended to an existing file", async () => {
  const path = await temporaryFile();
  new LogFile(path, null, ticking()).write("one\n");
  new LogFile(`file://${path}`, null, ticking()).write("two\n");
  expect(await readFile(path, "utf8")).toBe("one\ntwo\n");
});

test("a full file is renamed with a timestamp, and only the newest files are kept", async () => {
  const path = await temporaryFile();
  const file = new LogFile(path, LIMITS, ticking());
  for (let nth = 1; nth <= 8; nth += 1) file.write(`line ${nth} ...\n`);
  const names = (await readdir(join(path, ".."))).sort();
  expect(names).toEqual([
    expect.stringMatching(/^member-2026-01-02T03-04-\d\d\.000\.log$/),
    expect.stringMatching(/^member-2026-01-02T03-04-\d\d\.000\.log$/),
    "member.log",
  ]);
  const contents = names.map((name) => readFile(join(path, "..", name), "utf8"));
  expect((await Promise.all(contents)).join("")).toBe("line 6 ...\nline 7 ...\nline 8 ...\n");
});

test("rotated files are compressed if configured", async () => {
  const path = await temporaryFile();
  const file = new LogFile(path, { ...LIMITS, isCompressed: true }, ticking());
  file.write("the first line\n");
  file.write("the second line\n");
  const compressed = await vi.waitFor(async () => {
    const names = await readdir(join(path, ".."));
    expect(names).toEqual([expect.stringMatching(/\.log\.gz$/), "member.log"]);
    return join(path, "..", names[0]!);
  }, 10_000);
  expect(gunzipSync(await readFile(compressed)).toString()).toBe("the first line\n");
});

// An unhandled rejection would end the member, and fails this test run.
test("a rotated file may be deleted while it is being compressed", async () => {
  const path = await temporaryFile();
  const file = new LogFile(path, { ...LIMITS, isCompressed: true }, ticking());
  file.write("the first line\n");
  file.write("the second line\n");
  // The file is opened on a later tick. A pipe in its place keeps the compression in progress.
  const rotated = join(path, "..", readdirSync(join(path, "..")).sort()[0]!);
  rmSync(rotated);
  execFileSync("mkfifo", [rotated]);
  const pipe = await open(rotated, "w");
  await rm(rotated);
  await pipe.write("the first line\n");
  await pipe.close();
  await vi.waitFor(async () => {
    expect(gunzipSync(await readFile(`${rotated}.gz`)).toString()).toBe("the first line\n");
  }, 10_000);
});

test("files from a clock that was ahead do not displace newer ones", async () => {
  const path = await temporaryFile();
  const ahead = new LogFile(path, LIMITS, () => new Date(Date.UTC(2040, 0)));
  for (let nth = 1; nth <= 2; nth += 1) ahead.write(`line ${nth} ...\n`);
  const corrected = new LogFile(path, LIMITS, ticking());
  for (let nth = 3; nth <= 6; nth += 1) corrected.write(`line ${nth} ...\n`);
  expect((await readdir(join(path, ".."))).filter((name) => name.includes("2026"))).toHaveLength(2);
});
