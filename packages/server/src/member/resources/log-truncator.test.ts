// @module-tag storage
// @module-tag needs/node

import { seededPrng } from "@conclave/base";
import { type Entry, type Message, membershipOf, Raft, type SnapshotMark } from "@conclave/raft";
import { expect, test } from "vitest";
import { type LogLimits, LogTruncator } from "./log-truncator.ts";

const MEGABYTE = 1024 * 1024;
const ROOMY: LogLimits = {
  cutBytes: MEGABYTE,
  spanBytes: MEGABYTE,
  keptEntriesMax: 1_000,
  neededBytesMax: MEGABYTE,
  neededEntriesMax: 1_000,
};

/** A member with 100 committed and applied entries, and one follower. */
function logOf100(
  limits: Partial<LogLimits>,
  entriesMax = 10,
  membership = membershipOf([1n], [2n]),
) {
  const entries = Array.from(
    { length: 100 },
    (_, at): Entry => ({ index: at + 1, term: 1, kind: "command", data: new Uint8Array(10) }),
  );
  const raft = new Raft({
    id: 1n,
    prng: seededPrng(1),
    restored: {
      hardState: { term: 1, vote: 0n, commit: 100 },
      snapshot: { index: 0, term: 0, membership },
      entries,
      appliedIndex: 100,
    },
  });
  const released: number[] = [];
  const store = { durableIndex: 0, syncs: 0 };
  const lost = { isLost: false };
  let finishRelease: (() => void) | null = null;
  const truncator = new LogTruncator({
    raft,
    wal: {
      release: (floor: SnapshotMark) => {
        released.push(floor.index);
        return new Promise((resolve) => {
          finishRelease = resolve;
        });
      },
    },
    store: {
      get durableIndex() {
        return store.durableIndex;
      },
      sync: async () => {
        store.syncs += 1;
        return store.durableIndex;
      },
    },
    entriesMax,
    isLost: () => lost.isLost,
    limits: { ...ROOMY, ...limits },
  });
  const settle = async (): Promise<void> => {
    await new Promise((resolve) => setImmediate(resolve));
    finishRelease?.();
    await new Promise((resolve) => setImmediate(resolve));
  };
  const applied = async (index: number, durableIndex = index): Promise<void> => {
    store.durableIndex = durableIndex;
    truncator.onApplied(index);
    await settle();
  };
  return { raft, truncator, entries, released, store, applied, lost };
}

/** The same as a leader that keeps 5 entries after a truncation, and has sent its follower a snapshot at index 100. */
async function leaderWithSnapshotOnItsWay(limits: Partial<LogLimits> = {}) {
  const log = logOf100({ keptEntriesMax: 5, ...limits });
  const { raft, truncator, applied } = log;
  const carryOut = (): readonly Message[] => {
    const sent: Message[] = [];
    for (let ready = raft.takeReady(); ready !== null; ready = raft.takeReady()) {
      truncator.onAppended(ready.entries);
      sent.push(...ready.messages);
      raft.onDurable(ready.sequence);
      const last = ready.committed.at(-1);
      if (last !== undefined) raft.onApplied(last.index);
    }
    return sent;
  };
  const answer = (index: number, rejected: boolean): readonly Message[] => {
    const { term } = raft;
    const hint = { rejected, hintIndex: 0, hintTerm: 0 };
    raft.step({ type: "append-response", from: 2n, to: 1n, term, index, ...hint });
    return carryOut();
  };
  await applied(100);
  for (let tick = 0; raft.role !== "leader"; tick += 1) {
    expect(tick).toBeLessThan(100);
    raft.tick();
    carryOut();
  }
  expect(answer(100, true)).toMatchObject([{ type: "install-snapshot" }]);
  /** Appends the given number of entries, and truncates the log after them. */
  const write = async (count: number): Promise<void> => {
    for (let nth = 0; nth < count; nth += 1) raft.propose(new Uint8Array(10));
    carryOut();
    await applied(raft.appliedIndex);
  };
  return { ...log, answer, write };
}

test("the log is truncated after the configured number of applied entries", async () => {
  const { applied, released } = logOf100({});
  await applied(9);
  expect(released).toEqual([]);
  await applied(10);
  await applied(19);
  await applied(20);
  expect(released).toEqual([10, 20]);
});

