import type { Raft } from "@conclave/raft";
import type { Cluster, Observer, SimulatedMember } from "@conclave/testing/cluster";
import { Probes } from "../probes.ts";
import { ClusterShapes } from "./cluster-shapes.ts";
import { LeaderClocks } from "./leader-clocks.ts";
import { RaftChecks } from "./raft.ts";
import { StateChecks } from "./state.ts";

type MemberNode = NonNullable<SimulatedMember["node"]>;

/** Everything that is checked while a run goes on. */
export class LiveChecks implements Observer {
  readonly raft: RaftChecks;
  readonly state: StateChecks;
  readonly clocks: LeaderClocks;
  readonly probes = new Probes();
  readonly #shapes: ClusterShapes;
  /** The highest term of which a member has applied an entry. */
  #committedTerm = 0;

  constructor(cluster: Cluster) {
    this.raft = new RaftChecks();
    this.state = new StateChecks(() => cluster.clock.nowMs());
    this.clocks = new LeaderClocks(() => cluster.clock.nowMs());
    this.#shapes = new ClusterShapes(this.probes, this.raft);
  }

  /** Hashes of the shapes that the cluster was seen in. */
  get states(): readonly number[] {
    return this.#shapes.hashes;
  }

  /** Terms that had a leader. */
  get leaderCount(): number {
    return this.#shapes.leaderCount;
  }

  /** A member came up, and does not take part yet. */
  onBooted(member: SimulatedMember, node: MemberNode): void {
    const { raft } = node.consensus;
    const { machine } = node.state;
    this.raft.onBooted(member, raft);
    if (member.forgot === null) this.#lookAtBoot(member, node);
    this.state.onBooted(member, machine);
  }

  #lookAtBoot(
    { recovered }: SimulatedMember,
    { consensus: { raft }, state: { machine } }: MemberNode,
  ): void {
    const { probes } = this;
    if (raft.lastIndex > machine.appliedIndex)
      probes.hit("a member boots with a log ahead of its state");
    if (recovered !== null && recovered.tornBytes > 0) probes.hit("a torn write is cut from a log");
    if (this.#shapes.isBehindKeptLogs(raft)) probes.hit("a member boots behind the kept log");
    if (raft.isRecovering) probes.hit("a member lacks entries that its disk lost");
    const takeReady = raft.takeReady.bind(raft);
    raft.takeReady = () => {
      const ready = takeReady();
      if (ready === null) return null;
      if (ready.refusedReads.length > 0) probes.hit("a read is refused by consensus");
      if (ready.isRecovered) probes.hit("a member has again what its disk lost");
      return ready;
    };
  }

  onEvent(cluster: Cluster): void {
    let hasMoved = false;
    for (const member of cluster.members) {
      const raft: Raft | undefined = member.node?.consensus.raft;
      if (raft !== undefined && this.raft.look(member, raft)) hasMoved = true;
      const appliedTerm = member.node?.state.machine.appliedTerm ?? 0;
      this.#committedTerm = Math.max(this.#committedTerm, appliedTerm);
      // A deposed leader can end no lease once a later term has committed an entry.
      this.clocks.onRole(member, raft?.role === "leader" && raft.term >= this.#committedTerm);
    }
    if (hasMoved || this.#shapes.isMemberCountNew(cluster)) this.#shapes.look(cluster);
  }
}
