// @module-tag consensus
// @module-tag needs/node

import { expect, test } from "vitest";
import type { MemberId, Message } from "./message.ts";
import type { Raft } from "./raft.ts";
import {
  acknowledge,
  answerTo,
  append,
  drain,
  elect,
  only,
  solo,
  soloLeader,
  termsOf,
  voteRequest,
} from "./testing/solo.ts";

// Statements from "In Search of an Understandable Consensus Algorithm (Extended Version)", section 5. Writes complete immediately here.
// Slow disks are covered in durability.test.ts.

const heartbeat = (term: number, from: MemberId = 2n): Message => ({
  type: "heartbeat",
  from,
  to: 1n,
  term,
  commit: 0,
  readSequence: 0,
});

function tick(raft: Raft, count: number): void {
  for (let n = 0; n < count; n += 1) raft.tick();
}

const inEachRole: readonly { readonly role: string; readonly make: () => Raft }[] = [
  { role: "follower", make: () => solo({ log: [1] }) },
  {
    role: "candidate",
    make: () => {
      const raft = solo({ log: [1] });
      raft.campaign();
      drain(raft);
      return raft;
    },
  },
  { role: "leader", make: () => soloLeader({ log: [1] }) },
];

// 5.1

test.each(inEachRole)(
  "5.1: a $role that sees a larger term adopts it and becomes a follower",
  ({ make }) => {
    const raft = make();
    answerTo(raft, append(9, [0, 0]));
    expect(raft).toMatchObject({ role: "follower", term: 9, leader: 2n });
  },
);

test.each(inEachRole)(
  "5.1: a $role rejects a request with a stale term, and reports its own",
  ({ make }) => {
    for (const request of [append(0, [0, 0]), heartbeat(0), voteRequest(0)]) {
      const raft = make();
      const before = { term: raft.term, role: raft.role, leader: raft.leader };
      const [answer] = answerTo(raft, request);
      expect(answer).toMatchObject({ term: raft.term });
      expect(answer).toSatisfy((m: Message) =>
        m.type === "append-response" ? m.rejected : m.type === "vote-response" && !m.granted,
      );
      expect(raft).toMatchObject(before);
    }
  },
);

test("5.1: the current term increases monotonically", () => {
  const raft = solo({ term: 5 });
  for (const term of [4, 6, 3, 8, 8, 7]) {
    const before = raft.term;
    raft.step(heartbeat(term));
    expect(raft.term).toBe(Math.max(before, term));
    drain(raft);
  }
});

// 5.2

test("5.2: when servers start up, they begin as followers", () => {
  expect(solo().role).toBe("follower");
});

test("5.2: a leader sends periodic heartbeats to all followers", () => {
  const raft = soloLeader({ config: { heartbeatTicks: 3, electionTicks: 30 } });
  const sent = Array.from({ length: 9 }, () => {
    raft.tick();
    return only(drain(raft).messages, "heartbeat").map(({ to }) => to);
  });
  const beat = [2n, 3n];
  expect(sent).toEqual([[], [], beat, [], [], beat, [], [], beat]);
});

test("5.2: a follower campaigns only when it stops hearing from a leader", () => {
  const raft = solo();
  for (let n = 0; n < 100; n += 1) {
    tick(raft, 9);
    raft.step(heartbeat(1));
    drain(raft);
  }
  expect(raft.role).toBe("follower");
  tick(raft, 20);
  expect(raft.role).toBe("candidate");
});

test("5.2: a candidate increments its term, votes for itself and requests votes from the others", () => {
  const raft = solo({ log: [1, 2] });
  tick(raft, 20);
  const { messages, readies } = drain(raft);
  expect(readies[0]?.hardState).toMatchObject({ term: 3, vote: 1n });
  expect(messages).toEqual(
    [2n, 3n].map((to) => ({
      type: "vote",
      from: 1n,
      to,
      term: 3,
      lastIndex: 2,
      lastTerm: 2,
      isTransfer: false,
    })),
  );
});

