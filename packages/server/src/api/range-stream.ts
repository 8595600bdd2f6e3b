import { type ByteString, Status, type StatusCode } from "@conclave/base";
import type { ServerStream, StreamOpener, UnaryCall, UnaryHandler } from "@conclave/rpc";
import { RangeStreamResponse } from "@conclave/wire";

/**
 * Serves KV.RangeStream with the handler of KV.Range. The pieces of a range response hold whole pairs, so each of them is a partial
 * RangeResponse. As in etcd, only the last message has the header, `more` and `count`.
 */
export function streamingRange(range: UnaryHandler): StreamOpener {
  return (stream) => {
    const call = new StreamedCall(stream);
    let hasRequest = false;
    return {
      onMessage(message) {
        if (hasRequest || call.cancelled) return;
        hasRequest = true;
        range(call, message);
      },
      onHalfClose() {
        if (!hasRequest) stream.end(Status.INTERNAL, "grpc: the call carried no request");
      },
      onCancel() {
        call.cancelled = true;
        call.onCancel?.();
      },
      onDrain: () => call.onDrain?.(),
    };
  };
}

/** Presents a stream as a unary call whose response is sent in several messages. */
class StreamedCall implements UnaryCall {
  readonly path: string;
  readonly metadata: UnaryCall["metadata"];
  readonly peer: UnaryCall["peer"];
  readonly deadlineMs: number;
  readonly hasRoom = true;
  cancelled = false;
  onCancel: (() => void) | null = null;
  onDrain: (() => void) | null = null;
  readonly #stream: ServerStream;
  /** Taken from the first piece, for the last message. */
  #header: Uint8Array | null = null;
  /**
   * The previous piece, held back so that every message has pairs. Kubernetes rejects an empty message, and stops reading once it
   * has `limit` pairs: it would miss a header that came after them.
   */
  #held: Uint8Array = new Uint8Array(0);
  #bytesLeft = 0;

  constructor(stream: ServerStream) {
    this.#stream = stream;
    this.path = stream.path;
    this.metadata = stream.metadata;
    this.peer = stream.peer;
    this.deadlineMs = stream.deadlineMs;
  }

  get user(): ByteString {
    return this.#stream.user;
  }

  get authRevision(): number {
    return this.#stream.authRevision;
  }

  get queuedBytes(): number {
    return this.#stream.queuedBytes;
  }

  reply(rangeResponse: Uint8Array): void {
    this.#stream.send(RangeStreamResponse.encode({ rangeResponse }));
    this.#stream.end(Status.OK);
  }

  fail(code: StatusCode, message: string): void {
    this.#stream.end(code, message);
  }

  whenRoom(callback: () => void): void {
    callback();
  }

  replyInPieces(length: number): void {
    this.#bytesLeft = length;
  }

  sendPiece(piece: Uint8Array): boolean {
    this.#bytesLeft -= piece.length;
    let fields = piece;
    if (this.#header === null) {
      // The header comes first, with a tag and a length of one byte each.
      this.#header = Uint8Array.from(piece.subarray(0, 2 + piece[1]!));
      fields = piece.subarray(this.#header.length);
    }
    const rangeResponse = this.#held;
    if (this.#bytesLeft === 0) {
      this.reply(Buffer.concat([this.#header, rangeResponse, fields]));
      return true;
    }
    this.#held = fields;
    return (
      rangeResponse.length === 0 || this.#stream.send(RangeStreamResponse.encode({ rangeResponse }))
    );
  }

  addInitialMetadata(name: string, value: string): void {
    this.#stream.addInitialMetadata(name, value);
  }

  addTrailingMetadata(name: string, value: string): void {
    this.#stream.addTrailingMetadata(name, value);
  }

  dropConnection(reason: string): void {
    this.#stream.dropConnection(reason);
  }
}
