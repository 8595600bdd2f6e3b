// @module-tag shards
// @module-tag tooling
// @module-tag needs/node

import { expect, test } from "vitest";
import type { HoldRecord, Recorded, StopRecord } from "./history.ts";
import { balancedShards, exclusiveShards } from "./shard-checks.ts";

const owns = (client: string, id: string, fence: number, fromMs: number, toMs = Infinity) => ({
  ...{ client, names: [`conclave.shards/feeds/owner/${id}`], fence, fromMs, toMs },
  end: toMs === Infinity ? null : "released",
});

const recorded = (holds: HoldRecord[], stops: StopRecord[] = []): Recorded => ({
  ...{ nowMs: 100, holds, stops },
  ...{ changes: [], watches: [], accepted: [] },
});

test.each([
  { holds: [owns("a", "0", 1, 0, 10), owns("b", "0", 2, 10), owns("a", "1", 1, 0)], found: null },
  {
    holds: [owns("a", "0", 1, 0, 11), owns("b", "0", 2, 10)],
    found: /owner\/0" had two holders at once/,
  },
  { holds: [owns("a", "0", 2, 0, 10), owns("b", "0", 2, 10)], found: /did not increase/ },
  { holds: [], found: /ever had an owner/ },
])("exclusiveShards finds $found", ({ holds, found }) => {
  const problem = exclusiveShards("feeds")(recorded(holds));
  expect(problem).toEqual(found && expect.stringMatching(found));
});

test("balancedShards finds unowned shards, idle workers and paused owners", () => {
  const holds = [owns("a", "0", 1, 0), owns("a", "1", 1, 0), owns("b", "2", 1, 0)];
  const check = (shards: number, workers: number, stops: StopRecord[] = []) =>
    balancedShards("feeds", { shards, workers })(recorded(holds, stops));
  expect(check(3, 2)).toBeNull();
  expect(check(4, 2)).toContain("a owns 2, b owns 1");
  expect(check(3, 3)).toContain("evenly over 3 workers");
  expect(check(3, 2, [{ client: "b", fromMs: 50, toMs: Infinity }])).toMatch(/but a owns 2$/);
});
