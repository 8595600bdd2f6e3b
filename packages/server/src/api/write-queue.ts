import { Fifo } from "@conclave/base";
import type { UnaryCall } from "@conclave/rpc";
import {
  CommandKind,
  errorOfRefusal,
  type RequestCosts,
  type Rights,
  type StateMachine,
  sumOfPuts,
} from "@conclave/state-machine";
import {
  DeleteRangeRequestView,
  type EtcdError,
  LeaseRevokeRequest,
  PutRequestView,
  TxnRequestView,
} from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { Consensus } from "../member/consensus/consensus.ts";
import type { ProposalWaiter } from "../member/requests/proposer.ts";
import { copiesTooMuch, tooManyKeys } from "./size-limits.ts";

/** A request up to this cost never waits: a log entry full of them is applied in a fraction of a second. See RequestCosts. */
export const CHEAP_COST_MAX = 32;
/** Further costly writes wait while those in progress cost this much together. */
const IN_PROGRESS_COST_MAX = 20_000;
/**
 * A log entry ends after this many puts with `ignore_value`. An earlier write may still enlarge
 * their values, and only between entries can a member wait for its store to take the copies.
 */
const COPIES_PER_ENTRY = 20;
/** Writes that may wait. Beyond either limit: "too many requests". */
const WAITING_MAX = 30_000;
const WAITING_BYTES_MAX = 64 * 1024 * 1024;

interface WriteType<Request> {
  readonly kind: CommandKind;
  readonly codec: { decode(bytes: Uint8Array): Request };
  /** It may stop counting beyond `limit`. */
  costOf(costs: RequestCosts, request: Request, limit: number): number;
  /** The stored bytes that it copies, if they can be more than one value. */
  copiedBytesOf?(costs: RequestCosts, request: Request): number;
  /** The number of its puts with `ignore_value`. */
  copyCountOf?(request: Request): number;
  /** Whether the user has the rights to the keys that the cost depends on. */
  isAllowed(rights: Rights, request: Request): boolean;
}

const copyCountOf = ({ ignoreValue }: PutRequestView): number => (ignoreValue ? 1 : 0);

export const PUT: WriteType<PutRequestView> = {
  kind: CommandKind.PUT,
  codec: PutRequestView,
  costOf: (costs, request) => costs.ofPut(request),
  copyCountOf,
  isAllowed: (rights, request) => rights.mayPut(request, () => []),
};

export const DELETE_RANGE: WriteType<DeleteRangeRequestView> = {
  kind: CommandKind.DELETE_RANGE,
  codec: DeleteRangeRequestView,
  costOf: (costs, request, limit) => costs.ofDelete(request, limit),
  isAllowed: (rights, request) => rights.mayDelete(request),
};

export const TXN: WriteType<TxnRequestView> = {
  kind: CommandKind.TXN,
  codec: TxnRequestView,
  costOf: (costs, request, limit) => costs.ofTxn(request, limit),
  copiedBytesOf: (costs, request) => costs.copiedBytesOf(request),
  copyCountOf: (request) => sumOfPuts(request, copyCountOf),
  isAllowed: (rights, request) => rights.mayRunTxn(request, () => []),
};

export const RESERVE_TXN: WriteType<TxnRequestView> = { ...TXN, kind: CommandKind.RESERVE_TXN };

/** Never refused for its cost, because the lease's expiry would cost the same. */
export const LEASE_REVOKE: WriteType<LeaseRevokeRequest> = {
  kind: CommandKind.LEASE_REVOKE,
  codec: LeaseRevokeRequest,
  costOf: (costs, { ID }, limit) => Math.min(costs.ofRevoke(ID), limit),
  isAllowed: () => true,
};

interface WaitingWrite {
  readonly type: WriteType<unknown>;
  readonly call: Pick<UnaryCall, "cancelled" | "user">;
  readonly body: Uint8Array;
  readonly waiter: ProposalWaiter;
}

export interface WriteQueueOptions {
  readonly machine: Pick<StateMachine, "costs" | "users" | "isLoaded">;
  readonly whenLoaded: (callback: () => void) => void;
  readonly consensus: Pick<Consensus, "propose" | "endEntry">;
  /** `--max-request-keys` */
  readonly costMax: number;
  readonly copiedBytesMax: number;
  readonly defer: (callback: () => void) => void;
}

/**
 * Proposes cheap writes at once, and those that touch many keys a few at a time. Every member applies a command in one go and
 * cannot refuse it for its cost. So the member that receives the request refuses one above `--max-request-keys`, and keeps
 * many large ones from filling a single log entry.
 */
