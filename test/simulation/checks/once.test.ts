// @module-tag tooling
// @module-tag needs/cpu

import { expect, test } from "vitest";
import { checkOnce } from "./once.ts";

test.each([
  ["applied", [2], true],
  ["applied", [], false],
  ["applied", [2, 4], false],
  ["unknown", [], true],
  ["unknown", [2], true],
  ["unknown", [2, 4], false],
  ["not-applied", [], true],
  ["not-applied", [2], false],
] as const)("a call that is %s, at revisions %j, passes: %s", (outcome, revisions, passes) => {
  const changes = revisions.map((revision) => ({ revision, value: "order" }));
  const checking = () => checkOnce(new Map([["order", outcome]]), changes);
  if (passes) expect(checking).not.toThrow();
  else expect(checking).toThrow("O1");
});
