// @module-tag tooling
// @module-tag needs/cpu

import type { LogPosition, Raft } from "@conclave/raft";
import { describe, expect, test } from "vitest";
import {
  append,
  drain,
  type SoloOptions,
  solo,
  voteRequest,
} from "../../../packages/raft/src/testing/solo.ts";
import { DurableLog } from "./durable-log.ts";

/** A member's life, and what its disk was told in it. */
function live(options: SoloOptions): { readonly disk: DurableLog; readonly raft: Raft } {
  const disk = new DurableLog("m1");
  const raft = solo(options);
  disk.follow(raft, null);
  return { disk, raft };
}

describe("the record of durable state", () => {
  test("contains the term, the vote and the entries", () => {
    const { disk, raft } = live({ log: [1] });
    raft.step(append(2, [1, 1], [2, 2]));
    drain(raft);
    expect(disk.hardState).toMatchObject({ term: 2 });
    expect([disk.lastIndex, disk.lastIndexMax, disk.termAt(3)]).toEqual([3, 3, 2]);
    expect(disk.termAt(4)).toBeNull();
  });

  test("contains completed writes, not pending ones", () => {
    const { disk, raft } = live({ log: [1] });
    raft.step(append(2, [1, 1], [2, 2]));
    raft.takeReady();
    expect([disk.lastIndex, disk.hardState.term]).toEqual([1, 1]);
    expect(() => disk.follow(solo({ log: [1] }), null)).not.toThrow();
  });

  test("is overwritten by a later leader's entries, and retains the previous end of the log", () => {
    const { disk, raft } = live({ log: [1, 1, 1] });
    raft.step(append(2, [1, 1], [2]));
    drain(raft);
    expect([disk.lastIndex, disk.lastIndexMax, disk.termAt(2)]).toEqual([2, 3, 2]);
  });

  test("survives a restart", () => {
    const { disk, raft } = live({});
    raft.step(append(1, [0, 0], [1, 1]));
    drain(raft);
    expect(() => disk.follow(solo({ log: [1, 1] }), null)).not.toThrow();
  });
});

describe("a member that restarts without part of its durable state", () => {
  const lost = (before: SoloOptions, after: SoloOptions, lostTail: LogPosition | null = null) => {
    const { disk } = live(before);
    return () => disk.follow(solo(after), lostTail);
  };

  test("R11: is detected if it lost its term", () => {
    expect(lost({ term: 3 }, { term: 2 })).toThrow("R11: m1 forgot term 3, has 2");
  });

  test("R11: is detected if its vote in the same term is missing or different", () => {
    const forgot = "R11: m1 forgot its vote of term 3 for 2";
    expect(lost({ term: 3, vote: 2n }, { term: 3 })).toThrow(forgot);
    expect(lost({ term: 3, vote: 2n }, { term: 3, vote: 3n })).toThrow(forgot);
    expect(lost({ term: 3, vote: 2n }, { term: 4 })).not.toThrow();
  });

  test("R11: is detected if it lost a vote from before the previous restart", () => {
    const { disk, raft } = live({});
    raft.step(voteRequest(1));
    drain(raft);
    expect(() => disk.follow(solo({ term: 1 }), null)).toThrow("R11: m1 forgot its vote");
  });

  test("R18: is detected if an entry is missing or replaced by one of an earlier term", () => {
    expect(lost({ log: [1, 2] }, { log: [1], term: 2 })).toThrow(
      "R18: m1 lost durable entry 2 of term 2, has null",
    );
    expect(lost({ log: [1, 2] }, { log: [1, 1], term: 2 })).toThrow("R18: m1 lost durable entry 2");
  });

  test("is accepted if a later leader's unacknowledged entries replaced it, even with an older term", () => {
    const overwritten = () => {
      const { disk, raft } = live({ log: [1, 2] });
      raft.step(append(3, [1, 1], [1, 3]));
      raft.takeReady();
      return disk;
    };
    expect(() => overwritten().follow(solo({ log: [1, 1], term: 3 }), null)).not.toThrow();
    expect(() => overwritten().follow(solo({ log: [1, 1, 3] }), null)).not.toThrow();
    expect(() => overwritten().follow(solo({ log: [1, 3] }), null)).toThrow("R18");
  });

  describe("after a crash during the installation of a snapshot", () => {
    const receive = (raft: Raft, position: LogPosition): Raft => {
      const snapshot = { ...position, membership: raft.membership };
      raft.step({ type: "install-snapshot", from: 2n, to: 1n, term: 3, snapshot });
      raft.takeReady();
      return raft;
    };
    const restart = (received: LogPosition, after: Raft) => {
      const { disk, raft } = live({ log: [1, 1, 1] });
      receive(raft, received);
      return () => disk.follow(after, null);
    };
    const matching = { index: 2, term: 1 };
    const conflicting = { index: 2, term: 2 };

    test("is accepted if the snapshot conflicts with its log", () => {
      expect(restart(conflicting, receive(solo(), conflicting))).not.toThrow();
    });

    test("R18: is detected if the snapshot matches its log", () => {
      expect(restart(matching, receive(solo(), matching))).toThrow("lost durable entry 3");
    });

    test("R18: is detected if it does not have the snapshot that it received", () => {
      expect(restart(conflicting, solo({ log: [1, 1] }))).toThrow("lost durable entry 3");
      const other = receive(solo(), { index: 2, term: 3 });
      expect(restart(conflicting, other)).toThrow("lost durable entry 3");
    });
  });

  test("may have overwritten entries again, if it records the loss of their replacements", () => {
    const restart = (log: number[], lostTail: LogPosition | null) => {
      const { disk, raft } = live({ log: [1, 1, 1] });
      raft.step(append(3, [1, 1], [3, 3]));
      drain(raft);
      return () => disk.follow(solo({ log, term: 3 }), lostTail);
    };
    expect(restart([1, 1, 1], { index: 3, term: 3 })).not.toThrow();
    expect(restart([1, 1, 1], null)).toThrow("lost durable entry 2");
    expect(restart([1, 1, 1], { index: 2, term: 3 })).toThrow("lost durable entry 3");
    expect(restart([1, 2, 2], { index: 3, term: 3 })).toThrow("lost durable entry 2");
  });

  test("is accepted if it records what it may have lost", () => {
    const after = { log: [1], term: 2 };
    expect(lost({ log: [1, 2] }, after, { index: 2, term: 2 })).not.toThrow();
    expect(lost({ log: [1, 2] }, after, { index: 1, term: 2 })).toThrow("R18");
    expect(lost({ log: [1, 2] }, after, { index: 9, term: 1 })).toThrow("R18");
  });
});
