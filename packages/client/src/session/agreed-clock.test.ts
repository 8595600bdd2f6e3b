import { expect, test } from "vitest";
import { majorityOf } from "./agreed-clock.ts";

test.each([
  { why: "three members outvote the local clock", members: [50, 51, 52], agreed: 50 },
  { why: "so do two", members: [-50, -51], agreed: -50 },
  { why: "one member does not", members: [50], agreed: 0 },
  { why: "one wrong member is outvoted", members: [0, 50, 0], agreed: 0 },
  { why: "a wrong member does not decide the correction", members: [50, 900, 51], agreed: 50 },
  { why: "a tie keeps the local clock", members: [-50, -50, 0], agreed: 0 },
  { why: "no member responds", members: [], agreed: 0 },
])("$why", ({ members, agreed }) => expect(majorityOf(members)).toBe(agreed));
