// @module-tag shards
// @module-tag needs/node

import { expect, test } from "vitest";
import type { KeyValue } from "../../../etcd/kv/key-value.ts";
import { decodeWorker } from "./format.ts";

const REPORT = { stage: "new", age: 0, trialSize: 0 };
const REQUIRED = { weight: 1, capacity: null, rejoinDelayMs: 0, failing: [], ...REPORT };
const TIME = "2027-01-01T00:00:00.000Z";

test.each(Object.entries({ since: TIME, settleMs: 0.5, outageSince: TIME }))(
  "a worker's %s is ignored if it has the wrong type",
  (field, valid) => {
    const decode = (value: unknown) => {
      const text = JSON.stringify({ ...REQUIRED, [field]: value });
      return decodeWorker({ text, leaseId: 1n } as KeyValue);
    };
    expect(decode(valid)).toHaveProperty(field, valid);
    expect(decode({ toString: 1 })).not.toHaveProperty(field);
  },
);

test.each(Object.keys(REPORT))("a registration without %s is invalid", (field) => {
  const text = JSON.stringify({ ...REQUIRED, [field]: undefined });
  expect(() => decodeWorker({ text, leaseId: 1n } as KeyValue)).toThrow("registration of a worker");
});
