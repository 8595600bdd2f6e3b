// @module-tag membership
// @module-tag needs/cpu

import { JOIN_WAIT_MS, type MembershipRequest } from "@conclave/server/simulation";
import { Cluster, type SimulatedMember } from "@conclave/testing/cluster";
import { expect, test } from "vitest";

const WAIT_MS = 60_000;

/** A simulated cluster with sequential membership changes and no faults. */
class FaultFreeCluster {
  readonly cluster = new Cluster({
    seed: 1,
    size: 1,
    disk: { syncMsMax: 2, flushMsMax: 50 },
    network: { delayMsMax: 5 },
    heartbeatIntervalMs: 100,
    electionTimeoutMs: 1_000,
    preVote: true,
    snapshotCount: 1_000,
    keptEntriesMax: 10,
  });

  async until(isDone: () => boolean, ms = WAIT_MS): Promise<void> {
    const { clock } = this.cluster;
    expect(await this.cluster.run(clock.nowMs() + ms, { onEvent() {} }, isDone)).toBe(true);
  }

  async pass(ms: number): Promise<void> {
    const { clock } = this.cluster;
    await this.cluster.run(clock.nowMs() + ms, { onEvent() {} });
  }

  get leader(): SimulatedMember | undefined {
    return this.cluster.running.find(({ node }) => node?.consensus.raft.role === "leader");
  }

  /** Retries until the change succeeds, because the cluster may have to be healthy for a while first. */
  async change(request: MembershipRequest): Promise<bigint> {
    let id: bigint | null = null;
    let isAsked = false;
    await this.until(() => {
      const changes = this.leader?.node?.membership.changes;
      if (isAsked || changes === undefined) return id !== null;
      isAsked = true;
      changes.submit(request, {
        onChanged: (changed) => {
          id = changed.id;
        },
        onRefused: () => {
          isAsked = false;
        },
      });
      return false;
    });
    return id ?? 0n;
  }

  /** A member that was added, and has not been started. */
  async added(): Promise<SimulatedMember> {
    const at = this.cluster.members.length + 1;
    const peerUrls = [`http://joiner${at}:2380`];
    return this.cluster.join(await this.change({ type: "add", peerUrls, isLearner: false }));
  }

  async grown(): Promise<SimulatedMember> {
    const member = await this.added();
    member.start();
    await this.until(() => member.node?.consensus.raft.role === "follower");
    return member;
  }

  async remove({ id }: SimulatedMember): Promise<void> {
    await this.change({ type: "remove", id });
  }
}

/** A cluster whose only founding member has been replaced. */
async function withoutFounder() {
  const calm = new FaultFreeCluster();
  const [founder] = calm.cluster.members;
  if (founder === undefined) throw new Error("a cluster has members");
  founder.start();
  await calm.until(() => calm.leader !== undefined);
  const successor = await calm.grown();
  await calm.remove(founder);
  await calm.until(() => founder.isRemoved);
  return { calm, successor };
}

test("a member that is removed before it receives anything learns of its removal from its peers, even if the founders are gone", async () => {
  const { calm } = await withoutFounder();
  const newMember = await calm.added();
  await calm.remove(newMember);
  newMember.start();
  await calm.until(() => newMember.isRemoved);
});

test("a new member exits with an error after five minutes if none of its peers is reachable", async () => {
  const { calm, successor } = await withoutFounder();
  const newMember = await calm.added();
  await calm.remove(newMember);
  successor.kill();
  newMember.start();
  await calm.pass(JOIN_WAIT_MS - 1_000);
  expect(newMember.isUp).toBe(true);
  await calm.until(() => !newMember.isUp);
  expect(newMember.isRemoved).toBe(false);
  expect(calm.cluster.trace.lastLines.join("\n")).toMatch(
    /fails: the new member [0-9a-f]+ received nothing from its cluster for 5 minutes/,
  );
});

test("a new member waits indefinitely once it has received something", async () => {
  const { calm, successor } = await withoutFounder();
  const second = await calm.grown();
  successor.kill();
  await calm.pass(3 * JOIN_WAIT_MS);
  expect(second.isUp).toBe(true);
});
