// @module-tag barriers
// @module-tag needs/node

import { expect, test } from "vitest";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { storedLatchOf } from "./recognize.ts";

test("a value is not a latch if the prefix of its older names is not a valid key", () => {
  const latchWith = (prefix: string) => {
    const text = JSON.stringify({ count: 2, left: 1, by: [`others below ${prefix}`] });
    return storedLatchOf({ text, leaseId: 0n } as KeyValue);
  };
  const olderPrefix = "conclave.transact/latch/a/";
  expect(latchWith(olderPrefix)).toMatchObject({ olderPrefix });
  expect(latchWith(`${olderPrefix}\ud800`)).toBeNull();
});
