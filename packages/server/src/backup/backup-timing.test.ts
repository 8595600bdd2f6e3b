// @module-tag backup
// @module-tag needs/node

import { writeFile } from "node:fs/promises";
import { type Clock, systemClock } from "@conclave/base";
import { expect, test } from "vitest";
import { silentLogger } from "../observe/logger.ts";
import { temporaryDirectory } from "../storage/testing/directory-run.ts";
import { ScheduledBackups } from "./scheduled-backups.ts";

test("a schedule without increments makes only full backups when its timers fire early", async () => {
  const real = systemClock();
  const clock: Clock = { ...real, setTimer: (delayMs, act) => real.setTimer(delayMs / 2, act) };
  const directory = await temporaryDirectory();
  const kinds: string[] = [];
  const backups = await ScheduledBackups.start({
    schedule: { directory, everyMs: 200, incrementsEveryMs: Infinity, keep: 7, copyTo: null },
    name: "m1",
    storedName: "m1",
    writer: { clusterId: 1n, id: "01", sinceMs: 0 },
    dataPaths: [],
    owner: null,
    state: () => ({ revision: 1, members: ["m1"], fullBytes: 1 }),
    async save(since, path) {
      kinds.push(since === null ? "full" : "increment");
      await writeFile(path, "");
      const end = { revision: 1, digest: "", last: null, clusterId: 1n };
      return { end, whyFull: null, isIncrement: since !== null };
    },
    catchUp: { isDone: true, hasState: true },
    clock,
    logger: silentLogger,
  });
  try {
    await expect.poll(() => kinds.length, { timeout: 60_000 }).toBeGreaterThan(2);
  } finally {
    await backups.close();
  }
  expect(kinds).not.toContain("increment");
});
