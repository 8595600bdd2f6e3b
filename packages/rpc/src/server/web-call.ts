import type { Metadata } from "../http2/header-field.ts";
import type { PeerAddress } from "../http2/link.ts";
import { Stream } from "../http2/stream.ts";

/** A request that is not a gRPC call, such as a health check or a JSON request. */
export interface WebRequest {
  readonly method: string;
  /** Includes the query string. */
  readonly path: string;
  readonly host: string | undefined;
  readonly headers: Metadata;
  readonly peer: PeerAddress;
  /**
   * Streams the body to `reader`. Must be called synchronously, or the body is discarded.
   * @param isStream whether the body is exempt from the time limit
   */
  readBody(reader: BodyReader, isStream?: boolean): void;
  /** Stops reading the body until `resume`. Data in flight still arrives. */
  pause(): void;
  resume(): void;
  /** Called once if the client disconnects before the response. */
  onCancel: (() => void) | null;
  /** Sends a complete response. Call at most once. Has no effect if the client has disconnected. */
  answer(answer: WebAnswer): void;
  /** Starts a streamed response, to be continued with `write` and `end`. */
  begin(head: WebHead): void;
  /** The bytes must not be modified afterwards. If it returns false, wait for `onDrain`. */
  write(piece: Buffer): boolean;
  end(): void;
  /** Aborts the response, so that the client can tell that it is incomplete. */
  abort(): void;
  onDrain: (() => void) | null;
}

export interface BodyReader {
  /** The reader owns the chunk. */
  onBody(chunk: Buffer): void;
  onBodyEnd(): void;
}

export interface WebHead {
  readonly status: number;
  /** Names in lower case (RFC 9113 8.2). */
  readonly headers: readonly (readonly [string, string])[];
}

export interface WebAnswer extends WebHead {
  readonly body: string | Buffer;
}

/** The connection methods that a web request uses. */
export interface WebConnection {
  writeWebHead(call: WebServerCall, head: WebHead): void;
  /** @returns whether more may be written */
  writeWebPiece(call: WebServerCall, piece: Buffer): boolean;
  writeWebEnd(call: WebServerCall): void;
  resetWeb(call: WebServerCall): void;
  giveBackWindow(call: WebServerCall): void;
}

export class WebServerCall extends Stream implements WebRequest {
  readonly method: string;
  readonly path: string;
  readonly host: string | undefined;
  readonly headers: Metadata;
  readonly peer: PeerAddress;
  onCancel: (() => void) | null = null;
  onDrain: (() => void) | null = null;
  #connection: WebConnection | null;
  #reader: BodyReader | null = null;

  constructor(
    connection: WebConnection,
    head: Pick<WebRequest, "method" | "path" | "host"> & { readonly metadata: Metadata },
    peer: PeerAddress,
  ) {
    super();
    this.#connection = connection;
    this.method = head.method;
    this.path = head.path;
    this.host = head.host;
    this.headers = head.metadata;
    this.peer = peer;
  }

  readBody(reader: BodyReader): void {
    this.#reader = reader;
  }

  override onBody(bytes: Buffer, start: number, end: number): void {
    this.#reader?.onBody(Buffer.from(bytes.subarray(start, end)));
  }

  onRemoteEnd(): void {
    this.#reader?.onBodyEnd();
  }

  pause(): void {
    this.paused = true;
  }

  resume(): void {
    this.paused = false;
    this.#connection?.giveBackWindow(this);
  }

  answer({ status, headers, body }: WebAnswer): void {
    this.begin({ status, headers });
    if (body.length > 0) this.write(typeof body === "string" ? Buffer.from(body) : body);
    this.end();
  }

  begin(head: WebHead): void {
    this.#connection?.writeWebHead(this, head);
  }

  write(piece: Buffer): boolean {
    // The response to HEAD has no body (RFC 9110 9.3.2).
    if (this.#connection === null || this.method === "HEAD") return true;
    return this.#connection.writeWebPiece(this, piece);
  }

  end(): void {
    this.onCancel = null;
    this.onDrain = null;
    this.endQueued = true;
    if (this.queuedBytes === 0) this.writeEnd();
  }

  abort(): void {
    this.onCancel = null;
    this.#connection?.resetWeb(this);
  }

  writeEnd(): void {
    this.#connection?.writeWebEnd(this);
  }

  onSendable(): void {
    this.onDrain?.();
  }

  onLost(): void {
    this.id = 0;
    this.#connection = null;
    const { onCancel } = this;
    this.onCancel = null;
    onCancel?.();
  }

  onFinished(): void {
    this.id = 0;
    this.#connection = null;
  }

  onMessage(): void {}
  onBadMessage(): void {}
}
