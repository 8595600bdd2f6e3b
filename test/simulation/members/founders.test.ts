// @module-tag membership
// @module-tag needs/cpu

/**
 * Checks the rule R22 of ../checks/README.md. The argument is in
 * docs/inside/why-repair-is-safe.md, "Founders without data".
 */
import assert from "node:assert";
import { nextBelow, nextChance, type Prng, seededPrng } from "@conclave/base";
import { printReplayOnFailure, testSeeds } from "@conclave/base/testing";
import type { SimulatedMember } from "@conclave/testing/cluster";
import { expect, test } from "vitest";
import { SmallCluster } from "./small-cluster.ts";

/** Founders under a supervisor, whose directories are checked after every event. */
class Founders {
  readonly small: SmallCluster;
  readonly members: readonly SimulatedMember[];
  /** Those that were rejected since they were last recreated. */
  readonly rejected = new Set<SimulatedMember>();
  /** The event at which each directory was created, and at which it got its first term. */
  readonly #createdAt = new Map<SimulatedMember, number>();
  readonly #votedAt = new Map<SimulatedMember, number>();
  #events = 0;

  constructor(size: number, seed: number) {
    this.small = new SmallCluster(size, seed);
    this.members = this.small.cluster.members;
  }

  get hasVote(): boolean {
    return this.#votedAt.size > 0;
  }

  start(member: SimulatedMember): void {
    if (member.refusal !== null) this.rejected.add(member);
    member.refusal = null;
    if (!member.isUp) member.start();
  }

  recreate(member: SimulatedMember): void {
    if (member.isUp) member.crash();
    member.recreate();
    member.refusal = null;
    this.rejected.delete(member);
    this.#votedAt.delete(member);
    this.#createdAt.set(member, this.#events);
  }

  /** Drops all calls of `from` to `to`, and of `to` to `from`. */
  separate(from: SimulatedMember, to: SimulatedMember): void {
    this.small.cluster.network.cut(from.name, to.name);
    this.small.cluster.network.cut(to.name, from.name);
  }

  pass(ms: number, isDone?: () => boolean): Promise<boolean> {
    const { cluster } = this.small;
    return cluster.run(cluster.clock.nowMs() + ms, { onEvent: () => this.#check() }, isDone);
  }

  /** Heals the network, and keeps restarting the members that exit. */
  async supervise(ms: number, isDone: () => boolean = () => false): Promise<boolean> {
    this.small.cluster.network.heal();
    for (let leftMs = ms; leftMs > 0; leftMs -= 1_000) {
      for (const member of this.members) this.start(member);
      if (await this.pass(1_000, isDone)) return true;
    }
    return false;
  }

  /**
   * A member that votes twice, or founds a second cluster, does so on a directory that is younger
   * than a vote that another member still has.
   */
  #check(): void {
    this.#events += 1;
    for (const member of this.members) {
      const term = member.node?.consensus.raft.term;
      // A crash loses a term that was not durable, of which no other member has heard.
      if (term === 0) this.#votedAt.delete(member);
      if (!term || this.#votedAt.has(member)) continue;
      const createdAt = this.#createdAt.get(member) ?? 0;
      for (const [other, votedAt] of this.#votedAt) {
        assert(
          createdAt < votedAt,
          `R22: ${member.name} lost its data, and ${other.name} has some`,
        );
      }
      this.#votedAt.set(member, this.#events);
    }
  }
}

async function breakAtRandom(founders: Founders, prng: Prng): Promise<void> {
  const { members, small } = founders;
  const draw = (): SimulatedMember => members[nextBelow(prng, members.length)]!;
  const pauseMsMax = [30, 300, 1_500][nextBelow(prng, 3)]!;
  for (let steps = 5 + nextBelow(prng, 40); steps > 0; steps -= 1) {
    const [member, other, kind] = [draw(), draw(), nextBelow(prng, 10)];
    if (kind < 2) founders.recreate(member);
    else if (kind < 3 && member.isUp) member.crash();
    else if (kind < 4 && member !== other) founders.separate(member, other);
    else if (kind < 5) small.cluster.network.heal();
    for (const each of members) if (nextChance(prng, 0.6)) founders.start(each);
    await founders.pass(nextBelow(prng, pauseMsMax));
  }
}

test.each(testSeeds(1, 30))(
  "founders that are killed and recreated form one cluster, and never a second (seed %i)",
  async (seed) => {
    printReplayOnFailure(seed);
    const founders = new Founders(seed % 3 === 0 ? 5 : 3, seed);
    const { members, rejected, small } = founders;
    await breakAtRandom(founders, seededPrng(seed));
    // A member that votes before it hears of a recreation rejects it, so all of them restart.
    for (const member of members) if (member.isUp) member.kill();
    const { hasVote } = founders;
    const isFormed = (): boolean => members.every(({ isReady }) => isReady);
    await founders.supervise(5_000, isFormed);
    const isSettled = (): boolean =>
      hasVote ? rejected.size > members.length / 2 || small.leader !== undefined : isFormed();
    expect(isSettled() || (await founders.supervise(20_000, isSettled))).toBe(true);
  },
);

/** Three founders of which `pending` has not started, while the other two know each other. */
async function withPendingFounder() {
  const founders = new Founders(3, 1);
  const [first, second, pending] = [0, 1, 2].map((at) => founders.small.member(at));
  pending!.kill();
  await founders.pass(1_000);
  return { founders, first: first!, second: second!, pending: pending! };
}

test("a founder that is recreated while another is pending is not rejected", async () => {
  const { founders, first } = await withPendingFounder();
  founders.recreate(first);
  founders.start(first);
  await founders.pass(3_000);
  const isFormed = () => founders.members.every(({ isReady }) => isReady);
  expect(await founders.supervise(10_000, isFormed)).toBe(true);
  expect(founders.rejected.size).toBe(0);
});

test("a recreated founder that is the last with data rejects the others", async () => {
  const { founders, first, second, pending } = await withPendingFounder();
  // Its earlier directory has approved the second, which has no other reason to ask it again.
  founders.recreate(first);
  await founders.supervise(10_000, () => founders.members.every(({ isReady }) => isReady));
  first.kill();
  founders.recreate(second);
  founders.recreate(pending);
  await founders.supervise(6_000);
  expect([...founders.rejected].map(({ name }) => name).sort()).toEqual(["m2", "m3"]);
});

test("a rejected founder still approves the founder that completes the majority", async () => {
  const { founders, first, second, pending } = await withPendingFounder();
  founders.start(pending);
  await founders.pass(5_000, () => [first, second].every(({ node }) => !node!.peers.isFounding));
  pending.kill();
  expect(await founders.pass(10_000, () => first.isReady && second.isReady)).toBe(true);
  founders.recreate(first);
  founders.start(pending);
  await founders.pass(3_000);
  expect(pending.node!.peers.isFounding).toBe(true);
  founders.start(first);
  expect(await founders.pass(10_000, () => second.isReady && pending.isReady)).toBe(true);
});
