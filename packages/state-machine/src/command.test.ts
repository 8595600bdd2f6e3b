// @module-tag consensus
// @module-tag needs/node

import { InvariantViolation, utf8ByteString } from "@conclave/base";
import { PutRequest } from "@conclave/wire";
import { expect, test } from "vitest";
import {
  COMMAND_BATCH_VERSION,
  CommandBatch,
  CommandKind,
  CommandReader,
  decodeLeaseExpire,
  encodeLeaseExpire,
} from "./command.ts";
import { bytes, Member, text } from "./testing/member.ts";

function read(data: Uint8Array) {
  const reader = new CommandReader();
  reader.reset(data);
  const commands = [];
  while (reader.next()) {
    const { kind, origin, sequence } = reader;
    commands.push({ kind, origin, sequence, body: text(reader.body()) });
  }
  return commands;
}

test("a batch returns its commands in order, including the largest ids", () => {
  const batch = new CommandBatch(1_000, 64);
  batch.append(CommandKind.PUT, 0xffffffff, Number.MAX_SAFE_INTEGER, bytes("one"));
  batch.append(CommandKind.TXN, 0, 0, bytes(""));
  expect(read(batch.take())).toEqual([
    { kind: 1, origin: 0xffffffff, sequence: Number.MAX_SAFE_INTEGER, body: "one" },
    { kind: 3, origin: 0, sequence: 0, body: "" },
  ]);
  expect(batch.count).toBe(0);
  expect(batch.take()).toHaveLength(0);
});

test("a batch records the user of each command", () => {
  const batch = new CommandBatch(1_000, 64);
  const names = ["", "shop", "\u00fc".repeat(40), ""].map(utf8ByteString);
  for (const name of names) batch.append(CommandKind.PUT, 1, 1, bytes("body"), name);
  const reader = new CommandReader();
  reader.reset(batch.take());
  for (const name of names) {
    expect(reader.next()).toBe(true);
    expect([reader.kind, reader.user]).toEqual([CommandKind.PUT, name]);
    expect(text(reader.body())).toBe("body");
  }
  expect(reader.next()).toBe(false);
});

test("a batch is never modified after it is taken, across slabs", () => {
  const batch = new CommandBatch(1_000, 100);
  const taken: Uint8Array[] = [];
  for (let i = 0; i < 50; i += 1) {
    batch.append(CommandKind.PUT, 1, i, bytes(`${i}`.repeat(1 + (i % 30))));
    if (i % 3 === 2) taken.push(batch.take());
  }
  taken.push(batch.take());
  const commands = taken.flatMap(read);
  expect(commands.map(({ sequence }) => sequence)).toEqual(Array.from({ length: 50 }, (_, i) => i));
  for (const { sequence, body } of commands) {
    expect(body).toBe(`${sequence}`.repeat(1 + (sequence % 30)));
  }
});

test("a full batch refuses a command, and an oversized command gets its own batch", () => {
  const batch = new CommandBatch(50, 64);
  expect(batch.append(CommandKind.PUT, 1, 1, bytes("x".repeat(20)))).toBe(true);
  expect(batch.append(CommandKind.PUT, 1, 2, bytes("y".repeat(20)))).toBe(false);
  expect(read(batch.take())).toHaveLength(1);
  expect(batch.append(CommandKind.PUT, 1, 2, bytes("y".repeat(500)))).toBe(true);
  expect(read(batch.take())[0]!.body).toHaveLength(500);
});

test("a lease expiry keeps its term and its leases, negative ones too", () => {
  const expire = { term: 2 ** 40, leases: [1n, -1n, 2n ** 63n - 1n, -(2n ** 63n)] };
  expect(decodeLeaseExpire(encodeLeaseExpire(expire))).toEqual(expire);
});

test("a batch has the lowest version that supports all its commands", () => {
  const batch = new CommandBatch(1_000);
  const versionOf = (...kinds: readonly CommandKind[]): number => {
    for (const kind of kinds) batch.append(kind, 1, 1, bytes(""));
    const data = batch.take();
    expect(read(data).map(({ kind }) => kind)).toEqual(kinds);
    return data[0]!;
  };
  expect(versionOf(CommandKind.PUT, CommandKind.MEMBER_ATTRIBUTES)).toBe(1);
  expect(versionOf(CommandKind.PUT, CommandKind.DOWNGRADE, CommandKind.PUT)).toBe(2);
  expect(versionOf(CommandKind.PUT)).toBe(1);
});

