import { assert, type ByteString, type Histogram } from "@conclave/base";
import type { MemberId, Raft } from "@conclave/raft";
import type {
  KeyObserver,
  RangeResult,
  RefusedResult,
  StateMachine,
  UserDirectory,
} from "@conclave/state-machine";
import { type LeaseProcess, RangeRequest, type RangeRequestInit } from "@conclave/wire";
import type { Account } from "../member/limits/account.ts";
import type { Member } from "../member/member.ts";
import type { Boundary, Reporter } from "./boundary.ts";
import { guardCalls, type OpenCall } from "./guard-calls.ts";
import { Report } from "./report.ts";

/** The lookups that use only memory, and assert nothing. */
export type StateView = Pick<
  StateMachine,
  | "alarms"
  | "eachLease"
  | "isLoaded"
  | "keyCount"
  | "keysOnLease"
  | "lease"
  | "leaseCount"
  | "leaseIds"
  | "leaseOwnerOf"
  | "members"
  | "revision"
  | "sizeBytes"
  | "skippedRevisions"
>;

export type UsersView = Pick<
  UserDirectory,
  | "isEnabled"
  | "refusal"
  | "refusalButRoot"
  | "revision"
  | "rightsOf"
  | "role"
  | "since"
  | "user"
  | "userNames"
>;

export type AccountView = Readonly<Pick<Account, "limits" | "usage">>;

/**
 * All that code which only reports may know of a member. Nothing here changes the replicated state,
 * and every callback belongs to a {@link Report}. See docs/inside/architecture.md.
 */
export class MemberView {
  readonly id: MemberId;
  readonly clusterId: bigint;
  readonly #member: Member;
  readonly #boundary: Boundary;
  readonly #onTick = new Set<(nowMs: number) => void>();

  constructor(member: Member, boundary: Boundary) {
    this.id = member.id;
    this.clusterId = member.clusterId;
    this.#member = member;
    this.#boundary = boundary;
    member.onTick((nowMs) => {
      for (const callback of this.#onTick) callback(nowMs);
    });
  }

  /** @param onFailure called once, after an exception has ended the report */
  beginReport(reporter: Reporter, onFailure: () => void = () => {}): Report {
    return new Report(this.#boundary, reporter, onFailure);
  }

  /** The monotonic time. */
  nowMs(): number {
    return this.#boundary.clock.nowMs();
  }

  get state(): StateView {
    return this.#member.state.machine;
  }

  /** Changes whenever the state is replaced. */
  get loadCount(): number {
    return this.#member.state.loadCount;
  }

  get users(): UsersView {
    return this.#member.state.machine.users;
  }

  /** The users that have limits. */
  get accounts(): ReadonlyMap<ByteString, AccountView> {
    return this.#member.limits.accounts;
  }

  get raft(): Readonly<Pick<Raft, "commitIndex" | "leader" | "progress" | "term">> {
    return this.#member.consensus.raft;
  }

  get isLeading(): boolean {
    return this.#member.consensus.isLeading;
  }

  get connectedPeers(): Iterable<MemberId> {
    return this.#member.peers.links.connected;
  }

  get logWriteDurations(): Pick<Histogram, "counts" | "upperBounds"> {
    return this.#member.consensus.wal.writeDurations;
  }

  get leaseExpiry(): Pick<Member["leases"], "isTimekeeper" | "partLeft"> {
    return this.#member.leases;
  }

  get endedLeases(): Readonly<Member["leaseEnds"]["recent"]> {
    return this.#member.leaseEnds.recent;
  }

  /** Null if it is unknown. The other members are then queried, so a later call may find it. */
  processOfLease(id: bigint): LeaseProcess | null {
    assert(typeof id === "bigint", "a lease id must be a bigint");
    return this.#boundary.callCore(() => this.#member.leases.processes.find(id));
  }

  /** A key's encoded pair, or null if it does not exist. */
  pairOf(key: ByteString): Uint8Array | null {
    assert(typeof key === "string", "a key must be a byte string");
    return this.#read((machine) => machine.pairOf(key));
  }

  range(init: RangeRequestInit): RangeResult | RefusedResult {
    // An exception of the core is fatal, so it gets only what a client could have sent.
    const request = RangeRequest.decode(RangeRequest.encode(init));
    return this.#read((machine) => machine.range(request));
  }

  /**
   * The first `limit` keys of [start, end), including deleted ones until they are compacted.
   * @param isLast ends the list early, with that key
   */
  indexedKeys(
    start: ByteString,
    end: ByteString | null,
    limit: number,
    isLast: (key: ByteString) => boolean = () => false,
  ): readonly ByteString[] {
    assert(typeof start === "string", "a key must be a byte string");
    const keys: ByteString[] = [];
    const callerErrors: unknown[] = [];
    const visit = (key: ByteString): boolean => {
      try {
        return keys.push(key) < limit && !isLast(key);
      } catch (error) {
        callerErrors.push(error);
        return false;
      }
    };
    this.#read((machine) => machine.visitIndexedKeys(start, end, visit));
    if (callerErrors.length > 0) throw callerErrors[0];
    return keys;
  }

  /** Requires: the state is loaded. Otherwise a read could fail as if the store were damaged. */
  #read<Result>(read: (machine: StateMachine) => Result): Result {
    const { machine } = this.#member.state;
    assert(machine.isLoaded, "the state must not be read while it is being replaced");
    return this.#boundary.callCore(() => read(machine));
  }

  /** Reports every change as it is applied. */
  observeKeys(report: Report, { onChange, onReset }: KeyObserver): void {
    const guarded = { onChange: report.guard(onChange), onReset: report.guard(onReset) };
    report.atEnd(this.#member.state.machine.observeKeys(guarded));
  }

  /** Calls back at every heartbeat interval, with the monotonic time. */
  onTick(report: Report, callback: (nowMs: number) => void): void {
    const guarded = report.guard(callback);
    this.#onTick.add(guarded);
    report.atEnd(() => this.#onTick.delete(guarded));
  }

  /** Calls back when the state is readable, which is usually at once. */
  whenLoaded(report: Report, callback: () => void): void {
    this.#member.state.whenLoaded(report.guard(callback));
  }

  /** Calls back with true when all that is committed now has been applied here, or with false. */
  whenCaughtUp(report: Report, callback: (isCaughtUp: boolean) => void): void {
    const guarded = report.guard(callback);
    const waiter = { onReadable: () => guarded(true), onRefused: () => guarded(false) };
    this.#boundary.callCore(() => this.#member.consensus.readLinearizable(waiter));
  }

  /** Queries the leader. Does not call back if there is no response. */
  queryLeaseTime(report: Report, id: bigint, callback: (remainingSeconds: number) => void): void {
    assert(typeof id === "bigint", "a lease id must be a bigint");
    const guarded = report.guard(callback);
    this.#boundary.callCore(() =>
      this.#member.leases.remaining(id, (time) => {
        if (time !== null) guarded(time.remaining);
      }),
    );
  }

  /** See {@link guardCalls}. */
  guardCalls(report: Report, open: OpenCall): OpenCall {
    return guardCalls(this.#boundary, report, open);
  }
}
