import { assert, nextUint64, Status } from "@conclave/base";
import type { LogIndex, MemberId, Raft, Role, Term } from "@conclave/raft";
import {
  CommandKind,
  encodeLeaseCheckpoint,
  LeaseExpiry,
  type LeaseObserver,
  RENEWED,
  type StateMachine,
} from "@conclave/state-machine";
import { type EtcdError, LeaseGrantRequest } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { decodeNumbers, encodeLeaseId } from "../../peer/peer-bodies.ts";
import { PeerPath } from "../../peer/peer-protocol.ts";
import type { PeerTransport } from "../../peer/peer-transport.ts";
import type { RenewalAnswer } from "../../peer/renewal-batch.ts";
import type { Consensus, ConsensusListener } from "../consensus/consensus.ts";
import { SLAB_BYTES } from "../consensus/expiry-proposer.ts";
import type { MemberOptions } from "../member-options.ts";
import type { Peers } from "../peers/peers.ts";
import type { ProposalWaiter } from "../requests/proposer.ts";
import type { ReadWaiter } from "../requests/read-gate.ts";
import type { MemberState, StateListener } from "../state/state.ts";
import { CHECKPOINT_LEASES_MAX, LeaseCheckpointer } from "./lease-checkpointer.ts";
import { LeaseProcesses } from "./lease-processes.ts";
import { RenewalForwarder } from "./renewal-forwarder.ts";
import { RunningTime } from "./running-time.ts";

/** Leases in one expiry. Another follows at each tick, and when the previous one is applied. */
const EXPIRE_BATCH_MAX = 1_000;
assert(2 * 8 * EXPIRE_BATCH_MAX <= SLAB_BYTES, "an expiry takes at most half of a slab");
/** Keys of a lease that count as one more lease in that batch. */
const KEYS_PER_EXPIRY = 64;
/** Delay before an expiry is retried because leadership was not confirmed. Milliseconds. */
const EXPIRE_RETRY_MS = 1_000;
/** Delay before a request is retried because there was no leader, or it could not respond. Milliseconds. */
const ASK_RETRY_MS = 100;

/** Time of a lease in seconds. `remaining` is -1 for a lease that does not exist. */
export interface LeaseTime {
  readonly remaining: number;
  readonly granted: number;
}

type LeaseOptions = Pick<MemberOptions, "clock" | "prng" | "defer" | "electionTimeoutMs">;
type LeaseConsensus = Pick<
  Consensus,
  "isHealthyLeader" | "mayRevoke" | "propose" | "proposeExpiry" | "readLinearizable" | "wake"
> & {
  readonly raft: Pick<Raft, "leader" | "commitIndex" | "isConfirmedBy">;
};
type LeasePeers = Pick<Peers, "timeoutMs"> & { readonly links: Pick<PeerTransport, "call"> };

/** A renewal that was granted, and must be in the log before it is acknowledged. */
interface UnloggedRenewal {
  readonly id: bigint;
  readonly ttlSeconds: number;
  /** Of the term in which it was granted. */
  readonly checkpointer: LeaseCheckpointer;
  readonly answer: RenewalAnswer;
}

/** Receives the leader's response, or null if the request must be repeated. */
type OnAnswer<T> = (value: T | null) => void;

/** Exactly one of the two is not null. */
export type LeaseAnswer<T> = (value: T | null, error: EtcdError | null) => void;

/**
 * Tracks the remaining time of leases. Only the leader keeps time: it renews leases and proposes the revocation of expired ones, and
 * followers forward requests to it. It confirms its leadership before each renewal, which a successor would not know about (etcd #15247).
 */
export class Leases implements LeaseObserver, ConsensusListener, StateListener {
  readonly processes: LeaseProcesses;
  readonly #o: LeaseOptions;
  readonly #machine: StateMachine;
  readonly #consensus: LeaseConsensus;
  readonly #peers: LeasePeers;
  readonly #expiry = new LeaseExpiry();
  /** The clock of all deadlines. Nobody can renew while the leader is paused, so that time does not count. */
  readonly #time: RunningTime;
  /** Renewals of leases that have expired and are being revoked. Answered 0 after the revocation, `null` if this member stops leading. */
  readonly #awaitingEnd = new Map<bigint, RenewalAnswer[]>();
  /** For each request that waits for a remote leader: repeats it if that leader was replaced. Bounded by the calls of clients. */
  readonly #forwarded = new Set<() => void>();
  readonly #forwarder: RenewalForwarder;
  /** The renewals of this turn, which share one command. At most {@link CHECKPOINT_LEASES_MAX}. */
  readonly #unlogged: UnloggedRenewal[] = [];
  #term: Term = 0;
  /** Replaced in every term that this member leads; null while it is not the leader. */
  #checkpointer: LeaseCheckpointer | null = null;
  /** The last lease of an expiry behind which more leases are due, or 0. */
  #lastExpiring = 0n;
  #isExpiryDeferred = false;
  /** Renewals that this member granted as the leader. Count. */
  renewals = 0;