test.each([
  { voters: 1, granted: 0, refused: 0, role: "leader" },
  { voters: 3, granted: 2, refused: 0, role: "leader" },
  { voters: 3, granted: 1, refused: 0, role: "leader" },
  { voters: 5, granted: 2, refused: 0, role: "leader" },
  { voters: 5, granted: 2, refused: 2, role: "leader" },
  { voters: 5, granted: 1, refused: 0, role: "candidate" },
  { voters: 5, granted: 1, refused: 2, role: "candidate" },
  { voters: 3, granted: 0, refused: 0, role: "candidate" },
  { voters: 3, granted: 0, refused: 2, role: "follower" },
  { voters: 5, granted: 0, refused: 3, role: "follower" },
  { voters: 4, granted: 1, refused: 0, role: "candidate" },
  { voters: 4, granted: 1, refused: 2, role: "follower" },
  { voters: 4, granted: 2, refused: 0, role: "leader" },
])(
  "5.2: of $voters voters, $granted others for and $refused against: $role",
  ({ voters, granted, refused, role }) => {
    const raft = solo({ voters: Array.from({ length: voters }, (_, n) => BigInt(n + 1)) });
    raft.campaign();
    drain(raft);
    for (let n = 0; n < granted + refused; n += 1) {
      const from = BigInt(n + 2);
      raft.step({ type: "vote-response", from, to: 1n, term: 1, granted: n < granted });
    }
    expect(raft.role).toBe(role);
  },
);

test("5.2: a voter is counted once, and a non-voter never", () => {
  const raft = solo({ voters: [1n, 2n, 3n, 4n, 5n], learners: [6n] });
  raft.campaign();
  drain(raft);
  for (const from of [2n, 2n, 2n, 6n, 7n]) {
    raft.step({ type: "vote-response", from, to: 1n, term: 1, granted: true });
  }
  expect(raft.role).toBe("candidate");
});

test("5.2: each server votes for at most one candidate in a term, first come first served", () => {
  const raft = solo();
  const granted = (term: number, from: MemberId) =>
    only(answerTo(raft, voteRequest(term, [0, 0], from)), "vote-response")[0]?.granted;
  expect(granted(1, 3n)).toBe(true);
  expect(granted(1, 2n)).toBe(false);
  // The same candidate asks again: its first answer may be lost (nebula #2419).
  expect(granted(1, 3n)).toBe(true);
  expect(granted(2, 2n)).toBe(true);
});

test("5.2: a vote survives a restart", () => {
  const raft = solo({ term: 4, vote: 3n });
  const granted = (from: MemberId) =>
    only(answerTo(raft, voteRequest(4, [9, 3], from)), "vote-response")[0]?.granted;
  expect(granted(2n)).toBe(false);
  expect(granted(3n)).toBe(true);
});

test("5.2: a candidate recognizes a leader of the same or a later term", () => {
  for (const term of [1, 2]) {
    const raft = solo();
    raft.campaign();
    drain(raft);
    answerTo(raft, append(term, [0, 0]));
    expect(raft).toMatchObject({ role: "follower", leader: 2n, term });
  }
});

test("5.2: after a split vote a candidate times out and starts a new election with a larger term", () => {
  const raft = solo();
  raft.campaign();
  drain(raft);
  tick(raft, 20);
  expect(raft).toMatchObject({ role: "candidate", term: 2 });
});

test("5.2: election timeouts are randomized, so that split votes are rare", () => {
  const drawn = new Set<number>();
  for (let seed = 0; seed < 200; seed += 1) {
    const raft = solo({ seed, config: { electionTicks: 10 } });
    let ticks = 0;
    while (raft.role === "follower") {
      raft.tick();
      ticks += 1;
    }
    drawn.add(ticks);
  }
  expect([...drawn].sort((a, b) => a - b)).toEqual([11, 12, 13, 14, 15, 16, 17, 18, 19, 20]);
});

