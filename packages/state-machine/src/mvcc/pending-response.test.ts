// @module-tag kv
// @module-tag needs/node
// @module-tag slow

import { deepStrictEqual, equal } from "node:assert";
import { seededPrng } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import {
  DeleteRangeResponse,
  PutResponse,
  SortOrder,
  SortTarget,
  TxnRequest,
  TxnRequestView,
  TxnResponse,
} from "@conclave/wire";
import { expect, test, vi } from "vitest";
import { CommandBatch, CommandKind } from "../command.ts";
import type { CommandResult } from "../result.ts";
import { bytes, Member } from "../testing/member.ts";
import { LEASES, Script } from "../testing/request-script.ts";
import { TurnBudget } from "../turn-budget.ts";
import { KeyIndex } from "./key-index.ts";
import type { PendingResponse } from "./pending-response.ts";
import { ResponseReader } from "./response-reader.ts";
import { checkTxnRequest } from "./txn-check.ts";

const budgeted = (): Member =>
  new Member({ readBudget: new TurnBudget(10_000, (refill) => refill()) });

function encoded(result: CommandResult): Uint8Array {
  if (result.kind === "txn") return TxnResponse.encode(result);
  if (result.kind === "put") return PutResponse.encode(result);
  if (result.kind === "delete-range") return DeleteRangeResponse.encode(result);
  throw new Error(`unexpected ${result.kind}`);
}

test("a response that is built after later writes and compactions equals the one that is built at once", () => {
  const prng = seededPrng(testSeed());
  const [eager, lazy] = [new Member(), new Member()];
  const script = new Script(prng, eager.machine);
  for (const member of [eager, lazy]) for (const id of LEASES) member.grant(id);
  const { begin } = ResponseReader.prototype;
  let work: number | undefined;
  using _ = vi.spyOn(ResponseReader.prototype, "begin").mockImplementation(function (
    this: ResponseReader,
  ) {
    return begin.call(this, work);
  });
  const waiting: { pending: PendingResponse; expected: Uint8Array }[] = [];
  let checked = 0;
  for (let round = 0; round < 1_000; round += 1) {
    const [txn, put, deletion] = [script.txn(), script.put(), script.delete()];
    if (checkTxnRequest(TxnRequestView.decode(TxnRequest.encode(txn)), 128) !== null) continue;
    const run = script.one<(member: Member) => CommandResult>([
      (member) => member.txn(txn),
      (member) => member.txn(txn),
      (member) => member.put("", "", put),
      (member) => member.put("", "", put),
      (member) => member.delete("", "", deletion),
    ]);
    work = undefined;
    const expected = run(eager);
    work = script.one([0, 1, 3, 10, 20]);
    const result = run(lazy);
    // There is no digest during a sweep.
    if (!lazy.machine.needsCompaction) equal(lazy.machine.digest, eager.machine.digest);
    if ("pending" in result && result.pending !== null) {
      waiting.push({ pending: result.pending, expected: encoded(expected) });
    } else deepStrictEqual(result, expected);
    if (script.chance(0.1)) {
      const revision = eager.machine.revision - script.one([0, 0, 1, 5]);
      for (const member of [eager, lazy]) member.compact(revision);
      while (eager.machine.compactStep(1_000));
    }
    // As the server does, sweep unless a waiting response needs what was compacted.
    const { compactRevision } = lazy.machine;
    if (waiting.every(({ pending }) => pending.oldestRevision >= compactRevision))
      lazy.machine.compactStep(script.one([1, 1_000]));
    while (waiting.length > 0 && script.chance(0.3)) {
      const { pending, expected: want } = waiting.shift()!;
      pending.measure(2);
      if (script.chance(0.5)) pending.rewind();
      while (!pending.measure(3));
      if (script.chance(0.5)) pending.rewind();
      const pieces: Uint8Array[] = [];
      do pieces.push(pending.encodeNext(20, 3));
      while (!pending.isEncoded);
      deepStrictEqual(Buffer.concat(pieces), Buffer.from(want));
      checked += 1;
    }
  }
  expect(checked).toBeGreaterThan(50);
});

const ALL = { key: bytes("k"), rangeEnd: bytes("l") };

