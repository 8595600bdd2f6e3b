// @module-tag tooling
// @module-tag needs/node

import { expect, test } from "vitest";
import { expectNoWorse, readFigures } from "./figures.ts";
import { LAST_RELEASE } from "./releases.ts";

const groups = Object.entries(readFigures());

test.for(groups)("the figures of %s are those of the last release", ([, { release }]) => {
  expect(release, "see Recordings in docs/inside/releasing.md").toBe(LAST_RELEASE.version);
});

test.for(groups)("a loss in %s fails only beyond its tolerance", async ([groupName, group]) => {
  const [name, recorded] = Object.entries(group.figures)[0]!;
  const step = (group.better === "more" ? -1 : 1) * group.tolerance * recorded;
  await expectNoWorse(groupName, name, recorded - 2 * step);
  await expectNoWorse(groupName, name, recorded + 0.9 * step);
  await expect(expectNoWorse(groupName, name, recorded + 1.1 * step)).rejects.toThrow(group.reason);
});
