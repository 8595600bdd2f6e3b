// @module-tag shards
// @module-tag needs/node

import { expect, test } from "vitest";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { AGE, ShardKeys } from "./group/format.ts";
import { GroupState } from "./group/group.ts";
import { statusOf } from "./status.ts";

const WORKER = { count: 4, weight: 1, capacity: null, rejoinDelayMs: 0, failing: [] };

const put = (group: GroupState, key: string, value: object): void =>
  group.apply(key, { text: JSON.stringify(value), leaseId: 1n } as KeyValue);

test.each([
  { settleMs: 1_000, until: new Date(AGE.started * 1_000) },
  { settleMs: 1e20, until: null },
])("the end of a wait is a valid date or null, with settleMs $settleMs", ({ settleMs, until }) => {
  const keys = new ShardKeys("feeds");
  const group = new GroupState(keys);
  put(group, keys.config, { count: 4 });
  put(group, keys.worker("a"), {
    ...WORKER,
    stage: "new",
    age: 0,
    trialSize: 0,
    since: new Date(0),
    settleMs,
  });
  expect(statusOf(group).workers[0]?.shortfall).toEqual({ reason: "settling", share: 4, until });
});

test("the status lists only the failures of existing shards", () => {
  const keys = new ShardKeys("feeds");
  const group = new GroupState(keys);
  const failing = ["3", "1"].map((id) => [id, "refused"]);
  const failingIds = () => statusOf(group).failing.map(({ id }) => id);
  put(group, keys.config, { count: 4 });
  put(group, keys.worker("a"), { ...WORKER, stage: "proven", age: 16, trialSize: 0, failing });
  expect(failingIds()).toEqual(["3", "1"]);
  put(group, keys.config, { count: 2 });
  expect(failingIds()).toEqual(["1"]);
});
