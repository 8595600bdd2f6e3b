// @module-tag leases
// @module-tag needs/cpu

import { expect, test, vi } from "vitest";
import { ThreeMembers } from "./three-members.ts";

const LEASE = 7n;
const TTL_MS = 25_000;

async function withLease(seed: number) {
  const three = await ThreeMembers.start(seed);
  await three.result<void>((done) =>
    three.leader.node?.leases.grant(TTL_MS / 1_000, LEASE, {
      onResult: () => done(),
      onRefused: ({ message }) => expect.unreachable(message),
    }),
  );
  const isExpired = (): boolean =>
    three.cluster.running.some(({ node }) => (node?.state.machine.leaseCounts.expired ?? 0) > 0);
  const renew = (): Promise<number | null> =>
    three.result((done) => three.leader.node?.leases.renew(LEASE, done));
  const transfer = async (): Promise<void> => {
    const { leader } = three;
    void leader.node?.consensus.handOver();
    await three.until(() => three.isWhole && three.leader !== leader);
  };
  const killLeader = async (): Promise<void> => {
    const { leader } = three;
    leader.kill();
    await three.pass(500);
    leader.start();
    await three.until(() => three.isWhole);
  };
  return { three, isExpired, renew, transfer, killLeader };
}

// etcd #9395
test.each([
  ["transfer", 1],
  ["killLeader", 2],
  ["killLeader", 3],
] as const)("an abandoned lease expires despite a %s every 8 s (seed %i)", async (change, seed) => {
  const world = await withLease(seed);
  const { three, isExpired } = world;
  const grantedMs = three.nowMs;
  const { cluster } = three;
  while (!(await cluster.run(three.nowMs + 8_000, { onEvent() {} }, isExpired))) {
    expect(three.nowMs - grantedMs).toBeLessThan(2 * TTL_MS);
    await world[change]();
  }
  expect(three.nowMs - grantedMs).toBeGreaterThanOrEqual(TTL_MS);
});

test.each([
  ["is transferred every 1.5 s", 0, 1_500],
  ["pauses for 1.5 s every 3 s", 1_500, 3_000],
])("an abandoned lease expires although the leader %s", async (_, pauseMs, everyMs) => {
  const { three, isExpired, transfer } = await withLease(1);
  const grantedMs = three.nowMs;
  while (!(await three.cluster.run(three.nowMs + everyMs, { onEvent() {} }, isExpired))) {
    expect(three.nowMs - grantedMs).toBeLessThan(3.5 * TTL_MS);
    if (pauseMs === 0) await transfer();
    else three.leader.pause(pauseMs);
  }
  expect(three.nowMs - grantedMs).toBeGreaterThanOrEqual(TTL_MS);
});

test("a renewal after a checkpoint is valid for the full TTL under the next leader", async () => {
  const { three, isExpired, renew, transfer, killLeader } = await withLease(1);
  await transfer();
  await three.pass(20_000);
  const renewedMs = three.nowMs;
  expect(await renew()).toBe(25);
  await killLeader();
  await three.until(isExpired);
  expect(three.nowMs - renewedMs).toBeGreaterThanOrEqual(TTL_MS);
});

test("time without a majority does not count against a lease", async () => {
  const { three, renew, transfer } = await withLease(1);
  await transfer();
  await three.pass(5_000);
  three.cutAll();
  three.leader.pause(40_000);
  await three.pass(45_000);
  three.cluster.network.heal();
  await three.until(() => three.isWhole);
  await three.pass(18_000);
  expect(await renew()).toBe(25);
});

test("a lease that is in use causes at most one write after a leader change", async () => {
  const { three, renew, transfer } = await withLease(1);
  await transfer();
  await three.pass(3_000);
  await renew();
  const { machine } = three.leader.node!.state;
  const { appliedIndex } = machine;
  for (let round = 0; round < 5; round += 1) {
    await three.pass(8_000);
    expect(await renew()).toBe(25);
  }
  expect(machine.appliedIndex).toBe(appliedIndex);
});

test("after a leader change, the renewals that a follower receives together share calls and commands", async () => {
  const { three, transfer, killLeader, isExpired } = await withLease(1);
  const ids = Array.from({ length: 200 }, (_, at) => BigInt(100 + at));
  const ignored = { onResult() {}, onRefused() {} };
  for (const id of ids) three.leader.node?.leases.grant(TTL_MS / 1_000, id, ignored);
  await three.pass(500);
  await transfer();
  await three.pass(20_000);
  const { leases, peers } = three.followers[0]!.node!;
  const calls = vi.spyOn(peers.links, "call");
  const proposals = vi.spyOn(three.leader.node!.consensus, "propose");
  const answers: (number | null)[] = [];
  for (const id of [LEASE, ...ids]) leases.renew(id, (ttl) => answers.push(ttl));
  const renewedMs = three.nowMs;
  await three.until(() => answers.length > ids.length);
  expect(new Set(answers)).toEqual(new Set([25]));
  expect(calls.mock.calls.filter(([, path]) => path.includes("LeaseRenew"))).toHaveLength(2);
  expect(proposals.mock.calls.length).toBeOneOf([1, 2]);

  await killLeader();
  await three.until(isExpired);
  expect(three.nowMs - renewedMs).toBeGreaterThanOrEqual(TTL_MS);
});

test("a pause of all members does not count against a lease", async () => {
  const { three, isExpired, renew } = await withLease(1);
  const { leader } = three;
  for (const member of three.cluster.running) member.pause(2 * TTL_MS);
  await three.pass(2 * TTL_MS + 1_000);
  expect(three.leader).toBe(leader);
  expect(await renew()).toBe(25);
  await three.until(isExpired);
});