// 5.3

test("5.3: the leader appends a command to its log and sends it to all others in parallel", () => {
  const raft = soloLeader();
  expect(raft.propose(Uint8Array.of(42))).toEqual({ ok: true, index: 2, term: 1 });
  const ready = raft.takeReady()!;
  expect(ready.entries).toMatchObject([{ index: 2, term: 1, data: Uint8Array.of(42) }]);
  expect(only(ready.messages, "append")).toMatchObject(
    [2n, 3n].map((to) => ({ to, previousIndex: 1, previousTerm: 1, entries: ready.entries })),
  );
});

test("5.3: an entry is committed, and applied, once a majority holds it; never before", () => {
  const raft = soloLeader({ voters: [1n, 2n, 3n, 4n, 5n] });
  raft.propose(Uint8Array.of(1));
  expect(drain(raft).committed).toEqual([]);
  acknowledge(raft, 2n);
  expect(drain(raft).committed).toEqual([]);
  acknowledge(raft, 3n);
  expect(drain(raft).committed).toMatchObject([{ index: 2 }]);
});

test("5.3: committing an entry commits all preceding entries, including those of earlier leaders", () => {
  const raft = solo({ log: [1, 2, 2] });
  elect(raft);
  acknowledge(raft, 2n);
  expect(drain(raft).committed.map(({ index }) => index)).toEqual([1, 2, 3, 4]);
});

test("5.3: a follower applies in log order what the leader says is committed", () => {
  const raft = solo();
  raft.step(append(1, [0, 0], [1, 1, 1], 2));
  expect(drain(raft).committed.map(({ index }) => index)).toEqual([1, 2]);
  raft.step({ type: "heartbeat", from: 2n, to: 1n, term: 1, commit: 3, readSequence: 0 });
  expect(drain(raft).committed.map(({ index }) => index)).toEqual([3]);
});

test("5.3: the leader tells the followers what is committed", () => {
  const raft = soloLeader();
  raft.propose(Uint8Array.of(1));
  drain(raft);
  acknowledge(raft, 2n);
  expect(only(drain(raft).messages, "append")).toMatchObject([{ commit: 2 }, { commit: 2 }]);
});

test("5.3: the leader retries as long as a follower does not answer", () => {
  const raft = soloLeader();
  raft.propose(Uint8Array.of(1));
  drain(raft);
  for (let lost = 0; lost < 5; lost += 1) {
    raft.reportUnreachable(2n);
    raft.step({ type: "heartbeat-response", from: 2n, to: 1n, term: 1, readSequence: 0 });
    expect(only(drain(raft).messages, "append")).toMatchObject([
      { to: 2n, previousIndex: 1, entries: [{ index: 2 }] },
    ]);
  }
});

test.each([
  { why: "has no entry there", log: [1], previous: [2, 1], accepted: false },
  { why: "has another term there", log: [1, 1], previous: [2, 2], accepted: false },
  { why: "has the same term there", log: [1, 2], previous: [2, 2], accepted: true },
  { why: "is asked about the beginning", log: [1, 2], previous: [0, 0], accepted: true },
] as const)(
  "5.3: a follower that $why answers accepted=$accepted",
  ({ log, previous, accepted }) => {
    const raft = solo({ log });
    const [answer] = only(answerTo(raft, append(3, previous)), "append-response");
    expect(answer?.rejected).toBe(!accepted);
  },
);

