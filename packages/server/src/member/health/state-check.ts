import { Status } from "@conclave/base";
import type { LogIndex, MemberId } from "@conclave/raft";
import { type StateMachine, WHOLE_CLUSTER } from "@conclave/state-machine";
import { AlarmType, type EtcdError, quarantined } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { decodeStateReport, encodeNumbers, type StateReport } from "../../peer/peer-bodies.ts";
import { formatId, PeerPath } from "../../peer/peer-protocol.ts";
import type { Consensus } from "../consensus/consensus.ts";
import type { MemberOptions } from "../member-options.ts";
import type { Peers } from "../peers/peers.ts";
import type { MemberState } from "../state/state.ts";
import type { ClusterAlarms } from "./alarms.ts";
import { STATE_COMPARISON_INTERVAL_MS, StateComparison } from "./state-comparison.ts";
import { StateRepair } from "./state-repair.ts";

const NO_BYTES = new Uint8Array(0);

/** Keeps this member's state equal to the cluster's: the leader compares all states, and a member whose state differs replaces its own. */
export class StateCheck {
  readonly quarantine: Quarantine;
  readonly comparison: StateComparison;
  readonly #o: MemberOptions;
  readonly #state: MemberState;
  readonly #consensus: Consensus;
  readonly #peers: Peers;
  readonly #alarms: ClusterAlarms;
  readonly #repair: StateRepair;
  #nextComparisonMs = 0;
  #isHandingOver = false;
  /** Times that this member's state was replaced with the leader's. Count. */
  repairs = 0;

  /** @param onRefusing called with the error when this member starts refusing clients */
  constructor(
    options: MemberOptions,
    state: MemberState,
    consensus: Consensus,
    peers: Peers,
    alarms: ClusterAlarms,
    onRefusing: (error: EtcdError) => void,
  ) {
    this.#o = options;
    this.#state = state;
    this.#consensus = consensus;
    this.#peers = peers;
    this.#alarms = alarms;
    const { machine } = state;
    this.quarantine = new Quarantine({
      self: options.id,
      machine,
      isDamagedLearner: () => this.#needsNewFiles && consensus.raft.role === "learner",
      onRefusing,
      onChange: (isQuarantined) => this.#onQuarantine(isQuarantined),
    });
    this.comparison = this.#makeComparison(peers, alarms);
    this.#repair = this.#makeRepair(peers);
  }

  /** Called at every heartbeat interval. */
  onTick(nowMs: number): void {
    if (this.#needsNewFiles) this.#requestQuarantine();
    if (this.quarantine.isQuarantined) {
      if (this.#consensus.raft.role === "leader") this.#maybeHandOver();
      else this.#repair.maybeBegin();
    }
    if (nowMs < this.#nextComparisonMs || this.#needsNewFiles) return;
    this.#nextComparisonMs = nowMs + STATE_COMPARISON_INTERVAL_MS;
    this.comparison.compare();
  }

  /** This member's state was confirmed at `index`. If recording that fails, the leader confirms it again later. */
  onConfirmed(index: LogIndex): void {
    this.#o.storage.confirmState(index).catch(() => {});
  }

  /** This member's report for the leader's comparison. */
  report(): StateReport {
    const { copiedAt } = this.#o.storage;
    const { machine } = this.#state;
    // The digests come from memory, so they would end the quarantine before the repair. But a
    // leader that cannot hand over needs them to end its own.
    const awaitsRepair =
      this.#needsNewFiles &&
      !machine.isAlarmRaisedFor(AlarmType.CORRUPT, this.#consensus.raft.leader);
    return { checkpoints: awaitsRepair ? [] : machine.checkpoints(), copiedAt };
  }

  /** False if no member could send them, because then no other member could serve either. */
  get #needsNewFiles(): boolean {
    const state = this.#state;
    if (state.difference === null || !state.machine.isLoaded) return false;
    return state.repairSources.some(
      (id) => this.#peers.links.failureOf(id) === null && !this.#needsSnapshot(id),
    );
  }

  /** Whether a voter cannot lead before it has this member's files. Only the leader knows that. */
  #needsSnapshot(voter: MemberId): boolean {
    const { progress, firstIndex } = this.#consensus.raft;
    return progress.some(({ id, match }) => id === voter && match < firstIndex - 1);
  }

  #requestQuarantine(): void {
    this.quarantine.check();
    if (this.quarantine.isQuarantined) return;
    this.#alarms.raise(AlarmType.CORRUPT, this.#o.id);
    // The alarm cannot commit if the majority includes a member that is waiting for a snapshot.
    if (this.#consensus.raft.role === "leader") this.#maybeHandOver();
  }

  #makeComparison({ links }: Peers, alarms: ClusterAlarms): StateComparison {
    const { id: self, logger, storage } = this.#o;
    const { raft } = this.#consensus;
    return new StateComparison({
      self,
      machine: this.#state.machine,
      alarms,
      logger,
      isLeading: () => this.#consensus.isLeading,
      hasDamagedFiles: () => this.#state.difference !== null,
      voters: () => raft.membership.voters,
      ask: (member, answer) => {
        links.call(member, PeerPath.checkpoints, NO_BYTES, (status, body) => {
          answer(status.code === Status.OK && body !== null ? decodeStateReport(body) : null);
        });
      },
      copiedAt: () => storage.copiedAt,
      confirm: (member, index) => {
        if (member === self) this.onConfirmed(index);
        else links.call(member, PeerPath.checkpoints, encodeNumbers(index), () => {});
      },
    });
  }

  #makeRepair({ links, snapshots }: Peers): StateRepair {
    const { id: self, clock, logger } = this.#o;
    const { raft } = this.#consensus;
    return new StateRepair({
      clock,
      leader: () => (raft.leader === self ? 0n : raft.leader),
      appliedIndex: () => this.#state.machine.appliedIndex,
      holdApplying: () => this.#consensus.holdApplying(),
      releaseApplying: () => this.#consensus.releaseApplying(),
      committedIndex: () => this.#consensus.committedIndex,
      askForState: (leader, indexMin, onAnswer) => {
        links.call(leader, PeerPath.stateWanted, encodeNumbers(indexMin), ({ code }) => {
          onAnswer(code === Status.OK);
        });
      },
      awaitState: (awaited) => snapshots.awaitState(awaited),
      replaceState: (install) => this.#state.replaceBy(install),
      onRepaired: ({ index }) => {
        this.repairs += 1;
        logger.info("replaced this member's state with the leader's state", { index });
      },
      onFailed: (reason) =>
        logger.warn("could not replace this member's state with the leader's state; trying again", {
          reason,
        }),
    });
  }

