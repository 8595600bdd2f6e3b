// @module-tag membership
// @module-tag needs/node

import { Status, seededPrng, VirtualClock } from "@conclave/base";
import type {
  MemberId,
  MemberProgress,
  MembershipChange,
  ProposeMembershipRefusal,
} from "@conclave/raft";
import type { CallStatus } from "@conclave/rpc";
import type { ClusterMember } from "@conclave/state-machine";
import { Member as MemberMessage } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { describe, expect, test } from "vitest";
import { silentLogger } from "../../observe/logger.ts";
import { MembershipChanges } from "./membership-changes.ts";
import {
  decodeMembershipOutcome,
  decodeMembershipRequest,
  encodePeerJson,
  HEALTH_INTERVAL_MS,
  type MembershipOutcome,
  type MembershipRequest,
} from "./membership-rules.ts";

const SELF = 1n;
const OTHER = 2n;
const TIMEOUT_MS = 7_000;
const TERM = 3;

type Answered = Pick<CallStatus, "code" | "message" | "mayHaveReachedServer">;

/** Members 1 and 2 as seen by member 1. The test simulates the log and the leader. */
class Rig {
  readonly clock = new VirtualClock();
  readonly members = new Map<MemberId, ClusterMember>([SELF, OTHER].map((id) => [id, named(id)]));
  readonly proposed: MembershipChange[] = [];
  readonly asked: {
    to: MemberId;
    body: Uint8Array;
    answer: (status: Answered, body: Uint8Array | null) => void;
  }[] = [];
  readonly raft = {
    role: "leader" as "leader" | "follower",
    leader: SELF as MemberId,
    membership: { voters: [SELF, OTHER], learners: [] as MemberId[] },
    progress: [] as MemberProgress[],
    proposeMembership: (change: MembershipChange) => this.#propose(change),
  };
  readonly machine = {
    appliedIndex: 10,
    members: () => this.members,
    removedMembers: () => new Set<MemberId>(),
  };
  readonly handOvers: (() => void)[] = [];
  refusal: ProposeMembershipRefusal | null = null;
  /** Of the other member. */
  connectedSinceMs: number | null = -60_000;
  readonly changes = new MembershipChanges(
    {
      id: SELF,
      clock: this.clock,
      prng: seededPrng(1),
      logger: silentLogger,
      strictReconfigCheck: true,
      maxLearners: 1,
    },
    { machine: this.machine },
    this.#consensus,
    {
      timeoutMs: TIMEOUT_MS,
      links: {
        connectedSinceMs: () => this.connectedSinceMs,
        call: (to, _path, body, answer) => void this.asked.push({ to, body, answer }),
      },
    },
  );

  get #consensus() {
    const { raft, handOvers } = this;
    return {
      raft,
      get isLeading() {
        return raft.role === "leader";
      },
      wake() {},
      handOver: () => new Promise<void>((resolve) => handOvers.push(resolve)),
    };
  }

  #propose(change: MembershipChange) {
    if (this.refusal !== null) return { ok: false, code: this.refusal } as const;
    this.proposed.push(change);
    return { ok: true, index: this.machine.appliedIndex + 1, term: TERM } as const;
  }

  follow(leader: MemberId): void {
    this.raft.role = "follower";
    this.raft.leader = leader;
  }

  /** The outcome of a change, as reported to its waiter. */
  submit(request: MembershipRequest): { outcome: string } {
    const told = { outcome: "" };
    this.changes.submit(request, {
      onChanged: ({ id, index }) => {
        told.outcome += `${id} changed at ${index}`;
      },
      onRefused: ({ message }) => {
        told.outcome += message;
      },
    });
    return told;
  }

  /** Applies the next entry: the last proposed change, or an unrelated entry. */
  apply(isOurs = true): void {
    const change = this.proposed.at(-1);
    const { machine } = this;
    machine.appliedIndex += 1;
    if (isOurs && change?.type === "add-learner") {
      const { peerURLs, isLearner } = MemberMessage.decode(change.context ?? new Uint8Array(0));
      this.members.set(change.id, { name: "", peerUrls: peerURLs, clientUrls: [], isLearner });
    }
    if (isOurs && change?.type === "remove") this.members.delete(change.id);
    if (isOurs) this.changes.onMembership(machine.appliedIndex, TERM);
    this.changes.onApplied(machine.appliedIndex);
  }

  answer(outcome: MembershipOutcome): void {
    this.asked
      .at(-1)
      ?.answer(
        { code: Status.OK, message: "", mayHaveReachedServer: true },
        encodePeerJson(outcome),
      );
  }

  fail(mayHaveReachedServer: boolean): void {
    this.asked
      .at(-1)
      ?.answer({ code: Status.UNAVAILABLE, message: "", mayHaveReachedServer }, null);
  }

  pass(ms: number): void {
    this.clock.advance(ms);
    this.changes.onTick();
  }
}

