// @module-tag leases
// @module-tag needs/cpu

import { CommandKind } from "@conclave/state-machine";
import type { SimulatedMember } from "@conclave/testing/cluster";
import { LeaseRevokeRequest } from "@conclave/wire";
import { expect, test } from "vitest";
import { ThreeMembers } from "./three-members.ts";

const LEASE = 7n;
const TTL_MS = 2_000;
const NEW_TTL_MS = 60_000;
const IGNORED = { onResult() {}, onRefused() {} };

function grant({ node }: SimulatedMember, ttlMs: number, done: (outcome: string) => void): void {
  node?.leases.grant(ttlMs / 1_000, LEASE, {
    onResult: (result) => done(result.kind === "refused" ? result.refusal : "granted"),
    onRefused: ({ message }) => done(message),
  });
}

function revoke({ node }: SimulatedMember): void {
  const body = LeaseRevokeRequest.encode({ ID: LEASE });
  node?.consensus.propose(CommandKind.LEASE_REVOKE, body, IGNORED);
}

/** The lease is 50 ms from its deadline, and from now on a commit takes several heartbeats. */
async function withExpiringLease(): Promise<ThreeMembers> {
  const three = await ThreeMembers.start(1);
  expect(await three.result((done) => grant(three.leader, TTL_MS, done))).toBe("granted");
  await three.pass(TTL_MS - 50);
  for (const { disk } of three.cluster.members) disk.troubles.slowMs = 300;
  return three;
}

function ttlsOf({ cluster }: ThreeMembers): (number | undefined)[] {
  return cluster.members.map(({ node }) => node?.state.machine.lease(LEASE)?.ttlSeconds);
}

test.each([
  { through: "the leader", isLeaderChanged: false },
  { through: "a follower", isLeaderChanged: false },
  { through: "the leader", isLeaderChanged: true },
  { through: "a follower", isLeaderChanged: true },
])(
  "an expiry spares a lease whose id is granted again through $through (leader change: $isLeaderChanged)",
  async ({ through, isLeaderChanged }) => {
    const three = await withExpiringLease();
    const { leader, followers } = three;
    const member = through === "the leader" ? leader : followers[0]!;
    const outcomes: string[] = [];
    revoke(member);
    grant(member, NEW_TTL_MS, (outcome) => outcomes.push(outcome));
    await three.pass(200);
    if (isLeaderChanged) void leader.node?.consensus.handOver();
    await three.pass(10_000);
    expect(outcomes).toEqual(["granted"]);
    expect(ttlsOf(three)).toEqual([60, 60, 60]);
  },
);

test("an expiry that waits for a failing leadership transfer spares a lease that reuses the id", async () => {
  const three = await ThreeMembers.start(1);
  const { leader, followers } = three;
  await three.result((done) => grant(leader, TTL_MS, done));
  await three.pass(TTL_MS - 300);
  followers[0]!.pause(5_000);
  void leader.node?.consensus.moveLeader(followers[0]!.id);
  revoke(leader);
  expect(await three.result((done) => grant(leader, NEW_TTL_MS, done))).toBe("granted");
  await three.pass(10_000);
  expect(ttlsOf(three)).toEqual([60, 60, 60]);
});

test.each(["the leader", "a follower"])(
  "a lease expires although grants of its id keep arriving through %s",
  async (through) => {
    const three = await withExpiringLease();
    const member = through === "the leader" ? three.leader : three.followers[0]!;
    const outcomes = new Set<string>();
    for (let sent = 0; sent < 100 && !outcomes.has("granted"); sent += 1) {
      grant(member, NEW_TTL_MS, (outcome) => outcomes.add(outcome));
      await three.pass(50);
    }
    expect([...outcomes]).toEqual(["leaseExists", "granted"]);
    await three.pass(10_000);
    expect(ttlsOf(three)).toEqual([60, 60, 60]);
    expect(await three.put(member)).toBe("ok");
  },
);
