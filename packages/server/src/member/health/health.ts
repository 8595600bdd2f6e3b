import { Status } from "@conclave/base";
import type { LogIndex, MemberId, Role, Term } from "@conclave/raft";
import { CommandKind } from "@conclave/state-machine";
import { AlarmType, type EtcdError } from "@conclave/wire";
import { encodeNumbers } from "../../peer/peer-bodies.ts";
import { PeerPath } from "../../peer/peer-protocol.ts";
import type { Consensus, ConsensusListener } from "../consensus/consensus.ts";
import type { MemberOptions } from "../member-options.ts";
import type { Peers } from "../peers/peers.ts";
import { DiskSpaceWatch } from "../resources/disk-space.ts";
import { IndexSpace } from "../resources/index-space.ts";
import { SpaceAlarm, volatileMark } from "../resources/space-alarm.ts";
import { isWellBelowQuota } from "../resources/space-pressure.ts";
import type { MemberState, StateListener } from "../state/state.ts";
import { ClusterAlarms, Quota } from "./alarms.ts";
import { AutoCompaction } from "./auto-compaction.ts";
import { SpaceLog } from "./space-log.ts";
import { STALLED, StallMonitor } from "./stall-monitor.ts";
import { StateCheck } from "./state-check.ts";
import { DiskWatchdog, LeaderWatch, LoopWatchdog, TermWatch } from "./watchdogs.ts";

/** Time without a leader before it is logged, which allows for a split vote or two. Election timeouts. */
const ELECTIONS = 3;
/** Longer than a compaction delays a write to the store. Milliseconds. */
const STORE_STUCK_MS = 15_000;

/** Monitors this member: free space, the responsiveness of the disk and the event loop, and the consistency of its state. */
export class Health implements ConsensusListener, StateListener {
  readonly quota: Quota;
  readonly index: IndexSpace;
  readonly stateCheck: StateCheck;
  readonly loop: LoopWatchdog;
  readonly terms: TermWatch;
  readonly stall: StallMonitor;
  readonly compaction: AutoCompaction;
  /** Heartbeats that this member sent late as the leader, because its event loop was blocked. Count. */
  lateHeartbeats = 0;
  readonly #o: MemberOptions;
  readonly #state: MemberState;
  readonly #consensus: Consensus;
  readonly #peers: Peers;
  readonly #alarms: ClusterAlarms;
  readonly #spaceAlarm: SpaceAlarm;
  readonly #spaceLog: SpaceLog;
  readonly #disk: DiskWatchdog;
  readonly #leader: LeaderWatch;
  /** Null if free space is not monitored. */
  readonly #diskSpace: DiskSpaceWatch | null;
  /** Members whose NOSPACE alarm has already been logged. */
  #full: ReadonlySet<MemberId> = new Set();
  readonly #onRefusing: ((error: EtcdError) => void)[] = [];
  readonly #onStall: (() => void)[] = [];
  /** The last term that this member gave up because of its store, and when it began to. */
  #gaveWay = { term: 0, atMs: Number.NEGATIVE_INFINITY };
  /** The applied index at the last two ticks. */
  #appliedAtTick = { previous: 0, last: 0 };

