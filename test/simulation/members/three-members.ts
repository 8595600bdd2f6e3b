import assert from "node:assert/strict";
import { CommandKind } from "@conclave/state-machine";
import { Cluster, type SimulatedMember } from "@conclave/testing/cluster";
import { PutRequest } from "@conclave/wire";

/** A simulated cluster with default timeouts, driven step by step. */
export class ThreeMembers {
  readonly cluster: Cluster;

  static async start(seed: number): Promise<ThreeMembers> {
    const three = new ThreeMembers(seed);
    for (const member of three.cluster.members) member.start();
    await three.until(() => three.isWhole);
    return three;
  }

  private constructor(seed: number) {
    this.cluster = new Cluster({
      seed,
      size: 3,
      disk: { syncMsMax: 2, flushMsMax: 50 },
      network: { delayMsMax: 2 },
      heartbeatIntervalMs: 100,
      electionTimeoutMs: 1_000,
      preVote: true,
      snapshotCount: 1_000,
      keptEntriesMax: 1_000,
    });
  }

  get nowMs(): number {
    return this.cluster.clock.nowMs();
  }

  get leader(): SimulatedMember {
    const leader = this.cluster.running.find(({ node }) => node?.consensus.isLeading);
    assert(leader !== undefined, "there is no leader");
    return leader;
  }

  get followers(): SimulatedMember[] {
    return this.cluster.members.filter((member) => member !== this.leader);
  }

  /** Whether there is one leader, and every member knows it and is connected to the others. */
  get isWhole(): boolean {
    const nodes = this.cluster.members.map(({ node }) => node);
    const leader = nodes.find((node) => node?.consensus.isLeading)?.id;
    return nodes.every(
      (node) => node?.peers.links.connected.length === 2 && node.consensus.raft.leader === leader,
    );
  }

  /** @returns the time that passed, in milliseconds */
  async until(isDone: () => boolean, msMax = 60_000): Promise<number> {
    const startedMs = this.nowMs;
    const isReached = await this.cluster.run(startedMs + msMax, { onEvent() {} }, isDone);
    assert(isReached, `the condition was not met within ${msMax} ms`);
    return this.nowMs - startedMs;
  }

  async pass(ms: number): Promise<void> {
    await this.cluster.run(this.nowMs + ms, { onEvent() {} });
  }

  /** Waits for the value that `start` passes to its callback. */
  async result<T>(start: (done: (value: T) => void) => void): Promise<T> {
    const values: T[] = [];
    start((value) => values.push(value));
    await this.until(() => values.length > 0);
    return values[0] as T;
  }

  /** @returns "ok", or the error message */
  put({ node }: SimulatedMember): Promise<string> {
    const body = PutRequest.encode({ key: Buffer.from("key"), value: Buffer.from("value") });
    return this.result((done) =>
      node?.consensus.propose(CommandKind.PUT, body, {
        onResult: () => done("ok"),
        onRefused: ({ message }) => done(message),
      }),
    );
  }

  /** Drops all packets between members, until `network.heal()`. */
  cutAll(): void {
    const { members, network } = this.cluster;
    for (const from of members) for (const to of members) network.cut(from.name, to.name);
  }
}
