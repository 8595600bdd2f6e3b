// @module-tag consensus
// @module-tag needs/node

import { InvariantViolation } from "@conclave/base";
import { expect, test } from "vitest";
import { electionResult, hasQuorum, membershipOf, quorumOf, quorumValue } from "./membership.ts";
import type { MemberId, Message, MessageType } from "./message.ts";
import { Cluster } from "./testing/cluster.ts";
import {
  answerTo,
  append,
  drain,
  elect,
  only,
  solo,
  soloLeader,
  voteRequest,
} from "./testing/solo.ts";

const preVoting = { config: { preVote: true } };

test.each([
  [1, 1],
  [2, 2],
  [3, 2],
  [4, 3],
  [5, 3],
  [7, 4],
])("a quorum of %i voters is %i", (voters, quorum) => {
  expect(quorumOf(voters)).toBe(quorum);
});

test("quorumValue agrees with counting, for every cluster of up to 7", () => {
  for (let size = 1; size <= 7; size += 1) {
    const ids = Array.from({ length: size }, (_, n) => BigInt(n + 1));
    for (let code = 0; code < 3 ** size; code += 1) {
      const valueAt = (id: MemberId) => Math.floor(code / 3 ** (Number(id) - 1)) % 3;
      const reached = [0, 1, 2].filter(
        (value) => ids.filter((id) => valueAt(id) >= value).length > size / 2,
      );
      expect(quorumValue(membershipOf(ids, [9n]), valueAt)).toBe(Math.max(...reached));
    }
  }
});

test("learners and non-members do not count in elections or quorums", () => {
  const membership = membershipOf([1n, 2n, 3n], [4n, 5n]);
  const votes = new Map<MemberId, boolean>([
    [1n, true],
    [4n, true],
    [5n, true],
    [6n, true],
  ]);
  expect(electionResult(membership, votes)).toBe("open");
  expect(hasQuorum(membership, (id) => votes.get(id) === true)).toBe(false);
});

test("a granted pre-vote changes no member's term, vote or timer (thesis 9.6)", () => {
  const raft = solo({ term: 3, vote: 3n, log: [1] });
  for (let n = 0; n < 10; n += 1) raft.tick();
  const before = { ...raft.inner };
  const answers = answerTo(raft, voteRequest(9, [5, 3], 2n, "pre-vote"));
  expect(answers).toMatchObject([{ type: "pre-vote-response", granted: true, term: 9 }]);
  const { term, vote, electionElapsed, electionTimeout, role } = before;
  expect(raft.inner).toMatchObject({ term, vote, electionElapsed, electionTimeout, role });
});

test("a pre-candidate requests the next term, and enters it only when a quorum agrees", () => {
  const raft = solo({ log: [1], ...preVoting });
  raft.campaign();
  const asked = only(drain(raft).messages, "pre-vote");
  expect(asked).toMatchObject([{ term: 2 }, { term: 2 }]);
  expect(raft).toMatchObject({ role: "pre-candidate", term: 1 });
  raft.step({ type: "pre-vote-response", from: 3n, to: 1n, term: 2, granted: true });
  expect(raft).toMatchObject({ role: "candidate", term: 2 });
});

test("a grant for an earlier pre-vote is ignored", () => {
  const raft = solo({ log: [1], ...preVoting });
  raft.campaign();
  drain(raft);
  // A response to the previous term's request.
  raft.step({ type: "pre-vote-response", from: 3n, to: 1n, term: 1, granted: true });
  expect(raft).toMatchObject({ role: "pre-candidate", term: 1 });
});

test("a candidate ignores votes from an earlier term (Raft 5.1)", () => {
  const raft = solo({ log: [1] });
  raft.campaign();
  drain(raft);
  raft.campaign();
  drain(raft);
  raft.step({ type: "vote-response", from: 3n, to: 1n, term: 2, granted: true });
  expect(raft).toMatchObject({ role: "candidate", term: 3 });
  raft.step({ type: "vote-response", from: 3n, to: 1n, term: 3, granted: true });
  expect(raft).toMatchObject({ role: "leader", term: 3 });
});

test("a pre-candidate that a quorum refuses becomes a follower in the same term", () => {
  const raft = solo({ log: [1], ...preVoting });
  raft.campaign();
  drain(raft);
  for (const from of [2n, 3n]) {
    raft.step({ type: "pre-vote-response", from, to: 1n, term: 1, granted: false });
  }
  expect(raft).toMatchObject({ role: "follower", term: 1 });
});

test("a pre-candidate adopts the newer term of a refusal", () => {
  const raft = solo({ log: [1], ...preVoting });
  raft.campaign();
  raft.step({ type: "pre-vote-response", from: 2n, to: 1n, term: 7, granted: false });
  expect(raft).toMatchObject({ role: "follower", term: 7 });
});

