import type { LogIndex, Term } from "@conclave/raft";
import type { StateMachine } from "@conclave/state-machine";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { ClusterDescription } from "../../peer/peer-protocol.ts";
import type { Consensus, ConsensusListener } from "../consensus/consensus.ts";
import type { MemberOptions } from "../member-options.ts";
import type { Peers } from "../peers/peers.ts";
import type { MemberState, StateListener } from "../state/state.ts";
import { MembershipChanges } from "./membership-changes.ts";
import { decodeReplacement, encodePeerJson, type MembershipOutcome } from "./membership-rules.ts";
import {
  JoiningMember,
  JoinTimeout,
  type MemberRemoved,
  Removal,
  SelfPublication,
} from "./own-membership.ts";
import { replaceMember } from "./replacement.ts";

/** Manages the membership: its changes, the links to the members, and this member's own joining and removal. */
export class Membership implements ConsensusListener, StateListener {
  readonly changes: MembershipChanges;
  readonly #o: MemberOptions;
  readonly #machine: StateMachine;
  readonly #consensus: Consensus;
  readonly #peers: Peers;
  readonly #publication: SelfPublication;
  readonly #removal: Removal;
  /** Null once this member has received the cluster's state. */
  #joining: JoiningMember | null = null;
  #messagesSeen = 0;
  #isStarted = false;

  constructor(options: MemberOptions, state: MemberState, consensus: Consensus, peers: Peers) {
    this.#o = options;
    this.#machine = state.machine;
    this.#consensus = consensus;
    this.#peers = peers;
    this.changes = new MembershipChanges(options, state, consensus, peers);
    this.#publication = new SelfPublication(options, state, consensus);
    this.#removal = new Removal(options, state);
  }

  start(): void {
    this.#isStarted = true;
    this.#followMembers();
    this.#maybeStartJoining();
  }

  /** Rejects the pending changes. */
  stop(): void {
    this.changes.close();
  }

  /** Called at every heartbeat interval. */
  onTick(): void {
    this.#publication.maybePublish();
    this.changes.onTick();
    this.#checkJoining();
  }

  onRole(): void {
    this.#publication.maybePublish();
  }

  onApplied(index: LogIndex): void {
    this.changes.onApplied(index);
  }

  onMembership(index: LogIndex, term: Term): void {
    this.changes.onMembership(index, term);
    this.#followMembers();
    this.#removal.check();
  }

  onLoaded(): void {
    if (!this.#isStarted) return;
    this.#followMembers();
    this.#removal.check();
    this.changes.onApplied(this.#machine.appliedIndex);
  }

  onRemoved(): void {
    this.#removal.onReported();
  }

  /** Resolves once the cluster knows this member's name and client URLs: it has a leader and takes part. */
  get published(): Promise<void> {
    return this.#publication.done;
  }

  /** The error that prevents a start if the local state lists this member as removed; otherwise null. */
  get removal(): MemberRemoved | null {
    return this.#removal.error;
  }

  /**
   * Whether this member was added as a learner. A new voter that is still catching up is not one: clients see an ordinary member, as in
   * etcd, where it votes immediately.
   */
  get isLearner(): boolean {
    if (this.#consensus.raft.role !== "learner") return false;
    return this.#machine.members().get(this.#o.id)?.isLearner === true;
  }

  /** Whether this member is the whole cluster, as far as it knows. */
  get isAlone(): boolean {
    const members = this.#machine.members();
    return members.size === 1 && members.has(this.#o.id);
  }

  /** Describes the cluster to a process that joins it, or looks for a second cluster. */
  describe(): ClusterDescription {
    const { clusterId, founders } = this.#o;
    const { lastIndex, membership } = this.#consensus.raft;
    // A member without data knows the founders only from its settings. After a crash, all data may
    // be in the log, which is applied only after the start.
    const hasData = this.#machine.appliedIndex > 0 || lastIndex > 0;
    const isUnseen = (id: bigint): boolean =>
      !hasData && founders.some((founder) => founder.id === id);
    const members = [...this.#machine.members()].map(([id, { name, peerUrls }]) => ({
      id,
      name: isUnseen(id) ? "" : name,
      peerUrls,
    }));
    const { learners } = membership;
    return { clusterId, founders, members, ...(learners.length > 0 && { learners }) };
  }

  /** Handles a request to replace a member that lost its data. */
  onReplacement(body: Uint8Array, answer: (outcome: Uint8Array) => void): void {
    const replacement = decodeReplacement(body);
    const end = (outcome: MembershipOutcome): void => answer(encodePeerJson(outcome));
    if (replacement === null || replacement.clusterId !== this.#o.clusterId) {
      end({ kind: "refused", error: EtcdErrors.memberNotFound });
      return;
    }
    const { clock, electionTimeoutMs } = this.#o;
    const members = () => this.#machine.members();
    const parts = { members, consensus: this.#consensus, changes: this.changes };
    replaceMember(replacement, { clock, electionTimeoutMs, ...parts }, end);
  }

  /** Updates the links to match the members and addresses in the state. */
  #followMembers(): void {
    const urls = [...this.#machine.members()].map(([id, { peerUrls }]) => [id, peerUrls] as const);
    this.#peers.follow(new Map(urls), this.#machine.removedMembers());
  }

  /** Until an added member receives the log, it knows only the contacts that it was given when it joined. */
  #maybeStartJoining(): void {
    const { id, founders, contacts = [], clock } = this.#o;
    if (founders.some((founder) => founder.id === id) || this.#machine.appliedIndex > 0) return;
    this.#joining = new JoiningMember(clock, () => this.#machine.appliedIndex > 0);
    for (const contact of contacts) this.#peers.links.onPeerSeen(contact.id, contact.peerUrls);
  }

  #checkJoining(): void {
    if (this.#joining === null) return;
    if (this.#peers.messagesReceived > this.#messagesSeen) this.#joining.onHeard();
    this.#messagesSeen = this.#peers.messagesReceived;
    const state = this.#joining.check();
    if (state === "waiting") return;
    this.#joining = null;
    if (state === "forgotten") this.#o.onFatal(new JoinTimeout(this.#o.id));
  }
}
