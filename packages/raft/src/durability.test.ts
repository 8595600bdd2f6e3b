// @module-tag storage
// @module-tag consensus
// @module-tag needs/node

import { expect, test } from "vitest";
import type { Message } from "./message.ts";
import {
  acknowledge,
  append,
  drain,
  elect,
  only,
  solo,
  soloLeader,
  termsOf,
  voteRequest,
} from "./testing/solo.ts";

// The Ready contract with a slow disk: when messages may be sent, and entries counted or applied.

test("a vote is sent only when it is durable", () => {
  const raft = solo();
  raft.step(voteRequest(1));
  const ready = raft.takeReady()!;
  expect(ready.hardState).toMatchObject({ term: 1, vote: 2n });
  expect(ready.messages).toEqual([]);
  expect(ready.durableMessages).toMatchObject([{ type: "vote-response", granted: true }]);
});

test("a candidate requests votes only once its own is durable, so that it cannot win a term twice", () => {
  const raft = solo();
  raft.campaign();
  const ready = raft.takeReady()!;
  expect(only(ready.messages, "vote")).toEqual([]);
  expect(only(ready.durableMessages, "vote")).toHaveLength(2);
});

test("a candidate counts its own vote only when it is durable", () => {
  const alone = solo({ voters: [1n] });
  alone.tick();
  const ready = alone.takeReady()!;
  expect(alone.role).toBe("candidate");
  alone.onDurable(ready.sequence);
  expect(alone.role).toBe("leader");

  const raft = solo();
  const other = append(1, [0, 0], [1]);
  raft.step(other);
  const old = raft.takeReady()!;
  raft.campaign();
  raft.takeReady();
  // The report of an earlier write says nothing about the vote.
  raft.onDurable(old.sequence);
  raft.step({ type: "vote-response", from: 3n, to: 1n, term: 2, granted: true });
  expect(raft.role).toBe("candidate");
});

test("a candidate whose disk is slower than the election timeout waits instead of starting over", () => {
  for (const voters of [[1n], [1n, 2n, 3n]]) {
    const raft = solo({ voters });
    raft.campaign();
    const ready = raft.takeReady()!;
    for (let n = 0; n < 100; n += 1) raft.tick();
    expect(raft).toMatchObject({ role: "candidate", term: 1 });
    raft.onDurable(ready.sequence);
    // The voters' disks may be as slow.
    for (let n = 0; n < 70; n += 1) raft.tick();
    expect(raft).toMatchObject({ role: voters.length === 1 ? "leader" : "candidate", term: 1 });
    for (let n = 0; n < 70; n += 1) raft.tick();
    expect(raft.term).toBe(voters.length === 1 ? 1 : 2);
  }
});

test("a follower acknowledges an append only when it is durable", () => {
  const raft = solo({ term: 1 });
  raft.step(append(1, [0, 0], [1, 1]));
  const ready = raft.takeReady()!;
  expect(ready.messages).toEqual([]);
  expect(ready.durableMessages).toMatchObject([{ type: "append-response", index: 2 }]);
});

test("a message that depends only on durable state is sent immediately", () => {
  const raft = solo({ log: [1, 1], term: 1 });
  raft.step(append(1, [2, 1]));
  const ready = raft.takeReady()!;
  expect(ready.messages).toMatchObject([{ type: "append-response", index: 2 }]);
  expect(ready.durableMessages).toEqual([]);
});

test("an append that only announces a commit is not acknowledged, but its repetition is", () => {
  const raft = solo({ log: [1, 1], term: 1 });
  raft.step(append(1, [2, 1], [], 2));
  expect(raft.takeReady()).toMatchObject({ messages: [], durableMessages: [] });
  expect(raft.commitIndex).toBe(2);
  raft.step(append(1, [2, 1], [], 2));
  expect(raft.takeReady()?.messages).toMatchObject([{ type: "append-response", index: 2 }]);
});

test("a leader sends entries while writing them to its own disk (thesis 10.2.1)", () => {
  const raft = soloLeader();
  raft.propose(Uint8Array.of(1));
  const ready = raft.takeReady()!;
  expect(only(ready.messages, "append")).toHaveLength(2);
  expect(ready.durableMessages).toEqual([]);
});

test("a leader counts its own copy only once it is durable (etcd #14370)", () => {
  const raft = soloLeader({ voters: [1n, 2n] });
  raft.propose(Uint8Array.of(1));
  const ready = raft.takeReady()!;
  acknowledge(raft, 2n);
  expect(raft.commitIndex).toBe(1);
  raft.onDurable(ready.sequence);
  expect(raft.commitIndex).toBe(2);
});

test("an entry is applied only once it is locally durable, even if a quorum of others has it", () => {
  const raft = soloLeader();
  raft.propose(Uint8Array.of(1));
  const write = raft.takeReady()!;
  acknowledge(raft, 2n);
  acknowledge(raft, 3n);
  expect(raft.commitIndex).toBe(2);
  expect(raft.takeReady()?.committed).toEqual([]);
  raft.onDurable(write.sequence);
  expect(raft.takeReady()?.committed).toMatchObject([{ index: 2 }]);
});