  constructor(
    options: LeaseOptions,
    state: Pick<MemberState, "machine">,
    consensus: LeaseConsensus,
    peers: LeasePeers,
  ) {
    this.#o = options;
    this.#machine = state.machine;
    this.#consensus = consensus;
    this.#peers = peers;
    this.#forwarder = new RenewalForwarder(peers.links, options.defer);
    this.#time = new RunningTime(options.clock, options.electionTimeoutMs);
    this.processes = new LeaseProcesses(options.clock, {
      links: peers.links,
      members: () => state.machine.members().keys(),
      hasLease: (id) => state.machine.lease(id) !== null,
    });
    state.machine.observeLeases(this);
  }

  /** Grants a lease. An id of 0 is replaced before proposing, so that all members grant the same id. */
  grant(ttlSeconds: number, id: bigint, waiter: ProposalWaiter): void {
    // A lease must outlive an election.
    const ttlSecondsMin = Math.ceil((1.5 * this.#o.electionTimeoutMs) / 1000);
    const body = LeaseGrantRequest.encode({
      TTL: Math.max(ttlSeconds, ttlSecondsMin),
      ID: id === 0n ? this.#drawId() : id,
    });
    this.#consensus.propose(CommandKind.LEASE_GRANT, body, waiter);
  }

  /** A positive id that is not in use locally: 63 random bits. */
  #drawId(): bigint {
    for (;;) {
      const id = nextUint64(this.#o.prng) >> 1n;
      if (id !== 0n && this.#machine.lease(id) === null) return id;
    }
  }

  /** Nobody could renew a lease while a leader's state was being replaced. */
  onLoaded(): void {
    this.processes.forgetAll(); // A snapshot does not report the leases that ended before it.
    if (this.#expiry.isLeader) this.#expiry.promote(this.#time.nowMs(), 0);
  }

  onLeasesCleared(): void {
    this.#expiry.onLeasesCleared();
    this.#checkpointer?.forgetAll();
    this.#answerAwaitingEnd(0);
  }

  #answerAwaitingEnd(ttlSeconds: 0 | null): void {
    const waiting = [...this.#awaitingEnd.values()];
    this.#awaitingEnd.clear();
    for (const answers of waiting) for (const answer of answers) answer(ttlSeconds);
  }

  onLeaseGranted(id: bigint, ttlSeconds: number): void {
    this.#expiry.onLeaseGranted(id, ttlSeconds);
  }

  onLeaseRevoked(id: bigint): void {
    this.#expiry.onLeaseRevoked(id);
    this.#checkpointer?.forget(id);
    this.processes.forget(id);
    if (id === this.#lastExpiring) this.#expireInNextTurn();
    const waiting = this.#awaitingEnd.get(id);
    if (waiting === undefined) return;
    this.#awaitingEnd.delete(id);
    for (const answer of waiting) answer(0);
  }

  onLeading(term: Term): void {
    this.#term = term;
    const { electionTimeoutMs } = this.#o;
    const nowMs = this.#time.nowMs();
    this.#expiry.promote(nowMs, electionTimeoutMs, (id) => this.#machine.inheritedLeaseMs(id));
    // Checkpoints are kept in memory, so only another member can use them.
    const isNeeded = this.#machine.members().size > 1;
    this.#checkpointer = new LeaseCheckpointer(this.#expiry, isNeeded, nowMs, electionTimeoutMs);
    this.#maybeCheckpoint(nowMs);
  }

  onRole(role: Role): void {
    for (const onLeaderChange of [...this.#forwarded]) onLeaderChange();
    if (role === "leader") return;
    this.#expiry.demote();
    this.#checkpointer = null;
    this.#answerAwaitingEnd(null);
  }

  beforePropose(): void {
    if (this.#unlogged.length > 0) this.#logRenewals();
  }

  /** Updates the clock, so that the TTLs of the grants about to be applied start now. */
  beforeApply(): void {
    this.#expiry.advance(this.#time.nowMs());
  }

  /**
   * Proposes checkpoints, and the revocation of expired leases, which is refused when applied if the leader has changed meanwhile.
   * Leadership is confirmed first: an entry that was appended during an outage could be committed after it.
   */
  onTick(): void {
    if (!this.#expiry.isLeader || !this.#consensus.isHealthyLeader) return;
    this.#maybeCheckpoint(this.#time.nowMs());
    this.#expireDue();
  }

  #expireInNextTurn(): void {
    this.#lastExpiring = 0n;
    if (this.#isExpiryDeferred) return;
    this.#isExpiryDeferred = true;
    this.#o.clock.setTimer(0, () => {
      this.#isExpiryDeferred = false;
      if (this.#expiry.isLeader && this.#consensus.isHealthyLeader) this.#expireDue();
    });
  }

  #expireDue(): void {
    const due = this.#expiry.takeDue(this.#time.nowMs(), EXPIRE_BATCH_MAX, (id) =>
      Math.ceil((this.#machine.costs.ofRevoke(id) + 1) / KEYS_PER_EXPIRY),
    );
    if (this.#expiry.isBehind) {
      if (due.length === 0) this.#expireInNextTurn();
      else this.#lastExpiring = due.at(-1)!;
    }
    if (due.length === 0) return;
    const retry = (): void => {
      const dueMs = this.#time.nowMs() + EXPIRE_RETRY_MS;
      for (const id of due) this.#expiry.retry(id, dueMs);
    };
    // Until the expiry is in the log, a lease may be revoked and its id granted again.
    const leases = (): bigint[] => {
      const nowMs = this.#time.nowMs();
      return due.filter((id) => this.#expiry.isExpiring(id, nowMs));
    };
    const expiry = { term: this.#term, leases };
    this.#provingLeadership(retry, () => this.#consensus.proposeExpiry(expiry));
  }

  #maybeCheckpoint(measuredMs: number): void {
    const checkpointer = this.#checkpointer;
    if (checkpointer === null || !checkpointer.takeDue(measuredMs)) return;
    this.#provingLeadership(ignore, () => {
      if (checkpointer !== this.#checkpointer) return;
      const usedMs = checkpointer.takeTimes(measuredMs);
      if (usedMs.size > 0) this.#proposeCheckpoint(usedMs, { onResult: ignore, onRefused: ignore });
    });
  }

  #proposeCheckpoint(usedMs: ReadonlyMap<bigint, number>, waiter: ProposalWaiter): void {
    const body = encodeLeaseCheckpoint({ index: this.#machine.appliedIndex, usedMs });
    this.#consensus.propose(CommandKind.LEASE_EXPIRE, body, waiter, true);
  }

  /** Responds once no later leader can rely on a checkpoint from before this renewal. */
  #acknowledgeRenewal(id: bigint, ttlSeconds: number, answer: RenewalAnswer): void {
    const checkpointer = this.#checkpointer;
    this.renewals += 1;
    if (checkpointer?.onRenewed(id) !== true) {
      answer(ttlSeconds);
      return;
    }
    const count = this.#unlogged.push({ id, ttlSeconds, checkpointer, answer });
    if (count === CHECKPOINT_LEASES_MAX) this.#logRenewals();
    else this.#consensus.wake();
  }

  #logRenewals(): void {
    const renewals = this.#unlogged.splice(0);
    this.#proposeCheckpoint(new Map(renewals.map(({ id }) => [id, RENEWED])), {
      onResult: () => {
        for (const { id, ttlSeconds, checkpointer, answer } of renewals) {
          checkpointer.forget(id);
          // If the command was applied in a later term, that leader has already used the
          // checkpoint.
          answer(checkpointer === this.#checkpointer ? ttlSeconds : null);
        }
      },
      onRefused: () => {
        for (const { answer } of renewals) answer(null);
      },
    });
  }

  /** Renews a lease, here or at the leader. The answer is its TTL in seconds, 0 if there is no such lease. */
  renew(id: bigint, answer: LeaseAnswer<number>): void {
    this.#ask<number>(
      (onAnswer) => this.renewAsLeader(id, onAnswer),
      (leader, onAnswer) => this.#forwarder.forward(leader, id, onAnswer),
      answer,
    );
  }

  /** Reads the remaining time of a lease, locally or from the leader. */
  remaining(id: bigint, answer: LeaseAnswer<LeaseTime>): void {
    this.#ask<LeaseTime>(
      (onAnswer) => this.remainingAsLeader(id, onAnswer),
      (leader, onAnswer) => this.#forwardRemaining(leader, id, onAnswer),
      answer,
    );
  }

  #forwardRemaining(leader: MemberId, id: bigint, onAnswer: OnAnswer<LeaseTime>): void {
    this.#peers.links.call(leader, PeerPath.leaseRemaining, encodeLeaseId(id), ({ code }, body) => {
      const numbers = code === Status.OK && body !== null ? decodeNumbers(body, 2) : null;
      onAnswer(numbers && { remaining: numbers[0]!, granted: numbers[1]! });
    });
  }

  /** Serves this member's clients, or the follower `from`. Responds with `null` if it cannot confirm its leadership. */
  renewAsLeader(id: bigint, answer: RenewalAnswer, from?: MemberId): void {
    const renew = (): void => {
      const nowMs = this.#time.nowMs();
      const ttlSeconds = this.#expiry.renew(id, nowMs);
      if (ttlSeconds > 0) this.#acknowledgeRenewal(id, ttlSeconds, answer);
      else if (this.#expiry.isExpiring(id, nowMs)) this.#whenEnded(id, answer);
      else answer(0);
    };
    if (from !== undefined && this.#isConfirmedBy(from)) renew();
    else this.#provingLeadership(answer, renew, (index) => this.#survivesUpTo(id, index));
  }

  /**
   * Whether a lease is live now, and still will be once the entries up to `index` are applied. Its
   * renewal then need not wait for them. Only a revocation or an expiry ends a lease, and an expiry
   * takes effect only in the term of the leader that has marked the lease as expiring.
   */
  #survivesUpTo(id: bigint, index: LogIndex): boolean {
    if (!this.#consensus.isHealthyLeader || this.#machine.lease(id) === null) return false;
    if (this.#expiry.isExpiring(id, this.#time.nowMs())) return false;
    return !this.#consensus.mayRevoke(id, index);
  }

  remainingAsLeader(id: bigint, answer: (time: LeaseTime | null) => void): void {
    this.#provingLeadership(answer, () => {
      const remainingMs = this.#expiry.remainingMs(id, this.#time.nowMs());
      const granted = this.#machine.lease(id)?.ttlSeconds ?? 0;
      answer({ remaining: remainingMs === null ? -1 : Math.floor(remainingMs / 1000), granted });
    });
  }

  /** Whether this member tracks lease expiry, which only the leader does. */
  get isTimekeeper(): boolean {
    return this.#expiry.isLeader;
  }

  /** The remaining fraction of a lease's TTL, at least 0; null if the lease does not exist or this member is not the leader. */
  partLeft(id: bigint): number | null {
    if (!this.#expiry.isLeader) return null;
    const remainingMs = this.#expiry.remainingMs(id, this.#time.nowMs());
    const ttlSeconds = this.#machine.lease(id)?.ttlSeconds;
    return remainingMs === null || !ttlSeconds ? null : remainingMs / (ttlSeconds * 1_000);
  }

  #whenEnded(id: bigint, answer: RenewalAnswer): void {
    this.#awaitingEnd.getOrInsertComputed(id, () => []).push(answer);
  }

  /** Whether a follower's request makes a round of heartbeats unnecessary, and the state contains every committed grant. */
  #isConfirmedBy(from: MemberId): boolean {
    const { raft, isHealthyLeader } = this.#consensus;
    const isCurrent = this.#machine.isLoaded && this.#machine.appliedIndex >= raft.commitIndex;
    return isHealthyLeader && this.#expiry.isLeader && isCurrent && raft.isConfirmedBy(from);
  }

  #provingLeadership(
    refuse: (nothing: null) => void,
    act: () => void,
    isUnaffectedUpTo: (index: LogIndex) => boolean = () => false,
  ): void {
    if (!this.#consensus.isHealthyLeader) {
      refuse(null);
      return;
    }
    const waiter: ReadWaiter = {
      onReadable: () => {
        if (this.#consensus.isHealthyLeader && this.#expiry.isLeader) act();
        else refuse(null);
      },
      onRefused: () => refuse(null),
      isUnaffectedUpTo,
    };
    this.#consensus.readLinearizable(waiter, true);
  }

  /** Sends a request to the current leader, and retries until it succeeds or times out. */
  #ask<T>(
    askHere: (onAnswer: OnAnswer<T>) => void,
    askLeader: (leader: MemberId, onAnswer: OnAnswer<T>) => void,
    answer: LeaseAnswer<T>,
  ): void {
    const { clock } = this.#o;
    const deadlineMs = clock.nowMs() + this.#peers.timeoutMs;
    const onAnswer = (value: T | null): void => {
      if (value !== null) answer(value, null);
      else if (clock.nowMs() >= deadlineMs) answer(null, EtcdErrors.timeout);
      else clock.setTimer(ASK_RETRY_MS, attempt);
    };
    const attempt = (): void => {
      const leader = this.#consensus.raft.leader;
      if (this.#consensus.isHealthyLeader) askHere(onAnswer);
      else if (leader === 0n) onAnswer(null);
      else forward(leader);
    };
    const forward = (leader: MemberId): void => {
      // A hung leader never responds. Both requests are idempotent, so they are resent to its successor immediately.
      const onLeaderChange = (): void => {
        const successor = this.#consensus.raft.leader;
        if (successor === leader || successor === 0n) return;
        this.#forwarded.delete(onLeaderChange);
        attempt();
      };
      this.#forwarded.add(onLeaderChange);
      askLeader(leader, (value) => {
        if (this.#forwarded.delete(onLeaderChange)) onAnswer(value);
      });
    };
    attempt();
  }
}

function ignore(): void {}
