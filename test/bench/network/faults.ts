import type { MemberProcess } from "../../support/member-process.ts";
import type { ProcessCluster } from "../../support/process-cluster.ts";

/** The name of the virtual address in front of the members. */
export const SERVICE = "service";

/** The roles before the fault. */
export interface Scene {
  readonly cluster: ProcessCluster;
  readonly leader: MemberProcess;
  readonly follower: MemberProcess;
  /** Waits, unless this is a smoke test. */
  pause(ms: number): Promise<void>;
}

export interface NetworkFault {
  readonly title: string;
  /** Whether the clients know only {@link SERVICE}, instead of every member. */
  readonly hasOneAddress?: boolean;
  /** Resolves at the moment from which the recovery is timed. */
  inject(scene: Scene): Promise<void>;
}

export const FAULTS: readonly NetworkFault[] = [
  {
    title: "the leader's host vanishes",
    inject: ({ cluster, leader }) => cluster.vanish(leader),
  },
  {
    title: "a follower vanishes, and starts 2 s later under a new address",
    async inject({ cluster, follower, pause }) {
      await cluster.vanish(follower);
      await pause(2_000);
      await cluster.network.move(follower.name);
      follower.start();
    },
  },
  {
    title: "a partition between the leader and its peers heals after 14 s",
    async inject({ cluster, leader, pause }) {
      const peers = cluster.othersThan(leader).map(({ name }) => name);
      await cluster.network.partition([leader.name], peers);
      await pause(14_000);
      await cluster.network.heal();
    },
  },
  {
    title: "a firewall forgets all connections",
    inject: ({ cluster }) => cluster.network.forgetConnections(),
  },
  {
    title: "a follower's host vanishes behind one address, which sends it no new connections",
    hasOneAddress: true,
    async inject({ cluster, follower }) {
      const healthy = cluster.othersThan(follower).map(({ name }) => name);
      await cluster.network.balance(SERVICE, healthy);
      await cluster.vanish(follower);
    },
  },
];
