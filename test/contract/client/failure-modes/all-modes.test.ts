// @module-tag locks
// @module-tag needs/node
// @module-tag needs/servers

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { removalsOf } from "./removals.ts";

const MODES = 28;

const root = join(import.meta.dirname, "../../../..");
const files = readdirSync(import.meta.dirname).sort();
const namesBefore = (suffix: string) =>
  files.filter((file) => file.endsWith(suffix)).map((file) => file.slice(0, -suffix.length));
const modes = namesBefore(".test.ts").filter((name) => /^\d\d-/.test(name));
const answered = namesBefore(".without.json");

test("each failure mode has one test", () => {
  const numbers = modes.map((mode) => Number(mode.slice(0, 2)));
  expect(numbers).toEqual(Array.from({ length: MODES }, (_, at) => at + 1));
});

test("each failure mode lists its defences, so that its test can be run without them", () => {
  expect(answered).toEqual(modes);
  for (const mode of answered) expect(removalsOf(root, mode), mode).not.toHaveLength(0);
});

test.each(answered)(
  "the defences against %s each occur exactly once in their source file",
  (mode) => {
    for (const { file, answer, without } of removalsOf(root, mode)) {
      const parts = readFileSync(join(root, file), "utf8").split(answer);
      expect(parts.length - 1, `${file}: ${answer}`).toBe(1);
      expect(without).not.toBe(answer);
    }
  },
);