function named(id: MemberId): ClusterMember {
  return { name: `m${id}`, peerUrls: [`http://m${id}:2380`], clientUrls: [], isLearner: false };
}

const add = (url = "http://new:2380", isLearner = false): MembershipRequest => ({
  type: "add",
  peerUrls: [url],
  isLearner,
});
const removal = (id: MemberId): MembershipRequest => ({ type: "remove", id });

describe("a leader", () => {
  test("proposes a change immediately, and responds when it is applied locally", () => {
    const rig = new Rig();
    const told = rig.submit(add());
    expect(rig.proposed).toMatchObject([{ type: "add-learner" }]);
    expect(told.outcome).toBe("");
    rig.apply();
    expect(told.outcome).toBe(`${rig.proposed[0]?.id} changed at 11`);
    expect(rig.changes.pending).toBe(0);
  });

  test("delays an addition while a member has only just connected", () => {
    const rig = new Rig();
    rig.connectedSinceMs = rig.clock.nowMs();
    rig.submit(add());
    rig.pass(HEALTH_INTERVAL_MS - 1);
    expect(rig.proposed).toEqual([]);
    rig.pass(1);
    expect(rig.proposed).toMatchObject([{ type: "add-learner" }]);
  });

  test("refuses an addition immediately while a required member is down", () => {
    const rig = new Rig();
    rig.connectedSinceMs = null;
    expect(rig.submit(add()).outcome).toBe(EtcdErrors.unhealthy.message);
  });

  test("validates a change against the result of the previous one", () => {
    const rig = new Rig();
    rig.submit(add("http://same:2380", true));
    const second = rig.submit(add("http://same:2380", true));
    expect(rig.proposed).toHaveLength(1);
    expect(second.outcome).toBe("");
    rig.apply();
    expect(rig.proposed).toHaveLength(1);
    expect(second.outcome).toBe(EtcdErrors.peerUrlExists.message);
  });

  test("reports an unknown outcome for a change that another entry replaced", () => {
    const rig = new Rig();
    const told = rig.submit(add());
    rig.apply(false);
    expect(told.outcome).toBe(EtcdErrors.timeoutDueToLeaderFail.message);
  });

  test.each([
    "TRANSFERRING",
    "NO_COMMIT_IN_TERM",
    "CHANGE_PENDING",
    "TOO_MUCH_UNCOMMITTED",
  ] as const)("delays a change that Raft cannot accept yet (%s)", (code) => {
    const rig = new Rig();
    rig.refusal = code;
    const told = rig.submit(add());
    rig.pass(100);
    expect(told.outcome).toBe("");
    rig.refusal = null;
    rig.pass(100);
    expect(rig.proposed).toHaveLength(1);
  });

  test("immediately refuses a change that Raft will never accept", () => {
    const rig = new Rig();
    rig.refusal = "LEARNER_BEHIND";
    rig.members.set(3n, { ...named(3n), isLearner: true });
    const told = rig.submit({ type: "promote", id: 3n });
    expect(told.outcome).toBe(EtcdErrors.learnerNotReady.message);
  });

  test("that is being removed transfers leadership first, and forwards the removal to its successor", async () => {
    const rig = new Rig();
    const told = rig.submit(removal(SELF));
    expect(rig.proposed).toEqual([]);
    rig.follow(OTHER);
    rig.handOvers[0]?.();
    await Promise.resolve();
    expect(rig.asked.map(({ to, body }) => [to, decodeMembershipRequest(body)])).toEqual([
      [OTHER, removal(SELF)],
    ]);
    // It never receives the entry that removes it.
    rig.answer({ kind: "changed", id: SELF, index: 99 });
    expect(told.outcome).toBe("1 changed at 99");
  });

  test("that is being removed and has no successor removes itself", async () => {
    const rig = new Rig();
    rig.submit(removal(SELF));
    rig.handOvers[0]?.();
    await Promise.resolve();
    expect(rig.proposed).toEqual([removal(SELF)]);
  });
});