export class WriteQueue {
  readonly #o: WriteQueueOptions;
  readonly #waiting = new Fifo<WaitingWrite>();
  #waitingBytes = 0;
  #costInProgress = 0;
  /** At least the puts with `ignore_value` in the entry that is being filled. */
  #copiesInEntry = 0;
  #isAwaitingLoad = false;

  constructor(options: WriteQueueOptions) {
    this.#o = options;
  }

  /** The body is copied before this returns. */
  propose<Request>(
    type: WriteType<Request>,
    call: WaitingWrite["call"],
    request: Request,
    body: Uint8Array,
    waiter: ProposalWaiter,
  ): void {
    const { machine } = this.#o;
    const copyCount = type.copyCountOf?.(request) ?? 0;
    const isCheap = type.costOf(machine.costs, request, CHEAP_COST_MAX + 1) <= CHEAP_COST_MAX;
    // A member that is loading a snapshot does not know the sizes of the values.
    if (isCheap && (copyCount <= COPIES_PER_ENTRY || machine.isLoaded)) {
      this.#proposeNow(type.kind, body, waiter, copyCount);
      return;
    }
    const bytes = this.#waitingBytes + body.length;
    if (this.#waiting.length >= WAITING_MAX || bytes > WAITING_BYTES_MAX) {
      waiter.onRefused(EtcdErrors.tooManyRequests);
      return;
    }
    this.#waitingBytes = bytes;
    this.#waiting.push({ type, call, body: new Uint8Array(body), waiter });
    this.#proposeWaiting();
  }

  #proposeNow(
    kind: CommandKind,
    body: Uint8Array,
    waiter: ProposalWaiter,
    copyCount: number,
  ): void {
    const { consensus } = this.#o;
    consensus.propose(kind, body, waiter);
    this.#copiesInEntry += copyCount;
    if (this.#copiesInEntry < COPIES_PER_ENTRY) return;
    this.#copiesInEntry = 0;
    consensus.endEntry();
  }

  #proposeWaiting(): void {
    if (!this.#o.machine.isLoaded) {
      this.#awaitLoad();
      return;
    }
    while (this.#costInProgress < IN_PROGRESS_COST_MAX) {
      const write = this.#waiting.shift();
      if (write === undefined) return;
      this.#waitingBytes -= write.body.length;
      if (write.call.cancelled) write.waiter.onRefused(EtcdErrors.requestCanceled);
      else this.#proposeCostly(write);
    }
  }

  /** A member that is loading a snapshot cannot count the keys of a range. */
  #awaitLoad(): void {
    if (this.#isAwaitingLoad) return;
    this.#isAwaitingLoad = true;
    this.#o.whenLoaded(() => {
      this.#isAwaitingLoad = false;
      this.#proposeWaiting();
    });
  }

  #proposeCostly({ type, call, body, waiter }: WaitingWrite): void {
    const { machine, costMax, defer } = this.#o;
    const request = type.codec.decode(body);
    // Without a limit, it is enough to know whether other writes must wait.
    const countedMax = costMax === Infinity ? IN_PROGRESS_COST_MAX : costMax;
    const cost = Math.ceil(type.costOf(machine.costs, request, countedMax));
    this.#costInProgress += cost;
    // A refused write also counts until the end of the turn, because its estimate took time.
    const release = (): void =>
      defer(() => {
        this.#costInProgress -= cost;
        this.#proposeWaiting();
      });
    const releasing: ProposalWaiter = {
      user: call.user,
      peer: waiter.peer,
      onResult: (result) => {
        release();
        waiter.onResult(result);
      },
      onRefused: (error) => {
        release();
        waiter.onRefused(error);
      },
    };
    const refusal = this.#refusalOf(type, request, cost);
    if (refusal === null) {
      this.#proposeNow(type.kind, body, releasing, type.copyCountOf?.(request) ?? 0);
      return;
    }
    // The refusal would reveal how many keys another user's range has.
    const denied = machine.users.refusal(call.user, (rights) => type.isAllowed(rights, request));
    releasing.onRefused(denied === null ? refusal : errorOfRefusal(denied));
  }

  #refusalOf(type: WriteType<unknown>, request: unknown, cost: number): EtcdError | null {
    const { machine, costMax, copiedBytesMax } = this.#o;
    const copiedBytes = type.copiedBytesOf?.(machine.costs, request) ?? 0;
    if (copiedBytes > copiedBytesMax) return copiesTooMuch(copiedBytes, copiedBytesMax);
    return cost > costMax ? tooManyKeys(costMax) : null;
  }
}
