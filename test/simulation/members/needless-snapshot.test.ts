// @module-tag consensus
// @module-tag needs/cpu

import { expect, test } from "vitest";
import { SmallCluster } from "./small-cluster.ts";

test("a follower that already has the leader's snapshot completes a majority", async () => {
  const small = new SmallCluster(3, 1, 5);
  const { members, network } = small.cluster;
  await small.until("a leader", () => small.leader?.node?.consensus.isLeading === true);
  const leader = small.leader!;
  const follower = members.find((member) => member !== leader)!;
  const third = members.findLast((member) => member !== leader)!;
  await small.pass(1_000);
  follower.crash();
  for (let at = 0; at < 60; at += 1) await small.put(`key ${at}`, "value");
  await small.pass(5_000);

  // The follower installs a snapshot, but none of its responses reaches the leader.
  follower.start();
  await small.until("a snapshot", () => small.hasLogged("receiving a snapshot"));
  network.cut(follower.name, leader.name);
  await small.until("the snapshot is installed", () => follower.snapshotsInstalled > 0);
  network.reset(1);
  network.heal();
  await small.pass(2_000);

  // Nothing can be committed without the follower, so the leader has no newer snapshot to send.
  third.crash();
  expect(await small.put("key", "value")).toBe(true);
  expect(small.leader?.name).toBe(leader.name);
  expect(follower.snapshotsInstalled).toBe(1);
});
