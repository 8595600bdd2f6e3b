import { nextUint64, Status } from "@conclave/base";
import type {
  LogIndex,
  MemberId,
  MembershipChange,
  ProposeMembershipRefusal,
  Raft,
  Term,
} from "@conclave/raft";
import type { StateMachine } from "@conclave/state-machine";
import { type EtcdError, Member as MemberMessage } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { formatId, PeerPath } from "../../peer/peer-protocol.ts";
import type { PeerTransport } from "../../peer/peer-transport.ts";
import type { Consensus } from "../consensus/consensus.ts";
import type { MemberOptions } from "../member-options.ts";
import type { Peers } from "../peers/peers.ts";
import {
  awaitsHealth,
  awaitsVote,
  decodeMembershipOutcome,
  decodeMembershipRequest,
  encodePeerJson,
  type MembershipChanged,
  type MembershipOutcome,
  type MembershipRequest,
  type MembershipView,
  refusalOf,
} from "./membership-rules.ts";

/** Pending changes before more are refused. Operators make one at a time. Count. */
const CHANGES_MAX = 64;

type ChangesOptions = Pick<
  MemberOptions,
  "id" | "clock" | "prng" | "logger" | "strictReconfigCheck" | "maxLearners"
>;
type ChangesState = {
  readonly machine: Pick<StateMachine, "members" | "removedMembers" | "appliedIndex">;
};
type ChangesConsensus = Pick<Consensus, "isLeading" | "wake" | "handOver"> & {
  readonly raft: Pick<Raft, "role" | "leader" | "membership" | "progress" | "proposeMembership">;
};
type ChangesPeers = Pick<Peers, "timeoutMs"> & {
  readonly links: Pick<PeerTransport, "call" | "connectedSinceMs">;
};

/** Exactly one of the two is called, once. */
export interface MembershipWaiter {
  /** The change has been applied locally. */
  onChanged(changed: MembershipChanged): void;
  /** After a timeout, the outcome of the change is unknown. */
  onRefused(error: EtcdError): void;
}

type Phase =
  | { readonly at: "waiting" }
  | { readonly at: "handing-over" }
  | { readonly at: "asked" }
  | {
      readonly at: "proposed";
      readonly index: LogIndex;
      readonly term: Term;
      readonly id: MemberId;
    }
  | ({ readonly at: "applying" } & MembershipChanged);

interface PendingChange {
  readonly request: MembershipRequest;
  readonly waiter: MembershipWaiter;
  readonly deadlineMs: number;
  /** Until then a change waits for members that are about to be healthy, or to vote. */
  readonly patienceEndMs: number;
  /** Set for a forwarded change. Called if this member is not the leader, instead of forwarding the change again. */
  readonly onNotLeading: (() => void) | null;
  phase: Phase;
}

/**
 * Pending membership changes. The leader validates and proposes them one at a time, and other members forward theirs to it.
 *
 * A new voter is added as a learner, and promoted automatically once it has caught up. Until then it cannot cost the cluster its quorum,
 * however long it takes to start (thesis 4.2.1). In etcd it counts toward the quorum immediately.
 */
export class MembershipChanges {
  readonly #o: ChangesOptions;
  readonly #machine: ChangesState["machine"];
  readonly #consensus: ChangesConsensus;
  readonly #peers: ChangesPeers;
  #pending: PendingChange[] = [];
  /** Index of the last change proposed here. It must be applied before the next one is validated. */
  #lastIndex: LogIndex = 0;

  constructor(
    options: ChangesOptions,
    state: ChangesState,
    consensus: ChangesConsensus,
    peers: ChangesPeers,
  ) {
    this.#o = options;
    this.#machine = state.machine;
    this.#consensus = consensus;
    this.#peers = peers;
  }

  get pending(): number {
    return this.#pending.length;
  }