test("a late report for an entry that was overwritten does not make the new one durable", () => {
  const raft = solo({ term: 1 });
  raft.step(append(1, [0, 0], [1, 1]));
  const first = raft.takeReady()!;
  raft.step(append(2, [0, 0], [2, 2], 2));
  const second = raft.takeReady()!;
  expect(second.entries.map(({ term }) => term)).toEqual([2, 2]);
  raft.onDurable(first.sequence);
  expect(raft.inner.unstable.durableIndex).toBe(0);
  expect(raft.takeReady()?.committed ?? []).toEqual([]);
  raft.onDurable(second.sequence);
  expect(raft.takeReady()?.committed.map(({ term }) => term)).toEqual([2, 2]);
});

test("a snapshot is not acknowledged before it is installed, even where the log was longer", () => {
  const raft = solo({ log: [1, 1, 1, 1, 1, 1], term: 2 });
  const snapshot = { index: 4, term: 2, membership: raft.membership };
  raft.step({ type: "install-snapshot", from: 2n, to: 1n, term: 2, snapshot });
  const install = raft.takeReady()!;
  expect(install.messages).toEqual([]);
  raft.step({ type: "heartbeat", from: 2n, to: 1n, term: 2, commit: 4, readSequence: 0 });
  raft.step(append(2, [4, 2], [2], 5));
  const behind = raft.takeReady()!;
  expect(behind).toMatchObject({ committed: [], entries: [{ index: 5 }] });
  expect(only(behind.messages, "append-response")).toEqual([]);
  raft.onDurable(install.sequence);
  expect(raft.takeReady()?.committed ?? []).toEqual([]);
  raft.onDurable(behind.sequence);
  expect(raft.takeReady()?.committed).toMatchObject([{ index: 5, term: 2 }]);
});

test("a repeated or out-of-order durability report changes nothing", () => {
  const raft = soloLeader({ voters: [1n] });
  raft.propose(Uint8Array.of(1));
  const first = raft.takeReady()!;
  raft.propose(Uint8Array.of(2));
  const second = raft.takeReady()!;
  raft.onDurable(second.sequence);
  const { commitIndex } = raft;
  raft.onDurable(first.sequence);
  raft.onDurable(second.sequence);
  expect(raft.commitIndex).toBe(commitIndex);
  expect(() => raft.onDurable(second.sequence + 9)).toThrow(/before it was taken/);
});

test("a new commit index alone causes no write", () => {
  const raft = solo({ log: [1, 1], term: 1 });
  raft.step({ type: "heartbeat", from: 2n, to: 1n, term: 1, commit: 2, readSequence: 0 });
  const first = raft.takeReady()!;
  expect(first).toMatchObject({ hardState: null, entries: [], committed: [{}, {}] });
  raft.step(append(1, [2, 1], [1], 2));
  expect(raft.takeReady()?.hardState).toEqual({ term: 1, vote: 0n, commit: 2 });
});

test("nothing is ready when nothing happened", () => {
  const raft = soloLeader();
  expect(raft.hasReady()).toBe(false);
  expect(raft.takeReady()).toBeNull();
});

test("committed entries are delivered in bounded batches, in order, exactly once", () => {
  const raft = soloLeader({ voters: [1n], config: { committedBytesMax: 100 } });
  for (let n = 0; n < 10; n += 1) raft.propose(new Uint8Array(20));
  const { readies } = drain(raft);
  const portions = readies.map((ready) => ready.committed).filter((one) => one.length > 0);
  expect(portions.length).toBeGreaterThan(4);
  expect(portions.flat().map(({ index }) => index)).toEqual([2, 3, 4, 5, 6, 7, 8, 9, 10, 11]);
});

test("a restart treats the stored commit index as a hint, because the tail may be torn", () => {
  const raft = solo({ log: [1, 1], commit: 9 });
  expect(raft.commitIndex).toBe(2);
});

test("a restarted member resumes from its durable state and keeps its vote", () => {
  const raft = solo({ log: [1, 2], term: 5, vote: 3n, commit: 1 });
  expect(raft).toMatchObject({
    term: 5,
    role: "follower",
    leader: 0n,
    commitIndex: 1,
    lastIndex: 2,
  });
  expect(termsOf(raft)).toEqual([1, 2]);
  raft.step(voteRequest(5, [9, 4], 2n));
  expect(drain(raft).messages).toMatchObject([{ type: "vote-response", granted: false }]);
});

test("no message of a new term is sent before the term is durable", () => {
  const raft = solo({ term: 1 });
  const beat: Message = {
    type: "heartbeat",
    from: 2n,
    to: 1n,
    term: 2,
    commit: 0,
    readSequence: 1,
  };
  raft.step(beat);
  const ready = raft.takeReady()!;
  expect(ready.messages).toEqual([]);
  expect(ready.durableMessages).toMatchObject([{ type: "heartbeat-response", term: 2 }]);
  raft.onDurable(ready.sequence);
  raft.step(beat);
  expect(raft.takeReady()?.messages).toMatchObject([{ type: "heartbeat-response", term: 2 }]);
});

