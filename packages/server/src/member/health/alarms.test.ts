// @module-tag storage
// @module-tag monitoring
// @module-tag needs/node

import { CommandBatch, CommandKind, MemoryStateStore, StateMachine } from "@conclave/state-machine";
import {
  AlarmAction,
  AlarmRequest,
  AlarmType,
  CompareResult,
  OUTCOME_VERSION,
  PutRequest,
  TxnRequest,
} from "@conclave/wire";
import { expect, test } from "vitest";
import type { DiskSpace } from "../resources/disk-space.ts";
import { IndexSpace } from "../resources/index-space.ts";
import { OUTCOME_RESERVE_BYTES, Quota } from "./alarms.ts";

function quotaOf(bytesMax: number, hasReserve = true, space: DiskSpace | null = null) {
  const machine = new StateMachine({ store: new MemoryStateStore() });
  machine.finishLoad();
  let alarms = 0;
  const quota = new Quota({
    machine,
    bytesMax,
    index: new IndexSpace(machine, { bytesMax: Number.POSITIVE_INFINITY }),
    raiseAlarm: () => (alarms += 1),
    hasReserve: () => hasReserve,
    diskSpace: () => space,
  });
  let index = 0;
  const apply = (kind: CommandKind, body: Uint8Array): void => {
    const batch = new CommandBatch(10_000);
    batch.append(kind, 1, 1, body);
    index += 1;
    machine.apply({ index, term: 1, data: batch.take() }, { onResult() {} });
  };
  return { quota, apply, alarms: () => alarms };
}

const NO_SPACE = { message: "etcdserver: mvcc: database space exceeded" };
const put = { requestPut: { key: Buffer.from("k"), value: Buffer.alloc(100) } };
const get = { requestRange: { key: Buffer.from("k") } };
const txnOf = (init: Parameters<typeof TxnRequest.create>[0]) => TxnRequest.create(init);

test("a request within the quota passes, and a larger one is refused and raises the alarm", () => {
  const { quota, alarms } = quotaOf(1_000);
  expect(quota.check(700)).toBeNull();
  expect(alarms()).toBe(0);
  expect(quota.check(800)).toMatchObject(NO_SPACE);
  expect(alarms()).toBe(1);
});

test("stored data counts toward the quota", () => {
  const { quota, apply } = quotaOf(1_000);
  apply(CommandKind.PUT, PutRequest.encode({ key: Buffer.from("k"), value: Buffer.alloc(500) }));
  expect(quota.check(700)).toMatchObject(NO_SPACE);
});

test("a transaction is charged for the branch with more puts, and always passes without puts", () => {
  const { quota } = quotaOf(1_000);
  expect(quota.checkTxn(txnOf({ success: [get], failure: [get] }), 5_000)).toBeNull();
  expect(quota.checkTxn(txnOf({ success: [put] }), 100)).toBeNull();
  expect(quota.checkTxn(txnOf({ failure: [put, put, put, put] }), 100)).toMatchObject(NO_SPACE);
  const nested = { requestTxn: { success: [put, put, put, put] } };
  expect(quota.checkTxn(txnOf({ success: [nested] }), 100)).toMatchObject(NO_SPACE);
});

test("an alarm for any member refuses all growth until it is cleared", () => {
  const { quota, apply } = quotaOf(Number.POSITIVE_INFINITY);
  const alarm = { memberID: 9n, alarm: AlarmType.NOSPACE };
  apply(CommandKind.ALARM, AlarmRequest.encode({ action: AlarmAction.ACTIVATE, ...alarm }));
  expect(quota.check(1)).toMatchObject(NO_SPACE);
  expect(quota.checkLeaseGrant()).toMatchObject(NO_SPACE);
  expect(quota.checkTxn(txnOf({ success: [put] }), 1)).toMatchObject(NO_SPACE);
  apply(CommandKind.ALARM, AlarmRequest.encode({ action: AlarmAction.DEACTIVATE, ...alarm }));
  expect(quota.check(1)).toBeNull();
});

const MARK = { key: Buffer.from("k"), result: CompareResult.NOT_EQUAL, version: OUTCOME_VERSION };
const OUTCOME = txnOf({ compare: [MARK], success: [put] });

