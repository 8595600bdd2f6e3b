// @module-tag consensus
// @module-tag needs/cpu

import { testSeeds } from "@conclave/base/testing";
import { expect, test } from "vitest";
import { ThreeMembers } from "./three-members.ts";

const SEEDS = testSeeds(1, 5);

async function settled(seed: number): Promise<ThreeMembers> {
  const three = await ThreeMembers.start(seed);
  await three.pass(1_000 + 30 * (seed % 20));
  return three;
}

test.each(SEEDS)("writes succeed within 2 s after the leader is killed (seed %i)", async (seed) => {
  const three = await settled(seed);
  const { leader, followers, nowMs } = three;
  leader.kill();
  await three.until(() => followers.some(({ node }) => node?.consensus.isLeading));
  for (const follower of followers) expect(await three.put(follower)).toBe("ok");
  expect(three.nowMs - nowMs).toBeLessThan(2_000);
});

test.each(SEEDS)(
  "a hand-over fails no write, and delays none by 100 ms (seed %i)",
  async (seed) => {
    const three = await settled(seed);
    const { leader, cluster } = three;
    void leader.node!.consensus.handOver();
    for (let turn = seed; turn < seed + 6; turn += 1) {
      const { nowMs } = three;
      expect(await three.put(cluster.members[turn % 3]!)).toBe("ok");
      expect(three.nowMs - nowMs).toBeLessThan(100);
    }
    expect(three.leader).not.toBe(leader);
  },
);

test.each(SEEDS)("a pause of all members at once causes no election (seed %i)", async (seed) => {
  const three = await settled(seed);
  const terms = () => three.cluster.members.map(({ node }) => node?.consensus.raft.term);
  const before = terms();
  for (let round = 0; round < 5; round += 1) {
    for (const member of three.cluster.members) member.pause(1_500);
    await three.pass(5_000 + 20 * round);
  }
  expect(terms()).toEqual(before);
});

test.each(SEEDS)("a leader hands over just after a quorum check (seed %i)", async (seed) => {
  const three = await settled(seed);
  const { leader } = three;
  const { consensus } = leader.node!;
  const isJustChecked = () => consensus.raft.progress.every(({ isActive }) => !isActive);
  await three.until(isJustChecked);
  expect(isJustChecked()).toBe(true);
  void consensus.handOver();
  await three.pass(100);
  expect(three.leader).not.toBe(leader);
});

test.each(SEEDS)("a leader does not wait for dead successors (seed %i)", async (seed) => {
  const three = await settled(seed);
  const { consensus } = three.leader.node!;
  await three.until(() => consensus.raft.inner.electionElapsed === 0);
  await three.pass(500);
  for (const follower of three.followers) follower.kill();
  await three.until(() => consensus.raft.inner.electionElapsed === 0);
  expect(consensus.raft.role).toBe("leader");
  void consensus.handOver();
  expect(consensus.raft.transferTarget).toBe(0n);
});
