import type { MemberId } from "@conclave/raft";
import { CommandKind, type StateMachine } from "@conclave/state-machine";
import {
  AlarmAction,
  AlarmRequest,
  AlarmType,
  type EtcdError,
  OUTCOME_VERSION,
  type RequestOp,
  type TxnRequest,
} from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { ProposalWaiter } from "../requests/proposer.ts";
import { type DiskSpace, reserveOf } from "../resources/disk-space.ts";
import type { IndexSpace } from "../resources/index-space.ts";

export interface ClusterAlarmsOptions {
  readonly machine: StateMachine;
  readonly propose: (kind: CommandKind, body: Uint8Array, waiter: ProposalWaiter) => void;
}

/** Raises and clears alarms through the log, with at most one pending request per alarm. */
export class ClusterAlarms {
  readonly #o: ClusterAlarmsOptions;
  /** Pending requests, as "type/member". Bounded by the number of members. */
  readonly #underWay = new Set<string>();

  constructor(options: ClusterAlarmsOptions) {
    this.#o = options;
  }

  /**
   * Raises an alarm, even if it is already raised locally, because the affected member may have lost it with its state.
   * @returns whether the alarm is new
   */
  raise(alarm: AlarmType, member: MemberId): boolean {
    const isRaised = this.#o.machine.isAlarmRaisedFor(alarm, member);
    return this.#request(AlarmAction.ACTIVATE, alarm, member) && !isRaised;
  }

  /** @returns false if the alarm is not raised, or a request for it is pending */
  clear(alarm: AlarmType, member: MemberId): boolean {
    if (!this.#o.machine.isAlarmRaisedFor(alarm, member)) return false;
    return this.#request(AlarmAction.DEACTIVATE, alarm, member);
  }

  #request(action: AlarmAction, alarm: AlarmType, memberID: MemberId): boolean {
    const key = `${alarm}/${memberID}`;
    if (this.#underWay.has(key)) return false;
    this.#underWay.add(key);
    const done = (): void => {
      this.#underWay.delete(key);
    };
    const body = AlarmRequest.encode({ action, alarm, memberID });
    this.#o.propose(CommandKind.ALARM, body, { onResult: done, onRefused: done });
    return true;
  }
}

/** etcd's quota cost of a put in addition to its key and value, and of a lease. Bytes. */
const PUT_OVERHEAD_BYTES = 256;
const LEASE_COST_BYTES = 64;
/**
 * What one member allows for outcomes until the store has space again, and how far they may take it
 * beyond the quota.
 */
export const OUTCOME_RESERVE_BYTES = 16 * 1024 * 1024;
/** A write is stored in the log, in LevelDB's log and in a table, which a compaction then copies. */
const DISK_BYTES_PER_BYTE = 4;

interface QuotaOptions {
  readonly machine: StateMachine;
  /** Infinity: none. */
  readonly bytesMax: number;
  readonly index: IndexSpace;
  readonly raiseAlarm: (cause: "quota" | "index") => void;
  /** Whether all members support RESERVE_TXN. */
  readonly hasReserve: () => boolean;
  /** The last reading of this member's disk; null if unknown. */
  readonly diskSpace: () => DiskSpace | null;
}

/**
 * Refuses a request that would exceed the space quota, or that finds the reserve of the index
 * used up, before it is proposed. Deletes, reads and compactions always pass, because they are needed to free space.
 * While the NOSPACE alarm is raised for any member, all members refuse, except for the outcomes of
 * work that has started.
 */
export class Quota {
  readonly #o: QuotaOptions;
  /**
   * Counted on arrival, because the alarm may be for a disk that is full while the store is far
   * below the quota.
   */
  #reserveUsedBytes = 0;
  /** The store's smallest size since the reserve was first used. Growth counts too, because `ignore_value` stores more than it sends. */
  #smallestFullBytes = Number.POSITIVE_INFINITY;

  constructor(options: QuotaOptions) {
    this.#o = options;
  }