test("a bare quorum of live members elects a leader (hashicorp/raft #605)", () => {
  for (let seed = 1; seed <= 50; seed += 1) {
    const cluster = new Cluster({ seed, voters: [1n, 2n, 3n] });
    const runUntilLeader = (): number => {
      for (let ticks = 1; ticks <= 100; ticks += 1) {
        for (const { id } of cluster.running) {
          cluster.act(id, (raft) => raft.tick());
          cluster.settle();
        }
        if (cluster.leader !== null) return ticks;
      }
      throw new Error(`seed ${seed}: no leader`);
    };
    runUntilLeader();
    const old = cluster.leader!.id;
    cluster.crash(old);
    // V1: within five election timeouts.
    expect(runUntilLeader()).toBeLessThanOrEqual(50);
    expect(cluster.leader!.id).not.toBe(old);
  }
});

test("a member with an intermittent full or one-way partition never changes the leader (R14)", () => {
  for (let seed = 1; seed <= 100; seed += 1) {
    const cluster = new Cluster({ seed, voters: [1n, 2n, 3n] });
    cluster.act(1n, (raft) => raft.campaign());
    cluster.settle();
    for (let ticks = 0; ticks < 120; ticks += 1) {
      if (ticks % 40 === 10) {
        if (seed % 2 === 0) cluster.partition([3n], [1n, 2n]);
        else for (const from of [1n, 2n]) cluster.block(from, 3n);
      }
      if (ticks % 40 === 35) cluster.heal();
      for (const { id } of cluster.running) cluster.act(id, (raft) => raft.tick());
      cluster.settle();
      expect(cluster.raft(1n)).toMatchObject({ role: "leader", term: 1 });
    }
  }
});

test("with check-quorum, a leader steps down after an election timeout without a quorum", () => {
  for (const checkQuorum of [true, false]) {
    const raft = soloLeader({ config: { checkQuorum } });
    for (let n = 0; n < 20; n += 1) raft.tick();
    expect(raft.role).toBe(checkQuorum ? "follower" : "leader");
  }
});

test("responses from learners do not satisfy check-quorum", () => {
  const raft = soloLeader({ learners: [4n, 5n] });
  for (let n = 0; n < 40 && raft.role === "leader"; n += 1) {
    raft.tick();
    for (const from of [4n, 5n]) {
      if (raft.role !== "leader") break;
      raft.step({ type: "heartbeat-response", from, to: 1n, term: 1, readSequence: 0 });
    }
  }
  expect(raft.role).toBe("follower");
});

test("a learner responds to vote requests, because its membership may be stale (thesis 4.2.1)", () => {
  const raft = solo({ voters: [2n, 3n], learners: [1n] });
  expect(raft.role).toBe("learner");
  expect(answerTo(raft, voteRequest(1))).toMatchObject([{ type: "vote-response", granted: true }]);
});

test("a non-voter never campaigns", () => {
  for (const voters of [[2n, 3n], [2n]]) {
    const raft = solo({ voters, learners: [1n] });
    for (let n = 0; n < 100; n += 1) raft.tick();
    raft.campaign();
    raft.step({ type: "timeout-now", from: 2n, to: 1n, term: 0 });
    expect(raft).toMatchObject({ role: "learner", term: 0 });
  }
});

test("timeout-now starts an election in a new term immediately, without pre-vote", () => {
  const raft = solo({ log: [1], ...preVoting });
  answerTo(raft, append(1, [1, 1]));
  raft.step({ type: "timeout-now", from: 2n, to: 1n, term: 1 });
  expect(raft).toMatchObject({ role: "candidate", term: 2 });
  expect(only(drain(raft).messages, "vote")).toMatchObject([
    { isTransfer: true },
    { isTransfer: true },
  ]);
});

test.each(["append", "heartbeat", "install-snapshot"] as const)(
  "a member whose term is ahead of the leader's reports it by rejecting the leader's %s",
  (type) => {
    const raft = solo({ term: 5, log: [1] });
    const snapshot = { index: 1, term: 1, membership: raft.membership };
    const from = { from: 2n, to: 1n, term: 3 } as const;
    const messages: Record<typeof type, Message> = {
      append: append(3, [0, 0]),
      heartbeat: { type: "heartbeat", ...from, commit: 0, readSequence: 0 },
      "install-snapshot": { type: "install-snapshot", ...from, snapshot },
    };
    expect(answerTo(raft, messages[type])).toMatchObject([
      { type: "append-response", term: 5, rejected: true },
    ]);
    expect(raft.leader).toBe(0n);
  },
);

// The forbidden cells of the handler table.

