import type { MemberId } from "@conclave/raft";
import { CommandKind, type StateMachine } from "@conclave/state-machine";
import {
  AlarmAction,
  AlarmRequest,
  AlarmType,
  type EtcdError,
  type RequestOp,
  type TxnRequest,
} from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { ProposalWaiter } from "./proposer.ts";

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
 * Refuses a request that would exceed the space quota, before it is proposed. Deletes, reads and compactions always pass, because they are
 * needed to free space. While the NOSPACE alarm is raised for any member, all members refuse.
 */
export class Quota {
  readonly #machine: StateMachine;
  /** Infinity: none. */
  readonly #bytesMax: number;
  readonly #raiseAlarm: () => void;

  constructor(machine: StateMachine, bytesMax: number, raiseAlarm: () => void) {
    this.#machine = machine;
    this.#bytesMax = bytesMax;
    this.#raiseAlarm = raiseAlarm;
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
    const puts = Math.max(countPuts(request.success), countPuts(request.failure));
    return puts === 0 ? null : this.#checkCost(PUT_OVERHEAD_BYTES * puts + requestBytes);
  }

  #checkCost(costBytes: number): EtcdError | null {
    if (this.#machine.isAlarmActive(AlarmType.NOSPACE)) return EtcdErrors.noSpace;
    if (this.#machine.sizeBytes + costBytes < this.#bytesMax) return null;
    this.#raiseAlarm();
    return EtcdErrors.noSpace;
  }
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