/**
 * Runs a leader whose disk never completes a write. Each follower writes an entry in the number of ticks that `ticksOf` returns.
 * @returns the ticks until it should transfer leadership, and until it steps down; null if that does not happen
 */
function stalledLeader(ticksOf: (follower: bigint, nthEntry: number) => number) {
  const raft = solo();
  elect(raft);
  acknowledge(raft, 2n);
  drain(raft);
  const first = raft.lastIndex + 1;
  raft.propose(Uint8Array.of(1));
  const appendedAt: number[] = [];
  let outpacedAt: number | null = null;
  for (let tick = 0; tick < 200; tick += 1) {
    if (raft.role !== "leader") return { outpacedAt, steppedDownAt: tick };
    raft.takeReady();
    appendedAt[raft.lastIndex - first] ??= tick;
    for (const from of [2n, 3n]) {
      const envelope = { from, to: 1n, term: 1 };
      const written = appendedAt.filter((at, nth) => at + ticksOf(from, nth) <= tick).length;
      const accepted = { index: first - 1 + written, rejected: false, hintIndex: 0, hintTerm: 0 };
      raft.step({ type: "append-response", ...envelope, ...accepted });
    }
    if (raft.isOutpaced) outpacedAt ??= tick;
    raft.tick();
  }
  return { outpacedAt, steppedDownAt: null };
}

/** A leader whose followers have written its entries, while its own write is in progress. */
function outpacedLeader() {
  const raft = soloLeader();
  raft.propose(Uint8Array.of(1));
  const { sequence } = raft.takeReady()!;
  const tick = (): void => {
    const accepted = { index: raft.lastIndex, rejected: false, hintIndex: 0, hintTerm: 0 };
    for (const from of [2n, 3n])
      raft.step({ type: "append-response", from, to: 1n, term: raft.term, ...accepted });
    raft.tick();
    raft.takeReady();
  };
  while (!raft.isOutpaced) tick();
  return { raft, sequence, tick };
}

test("a leader that stepped down for its disk answers no pre-vote until a write completes", () => {
  const { raft, sequence, tick } = outpacedLeader();
  while (raft.role === "leader") tick();
  const log = { lastIndex: raft.lastIndex, lastTerm: raft.term, isTransfer: false };
  const answers = () => {
    raft.step({ type: "pre-vote", from: 2n, to: 1n, term: raft.term + 1, ...log });
    return raft.takeReady()?.messages ?? [];
  };
  expect(answers()).toEqual([]);
  raft.onDurable(sequence);
  expect(answers()).toMatchObject([{ type: "pre-vote-response", granted: true }]);
});

const NEVER = Number.POSITIVE_INFINITY;

test.each([
  { others: "are fast", ticksOf: () => 0, outpacedAt: 10, steppedDownAt: 20 },
  { others: "take 15 ticks", ticksOf: () => 15, outpacedAt: 65, steppedDownAt: 70 },
  { others: "are stalled too", ticksOf: () => NEVER, outpacedAt: null, steppedDownAt: null },
  {
    others: "stall one write later",
    ticksOf: (_: bigint, nth: number) => (nth === 0 ? 0 : NEVER),
    outpacedAt: null,
    steppedDownAt: null,
  },
  {
    others: "include one that was down for 50 ticks",
    ticksOf: (follower: bigint, nth: number) => (follower === 2n && nth === 0 ? 50 : 0),
    outpacedAt: 60,
    steppedDownAt: 70,
  },
  {
    others: "include only one that works",
    ticksOf: (follower: bigint) => (follower === 2n ? 0 : NEVER),
    outpacedAt: null,
    steppedDownAt: null,
  },
])(
  "a leader with a stalled disk gives way only to a faster quorum: the other disks $others",
  ({ ticksOf, outpacedAt, steppedDownAt }) => {
    expect(stalledLeader(ticksOf)).toEqual({ outpacedAt, steppedDownAt });
  },
);

/** A leader that has waited `ticks` for the write of an entry when both followers acknowledge it. */
function overtakenLeader(ticks: number) {
  const raft = soloLeader();
  raft.propose(Uint8Array.of(1));
  const { sequence } = raft.takeReady()!;
  for (let tick = 0; tick < ticks; tick += 1) raft.tick();
  const accepted = { index: raft.lastIndex, rejected: false, hintIndex: 0, hintTerm: 0 };
  for (const from of [2n, 3n])
    raft.step({ type: "append-response", from, to: 1n, term: raft.term, ...accepted });
  return { raft, sequence };
}

test("fast followers commit an entry that the leader is still writing", () => {
  const { raft } = overtakenLeader(2);
  expect(raft.commitIndex).toBe(raft.lastIndex);
});

test("slow followers do not, so that a stalled leader can still serve reads", () => {
  const { raft, sequence } = overtakenLeader(3);
  expect(raft.commitIndex).toBe(raft.lastIndex - 1);
  raft.onDurable(sequence);
  expect(raft.commitIndex).toBe(raft.lastIndex);
});
