// @module-tag backup
// @module-tag needs/processes

import { readdir, writeFile } from "node:fs/promises";
import { get } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { KV } from "@conclave/wire";
import { expect, onTestFinished, test, vi } from "vitest";
import { resolveServerConfig } from "../config/resolve.ts";
import { temporaryDirectory } from "../storage/testing/directory-run.ts";
import { runConclave } from "../testing/run-conclave.ts";
import { bytes, runningMember } from "../testing/running-member.ts";

/** A busy machine takes seconds for each backup. */
const PATIENCE_MS = 60_000;

const isBackup = (name: string) => /^default-\d{4}-.*Z\.db$/.test(name);

test(
  "a member writes a backup when the last one is old enough, and keeps the newest",
  async () => {
    const directory = await temporaryDirectory();
    const others = ["default-notes.db", "other-2026-01-01T00-00-00.000Z.db"];
    // A member without data does not start beside backups.
    const dataDirectory = await temporaryDirectory();
    await (await runningMember({ dataDirectory })).server.close();
    for (const name of others) await writeFile(join(directory, name), "");
    await writeFile(join(directory, "default-2026-01-01T00-00-00.000Z.db.part"), "left behind");
    const { call, server } = await runningMember({
      dataDirectory,
      snapshotScheduleMs: 300,
      snapshotDirectory: directory,
      snapshotKeep: 2,
    });
    const { header } = await call(KV.Put, { key: bytes("k"), value: bytes("v") });
    const backups = async () => (await readdir(directory)).filter(isBackup).sort();
    const seen = new Set<string>();
    await expect
      .poll(
        async () => {
          const now = await backups();
          expect(now.length).toBeLessThanOrEqual(3); // the oldest is deleted after the newest is written
          for (const name of now) seen.add(name);
          return seen.size;
        },
        { timeout: PATIENCE_MS },
      )
      .toBeGreaterThan(3);
    const response = await new Promise<NodeJS.ReadableStream>((resolve) =>
      get(`${server.clientUrls[0]}/metrics`, resolve),
    );
    const age = /^conclave_backup_age_seconds (.*)$/m.exec(await text(response))?.[1];
    expect(Number(age)).toBeLessThan(PATIENCE_MS / 1_000);
    await server.close();
    const last = (await backups()).at(-1)!;
    const { output } = await runConclave("snapshot", "status", join(directory, last), "-w", "json");
    expect(JSON.parse(output)).toMatchObject({ totalKey: 1, revision: header!.revision });
    expect(await readdir(directory)).toEqual(expect.arrayContaining(others));
  },
  2 * PATIENCE_MS,
);

// Node 24 and later log a TimeoutNaNWarning for such a timer.
test("the first backup without increments sets no timer with a delay of NaN", async () => {
  const setTimer = vi.spyOn(globalThis, "setTimeout");
  onTestFinished(() => setTimer.mockRestore());
  const snapshotDirectory = await temporaryDirectory();
  await runningMember({ snapshotScheduleMs: 3_600_000, snapshotDirectory });
  const delays = setTimer.mock.calls.map(([, delayMs]) => delayMs);
  expect(delays).toContain(0);
  expect(delays).not.toContain(Number.NaN);
});

test(
  "a member writes increments between full backups, and keeps each full backup with its increments",
  async () => {
    const directory = join(await temporaryDirectory(), "made");
    const options = { snapshotIncrementsMs: 200, snapshotDirectory: directory, snapshotKeep: 1 };
    const dataDirectory = await temporaryDirectory();
    const names = async () => (await readdir(directory).catch(() => [])).sort();
    const increments = async () => (await names()).filter((name) => name.endsWith(".inc")).length;
    const patience = { timeout: PATIENCE_MS };
    const first = await runningMember({ dataDirectory, ...options });
    await first.call(KV.Put, { key: bytes("k"), value: bytes("1") });
    await expect.poll(increments, patience).toBeGreaterThan(1);
    await first.server.close();
    const before = await names();

    const second = await runningMember({ dataDirectory, ...options });
    const { header } = await second.call(KV.Put, { key: bytes("k"), value: bytes("2") });
    await expect.poll(increments, patience).toBeGreaterThan(before.length + 1);
    expect((await names()).slice(0, before.length)).toEqual(before);
    await second.call(KV.Compact, { revision: header!.revision });
    await second.call(KV.Put, { key: bytes("k"), value: bytes("3") });
    await second.server.close();

    const last = join(directory, (await names()).at(-1)!);
    const restored = join(await temporaryDirectory(), "new");
    const flags = ["--data-dir", restored, "--revision", String(header!.revision)];
    expect(await runConclave("snapshot", "restore", last, ...flags)).toMatchObject({ code: 0 });
    const { call } = await runningMember({ dataDirectory: restored });
    const { kvs } = await call(KV.Range, { key: bytes("k") });
    expect(kvs.map(({ value }) => Buffer.from(value).toString())).toEqual(["2"]);
  },
  2 * PATIENCE_MS,
);

test.each([
  { wrong: "ahead", days: 1 },
  { wrong: "behind", days: -1 },
])(
  "backups continue and are kept, during and after a clock that is a day $wrong",
  async ({ days }) => {
    const [snapshotDirectory, dataDirectory] = [
      await temporaryDirectory(),
      await temporaryDirectory(),
    ];
    const options = { snapshotScheduleMs: 300, snapshotDirectory, snapshotKeep: 1, dataDirectory };
    vi.useFakeTimers({ toFake: ["Date"], shouldAdvanceTime: true });
    onTestFinished(() => void vi.useRealTimers());
    /** Sets the clock, and waits until the only backup has its date. */
    const backedUpOn = async (day: number): Promise<void> => {
      vi.setSystemTime(Date.UTC(2040, 0, day, 12));
      const dates = async () =>
        (await readdir(snapshotDirectory)).filter(isBackup).map((name) => name.slice(8, 18));
      await expect.poll(dates, { timeout: PATIENCE_MS }).toEqual([`2040-01-${day}`]);
    };
    const first = await runningMember(options);
    await backedUpOn(20);
    await backedUpOn(20 + days);
    await first.server.close();
    vi.setSystemTime(Date.UTC(2040, 0, 20, 12));
    await runningMember(options);
    await backedUpOn(20);
  },
  4 * PATIENCE_MS,
);

test("an unusable directory prevents the start, with the reason", async () => {
  const file = join(await temporaryDirectory(), "file");
  await writeFile(file, "");
  const starting = runningMember({ snapshotScheduleMs: 1_000, snapshotDirectory: file });
  await expect(starting).rejects.toThrow("snapshotDirectory cannot be used");
});

test.each([
  [{ snapshotScheduleMs: 1_000 }, "snapshotDirectory is required"],
  [{ snapshotDirectory: "backups" }, "snapshotScheduleMs is required"],
  [{ snapshotDirectory: "backups", snapshotScheduleMs: 1_000, snapshotKeep: 0 }, "snapshotKeep"],
  [
    { snapshotDirectory: "backups", snapshotScheduleMs: 1_000, snapshotIncrementsMs: 1_000 },
    "snapshotIncrementsMs must be shorter",
  ],
])("%j is refused", (options, problem) => {
  expect(() => resolveServerConfig(options)).toThrow(problem);
});