const own = { from: 2n, to: 1n, term: 1 } as const;
const forbiddenToLeaders: Partial<Record<MessageType, Message>> = {
  append: append(1, [0, 0]),
  heartbeat: { type: "heartbeat", ...own, commit: 0, readSequence: 0 },
  "timeout-now": { type: "timeout-now", ...own },
  "install-snapshot": {
    type: "install-snapshot",
    ...own,
    snapshot: { index: 1, term: 1, membership: membershipOf([1n]) },
  },
};

test.each(Object.entries(forbiddenToLeaders))(
  "a leader that receives %s in its own term stops",
  (_type, message) => {
    const raft = soloLeader();
    expect(() => raft.step(message)).toThrow(InvariantViolation);
  },
);

test("a follower that sees two leaders in one term stops", () => {
  const raft = solo();
  raft.step(append(1, [0, 0]));
  expect(() => raft.step({ ...append(1, [0, 0]), from: 3n })).toThrow(/two leaders/);
});

test("an append that would replace a committed entry stops the member", () => {
  const raft = solo({ log: [1, 1], commit: 2 });
  expect(() => raft.step(append(2, [2, 1], [2], 9))).not.toThrow();
  expect(() => raft.step({ ...append(3, [2, 1], [3]) })).toThrow(/committed entry/);
});

test("a heartbeat that commits beyond the log stops the member, which has lost acknowledged entries", () => {
  const raft = solo({ log: [1] });
  expect(() => raft.step({ type: "heartbeat", ...own, commit: 5, readSequence: 0 })).toThrow(
    /lost entries/,
  );
});

test("stale vote, append and read responses are ignored", () => {
  const late: Message[] = [
    { type: "vote-response", ...own, granted: true },
    { type: "pre-vote-response", ...own, granted: true },
    { type: "read-index-response", ...own, readId: 77, index: 1 },
  ];
  const leader = soloLeader();
  for (const message of late) expect(answerTo(leader, message)).toEqual([]);
  const follower = solo({ term: 1 });
  const toLeaders: Message[] = [
    ...late,
    { type: "heartbeat-response", ...own, readSequence: 5 },
    {
      type: "append-response",
      ...own,
      index: 3,
      rejected: false,
      hintIndex: 0,
      hintTerm: 0,
    },
  ];
  for (const message of toLeaders) expect(answerTo(follower, message)).toEqual([]);
  expect(follower).toMatchObject({ role: "follower", term: 1 });
});

test("a misaddressed message, or one from the member itself, is a caller's bug", () => {
  const raft = solo();
  expect(() => raft.step({ ...append(1, [0, 0]), to: 3n })).toThrow(InvariantViolation);
  expect(() => raft.step({ ...append(1, [0, 0]), from: 1n })).toThrow(InvariantViolation);
});

test("an invalid config is rejected with the name of the field", () => {
  expect(() => solo({ config: { electionTicks: 1 } })).toThrow(/electionTicks/);
  expect(() => solo({ config: { inflightMessagesMax: 0 } })).toThrow(/inflightMessagesMax/);
  expect(() => solo({ config: { appendBytesMax: 1.5 } })).toThrow(RangeError);
});

test("an election keeps uncommitted entries", () => {
  const raft = solo({ log: [1, 1, 1], commit: 1 });
  elect(raft);
  expect(raft.lastIndex).toBe(4);
  expect(raft.commitIndex).toBe(1);
});

const LEASE = 10;
const hasty = { config: { preVote: true, electionTicks: LEASE } };

/** A follower in term 3 that has just heard from its leader, member 2. */
function followerOf2() {
  const raft = solo({ term: 3, log: [1], ...hasty });
  raft.step({ type: "heartbeat", from: 2n, to: 1n, term: 3, commit: 0, readSequence: 0 });
  drain(raft);
  return raft;
}

test("a follower whose leader is reported gone grants pre-votes immediately, and campaigns soon", () => {
  const raft = followerOf2();
  const ask = voteRequest(4, [5, 3], 3n, "pre-vote");
  expect(answerTo(raft, ask)).toMatchObject([{ type: "pre-vote-response", granted: false }]);
  raft.reportGone(2n);
  expect(answerTo(raft, ask)).toMatchObject([{ type: "pre-vote-response", granted: true }]);
  raft.reportGone(2n); // told again, it waits no longer
  for (let ticks = 0; ticks <= LEASE / 5; ticks += 1) raft.tick();
  expect(only(drain(raft).messages, "pre-vote")).toMatchObject([{ term: 4 }, { term: 4 }]);
});

