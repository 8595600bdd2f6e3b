// @module-tag tooling
// @module-tag needs/cpu

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { transformSync } from "esbuild";
import { expect, test } from "vitest";
import { editSource } from "../../support/source-edit.ts";
import { HELD, MUTANTS, QUICKLY_HUNTED } from "./all.ts";
import { mutantsNamed, sampleOf } from "./choice.ts";

const root = join(import.meta.dirname, "../../..");

test.each(MUTANTS.map(({ id, edits }) => [id, edits] as const))(
  "the edits of %s apply to the current sources, and yield valid code",
  (_, edits) => {
    const files = new Map<string, string>();
    for (const edit of edits) {
      const before = files.get(edit.file) ?? readFileSync(join(root, edit.file), "utf8");
      const after = editSource(before, edit);
      expect(after).not.toBe(before);
      files.set(edit.file, after);
    }
    expect(files.size).toBeGreaterThan(0);
    // A syntax error would abort the run for all mutants.
    for (const after of files.values()) transformSync(after, { loader: "ts" });
  },
);

test("mutant ids are unique", () => {
  const ids = MUTANTS.map(({ id }) => id);
  expect(new Set(ids).size).toBe(ids.length);
});

test.each(HELD.map(({ id, heldBy = "" }) => [id, heldBy] as const))(
  "%s is detected by %s, which exists",
  (_, heldBy) => {
    expect(existsSync(join(root, heldBy))).toBe(true);
  },
);

test("the sample has all mutants of consensus and a third of the others", () => {
  const ofConsensus = QUICKLY_HUNTED.filter(({ simulator }) => simulator === "consensus");
  const others = QUICKLY_HUNTED.length - ofConsensus.length;
  const sample = sampleOf(QUICKLY_HUNTED);
  expect(sample).toEqual(expect.arrayContaining(ofConsensus));
  expect(new Set(sample).size).toBe(ofConsensus.length + Math.ceil(others / 3));
});

test("an unknown mutant id is rejected", () => {
  expect(() => mutantsNamed(MUTANTS, ["no-such-bug"])).toThrow("there is no mutant no-such-bug");
});
