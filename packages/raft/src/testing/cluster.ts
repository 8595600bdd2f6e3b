import { assert, type Prng, seededPrng } from "@conclave/base";
import type { RaftConfig } from "../config.ts";
import { ClusterInvariants } from "../invariants.ts";
import { EMPTY_MEMBERSHIP, membershipOf } from "../membership.ts";
import type { LogIndex, MemberId, Membership, Message } from "../message.ts";
import type { Raft } from "../raft.ts";
import type { Ready } from "../ready.ts";
import { SimulatedMember, type SnapshotContent } from "./member.ts";

/** A message in flight. A snapshot message also carries its state. */
export interface InFlight {
  readonly message: Message;
  readonly content: SnapshotContent | null;
}

/** A pending read. */
interface OpenRead {
  readonly member: MemberId;
  /** The commit index when the read was requested, which is the minimum that it must see (R17). */
  readonly floor: LogIndex;
}

export interface ClusterOptions {
  readonly seed: number;
  readonly voters: readonly MemberId[];
  readonly learners?: readonly MemberId[];
  readonly config?: Partial<RaftConfig>;
}

/**
 * An in-memory cluster in which the caller triggers every event: message delivery and loss, disk writes, ticks and crashes. The invariants
 * are checked after each event.
 */
export class Cluster {
  readonly members = new Map<MemberId, SimulatedMember>();
  readonly invariants = new ClusterInvariants();
  /** Sent and neither delivered nor lost, oldest first. */
  flying: InFlight[] = [];
  /** Called for every Ready, for scripts and traces. */
  onReady: (member: SimulatedMember, ready: Ready) => void = () => {};
  /** Called for every message sent. */
  onSend: (flying: InFlight) => void = () => {};
  /** Reads that were neither served nor refused. */
  readonly openReads = new Map<number, OpenRead>();
  servedReads = 0;
  refusedReads = 0;
  readonly #blocked = new Set<string>();
  readonly #prng: Prng;
  readonly #config: Partial<RaftConfig>;
  #nextReadId = 1;

  constructor({ seed, voters, learners = [], config = {} }: ClusterOptions) {
    this.#prng = seededPrng(seed);
    this.#config = config;
    const membership = membershipOf(voters, learners);
    for (const id of [...voters, ...learners]) this.#add(id, membership);
  }

  /** A running member's core. */
  raft(id: MemberId): Raft {
    const raft = this.members.get(id)?.raft ?? null;
    assert(raft !== null, `member ${id} is not running`);
    return raft;
  }

  /** The running leader of the highest term, or null. */
  get leader(): SimulatedMember | null {
    let best: SimulatedMember | null = null;
    for (const member of this.running) {
      if (member.raft?.role !== "leader") continue;
      if (best?.raft == null || member.raft.term > best.raft.term) best = member;
    }
    return best;
  }

  get running(): SimulatedMember[] {
    return [...this.members.values()].filter((member) => member.raft !== null);
  }

  /** Adds a member with an empty log and membership. */
  join(id: MemberId): void {
    this.#add(id, EMPTY_MEMBERSHIP);
  }

  /** Runs an action on a member, runs its driver and checks the invariants. */
  act<T>(id: MemberId, action: (raft: Raft) => T): T {
    const result = action(this.raft(id));
    this.turn(id);
    return result;
  }

  /** Runs the member's driver and checks the invariants. */
  turn(id: MemberId): void {
    this.members.get(id)!.turn();
    this.invariants.check(this.members, id);
  }

  read(id: MemberId): number {
    const readId = this.#nextReadId;
    this.#nextReadId += 1;
    this.openReads.set(readId, { member: id, floor: this.invariants.committedIndex });
    this.act(id, (raft) => raft.readIndex(readId));
    return readId;
  }

  finishWrite(id: MemberId): void {
    this.members.get(id)!.finishWrite();
    this.turn(id);
  }

  crash(id: MemberId, writesKept = 0): void {
    this.members.get(id)!.crash(writesKept);
    for (const [readId, read] of this.openReads) {
      if (read.member === id) this.openReads.delete(readId);
    }
  }

