import type { Clock } from "@conclave/base";
import type { MemberId, Membership, Raft } from "@conclave/raft";
import { CommandKind, type StateMachine } from "@conclave/state-machine";
import { Member as MemberMessage } from "@conclave/wire";
import { formatId } from "../../peer/peer-protocol.ts";
import type { Consensus } from "../consensus/consensus.ts";
import type { MemberOptions } from "../member-options.ts";
import type { MemberState } from "../state/state.ts";

type Publishing = Pick<Consensus, "propose"> & {
  readonly raft: Pick<Raft, "leader"> & { readonly membership: Pick<Membership, "voters"> };
};

/**
 * Publishes this member's name and client URLs once there is a leader. A member with a name is listed as started, so a new voter publishes
 * only after its promotion.
 */
export class SelfPublication {
  readonly #o: Pick<MemberOptions, "id" | "name" | "clientUrls">;
  readonly #machine: Pick<StateMachine, "members">;
  readonly #consensus: Publishing;
  readonly #done = Promise.withResolvers<void>();
  #isUnderWay = false;
  #isDone = false;

  constructor(
    options: Pick<MemberOptions, "id" | "name" | "clientUrls">,
    state: { readonly machine: Pick<StateMachine, "members"> },
    consensus: Publishing,
  ) {
    this.#o = options;
    this.#machine = state.machine;
    this.#consensus = consensus;
  }

  /** Resolves once the name and the URLs are in the cluster's state. */
  get done(): Promise<void> {
    return this.#done.promise;
  }

  maybePublish(): void {
    const hasLeader = this.#consensus.raft.leader !== 0n;
    if (this.#isUnderWay || this.#isDone || !hasLeader || !this.#takesPart) return;
    if (this.#isKnown) {
      this.#end();
      return;
    }
    const { id, name, clientUrls } = this.#o;
    this.#isUnderWay = true;
    const body = MemberMessage.encode({ ID: id, name, clientURLs: [...clientUrls] });
    this.#consensus.propose(CommandKind.MEMBER_ATTRIBUTES, body, {
      onResult: ({ kind }) => {
        this.#isUnderWay = false;
        // Refused: the state does not list this member yet.
        if (kind !== "refused") this.#end();
      },
      onRefused: () => {
        this.#isUnderWay = false;
      },
    });
  }

  get #takesPart(): boolean {
    const { id } = this.#o;
    const { voters } = this.#consensus.raft.membership;
    return voters.includes(id) || this.#machine.members().get(id)?.isLearner === true;
  }

  get #isKnown(): boolean {
    const { id, name, clientUrls } = this.#o;
    const known = this.#machine.members().get(id);
    return known?.name === name && known.clientUrls.join() === clientUrls.join();
  }

  #end(): void {
    this.#isDone = true;
    this.#done.resolve();
  }
}

/** How long a removed member keeps running, to send its last responses and commit index. Milliseconds. */
const GRACE_MS = 1_000;

/** This member was removed from its cluster. Its id cannot be reused, and its data directory cannot rejoin. */
export class MemberRemoved extends Error {
  override readonly name = "MemberRemoved";

  constructor(id: MemberId) {
    super(
      `member ${formatId(id)} was removed from its cluster and is stopping; ` +
        "to use this machine again, add a member and start it with an empty data directory",
    );
  }
}

/** Notices that this member was removed: its own state says so, or a peer refuses it for that reason. */
export class Removal {
  readonly #o: Pick<MemberOptions, "id" | "clock" | "onRemoved">;
  readonly #machine: StateMachine;
  #isNoticed = false;

  constructor(
    options: Pick<MemberOptions, "id" | "clock" | "onRemoved">,
    state: Pick<MemberState, "machine">,
  ) {
    this.#o = options;
    this.#machine = state.machine;
  }

  /** The error that prevents a start if the local state lists this member as removed; otherwise null. */
  get error(): MemberRemoved | null {
    const isRemoved = this.#machine.removedMembers().has(this.#o.id);
    return isRemoved ? new MemberRemoved(this.#o.id) : null;
  }

  /** Call after the local membership has changed. */
  check(): void {
    const { error } = this;
    if (error !== null) this.#notice(error, GRACE_MS);
  }

  onReported(): void {
    this.#notice(new MemberRemoved(this.#o.id), 0);
  }

  #notice(error: MemberRemoved, afterMs: number): void {
    if (this.#isNoticed) return;
    this.#isNoticed = true;
    this.#o.clock.setTimer(afterMs, () => this.#o.onRemoved(error));
  }
}

/** How long a new member waits for a message from a peer: far longer than elections and restarts take. Milliseconds. */
export const JOIN_WAIT_MS = 300_000;

/** A new member timed out: it never received the cluster's state, and no peer is sending it messages. */
export class JoinTimeout extends Error {
  override readonly name = "JoinTimeout";

  constructor(id: MemberId) {
    super(
      `the new member ${formatId(id)} received nothing from its cluster for ${JOIN_WAIT_MS / 60_000} minutes and is stopping; ` +
        "check the member list: if the list contains this member, restart it while the others are running; if not, it was removed: add it again and start it with an empty data directory",
    );
  }
}

/**
 * A new member until it has received the log or a snapshot. The leader sends one as soon as the member runs. A member that was removed
 * before that may never hear of its removal: the peers that it knows may all be gone.
 */
export class JoiningMember {
  readonly #clock: Clock;
  readonly #hasState: () => boolean;
  #heardMs: number;

  /** @param hasState whether the member has received the log or a snapshot */
  constructor(clock: Clock, hasState: () => boolean) {
    this.#clock = clock;
    this.#hasState = hasState;
    this.#heardMs = clock.nowMs();
  }

  /** A peer sent a message. */
  onHeard(): void {
    this.#heardMs = this.#clock.nowMs();
  }

  /** `arrived`: the member has the cluster's state. `forgotten`: it has timed out. */
  check(): "waiting" | "arrived" | "forgotten" {
    if (this.#hasState()) return "arrived";
    return this.#clock.nowMs() - this.#heardMs > JOIN_WAIT_MS ? "forgotten" : "waiting";
  }
}
