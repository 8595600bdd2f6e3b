// @module-tag kv
// @module-tag needs/node
// @module-tag slow

import assert from "node:assert/strict";
import { nextBelow, nextChance, seededPrng } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { RangeRequest, SortOrder, SortTarget, TxnRequest } from "@conclave/wire";
import { expect, test } from "vitest";
import { CommandKind } from "../command.ts";
import { bytes, Member } from "../testing/member.ts";
import { RangeReading } from "./range-reading.ts";

type Fields = Parameters<typeof RangeRequest.encode>[0];

const requestOf = (fields: Fields) =>
  RangeRequest.decode(
    RangeRequest.encode({
      ...{ key: bytes("q/"), rangeEnd: bytes("q0"), serializable: true },
      ...{ sortTarget: SortTarget.CREATE, sortOrder: SortOrder.DESCEND, limit: 4, ...fields },
    }),
  );

function write(member: Member, keys: Iterable<string>, isPut: (key: string) => boolean): void {
  const success = [...keys].map((key) =>
    isPut(key) ? { requestPut: { key: bytes(key) } } : { requestDeleteRange: { key: bytes(key) } },
  );
  member.execute(CommandKind.TXN, TxnRequest.encode({ success }));
}

test("the ends of a queue are those that a scan finds, while it grows and shrinks", () => {
  const prng = seededPrng(testSeed());
  const member = new Member();
  for (let round = 0; round < 2_000; round++) {
    const isGrowing = round % 1_000 < 400;
    const keys = Array.from({ length: 1 + nextBelow(prng, 4) }, () => `q/${nextBelow(prng, 300)}`);
    write(member, new Set(keys), () => nextChance(prng, isGrowing ? 0.9 : 0.1));
    const bound = () => (nextChance(prng, 0.3) ? nextBelow(prng, member.machine.revision) : 0);
    const fields: Fields = {
      rangeEnd: bytes(nextChance(prng, 0.8) ? "q0" : "q/8"),
      limit: 1 + nextBelow(prng, 5),
      sortOrder: nextChance(prng, 0.5) ? SortOrder.ASCEND : SortOrder.DESCEND,
      keysOnly: nextChance(prng, 0.5),
      minCreateRevision: bound(),
      maxCreateRevision: bound(),
    };
    // A bound on the mod revision excludes nothing here, and forces a scan.
    const scanned = member.machine.range(requestOf({ ...fields, minModRevision: 1 }));
    assert.deepEqual(member.machine.range(requestOf(fields)), scanned);
  }
});

test("reading the end of a queue of 10,000 takes no more work than that of 10", () => {
  for (const length of [10, 10_000]) {
    const member = new Member();
    for (let at = 0; at < length; at++) write(member, [`q/${at}`], () => true);
    member.machine.range(requestOf({})); // The first read orders the queue.
    const reading = member.machine.readRange(requestOf({}), 200);
    expect(reading).not.toBeInstanceOf(RangeReading);
    expect(reading).toMatchObject({ count: length, more: true });
  }
});
