import type { UnaryCall } from "@conclave/rpc";
import {
  errorOfRefusal,
  type HeaderEncoder,
  PendingResponse,
  RangeReading,
} from "@conclave/state-machine";
import { KV, RangeRequest, RangeResponse, TxnRequestView, TxnResponse } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { MemberState } from "../member/state/state.ts";
import { answerIfForbidden, answerIfRefused, failWith, type Unsent } from "./answers.ts";
import { LongResponse } from "./long-response.ts";
import { type SizeLimits, tooManyKeys } from "./size-limits.ts";
import { CHEAP_COST_MAX } from "./write-queue.ts";

/** Limits the first and only message of a stream to about 256 KB. Keys passed over. */
const STREAM_WORK_MAX = 1_000;

/** Answers ranges and read-only transactions from the current state: small ones at once, others in steps. */
export class KvReads {
  readonly #state: MemberState;
  readonly #limits: SizeLimits;
  readonly #streamLimits: SizeLimits;
  readonly #headers: HeaderEncoder;

  constructor(state: MemberState, limits: SizeLimits, headers: HeaderEncoder) {
    this.#state = state;
    this.#limits = limits;
    this.#streamLimits = { ...limits, responseBytesMax: Number.POSITIVE_INFINITY };
    this.#headers = headers;
  }

  readonly answerRange = (call: UnaryCall, request: RangeRequest): void => {
    const unsent = call.hasRoom ? this.#range(call, request) : undefined;
    if (unsent === null) return;
    // The request may be a view of a buffer that is reused after this turn.
    const body = RangeRequest.encode(request);
    const owned = RangeRequest.decode(body);
    const isStream = call.path === KV.RangeStream.path;
    const response = new LongResponse({
      call,
      state: this.#state,
      limits: isStream ? this.#streamLimits : this.#limits,
      unsent,
      evaluate: () => this.#range(call, owned),
      requestBytes: body.length,
      range: { key: owned.key, rangeEnd: owned.rangeEnd },
    });
    this.#state.longReads.submit(response);
  };

  /** @param body owned by the callee. It waits encoded, which takes a fraction of the memory. */
  readonly answerTxn = (call: UnaryCall, body: Uint8Array): void => {
    if (call.cancelled) {
      failWith(call, EtcdErrors.requestCanceled);
      return;
    }
    const request = TxnRequestView.decode(body);
    const isCheap = this.#state.machine.costs.ofTxn(request, CHEAP_COST_MAX) <= CHEAP_COST_MAX;
    const hasRoom = call.hasRoom && !this.#state.longReads.isFull;
    const unsent = isCheap && hasRoom ? this.#txn(call, request) : undefined;
    if (unsent === null) return;
    const response = new LongResponse({
      call,
      state: this.#state,
      limits: this.#limits,
      unsent,
      evaluate: () => this.#costlyTxn(call, TxnRequestView.decode(body)),
      requestBytes: body.length,
    });
    this.#state.longReads.submit(response);
  };

  /** @returns null if the call was answered */
  #range(call: UnaryCall, request: RangeRequest): Unsent | null {
    const { machine } = this.#state;
    if (answerIfForbidden(call, machine.users, (rights) => rights.mayRead(request))) return null;
    const isStream = call.path === KV.RangeStream.path;
    const result = machine.readRange(request, isStream ? STREAM_WORK_MAX : undefined);
    if (result instanceof RangeReading) {
      return { revision: result.storeRevision, pending: PendingResponse.ofRange(result) };
    }
    if (result.kind === "refused") failWith(call, errorOfRefusal(result.refusal));
    else call.reply(RangeResponse.encodeAfter(this.#headers.fieldAt(result.revision), result));
    return null;
  }

  #costlyTxn(call: UnaryCall, request: TxnRequestView): Unsent | null {
    const { costs, users } = this.#state.machine;
    const { requestKeysMax } = this.#limits;
    const isAllowed =
      requestKeysMax === Infinity || costs.ofTxn(request, requestKeysMax) <= requestKeysMax;
    if (isAllowed) return this.#txn(call, request);
    const denied = users.refusal(call.user, (rights) => rights.mayRunTxn(request, () => []));
    answerIfRefused(call, denied ?? tooManyKeys(requestKeysMax));
    return null;
  }

  #txn(call: UnaryCall, request: TxnRequestView): Unsent | null {
    const { machine } = this.#state;
    // A read-only transaction has no puts, so no lease needs checking.
    if (answerIfForbidden(call, machine.users, (rights) => rights.mayRunTxn(request, () => [])))
      return null;
    const result = machine.readOnlyTxn(request);
    if (result.kind === "refused") failWith(call, errorOfRefusal(result.refusal));
    else if (result.pending !== null) return { revision: result.revision, pending: result.pending };
    else call.reply(TxnResponse.encodeAfter(this.#headers.fieldAt(result.revision), result));
    return null;
  }
}
