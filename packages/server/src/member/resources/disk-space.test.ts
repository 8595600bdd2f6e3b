// @module-tag storage
// @module-tag needs/node

import { expect, test } from "vitest";
import { silentLogger } from "../../observe/logger.ts";
import { Ballast } from "../../storage/disk/ballast.ts";
import { MemoryDisk } from "../../storage/disk/memory-disk.ts";
import { BallastController, DiskSpaceWatch } from "./disk-space.ts";
import { SpaceAlarm, volatileMark } from "./space-alarm.ts";

const MIB = 1024 * 1024;

/** The space that the ballast still needs. */
function watched(totalMiB: number, mark = volatileMark(), missingMiB = 0) {
  const disk = { availableMiB: totalMiB, fails: false, stateMiB: 0 };
  const alarm = { isRaised: false, changes: 0 };
  const watch = new DiskSpaceWatch({
    check: async () => {
      if (disk.fails) throw new Error("EIO");
      return { availableBytes: disk.availableMiB * MIB, totalBytes: totalMiB * MIB };
    },
    stateBytes: () => disk.stateMiB * MIB,
    raise: () => spaceAlarm.raise("disk"),
    ballast: { missingBytes: missingMiB * MIB, onCheck: async () => {} },
    logger: silentLogger,
  });
  const spaceAlarm: SpaceAlarm = new SpaceAlarm({
    mark,
    isRaised: () => alarm.isRaised,
    raise: () => {
      if (alarm.isRaised) return false;
      alarm.isRaised = true;
      alarm.changes += 1;
      return true;
    },
    hasRoom: (cause) => cause === "quota" || watch.hasRoom,
    clear: () => {
      alarm.isRaised = false;
      alarm.changes += 1;
    },
    logger: silentLogger,
  });
  let nowMs = 0;
  const check = async (availableMiB: number, afterMs = 1_000): Promise<boolean> => {
    disk.availableMiB = availableMiB;
    nowMs += afterMs;
    watch.onTick(nowMs);
    await new Promise((resolve) => setImmediate(resolve));
    spaceAlarm.onTick(nowMs);
    return alarm.isRaised;
  };
  return { disk, alarm, check };
}

test("the alarm is raised below the reserve and cleared at twice the reserve, not in between", async () => {
  const { alarm, check } = watched(100_000);
  expect(await check(128)).toBe(false);
  expect(await check(127)).toBe(true);
  expect(await check(200)).toBe(true);
  expect(await check(257)).toBe(false);
  expect(await check(200)).toBe(false);
  expect(alarm.changes).toBe(2);
});

test("on a small file system the reserve is a tenth of it", async () => {
  const { check } = watched(200);
  expect(await check(21)).toBe(false);
  expect(await check(19)).toBe(true);
});

test("an alarm that an operator raised is left to the operator", async () => {
  const { alarm, check } = watched(1_000);
  alarm.isRaised = true;
  await check(10);
  expect(await check(900)).toBe(true);
  expect(alarm.changes).toBe(0);
});

test("a failed free space check raises no alarm, and is retried", async () => {
  const { disk, check } = watched(1_000);
  disk.fails = true;
  expect(await check(10)).toBe(false);
  disk.fails = false;
  expect(await check(10)).toBe(true);
});

test("fast growth triggers an earlier check", async () => {
  const { disk, check } = watched(100_000);
  await check(1_000);
  expect(await check(100, 100)).toBe(false);
  disk.stateMiB = 17;
  expect(await check(100, 100)).toBe(true);
});

test("an alarm from before a restart is also cleared, once it is known", async () => {
  const mark = volatileMark();
  const before = watched(1_000, mark);
  expect(await before.check(10)).toBe(true);
  const { alarm, check } = watched(1_000, mark);
  await check(900); // the alarm's entry is not applied yet
  alarm.isRaised = true;
  expect(await check(900)).toBe(false);
  for (let looks = 0; looks < 5; looks += 1) await check(900);
  expect(mark.isSet).toBe(false);
});

test("the alarm stays until there is also space for the ballast", async () => {
  const { check } = watched(1_000, volatileMark(), 50);
  expect(await check(10)).toBe(true);
  expect(await check(240)).toBe(true);
  expect(await check(260)).toBe(false);
});

const TOTAL_BYTES = 40 * MIB;
const BALLAST_BYTES = 4 * MIB;

async function kept(disk = new MemoryDisk()) {
  if (!disk.image.hasDirectory("/member")) await disk.makeDirectory("/member");
  const ballast = await Ballast.open(disk, "/member", BALLAST_BYTES);
  const space = { availableBytes: TOTAL_BYTES, totalBytes: TOTAL_BYTES };
  const keeper = new BallastController(ballast, async () => space, silentLogger);
  const check = async (availableMiB: number, nowMs: number): Promise<readonly string[]> => {
    space.availableBytes = availableMiB * MIB;
    await keeper.onCheck(nowMs);
    return disk.list("/member");
  };
  return { disk, ballast, keeper, space, check };
}

test("the ballast is written when it and twice the reserve fit, deleted on a full disk, and rewritten", async () => {
  const { disk, ballast, keeper, space, check } = await kept();
  expect(await check(11, 0)).toEqual([]);
  expect(await check(13, 0)).toEqual(["ballast"]);
  expect(ballast.isWhole).toBe(true);
  const file = await disk.open("/member/ballast", { create: false });
  expect(await file.size()).toBe(BALLAST_BYTES);
  expect(await check(3, 0)).toEqual(["ballast"]);
  // The process that filled the disk may still be writing.
  expect(await check(1, 1_000)).toEqual(["ballast"]);
  expect(await check(1, 5_999)).toEqual(["ballast"]);
  expect(await check(1, 6_000)).toEqual([]);
  expect(ballast.isWhole).toBe(false);
  expect(await check(39, 7_000)).toEqual(["ballast"]);
  space.availableBytes = 0;
  await keeper.dropIfFull();
  expect(await disk.list("/member")).toEqual([]);
});

test("a short-lived member writes no ballast on a disk with plenty of space", async () => {
  const { check } = await kept();
  expect(await check(41, 0)).toEqual([]);
  expect(await check(41, 59_000)).toEqual([]);
  expect(await check(41, 60_000)).toEqual(["ballast"]);
});

test("a failed fill leaves no file, and an interrupted one is completed", async () => {
  let writesLeft = 2;
  const disk = new MemoryDisk({
    beforeOperation: (operation) => {
      if (operation.type === "write" && writesLeft-- === 0) throw new Error("ENOSPC");
      return undefined;
    },
  });
  const { check } = await kept(disk);
  expect(await check(13, 0)).toEqual([]);
  const stopped = await kept();
  const filling = stopped.ballast.fill();
  stopped.ballast.stop();
  await filling;
  const next = await kept(stopped.disk);
  expect(next.ballast.isWhole).toBe(false);
  await next.check(13, 0);
  expect((await kept(stopped.disk)).ballast.isWhole).toBe(true);
});
