// @module-tag limits
// @module-tag needs/node

import {
  type CompareInit,
  CompareResult,
  CompareTarget,
  DeleteRangeRequest,
  Election,
  KeyValue,
  KV,
  Lease,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  Lock,
  PutRequest,
  type RequestOpInit,
  TxnRequest,
} from "@conclave/wire";
import { expect, test } from "vitest";
import { type LeasedKeys, scopeOf } from "./releases.ts";

const DEEP = "d/".repeat(20);
const LEASES = new Map([
  ["lock", 7n],
  ["plain", 0n],
  ["app/order/7", 7n],
  [`${DEEP}7`, 7n],
]);
const keys: LeasedKeys = {
  isLoaded: true,
  pairOf(key) {
    const lease = LEASES.get(key);
    return lease === undefined ? null : KeyValue.encode({ key: Buffer.from(key), lease });
  },
};

const deletion = (key: string, rangeEnd = "") => ({
  key: Buffer.from(key),
  rangeEnd: Buffer.from(rangeEnd),
});
const deleting = (key: string, rangeEnd = "") =>
  [KV.DeleteRange.path, DeleteRangeRequest.encode(deletion(key, rangeEnd))] as const;
const txn = (...success: RequestOpInit[]) => [KV.Txn.path, TxnRequest.encode({ success })] as const;
const release = { requestDeleteRange: deletion("lock") };
const read = { requestRange: deletion("a", "z") };
const isFirst = {
  ...deletion("a", "z"),
  target: CompareTarget.CREATE,
  result: CompareResult.GREATER,
};
const isEmpty = { ...isFirst, result: CompareResult.EQUAL };
const isOwn = { ...isEmpty, ...deletion("lock") };
const releaseUnless = (
  compare: CompareInit[],
  success: RequestOpInit[] = [read],
  guards = [isOwn],
) =>
  [
    KV.Txn.path,
    TxnRequest.encode({
      compare: guards,
      success: [{ requestTxn: { compare, success, failure: [release] } }, read],
    }),
  ] as const;
const lastAttempt = { requestTxn: { compare: [isFirst], success: [read], failure: [release] } };
/** A request for permits first asks whether the waiters ahead have left. */
const afterChoice = (guards: CompareInit[]) => {
  const isGone = { ...isOwn, ...deletion("ahead"), result: CompareResult.NOT_EQUAL };
  const choice = { compare: [isGone], success: [lastAttempt], failure: [lastAttempt] };
  return [
    KV.Txn.path,
    TxnRequest.encode({ compare: guards, success: [{ requestTxn: choice }] }),
  ] as const;
};

test.each([
  ["a revocation", true, [Lease.LeaseRevoke.path, Uint8Array.of()] as const],
  ["the deletion of a key with a lease", true, deleting("lock")],
  ["the deletion of a key without a lease", false, deleting("plain")],
  ["the deletion of a key that does not exist yet", false, deleting("new")],
  ["the deletion of a range", false, deleting("lock", "locl")],
  ["a batch of releases", true, txn(release, { requestTxn: { success: [release] } })],
  [
    "a transaction that also writes",
    false,
    txn(release, { requestPut: { key: Buffer.from("k") } }),
  ],
  [
    "a transaction that writes if its condition fails",
    false,
    [
      KV.Txn.path,
      TxnRequest.encode({
        success: [release],
        failure: [{ requestPut: { key: Buffer.from("k") } }],
      }),
    ] as const,
  ],
  [
    "a deletion that depends on a range",
    false,
    [
      KV.Txn.path,
      TxnRequest.encode({ compare: [deletion("a", "z")], success: [release] }),
    ] as const,
  ],
  ["the last attempt of a waiter", true, releaseUnless([isFirst])],
  ["a last attempt that needs an empty range too", true, releaseUnless([isEmpty, isFirst])],
  ["the same without a check of its own key", false, releaseUnless([isFirst], [read], [])],
  [
    "the same with a check of another key",
    false,
    releaseUnless([isFirst], [read], [{ ...isOwn, ...deletion("plain") }]),
  ],
  ["the last attempt of a waiter for permits", true, afterChoice([isOwn])],
  ["that attempt without a check of its own key", false, afterChoice([])],
  ["a nested deletion unless a range is empty", false, releaseUnless([isEmpty])],
  ["a nested deletion if a range has keys", false, releaseUnless([isFirst], [release])],
  [
    "a nested deletion unless another range has keys",
    false,
    releaseUnless([{ ...isFirst, ...deletion("a", "b") }]),
  ],
  [
    "a nested deletion that depends on the values of a range",
    false,
    releaseUnless([isFirst, { ...isFirst, target: CompareTarget.VALUE }]),
  ],
  ["an empty transaction", false, txn()],
  ["a malformed request", false, [KV.Txn.path, Uint8Array.of(0xff)] as const],
])("%s is a release: %s", (_what, expected, [path, message]) => {
  expect(scopeOf(path, message, keys).releases.length > 0).toBe(expected);
});

