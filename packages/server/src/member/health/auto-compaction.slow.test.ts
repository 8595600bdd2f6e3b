// @module-tag storage
// @module-tag needs/processes

import { CommandBatch, CommandKind, MemoryStateStore, StateMachine } from "@conclave/state-machine";
import { DeleteRangeRequest, PutRequest } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { describe, expect, test } from "vitest";
import type { HistoryRetention } from "../../config/options.ts";
import { createLogger } from "../../observe/logger.ts";
import type { MemberSpace } from "../resources/disk-space.ts";
import { IndexSpace } from "../resources/index-space.ts";
import type { SpaceCause } from "../resources/space-alarm.ts";
import { AutoCompaction } from "./auto-compaction.ts";
import { RevisionAges } from "./revision-ages.ts";

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;

interface Line {
  readonly level: string;
  readonly msg: string;
}

/** A member whose state and clock the test controls. */
class Compacted {
  readonly machine = new StateMachine({ store: new MemoryStateStore() });
  readonly lines: Line[] = [];
  readonly #compaction: AutoCompaction;
  isLeading = true;
  diskSpace: MemberSpace | null = null;
  isReclaiming = false;
  alarmCause: SpaceCause | null = null;
  roomBytes = Number.POSITIVE_INFINITY;
  /** Commands are refused: there is no quorum. */
  isCutOff = false;
  nowMs = 0;
  #index = 0;

  constructor(retention: HistoryRetention, indexBytesMax = Number.POSITIVE_INFINITY) {
    this.machine.finishLoad();
    const options = {
      machine: this.machine,
      retention,
      index: new IndexSpace(this.machine, { bytesMax: indexBytesMax }),
      roomBytes: () => this.roomBytes,
      diskSpace: () => this.diskSpace,
      isReclaiming: () => this.isReclaiming,
      isAlarmWaitingFor: (cause) => this.alarmCause === cause,
      isLeading: () => this.isLeading,
      propose: (kind, body, waiter) => {
        if (this.isCutOff) waiter.onRefused(EtcdErrors.timeout);
        else this.apply(kind, body, waiter.onResult);
      },
      logger: createLogger({
        level: "info",
        format: "json",
        write: (line) => this.lines.push(JSON.parse(line)),
        now: () => new Date(0),
      }),
    } satisfies ConstructorParameters<typeof AutoCompaction>[0];
    this.#compaction = new AutoCompaction(options, 0);
  }

