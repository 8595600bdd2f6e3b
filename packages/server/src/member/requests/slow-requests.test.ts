// @module-tag consensus
// @module-tag monitoring
// @module-tag needs/node

import { utf8ByteString } from "@conclave/base";
import { CommandBatch, CommandKind } from "@conclave/state-machine";
import { DeleteRangeRequest, PutRequest, TxnRequest } from "@conclave/wire";
import { expect, test } from "vitest";
import { createLogger } from "../../observe/logger.ts";
import { SlowRequests } from "./slow-requests.ts";

function logged() {
  const lines: Record<string, unknown>[] = [];
  const write = (line: string): void => {
    const { level: _, ts: __, ...fields } = JSON.parse(line);
    lines.push(fields);
  };
  const now = (): Date => new Date(0);
  const slow = new SlowRequests(createLogger({ level: "info", format: "json", write, now }), 100);
  return { slow, lines };
}

function batchOf(...commands: readonly (readonly [CommandKind, Uint8Array])[]) {
  const batch = new CommandBatch(1_000_000);
  for (const [at, [kind, body]] of commands.entries()) batch.append(kind, 1, at + 1, body);
  return { entryData: batch.take(), first: 1, last: commands.length, peers: [], sinceMs: 0 };
}

const key = (text: string): Uint8Array => Buffer.from(text);
const DISK = { part: "disk", ms: 90 } as const;
const msg = "apply request took too long";

test("a command that took more than 100 ms is logged with etcd's message, its keys and its size, but no values", () => {
  const { slow, lines } = logged();
  const put = PutRequest.encode({ key: key("a"), value: key("secret") });
  const batch = batchOf(
    [CommandKind.PUT, put],
    [CommandKind.DELETE_RANGE, DeleteRangeRequest.encode({ key: key("b"), rangeEnd: key("c") })],
    [CommandKind.TXN, TxnRequest.encode({ success: [{ requestPut: { key: key("d") } }] })],
  );
  slow.onAnswered(batch, 100, () => DISK);
  expect(lines).toEqual([]);
  const common = { msg, tookMs: 101, slowestPart: "disk", partMs: 90 };
  slow.onAnswered(batch, 101, () => DISK);
  expect(lines).toEqual([
    { ...common, method: "Put", key: "a", bytes: put.length },
    { ...common, method: "DeleteRange", key: "b", rangeEnd: "c", bytes: 6 },
    { ...common, method: "Txn", key: "d", operations: 1, bytes: expect.any(Number) },
  ]);
});

test("a slow request is logged with the address and the user of its client", () => {
  const { slow, lines } = logged();
  const user = utf8ByteString("zoë");
  const peer = { remoteAddress: "10.0.0.7", remotePort: 41_000, certificateName: null };
  const batch = new CommandBatch(1_000);
  batch.append(CommandKind.LEASE_EXPIRE, 1, 8, key(""));
  batch.append(CommandKind.PUT, 1, 9, PutRequest.encode({ key: key("a") }), user);
  const sent = { entryData: batch.take(), first: 8, last: 9, peers: [undefined, peer], sinceMs: 0 };
  slow.onAnswered(sent, 101, () => DISK);
  slow.onRead({ method: "Range", peer: { ...peer, remoteAddress: "::1" }, user }, 101, DISK, 101);
  expect(lines).toMatchObject([
    { method: "Put", client: "10.0.0.7:41000", user: "zoë" },
    { method: "Range", client: "[::1]:41000", user: "zoë" },
  ]);
});

test("internal requests are not logged as slow", () => {
  const { slow, lines } = logged();
  const batch = batchOf([CommandKind.ALARM, key("")], [CommandKind.LEASE_EXPIRE, key("")]);
  slow.onAnswered(batch, 999, () => DISK);
  slow.onRead(undefined, 999, DISK, 999);
  expect(lines).toEqual([]);
});

test("three lines are logged per second, followed by the number of suppressed ones", () => {
  const { slow, lines } = logged();
  for (let nth = 0; nth < 10; nth += 1) {
    slow.onRead({ method: "Range", key: key(`${nth}`) }, 150, DISK, 1_000);
  }
  expect(lines).toHaveLength(3);
  slow.onTick(1_900);
  expect(lines).toHaveLength(3);
  slow.onTick(2_000);
  slow.onTick(3_000);
  expect(lines.slice(3)).toEqual([{ msg: `${msg}: similar messages suppressed`, count: 7 }]);
});

test("a slow transaction that used the reserve of a full store is logged like any other", () => {
  const { slow, lines } = logged();
  const txn = TxnRequest.encode({ success: [{ requestPut: { key: key("d") } }] });
  slow.onAnswered(batchOf([CommandKind.RESERVE_TXN, txn]), 101, () => DISK);
  expect(lines).toMatchObject([{ msg, method: "Txn", key: "d" }]);
});
