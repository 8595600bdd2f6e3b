import type { ByteString } from "@conclave/base";
import { AlarmAction, type AlarmMember, type AlarmRequest, AlarmType } from "@conclave/wire";
import { hashOfRecord, type StateDigest } from "./store/digest.ts";
import { alarmAt, alarmKey } from "./store/records.ts";
import type { StateStore } from "./store/state-store.ts";

const NO_BYTES = new Uint8Array(0);

/** The member id of an alarm that cannot be attributed to a single member. */
export const WHOLE_CLUSTER = 0n;

/** The active alarms. `command-executor.ts` decides which commands they block. */
export class Alarms {
  readonly #store: StateStore;
  readonly #digest: StateDigest;
  /** By record key. */
  readonly #active = new Map<ByteString, AlarmMember>();
  /** Every write checks for NOSPACE while any alarm is active. */
  readonly #countByType = new Map<AlarmType, number>();

  constructor(store: StateStore, digest: StateDigest) {
    this.#store = store;
    this.#digest = digest;
  }

  get isAny(): boolean {
    return this.#active.size > 0;
  }

  isActive(alarm: AlarmType): boolean {
    return this.#countByType.has(alarm);
  }

  isRaisedFor(alarm: AlarmType, memberId: bigint): boolean {
    return this.#active.size > 0 && this.#active.has(alarmKey(alarm, memberId));
  }

  /** Active alarms in record order, filtered by type unless it is NONE. */
  list(alarm: AlarmType = AlarmType.NONE): readonly AlarmMember[] {
    const keys = [...this.#active.keys()].sort();
    const all = keys.map((key) => this.#active.get(key)!);
    return alarm === AlarmType.NONE ? all : all.filter((active) => active.alarm === alarm);
  }

  /** @returns the alarms for the response: those listed, or the one that was activated or deactivated */
  execute(request: AlarmRequest): readonly AlarmMember[] {
    const { action, alarm, memberID } = request;
    if (action === AlarmAction.GET) return this.list(alarm);
    if (alarm === AlarmType.NONE) return [];
    const key = alarmKey(alarm, memberID);
    const active = this.#active.get(key);
    if (action === AlarmAction.ACTIVATE) {
      const raised = active ?? { memberID, alarm };
      if (active === undefined) {
        this.#store.put(key, NO_BYTES);
        this.#digest.add(hashOfRecord(key, NO_BYTES));
        this.#active.set(key, raised);
        this.#count(alarm, 1);
      }
      return [raised];
    }
    if (action !== AlarmAction.DEACTIVATE || active === undefined) return [];
    this.#remove(key);
    return [active];
  }

  /** Deactivates all alarms of a member. */
  removeMember(memberId: bigint): void {
    for (const [key, { memberID }] of [...this.#active])
      if (memberID === memberId) this.#remove(key);
  }

  #count(alarm: AlarmType, change: 1 | -1): void {
    const count = (this.#countByType.get(alarm) ?? 0) + change;
    if (count === 0) this.#countByType.delete(alarm);
    else this.#countByType.set(alarm, count);
  }

  #remove(key: ByteString): void {
    this.#count(alarmAt(key).alarm, -1);
    this.#active.delete(key);
    this.#store.delete(key);
    this.#digest.remove(hashOfRecord(key, NO_BYTES));
  }

  /** Loads one record of the alarm table. */
  load(key: ByteString): void {
    this.#active.set(key, alarmAt(key));
    this.#count(alarmAt(key).alarm, 1);
    this.#digest.add(hashOfRecord(key, NO_BYTES));
  }

  clear(): void {
    this.#active.clear();
    this.#countByType.clear();
  }
}
