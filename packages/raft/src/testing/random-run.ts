import { assert, nextBelow, nextChance, type Prng, seededPrng } from "@conclave/base";
import { replayCommand } from "@conclave/base/testing";
import type { RaftConfig } from "../config.ts";
import type { MembershipChangeType } from "../membership.ts";
import { isMember } from "../membership.ts";
import type { MemberId } from "../message.ts";
import { Cluster, type InFlight } from "./cluster.ts";
import { drawConfig, drawFaultRates, type FaultRates } from "./fault-rates.ts";
import type { SimulatedMember } from "./member.ts";

/** Event counts of a run, so that a test can require that rare events occurred. */
export interface RunReport {
  readonly committed: number;
  readonly elections: number;
  readonly crashes: number;
  readonly snapshots: number;
  readonly membershipChanges: number;
  readonly readsServed: number;
  readonly readsRefused: number;
  readonly truncations: number;
  /** Disks that lost entries, and members that then recovered. */
  readonly damages: number;
  readonly recoveries: number;
  /** Hash of all events in order. The same seed must produce the same hash (R20). */
  readonly traceHash: number;
}

/** A paused member, like a stopped process. Messages to it are queued. */
interface Pause {
  readonly member: SimulatedMember;
  readonly waiting: InFlight[];
}

const EVENTS_MAX = 1_500;
/** Probability per event that a pause ends. Most pauses last until another member leads. */
const WAKE_CHANCE = 0.002;
const LATE_WAKE_CHANCE = 0.01;
/** Number of messages kept for redelivery. */
const SENT_MAX = 64;
/** Maximum number of member ids in a run. */
const IDS_MAX = 7;

export class RandomRun {
  readonly cluster: Cluster;
  /** The latest events, for debugging a failure. */
  readonly trace: string[] = [];
  readonly #prng: Prng;
  readonly #rates: FaultRates;
  /** Removed members. Their ids are not reused. */
  readonly #removed = new Set<MemberId>();
  readonly #config: Partial<RaftConfig>;
  /** A sample of the sent messages, for redelivery. */
  readonly #sent: InFlight[] = [];
  #pause: Pause | null = null;
  #traceHash = 0;
  #nextId: bigint;
  #elections = 0;
  #crashes = 0;
  #snapshots = 0;
  #membershipChanges = 0;
  #truncations = 0;
  #damages = 0;
  #recoveries = 0;