function fill(member: Member, keys: number, valueBytes: number): void {
  const value = "v".repeat(valueBytes);
  member.putTogether(Array.from({ length: keys }, (_, at) => [`k${at}`, value] as const));
}

test("a transaction of many large ranges reads no value until it is sent", () => {
  const member = new Member({
    valueCacheBytesMax: 1_024,
    readBudget: new TurnBudget(10_000, () => {}),
  });
  for (let at = 0; at < 4; at += 1) member.put(`k${at}`, "v".repeat(1_000_000));
  using get = vi.spyOn(member.store, "get");
  const ranges = Array.from({ length: 127 }, () => ({ requestRange: ALL }));
  const result = member.txn({
    success: [...ranges, { requestDeleteRange: { ...ALL, prevKv: true } }],
  });
  if (result.kind !== "txn" || result.pending === null) throw new Error("not deferred");
  while (!result.pending.measure(1_000));
  expect(result.pending.sizeBytes).toBeGreaterThan(128 * 4_000_000);
  expect(get).not.toHaveBeenCalled();
  expect(member.machine.keyCount).toBe(0);
});

test("the selections of many ranges are not all kept at once", () => {
  const member = budgeted();
  const prefix = "k".repeat(10_000);
  for (let at = 0; at < 100; at += 1) member.put(`${prefix}${at}`);
  const result = member.txn({
    success: Array.from({ length: 20 }, () => ({ requestRange: { ...ALL, keysOnly: true } })),
  });
  if (result.kind !== "txn" || result.pending === null) throw new Error("not deferred");
  // Each selection takes 1 MB, and 8 MiB of them are kept.
  const bytesMax = result.pending.gatheredBytes + 10_000_000;
  while (!result.pending.measure(1_000))
    expect(result.pending.gatheredBytes).toBeLessThan(bytesMax);
  const { responses } = TxnResponse.decode(result.pending.encodeAll());
  expect(responses.map((each) => each.responseRange?.kvs.length)).toEqual(Array(20).fill(100));
});

test("a member on which no client waits reads no previous pairs", () => {
  const member = new Member({ valueCacheBytesMax: 1_024 });
  fill(member, 10, 1_000);
  using get = vi.spyOn(member.store, "get");
  const batch = new CommandBatch(1 << 20);
  const success = [
    { requestPut: { key: bytes("k1"), prevKv: true, ignoreLease: true } },
    { requestDeleteRange: { key: bytes("k2"), rangeEnd: bytes("l"), prevKv: true } },
  ];
  batch.append(CommandKind.TXN, 1, 1, TxnRequest.encode({ success }));
  const entry = { index: member.machine.appliedIndex + 1, term: 1, data: batch.take() };
  member.machine.apply(entry, { onResult: () => {}, wantsResults: () => false });
  expect(member.machine.keyCount).toBe(2);
  expect(get).not.toHaveBeenCalled();
});

test("a transaction cannot make the member order many long queues at once", () => {
  const member = budgeted();
  fill(member, 5_000, 0);
  using visit = vi.spyOn(KeyIndex.prototype, "visitLive");
  const newest = { limit: 1, sortTarget: SortTarget.CREATE, sortOrder: SortOrder.DESCEND };
  const success = Array.from({ length: 100 }, (_, at) => ({
    requestRange: { ...ALL, ...newest, rangeEnd: bytes(`l${at}`) },
  }));
  expect(member.txn({ success })).toMatchObject({ pending: expect.anything() });
  expect(visit.mock.calls.length).toBeLessThan(10);
});

test("when the budget of a turn is used up, large reads are deferred and small ones are not", () => {
  const refills: (() => void)[] = [];
  const member = new Member({
    readBudget: new TurnBudget(10_000, (refill) => refills.push(refill)),
  });
  fill(member, 500, 10);
  const isDeferred = (requestRange: { key: Uint8Array }): boolean => {
    const result = member.txn({ success: [{ requestRange }] });
    return result.kind === "txn" && result.pending !== null;
  };
  expect(Array.from({ length: 8 }, () => isDeferred(ALL)).at(-1)).toBe(true);
  expect(isDeferred({ key: bytes("k1") })).toBe(false);
  expect(refills).toHaveLength(1);
  refills[0]!();
  expect(isDeferred(ALL)).toBe(false);
});
