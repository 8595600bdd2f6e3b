import { Status } from "@conclave/base";
import type { UnaryCall } from "@conclave/rpc";
import type { PendingResponse } from "@conclave/state-machine";
import { type EtcdError, RangeResponse } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { ReadDescription } from "../member/requests/slow-requests.ts";
import type { LongRead, Progress } from "../member/state/long-reads.ts";
import type { MemberState } from "../member/state/state.ts";
import { failWith, type Unsent } from "./answers.ts";
import { responseTooLarge, type SizeLimits, sortTooLarge } from "./size-limits.ts";

/** Minimum size of a piece: one HTTP/2 frame. Bytes. */
const PIECE_BYTES = 16 * 1024;

export interface LongResponseOptions {
  readonly call: UnaryCall;
  readonly state: Pick<MemberState, "header" | "machine" | "sweeper" | "longReads">;
  readonly limits: Pick<SizeLimits, "responseBytesMax" | "bufferBytesMax">;
  /** Absent: {@link evaluate} is called when the client has room for the response. */
  readonly unsent?: Unsent | undefined;
  /**
   * Evaluates a read-only request on the current state, and returns null if that answered the call. Absent for a write, which
   * cannot be repeated.
   */
  readonly evaluate?: () => Unsent | null;
  /** Memory that the request holds. */
  readonly requestBytes?: number;
  /** The keys that the log names if the request is slow. */
  readonly range?: Pick<ReadDescription, "key" | "rangeEnd">;
}

/**
 * Sends a large response, or one whose client is slow. Its length is known from the index, so pairs are read, encoded and sent as
 * the client receives them: a response of a gigabyte takes no more memory for values than a small one.
 */
export class LongResponse implements LongRead {
  readonly connection: object;
  readonly deadlineMs: number;
  readonly #o: LongResponseOptions;
  readonly #method: string;
  #unsent: Unsent | null = null;
  /** Allows compaction of the revisions being read; null if none are held. */
  #release: (() => void) | null = null;
  #isSending = false;
  /** Size of the last piece, which may still be queued for the client. */
  #pieceBytes = 0;

  constructor(options: LongResponseOptions) {
    const { unsent, ...rest } = options;
    this.#o = rest;
    this.connection = rest.call.peer;
    // The response to a write is never passed over: its caller would not learn the outcome.
    this.deadlineMs = rest.evaluate === undefined ? Number.POSITIVE_INFINITY : rest.call.deadlineMs;
    this.#method = rest.call.path.slice(rest.call.path.lastIndexOf("/") + 1);
    if (unsent !== undefined) this.#hold(unsent);
  }

  get gatheredBytes(): number {
    const selected = this.#unsent?.pending.gatheredBytes ?? 0;
    return selected + this.#pieceBytes + (this.#o.requestBytes ?? 0);
  }

  get isWanted(): boolean {
    return !this.#o.call.cancelled;
  }

  refuse(error: EtcdError): void {
    this.releaseRevision();
    failWith(this.#o.call, this.#o.evaluate === undefined ? afterWrite(error) : error);
  }

  releaseRevision(): void {
    this.#release?.();
    this.#release = null;
  }

  restart(): void {
    if (this.#isSending) return;
    if (this.#o.evaluate === undefined) this.#unsent!.pending.rewind();
    else {
      this.releaseRevision();
      this.#unsent = null;
    }
  }

  describe(): ReadDescription {
    const bytes = this.#unsent?.pending.sizeBytes;
    return { method: this.#method, ...this.#o.range, ...(bytes !== undefined && { bytes }) };
  }

  step(work: number): Progress {
    if (this.#unsent === null) return this.#evaluate();
    const { pending, revision } = this.#unsent;
    if (!this.#isReadable(pending)) return this.#onGone(pending);
    if (this.#isSending) return this.#send(pending, pending.encodeNext(PIECE_BYTES, work));
    const isMeasured = pending.measure(work);
    const refusal = this.#checkSize(pending);
    if (refusal !== null) {
      this.refuse(refusal);
      return "done";
    }
    if (!isMeasured) return "more";
    if (!this.#o.call.hasRoom) return this.#waitForRoom();
    const { call, state } = this.#o;
    // Every response has its header in field 1.
    const header = RangeResponse.encode({ header: state.header(revision) });
    const resume = (): void => state.longReads.resume(this);
    call.onDrain = resume;
    call.onCancel = resume;
    call.replyInPieces(header.length + pending.sizeBytes);
    this.#isSending = true;
    return this.#send(pending, Buffer.concat([header, pending.encodeNext(PIECE_BYTES, work)]));
  }

  #evaluate(): Progress {
    if (!this.#o.call.hasRoom) return this.#waitForRoom();
    const unsent = this.#o.evaluate!();
    if (unsent === null) return "done";
    this.#hold(unsent);
    return "more";
  }

  #waitForRoom(): Progress {
    this.#o.call.whenRoom(() => this.#o.state.longReads.resume(this));
    return "blocked";
  }

  #hold(unsent: Unsent): void {
    this.#unsent = unsent;
    this.#release = this.#o.state.sweeper.hold(unsent.pending.oldestRevision);
  }

  #checkSize({ sizeBytes, sortBytes }: PendingResponse): EtcdError | null {
    const { responseBytesMax, bufferBytesMax } = this.#o.limits;
    const length = HEADER_BYTES_MAX + sizeBytes;
    if (length > responseBytesMax) return responseTooLarge(length, responseBytesMax);
    return sortBytes > bufferBytesMax ? sortTooLarge(bufferBytesMax) : null;
  }

  #isReadable(pending: PendingResponse): boolean {
    if (pending.isVoid) return false;
    const { compactRevision } = this.#o.state.machine;
    return this.#release !== null || pending.oldestRevision >= compactRevision;
  }

  /** A snapshot replaced the state, or a compaction stopped waiting. */
  #onGone(pending: PendingResponse): Progress {
    if (!this.#isSending && this.#o.evaluate !== undefined) {
      this.restart();
      return "more";
    }
    this.refuse(pending.isVoid ? EtcdErrors.leaderChanged : EtcdErrors.compacted);
    return "done";
  }

  #send(pending: PendingResponse, piece: Uint8Array): Progress {
    if (piece.length === 0) return "more";
    if (pending.isEncoded) this.releaseRevision();
    this.#pieceBytes = piece.length;
    const isWritable = this.#o.call.sendPiece(piece);
    if (pending.isEncoded) return "done";
    return isWritable ? "more" : "blocked";
  }
}

/** Queues a response that is built in one go, so that many of them do not share one turn of the event loop. */
export function answerInTurn(call: UnaryCall, state: MemberState, answer: () => void): void {
  const evaluate = (): null => {
    answer();
    return null;
  };
  state.longReads.submit(new LongResponse({ call, state, limits: NO_LIMITS, evaluate }));
}

const NO_LIMITS = {
  responseBytesMax: Number.POSITIVE_INFINITY,
  bufferBytesMax: Number.POSITIVE_INFINITY,
};

/** Five 64-bit fields, with their tags and the header's own. */
const HEADER_BYTES_MAX = 58;

/** Clients take errors such as "too many requests" and "compacted" as proof that a write had no effect. */
function afterWrite({ code, message }: EtcdError): EtcdError {
  const isTooLarge = code === Status.RESOURCE_EXHAUSTED && message.includes("larger than");
  return {
    code: isTooLarge ? code : Status.UNAVAILABLE,
    message: `etcdserver: the request was applied, but its response was dropped: ${message}`,
  };
}
