// @module-tag storage
// @module-tag consensus
// @module-tag needs/node

import { describe, expect, test } from "vitest";
import { compareStates, type MemberReport } from "./state-comparison.ts";

/** `index:digest` for each checkpoint. */
const report = (member: number, ...checkpoints: readonly string[]): MemberReport => ({
  member: BigInt(member),
  copiedAt: null,
  checkpoints: checkpoints.map((text) => {
    const [index, digest] = text.split(":");
    return { index: Number(index), digest: Number(digest) };
  }),
});

describe("states are compared at equal index, newest first", () => {
  test.each([
    {
      why: "all three agree",
      voters: 3,
      reports: [report(1, "100:7"), report(2, "100:7"), report(3, "100:7")],
      agreeing: [1n, 2n, 3n],
    },
    {
      why: "one of three differs",
      voters: 3,
      reports: [report(1, "100:7"), report(2, "100:8"), report(3, "100:7")],
      agreeing: [1n, 3n],
      differing: [{ member: 2n, index: 100 }],
    },
    {
      why: "the leader is the one that differs",
      voters: 3,
      reports: [report(2, "100:7"), report(3, "100:7"), report(1, "100:9")],
      agreeing: [2n, 3n],
      differing: [{ member: 1n, index: 100 }],
    },
    {
      why: "two of two differ",
      voters: 2,
      reports: [report(1, "100:7"), report(2, "100:8")],
      undecidedIndex: 100,
    },
    {
      why: "one of three is down, the others differ, though they once agreed",
      voters: 3,
      reports: [report(1, "100:7", "200:5"), report(2, "100:7", "200:6")],
      undecidedIndex: 200,
    },
    {
      why: "two of five are unreachable and one differs: two are not a majority",
      voters: 5,
      reports: [report(1, "100:7"), report(2, "100:7"), report(3, "100:8")],
      undecidedIndex: 100,
    },
    {
      why: "one of three is down, the others agree",
      voters: 3,
      reports: [report(1, "100:7"), report(2, "100:7")],
      agreeing: [1n, 2n],
    },
    {
      why: "a lagging member is compared at the newest index that it shares with a majority",
      voters: 3,
      reports: [report(1, "100:7", "200:5"), report(2, "100:7", "200:5"), report(3, "100:9")],
      agreeing: [1n, 2n],
      differing: [{ member: 3n, index: 100 }],
    },
    {
      why: "states that differed earlier but match now agree",
      voters: 3,
      reports: [report(1, "1:7", "2:5"), report(2, "1:8", "2:5"), report(3, "1:7", "2:5")],
      agreeing: [1n, 2n, 3n],
    },
    {
      why: "without a common index there is no result",
      voters: 3,
      reports: [report(1, "100:7"), report(2, "200:8"), report(3)],
    },
  ])("$why", ({ voters, reports, agreeing = [], differing = [], undecidedIndex = null }) => {
    const judgement = compareStates(reports, voters);
    expect(judgement.agreeing).toEqual(agreeing);
    expect(judgement.differing).toEqual(differing);
    expect(judgement.undecidedIndex).toBe(undecidedIndex);
  });
});

describe("a copied state is not independent evidence", () => {
  const copy = (member: number, ...checkpoints: readonly string[]): MemberReport => ({
    ...report(member, ...checkpoints),
    copiedAt: 50,
  });
  test.each([
    {
      why: "a copy that agrees with one member does not form a majority",
      reports: [report(1, "100:7"), report(2, "100:8"), copy(3, "100:7")],
      undecidedIndex: 100,
    },
    {
      why: "even if the others report nothing at the newest index",
      reports: [report(1, "100:7", "200:5"), report(2, "100:8"), copy(3, "100:7", "200:5")],
      undecidedIndex: 100,
    },
    {
      why: "a majority of the others confirms it",
      reports: [report(1, "100:7"), report(2, "100:7"), copy(3, "100:7")],
      agreeing: [1n, 2n, 3n],
      confirmed: [{ member: 3n, index: 100 }],
      isProven: true,
    },
    {
      why: "a majority of the others finds it wrong",
      reports: [report(1, "100:7"), report(2, "100:7"), copy(3, "100:8")],
      agreeing: [1n, 2n],
      differing: [{ member: 3n, index: 100 }],
      isProven: true,
    },
    {
      why: "once confirmed, it counts for later indexes",
      reports: [
        report(1, "100:7", "200:5"),
        report(2, "100:7", "200:6"),
        copy(3, "100:7", "200:5"),
      ],
      agreeing: [1n, 3n],
      differing: [{ member: 2n, index: 200 }],
      confirmed: [{ member: 3n, index: 200 }],
      isProven: true,
    },
    {
      why: "a match before the index of the copy proves nothing",
      reports: [report(1, "40:7", "200:5"), report(2, "40:7", "200:6"), copy(3, "40:7", "200:5")],
      undecidedIndex: 200,
    },
    {
      why: "with the third down it agrees, which proves nothing",
      reports: [report(1, "100:7"), copy(3, "100:7")],
      agreeing: [1n, 3n],
    },
    {
      why: "if all voters agree, all copies are confirmed",
      reports: [report(1, "100:7"), copy(2, "100:7"), copy(3, "100:7")],
      agreeing: [1n, 2n, 3n],
      confirmed: [
        { member: 2n, index: 100 },
        { member: 3n, index: 100 },
      ],
      isProven: true,
    },
  ])("$why", ({ why: _, reports, ...expected }) => {
    const nothing = { agreeing: [], differing: [], confirmed: [], isProven: false };
    expect(compareStates(reports, 3)).toEqual({ ...nothing, undecidedIndex: null, ...expected });
  });
});
