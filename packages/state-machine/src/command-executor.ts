import {
  AlarmRequest,
  AlarmType,
  CompactionRequest,
  DecodeError,
  DeleteRangeRequestView,
  DowngradeRequest,
  isRevokeAfterExit,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  PutRequestView,
  Reader,
  type RequestOp,
  type ResponseOpInit,
  SetLimitsRequest,
  type TxnRequest,
  TxnRequestView,
} from "@conclave/wire";
import { WHOLE_CLUSTER } from "./alarms.ts";
import type { KeysOfLease } from "./auth/rights.ts";
import { decodeClusterIdentity } from "./cluster-identity.ts";
import { CommandKind, type CommandReader, decodeLeaseExpire } from "./command.ts";
import { leaseCheckpointOf } from "./lease-checkpoints.ts";
import type { MembershipCommand } from "./member-directory.ts";
import type { Changes } from "./mvcc/changes.ts";
import type { PendingResponse } from "./mvcc/pending-response.ts";
import type { ResponseReader } from "./mvcc/response-reader.ts";
import { TxnEvaluation } from "./mvcc/txn.ts";
import { checkIgnored, checkLease, deleteRange, putPair } from "./mvcc/write.ts";
import type { WriteCause } from "./observers.ts";
import type { ReplicatedState } from "./replicated-state.ts";
import type { CommandResult } from "./result.ts";
import { encodeCounts, META } from "./store/records.ts";
import type { Refusal } from "./store/refusal.ts";

/** Commands that a NOSPACE alarm blocks. Deletes and compactions free space, so they are allowed. */
const STOPPED_BY_NOSPACE: ReadonlySet<number> = new Set([
  CommandKind.PUT,
  CommandKind.TXN,
  CommandKind.LEASE_GRANT,
]);

/** Commands that are blocked while members have diverged and the correct state is unknown. */
const STOPPED_BY_CORRUPT: ReadonlySet<number> = new Set([
  CommandKind.PUT,
  CommandKind.DELETE_RANGE,
  CommandKind.TXN,
  CommandKind.RESERVE_TXN,
  CommandKind.COMPACT,
  CommandKind.LEASE_GRANT,
  CommandKind.LEASE_REVOKE,
]);

/**
 * Executes commands. The result and the new state depend only on the command and the state, so they are identical on all members. All alarm
 * checks are in this class (etcd #22386).
 *
 * Key permissions are checked here, because permissions and the keys on a lease may have changed since the request was received.
 */