test("the log is truncated when its entries reach the size limit, regardless of their number", async () => {
  const { truncator, entries, applied, released } = logOf100({ cutBytes: 50 }, 1_000);
  truncator.onAppended(entries.slice(0, 4));
  await applied(4);
  expect(released).toEqual([]);
  truncator.onAppended(entries.slice(4, 5));
  await applied(5);
  expect(released).toEqual([5]);
});

test("the log is released only as far as the state is durable", async () => {
  const { applied, released } = logOf100({});
  await applied(30, 12);
  expect(released).toEqual([12]);
});

test("nothing is released twice while the state's durable index is unchanged", async () => {
  const { applied, released } = logOf100({});
  await applied(30, 12);
  await applied(60, 12);
  expect(released).toEqual([12]);
});

test("a limited number of entries stays in memory after a truncation", async () => {
  const { applied, raft } = logOf100({ keptEntriesMax: 7, spanBytes: 1 });
  await applied(50);
  expect(raft.firstIndex).toBe(44);
});

test("the newest spans of entries stay in memory after a truncation, regardless of their number", async () => {
  const { truncator, entries, applied, raft } = logOf100({ spanBytes: 100 });
  truncator.onAppended(entries); // a span starts at every tenth entry
  await applied(100);
  expect(raft.firstIndex).toBe(71);
});

test("a single member keeps no entries after a truncation", async () => {
  const { applied, raft } = logOf100({ keptEntriesMax: 7 }, 10, membershipOf([1n], []));
  await applied(50);
  expect(raft.firstIndex).toBe(51);
});

test("a single member keeps all of a short log, and only the entries of a longer one that the state lacks", async () => {
  const alone = membershipOf([1n], []);
  const { truncator, applied, raft, released } = logOf100({ cutBytes: 9 * MEGABYTE }, 50, alone);
  await applied(20, 15);
  expect(raft.firstIndex).toBe(1);
  truncator.onAppended([
    { index: 101, term: 1, kind: "command", data: new Uint8Array(2 * MEGABYTE) },
  ]);
  await applied(30, 25);
  expect([raft.firstIndex, released]).toEqual([26, []]);
  await applied(50);
  expect([raft.firstIndex, released]).toEqual([51, [50]]);
});

test("truncations do not overlap", async () => {
  const { truncator, store } = logOf100({});
  store.durableIndex = 20;
  truncator.onApplied(20);
  truncator.onApplied(40);
  await new Promise((resolve) => setImmediate(resolve));
  expect(store.syncs).toBe(1);
});

test("nothing is truncated after the member has stopped", async () => {
  const { truncator, applied, released, store } = logOf100({});
  truncator.stop();
  await applied(50);
  expect([released.length, store.syncs]).toEqual([0, 0]);
});

test("the entries after a snapshot are kept until its receiver has caught up", async () => {
  const { raft, truncator, answer, write } = await leaderWithSnapshotOnItsWay();
  const { snapshotIndex = 0 } = raft.progress[0] ?? {};
  await write(50);
  expect(raft.firstIndex).toBe(snapshotIndex + 1);
  raft.reportSnapshot(2n, true);
  await write(50);
  expect(raft.firstIndex).toBe(snapshotIndex + 1);
  answer(snapshotIndex + 60, false);
  truncator.onTick();
  expect(raft.firstIndex).toBe(snapshotIndex + 61);
  answer(raft.lastIndex, false);
  truncator.onTick();
  expect(raft.firstIndex).toBe(raft.lastIndex - 4);
});

test("no entries are kept for a lost member", async () => {
  const { raft, truncator, write, lost } = await leaderWithSnapshotOnItsWay();
  await write(50);
  lost.isLost = true;
  truncator.onTick();
  expect(raft.firstIndex).toBe(raft.lastIndex - 4);
});

test.each([
  { limit: "their number", limits: { neededEntriesMax: 20 }, kept: 20 },
  { limit: "their bytes", limits: { neededBytesMax: 200, spanBytes: 10 }, kept: 19 },
])("the entries kept for a lagging member are limited by $limit", async (example) => {
  const { raft, write } = await leaderWithSnapshotOnItsWay(example.limits);
  await write(100);
  expect(raft.lastIndex - raft.firstIndex + 1).toBe(example.kept);
});