  submit(
    request: MembershipRequest,
    waiter: MembershipWaiter,
    onNotLeading: (() => void) | null = null,
  ): void {
    if (this.#pending.length >= CHANGES_MAX) {
      waiter.onRefused(EtcdErrors.tooManyRequests);
      return;
    }
    const nowMs = this.#o.clock.nowMs();
    this.#pending.push({
      request,
      waiter,
      deadlineMs: nowMs + this.#peers.timeoutMs,
      // Half the timeout, so that a member that forwarded the change still receives the refusal.
      patienceEndMs: nowMs + this.#peers.timeoutMs / 2,
      onNotLeading,
      phase: { at: "waiting" },
    });
    this.#advance();
  }

  /** Handles a change that another member forwarded to this one as the leader. */
  onForwarded(body: Uint8Array, answer: (outcome: Uint8Array) => void): void {
    const request = decodeMembershipRequest(body);
    const end = (outcome: MembershipOutcome): void => answer(encodePeerJson(outcome));
    if (request === null) {
      end({ kind: "refused", error: EtcdErrors.unknownMethod });
      return;
    }
    const waiter: MembershipWaiter = {
      onChanged: (changed) => end({ kind: "changed", ...changed }),
      onRefused: ({ code, message }) => end({ kind: "refused", error: { code, message } }),
    };
    this.submit(request, waiter, () => end({ kind: "not-leading" }));
  }

  /** A change was applied; called before {@link onApplied}. */
  onMembership(index: LogIndex, term: Term): void {
    for (const change of this.#pending) {
      const { phase } = change;
      if (phase.at !== "proposed" || phase.index !== index || phase.term !== term) continue;
      change.phase = { at: "applying", id: phase.id, index };
    }
  }

  onApplied(appliedIndex: LogIndex): void {
    for (const change of [...this.#pending]) {
      const { phase } = change;
      if (phase.at === "applying" && phase.index <= appliedIndex) this.#end(change, phase);
      // Another entry replaced it, or a snapshot did, which leaves its outcome unknown.
      else if (phase.at === "proposed" && phase.index <= appliedIndex) {
        this.#refuse(change, EtcdErrors.timeoutDueToLeaderFail);
      }
    }
    this.#advance();
  }

  /** Called at every heartbeat interval. */
  onTick(): void {
    const nowMs = this.#o.clock.nowMs();
    for (const change of [...this.#pending]) {
      if (change.deadlineMs <= nowMs) this.#refuse(change, EtcdErrors.timeout);
    }
    this.#advance();
    this.#maybePromote();
  }

  /** Rejects all pending changes, because the member is stopping. */
  close(): void {
    for (const change of [...this.#pending]) this.#refuse(change, EtcdErrors.stopped);
  }

  #end(change: PendingChange, { id, index }: MembershipChanged): void {
    if (this.#drop(change)) change.waiter.onChanged({ id, index });
  }

  #refuse(change: PendingChange, error: EtcdError): void {
    if (this.#drop(change)) change.waiter.onRefused(error);
  }

  #drop(change: PendingChange): boolean {
    const at = this.#pending.indexOf(change);
    if (at !== -1) this.#pending.splice(at, 1);
    return at !== -1;
  }

  /** Attempts the waiting changes in order of arrival. */
  #advance(): void {
    const { raft } = this.#consensus;
    for (const change of [...this.#pending]) {
      if (change.phase.at !== "waiting") continue;
      if (raft.role === "leader") this.#carryOut(change);
      else if (change.onNotLeading !== null) {
        if (this.#drop(change)) change.onNotLeading();
      } else if (raft.leader !== 0n) this.#askLeader(change, raft.leader);
    }
  }

  #askLeader(change: PendingChange, leader: MemberId): void {
    change.phase = { at: "asked" };
    const body = encodePeerJson(change.request);
    this.#peers.links.call(leader, PeerPath.changeMembership, body, (status, answer) => {
      const outcome = answer === null ? null : decodeMembershipOutcome(answer);
      if (status.code !== Status.OK || outcome === null) {
        const isRefused = status.code === Status.FAILED_PRECONDITION;
        if ((status.mayHaveReachedServer && !isRefused) || status.code === Status.OK) {
          this.#refuse(change, EtcdErrors.timeoutDueToLeaderFail);
        } else change.phase = { at: "waiting" };
      } else this.#onOutcome(change, outcome);
    });
  }

  #onOutcome(change: PendingChange, outcome: MembershipOutcome): void {
    if (outcome.kind === "not-leading") change.phase = { at: "waiting" };
    else if (outcome.kind === "refused") this.#refuse(change, outcome.error);
    else {
      // A removed member never receives the entry that removes it.
      const isApplied = outcome.index <= this.#machine.appliedIndex;
      const isOwnEnd = change.request.type === "remove" && outcome.id === this.#o.id;
      if (isApplied || isOwnEnd) this.#end(change, outcome);
      else change.phase = { at: "applying", id: outcome.id, index: outcome.index };
    }
  }

  #carryOut(change: PendingChange): void {
    const { isLeading, raft } = this.#consensus;
    const { id: self, clock } = this.#o;
    const machine = this.#machine;
    // The change is validated against the state, which must include all earlier changes.
    if (!isLeading || this.#lastIndex > machine.appliedIndex) return;
    const { request } = change;
    const view: MembershipView = {
      self,
      members: machine.members(),
      nowMs: clock.nowMs(),
      connectedSinceMs: (id) => this.#peers.links.connectedSinceMs(id),
      voters: raft.membership.voters,
      isStrict: this.#o.strictReconfigCheck,
      learnersMax: this.#o.maxLearners,
    };
    if (view.nowMs < change.patienceEndMs && awaitsHealth(request, view)) return;
    const refusal = refusalOf(request, view);
    if (refusal !== null) this.#refuse(change, refusal);
    else if (awaitsVote(request, view)) {
      if (view.nowMs >= change.patienceEndMs) {
        this.#refuse(change, EtcdErrors.notEnoughStartedMembers);
      }
    } else if (request.type === "remove" && request.id === self) this.#retire(change);
    else this.#propose(change, this.#changeFor(request));
  }

  /** A leader that is removed hands over first, so that clients need not wait for an election. If no member can take over, it leaves anyway. */
  #retire(change: PendingChange): void {
    change.phase = { at: "handing-over" };
    this.#consensus.handOver().then(() => {
      if (!this.#pending.includes(change)) return;
      change.phase = { at: "waiting" };
      if (this.#consensus.raft.role === "leader" && this.#consensus.isLeading) {
        this.#propose(change, { type: "remove", id: this.#o.id });
      } else this.#advance();
    });
  }

  #changeFor(request: MembershipRequest): MembershipChange {
    switch (request.type) {
      case "add": {
        const id = this.#drawId();
        const { peerUrls, isLearner } = request;
        const context = MemberMessage.encode({ ID: id, peerURLs: [...peerUrls].sort(), isLearner });
        return { type: "add-learner", id, context };
      }
      case "update": {
        const { id, peerUrls } = request;
        const context = MemberMessage.encode({ ID: id, peerURLs: [...peerUrls].sort() });
        return { type: "update", id, context };
      }
      case "promote":
      case "remove":
        return { type: request.type, id: request.id };
    }
  }

  /** An id that no member has, or ever had. */
  #drawId(): MemberId {
    const machine = this.#machine;
    for (;;) {
      const id = nextUint64(this.#o.prng);
      if (id !== 0n && !machine.members().has(id) && !machine.removedMembers().has(id)) return id;
    }
  }

  #propose(pending: PendingChange, change: MembershipChange): void {
    const proposed = this.#consensus.raft.proposeMembership(change);
    if (proposed.ok) {
      const { index, term } = proposed;
      this.#lastIndex = index;
      pending.phase = { at: "proposed", index, term, id: change.id };
      this.#o.logger.info("membership change proposed", {
        change: change.type,
        member: formatId(change.id),
        index,
      });
      this.#consensus.wake();
      return;
    }
    const error = errorOf(proposed.code);
    if (error !== null) this.#refuse(pending, error);
  }

  /** Promotes a new voter that has caught up. */
  #maybePromote(): void {
    const { raft, isLeading } = this.#consensus;
    const machine = this.#machine;
    const { learners } = raft.membership;
    if (learners.length === 0 || !isLeading || this.#lastIndex > machine.appliedIndex) return;
    const ready = raft.progress.find(
      ({ id, isActive, state }) =>
        isActive &&
        state === "replicate" &&
        learners.includes(id) &&
        machine.members().get(id)?.isLearner === false,
    );
    if (ready === undefined) return;
    const promoted = raft.proposeMembership({ type: "promote", id: ready.id });
    if (!promoted.ok) return;
    this.#lastIndex = promoted.index;
    this.#o.logger.info("a learner has caught up; promoting it to a voter", {
      member: formatId(ready.id),
    });
    this.#consensus.wake();
  }
}

/** The error for a change that Raft refuses; null if the cause is temporary and the change should wait. */
function errorOf(code: ProposeMembershipRefusal): EtcdError | null {
  switch (code) {
    case "ALREADY_MEMBER":
      return EtcdErrors.memberExists;
    case "NOT_A_MEMBER":
      return EtcdErrors.memberNotFound;
    case "NOT_A_LEARNER":
      return EtcdErrors.memberNotLearner;
    case "LEARNER_BEHIND":
      return EtcdErrors.learnerNotReady;
    case "LAST_VOTER":
      return EtcdErrors.notEnoughStartedMembers;
    case "TOO_MANY_MEMBERS":
      return EtcdErrors.tooManyRequests;
    case "NOT_LEADER":
    case "TRANSFERRING":
    case "TOO_MUCH_UNCOMMITTED":
    case "NO_COMMIT_IN_TERM":
    case "CHANGE_PENDING":
      return null;
  }
}
