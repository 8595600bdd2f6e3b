import type { ByteString } from "@conclave/base";
import type { PeerAddress, ServerStream } from "@conclave/rpc";
import {
  CommandKind,
  type CommandResult,
  checkDeleteRangeRequest,
  errorOfRefusal,
  isTxnReadOnly,
  type RangeAnswer,
  RangeReading,
} from "@conclave/state-machine";
import {
  DeleteRangeRequest,
  type DeleteRangeRequestInit,
  DeleteRangeRequestView,
  DeleteRangeResponse,
  type EtcdError,
  EventType,
  type KeyValue,
  RangeRequest,
  type RangeRequestInit,
  RangeResponse,
  type ResponseHeader,
  TxnRequest,
  type TxnRequestInit,
  TxnRequestView,
  TxnResponse,
  WatchCreateRequest,
  WatchResponse,
} from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { EtcdFailure } from "../errors/etcd-failure.ts";
import type { Consensus } from "../member/consensus/consensus.ts";
import type { Member } from "../member/member.ts";
import type { ProposalWaiter } from "../member/requests/proposer.ts";
import type { MemberState } from "../member/state/state.ts";
import { checkCommandBytes, type RequestLimits } from "./answers.ts";

/** A change to a watched key. */
interface KeyChange {
  readonly modRevision: number;
  /** The new pair, or null if the key was deleted. */
  readonly kv: KeyValue | null;
}

/**
 * A promise-based client for this member's own store. The lock and election services use it, as etcd's use an in-process client. Rejects with
 * EtcdFailure.
 */
export interface LocalClient {
  /** A client with the permissions of a user. The log names `peer` as its address. */
  as(caller: Pick<ServerStream, "user" | "peer">): LocalClient;
  header(): ResponseHeader;
  /** Linearizable. */
  range(request: RangeRequestInit): Promise<RangeResponse>;
  /** @param onLate called if this member applies the transaction after the call has rejected */
  txn(request: TxnRequestInit, onLate?: (response: TxnResponse) => void): Promise<TxnResponse>;
  deleteRange(request: DeleteRangeRequestInit): Promise<DeleteRangeResponse>;
  /** @returns the id of a new lease. */
  grantLease(ttlSeconds: number): Promise<bigint>;
  /**
   * Changes of keys in [key, rangeEnd) from a revision on, in order, until the signal aborts. The
   * permission is checked only at the start, so a stream that passes them on needs `endForbidden`.
   */
  watch(range: LocalRange, signal: AbortSignal): AsyncIterable<KeyChange>;
}

/** Keys in [key, rangeEnd), or one key, from a revision on. */
interface LocalRange {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
  readonly startRevision: number;
}

/** Maximum number of changes buffered for the lock or election service before its watch fails. */
const CHANGES_HELD_MAX = 1_024;

/** The {@link LocalClient} of this member. Its requests have the same limits as those of the KV service. */
export class MemberClient implements LocalClient {
  readonly #user: ByteString;
  readonly #peer: PeerAddress | undefined;
  readonly #member: Member;
  readonly #state: MemberState;
  readonly #consensus: Consensus;
  readonly #limits: RequestLimits;

  /** @param user the user whose permissions apply if authentication is enabled */
  constructor(member: Member, limits: RequestLimits, user = "" as ByteString, peer?: PeerAddress) {
    this.#peer = peer;
    this.#user = user;
    this.#member = member;
    this.#state = member.state;
    this.#consensus = member.consensus;
    this.#limits = limits;
  }