test("an outcome uses the reserve only if it does not fit, and raises the alarm", () => {
  const { quota, alarms } = quotaOf(1_000);
  expect([quota.usesReserve(OUTCOME, 100), quota.checkTxn(OUTCOME, 100)]).toEqual([false, null]);
  expect([quota.usesReserve(OUTCOME, 900), quota.checkTxn(OUTCOME, 900)]).toEqual([true, null]);
  expect(alarms()).toBe(1);
});

test("an outcome is refused while a member does not support the reserve", () => {
  const { quota } = quotaOf(1_000, false);
  expect(quota.usesReserve(OUTCOME, 900)).toBe(false);
  expect(quota.checkTxn(OUTCOME, 900)).toMatchObject(NO_SPACE);
});

test("the reserve is bounded during the alarm of a full disk, and is renewed after it", () => {
  const { quota, apply } = quotaOf(Number.POSITIVE_INFINITY);
  const alarm = { memberID: 9n, alarm: AlarmType.NOSPACE };
  const check = () => quota.checkTxn(OUTCOME, 0.4 * OUTCOME_RESERVE_BYTES);
  for (let round = 0; round < 2; round += 1) {
    apply(CommandKind.ALARM, AlarmRequest.encode({ action: AlarmAction.ACTIVATE, ...alarm }));
    expect([check(), check(), check()]).toMatchObject([null, null, NO_SPACE]);
    apply(CommandKind.ALARM, AlarmRequest.encode({ action: AlarmAction.DEACTIVATE, ...alarm }));
    expect(quota.check(1)).toBeNull();
  }
});

test.each([
  { cause: "the quota, on a small disk", quotaMiB: 0, disk: [200, 256], reserveMiB: 16 },
  { cause: "a large disk", quotaMiB: 2_048, disk: [127, 20_000], reserveMiB: 16 },
  { cause: "a small disk", quotaMiB: 2_048, disk: [25, 256], reserveMiB: 3.2 },
  { cause: "another member's small disk", quotaMiB: 2_048, disk: [200, 256], reserveMiB: 3.2 },
  { cause: "a disk that is almost used up", quotaMiB: 2_048, disk: [4, 20_000], reserveMiB: 1 },
])(
  "the reserve is $reserveMiB MiB if the alarm is for $cause",
  ({ quotaMiB, disk, reserveMiB }) => {
    const MIB = 1024 ** 2;
    const space = { availableBytes: disk[0]! * MIB, totalBytes: disk[1]! * MIB };
    const { quota, apply } = quotaOf(quotaMiB * MIB, true, space);
    const alarm = { action: AlarmAction.ACTIVATE, memberID: 9n, alarm: AlarmType.NOSPACE };
    apply(CommandKind.ALARM, AlarmRequest.encode(alarm));
    const fits = (extraBytes: number) => quota.usesReserve(OUTCOME, reserveMiB * MIB + extraBytes);
    expect([fits(-1_000), fits(0)]).toEqual([true, false]);
  },
);

test("what other members admitted beyond the quota counts against the reserve", () => {
  const { quota, apply } = quotaOf(1_000);
  const value = Buffer.alloc(OUTCOME_RESERVE_BYTES);
  apply(CommandKind.PUT, PutRequest.encode({ key: Buffer.from("k"), value }));
  expect(quota.checkTxn(OUTCOME, 1_000)).toMatchObject(NO_SPACE);
});

test("small outcomes that copy a large value use up the reserve of a full disk", () => {
  const { quota, apply } = quotaOf(Number.POSITIVE_INFINITY);
  const key = Buffer.from("k");
  const value = Buffer.alloc(0.4 * OUTCOME_RESERVE_BYTES);
  apply(CommandKind.PUT, PutRequest.encode({ key, value }));
  const alarm = { action: AlarmAction.ACTIVATE, memberID: 9n, alarm: AlarmType.NOSPACE };
  apply(CommandKind.ALARM, AlarmRequest.encode(alarm));
  const copy = txnOf({ compare: [MARK], success: [{ requestPut: { key, ignoreValue: true } }] });
  for (let count = 0; count < 3; count += 1) {
    expect(quota.checkTxn(copy, 30)).toBeNull();
    apply(CommandKind.RESERVE_TXN, TxnRequest.encode(copy));
  }
  expect(quota.checkTxn(copy, 30)).toMatchObject(NO_SPACE);
});
