import {
  type HardState,
  type LogIndex,
  type MemberId,
  membershipOf,
  Raft,
  type Restored,
  type Role,
  type SnapshotMark,
  type Term,
} from "@conclave/raft";
import { CommandKind, encodeLeaseExpire } from "@conclave/state-machine";
import { AlarmType, type EtcdError } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { Wal } from "../../storage/log/wal.ts";
import type { MemberOptions } from "../member-options.ts";
import type { Peers } from "../peers/peers.ts";
import { DEFAULT_PROPOSER_LIMITS, type ProposalWaiter, Proposer } from "../requests/proposer.ts";
import { ReadGate, type ReadWaiter } from "../requests/read-gate.ts";
import type { SlowRequests } from "../requests/slow-requests.ts";
import { LogTruncator } from "../resources/log-truncator.ts";
import { encodeRestartEntry } from "../state/restart-revision.ts";
import type { MemberState } from "../state/state.ts";
import type { Expiry } from "./expiry-proposer.ts";
import { type DriverEvents, type DriverLog, RaftDriver } from "./raft-driver.ts";

/** Linearizable reads waiting before new ones are refused. Count. */
const READS_MAX = 100_000;
/** Election timeouts are drawn in ticks: short ticks make it unlikely that two members draw the same. */
const TICKS_PER_HEARTBEAT = 10;
/** Smaller commands, such as those of locks and leases, are never refused for lack of memory. */
const LARGE_COMMAND_BYTES = 2 * 1024;
/** How often a leader checks whether its leadership transfer has completed. Milliseconds. */
const HAND_OVER_POLL_MS = 2;

/** Events that consensus sends to the other parts of the member, without importing them. */
export interface ConsensusListener {
  /** Role, leader or term changed. */
  onRole?(role: Role, term: Term): void;
  /** This member leads, and everything committed before its term is applied. */
  onLeading?(term: Term): void;
  /** This turn's commands are about to be appended or forwarded. More may still be proposed. */
  beforePropose?(): void;
  /** Entries are about to be applied. */
  beforeApply?(): void;
  /** Entries were applied up to `index`. Called once per turn. */
  onApplied?(index: LogIndex): void;
  /** The membership change at `index` and `term` was applied. */
  onMembership?(index: LogIndex, term: Term): void;
  /** All entries that were lost to disk damage have been recovered. */
  onRecovered?(): void;
  /** A peer reports that this member was removed from the cluster. */
  onRemoved?(): void;
}

/** Restores the Raft core from disk. A new member starts with an empty log and the initial members. */
export async function restoreRaft(options: MemberOptions): Promise<Raft> {
  const { id, prng, preVote, initialRevision } = options;
  const config = {
    ...options.raft,
    heartbeatTicks: TICKS_PER_HEARTBEAT,
    electionTicks: Math.round(options.electionTimeoutMs / tickMsOf(options)),
    preVote,
  };
  const firstCommand = initialRevision && (() => encodeRestartEntry(initialRevision()));
  return new Raft({ id, config, prng, firstCommand, restored: await restored(options) });
}

async function restored({ storage, founders }: MemberOptions): Promise<Restored> {
  const { hardState, floor, entries, appliedIndex, lostTail } = storage.recovered;
  const blank: HardState = { term: 0, vote: 0n, commit: 0 };
  if (floor !== null) {
    return { hardState: hardState ?? blank, snapshot: floor, entries, appliedIndex, lostTail };
  }
  const membership = membershipOf(
    founders.map(({ id }) => id),
    [],
  );
  const snapshot: SnapshotMark = { index: 0, term: 0, membership };
  await new Promise<void>((resolve) => storage.wal.append({ reset: snapshot }, resolve));
  return { hardState: blank, snapshot, entries: [], appliedIndex: 0 };
}

function tickMsOf({ heartbeatIntervalMs }: Pick<MemberOptions, "heartbeatIntervalMs">): number {
  return heartbeatIntervalMs / TICKS_PER_HEARTBEAT;
}

/**
 * Orders commands and reads through the replicated log. A command goes from {@link propose} into the proposer's batch, through the driver
 * to the log and the peers, and after its commit to the state machine, whose result reaches the waiter.
 */