  constructor(options: MemberOptions, state: MemberState, consensus: Consensus, peers: Peers) {
    const { logger, storage, electionTimeoutMs, quotaBytes } = options;
    const { raft } = consensus;
    const { machine } = state;
    this.#o = options;
    this.#state = state;
    this.#consensus = consensus;
    this.#peers = peers;
    this.loop = new LoopWatchdog(logger);
    this.terms = new TermWatch(raft.term, logger);
    this.#alarms = new ClusterAlarms({
      machine,
      propose: (kind, body, waiter) => consensus.propose(kind, body, waiter, true),
    });
    this.index = new IndexSpace(machine, {
      bytesMax: options.indexBytesMax ?? Infinity,
      keepsHistory: options.historyRetention?.kind === "everything",
      memoryBytes: options.capacity?.memoryBytes,
      heapBytesMax: options.capacity?.heapBytesMax,
    });
    this.#spaceLog = new SpaceLog(machine, this.index, options);
    this.#spaceAlarm = this.#makeSpaceAlarm();
    this.quota = new Quota({
      machine,
      bytesMax: quotaBytes,
      index: this.index,
      raiseAlarm: (cause) => this.#raiseNoSpace(cause),
      hasReserve: () => peers.sharedCommands.refusalOf(CommandKind.RESERVE_TXN) === null,
      diskSpace: () => this.#diskSpace?.space ?? null,
    });
    this.stateCheck = new StateCheck(options, state, consensus, peers, this.#alarms, (error) => {
      for (const callback of this.#onRefusing) callback(error);
    });
    this.#disk = new DiskWatchdog({
      wal: storage.wal,
      patienceMs: electionTimeoutMs,
      isOutpaced: () => raft.isOutpaced || this.#givesWayForStore(),
      handOver: () => consensus.handOver(),
      logger,
    });
    this.stall = this.#makeStallMonitor();
    this.#leader = new LeaderWatch(ELECTIONS * electionTimeoutMs, logger, peers);
    this.#diskSpace = this.#watchDiskSpace();
    this.compaction = this.#makeAutoCompaction();
  }

  stop(): void {
    this.#o.ballast?.stop();
  }

  /** Called at every heartbeat interval. */
  onTick(nowMs: number): void {
    const late = this.loop.lateCount;
    this.loop.onTick(nowMs, this.#o.heartbeatIntervalMs);
    const isLate = this.loop.lateCount > late;
    if (isLate && this.#consensus.raft.role === "leader") this.lateHeartbeats += 1;
    // After a pause, a completed write may not have been processed yet, so a stall would be misleading.
    if (!isLate) this.#disk.onTick();
    const { appliedIndex } = this.#state.machine;
    this.#appliedAtTick = { previous: this.#appliedAtTick.last, last: appliedIndex };
    this.stall.onTick(nowMs);
    this.#leader.onTick(nowMs, this.#consensus.raft.leader !== 0n);
    this.#diskSpace?.onTick(nowMs);
    this.#watchIndex();
    this.#spaceAlarm.onTick(nowMs);
    this.compaction.onTick(nowMs);
    this.stateCheck.onTick(nowMs);
  }

  onRole(_role: Role, term: Term): void {
    this.terms.onTerm(term);
  }

  onApplied(): void {
    this.#logAlarms();
    this.stateCheck.quarantine.check();
  }

  onLoaded(): void {
    this.#logAlarms();
    this.stateCheck.quarantine.check();
  }

  /** Why clients are refused, or null: this member's state is in doubt. */
  get refusal(): EtcdError | null {
    return this.stateCheck.quarantine.refusal;
  }

  /** Calls back when this member starts refusing clients. See {@link refusal}. */
  onRefusing(callback: (error: EtcdError) => void): void {
    this.#onRefusing.push(callback);
  }

  /** Calls back when a stall begins, or reaches another stage. See {@link StallMonitor}. */
  onStall(callback: () => void): void {
    this.#onStall.push(callback);
  }

  /**
   * Answers the {@link StallMonitor} of another member. Nothing is written unless that member is
   * behind this one. If all disks are slow, each entry would otherwise take long enough to cause
   * the next probe, and lease renewals would wait for all of them.
   */
  onProbe(appliedIndex: LogIndex, onResult: (isApplied: boolean) => void): void {
    // The request may have crossed the message that commits the newest entries.
    if (appliedIndex < this.#appliedAtTick.previous) this.#consensus.probe(onResult);
    else onResult(false);
  }

  /** Sends the state to a member whose own is damaged. @returns whether it is being sent, at `indexMin` or later */
  sendState(to: MemberId, indexMin: LogIndex): boolean {
    if (!this.#consensus.isHealthyLeader || this.#state.machine.appliedIndex < indexMin)
      return false;
    return this.#peers.sendState(to);
  }

  /** All members refuse writes when one has a full disk, so each logs which member that is. */
  #logAlarms(): void {
    const { machine } = this.#state;
    if (this.#full.size === 0 && !machine.isAlarmActive(AlarmType.NOSPACE)) return;
    const full = new Set(machine.alarms(AlarmType.NOSPACE).map(({ memberID }) => memberID));
    for (const member of full) {
      if (this.#full.has(member) || member === this.#o.id) continue;
      const name = machine.members().get(member)?.name ?? "";
      this.#o.logger.warn(
        "another member raised the NOSPACE alarm, and all members refuse writes: its log shows whether its disk, its index or the quota is full",
        { member, name },
      );
    }
    if (full.size === 0) this.#o.logger.info("the NOSPACE alarm was cleared; writes continue");
    this.#full = full;
  }

  /** A member may have less memory than those that receive the writes. */
  #watchIndex(): void {
    const { machine } = this.#state;
    this.index.onTick();
    if (machine.isLoaded) this.#spaceLog.onTick();
    if (!this.index.isExhausted || machine.isAlarmActive(AlarmType.NOSPACE)) return;
    // A member that catches up applies entries faster than it sweeps the compactions among them.
    if (!machine.isLoaded || machine.needsCompaction) return;
    if (this.#consensus.raft.leader !== 0n) this.#raiseNoSpace("index");
  }

  #raiseNoSpace(cause: "quota" | "index"): void {
    if (this.#spaceAlarm.raise(cause)) this.#spaceLog.onAlarm(cause);
  }

  /** With the log on a volume that works, Raft does not notice that its leader applies nothing. */
  get #leadsWithStuckStore(): boolean {
    const { store, wal } = this.#o.storage;
    const isStuck = store.isOverlayFull && store.stalledMs > STORE_STUCK_MS;
    const isLogWorking = wal.stalledMs < this.#o.electionTimeoutMs;
    const { role, commitIndex } = this.#consensus.raft;
    const isBehind = commitIndex > this.#state.machine.appliedIndex;
    return role === "leader" && isBehind && isStuck && isLogWorking;
  }

  /** If the leadership returns soon, the other stores are stuck too, and elections do not help. */
  #givesWayForStore(): boolean {
    if (!this.#leadsWithStuckStore) return false;
    const { term } = this.#consensus.raft;
    if (term === this.#gaveWay.term) return true;
    const nowMs = this.#o.clock.nowMs();
    if (nowMs - this.#gaveWay.atMs < STORE_STUCK_MS) return false;
    this.#gaveWay = { term, atMs: nowMs };
    return true;
  }

  #makeStallMonitor(): StallMonitor {
    const { id, storage, logger } = this.#o;
    const { raft } = this.#consensus;
    const { machine } = this.#state;
    return new StallMonitor({
      appliedIndex: () => machine.appliedIndex,
      isBehind: () => raft.commitIndex > machine.appliedIndex || storage.isInstalling,
      logWritingMs: () => storage.wal.stalledMs,
      stateWritingMs: () => storage.stateWritingMs,
      probe: (onResult) => {
        // A leader that holds the cluster back is replaced first.
        if (raft.leader === 0n || raft.leader === id) return onResult(false);
        const request = encodeNumbers(machine.appliedIndex);
        this.#peers.links.call(raft.leader, PeerPath.probe, request, ({ code }) =>
          onResult(code === Status.OK),
        );
      },
      onChange: (stage) => {
        // Streams first: a refused read would end a waiting call with an error that is final.
        if (stage !== null) for (const callback of this.#onStall) callback();
        this.#consensus.setReadRefusal(stage === null ? null : STALLED);
      },
      logger,
    });
  }

  #makeSpaceAlarm(): SpaceAlarm {
    const { id, logger, diskAlarmMark, quotaBytes } = this.#o;
    const { machine } = this.#state;
    const { raft } = this.#consensus;
    return new SpaceAlarm({
      mark: diskAlarmMark ?? volatileMark(),
      isRaised: () =>
        machine.isLoaded && raft.leader !== 0n
          ? machine.isAlarmRaisedFor(AlarmType.NOSPACE, id)
          : null,
      raise: () => this.#alarms.raise(AlarmType.NOSPACE, id),
      clear: () => void this.#alarms.clear(AlarmType.NOSPACE, id),
      hasRoom: (cause) => {
        if (cause === "disk") return this.#diskSpace?.hasRoom ?? true;
        if (cause === "index") return this.index.hasReserveRoom;
        return isWellBelowQuota(machine.sizeBytes, quotaBytes);
      },
      logger,
    });
  }

  #watchDiskSpace(): DiskSpaceWatch | null {
    const { logger, diskSpace: check, ballast } = this.#o;
    if (check === undefined) return null;
    return new DiskSpaceWatch({
      check,
      stateBytes: () => this.#state.machine.sizeBytes,
      raise: () => this.#spaceAlarm.raise("disk"),
      ballast: ballast ?? null,
      logger,
    });
  }

  #makeAutoCompaction(): AutoCompaction {
    const { historyRetention: retention = { kind: "room" }, quotaBytes, clock, logger } = this.#o;
    const consensus = this.#consensus;
    return new AutoCompaction(
      {
        machine: this.#state.machine,
        retention,
        roomBytes: () => quotaBytes,
        diskSpace: () => this.#diskSpace?.space ?? null,
        isReclaiming: () => this.#state.reclaimer?.isPending ?? false,
        isAlarmWaitingFor: (cause) => this.#spaceAlarm.isWaitingFor(cause),
        index: this.index,
        isLeading: () => consensus.isLeading,
        propose: (kind, body, waiter) => consensus.propose(kind, body, waiter, true),
        logger,
      },
      clock.nowMs(),
    );
  }
}