test("a reconnection repeats a pre-vote early, and does not disturb a follower", () => {
  const raft = followerOf2();
  const preVotesAfterReconnection = () => {
    drain(raft);
    raft.reportReconnected();
    for (let ticks = 0; ticks <= LEASE / 5; ticks += 1) raft.tick();
    return only(drain(raft).messages, "pre-vote");
  };
  expect(preVotesAfterReconnection()).toEqual([]);
  raft.campaign();
  expect(preVotesAfterReconnection()).toMatchObject([{ term: 4 }, { term: 4 }]);
});

test("a heartbeat ends the suspicion that the leader is gone", () => {
  const raft = followerOf2();
  raft.reportGone(2n);
  raft.step({ type: "heartbeat", from: 2n, to: 1n, term: 3, commit: 0, readSequence: 0 });
  for (let ticks = 0; ticks < LEASE; ticks += 1) raft.tick();
  expect(raft).toMatchObject({ role: "follower", leader: 2n, term: 3 });
});

test("reportGone has no effect for a non-leader, or without pre-vote", () => {
  const raft = followerOf2();
  raft.reportGone(3n);
  const plain = solo({ term: 3, log: [1], config: { preVote: false, electionTicks: LEASE } });
  plain.step({ type: "heartbeat", from: 2n, to: 1n, term: 3, commit: 0, readSequence: 0 });
  plain.reportGone(2n);
  for (const each of [raft, plain]) {
    for (let ticks = 0; ticks < LEASE; ticks += 1) each.tick();
    expect(each).toMatchObject({ role: "follower", leader: 2n, term: 3 });
  }
});

test("a false report to a single follower does not change the leader (R14)", () => {
  for (let seed = 1; seed <= 50; seed += 1) {
    const cluster = new Cluster({ seed, voters: [1n, 2n, 3n] });
    cluster.act(1n, (raft) => raft.campaign());
    cluster.settle();
    for (let ticks = 0; ticks < 60; ticks += 1) {
      cluster.act(3n, (raft) => raft.reportGone(1n));
      for (const { id } of cluster.running) cluster.act(id, (raft) => raft.tick());
      cluster.settle();
      expect(cluster.raft(1n)).toMatchObject({ role: "leader", term: 1 });
    }
  }
});

test("a correct report to all followers elects a new leader well before the timeout", () => {
  for (let seed = 1; seed <= 50; seed += 1) {
    const cluster = new Cluster({ seed, voters: [1n, 2n, 3n], config: { electionTicks: 100 } });
    cluster.act(1n, (raft) => raft.campaign());
    cluster.settle();
    cluster.crash(1n);
    for (const id of [2n, 3n]) cluster.act(id, (raft) => raft.reportGone(1n));
    for (let ticks = 0; ticks < 25; ticks += 1) {
      for (const { id } of cluster.running) {
        cluster.act(id, (raft) => raft.tick());
        cluster.settle();
      }
    }
    expect(cluster.leader, `seed ${seed}`).not.toBeNull();
  }
});

/** Member 1, which has just heard from its leader. An election timeout is 100 ticks. */
function followerOf(leader: MemberId, voters = [1n, 2n, 3n]) {
  const raft = solo({
    term: 3,
    log: [1, 1],
    voters,
    config: { preVote: true, electionTicks: 100 },
  });
  const hearLeader = () =>
    raft.step({ type: "heartbeat", from: leader, to: 1n, term: 3, commit: 0, readSequence: 0 });
  const ticksUntilPreVote = (): number => {
    let ticks = 0;
    for (drain(raft); only(drain(raft).messages, "pre-vote").length === 0; ticks += 1) raft.tick();
    return ticks;
  };
  hearLeader();
  return { raft, hearLeader, ticksUntilPreVote };
}

test.each([
  { voters: [1n, 2n, 3n], ticks: [134, 101] },
  { voters: [1n, 2n, 3n, 4n, 5n], ticks: [161, 141, 121, 101] },
])("the followers of a lost leader campaign in turn, after $ticks ticks", ({ voters, ticks }) => {
  const leaders = voters.slice(1);
  expect(leaders.map((leader) => followerOf(leader, voters).ticksUntilPreVote())).toEqual(ticks);
});

test("the only other follower takes the turn of a candidate that it refuses, until it hears the leader", () => {
  const { raft, hearLeader, ticksUntilPreVote } = followerOf(2n);
  const refuse = () => raft.step(voteRequest(4, [2, 1], 3n, "pre-vote"));
  refuse();
  expect(ticksUntilPreVote()).toBe(101);
  hearLeader();
  refuse();
  hearLeader();
  expect(ticksUntilPreVote()).toBe(134);
});

test("a pre-candidate that refuses a shorter log repeats its own pre-vote early", () => {
  const { raft, ticksUntilPreVote } = followerOf(3n);
  ticksUntilPreVote();
  raft.step(voteRequest(4, [1, 1], 2n, "pre-vote"));
  expect(ticksUntilPreVote()).toBeLessThanOrEqual(20);
});
