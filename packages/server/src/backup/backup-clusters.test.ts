// @module-tag backup
// @module-tag needs/node

import { expect, test } from "vitest";
import { type ClusterBackup, chooseCluster, endOfLine, NO_IDENTITY } from "./backup-clusters.ts";

/** The id of an identity that was drawn at this second. */
const since = (seconds: number): bigint => (BigInt(seconds) << 32n) | 1n;
const [A, B, C] = [since(10), since(30), since(50)];

/** Backups at these seconds, with revisions that grow from `revision`. */
function of(id: bigint, parentId: bigint, seconds: number[], revision = 100): ClusterBackup[] {
  const identity = id === NO_IDENTITY ? null : { id, parentId };
  return seconds.map((each, at) => ({ identity, timeMs: each * 1_000, revision: revision + at }));
}

const unidentified = (seconds: number[], revision: number) =>
  of(NO_IDENTITY, 0n, seconds, revision);

test.each([
  { what: "one cluster", backups: [of(A, 0n, [10, 20])], end: A },
  { what: "a restored cluster", backups: [of(A, 0n, [10, 20]), of(B, A, [30, 40])], end: B },
  {
    what: "a restore to an earlier revision",
    backups: [of(A, 0n, [20]), of(B, A, [30], 5)],
    end: B,
  },
  { what: "two restores", backups: [of(A, 0n, [20]), of(B, A, [40]), of(C, B, [50])], end: C },
  { what: "a repeated restore", backups: [of(B, A, [30, 40]), of(C, A, [50])], end: C },
  {
    what: "only earlier releases",
    backups: [unidentified([1, 2], 9), unidentified([3], 1)],
    end: NO_IDENTITY,
  },
  { what: "an upgraded cluster", backups: [unidentified([1, 2], 99), of(A, 0n, [10])], end: A },
  {
    what: "a new cluster in which one member learned the identity a moment later",
    backups: [of(A, 0n, [10.1], 1), unidentified([10.3], 1)],
    end: A,
  },
  {
    what: "a restored cluster in which one member learned the identity a moment later",
    backups: [of(A, 0n, [29]), of(B, A, [30.1, 40], 900), unidentified([30.3], 900)],
    end: B,
  },
  {
    what: "a restored cluster whose last member started late",
    backups: [of(A, 0n, [20]), unidentified([25], 900), of(B, A, [30], 900)],
    end: B,
  },
])("the backups of $what form a line", ({ backups, end }) => {
  expect(endOfLine(backups.flat())).toBe(end);
  expect(endOfLine(backups.flat().reverse())).toBe(end);
});

test.each([
  { what: "staging", backups: [of(A, 0n, [10, 40]), of(B, 0n, [30, 45], 900)] },
  { what: "a drill that has ended", backups: [of(A, 0n, [10, 40]), of(B, A, [30], 900)] },
  {
    what: "a drill that made its first backup late",
    backups: [of(A, 0n, [35]), of(B, A, [40], 900)],
  },
  { what: "an empty cluster that formed later", backups: [of(A, 0n, [20]), of(B, 0n, [30], 1)] },
  { what: "two restores at once", backups: [of(A, 0n, [20]), of(B, A, [30, 55]), of(C, A, [50])] },
  { what: "a restore with a clock that was behind", backups: [of(B, 0n, [40]), of(A, B, [20])] },
  {
    what: "an empty cluster after an earlier release",
    backups: [unidentified([1], 9), of(A, 0n, [10], 1)],
  },
  {
    what: "a drill beside an earlier release",
    backups: [unidentified([1, 20], 9), of(A, 0n, [10])],
  },
  {
    what: "an earlier release beside a cluster that was restored later",
    backups: [unidentified([15], 9), of(A, 0n, [10, 20]), of(B, A, [30], 900)],
  },
])("the backups of $what break the line", ({ backups }) => {
  expect(endOfLine(backups.flat())).toBeNull();
});

test("the operator chooses from a list", () => {
  const backups = [unidentified([1], 9), of(A, 0n, [10, 40]), of(B, A, [30], 900)].flat();
  const list = `
  none              since 1970-01-01T00:00:01Z, last backup 1970-01-01T00:00:01Z, revision 9, without an identity, as in earlier releases
  0000000a00000001  since 1970-01-01T00:00:10Z, last backup 1970-01-01T00:00:40Z, revision 101
  0000001e00000001  since 1970-01-01T00:00:30Z, last backup 1970-01-01T00:00:30Z, revision 900, restored from 0000000a00000001
To choose one of these clusters, add --identity ID.`;
  expect(() => chooseCluster(backups, null)).toThrow(`restored from each other:${list}`);
  expect(() => chooseCluster(backups, C)).toThrow(`the identity 0000003200000001:${list}`);
  for (const id of [NO_IDENTITY, A, B]) expect(chooseCluster(backups, id)).toBe(id);
});

test("a member's own backups expose a drill that started after production's last backup", () => {
  const [production, restored] = [of(A, 0n, [10, 20]), of(B, A, [30], 900)];
  const backups = [...production, ...restored];
  expect(() => chooseCluster(backups, null, production)).toThrow("may be a drill");
  expect(chooseCluster(backups, B, production)).toBe(B);
  expect(chooseCluster(backups, null, backups)).toBe(B);
  expect(chooseCluster(backups, null, [])).toBe(B);
});

test("a member that has made no backup since the upgrade accepts those of its peers", () => {
  const own = unidentified([1], 9);
  expect(chooseCluster([...own, ...of(A, 0n, [10])], null, own)).toBe(A);
});
