import type { RpcServer, UnaryCall, UnaryHandler } from "@conclave/rpc";
import {
  CommandKind,
  checkDeleteRangeRequest,
  checkPutRequest,
  checkRangeRequest,
  checkTxnRequest,
  errorOfRefusal,
  HeaderEncoder,
  isTxnReadOnly,
  isTxnSerializable,
  RangeReading,
  type RangeResult,
  type RefusedResult,
} from "@conclave/state-machine";
import {
  CompactionRequest,
  CompactionResponse,
  DeleteRangeRequestView,
  DeleteRangeResponse,
  KV,
  PutRequestView,
  PutResponse,
  RangeRequest,
  RangeResponse,
  TxnRequestView,
  TxnResponse,
} from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { Consensus } from "../member/consensus.ts";
import type { Member } from "../member/member.ts";
import type { MemberState } from "../member/state.ts";
import {
  answerIfForbidden,
  answerIfRefused,
  CommandCall,
  checkCommandBytes,
  decoding,
  failWith,
  ReadCall,
  type RequestLimits,
  type ResultOf,
} from "./answers.ts";
import type { CallGuard } from "./call-guard.ts";
import { LongRange } from "./long-range.ts";

/** A Range over so many keys, or an eighth as many pairs, is answered in one go: about a millisecond. Count. */
const RANGE_WORK_MAX = 10_000;

/**
 * The KV service: decode, validate, hand to the member, encode. Semantics are the state machine's. Access has identified the caller
 * before this.
 */
export function registerKvService(
  server: RpcServer,
  member: Member,
  guard: CallGuard,
  limits: RequestLimits,
): void {
  const service = new KvService(member, limits);
  const guarded = (handler: UnaryHandler): UnaryHandler => guard.guardUnary(handler);
  const range = decoding(RangeRequest, (call, request, body) => service.range(call, request, body));
  server.unary(KV.Range.path, guard.guardUnary(range, true));
  server.unary(
    KV.Put.path,
    guarded(decoding(PutRequestView, (call, request, body) => service.put(call, request, body))),
  );
  server.unary(
    KV.DeleteRange.path,
    guarded(
      decoding(DeleteRangeRequestView, (call, request, body) =>
        service.deleteRange(call, request, body),
      ),
    ),
  );
  server.unary(
    KV.Txn.path,
    guarded(decoding(TxnRequestView, (call, request, body) => service.txn(call, request, body))),
  );
  server.unary(
    KV.Compact.path,
    guarded(
      decoding(CompactionRequest, (call, request, body) => service.compact(call, request, body)),
    ),
  );
}

class KvService {
  readonly #member: Member;
  readonly #state: MemberState;
  readonly #consensus: Consensus;
  readonly #limits: RequestLimits;
  readonly #headers: HeaderEncoder;

  constructor(member: Member, limits: RequestLimits) {
    this.#member = member;
    this.#state = member.state;
    this.#consensus = member.consensus;
    this.#limits = limits;
    this.#headers = new HeaderEncoder(() => member.state.header(0));
  }