  /** Why a put with a request of that size is refused, or null. */
  check(requestBytes: number): EtcdError | null {
    return this.#checkCost(PUT_OVERHEAD_BYTES + requestBytes);
  }

  checkLeaseGrant(): EtcdError | null {
    return this.#checkCost(LEASE_COST_BYTES);
  }

  /** A transaction without puts always passes. */
  checkTxn(request: TxnRequest, requestBytes: number): EtcdError | null {
    const costBytes = costOf(request, requestBytes);
    const refusal = costBytes === 0 ? null : this.#checkCost(costBytes);
    if (refusal === null || !this.usesReserve(request, requestBytes)) return refusal;
    this.#reserveUsedBytes += costBytes;
    this.#smallestFullBytes = Math.min(this.#smallestFullBytes, this.#o.machine.sizeBytes);
    return null;
  }

  /** Whether a transaction passes only because of the reserve, and must be proposed as RESERVE_TXN. Call it before {@link checkTxn}. */
  usesReserve(request: TxnRequest, requestBytes: number): boolean {
    if (!request.compare.some(({ version }) => version === OUTCOME_VERSION)) return false;
    const costBytes = costOf(request, requestBytes);
    if (costBytes === 0 || this.#fits(costBytes)) return false;
    const fullBytes = Math.min(this.#smallestFullBytes, this.#o.bytesMax);
    const usedBytes = Math.max(this.#reserveUsedBytes, this.#o.machine.sizeBytes - fullBytes);
    return usedBytes + costBytes <= this.#reserveBytes(costBytes) && this.#o.hasReserve();
  }

  /** A failed write ends the member, so the reserve is limited to what the disks can still take. */
  #reserveBytes(costBytes: number): number {
    const space = this.#o.diskSpace();
    if (space === null) return OUTCOME_RESERVE_BYTES;
    // Below the quota, the alarm may be for another member's disk, which is assumed to be as large
    // as this one.
    const isBelowQuota = this.#o.machine.sizeBytes + costBytes < this.#o.bytesMax;
    const othersBytes = isBelowQuota ? reserveOf(space.totalBytes) / 2 : Number.POSITIVE_INFINITY;
    return Math.min(
      OUTCOME_RESERVE_BYTES,
      Math.min(space.availableBytes, othersBytes) / DISK_BYTES_PER_BYTE,
    );
  }

  #checkCost(costBytes: number): EtcdError | null {
    if (this.#fits(costBytes)) {
      this.#reserveUsedBytes = 0;
      this.#smallestFullBytes = Number.POSITIVE_INFINITY;
      return null;
    }
    const { machine, index, raiseAlarm } = this.#o;
    const isRaised = machine.isAlarmActive(AlarmType.NOSPACE);
    const isForIndex = isRaised ? !index.hasReserveRoom : index.isExhausted;
    if (!isRaised) raiseAlarm(isForIndex ? "index" : "quota");
    return isForIndex ? index.refusal : EtcdErrors.noSpace;
  }

  #fits(costBytes: number): boolean {
    const isFull = this.#o.machine.isAlarmActive(AlarmType.NOSPACE) || this.#o.index.isExhausted;
    return !isFull && this.#o.machine.sizeBytes + costBytes < this.#o.bytesMax;
  }
}

/** 0 for a transaction without puts. */
function costOf({ success, failure }: TxnRequest, requestBytes: number): number {
  const puts = Math.max(countPuts(success), countPuts(failure));
  return puts === 0 ? 0 : PUT_OVERHEAD_BYTES * puts + requestBytes;
}

/** Counts the puts in one branch. A nested transaction contributes its larger branch. */
function countPuts(operations: readonly RequestOp[]): number {
  let count = 0;
  for (const { requestPut, requestTxn } of operations) {
    if (requestPut !== null) count += 1;
    if (requestTxn !== null) {
      count += Math.max(countPuts(requestTxn.success), countPuts(requestTxn.failure));
    }
  }
  return count;
}