test.each([
  { why: "(a) lacks an entry", log: [1, 1, 1, 4, 4, 5, 5, 6, 6] },
  { why: "(b) lacks many", log: [1, 1, 1, 4] },
  { why: "(c) has one more", log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6] },
  { why: "(d) has a later term", log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7] },
  { why: "(e) lacks some, has others", log: [1, 1, 1, 4, 4, 4, 4] },
  { why: "(f) led two terms alone", log: [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3] },
])("5.3, Figure 7: the leader repairs the log of a follower that $why", ({ log }) => {
  const leader = solo({ log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6], term: 7 });
  const follower = solo({ id: 2n, log });
  elect(leader);
  expect(leader.term).toBe(8);
  // The first append was lost. A heartbeat response triggers the next.
  leader.step({ type: "heartbeat-response", from: 2n, to: 1n, term: 8, readSequence: 0 });
  let mail = drain(leader).messages.filter(({ to }) => to === 2n);
  for (let exchanges = 0; mail.length > 0; exchanges += 1) {
    expect(exchanges).toBeLessThan(6);
    const answers = mail.flatMap((message) => answerTo(follower, message));
    mail = answers.flatMap((message) => answerTo(leader, message)).filter(({ to }) => to === 2n);
  }
  expect(termsOf(follower)).toEqual([1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 8]);
});

test("5.3, Figure 2 (3): an entry that conflicts, and all that follow it, are deleted", () => {
  const raft = solo({ log: [1, 1, 1, 1] });
  answerTo(raft, append(2, [1, 1], [2]));
  expect(termsOf(raft)).toEqual([1, 2]);
});

test("5.3, Figure 2 (4): existing entries are kept, as are those after them", () => {
  const raft = solo({ log: [1, 1, 1, 1] });
  const answers = answerTo(raft, append(1, [1, 1], [1, 1]));
  expect(termsOf(raft)).toEqual([1, 1, 1, 1]);
  // Only the entries in the message are acknowledged, because later ones may not match.
  expect(answers).toMatchObject([{ type: "append-response", rejected: false, index: 3 }]);
});

test("5.3, Figure 2 (5): a follower commits no further than the last entry in the message", () => {
  const raft = solo({ log: [1, 1, 1, 1] });
  answerTo(raft, append(2, [1, 1], [1], 4));
  expect(raft.commitIndex).toBe(2);
});

test("5.3: a leader never deletes or overwrites its own entries", () => {
  const raft = soloLeader({ log: [1, 1] });
  expect(() => raft.step(append(raft.term, [0, 0], [raft.term]))).toThrow(
    /leader received "append"/,
  );
});

// 5.4

test.each([
  { why: "a later last term beats a longer log", mine: [1, 1, 1], theirs: [1, 2], granted: true },
  { why: "an earlier last term loses to a shorter log", mine: [2], theirs: [9, 1], granted: false },
  { why: "same last term: the longer log wins", mine: [1, 1], theirs: [3, 1], granted: true },
  { why: "same last term: the shorter log loses", mine: [1, 1], theirs: [1, 1], granted: false },
  { why: "equal logs may be voted for", mine: [1, 1], theirs: [2, 1], granted: true },
] as const)("5.4.1: $why", ({ mine, theirs, granted }) => {
  for (const type of ["vote", "pre-vote"] as const) {
    const raft = solo({ log: mine });
    const [answer] = answerTo(raft, voteRequest(5, theirs, 2n, type));
    expect(answer).toMatchObject({ type: `${type}-response`, granted });
  }
});

test("5.4.2: entries of earlier terms are not committed by counting replicas", () => {
  const raft = solo({ log: [1, 2, 2] });
  elect(raft);
  acknowledge(raft, 2n, 3);
  acknowledge(raft, 3n, 3);
  expect(raft.commitIndex).toBe(0);
  acknowledge(raft, 2n, 4);
  expect(raft.commitIndex).toBe(4);
});

// 5.5

test("5.5: messages are idempotent: the same append again changes nothing and gets the same answer", () => {
  const raft = solo();
  const message = append(1, [0, 0], [1, 1]);
  const first = answerTo(raft, message);
  expect(answerTo(raft, message)).toEqual(first);
  expect(termsOf(raft)).toEqual([1, 1]);
});