  constructor(seed: number) {
    const prng = seededPrng(seed);
    this.#prng = prng;
    const voterCount = 1 + nextBelow(prng, 5);
    const voters = Array.from({ length: voterCount }, (_, index) => BigInt(index + 1));
    this.#nextId = BigInt(voterCount + 1);
    this.#rates = drawFaultRates(prng);
    this.#config = drawConfig(prng);
    this.cluster = new Cluster({ seed: seed + 0.5, voters, config: this.#config });
    this.cluster.onSend = (flying) => this.#remember(flying);
    this.cluster.onReady = (member, ready) => {
      if (ready.isRecovered) this.#recoveries += 1;
      const { roleChange, snapshot, membership, entries } = ready;
      if (roleChange?.role === "leader") this.#elections += 1;
      if (snapshot !== null) this.#snapshots += 1;
      if (membership !== null) this.#membershipChanges += 1;
      const { durable } = member;
      const first = entries[0];
      if (first !== undefined && first.index <= durable.snapshot.index + durable.entries.length) {
        this.#truncations += 1;
      }
      this.#note(
        () =>
          `  ${member.id}: ready ${ready.sequence} ${JSON.stringify(roleChange, bigints)} entries ${first?.index ?? "-"}+${entries.length} messages ${ready.messages.length}/${ready.durableMessages.length}`,
      );
    };
  }

  /** @throws InvariantViolation */
  run(): RunReport {
    for (let event = 0; event < EVENTS_MAX; event += 1) this.#event();
    this.#recover();
    return {
      committed: this.cluster.invariants.committedIndex,
      elections: this.#elections,
      crashes: this.#crashes,
      snapshots: this.#snapshots,
      membershipChanges: this.#membershipChanges,
      readsServed: this.cluster.servedReads,
      readsRefused: this.cluster.refusedReads,
      truncations: this.#truncations,
      damages: this.#damages,
      recoveries: this.#recoveries,
      traceHash: this.#traceHash,
    };
  }

  #event(): void {
    const { cluster } = this;
    const rates = this.#rates;
    if (this.#chance(rates.crash)) this.#crashOrRestart();
    if (this.#chance(rates.partition)) this.#changePartition();
    if (this.#chance(rates.stranding)) this.#strandLeader();
    this.#pauseOrWake();
    if (this.#chance(rates.membership)) this.#changeMembership();
    if (this.#chance(rates.compaction)) this.#compact();
    if (this.#chance(rates.replay)) this.#replay();
    const member = this.#any();
    if (member === null) return;
    if (member.writes.length > 0 && this.#chance(rates.diskSpeed)) {
      this.#note(() => `write ${member.id}`);
      cluster.finishWrite(member.id);
    }
    const draw = nextBelow(this.#prng, 100);
    if (draw < 70) this.#deliver();
    else if (draw < 85) this.#tick(member);
    else if (draw < 93) this.#propose();
    else if (draw < 98) this.#read(member);
    else if (draw < 99) this.#disturb(member);
    else this.#reportUnreachable(member);
  }

  #deliver(): void {
    const { flying } = this.cluster;
    if (flying.length === 0) return;
    const isReordered = this.#chance(this.#rates.reordering);
    const position = isReordered ? nextBelow(this.#prng, flying.length) : 0;
    const { message } = flying[position]!;
    if (message.to === this.#pause?.member.id) {
      this.#pause.waiting.push(...flying.splice(position, 1));
      return;
    }
    const isLost = this.#chance(this.#rates.loss);
    const again = this.#chance(this.#rates.duplication);
    this.#note(
      () =>
        `${isLost ? "lose" : "deliver"}${again ? " again" : ""} ${JSON.stringify(message, bigints)}`,
    );
    if (isLost) this.cluster.lose(position);
    else this.cluster.deliver(position, again);
  }

  #remember(flying: InFlight): void {
    const isSnapshot = flying.content !== null;
    if (this.#sent.length < SENT_MAX) this.#sent.push(flying);
    else if (isSnapshot || this.#chance(0.2)) this.#sent[nextBelow(this.#prng, SENT_MAX)] = flying;
  }

  /** Raft does not rely on TCP's guarantees, so any message may be delivered again at any time. */
  #replay(): void {
    // Snapshots are rare, and a late one can do the most damage.
    const snapshots = this.#sent.filter(({ content }) => content !== null);
    const choice = snapshots.length > 0 && this.#chance(0.5) ? snapshots : this.#sent;
    const flying = choice[nextBelow(this.#prng, choice.length || 1)];
    if (flying === undefined || flying.message.to === this.#pause?.member.id) return;
    this.#note(() => `replay ${JSON.stringify(flying.message, bigints)}`);
    this.cluster.redeliver(flying);
  }

  #tick(member: SimulatedMember): void {
    this.#note(() => `tick ${member.id}`);
    if (this.#chance(this.#rates.lazyTurn)) member.raft?.tick();
    else this.cluster.act(member.id, (raft) => raft.tick());
  }

  /** Triggers an unnecessary election: by transfer, campaign, false suspicion or timeout. */
  #disturb(member: SimulatedMember): void {
    const draw = nextBelow(this.#prng, 4);
    if (draw === 0) this.#transfer();
    else if (draw === 3) this.#suspect(member);
    else if (draw === 1) {
      this.#note(() => `campaign ${member.id}`);
      this.cluster.act(member.id, (raft) => raft.campaign());
    } else for (let ticks = 0; ticks < 20; ticks += 1) this.#tick(member);
  }

  #propose(): void {
    const leader = this.#anyLeader();
    if (leader === null) return;
    const data = new Uint8Array(1 + nextBelow(this.#prng, 40)).map(() =>
      nextBelow(this.#prng, 256),
    );
    this.#note(() => `propose ${leader.id}`);
    if (this.#chance(this.#rates.lazyTurn)) leader.raft?.propose(data);
    else this.cluster.act(leader.id, (raft) => raft.propose(data));
  }

  #read(member: SimulatedMember): void {
    const reader = (this.#chance(0.5) ? this.#anyLeader() : null) ?? member;
    this.#note(() => `read ${reader.id}`);
    this.cluster.read(reader.id);
  }

  #transfer(): void {
    const leader = this.#anyLeader();
    const target = this.#any();
    if (leader === null || target === null) return;
    this.#note(() => `transfer ${leader.id} -> ${target.id}`);
    this.cluster.act(leader.id, (raft) => raft.transferLeadership(target.id));
  }

  #suspect(member: SimulatedMember): void {
    this.#note(() => `suspect ${member.id}`);
    this.cluster.act(member.id, (raft) => raft.reportGone(raft.leader));
  }

  #reportUnreachable(member: SimulatedMember): void {
    const leader = this.#anyLeader();
    if (leader === null) return;
    this.#note(() => `unreachable ${member.id}`);
    this.cluster.act(leader.id, (raft) => raft.reportUnreachable(member.id));
  }

  #crashOrRestart(): void {
    const members = [...this.cluster.members.values()].filter((one) => !this.#removed.has(one.id));
    const member = members[nextBelow(this.#prng, members.length)]!;
    if (member.raft !== null) {
      const kept = nextBelow(this.#prng, member.writes.length + 1);
      this.#note(() => `crash ${member.id}, ${kept} of ${member.writes.length} writes kept`);
      this.cluster.crash(member.id, kept);
      this.#crashes += 1;
      if (this.#chance(this.#rates.damage)) this.#damage(member);
    } else {
      this.#restart(member);
    }
  }

  /** Damages one member at a time, and only if the others form a quorum. More damage could lose committed entries in any protocol. */
  #damage(member: SimulatedMember): void {
    const members = [...this.cluster.members.values()];
    if (members.length < 3 || members.some(({ durable }) => durable.lostTail)) return;
    member.damage(this.#prng);
    this.#note(() => `damage ${member.id}: ${JSON.stringify(member.durable, bigints)}`);
    this.#damages += 1;
    // Often restart at once, so that the old leader and its match indexes are still in place.
    if (this.#chance(0.7)) this.#restart(member);
  }

  #restart(member: SimulatedMember): void {
    const indexes = member.restorableIndexes();
    const appliedIndex = indexes[nextBelow(this.#prng, indexes.length)]!;
    this.#note(() => `restart ${member.id} at ${appliedIndex}`);
    this.cluster.restart(member.id, appliedIndex);
  }

  #changePartition(): void {
    this.cluster.heal();
    if (this.#chance(0.4)) {
      this.#note(() => "heal");
      return;
    }
    const ids = [...this.cluster.members.keys()];
    const isOneWay = this.#chance(0.3);
    const left = ids.filter(() => this.#chance(0.5));
    const right = ids.filter((id) => !left.includes(id));
    this.#note(() => `partition ${left} ${isOneWay ? "->" : "|"} ${right}`);
    if (!isOneWay) this.cluster.partition(left, right);
    else for (const from of left) for (const to of right) this.cluster.block(from, to);
  }

  #strandLeader(): void {
    const leader = this.#anyLeader();
    if (leader?.raft == null) return;
    const others = [...this.cluster.members.keys()].filter((id) => id !== leader.id);
    this.#note(() => `strand ${leader.id}`);
    this.cluster.heal();
    this.cluster.partition([leader.id], others);
    for (let count = nextBelow(this.#prng, 8); count > 0; count -= 1) {
      this.cluster.act(leader.id, (raft) => raft.propose(this.#command()));
      if (this.#chance(0.5)) this.cluster.finishWrite(leader.id);
    }
    // Sometimes make another member time out early.
    const successor = this.#any();
    if (successor === null || successor === leader || this.#chance(0.5)) return;
    for (let ticks = 0; ticks < 20; ticks += 1) this.#tick(successor);
  }

  #pauseOrWake(): void {
    const pause = this.#pause;
    if (pause === null) {
      if (this.#chance(this.#rates.pause)) this.#pauseLeader();
      return;
    }
    const isLate = this.cluster.leader !== pause.member;
    if (this.#chance(isLate ? LATE_WAKE_CHANCE : WAKE_CHANCE)) this.#wake(pause);
  }

  #pauseLeader(): void {
    const leader = this.#anyLeader();
    // With fewer voters, the others have no quorum and nothing would happen during the pause.
    if (leader?.raft == null || leader.raft.membership.voters.length < 3) return;
    this.#note(() => `pause ${leader.id}`);
    this.#pause = { member: leader, waiting: [] };
  }

  /** The member processes a client's read before the queued responses (etcd #20418). */
  #wake({ member, waiting }: Pause): void {
    const { cluster } = this;
    this.#note(() => `wake ${member.id}`);
    this.#pause = null;
    cluster.flying.unshift(...waiting);
    if (member.raft !== null) cluster.read(member.id);
  }

  #command(): Uint8Array {
    return new Uint8Array(1 + nextBelow(this.#prng, 40)).map(() => nextBelow(this.#prng, 256));
  }

  #changeMembership(): void {
    const leader = this.#anyLeader();
    if (leader?.raft == null) return;
    const { voters, learners } = leader.raft.membership;
    const types: readonly MembershipChangeType[] = [
      "add-voter",
      "add-learner",
      "promote",
      "remove",
    ];
    const type = types[nextBelow(this.#prng, types.length)]!;
    const isAddition = type === "add-voter" || type === "add-learner";
    if (isAddition && this.#nextId > IDS_MAX) return;
    const candidates = type === "promote" ? learners : [...voters, ...learners];
    const id = isAddition
      ? this.#nextId
      : candidates[nextBelow(this.#prng, candidates.length || 1)];
    if (id === undefined) return;
    const result = this.cluster.act(leader.id, (raft) => raft.proposeMembership({ type, id }));
    this.#note(() => `${type} ${id} at ${leader.id}: ${JSON.stringify(result)}`);
    if (!result.ok || !isAddition) return;
    this.#nextId += 1n;
    this.cluster.join(id);
  }

  #compact(): void {
    const member = this.#any();
    if (member === null) return;
    const { appliedIndex } = member;
    const index = appliedIndex - nextBelow(this.#prng, 4);
    if (index < 1) return;
    this.#note(() => `compact ${member.id} to ${index}`);
    member.compact(index);
    this.cluster.turn(member.id);
  }

  /** V1: after the faults end, the cluster must elect a leader, converge and answer every request. */
  #recover(): void {
    const { cluster } = this;
    cluster.heal();
    if (this.#pause !== null) this.#wake(this.#pause);
    this.#note(() => "recover");
    for (const member of cluster.members.values()) if (member.raft === null) this.#restart(member);
    const rounds = 20 * 10;
    for (let round = 0; round < rounds && !this.#isConverged(); round += 1) {
      for (const { id } of cluster.running) {
        cluster.act(id, (raft) => raft.tick());
        cluster.settle();
      }
      const { leader } = cluster;
      // Keep proposing, because an idle cluster has nothing to converge on.
      if (leader !== null && round % 10 === 9) {
        cluster.act(leader.id, (raft) => raft.propose(Uint8Array.of(round)));
        cluster.settle();
      }
    }
    assert(this.#isConverged(), "V1: the cluster does not converge after the faults ended");
    this.#checkAnswers();
  }

  #checkAnswers(): void {
    const { cluster } = this;
    const { leader } = cluster;
    assert(leader !== null, "V1: no leader");
    const proposed = cluster.act(leader.id, (raft) => raft.propose(Uint8Array.of(1)));
    assert(proposed.ok, "V1: a healthy leader refuses proposals");
    cluster.settle();
    assert(leader.appliedIndex >= proposed.index, "V1: a healthy leader does not commit");
    const before = cluster.servedReads;
    cluster.read(leader.id);
    cluster.settle();
    assert(cluster.servedReads === before + 1, "V1: a healthy leader does not serve reads");
    for (const [readId, { member }] of cluster.openReads) {
      assert(false, `V1: read ${readId} of member ${member} was never answered`);
    }
  }

  #isConverged(): boolean {
    const { cluster } = this;
    const leader = cluster.leader;
    if (leader?.raft == null || cluster.openReads.size > 0) return false;
    if (leader.raft.transferTarget !== 0n) return false;
    const { membership, commitIndex, lastIndex, term } = leader.raft;
    if (commitIndex !== lastIndex || leader.appliedIndex !== commitIndex) return false;
    for (const member of cluster.running) {
      if (!isMember(membership, member.id)) continue;
      if (member.appliedIndex !== leader.appliedIndex || member.raft?.term !== term) return false;
      assert(member.stateHash === leader.stateHash, "R5: equal indexes, different states");
    }
    return true;
  }

  #awake(): SimulatedMember[] {
    return this.cluster.running.filter((member) => member !== this.#pause?.member);
  }

  #any(): SimulatedMember | null {
    const awake = this.#awake();
    return awake[nextBelow(this.#prng, awake.length || 1)] ?? null;
  }

  /** Any member that considers itself the leader. There may be several. */
  #anyLeader(): SimulatedMember | null {
    const leaders = this.#awake().filter((member) => member.raft?.role === "leader");
    return leaders[nextBelow(this.#prng, leaders.length || 1)] ?? null;
  }

  #chance(probability: number): boolean {
    return nextChance(this.#prng, probability);
  }

  #note(event: () => string): void {
    const text = event();
    this.trace.push(text);
    if (this.trace.length > 400) this.trace.splice(0, 200);
    for (let at = 0; at < text.length; at += 1) {
      this.#traceHash = Math.imul(this.#traceHash ^ text.charCodeAt(at), 0x01000193);
    }
  }
}

function bigints(_key: string, value: unknown): unknown {
  if (value instanceof Uint8Array) return value.length;
  return typeof value === "bigint" ? value.toString() : value;
}

/** Runs one seed. A failure reports the seed and the preceding events. */
export function runSeed(seed: number): RunReport {
  const run = new RandomRun(seed);
  try {
    return run.run();
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    const story = run.trace.slice(-60).join("\n");
    throw new Error(`seed ${seed}: ${reason}\nreplay: ${replayCommand(seed)}\n${story}`, { cause });
  }
}
