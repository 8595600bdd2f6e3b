// @module-tag auth
// @module-tag needs/node

import { type ByteString, byteStringOf } from "@conclave/base";
import {
  DeleteRangeRequest,
  type Permission,
  PermissionType,
  PutRequest,
  TxnRequest,
} from "@conclave/wire";
import { expect, test } from "vitest";
import { bytes, Member } from "../testing/member.ts";
import { Rights } from "./rights.ts";
import { RolePermissions } from "./role-permissions.ts";

const { READ, WRITE, READWRITE } = PermissionType;

const range = (key: string, end = "") => ({ key: bytes(key), rangeEnd: bytes(end) });
const grant = (permType: PermissionType, key: string, end = "") => ({
  permType,
  ...range(key, end),
});
const rightsOf = (permissions: readonly Permission[]): Rights =>
  new Rights(false, [new RolePermissions(permissions)]);

test.each([
  { granted: [["a", ""]], asked: ["a", ""], may: true, why: "the key itself" },
  { granted: [["a", ""]], asked: ["a\0", ""], may: false, why: "the key after it" },
  {
    granted: [["a", ""]],
    asked: ["a", "\0"],
    may: false,
    why: "every key from a permitted one on",
  },
  { granted: [["a", "c"]], asked: ["b", "c"], may: true, why: "a part of a range" },
  { granted: [["a", "c"]], asked: ["b", "d"], may: false, why: "more than a range" },
  { granted: [["a", "c"]], asked: ["c", ""], may: false, why: "the end of a range" },
  {
    granted: [
      ["a", "b"],
      ["b", "c"],
    ],
    asked: ["a", "c"],
    may: true,
    why: "ranges that touch",
  },
  {
    granted: [
      ["a", "b"],
      ["b\0", "c"],
    ],
    asked: ["a", "c"],
    may: false,
    why: "ranges with a gap",
  },
  {
    granted: [
      ["a", "b"],
      ["b", ""],
      ["b\0", "c"],
    ],
    asked: ["a", "c"],
    may: true,
    why: "a key in a gap",
  },
  {
    granted: [
      ["a", "e"],
      ["b", "c"],
    ],
    asked: ["a", "d"],
    may: true,
    why: "a range within another",
  },
  { granted: [["b", "\0"]], asked: ["c", "\0"], may: true, why: "open ends" },
  { granted: [["b", "\0"]], asked: ["\xff\xff", ""], may: true, why: "the last keys" },
  {
    granted: [["b", "\xff"]],
    asked: ["c", "\0"],
    may: false,
    why: "an open end beyond a closed one",
  },
  {
    granted: [["b", "a"]],
    asked: ["b", ""],
    may: false,
    why: "a range that ends before it begins",
  },
  {
    granted: [["b", "d"]],
    asked: ["c", "a"],
    may: false,
    why: "asking backwards, beyond the range",
  },
])("a user may read $why: $may", ({ granted, asked, may }) => {
  const rights = rightsOf(granted.map(([key, end]) => grant(READ, key!, end)));
  expect(rights.mayRead(range(asked[0]!, asked[1]))).toBe(may);
  expect(rights.mayDelete(DeleteRangeRequest.create(range(asked[0]!, asked[1])))).toBe(false);
});

/** May write w/, read r/, and both below b/. */
const rights = rightsOf([
  grant(READ, "r/", "r0"),
  grant(WRITE, "w/", "w0"),
  grant(READWRITE, "b/", "b0"),
]);
const leases = new Map<bigint, ByteString[]>([
  [1n, [byteStringOf(bytes("b/1")), byteStringOf(bytes("w/1"))]],
  [2n, [byteStringOf(bytes("b/1")), byteStringOf(bytes("x"))]],
]);
const keysOfLease = (id: bigint) => leases.get(id) ?? [];

test.each([
  { put: { key: bytes("w/") }, may: true, why: "" },
  { put: { key: bytes("r/") }, may: false, why: "that may only be read" },
  {
    put: { key: bytes("w/"), prevKv: true },
    may: false,
    why: "and see the pair before, unreadable",
  },
  { put: { key: bytes("b/"), prevKv: true }, may: true, why: "and see the pair before" },
  { put: { key: bytes("w/"), lease: 1n }, may: true, why: "on a lease with own keys" },
  { put: { key: bytes("w/"), lease: 2n }, may: false, why: "on a lease with another's key" },
])("a user may put a key $why: $may", ({ put, may }) => {
  const request = PutRequest.create(put);
  expect(rights.mayPut(request, keysOfLease)).toBe(may);
  // The same holds in both branches of a transaction, and in one within it.
  const operation = { requestPut: put };
  for (const txn of [
    { success: [operation] },
    { failure: [operation] },
    { success: [{ requestTxn: { failure: [operation] } }] },
  ]) {
    expect(rights.mayRunTxn(TxnRequest.create(txn), keysOfLease)).toBe(may);
  }
});

test.each([
  { txn: { compare: [{ key: bytes("w/") }] }, may: false, why: "compares what it may not read" },
  { txn: { compare: [{ key: bytes("r/") }] }, may: true, why: "compares what it may read" },
  {
    txn: { compare: [{ key: bytes("r/"), rangeEnd: bytes("s") }] },
    may: false,
    why: "compares too wide a range",
  },
  {
    txn: { failure: [{ requestRange: range("w/") }] },
    may: false,
    why: "reads in the branch that may not run",
  },
  {
    txn: { success: [{ requestDeleteRange: { ...range("w/"), prevKv: true } }] },
    may: false,
    why: "sees what it deletes",
  },
  {
    txn: { success: [{ requestTxn: { compare: [{ key: bytes("x") }] } }] },
    may: false,
    why: "compares within a nested one",
  },
])("a user may run a transaction that $why: $may", ({ txn, may }) => {
  expect(rights.mayRunTxn(TxnRequest.create(txn), keysOfLease)).toBe(may);
});

test("a lease's keys are not checked individually if they all lie in one permitted range", () => {
  const member = new Member();
  member.grant(1n);
  const keys = () => member.machine.keysOnLease(1n);
  for (const key of ["b/5", "b/1", "b/9"]) member.put(key, "", { lease: 1n });
  const unread = { first: keys().first, last: keys().last, [Symbol.iterator]: () => fail() };
  expect(rights.mayWriteAll(unread)).toBe(true);
  // The bounds span a forbidden range, so the result depends on whether a key lies in it.
  member.put("w/1", "", { lease: 1n });
  expect(rights.mayWriteAll(keys())).toBe(true);
  member.put("c", "", { lease: 1n });
  expect(rights.mayWriteAll(keys())).toBe(false);
  member.delete("c");
  expect(rights.mayWriteAll(keys())).toBe(true);
  member.put("a", "", { lease: 1n });
  expect(rights.mayWriteAll(keys())).toBe(false);
  member.restart();
  expect(rights.mayWriteAll(keys())).toBe(false);
});

function fail(): never {
  throw new Error("a key was looked at");
}