  as({ user, peer }: Pick<ServerStream, "user" | "peer">): MemberClient {
    return new MemberClient(this.#member, this.#limits, user, peer);
  }

  header(): ResponseHeader {
    return this.#state.header(this.#state.machine.revision);
  }

  /** @throws EtcdFailure */
  #requireRead(range: { readonly key: Uint8Array; readonly rangeEnd: Uint8Array }): void {
    const { users } = this.#state.machine;
    const refusal = users.refusal(this.#user, (rights) => rights.mayRead(range));
    this.#require(refusal === null ? null : errorOfRefusal(refusal));
  }

  range(init: RangeRequestInit): Promise<RangeResponse> {
    const request = RangeRequest.create(init);
    return new Promise((resolve, reject) => {
      this.#consensus.readLinearizable({
        onReadable: () => {
          try {
            this.#requireRead(request);
          } catch (error) {
            reject(error);
            return;
          }
          const result = this.#state.machine.readRange(request);
          const onRead = ({ kvs, more, count }: RangeAnswer, revision: number): void => {
            const header = this.#state.header(revision);
            resolve(RangeResponse.decode(RangeResponse.encode({ header, kvs, more, count })));
          };
          if (result instanceof RangeReading) this.#finishReading(result, onRead, reject);
          else if (result.kind === "range") onRead(result, result.revision);
          else reject(new EtcdFailure(errorOfRefusal(result.refusal)));
        },
        onRefused: (error) => reject(new EtcdFailure(error)),
      });
    });
  }

  /** Selects in steps. The services ask for one pair, but their prefix may have millions. */
  #finishReading(
    reading: RangeReading,
    onRead: (answer: RangeAnswer, revision: number) => void,
    reject: (error: EtcdFailure) => void,
  ): void {
    const release = this.#state.sweeper.hold(reading.revision);
    const refuse = (error: EtcdError): void => {
      release();
      reject(new EtcdFailure(error));
    };
    this.#state.longReads.submit({
      // The services of all clients share one turn.
      connection: this.#member,
      deadlineMs: Number.POSITIVE_INFINITY,
      isWanted: true,
      get gatheredBytes() {
        return reading.gatheredBytes;
      },
      step: (work) => {
        if (reading.isVoid) refuse(EtcdErrors.leaderChanged);
        else if (!reading.step(work)) return "more";
        else {
          onRead(reading.answer(), reading.storeRevision);
          release();
        }
        return "done";
      },
      restart: () => reading.rewind(),
      releaseRevision: () => {},
      refuse,
    });
  }

  async txn(init: TxnRequestInit, onLate?: (response: TxnResponse) => void): Promise<TxnResponse> {
    const body = TxnRequest.encode(init);
    const request = TxnRequestView.decode(body);
    if (isTxnReadOnly(request))
      throw new TypeError("the transaction must contain a write; use range() to read");
    this.#require(checkCommandBytes(body, this.#limits));
    const submit = (waiter: ProposalWaiter): void => {
      const allowed = this.#member.limits.checkTxn(request, body.length, waiter);
      if (allowed === null) return;
      if (onLate !== undefined) allowed.onLateResult = this.#lateResultCallback(onLate);
      this.#consensus.propose(CommandKind.TXN, body, allowed);
    };
    return this.#outcome(submit, (result) => this.#txnResponseOf(result));
  }

  /** The callback can outlive its call by far. Created here, it does not retain the request. */
  #lateResultCallback(onLate: (response: TxnResponse) => void): (result: CommandResult) => void {
    return (result) => {
      const response = this.#txnResponseOf(result);
      if (response !== null) onLate(response);
    };
  }

  #txnResponseOf(result: CommandResult): TxnResponse | null {
    if (result.kind !== "txn") return null;
    const { succeeded, responses, revision, pending } = result;
    const header = this.#state.header(revision);
    const encoded = pending?.encodeAll() ?? TxnResponse.encode({ succeeded, responses });
    return { ...TxnResponse.decode(encoded), header };
  }

  async deleteRange(init: DeleteRangeRequestInit): Promise<DeleteRangeResponse> {
    const body = DeleteRangeRequest.encode(init);
    const refusal = checkDeleteRangeRequest(DeleteRangeRequestView.decode(body));
    this.#require(refusal === null ? null : errorOfRefusal(refusal));
    return this.#propose(CommandKind.DELETE_RANGE, body, (result) => {
      if (result.kind !== "delete-range") return null;
      const header = this.#state.header(result.revision);
      return DeleteRangeResponse.create({ header, deleted: result.deleted });
    });
  }

  async grantLease(ttlSeconds: number): Promise<bigint> {
    const submit = (waiter: ProposalWaiter): void => {
      const allowed = this.#member.limits.checkLease(0n, waiter);
      if (allowed !== null) this.#member.leases.grant(ttlSeconds, 0n, allowed);
    };
    return this.#outcome(submit, (result) => (result.kind === "lease-grant" ? result.id : null));
  }

  #require(refusal: EtcdError | null): void {
    if (refusal !== null) throw new EtcdFailure(refusal);
  }

  #propose<T>(
    kind: CommandKind,
    body: Uint8Array,
    read: (result: CommandResult) => T | null,
  ): Promise<T> {
    return this.#outcome((waiter) => this.#consensus.propose(kind, body, waiter), read);
  }

  #outcome<T>(
    submit: (waiter: ProposalWaiter) => void,
    read: (result: CommandResult) => T | null,
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      const fail = (error: EtcdError): void => reject(new EtcdFailure(error));
      submit({
        user: this.#user,
        peer: this.#peer,
        onResult: (result) => {
          if (result.kind === "refused") return fail(errorOfRefusal(result.refusal));
          const value = read(result);
          if (value === null) fail(EtcdErrors.unknownMethod);
          else resolve(value);
        },
        onRefused: fail,
      });
    });
  }

  /** @throws EtcdFailure if the revision was compacted, or the buffer of changes overflows */
  async *watch(range: LocalRange, signal: AbortSignal): AsyncGenerator<KeyChange> {
    const { key, rangeEnd = new Uint8Array(0), startRevision } = range;
    this.#requireRead({ key, rangeEnd });
    const buffer = new ChangeBuffer();
    const stream = this.#state.machine.watchHub.openStream({
      send: (...pieces) => buffer.onResponse(WatchResponse.decode(Buffer.concat(pieces))),
    });
    const wake = (): void => buffer.wake();
    signal.addEventListener("abort", wake);
    try {
      this.#require(this.#member.limits.checkWatch({ user: this.#user, peer: this.#peer }, stream));
      stream.create(WatchCreateRequest.create({ key, rangeEnd, startRevision }));
      while (!signal.aborted) {
        const change = buffer.take();
        if (change === null) await buffer.arrival();
        else yield change;
      }
    } finally {
      signal.removeEventListener("abort", wake);
      stream.close();
      this.#member.limits.onWatchesClosed(this.#user, stream);
    }
  }
}

