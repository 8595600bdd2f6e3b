// @module-tag kv
// @module-tag limits
// @module-tag needs/node

import { CompareTarget, TxnRequest, TxnRequestView } from "@conclave/wire";
import { expect, test } from "vitest";
import { bytes, Member } from "../testing/member.ts";

test("only the copies of the branch that would run are counted", () => {
  const member = new Member();
  member.put("large", "v".repeat(10_000));
  const encoded = TxnRequest.encode({
    compare: [{ key: bytes("done"), target: CompareTarget.VERSION, version: 0 }],
    success: [{ requestPut: { key: bytes("large"), ignoreValue: true } }],
  });
  const copied = (): number => member.machine.costs.copiedBytesOf(TxnRequestView.decode(encoded));
  expect(copied()).toBeGreaterThan(10_000);
  member.put("done");
  expect(copied()).toBe(0);
});

test.each([
  { ranges: ["ad", "ad"], keys: 3 },
  { ranges: ["bc", "ae", "cd"], keys: 4 },
  { ranges: ["be", "ac"], keys: 4 },
  { ranges: ["ac", "df", "fa"], keys: 4 },
  { ranges: ["c\0", "de", "bd"], keys: 5 },
  { ranges: ["a", "c\0"], keys: 4 },
])("a transaction that deletes $ranges counts each key once", ({ ranges, keys }) => {
  const member = new Member();
  for (const key of "abcdef") member.put(key);
  const [first, ...others] = ranges.map(([key, end]) => ({
    requestDeleteRange: { key: bytes(key!), rangeEnd: bytes(end ?? "") },
  }));
  const encoded = TxnRequest.encode({
    success: [first!, { requestTxn: { success: others } }],
    failure: [{ requestDeleteRange: { key: bytes("\0"), rangeEnd: bytes("\0") } }],
  });
  expect(member.machine.costs.deletedKeysOf(TxnRequestView.decode(encoded), 2)).toBe(keys);
});