  range(call: UnaryCall, request: RangeRequest, body: Uint8Array): void {
    if (!request.serializable && this.#member.membership.isLearner) {
      failWith(call, EtcdErrors.notSupportedForLearner);
      return;
    }
    if (answerIfRefused(call, checkRangeRequest(request))) return;
    if (request.serializable && this.#state.machine.isLoaded) this.#answerRange(call, request);
    else {
      const owned = RangeRequest.decode(Buffer.from(body));
      if (request.serializable) this.#state.whenLoaded(() => this.#answerRange(call, owned));
      else this.#consensus.readLinearizable(new ReadCall(call, owned, this.#answerRange));
    }
  }

  put(call: UnaryCall, request: PutRequestView, body: Uint8Array): void {
    if (answerIfRefused(call, checkPutRequest(request))) return;
    if (answerIfRefused(call, checkCommandBytes(body, this.#limits))) return;
    const waiter = new CommandCall(call, "put", this.#encodePut);
    const admitted = this.#member.limits.admitPut(request, body.length, waiter);
    if (admitted !== null) this.#consensus.propose(CommandKind.PUT, body, admitted);
  }

  deleteRange(call: UnaryCall, request: DeleteRangeRequestView, body: Uint8Array): void {
    if (answerIfRefused(call, checkDeleteRangeRequest(request))) return;
    if (answerIfRefused(call, checkCommandBytes(body, this.#limits))) return;
    const waiter = new CommandCall(call, "delete-range", this.#encodeDeleteRange);
    this.#consensus.propose(CommandKind.DELETE_RANGE, body, waiter);
  }

  txn(call: UnaryCall, request: TxnRequestView, body: Uint8Array): void {
    if (answerIfRefused(call, checkTxnRequest(request, this.#limits.txnOpsMax))) return;
    if (isTxnReadOnly(request)) {
      const owned = TxnRequestView.decode(Buffer.from(body));
      if (isTxnSerializable(request)) {
        this.#state.whenLoaded(() => this.#answerTxn(call, owned));
      } else this.#consensus.readLinearizable(new ReadCall(call, owned, this.#answerTxn));
      return;
    }
    if (answerIfRefused(call, checkCommandBytes(body, this.#limits))) return;
    const waiter = new CommandCall(call, "txn", this.#encodeTxn);
    const admitted = this.#member.limits.admitTxn(request, body.length, waiter);
    if (admitted !== null) this.#consensus.propose(CommandKind.TXN, body, admitted);
  }

  compact(call: UnaryCall, request: CompactionRequest, body: Uint8Array): void {
    const waiter = new CommandCall(call, "compact", this.#encodeCompact);
    if (!request.physical) this.#consensus.propose(CommandKind.COMPACT, body, waiter);
    else {
      this.#consensus.propose(CommandKind.COMPACT, body, {
        onResult: (result) => {
          if (result.kind !== "compact") waiter.onResult(result);
          else this.#state.sweeper.whenSwept(() => waiter.onResult(result));
        },
        user: call.user,
        onRefused: (error) => waiter.onRefused(error),
      });
    }
  }

  readonly #answerRange = (call: UnaryCall, request: RangeRequest): void => {
    if (answerIfForbidden(call, this.#state.machine.users, (rights) => rights.mayRead(request)))
      return;
    if (!call.hasRoom) {
      this.#answerLater(call, request);
      return;
    }
    const result = this.#state.machine.readRange(request, RANGE_WORK_MAX);
    if (result instanceof RangeReading) this.#answerLater(call, request, result);
    else this.#replyRange(call, result);
  };

  #answerLater(call: UnaryCall, request: RangeRequest, reading?: RangeReading): void {
    const state = this.#state;
    // The request may be a view of bytes that are gone after this turn.
    const owned = RangeRequest.decode(RangeRequest.encode(request));
    const answer = this.#replyRange;
    const range = new LongRange({
      call,
      request: owned,
      state,
      answer,
      ...(reading && { reading }),
    });
    state.longReads.submit(range);
  }

  readonly #replyRange = (call: UnaryCall, result: RangeResult | RefusedResult): void => {
    if (result.kind === "refused") failWith(call, errorOfRefusal(result.refusal));
    else call.reply(RangeResponse.encodeAfter(this.#headers.fieldAt(result.revision), result));
  };

  readonly #answerTxn = (call: UnaryCall, request: TxnRequestView): void => {
    if (call.cancelled) {
      failWith(call, EtcdErrors.requestCanceled);
      return;
    }
    if (!call.hasRoom) {
      call.whenRoom(() => this.#state.whenLoaded(() => this.#answerTxn(call, request)));
      return;
    }
    const { machine } = this.#state;
    // It puts nothing, on no lease.
    if (answerIfForbidden(call, machine.users, (rights) => rights.mayRunTxn(request, () => [])))
      return;
    const result = machine.readOnlyTxn(request);
    if (result.kind === "refused") failWith(call, errorOfRefusal(result.refusal));
    else call.reply(this.#encodeTxn(result));
  };

  readonly #encodePut = ({ revision, prevKv }: ResultOf<"put">): Uint8Array => {
    const header = this.#headers.fieldAt(revision);
    return prevKv === null ? header : PutResponse.encodeAfter(header, { prevKv });
  };

  readonly #encodeDeleteRange = (result: ResultOf<"delete-range">): Uint8Array =>
    DeleteRangeResponse.encodeAfter(this.#headers.fieldAt(result.revision), result);

  readonly #encodeTxn = (result: ResultOf<"txn">): Uint8Array =>
    TxnResponse.encodeAfter(this.#headers.fieldAt(result.revision), result);

  readonly #encodeCompact = (result: ResultOf<"compact">): Uint8Array =>
    CompactionResponse.encode({ header: this.#state.header(result.revision) });
}