/** Buffers changes between the watch hub, which cannot wait, and an async consumer. */
class ChangeBuffer {
  #changes: KeyChange[] = [];
  #failure: EtcdError | null = null;
  #onArrival: (() => void) | null = null;

  onResponse(response: WatchResponse): boolean {
    for (const { kv, type } of response.events) {
      if (kv === null) continue;
      const isDeleted = type === EventType.DELETE;
      // The hub shares these bytes with other watchers.
      const copy = { ...kv, key: Uint8Array.from(kv.key), value: Uint8Array.from(kv.value) };
      this.#changes.push({ modRevision: kv.modRevision, kv: isDeleted ? null : copy });
    }
    if (response.canceled) this.#failure = EtcdErrors.compacted;
    if (this.#changes.length > CHANGES_HELD_MAX) this.#failure = EtcdErrors.tooManyRequests;
    this.wake();
    return true;
  }

  /** @returns null if the buffer is empty */
  take(): KeyChange | null {
    const change = this.#changes.shift();
    if (change === undefined && this.#failure !== null) throw new EtcdFailure(this.#failure);
    return change ?? null;
  }

  arrival(): Promise<void> {
    return new Promise((resolve) => {
      this.#onArrival = resolve;
    });
  }

  wake(): void {
    this.#onArrival?.();
    this.#onArrival = null;
  }
}
