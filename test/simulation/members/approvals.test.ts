// @module-tag membership
// @module-tag needs/cpu

import type { SimulatedMember } from "@conclave/testing/cluster";
import { expect, test, vi } from "vitest";
import { SmallCluster } from "./small-cluster.ts";

/** A cluster with an identity, and a member that knows its peers but gets no Raft messages. */
async function clusterWithEmptyMember() {
  const small = new SmallCluster(3, 1);
  const [empty, others] = [small.member(0), [small.member(1), small.member(2)]];
  for (const { name } of others) small.cluster.tampering.set(name, empty.name, { drop: 1 });
  const isKnown = (): boolean => others.every((other) => other.isKnownTo(empty));
  await small.until("an identity", () => isKnown() && others.every(hasIdentity));
  return { small, empty, others, isKnown };
}

function hasIdentity({ node }: SimulatedMember): boolean {
  return node !== null && node.peers.identity() !== null;
}

function restart(member: SimulatedMember): void {
  member.kill();
  member.start();
}

test.each(["empty", "not durable"])(
  "a member whose log is %s approves a start only once it has recorded it",
  async (log) => {
    const { small, empty, others } = await clusterWithEmptyMember();
    const { troubles } = empty.disk;
    if (log === "not durable") {
      small.cluster.tampering.end();
      await small.until("an entry", () => empty.node!.consensus.raft.lastIndex > 0);
      troubles.isHanging = true;
    }
    troubles.isFull = true;
    const follower = others.find((other) => other !== small.leader)!;
    restart(follower);
    await small.pass(2_000);
    expect(small.hasLogged("cannot record the start of a peer")).toBe(true);
    expect(follower.isKnownTo(empty)).toBe(false);
    troubles.end();
    await small.until("the approval", () => follower.isKnownTo(empty));
  },
);

test("a member that restarts with an empty log and outdated approvals catches up", async () => {
  const { small, empty, others, isKnown } = await clusterWithEmptyMember();
  // On a full disk, 0.9.0 approves the next starts, and leaves the directory as it is now.
  const outdated = empty.copyDurably();
  for (const other of others) restart(other);
  await small.until("the approvals", () => isKnown() && small.leader !== undefined);
  await small.pass(2_000);
  empty.crash();
  empty.disk.putBack(outdated);
  await small.pass(5_000);
  small.cluster.tampering.end();
  empty.start();
  await small.until("all have the state", () => small.isConsistent, 2_000);
  expect(await small.put("key", "value", empty)).toBe(true);
});

test("a restarted member learns of a start that it could not record on a full disk", async () => {
  const small = new SmallCluster(3, 1);
  await small.until("an identity", () => small.cluster.members.every(hasIdentity));
  await small.pass(2_000);
  const [member, peer] = small.cluster.members.filter((each) => each !== small.leader);
  member!.disk.troubles.isFull = true;
  restart(peer!);
  await small.pass(2_000);
  expect(small.hasLogged("cannot record the start of a peer")).toBe(true);
  member!.kill();
  member!.disk.troubles.end();
  member!.start();
  using received = vi.spyOn(small.leader!.node!.peers, "onMessage");
  await small.pass(1_000);
  const [, boot] = received.mock.calls.find(([{ from }]) => from === peer!.id)!;
  expect(member!.node!.peers.admits(peer!.id, boot, true)).toBe(true);
});

test("a member accepts the snapshot of a leader of its identity that cannot approve it", async () => {
  const small = new SmallCluster(3, 1, 10);
  const { members } = small.cluster;
  await small.until("an identity", () => members.every(hasIdentity));
  await small.pass(2_000);
  const leader = small.leader!;
  const behind = members.find((member) => member !== leader)!;
  behind.crash();
  // Without this file, only the identity shows that the leader is of the same cluster.
  const copy = behind.copyDisk();
  await behind.disk.troubles.over(copy.log).remove("/member/acquaintances");
  behind.disk.putBack(copy);
  await small.work(100);
  await small.pass(2_000);
  leader.disk.troubles.isHanging = true;
  behind.start();
  await small.until("a snapshot", () => behind.snapshotsInstalled > 0);
  expect([small.leader?.name, behind.isKnownTo(leader)]).toEqual([leader.name, false]);
});

test("an unverified identity is tolerated only from a peer that has approved this member", async () => {
  const small = new SmallCluster(3, 1);
  await small.until("an identity", () => small.cluster.members.every(hasIdentity));
  using received = vi.spyOn(small.leader!.node!.peers, "onMessage");
  await small.pass(2_000);
  const [member, peer] = small.cluster.members.filter((each) => each !== small.leader);
  const [, boot] = received.mock.calls.find(([{ from }]) => from === peer!.id)!;
  const tolerates = (isUnverified: boolean): boolean =>
    member!.node!.peers.toleratesOtherIdentity(peer!.id, boot, isUnverified);
  peer!.disk.troubles.isHanging = true;
  restart(member!);
  await small.pass(2_000);
  expect(tolerates(true)).toBe(false);
  peer!.disk.troubles.end();
  await small.until("the approval", () => tolerates(true));
  expect(tolerates(false)).toBe(false);
});
