// @module-tag kv
// @module-tag needs/node

import { deepEqual } from "node:assert/strict";
import { seededPrng, utf8ByteString } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { expect, test } from "vitest";
import { Member } from "../testing/member.ts";
import type { StoredBytes } from "./usage.ts";

const interval = (start: string, end: string) =>
  [utf8ByteString(start), utf8ByteString(end)] as const;

const sumOf = (segments: readonly StoredBytes[]): StoredBytes => ({
  liveBytes: segments.reduce((sum, { liveBytes }) => sum + liveBytes, 0),
  historyBytes: segments.reduce((sum, { historyBytes }) => sum + historyBytes, 0),
});

test("usage is exact although keys are written, deleted and compacted while it is counted", () => {
  const prng = seededPrng(testSeed());
  const below = (count: number) => prng.nextUint32() % count;
  const member = new Member();
  const { machine } = member;
  const { usage } = machine;
  const key = () => `${"abcd"[below(4)]}${below(5)}`;
  for (let round = 0; round < 20; round += 1) {
    usage.track([]);
    const [all] = usage.track([
      [interval("a", "e")],
      [interval("b", "c2")],
      [interval("a3", "b1")],
    ]);
    for (let step = 0; step < 40; step += 1) {
      const choice = below(10);
      if (choice < 5) member.put(key(), "x".repeat(below(100)));
      else if (choice < 7) member.delete(key());
      else if (choice < 8) member.compact(Math.max(1, machine.revision - below(10)));
      else machine.compactStep(3);
      usage.countStep(1);
    }
    while (usage.countStep());
    member.sweep();
    const { sizeBytes, historyBytes } = machine;
    deepEqual(sumOf(all!), { liveBytes: sizeBytes - historyBytes, historyBytes });
  }
});

test("an interval counts its own keys only, and keeps its count when another is added", () => {
  const member = new Member();
  const { usage } = member.machine;
  member.put("b/1", "value");
  const { sizeBytes } = member.machine;
  for (const key of ["a", "b0", "c"]) member.put(key, "value");
  usage.track([[interval("b/", "b0")]]);
  usage.countStep();
  const [, kept] = usage.track([[interval("c", "d")], [interval("b/", "b0")]]);
  expect(sumOf(kept!)).toEqual({ liveBytes: sizeBytes, historyBytes: 0 });
});

test("the largest prefixes include history, and group keys without a separator", () => {
  const member = new Member();
  for (let count = 0; count < 4; count += 1) member.put("shop/cart/1", "x".repeat(1_000));
  member.put("/registry/events/a/b", "x".repeat(3_000));
  for (const key of ["key1", "key22"]) member.put(key, "x".repeat(1_000));
  member.put("small:1", "x");
  const survey = member.machine.usage.largestPrefixes(3);
  let step = survey.next();
  while (!step.done) step = survey.next();
  expect(step.value.map(([prefix]) => prefix)).toEqual(["shop/", "/registry/events/", "key"]);
});