export class Consensus {
  /** The Raft core. Other parts may read it, but must call {@link wake} after changing it. */
  readonly raft: Raft;
  /** Disk statistics of the log. */
  readonly wal: Pick<Wal, "writeDurations" | "bytesWritten">;
  readonly #o: MemberOptions;
  readonly #state: MemberState;
  readonly #peers: Peers;
  readonly #slowRequests: SlowRequests;
  readonly #driver: RaftDriver;
  readonly #proposer: Proposer;
  readonly #reads: ReadGate;
  readonly #logTruncator: LogTruncator;
  #listeners: readonly ConsensusListener[] = [];
  #isQuarantined = false;
  /** The latest term with a known leader. A term has at most one. */
  #ledTerm: Term = 0;
  /** Leaders seen since startup. Count. */
  leaderChanges = 0;

  constructor(
    options: MemberOptions,
    raft: Raft,
    state: MemberState,
    peers: Peers,
    slowRequests: SlowRequests,
  ) {
    const { clock, prng, storage, electionTimeoutMs, logLimits } = options;
    const { timeoutMs } = peers;
    const { store, machine } = state;
    this.#o = options;
    this.#state = state;
    this.#peers = peers;
    this.#slowRequests = slowRequests;
    this.raft = raft;
    this.wal = storage.wal;
    this.#proposer = new Proposer({
      origin: prng.nextUint32(),
      limits: { ...DEFAULT_PROPOSER_LIMITS, timeoutMs },
      clock,
    });
    this.#reads = new ReadGate({
      slowRequests,
      limits: { waitersMax: READS_MAX, timeoutMs, retryMs: electionTimeoutMs },
      clock,
      askRaft: (readId) => raft.readIndex(readId),
    });
    this.#logTruncator = new LogTruncator({
      raft,
      wal: storage.wal,
      store,
      entriesMax: options.snapshotCount,
      isLost: (member) => peers.links.isLost(member),
      ...(logLimits === undefined ? {} : { limits: logLimits }),
    });
    this.#driver = new RaftDriver({
      raft,
      log: this.#log(),
      store,
      machine,
      proposer: this.#proposer,
      reads: this.#reads,
      links: peers.links,
      events: this.#events(),
      clock,
      tickMs: tickMsOf(options),
      defer: options.defer,
      // Like requests that are still arriving, committed entries have yet to be copied into the store.
      hasMemoryFor: (bytes) => options.capacity?.hasMemoryFor("request_bytes", bytes) ?? true,
    });
    peers.setListener({
      step: (message) => this.#driver.step(message),
      wake: () => this.#driver.wake(),
      onRemoved: () => {
        for (const part of this.#listeners) part.onRemoved?.();
      },
    });
  }

  /** Sets the listeners, which are notified in this order. */
  setListeners(listeners: readonly ConsensusListener[]): void {
    this.#listeners = listeners;
  }

  /** Starts taking part once the peers have approved this member. */
  start(): void {
    this.#peers.introduce(() => this.#driver.start());
  }

  /** Stops, and rejects the pending commands and reads. */
  stop(): void {
    this.#driver.stop();
    this.#logTruncator.stop();
    this.#proposer.close();
    this.#reads.close();
  }

  /** Called at every heartbeat interval. */
  onTick(nowMs: number): void {
    this.#slowRequests.onTick(nowMs);
    this.#logTruncator.onTick();
  }

  /**
   * Proposes a command. The bytes are copied before this returns. A command that some member may not support is refused with an error that
   * names the member. See {@link SharedCommands}.
   */
  propose(kind: CommandKind, body: Uint8Array, waiter: ProposalWaiter, isUrgent = false): void {
    const refusal = this.#peers.sharedCommands.refusalOf(kind);
    if (refusal !== null) {
      waiter.onRefused(refusal);
      return;
    }
    if (!isUrgent && !this.#hasMemoryFor(body, waiter)) {
      waiter.onRefused(EtcdErrors.tooManyRequests);
      return;
    }
    this.#proposer.submit(kind, body, waiter, isUrgent);
    this.#driver.wake();
  }

  /** Commands that are proposed after this go into another log entry. */
  endEntry(): void {
    this.#proposer.endBatch();
  }

  /** The queues between a client and the store have fixed limits, which together exceed the memory of a small container. */
  #hasMemoryFor({ length }: Uint8Array, waiter: ProposalWaiter): boolean {
    if (length < LARGE_COMMAND_BYTES) return true;
    const { unappliedBytes } = this.#driver;
    if (unappliedBytes === 0) return true;
    return this.#o.capacity?.allows("write_bytes", unappliedBytes + length, waiter) !== false;
  }

  /** Another member's batch: see {@link RaftDriver.proposeForwarded}. */
  proposeForwarded(entryData: Uint8Array, term: Term): boolean {
    return this.#driver.proposeForwarded(entryData, term);
  }

  /** See {@link RaftDriver.proposeExpiry}. */
  proposeExpiry(expiry: Expiry): void {
    this.#driver.proposeExpiry(expiry);
  }

  /** Calls back once the local state contains everything acknowledged before this call. */
  readLinearizable(waiter: ReadWaiter, isUrgent = false): void {
    this.#reads.submit(waiter, isUrgent);
    this.#driver.wake();
  }

  /** See {@link ReadGate.setRefusal}. */
  setReadRefusal(error: EtcdError | null): void {
    this.#reads.setRefusal(error);
  }

  /** Commits and applies a command that changes nothing, to prove that the cluster works. */
  probe(onResult: (isApplied: boolean) => void): void {
    const body = encodeLeaseExpire({ term: this.raft.term, leases: [] });
    const waiter = { onResult: () => onResult(true), onRefused: () => onResult(false) };
    this.propose(CommandKind.LEASE_EXPIRE, body, waiter, true);
  }

  /** Commands that timed out or whose outcome is unknown. Count. */
  get proposalsFailed(): number {
    return this.#proposer.failures;
  }

  /** Linearizable reads that were slow, and (below) that timed out. Counts. */
  get slowReads(): number {
    return this.#reads.slow;
  }

  get failedReads(): number {
    return this.#reads.failures;
  }

  /** Batches of commands that exceeded the slow request threshold. Count. */
  get slowBatches(): number {
    return this.#slowRequests.slowBatches;
  }

  /** Commands that wait for their result. */
  get proposalsPending(): number {
    return this.#proposer.pending;
  }

  /** Linearizable reads that wait for their round, or for entries to be applied. */
  get readsPending(): number {
    return this.#reads.pending;
  }

  /** The size of this member's commands that have not been applied yet. */
  get unappliedBytes(): number {
    return this.#driver.unappliedBytes;
  }

  /** See {@link RaftDriver.mayRevoke}. */
  mayRevoke(lease: bigint, index: LogIndex): boolean {
    return this.#driver.mayRevoke(lease, index);
  }

  /** True while this member leads and has applied everything committed before its term. */
  get isLeading(): boolean {
    return this.#driver.isLeading;
  }

  /** Like {@link isLeading}, but false in quarantine. Only then may this member respond on behalf of the cluster. */
  get isHealthyLeader(): boolean {
    return this.#driver.isLeading && !this.#isQuarantined;
  }

  /** @param isQuarantined the state of this member is known to be damaged */
  setQuarantined(isQuarantined: boolean): void {
    this.#isQuarantined = isQuarantined;
  }

  /** Processes the core's pending work at the end of this turn. */
  wake(): void {
    this.#driver.wake();
  }

  /** Applies nothing until {@link releaseApplying}: the state is about to be replaced. */
  holdApplying(): void {
    this.#driver.holdApplying();
  }

  releaseApplying(): void {
    this.#driver.releaseApplying(this.#state.machine.appliedIndex);
  }

  /** The highest committed index that has been handed out for applying. */
  get committedIndex(): LogIndex {
    return this.#driver.committedIndex;
  }

  /**
   * Transfers leadership to the reachable voter with the longest log, if this member is the leader. Resolves when the transfer is complete,
   * or after an election timeout.
   */
  async handOver(): Promise<void> {
    const { raft } = this;
    const { machine } = this.#state;
    const best = raft.progress
      .filter(({ id, isReachable }) => isReachable && raft.membership.voters.includes(id))
      .filter(({ id }) => !machine.isAlarmRaisedFor(AlarmType.CORRUPT, id))
      .sort((a, b) => b.match - a.match || Number(b.isActive) - Number(a.isActive))[0];
    // The target of a transfer in progress may be a candidate already, which a second would oppose.
    const target = raft.isOutpaced && raft.transferTarget !== 0n ? raft.transferTarget : best?.id;
    if (target !== undefined) await this.#transferLeadership(target);
  }

  /** Makes another member the leader. @returns the error, or null on success */
  async moveLeader(to: MemberId): Promise<EtcdError | null> {
    const { raft } = this;
    if (raft.role !== "leader") return EtcdErrors.notLeader;
    if (to === raft.id) return null;
    if (!raft.membership.voters.includes(to)) return EtcdErrors.badLeaderTransferee;
    const leader = await this.#transferLeadership(to);
    return leader === to ? null : EtcdErrors.leaderTransferTimeout;
  }

  /** @returns the resulting leader, which may be another member, or none after an election timeout */
  async #transferLeadership(to: MemberId): Promise<MemberId> {
    const { raft } = this;
    const { clock, electionTimeoutMs } = this.#o;
    this.#driver.wake();
    if (!raft.transferLeadership(to).ok) return raft.leader;
    await new Promise<void>((resolve) => {
      const deadlineMs = clock.nowMs() + electionTimeoutMs;
      const poll = (): void => {
        const { role, leader } = raft;
        const isHandedOver = role !== "leader" && leader !== 0n;
        if (isHandedOver || clock.nowMs() >= deadlineMs) resolve();
        else clock.setTimer(HAND_OVER_POLL_MS, poll);
      };
      poll();
    });
    return raft.leader;
  }

  #log(): DriverLog {
    const { wal } = this.#o.storage;
    const logTruncator = this.#logTruncator;
    return {
      append: (batch, onDurable) => {
        logTruncator.onAppended(batch.entries ?? []);
        // A member that is blocked in a slow write neither sends nor answers heartbeats, which causes an election.
        wal.allowBlocking(this.raft.membership.voters.length === 1);
        wal.append(batch, onDurable);
      },
      get isFull() {
        return wal.isFull;
      },
    };
  }

  #events(): DriverEvents {
    const { logger, clock, onFatal } = this.#o;
    return {
      onRoleChange: (role, leader, term) => {
        const leaderName = this.#state.machine.members().get(leader)?.name;
        logger.info("role changed", { role, leader: leader || "none", leaderName, term });
        if (leader !== 0n && term !== this.#ledTerm) {
          this.#ledTerm = term;
          this.leaderChanges += 1;
        }
        for (const part of this.#listeners) part.onRole?.(role, term);
      },
      onLeading: (term) => {
        logger.info("became leader", { term });
        for (const part of this.#listeners) part.onLeading?.(term);
      },
      beforePropose: () => {
        for (const part of this.#listeners) part.beforePropose?.();
      },
      beforeApply: () => {
        for (const part of this.#listeners) part.beforeApply?.();
      },
      onApplied: (index) => {
        this.#logTruncator.onApplied(index);
        for (const part of this.#listeners) part.onApplied?.(index);
      },
      onAnswered: (batch, index) => {
        const isLeader = this.raft.role === "leader";
        const nowMs = clock.nowMs();
        this.#slowRequests.onAnswered(batch, nowMs, () =>
          this.#driver.times.slowestPart(index, isLeader, batch.sinceMs, nowMs),
        );
      },
      onMembership: (index, term) => {
        for (const part of this.#listeners) part.onMembership?.(index, term);
      },
      onRecovered: () => {
        logger.info(
          "log recovered from the leader: it contains every entry that this member had acknowledged",
        );
        for (const part of this.#listeners) part.onRecovered?.();
      },
      onSnapshot: (mark, done) => {
        this.#installSnapshot(mark).then(done, onFatal);
      },
    };
  }

  async #installSnapshot(mark: SnapshotMark): Promise<void> {
    await this.#state.replace(() => this.#peers.snapshots.commit(mark));
    this.#o.logger.info("snapshot installed", { index: mark.index });
  }
}