  #onQuarantine(isQuarantined: boolean): void {
    this.#consensus.setQuarantined(isQuarantined);
    const { logger, id } = this.#o;
    const fields = { member: formatId(id), index: this.#state.machine.appliedIndex };
    if (isQuarantined) {
      logger.error(
        "quarantine began: this member's state differs from the majority's state; it refuses clients and does not lead until it has received the leader's state",
        fields,
      );
    } else logger.info("quarantine ended: this member's state equals the majority's state", fields);
  }

  #maybeHandOver(): void {
    // A transfer that cannot succeed would block the proposal that ends the quarantine.
    const hasNoSuccessor = this.#state.difference !== null && !this.#needsNewFiles;
    if (this.#isHandingOver || hasNoSuccessor) return;
    this.#isHandingOver = true;
    this.#consensus.handOver().finally(() => {
      this.#isHandingOver = false;
    });
  }
}

interface QuarantineOptions {
  readonly self: MemberId;
  readonly machine: StateMachine;
  /** A learner raises no alarm: its state is not compared, so nobody would clear it. */
  readonly isDamagedLearner: () => boolean;
  /** Called with the error when this member starts refusing clients. */
  readonly onRefusing: (error: EtcdError) => void;
  /** Called when quarantine begins or ends. */
  readonly onChange: (isQuarantined: boolean) => void;
}

/**
 * What the CORRUPT alarm means for this member. Raised for this member: its state differs from the majority's, so it refuses clients and
 * does not lead. Raised for the whole cluster: the right state is unknown, so all members refuse clients, as in etcd.
 */
class Quarantine {
  readonly #o: QuarantineOptions;
  #isQuarantined = false;
  #refusal: EtcdError | null = null;

  constructor(options: QuarantineOptions) {
    this.#o = options;
  }

  get isQuarantined(): boolean {
    return this.#isQuarantined;
  }

  /** Why clients are refused, or null. */
  get refusal(): EtcdError | null {
    return this.#refusal;
  }

  /** Checks the alarms. Call after entries were applied or a state was loaded. */
  check(): void {
    const { machine, self } = this.#o;
    const isQuarantined =
      machine.isAlarmRaisedFor(AlarmType.CORRUPT, self) || this.#o.isDamagedLearner();
    const isClusterInDoubt = machine.isAlarmRaisedFor(AlarmType.CORRUPT, WHOLE_CLUSTER);
    const refusal = refusalOf(isQuarantined, isClusterInDoubt);
    const isNew = refusal !== null && refusal !== this.#refusal;
    this.#refusal = refusal;
    if (isNew) this.#o.onRefusing(refusal);
    if (isQuarantined === this.#isQuarantined) return;
    this.#isQuarantined = isQuarantined;
    this.#o.onChange(isQuarantined);
  }
}

function refusalOf(isQuarantined: boolean, isClusterInDoubt: boolean): EtcdError | null {
  if (isQuarantined) return quarantined;
  return isClusterInDoubt ? EtcdErrors.corrupt : null;
}