describe("a follower", () => {
  test("forwards a change, and responds when it is also applied locally", () => {
    const rig = new Rig();
    rig.follow(OTHER);
    const told = rig.submit(add());
    expect(rig.proposed).toEqual([]);
    rig.answer({ kind: "changed", id: 7n, index: 11 });
    expect(told.outcome).toBe("");
    rig.apply(false);
    expect(told.outcome).toBe("7 changed at 11");
  });

  test("passes on the leader's refusal unchanged", () => {
    const rig = new Rig();
    rig.follow(OTHER);
    const told = rig.submit(add());
    rig.answer({ kind: "refused", error: EtcdErrors.unhealthy });
    expect(told.outcome).toBe(EtcdErrors.unhealthy.message);
  });

  test("retries only if the leader definitely did not receive the change, to avoid adding two members", () => {
    const rig = new Rig();
    rig.follow(OTHER);
    const told = rig.submit(add());
    rig.fail(false);
    rig.pass(100);
    expect(rig.asked).toHaveLength(2);
    rig.fail(true);
    rig.pass(100);
    expect(rig.asked).toHaveLength(2);
    expect(told.outcome).toBe(EtcdErrors.timeoutDueToLeaderFail.message);
  });

  test("tries the next leader if the first one has stepped down", () => {
    const rig = new Rig();
    rig.follow(OTHER);
    rig.submit(add());
    rig.answer({ kind: "not-leading" });
    rig.follow(3n);
    rig.pass(100);
    expect(rig.asked.map(({ to }) => to)).toEqual([OTHER, 3n]);
  });

  test("waits for a leader until the timeout", () => {
    const rig = new Rig();
    rig.follow(0n);
    const told = rig.submit(add());
    rig.pass(TIMEOUT_MS - 1);
    expect(told.outcome).toBe("");
    rig.pass(1);
    expect(told.outcome).toBe(EtcdErrors.timeout.message);
  });

  test("that receives a forwarded change responds that it is not the leader, and does not forward it", () => {
    const rig = new Rig();
    rig.follow(OTHER);
    const answers: (MembershipOutcome | null)[] = [];
    const body = encodePeerJson(add());
    rig.changes.onForwarded(body, (bytes) => answers.push(decodeMembershipOutcome(bytes)));
    expect(answers).toEqual([{ kind: "not-leading" }]);
    expect(rig.asked).toEqual([]);
  });
});

describe("a new voter", () => {
  const progress = (told: Partial<MemberProgress>): MemberProgress => ({
    ...{ id: 3n, match: 9, next: 10, state: "replicate", isActive: true },
    ...{ snapshotIndex: 0, takenBack: 0, isReachable: true },
    ...told,
  });
  function learning(told: Partial<MemberProgress>, isLearner = false): Rig {
    const rig = new Rig();
    rig.members.set(3n, { ...named(3n), isLearner });
    rig.raft.membership.learners.push(3n);
    rig.raft.progress.push(progress(told));
    rig.pass(100);
    return rig;
  }

  test("is promoted automatically once it is active and has caught up", () => {
    expect(learning({}).proposed).toEqual([{ type: "promote", id: 3n }]);
  });

  test.each([
    { why: "it has not responded recently", told: { isActive: false } },
    { why: "it is being sent a snapshot", told: { state: "snapshot" } },
  ] as const)("waits while $why", ({ told }) => {
    expect(learning(told).proposed).toEqual([]);
  });

  test("is not promoted automatically if it was added as a learner", () => {
    expect(learning({}, true).proposed).toEqual([]);
  });

  test("delays a removal until its promotion, and the removal is refused if that takes too long", () => {
    const rig = new Rig();
    for (const id of [3n, 4n]) rig.members.set(id, named(id));
    rig.raft.membership.voters.push(3n);
    const outcomes = [rig.submit(removal(OTHER))];
    rig.pass(TIMEOUT_MS / 2 - 1);
    expect([rig.proposed, outcomes[0]]).toEqual([[], { outcome: "" }]);
    rig.pass(1);
    expect(outcomes[0]?.outcome).toBe(EtcdErrors.notEnoughStartedMembers.message);
    rig.submit(removal(OTHER));
    rig.raft.membership.voters.push(4n);
    rig.pass(100);
    expect(rig.proposed).toEqual([removal(OTHER)]);
  });

  test("waits while another change is in progress", () => {
    const rig = new Rig();
    rig.submit(add());
    rig.members.set(3n, named(3n));
    rig.raft.membership.learners.push(3n);
    rig.raft.progress.push(progress({}));
    rig.pass(100);
    expect(rig.proposed).toMatchObject([{ type: "add-learner" }]);
  });
});

describe("pending changes", () => {
  test("are limited to 64", () => {
    const rig = new Rig();
    rig.follow(0n);
    for (let count = 0; count < 64; count += 1) rig.submit(add());
    expect(rig.submit(add()).outcome).toBe(EtcdErrors.tooManyRequests.message);
    expect(rig.changes.pending).toBe(64);
  });

  test("are each rejected once when the member stops", () => {
    const rig = new Rig();
    const proposed = rig.submit(add());
    const waiting = rig.submit(add("http://other:2380"));
    rig.changes.close();
    rig.apply();
    expect([proposed.outcome, waiting.outcome]).toEqual(Array(2).fill(EtcdErrors.stopped.message));
  });

  test("are refused if a peer's request is malformed", () => {
    const rig = new Rig();
    const answers: (MembershipOutcome | null)[] = [];
    rig.changes.onForwarded(Buffer.from("{}"), (bytes) =>
      answers.push(decodeMembershipOutcome(bytes)),
    );
    expect(answers).toMatchObject([{ kind: "refused" }]);
    expect(rig.changes.pending).toBe(0);
  });
});
