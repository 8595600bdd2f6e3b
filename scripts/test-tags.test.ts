// @module-tag tooling
// @module-tag needs/node

import { expect, test } from "vitest";
import { SUITES } from "./suites.ts";
import { has, NEEDS, TAGS, type TestFile, TOPICS, testFiles } from "./test-tags.ts";

const files = testFiles();

const pathsOf = (isWrong: (file: TestFile) => boolean): readonly string[] =>
  files.filter(isWrong).map(({ path }) => path);

/** Lists the lines to choose from. They are assembled, because Vitest would take a literal for a tag of this file. */
function choices(tags: Readonly<Record<string, string>>): string {
  const lineOf = ([name, meaning]: readonly string[]) =>
    `\n  ${["//", "@module-tag", name].join(" ").padEnd(36)}${meaning}`;
  return `${Object.entries(tags).map(lineOf).join("")}\n`;
}

test("every test file has a topic", () => {
  const remedy = `start each of these files with one or more of:${choices(TOPICS)}`;
  expect(
    pathsOf(({ tags }) => !tags.some((tag) => tag in TOPICS)),
    remedy,
  ).toEqual([]);
});

test("every test file declares what it needs, and is in a suite", () => {
  const remedy = `start each of these files with one of:${choices(NEEDS)}`;
  const isPlaced = (file: TestFile) =>
    file.tags.some((tag) => tag in NEEDS) &&
    (has(file, "needs/time") || SUITES.some(({ selects }) => selects(file)));
  expect(
    pathsOf((file) => !isPlaced(file)),
    remedy,
  ).toEqual([]);
});

test("every tag is defined, and every defined tag is used", () => {
  const used = new Set(files.flatMap(({ tags }) => tags));
  expect([...used].sort(), "see scripts/test-tags.ts").toEqual(Object.keys(TAGS).sort());
});

test("the suites read the same tags as Vitest", ({ task }) => {
  const own = files.find(({ path }) => path === "scripts/test-tags.test.ts");
  expect(own?.tags).toEqual(task.file.tags);
});
