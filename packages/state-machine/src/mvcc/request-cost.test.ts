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