export class CommandExecutor {
  readonly #state: ReplicatedState;
  readonly #reader: ResponseReader;
  /** Called with the changes of each write. */
  readonly #onChanges: (changes: Changes, cause: WriteCause) => void;
  readonly #keysOfLease: KeysOfLease = (lease) => this.#state.lessor.attachedTo(lease);
  /** Reused, because a put is answered before the next command runs. */
  readonly #putResult: {
    kind: "put";
    revision: number;
    prevKv: Uint8Array | null;
    pending: PendingResponse | null;
  } = {
    kind: "put",
    revision: 0,
    prevKv: null,
    pending: null,
  };

  constructor(
    state: ReplicatedState,
    reader: ResponseReader,
    onChanges: (changes: Changes, cause: WriteCause) => void,
  ) {
    this.#state = state;
    this.#reader = reader;
    this.#onChanges = onChanges;
  }

  /**
   * @param term the term of the entry that contains the command
   * @param wantsAnswer false if no local client is waiting, in which case the command's reads are skipped
   * @returns a result that is valid until the next call
   */
  execute(command: CommandReader, term: number, wantsAnswer: boolean): CommandResult {
    try {
      const refusal = this.#guard(command);
      return refusal === null ? this.#dispatch(command, term, wantsAnswer) : this.#refuse(refusal);
    } catch (error) {
      // The API decodes requests before proposing them, so a malformed body is a bug in a member. Throwing would crash every member at
      // every start, so they all refuse the command instead.
      if (error instanceof DecodeError) return this.#refuse("unknownMethod");
      throw error;
    }
  }

  /** Removing a member also clears its alarms, which it can no longer deactivate. */
  changeMembership(command: MembershipCommand): void {
    this.#state.members.execute(command);
    if (command.change === "remove") this.#state.alarms.removeMember(command.id);
  }

  #guard(command: CommandReader): Refusal | null {
    const { alarms } = this.#state;
    if (!alarms.isAny) return null;
    const { kind } = command;
    // A member that is known to have diverged quarantines itself, and the others continue.
    const isInDoubt = alarms.isRaisedFor(AlarmType.CORRUPT, WHOLE_CLUSTER);
    if (isInDoubt && STOPPED_BY_CORRUPT.has(kind)) return "corrupt";
    if (!alarms.isActive(AlarmType.NOSPACE) || !STOPPED_BY_NOSPACE.has(kind)) return null;
    const isHarmless = kind === CommandKind.TXN && !hasPut(TxnRequestView.decode(command.body()));
    return isHarmless ? null : "noSpace";
  }

  #dispatch(command: CommandReader, term: number, wantsAnswer: boolean): CommandResult {
    switch (command.kind) {
      case CommandKind.PUT:
        return this.#put(command, wantsAnswer);
      case CommandKind.DELETE_RANGE:
        return this.#deleteRange(command, wantsAnswer);
      case CommandKind.TXN:
      case CommandKind.RESERVE_TXN:
        return this.#txn(command, wantsAnswer);
      case CommandKind.COMPACT:
        return this.#compact(command.body());
      case CommandKind.LEASE_GRANT:
        return this.#grantLease(command);
      case CommandKind.LEASE_REVOKE:
        return this.#revokeLease(command);
      case CommandKind.LEASE_EXPIRE:
        return this.#expireLeases(command.body(), term);
      case CommandKind.ALARM:
        return this.#alarm(AlarmRequest.decode(command.body()));
      case CommandKind.AUTH:
      case CommandKind.USER_LIMITS:
        return this.#changeUsers(command);
      case CommandKind.MEMBER_ATTRIBUTES:
        if (!this.#state.members.publish(command.body())) return this.#refuse("memberNotFound");
        return { kind: "member-attributes", revision: this.#state.mvcc.revision };
      case CommandKind.DOWNGRADE:
        return this.#downgrade(DowngradeRequest.decode(command.body()));
      case CommandKind.IDENTIFY:
        return this.#identify(command.body());
      default:
        return this.#refuse("unknownMethod");
    }
  }

  #changeUsers(command: CommandReader): CommandResult {
    const { users, mvcc } = this.#state;
    const refusal =
      command.kind === CommandKind.AUTH
        ? users.execute(command.body(), command.user)
        : users.setLimits(SetLimitsRequest.decode(command.body()), command.user);
    return refusal === null ? { kind: "auth", revision: mvcc.revision } : this.#refuse(refusal);
  }

  #alarm(request: AlarmRequest): CommandResult {
    const { alarms, members, mvcc } = this.#state;
    const isRemovedMember = members.removed().has(request.memberID);
    const answer = isRemovedMember ? [] : alarms.execute(request);
    return { kind: "alarm", revision: mvcc.revision, alarms: answer };
  }

  #downgrade(request: DowngradeRequest): CommandResult {
    const refusal = this.#state.downgrade.execute(request);
    if (refusal !== null) return this.#refuse(refusal);
    return { kind: "downgrade", revision: this.#state.mvcc.revision };
  }

  /** Several members may propose an identity at once, and all must keep the first. */
  #identify(body: Uint8Array): CommandResult {
    const { identityRecord, mvcc } = this.#state;
    const identity = decodeClusterIdentity(body);
    if (identity === null) return this.#refuse("unknownMethod");
    if (identityRecord.identity === null) identityRecord.write(identity);
    return { kind: "identify", revision: mvcc.revision };
  }

  #put({ data, bodyStart, bodyEnd, user }: CommandReader, wantsAnswer: boolean): CommandResult {
    const { mvcc, lessor, users } = this.#state;
    const reader = Reader.between(data, bodyStart, bodyEnd);
    const request = new PutRequestView(data).read(reader);
    // A put with a protobuf group has always been refused, and stored logs must replay the same.
    if (reader.metGroup) return this.#refuse("unknownMethod");
    const refusal =
      users.refusal(user, (rights) => rights.mayPut(request, this.#keysOfLease)) ??
      checkLease(lessor, request) ??
      checkIgnored(mvcc, request);
    if (refusal !== null) return this.#refuse(refusal);
    const result = this.#putResult;
    const reads = wantsAnswer && request.prevKv ? this.#reader.begin() : null;
    result.prevKv = reads?.beforePut(request) ?? null;
    result.pending = reads?.pendingPut() ?? null;
    mvcc.beginWrite();
    putPair(mvcc, request);
    this.#endWrite();
    result.revision = mvcc.revision;
    return result;
  }

  #deleteRange(
    { data, bodyStart, bodyEnd, user }: CommandReader,
    wantsAnswer: boolean,
  ): CommandResult {
    const { mvcc, users } = this.#state;
    const request = DeleteRangeRequestView.decode(data, bodyStart, bodyEnd);
    const denied = users.refusal(user, (rights) => rights.mayDelete(request));
    if (denied !== null) return this.#refuse(denied);
    const reads = wantsAnswer && request.prevKv ? this.#reader.begin() : null;
    const prevKvs = reads?.beforeDelete(request) ?? [];
    mvcc.beginWrite();
    const deleted = deleteRange(mvcc, request);
    this.#endWrite();
    const pending = reads?.pendingDelete(deleted) ?? null;
    return { kind: "delete-range", revision: mvcc.revision, deleted, prevKvs, pending };
  }

  #txn({ data, bodyStart, bodyEnd, user }: CommandReader, wantsAnswer: boolean): CommandResult {
    const { mvcc, lessor, users } = this.#state;
    const request = TxnRequestView.decode(data, bodyStart, bodyEnd);
    const denied = users.refusal(user, (rights) => rights.mayRunTxn(request, this.#keysOfLease));
    if (denied !== null) return this.#refuse(denied);
    mvcc.counts.txns += 1;
    const evaluation = new TxnEvaluation(mvcc, request);
    const refusal = evaluation.check(lessor);
    if (refusal !== null) return this.#refuse(refusal);
    mvcc.beginWrite();
    const reads = wantsAnswer ? this.#reader.begin() : null;
    let responses: readonly ResponseOpInit[] = [];
    if (reads === null) evaluation.runWrites();
    else responses = evaluation.run(reads);
    this.#endWrite(request);
    const pending = reads?.pendingTxn(evaluation.succeeded, responses) ?? null;
    return {
      kind: "txn",
      revision: mvcc.revision,
      succeeded: evaluation.succeeded,
      responses,
      pending,
    };
  }

  #compact(body: Uint8Array): CommandResult {
    const { mvcc, store } = this.#state;
    const { revision } = CompactionRequest.decode(body);
    if (revision <= mvcc.compactRevision) return this.#refuse("compacted");
    if (revision > mvcc.revision) return this.#refuse("futureRevision");
    mvcc.compactTo(revision);
    store.put(META.compact, encodeCounts(revision));
    return { kind: "compact", revision: mvcc.revision };
  }

  #grantLease(command: CommandReader): CommandResult {
    const { mvcc, lessor, users } = this.#state;
    const { ID, TTL } = LeaseGrantRequest.decode(command.body());
    // Only a user with limits is stored as the owner. Stored logs must replay to the same state.
    const owner = users.limits.has(command.user) ? command.user : undefined;
    const granted = lessor.grant(ID, TTL, owner);
    if (!granted.ok) return this.#refuse(granted.refusal);
    return { kind: "lease-grant", revision: mvcc.revision, id: ID, ttlSeconds: granted.value };
  }

  #revokeLease(command: CommandReader): CommandResult {
    const { ID } = LeaseRevokeRequest.decode(command.body());
    const denied = this.#state.users.refusal(command.user, (rights) =>
      rights.mayWriteAll(this.#keysOfLease(ID)),
    );
    if (denied !== null) return this.#refuse(denied);
    if (!this.#state.lessor.has(ID)) return this.#refuse("leaseNotFound");
    const hasExited = isRevokeAfterExit(command.body());
    if (hasExited) this.#state.lessor.announceEnd(ID, "exited");
    this.#endLease(ID, hasExited ? "exited" : "revoked");
    return { kind: "lease-revoke", revision: this.#state.mvcc.revision };
  }

  /** An expiry from an earlier term is ignored, because that leader may have missed renewals (etcd #12528, L6). */
  #expireLeases(body: Uint8Array, term: number): CommandResult {
    const { mvcc, lessor } = this.#state;
    const expire = decodeLeaseExpire(body);
    const checkpoint = leaseCheckpointOf(expire);
    if (checkpoint !== null) lessor.checkpoints.record(checkpoint, (id) => lessor.has(id));
    const expired: bigint[] = [];
    for (const id of expire.term === term ? expire.leases : []) {
      if (!lessor.has(id)) continue;
      lessor.announceEnd(id, "expired");
      this.#endLease(id, "expired");
      expired.push(id);
      lessor.counts.expired += 1;
    }
    return { kind: "lease-expire", revision: mvcc.revision, expired };
  }

  /** Deletes the lease and all its keys atomically, in one revision. A lease without keys creates no revision (L3). */
  #endLease(id: bigint, cause: WriteCause): void {
    const { mvcc, lessor } = this.#state;
    mvcc.beginWrite();
    lessor.deleteKeys(id, (keys) => mvcc.deleteAll(keys));
    this.#endWrite(cause);
    lessor.remove(id);
  }

  #endWrite(cause: WriteCause = "request"): void {
    const changes = this.#state.mvcc.endWrite();
    if (changes.length > 0) this.#onChanges(changes, cause);
  }

  #refuse(refusal: Refusal): CommandResult {
    return { kind: "refused", revision: this.#state.mvcc.revision, refusal };
  }
}

function hasPut(request: TxnRequest): boolean {
  const puts = (op: RequestOp): boolean =>
    op.requestPut !== null || (op.requestTxn !== null && hasPut(op.requestTxn));
  return request.success.some(puts) || request.failure.some(puts);
}