// Peers and stored logs hold these bytes.
test("each kind of command keeps the version of its batch, and none is above the version that this release reads", () => {
  const versions = Object.entries(CommandKind).map(([name, kind]) => {
    const versionFor = (user: string): number => {
      const batch = new CommandBatch(1_000);
      batch.append(kind, 1, 1, bytes(""), utf8ByteString(user));
      return batch.take()[0]!;
    };
    return [name, versionFor(""), versionFor("shop")];
  });
  expect(versions).toEqual([
    ["PUT", 1, 2],
    ["DELETE_RANGE", 1, 2],
    ["TXN", 1, 2],
    ["COMPACT", 1, 2],
    ["LEASE_GRANT", 1, 2],
    ["LEASE_REVOKE", 1, 2],
    ["LEASE_EXPIRE", 1, 2],
    ["ALARM", 1, 2],
    ["MEMBER_ATTRIBUTES", 1, 2],
    ["AUTH", 2, 2],
    ["DOWNGRADE", 2, 2],
    ["USER_LIMITS", 3, 3],
    ["RESERVE_TXN", 4, 4],
    ["IDENTIFY", 5, 5],
  ]);
  expect(COMMAND_BATCH_VERSION).toBe(6); // It added no kind.
});

test("an entry with an unknown version stops the member", () => {
  expect(() => read(Uint8Array.of(9, 0))).toThrow(InvariantViolation);
  expect(() => read(Uint8Array.of(1, 1, 0, 0))).toThrow("truncated command");
});

test("an empty entry only advances the applied index", () => {
  const member = new Member();
  member.applyData(new Uint8Array(0));
  expect(member.machine.appliedIndex).toBe(1);
  expect(member.machine.revision).toBe(1);
});

test("entries must be applied in order, exactly once", () => {
  const { machine } = new Member();
  const apply = (index: number) =>
    machine.apply({ index, term: 1, data: new Uint8Array(0) }, { onResult() {} });
  expect(() => apply(2)).toThrow(InvariantViolation);
  apply(1);
  expect(() => apply(1)).toThrow(InvariantViolation);
});

test("a malformed request is refused by every member, and does not stop it", () => {
  const member = new Member();
  const garbage = Uint8Array.of(0x0a, 0xff);
  for (const kind of [CommandKind.PUT, CommandKind.TXN, CommandKind.COMPACT, 200 as CommandKind]) {
    expect(member.execute(kind, garbage)).toMatchObject({ kind: "refused" });
  }
  expect(member.put("a", "1")).toMatchObject({ kind: "put", revision: 2 });
});

test("results are reported in order, and only for origins with a waiting client", () => {
  const member = new Member();
  const batch = new CommandBatch(1_000);
  for (const [origin, sequence] of [
    [7, 1],
    [8, 1],
    [7, 2],
  ] as const) {
    const body = PutRequest.encode({ key: bytes(`${origin}${sequence}`) });
    batch.append(CommandKind.PUT, origin, sequence, body);
  }
  const seen: string[] = [];
  member.machine.apply(
    { index: 1, term: 1, data: batch.take() },
    {
      wantsResults: (origin) => origin === 7,
      onResult: (origin, sequence, result) => seen.push(`${origin}.${sequence}@${result.revision}`),
    },
  );
  expect(seen).toEqual(["7.1@2", "7.2@4"]);
  expect(member.machine.revision).toBe(4);
});

// etcd #13766: the applied index and the entry's effects are one atomic unit.
test("a crash leaves the state at the end of an entry, with that entry's index", () => {
  const member = new Member();
  member.put("a", "1");
  member.machine.apply(
    {
      index: 2,
      term: 3,
      data: (() => {
        const batch = new CommandBatch(1_000);
        batch.append(CommandKind.PUT, 1, 1, PutRequest.encode({ key: bytes("a") }));
        return batch.take();
      })(),
    },
    { onResult() {} },
  );
  member.restart();
  expect(member.machine.appliedIndex).toBe(1);
  expect(member.machine.appliedTerm).toBe(1);
  expect(member.pairs("a")).toEqual(["a=1"]);
});
