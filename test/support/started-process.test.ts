// @module-tag tooling
// @module-tag needs/processes

import { once } from "node:events";
import { expect, test } from "vitest";
import { isAlive, Started } from "./started-process.ts";

test("a process that has ended together with another can be disposed of before Node reports its end", async () => {
  const both = [new Started(["true"]), new Started(["true"])];
  // Blocks the event loop, so that Node collects both at once.
  while (both.some(({ child }) => isAlive(child.pid!)));
  await Promise.race(both.map(({ child }) => once(child, "exit")));
  const unreported = both.filter(({ isRunning }) => isRunning);
  expect(unreported).toHaveLength(1);
  await unreported[0]![Symbol.asyncDispose]();
  expect(await unreported[0]!.status).toBe(0);
});
