// @module-tag limits
// @module-tag needs/node

import {
  LeaseGrantRequest,
  OUTCOME_VERSION,
  PutRequest,
  TxnRequest,
  type TxnRequestInit,
  WRITE_PURPOSE_VERSIONS,
} from "@conclave/wire";
import { expect, test } from "vitest";
import { CommandBatch, CommandKind, MemoryStateStore, StateMachine } from "../index.ts";

const bytes = (text: string): Uint8Array => Buffer.from(text);
const put = (key: string, fields = {}) => ({ requestPut: { key: bytes(key), ...fields } });
const del = (key: string, end = "") => ({
  requestDeleteRange: { key: bytes(key), rangeEnd: bytes(end) },
});
const marked = (version: number) => [{ key: bytes("old"), version }];
const LEASED = { lease: 1n };

const machine = new StateMachine({ store: new MemoryStateStore() });
machine.finishLoad();
const batch = new CommandBatch(10_000);
batch.append(CommandKind.LEASE_GRANT, 1, 1, LeaseGrantRequest.encode({ ID: 1n, TTL: 60 }));
batch.append(CommandKind.PUT, 1, 2, PutRequest.encode({ key: bytes("old") }));
batch.append(CommandKind.PUT, 1, 3, PutRequest.encode({ key: bytes("lock"), ...LEASED }));
machine.apply({ index: 1, term: 1, data: batch.take() }, { onResult() {} });

const isCoordination = (init: TxnRequestInit): boolean =>
  machine.indexEffectOf(TxnRequest.create(init)).isCoordination;

test.each<[string, TxnRequestInit]>([
  ["a put on a lease", { success: [put("new", LEASED)] }],
  ["a put that keeps a lease", { success: [put("lock", { ignoreLease: true })] }],
  ["a put on a lease that also updates a key", { success: [put("new", LEASED), put("old")] }],
  [
    "a request of the lock service",
    { success: [put("new", LEASED)], failure: [put("new", { ignoreLease: true })] },
  ],
  ["a move", { success: [del("old"), put("new")] }],
  ["a move of a range", { success: [del("a", "z"), put("~1"), put("~2")] }],
  ["an outcome", { compare: marked(OUTCOME_VERSION), success: [put("new")] }],
  ["a claim", { compare: marked(WRITE_PURPOSE_VERSIONS.finishing), success: [put("new")] }],
])("%s may use the reserve of the index", (_, init) => {
  expect(isCoordination(init)).toBe(true);
});

test.each<[string, TxnRequestInit]>([
  ["a new key", { success: [put("new")] }],
  ["an update", { success: [put("old", { ignoreLease: true })] }],
  ["a move of a key onto a lease", { success: [del("lock"), put("old", LEASED)] }],
  ["a new key under a lock", { compare: [{ key: bytes("lock") }], success: [put("new")] }],
  ["a new key beside a put on a lease", { success: [put("marker", LEASED), put("new")] }],
  ["a new key beside a delete of nothing", { success: [del("absent"), put("new")] }],
  ["a new key in the other branch", { success: [put("a", LEASED)], failure: [put("new")] }],
  ["a nested new key", { success: [put("a", LEASED), { requestTxn: { success: [put("b")] } }] }],
])("%s is a plain write", (_, init) => {
  expect(isCoordination(init)).toBe(false);
});
