// @module-tag storage
// @module-tag kv
// @module-tag needs/node

import { describe, expect, test } from "vitest";
import { TABLE } from "../store/records.ts";
import { bytes, Member } from "../testing/member.ts";
import { CATCH_UP_BYTES_MAX } from "../watch/catch-up.ts";
import { KeyValueHash } from "./compaction.ts";

/** Deletes from a key on and puts it again, in one transaction. */
function deleteAndPut(member: Member, key: string, value: string): void {
  const [from, rangeEnd] = [bytes(key), bytes("\0")];
  const success = [
    { requestDeleteRange: { key: from, rangeEnd } },
    { requestPut: { key: from, value: bytes(value) } },
  ];
  member.txn({ success });
}

const refused = (refusal: string) => ({ kind: "refused", refusal });

describe("compact", () => {
  test("is refused at or below the last compaction and in the future, but allowed at the current revision", () => {
    const member = new Member();
    member.put("a");
    member.put("a");
    expect(member.compact(4)).toMatchObject(refused("futureRevision"));
    expect(member.compact(3)).toMatchObject({ kind: "compact", revision: 3 });
    expect(member.compact(3)).toMatchObject(refused("compacted"));
    expect(member.compact(2)).toMatchObject(refused("compacted"));
  });

  test("at 0 it is accepted once, on a fresh store", () => {
    const member = new Member();
    expect(member.compact(-1)).toMatchObject(refused("compacted"));
    expect(member.compact(0)).toMatchObject({ kind: "compact" });
    expect(member.compact(0)).toMatchObject(refused("compacted"));
  });

  test("keeps each key's newest revision at or before it, and all later ones", () => {
    const member = new Member();
    for (const value of ["1", "2", "3", "4"]) member.put("a", value);
    member.put("b", "5");
    member.compact(3);
    member.sweep();
    expect(member.machine.revisionCount).toBe(4);
    expect(member.pairs("a", "", { revision: 3 })).toEqual(["a=2"]);
    expect(member.pairs("a", "", { revision: 4 })).toEqual(["a=3"]);
    expect(member.kv("a")).toMatchObject({ createRevision: 2, version: 4 });
    expect(member.store.size).toBe(4 + 3);
  });

  // etcd #18089, #19179: a watch opened at the compact revision missed the delete made there.
  test("keeps a tombstone at the compact revision itself, and drops it with the next one", () => {
    const member = new Member();
    member.put("a", "1");
    member.delete("a");
    member.put("b", "2");
    member.compact(3);
    member.sweep();
    const stream = member.openStream();
    stream.create("a", "", { startRevision: 3 });
    stream.create("a", "z", { startRevision: 3 });
    expect(stream.story()).toEqual([
      "#0 @4 created",
      "#1 @4 created",
      "#0 @4 [3 -a]",
      "#1 @4 [3 -a] [4 b=2]",
    ]);
    member.compact(4);
    member.sweep();
    expect(member.machine.revisionCount).toBe(1);
    expect(member.pairs("a", "z", { revision: 4 })).toEqual(["b=2"]);
  });

  test("keeps all that a transaction wrote of a key at the compact revision, and drops it with the next one", () => {
    const member = new Member();
    member.put("a", "1");
    member.put("b", "x".repeat(CATCH_UP_BYTES_MAX));
    deleteAndPut(member, "a", "2");
    member.put("c", "3");
    member.restart();
    const hash = () => member.machine.stateHash();
    const slow = member.openStream(2);
    slow.create("a", "d", { startRevision: 3 });
    expect(slow.take().map(({ events }) => events.length)).toEqual([0, 1]);
    member.compact(4);
    const before = hash();
    member.sweep();
    expect(hash()).toBe(before);
    slow.drain();
    const events = "[4 -a] [4 -b] [4 a=2] [5 c=3]";
    expect(slow.story()).toEqual([`#0 @5 ${events}`]);
    const late = member.openStream();
    late.create("a", "d", { startRevision: 4 });
    late.create("a", "", { startRevision: 4 });
    expect(late.story()).toEqual([
      "#0 @5 created",
      "#1 @5 created",
      `#0 @5 ${events}`,
      "#1 @5 [4 -a] [4 a=2]",
    ]);
    member.compact(5);
    member.sweep();
    expect(member.machine.revisionCount).toBe(2);
  });

  test("is swept in steps of the requested size, even for one long history", () => {
    const member = new Member();
    for (let i = 0; i < 100; i += 1) member.put("hot", `${i}`);
    for (let i = 0; i < 50; i += 1) member.put(`k${i}`);
    member.compact(member.machine.revision);
    const stored = () => [...member.store.entries(TABLE.revision)].length;
    let steps = 0;
    while (member.machine.needsCompaction) {
      const before = stored();
      member.machine.compactStep(10);
      expect(before - stored()).toBeLessThanOrEqual(10);
      steps += 1;
    }
    expect(steps).toBeGreaterThan(10);
    expect(stored()).toBe(51);
    expect(member.machine.compactStep(10)).toBe(false);
  });

  test("removes as many bytes as the history had, also after a restart", () => {
    const member = new Member();
    for (const value of ["1", "22", "333"]) member.put("a", value);
    expect(member.machine.historyBytes).toBeGreaterThan(0);
    for (const change of ["put", "delete", "put", "delete"]) {
      if (change === "put") member.put("b", "4444");
      else member.delete("b");
    }
    member.put("c", "55555");
    const { historyBytes, sizeBytes } = member.machine;
    member.restart();
    expect(member.machine.historyBytes).toBe(historyBytes);
    member.compact(member.machine.revision);
    member.sweep();
    expect(member.machine.historyBytes).toBe(0);
    expect(member.machine.sizeBytes).toBe(sizeBytes - historyBytes);
  });

  test("resumes after a crash, without resurrecting a deleted key", () => {
    const member = new Member();
    for (let i = 0; i < 20; i += 1) member.put("gone", `${i}`);
    member.delete("gone");
    member.put("stays", "1");
    member.compact(member.machine.revision);
    const hash = member.machine.stateHash();
    // A restart starts the sweep over, so the steps must be large enough to get past the remaining keys.
    for (let piece = 3; member.machine.needsCompaction; piece += 1) {
      expect(piece).toBeLessThan(40);
      member.machine.compactStep(piece);
      member.store.seal();
      member.restart();
      expect(member.pairs("gone")).toEqual([]);
      expect(member.machine.compactRevision).toBe(23);
      expect(member.machine.stateHash()).toBe(hash);
    }
    expect([...member.store.entries(TABLE.revision)].length).toBe(1);
  });
});