  apply(kind: CommandKind, body: Uint8Array, onResult: (result: never) => void = () => {}): void {
    const batch = new CommandBatch(1 << 20);
    batch.append(kind, 1, 1, body);
    this.#index += 1;
    this.machine.apply(
      { index: this.#index, term: 1, data: batch.take() },
      { onResult: (_origin, _sequence, result) => onResult(result as never) },
    );
  }

  put(key: string, bytes = 100): void {
    this.apply(
      CommandKind.PUT,
      PutRequest.encode({ key: Buffer.from(key), value: Buffer.alloc(bytes) }),
    );
  }

  /** Advances the clock, with a put of the same key and a sweep at each interval. */
  pass(ms: number, intervalMs = Number.POSITIVE_INFINITY, bytes = 100): void {
    const untilMs = this.nowMs + ms;
    for (let nextPutMs = this.nowMs + intervalMs; this.nowMs < untilMs;) {
      this.nowMs += Math.min(intervalMs, SECOND / 2);
      if (this.nowMs >= nextPutMs) {
        nextPutMs += intervalMs;
        this.put("k", bytes);
      }
      this.#compaction.onTick(this.nowMs);
      while (this.machine.needsCompaction) this.machine.compactStep(1_000);
    }
  }

  get compactions(): number {
    return this.lines.filter(({ msg }) => msg === "automatic compaction done").length;
  }
}

// etcd, server/etcdserver/api/v3compactor/periodic.go.
describe("a time-based retention", () => {
  test("keeps younger revisions: the first compaction follows the period, then at most one per hour", () => {
    const member = new Compacted({ kind: "time", ms: 8 * HOUR });
    member.pass(8 * HOUR, MINUTE);
    expect(member.compactions).toBe(0);
    member.pass(HOUR, MINUTE);
    expect(member.compactions).toBe(1);
    member.pass(4 * HOUR, MINUTE);
    expect(member.compactions).toBe(5);
    const { revision, compactRevision } = member.machine;
    expect(revision - compactRevision).toBeGreaterThanOrEqual(8 * 60);
    expect(revision - compactRevision).toBeLessThan(9.2 * 60);
  });

  test("of less than an hour is also the interval", () => {
    const member = new Compacted({ kind: "time", ms: 5 * SECOND });
    member.pass(60 * SECOND, SECOND);
    expect(member.compactions).toBe(11);
    expect(member.machine.revision - member.machine.compactRevision).toBeLessThanOrEqual(11);
  });

  test("compacts nothing while nothing changes", () => {
    const member = new Compacted({ kind: "time", ms: MINUTE });
    member.put("k");
    member.pass(HOUR);
    expect(member.compactions).toBe(1);
  });

  test("is enforced only by the leader, and immediately by its successor", () => {
    const member = new Compacted({ kind: "time", ms: HOUR });
    member.isLeading = false;
    member.pass(3 * HOUR, MINUTE);
    expect(member.compactions).toBe(0);
    member.isLeading = true;
    member.pass(SECOND);
    expect(member.compactions).toBe(1);
    expect(member.machine.compactRevision).toBeGreaterThan(2 * 60 - 7);
  });

  test("logs a failed compaction, and retries after a tenth of the interval", () => {
    const member = new Compacted({ kind: "time", ms: 10 * MINUTE });
    member.isCutOff = true;
    member.pass(10 * MINUTE + SECOND, SECOND);
    expect(member.lines).toMatchObject([
      {
        level: "warn",
        msg: "automatic compaction failed; trying again later",
        error: "etcdserver: request timed out",
      },
    ]);
    member.isCutOff = false;
    member.pass(58 * SECOND, SECOND);
    expect(member.compactions).toBe(0);
    member.pass(3 * SECOND, SECOND);
    expect(member.compactions).toBe(1);
  });
});

// etcd, server/etcdserver/api/v3compactor/revision.go.
describe("a revision-based retention", () => {
  test("compacts to that count every five minutes", () => {
    const member = new Compacted({ kind: "revisions", count: 100 });
    member.pass(5 * MINUTE - SECOND, SECOND);
    expect(member.compactions).toBe(0);
    member.pass(SECOND, SECOND);
    expect(member.machine.revision - member.machine.compactRevision).toBe(100);
    member.pass(5 * MINUTE, SECOND);
    expect(member.compactions).toBe(2);
    expect(member.machine.revision - member.machine.compactRevision).toBe(100);
  });

  test("keeps the last ten seconds for watches", () => {
    const member = new Compacted({ kind: "revisions", count: 1 });
    member.pass(5 * MINUTE, 100);
    expect(member.compactions).toBe(1);
    expect(member.machine.revision - member.machine.compactRevision).toBeGreaterThanOrEqual(100);
  });
});

describe("without a retention", () => {
  const member = (roomBytes: number): Compacted => {
    const made = new Compacted({ kind: "room" });
    made.roomBytes = roomBytes;
    return made;
  };

  test("history is kept until half of the quota is used, then revisions older than an hour are compacted", () => {
    const filling = member(2_000_000);
    filling.pass(2 * HOUR, SECOND);
    expect(filling.machine.sizeBytes).toBeLessThan(1_000_000);
    expect(filling.compactions).toBe(0);
    filling.pass(HOUR, SECOND);
    expect(filling.compactions).toBeGreaterThan(0);
    const { revision, compactRevision } = filling.machine;
    expect(revision - compactRevision).toBeGreaterThanOrEqual(3_600);
    expect(filling.lines[0]).toMatchObject({
      level: "info",
      revision: expect.any(Number),
      revisions: expect.any(Number),
      reason: "older than 3600 s, because 50 % of the space quota is used",
    });
    filling.pass(5 * HOUR, SECOND);
    expect(filling.machine.sizeBytes).toBeLessThan(1_100_000);
  });

  test.each([
    { rate: "half of it in ten minutes", bytesPerSecond: 2_000 },
    { rate: "half of it in twenty seconds", bytesPerSecond: 50_000 },
  ])("history never fills the store at a write rate that fills $rate", (written) => {
    const filling = member(2_000_000);
    let sizeBytesMax = 0;
    for (let second = 0; second < 1_200; second += 1) {
      filling.pass(SECOND, SECOND, written.bytesPerSecond);
      sizeBytesMax = Math.max(sizeBytesMax, filling.machine.sizeBytes);
    }
    expect(sizeBytesMax).toBeGreaterThan(1_400_000);
    expect(sizeBytesMax).toBeLessThan(1_900_000);
  });

  test("a watch can always lag by ten seconds", () => {
    const filling = member(100_000);
    for (let second = 0; second < 600; second += 1) {
      filling.pass(SECOND, SECOND, 10_000);
      const { revision, compactRevision } = filling.machine;
      expect(revision - Math.max(compactRevision, 1)).toBeGreaterThanOrEqual(Math.min(10, second));
    }
    expect(filling.compactions).toBeGreaterThan(50);
  });

  test.each([
    { what: "more than half", keys: 700 },
    { what: "more than all", keys: 1_100 },
  ])("nothing is compacted when current values take $what of the quota", ({ keys }) => {
    const filling = member(1_000 * 150);
    for (let at = 0; at < keys; at += 1) filling.put(`key ${at}`);
    filling.pass(3 * HOUR);
    expect(filling.compactions).toBe(0);
    // The remaining history is compacted occasionally, not constantly.
    filling.pass(2 * HOUR, 10 * MINUTE);
    expect(filling.compactions).toBeLessThanOrEqual(12);
  });
});

test("a revision's age starts with the first sample that includes it", () => {
  const ages = new RevisionAges(10, 1_000);
  for (let nowMs = 0; nowMs <= 100; nowMs += 10) ages.note(nowMs, nowMs / 10 + 1);
  expect(ages.newestOf(0, 100)).toBe(11);
  expect(ages.newestOf(55, 100)).toBe(5);
  expect(ages.newestOf(100, 100)).toBe(1);
  expect(ages.newestOf(101, 100)).toBeNull();
});

test("a store that is idle for longer than the span has an older revision", () => {
  const ages = new RevisionAges(10, 100);
  for (let nowMs = 0; nowMs <= 50; nowMs += 10) ages.note(nowMs, nowMs + 1);
  for (let nowMs = 60; nowMs <= 1_000; nowMs += 10) ages.note(nowMs, 51);
  expect(ages.newestOf(100, 1_000)).toBe(51);
  ages.note(1_010, 52);
  expect(ages.newestOf(100, 1_010)).toBe(51);
  expect(ages.newestOf(0, 1_010)).toBe(52);
});

test("replacing the state with an earlier one discards the samples of later revisions", () => {
  const ages = new RevisionAges(10, 1_000);
  for (let nowMs = 0; nowMs <= 100; nowMs += 10) ages.note(nowMs, nowMs + 1);
  ages.note(110, 45);
  expect(ages.newestOf(0, 110)).toBe(41);
});

describe("when the index is almost full", () => {
  /** Creates and deletes 2 keys per second, as locks with unique names do. */
  function churn(member: Compacted, seconds: number): number {
    let largest = 0;
    for (let n = 0; n < 2 * seconds; n += 1) {
      const key = `${"lock/".repeat(400)}${n}`;
      member.put(key, 0);
      member.apply(CommandKind.DELETE_RANGE, DeleteRangeRequest.encode({ key: Buffer.from(key) }));
      if (n % 2 === 0) member.pass(SECOND);
      largest = Math.max(largest, member.machine.indexBytes);
    }
    return largest;
  }

  test.each<HistoryRetention>([{ kind: "room" }, { kind: "time", ms: 8 * HOUR }])(
    "a follower compacts early and says so, with the retention $kind",
    (retention) => {
      const member = new Compacted(retention, 300_000);
      member.isLeading = false;
      expect(churn(member, 200)).toBeLessThan(300_000);
      expect(member.machine.revision - member.machine.compactRevision).toBeGreaterThan(80);
      expect(member.lines[0]).toMatchObject({
        level: "warn",
        msg: expect.stringContaining("early"),
      });
    },
  );

  test("the last ten seconds are kept", () => {
    const member = new Compacted({ kind: "room" }, 1);
    churn(member, 30);
    expect(member.machine.compactRevision).toBeGreaterThan(0);
    expect(member.machine.revision - member.machine.compactRevision).toBeGreaterThanOrEqual(40);
  });

  test("a member that must keep all history does not compact", () => {
    const member = new Compacted({ kind: "everything" }, 100_000);
    churn(member, 60);
    expect(member.machine.compactRevision).toBe(-1);
  });

  test("a member whose current keys fill it keeps a small history", () => {
    const member = new Compacted({ kind: "room" }, 5_000);
    for (let n = 0; n < 100; n += 1) member.put(`k${n % 90}`);
    member.pass(MINUTE);
    expect(member.machine.compactRevision).toBe(-1);
  });
});

describe("when space is short", () => {
  /** Writes about 1 MB per hour. @returns the largest size */
  function fill(member: Compacted, minutes: number): number {
    let largest = 0;
    for (let step = 0; step < 6 * minutes; step += 1) {
      member.pass(10 * SECOND, 10 * SECOND, 2_750);
      largest = Math.max(largest, member.machine.sizeBytes);
    }
    return largest;
  }
  const warningsOf = ({ lines }: Compacted) =>
    lines.filter(({ level }) => level === "warn").map(({ msg }) => msg);

  test("a retention that fits into the quota is kept whole, without a warning", () => {
    const member = new Compacted({ kind: "time", ms: HOUR });
    member.roomBytes = 1_120_000;
    expect(fill(member, 240)).toBeLessThan(member.roomBytes);
    expect(member.machine.revision - member.machine.compactRevision).toBeGreaterThanOrEqual(360);
    expect(warningsOf(member)).toEqual([]);
  });

  test.each<HistoryRetention>([
    { kind: "time", ms: HOUR },
    { kind: "revisions", count: 1_000 },
  ])("a retention by $kind that does not fit is shortened, with a warning", (retention) => {
    const member = new Compacted(retention);
    member.roomBytes = 500_000;
    const largest = fill(member, 120);
    expect(largest).toBeGreaterThan(0.9 * member.roomBytes);
    expect(largest).toBeLessThan(member.roomBytes);
    expect(warningsOf(member)[0]).toContain("early, because the space quota");
  });

  test("a retention of 0 keeps everything", () => {
    const member = new Compacted({ kind: "everything" });
    member.roomBytes = 100_000;
    member.diskSpace = { availableBytes: 0, totalBytes: 200_000 };
    fill(member, 20);
    expect(member.machine.compactRevision).toBe(-1);
  });

  test("a full disk shortens the history only if that is large, and no space is being reclaimed", () => {
    const member = new Compacted({ kind: "time", ms: HOUR });
    member.diskSpace = { availableBytes: 150_000, totalBytes: 1_000_000 };
    fill(member, 5);
    member.isReclaiming = true;
    fill(member, 5);
    expect(member.machine.compactRevision).toBe(-1);
    member.isReclaiming = false;
    member.pass(MINUTE);
    expect(warningsOf(member)).toEqual([expect.stringContaining("the disk is almost full")]);
  });

  test("a member whose quota is smaller than the current keys keeps the history", () => {
    const member = new Compacted({ kind: "time", ms: HOUR });
    member.isLeading = false;
    member.roomBytes = 100_000;
    member.put("large", 110_000);
    fill(member, 30);
    expect(member.machine.compactRevision).toBe(-1);
  });

  test.each([{ isAlarmRaised: false }, { isAlarmRaised: true }])(
    "a full volume that has only the log does not shorten the history (alarm: $isAlarmRaised)",
    ({ isAlarmRaised }) => {
      const member = new Compacted({ kind: "time", ms: HOUR });
      const stateVolume = { availableBytes: 250_000, totalBytes: 1_000_000 };
      member.diskSpace = { availableBytes: 90_000, totalBytes: 1_000_000, stateVolume };
      member.alarmCause = isAlarmRaised ? "disk" : null;
      fill(member, 30);
      expect(member.machine.compactRevision).toBe(-1);
    },
  );

  test("a volume that another program has nearly filled shortens the history only once the store takes the rest", () => {
    const member = new Compacted({ kind: "time", ms: HOUR });
    const [ample, short] = [500_000, 150_000];
    for (const availableBytes of [ample, short, ample, short]) {
      member.diskSpace = { availableBytes, totalBytes: 1_000_000 };
      if (availableBytes === ample) fill(member, 10);
      else member.pass(MINUTE, SECOND, 10);
    }
    expect(member.machine.compactRevision).toBe(-1);
    fill(member, 1);
    expect(warningsOf(member)[0]).toContain("the disk is almost full");
  });

  test("a store that fills the volume by itself shortens the history without a delay", () => {
    const member = new Compacted({ kind: "time", ms: HOUR });
    member.diskSpace = { availableBytes: 201_000, totalBytes: 1_000_000 };
    fill(member, 20);
    expect(member.machine.compactRevision).toBe(-1);
    member.diskSpace = { availableBytes: 199_000, totalBytes: 1_000_000 };
    member.pass(2 * SECOND);
    const warning = expect.stringContaining("the disk is almost full");
    expect(warningsOf(member)).toEqual([warning, warning]);
  });

  test("a volume that another program keeps filling shortens the history before the alarm", () => {
    const member = new Compacted({ kind: "time", ms: HOUR });
    fill(member, 8);
    member.diskSpace = { availableBytes: 130_000, totalBytes: 1_000_000 };
    member.pass(MINUTE);
    expect(member.machine.compactRevision).toBe(-1);
    member.diskSpace = { availableBytes: 120_000, totalBytes: 1_000_000 };
    member.pass(SECOND);
    expect(warningsOf(member)).toEqual([expect.stringContaining("the disk is almost full")]);
  });

  test("during the alarm for a disk, history goes even if garbage must supply the rest", () => {
    const member = new Compacted({ kind: "time", ms: HOUR });
    fill(member, 8);
    member.alarmCause = "disk";
    member.diskSpace = { availableBytes: 60_000, totalBytes: 1_000_000 };
    expect(member.machine.historyBytes).toBeLessThan(200_000 - 60_000);
    member.pass(MINUTE);
    expect(warningsOf(member)).toEqual([expect.stringContaining("the disk is almost full")]);
  });

  test("the history stays while the alarm watches a small volume of the log that has room", () => {
    const member = new Compacted({ kind: "time", ms: HOUR });
    const stateVolume = { availableBytes: 150_000, totalBytes: 1_000_000 };
    member.diskSpace = { availableBytes: 60_000, totalBytes: 200_000, stateVolume };
    fill(member, 30);
    expect(member.machine.compactRevision).toBe(-1);
  });

  test.each([
    { cause: "disk", isShortened: true },
    { cause: "quota", isShortened: false },
  ] as const)(
    "with keys beyond the quota and little disk space, the alarm's cause decides ($cause)",
    ({ cause, isShortened }) => {
      const member = new Compacted({ kind: "time", ms: HOUR });
      member.roomBytes = 100_000;
      member.put("large", 110_000);
      fill(member, 8);
      member.alarmCause = cause;
      member.diskSpace = { availableBytes: 150_000, totalBytes: 1_000_000 };
      member.pass(MINUTE);
      expect(member.machine.compactRevision > 0).toBe(isShortened);
    },
  );

  test("history beyond the retention goes early enough to leave room for a burst", () => {
    const member = new Compacted({ kind: "time", ms: HOUR });
    member.roomBytes = 2_000_000;
    expect(fill(member, 120)).toBeLessThan(0.8 * member.roomBytes);
  });

  test("during the alarm, history is removed only once that ends it", () => {
    const member = new Compacted({ kind: "time", ms: HOUR });
    member.roomBytes = 100_000;
    member.alarmCause = "quota";
    member.put("large", 90_000);
    fill(member, 1);
    expect(member.machine.compactRevision).toBe(-1);
    member.apply(
      CommandKind.DELETE_RANGE,
      DeleteRangeRequest.encode({ key: Buffer.from("large") }),
    );
    member.pass(20 * SECOND);
    expect(member.machine.sizeBytes).toBeLessThan(10_000);
  });

  test("a retention that fits is kept, although the rest of the quota lasts less than a minute", () => {
    const member = new Compacted({ kind: "time", ms: 2 * MINUTE });
    member.roomBytes = 1_700_000;
    member.pass(10 * MINUTE, SECOND, 10_000);
    expect(member.lines.filter(({ level }) => level === "warn")).toEqual([]);
    expect(member.machine.sizeBytes).toBeLessThan(member.roomBytes);
  });

  test("the failure of an hourly compaction does not delay an urgent one", () => {
    const member = new Compacted({ kind: "time", ms: HOUR });
    member.isCutOff = true;
    member.pass(HOUR + SECOND, MINUTE);
    expect(member.lines).toMatchObject([{ retryMs: 6 * MINUTE }]);
    member.isCutOff = false;
    member.roomBytes = member.machine.sizeBytes;
    member.pass(3 * SECOND);
    expect(member.machine.sizeBytes).toBeLessThan(0.6 * member.roomBytes);
  });
});
