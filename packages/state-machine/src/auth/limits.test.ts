// @module-tag auth
// @module-tag limits
// @module-tag needs/node

import { type ByteString, utf8ByteString } from "@conclave/base";
import {
  Auth,
  PermissionType,
  type RequestOpInit,
  SetLimitsRequest,
  TxnRequest,
  type TxnRequestInit,
  type UserResourcesInit,
} from "@conclave/wire";
import { beforeEach, expect, test } from "vitest";
import { CommandKind } from "../command.ts";
import { leaseKey } from "../store/records.ts";
import { bytes, Member } from "../testing/member.ts";
import { AuthChange, encodeAuthChange } from "./auth-change.ts";
import { Rights } from "./rights.ts";
import { RolePermissions } from "./role-permissions.ts";

const SHOP = utf8ByteString("shop");
let member: Member;

const change = (kind: AuthChange, request: Uint8Array) =>
  member.execute(CommandKind.AUTH, encodeAuthChange(kind, request));
const setLimits = (limits: UserResourcesInit, user = "shop") =>
  member.execute(CommandKind.USER_LIMITS, SetLimitsRequest.encode({ user, limits }));
const recordOf = (key: string) =>
  Buffer.from(member.store.get(key as ByteString) ?? []).toString("hex");

beforeEach(() => {
  member = new Member();
  change(AuthChange.USER_ADD, Auth.UserAdd.request.encode({ name: "shop" }));
});

test("a command changes the limits that it names, and they end with their user", () => {
  const { limits } = member.machine.users;
  setLimits({ storedBytes: 5, leases: 2 });
  setLimits({ leases: -1, watches: 3 });
  expect(limits.get(SHOP)).toEqual({ storedBytes: 5, leases: 0, watches: 3, requestsPerSecond: 0 });
  expect(setLimits({ leases: 1 }, "other")).toMatchObject({ refusal: "userNotFound" });
  change(AuthChange.USER_DELETE, Auth.UserDelete.request.encode({ name: "shop" }));
  expect([limits.size, recordOf("jshop")]).toEqual([0, ""]);
});

test("limits and the owners of leases have a fixed stored format, and survive a restart", () => {
  member.user = "shop";
  member.grant(1n);
  expect(member.machine.batchVersion).toBe(2);
  setLimits({ storedBytes: 300, leases: 2, watches: 3, requestsPerSecond: 4 });
  member.grant(2n);
  expect(recordOf("jshop")).toBe("08ac02100218032004");
  // Without limits, the record is the one that earlier releases write.
  expect(recordOf(leaseKey(1n))).toBe("000000000000000a");
  expect(recordOf(leaseKey(2n))).toBe("000000000000000a73686f70");
  const { digest } = member.machine;
  member.restart();
  const { machine } = member;
  expect([machine.digest, machine.batchVersion, machine.leaseCountOf(SHOP)]).toEqual([
    digest,
    3,
    1,
  ]);
  expect(machine.users.limits.get(SHOP)?.storedBytes).toBe(300);
  member.expire(member.term, 2n);
  expect(machine.leaseCountOf(SHOP)).toBe(0);
});

test("a transaction is credited with the values that it removes, within its user's keys only", () => {
  const perm = { permType: PermissionType.WRITE, key: bytes("a"), rangeEnd: bytes("b") };
  const footprintOf = (txn: TxnRequestInit) =>
    member.machine.footprintOf(
      new Rights(false, [new RolePermissions([perm])]),
      TxnRequest.decode(TxnRequest.encode(txn)),
    );
  member.grant(1n);
  for (const key of ["a1", "b1"]) member.put(key, "x".repeat(1_000), { lease: 1n });
  const put = { requestPut: { key: bytes("a2"), value: bytes("x".repeat(500)) } };
  const moving = (key: Uint8Array) =>
    footprintOf({ compare: [{ key }], success: [{ requestDeleteRange: { key } }, put] });
  expect(moving(bytes("a1"))).toMatchObject({ growthBytes: 0, hasDelete: true, usesLease: true });
  expect(moving(bytes("b1"))).toMatchObject({ growthBytes: 550, usesLease: false });
  expect(footprintOf({ failure: [{ requestTxn: { failure: [put] } }] }).putBytes).toBe(550);
  const overwrite = (length: number) => ({
    requestPut: { key: bytes("a1"), value: bytes("y".repeat(length)) },
  });
  expect(footprintOf({ success: [overwrite(1_000)] }).growthBytes).toBe(0);
  expect(footprintOf({ success: [overwrite(1_001)] }).growthBytes).toBe(1);

  const remove = { requestDeleteRange: { key: bytes("a1") } };
  const puts = [put, put, put, put];
  const growthOf = (...success: RequestOpInit[]) => footprintOf({ success }).growthBytes;
  const once = growthOf(remove, ...puts);
  expect(once).toBeGreaterThan(1_000);
  expect(growthOf(remove, remove, ...puts)).toBe(once);
  const either = { requestTxn: { success: [remove], failure: [remove] } };
  expect(growthOf(either, ...puts)).toBe(once);
  expect(growthOf(either, either, remove, ...puts)).toBe(once);
  const emptyRange = { requestDeleteRange: { key: bytes("a1"), rangeEnd: bytes("a0") } };
  expect(growthOf(emptyRange, put)).toBe(550);
});
