// @module-tag leases
// @module-tag needs/node

import { expect, test } from "vitest";
import { Protections, UNPROTECTED } from "./protections.ts";

const FOREVER = Number.POSITIVE_INFINITY;

test("a session is protected from its first lock or job until the end of the last", () => {
  const changes: number[] = [];
  const protections = new Protections((untilMs) => changes.push(untilMs));
  for (const end of [protections.add(FOREVER), protections.add(FOREVER)]) end();
  expect(changes).toEqual([FOREVER, UNPROTECTED]);
});

test("the latest limit applies until its work ends", () => {
  const changes: number[] = [];
  const protections = new Protections((untilMs) => changes.push(untilMs));
  const ends = [10, 30, FOREVER, 20].map((untilMs) => protections.add(untilMs));
  for (const at of [2, 1, 3, 0]) ends[at]!();
  expect(changes).toEqual([10, 30, FOREVER, 30, 20, 10, UNPROTECTED]);
});
