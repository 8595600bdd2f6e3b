// @module-tag tooling
// @module-tag needs/node

import { expect, test } from "vitest";
import { SUITES } from "./suites.ts";
import { GROUPS } from "./test-groups.ts";
import { planOf } from "./test-plan.ts";
import { SETTINGS } from "./test-settings.ts";
import { testFiles } from "./test-tags.ts";

const FILES = [
  { path: "packages/a/src/unit.test.ts", tags: ["locks", "needs/node"] },
  { path: "packages/a/src/disk.slow.test.ts", tags: ["storage", "needs/cpu", "repeat/full"] },
  { path: "test/system/member.test.ts", tags: ["locks", "needs/processes"] },
];
const [UNIT, DISK, MEMBER] = FILES.map(({ path }) => path);

test.each([
  ["packages/a", "node-only", ["packages/a"]],
  [`${DISK} -t title`, undefined, [DISK, "-t", "title"]],
  ["--topic locks", undefined, [UNIT, MEMBER]],
  ["--suite system", "system", []],
  ["--with full", undefined, [DISK]],
  ["--with=full test/system", undefined, ["test/system"]],
  [`--with installed-etcd ${UNIT}`, undefined, ["--testNamePattern=etcd", UNIT]],
  ["--suite simulation --with full", "simulation", [DISK]],
  ["--with macos", "node-only", [UNIT]],
])("npm test -- %s selects its tests", (given, name, expected) => {
  const { suite, args } = planOf(given.split(" "), FILES);
  expect([suite?.name, args]).toEqual([name, expected]);
});

test.each([
  ["--suite full", /^unknown suite "full"; expected quick, /],
  ["--with", /^unknown setting ""; expected full, /],
  ["--topic lock", /^unknown topic "lock"; expected adapters, /],
  ["--suite quick --suite slow", /^expected one suite; received quick, slow$/],
])("npm test -- %s is refused", (given, message) => {
  expect(() => planOf(given.split(" "), FILES)).toThrow(message);
});

const runs = Object.values(GROUPS).flat();

test("CI or the release runs every suite, and every setting", () => {
  for (const { name } of SUITES) expect(runs).toContain(`--suite ${name}`);
  for (const { name } of SETTINGS) expect(runs.join()).toContain(`--with ${name}`);
});

test("every path in a group has tests", () => {
  const paths = testFiles().map(({ path }) => path);
  const named = runs.flatMap((run) => run.split(" ")).filter((word) => word.includes("/"));
  expect(named.filter((start) => !paths.some((path) => path.startsWith(start)))).toEqual([]);
});
