// @module-tag tooling
// @module-tag needs/cpu

import type { Cluster, SimulatedMember } from "@conclave/testing/cluster";
import { expect, test } from "vitest";
import { type ProbeName, Probes } from "../probes.ts";
import { ClusterShapes } from "./cluster-shapes.ts";
import { RaftChecks } from "./raft.ts";
import { threeMembers } from "./three-members.ts";

/** Longer than an election takes. Virtual ms. */
const CALM_MS = 3_000;

/** A cluster that is looked at after every event. */
class Looked {
  readonly #probes = new Probes();
  readonly cluster: Cluster;
  readonly shapes: ClusterShapes;

  constructor() {
    this.cluster = threeMembers({
      onBooted: (member, node) => checks.onBooted(member, node.consensus.raft),
    });
    const checks = new RaftChecks();
    this.shapes = new ClusterShapes(this.#probes, checks);
    for (const member of this.cluster.members) member.start();
  }

  get reached(): readonly ProbeName[] {
    return this.#probes.reached;
  }

  get leader(): SimulatedMember {
    const { running } = this.cluster;
    const leader = running.find(({ node }) => node?.consensus.raft.role === "leader");
    if (leader === undefined) throw new Error("nobody leads");
    return leader;
  }

  advance(ms: number = CALM_MS): Promise<boolean> {
    const onEvent = (): void => this.shapes.look(this.cluster);
    return this.cluster.run(this.cluster.clock.nowMs() + ms, { onEvent });
  }
}

test("an idle cluster has one leader and repeats a few states", async () => {
  const looked = new Looked();
  await looked.advance();
  const { hashes } = looked.shapes;
  expect(looked.shapes.leaderCount).toBe(1);
  await looked.advance();
  const more = looked.shapes.hashes.length - hashes.length;
  expect(more).toBeLessThan(hashes.length);
  expect(looked.reached).not.toContain("a second member leads");
});

test("records whether one member, a quorum or all members are down", async () => {
  const looked = new Looked();
  await looked.advance();
  const begun = new Set(looked.reached);
  for (const member of looked.cluster.members) {
    expect(looked.shapes.isMemberCountNew(looked.cluster)).toBe(false);
    member.crash();
    expect(looked.shapes.isMemberCountNew(looked.cluster)).toBe(true);
    looked.shapes.look(looked.cluster);
  }
  // They were all down before the first of them had read its disk.
  expect(begun).toContain("a quorum is down");
  expect(looked.reached).toContain("every member is down");
});

test("records the second leader after the first one crashes", async () => {
  const looked = new Looked();
  await looked.advance();
  looked.leader.crash();
  await looked.advance();
  expect(looked.shapes.leaderCount).toBe(2);
  expect(looked.reached).toContain("a second member leads");
});

test("records a leadership transfer in progress, and the deposed leader", async () => {
  const looked = new Looked();
  await looked.advance();
  void looked.leader.node?.consensus.handOver();
  await looked.advance();
  expect(looked.reached).toContain("a hand-over is under way");
  expect(looked.reached).toContain("a leader is deposed by its hand-over");
});

test("records an isolated leader that coexists with its successor", async () => {
  const looked = new Looked();
  await looked.advance();
  const { leader, cluster } = looked;
  leader.pause(2_000);
  await looked.advance();
  expect(looked.reached).toContain("two members believe that they lead");
  expect(cluster.running).toHaveLength(3);
});

test("records a member whose log ends before the leader's retained log begins", async () => {
  const looked = new Looked();
  await looked.advance();
  const raft = looked.leader.node?.consensus.raft;
  if (raft === undefined) throw new Error("the leader runs");
  expect(looked.shapes.isBehindKeptLogs(raft)).toBe(false);
  Object.defineProperty(raft, "firstIndex", { get: () => 50 });
  looked.shapes.look(looked.cluster);
  expect(looked.shapes.isBehindKeptLogs(raft)).toBe(true);
});