  restart(id: MemberId, appliedIndex?: LogIndex): void {
    this.members.get(id)!.start(this.#prng, appliedIndex);
    this.turn(id);
  }

  /** Drops all further messages from `from` to `to`. */
  block(from: MemberId, to: MemberId): void {
    this.#blocked.add(`${from}>${to}`);
  }

  /** Blocks both directions between members of different groups. */
  partition(...groups: readonly (readonly MemberId[])[]): void {
    for (const group of groups) {
      for (const other of groups) {
        if (group === other) continue;
        for (const from of group) for (const to of other) this.block(from, to);
      }
    }
  }

  heal(): void {
    this.#blocked.clear();
  }

  isBlocked({ from, to }: Message): boolean {
    return this.#blocked.has(`${from}>${to}`);
  }

  /** Delivers the message at `position`. With `again`, it stays in flight as a duplicate. */
  deliver(position: number, again = false): void {
    const flying = this.flying[position];
    assert(flying !== undefined, "no such message");
    if (!again) this.flying.splice(position, 1);
    if (this.isBlocked(flying.message)) this.#lose(flying);
    else this.#arrive(flying);
  }

  /** Delivers a message that was already delivered or lost. */
  redeliver(flying: InFlight): void {
    if (!this.isBlocked(flying.message)) this.#arrive(flying);
  }

  lose(position: number): void {
    const [flying] = this.flying.splice(position, 1);
    if (flying !== undefined) this.#lose(flying);
  }

  /** Finishes writes and delivers messages in order until the cluster is idle. */
  settle(): void {
    for (let events = 0; events < 100_000; events += 1) {
      const writer = this.running.find((member) => member.writes.length > 0);
      if (writer !== undefined) this.finishWrite(writer.id);
      else if (this.flying.length > 0) this.deliver(0);
      else return;
    }
    assert(false, "the cluster never becomes idle");
  }

  #add(id: MemberId, membership: Membership): void {
    const member = new SimulatedMember(id, membership, this.#config, {
      onMessage: (sender, message) => this.#onMessage(sender, message),
      onReady: (owner, ready) => this.#onReady(owner, ready),
    });
    this.members.set(id, member);
    member.start(this.#prng);
  }

  #onMessage(sender: SimulatedMember, message: Message): void {
    this.invariants.onSend(sender, message);
    const flying = this.#withContent(sender, message);
    this.onSend(flying);
    this.flying.push(flying);
  }

  #withContent(sender: SimulatedMember, message: Message): InFlight {
    if (message.type !== "install-snapshot") return { message, content: null };
    // As in the real driver, the snapshot is taken when the transfer starts, and may be newer than requested.
    const content = sender.snapshot();
    assert(content.mark.index >= message.snapshot.index, "the snapshot is older than requested");
    return { message: { ...message, snapshot: content.mark }, content };
  }

  #onReady(member: SimulatedMember, ready: Ready): void {
    for (const { readId, index } of ready.reads) {
      const read = this.openReads.get(readId);
      assert(read !== undefined, "a read was answered twice, or never requested");
      assert(read.member === member.id, "a read was answered on the wrong member");
      assert(index >= read.floor, `R17: stale read ${readId} at ${index}, needs ${read.floor}`);
      this.openReads.delete(readId);
      this.servedReads += 1;
    }
    for (const readId of ready.refusedReads) {
      assert(this.openReads.delete(readId), "a read was refused twice, or never requested");
      this.refusedReads += 1;
    }
    this.onReady(member, ready);
  }

  #arrive({ message, content }: InFlight): void {
    const receiver = this.members.get(message.to);
    if (receiver === undefined || receiver.raft === null) {
      this.#lose({ message, content });
      return;
    }
    const { term } = receiver.raft;
    receiver.step(message, content);
    const isMoved = receiver.raft.term !== term;
    assert(message.type !== "pre-vote" || !isMoved, "R14: a pre-vote changed a term");
    this.turn(message.to);
    if (content !== null) this.#reportSnapshot(message, true);
  }

  #lose({ message, content }: InFlight): void {
    if (content !== null) this.#reportSnapshot(message, false);
  }

  #reportSnapshot(message: Message, ok: boolean): void {
    const sender = this.members.get(message.from);
    if (sender?.raft == null) return;
    sender.raft.reportSnapshot(message.to, ok);
    this.turn(message.from);
  }
}