const guardedBy = (key: string, op: RequestOpInit) =>
  [
    KV.Txn.path,
    TxnRequest.encode({ compare: [{ key: Buffer.from(key) }], success: [op] }),
  ] as const;
const putting = (key: string, lease = 0n) =>
  [KV.Put.path, PutRequest.encode({ key: Buffer.from(key), lease })] as const;
const write = { requestPut: { key: Buffer.from("k") } };

const REQUESTS = {
  "a deletion": deleting("lock"),
  "a conditional deletion": guardedBy("lock", release),
  "a revocation": [Lease.LeaseRevoke.path, LeaseRevokeRequest.encode({ ID: 7n })],
  Unlock: [Lock.Unlock.path, Uint8Array.of()],
  Resign: [Election.Resign.path, Uint8Array.of()],
  Proclaim: [Election.Proclaim.path, Uint8Array.of()],
  "a put of its key": putting("lock"),
  "a nested put of its key": txn({
    requestTxn: { failure: [{ requestPut: { key: Buffer.from("lock") } }] },
  }),
  "a put on its lease": putting("k", 7n),
  "a put on another lease": putting("k", 8n),
  "the grant of its lease": [Lease.LeaseGrant.path, LeaseGrantRequest.encode({ ID: 7n })],
  "a write that it guards": guardedBy("lock", write),
  "a write that another lock guards": guardedBy("other", write),
  "the deletion of a range": deleting("a", "z"),
  "a write that compares a range": [
    KV.Txn.path,
    TxnRequest.encode({ compare: [deletion("a", "z")], success: [write] }),
  ],
} as const;

test.each([
  ["a deletion", "a put of its key", false],
  ["a deletion", "a nested put of its key", false],
  ["a deletion", "a put on its lease", true],
  ["a deletion", "the deletion of a range", false],
  ["a deletion", "a write that compares a range", false],
  ["a conditional deletion", "a write that compares a range", false],
  ["a conditional deletion", "a write that it guards", false],
  ["a conditional deletion", "a write that another lock guards", true],
  ["a revocation", "the grant of its lease", false],
  ["a revocation", "a put on its lease", false],
  ["a revocation", "a write that it guards", false],
  ["a revocation", "a put on another lease", true],
  ["Unlock", "a write that it guards", false],
  ["Unlock", "a put on its lease", true],
  ["Resign", "Proclaim", false],
] as const)("%s may overtake %s: %s", (later, earlier, expected) => {
  const { releases } = scopeOf(REQUESTS[later][0], REQUESTS[later][1], keys);
  const { uses } = scopeOf(REQUESTS[earlier][0], REQUESTS[earlier][1], keys);
  expect(releases).not.toEqual([]);
  expect(releases.every((subject) => !uses.includes(subject))).toBe(expected);
});

test.each([
  ["app/order/7", "app/order/", "app/order0", false],
  ["app/order/7", "app/", "app0", false],
  ["app/order/7", "app/ord", "app/ore", false],
  ["app/order/7", "app/a/", "app/z/", false],
  ["app/order/7", "a/b/", "b", false],
  ["app/order/7", "a/b/", "\0", false],
  [`${DEEP}7`, DEEP, `${DEEP}z`, false],
  ["app/order/7", "app/order-2/", "app/order-20", true],
  ["app/order/7", "app/order/7/", "app/order/70", true],
  ["app/order/7", "jobs/a", "jobs/z", true],
])("the deletion of %j may overtake a write on [%j, %j): %s", (key, from, to, expected) => {
  const comparing = TxnRequest.encode({ compare: [deletion(from, to)], success: [write] });
  for (const [path, message] of [deleting(key), txn({ requestDeleteRange: deletion(key) })]) {
    const { releases } = scopeOf(path, message, keys);
    expect(releases).not.toEqual([]);
    for (const earlier of [deleting(from, to), [KV.Txn.path, comparing] as const]) {
      const { uses } = scopeOf(earlier[0], earlier[1], keys);
      expect(releases.every((subject) => !uses.includes(subject))).toBe(expected);
    }
  }
});