describe("hash", () => {
  const hashOf = (member: Member, revision = 0) => {
    const hash = member.machine.hashKv(revision);
    if (!(hash instanceof KeyValueHash)) return hash;
    for (const [key, value] of member.store.entries(TABLE.revision))
      if (!hash.add(key, value)) break;
    return hash.digest();
  };

  test("is the same before and after the sweep, and differs by content", () => {
    const [swept, lazy, other] = [new Member(), new Member(), new Member()];
    for (const member of [swept, lazy, other]) {
      member.put("a", "1");
      member.put("a", member === other ? "x" : "2");
      member.put("b", "1");
      member.delete("b");
      member.put("c", "1");
      member.compact(5);
    }
    swept.sweep();
    expect(hashOf(swept)).toBe(hashOf(lazy));
    expect(hashOf(other)).not.toBe(hashOf(lazy));
  });

  test("at a revision is not affected by later writes", () => {
    const member = new Member();
    member.put("a", "1");
    const before = hashOf(member);
    member.put("a", "2");
    expect(hashOf(member, 2)).toBe(before);
    expect(hashOf(member)).not.toBe(before);
    member.compact(3);
    expect(hashOf(member, 2)).toMatchObject(refused("compacted"));
    expect(hashOf(member, 4)).toMatchObject(refused("futureRevision"));
  });
});
