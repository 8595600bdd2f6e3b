// @module-tag membership
// @module-tag needs/node

import type { ByteString } from "@conclave/base";
import {
  CompareTarget,
  TERM_RESULT_REVISIONS,
  TxnRequest,
  type TxnRequestInit,
} from "@conclave/wire";
import { expect, test } from "vitest";
import { deleterOf, forcedRemovalOf, termResultOf } from "./forced-removal.ts";

const key = Buffer.from("billing/1");
const comparing = (...targets: readonly CompareTarget[]): TxnRequestInit => ({
  compare: targets.map((target) => ({ key, target })),
});
const release = comparing(CompareTarget.CREATE, CompareTarget.LEASE);

test.each([
  { txn: forcedRemovalOf(key, 7), deleter: "operator" },
  { txn: release, deleter: "owner" },
  { txn: { success: [{ requestTxn: {} }, { requestTxn: release }] }, deleter: "owner" },
  { txn: comparing(CompareTarget.LEASE), deleter: "former owner" },
  { txn: forcedRemovalOf(Buffer.from("other/1"), 7), deleter: "unknown" },
])("the conditions of a transaction identify the $deleter", ({ txn, deleter }) => {
  const request = TxnRequest.decode(TxnRequest.encode(txn));
  expect(deleterOf("billing/1" as ByteString, request)).toBe(deleter);
});

test("the result of a term is read from its own key, also in a batch of releases", () => {
  const mark = { key, target: CompareTarget.MOD, modRevision: TERM_RESULT_REVISIONS.failed };
  const marked = { compare: [...release.compare!, mark] };
  const request = TxnRequest.decode(TxnRequest.encode({ success: [{ requestTxn: marked }] }));
  expect(termResultOf("billing/1" as ByteString, request)).toBe("failed");
  expect(termResultOf("other/1" as ByteString, request)).toBeNull();
  expect(deleterOf("billing/1" as ByteString, request)).toBe("owner");
});
