import { Status, type StatusCode, VirtualClock } from "@conclave/base";
import type {
  CallOptions,
  CallStatus,
  Cause,
  ClientStream,
  ClientStreamHandler,
  Metadata,
  UnaryCallback,
} from "@conclave/rpc";
import type { ClosableCaller } from "../etcd/transport/transport.ts";

/** The parts of a method's descriptor that a server needs. */
type Decodes<Request> = { readonly request: { decode(bytes: Uint8Array): Request } };
type Encodes<Response> = { readonly response: { encode(response: Response): Uint8Array } };

const NO_TRAILERS: Metadata = {
  get: () => undefined,
  entries: () => new Map<string, string>().entries(),
};

export function statusOf(code: StatusCode, message = "", mayHaveReachedServer = true): CallStatus {
  return { code, message, trailers: NO_TRAILERS, mayHaveReachedServer, endpoint: null };
}

/** A unary call that waits for the test to answer it. */
class PendingUnary {
  readonly path: string;
  readonly options: CallOptions;
  readonly #bytes: Uint8Array;
  readonly #callback: UnaryCallback;

  constructor(path: string, bytes: Uint8Array, options: CallOptions, callback: UnaryCallback) {
    this.path = path;
    this.options = options;
    this.#bytes = bytes;
    this.#callback = callback;
  }

  request<Request>(method: Decodes<Request>): Request {
    return method.request.decode(this.#bytes);
  }

  reply<Response>(method: Encodes<Response>, response: NoInfer<Response>): void {
    this.replyBytes(method.response.encode(response));
  }

  /** Responds with raw bytes, such as a malformed message. */
  replyBytes(bytes: Uint8Array): void {
    this.#callback(statusOf(Status.OK), bytes);
  }

  fail(code: StatusCode, message = "", mayHaveReachedServer = true, cause?: Cause): void {
    const status = statusOf(code, message, mayHaveReachedServer);
    this.#callback({ ...status, ...(cause && { cause }) }, null);
  }
}

/** A stream whose server side is controlled by the test. */
class PendingStream implements ClientStream {
  readonly path: string;
  readonly options: CallOptions;
  readonly #handler: ClientStreamHandler;
  readonly #sent: Uint8Array[] = [];
  readonly writable = true;
  readonly endpoint: string;
  cancelled = false;

  constructor(path: string, options: CallOptions, handler: ClientStreamHandler, endpoint: string) {
    this.path = path;
    this.endpoint = endpoint;
    this.options = options;
    this.#handler = handler;
  }

  /** The messages that the client has sent since the last call. */
  takeSent<Request>(method: Decodes<Request>): Request[] {
    return this.#sent.splice(0).map((bytes) => method.request.decode(bytes));
  }

  push<Response>(method: Encodes<Response>, response: NoInfer<Response>): void {
    this.#handler.onMessage(method.response.encode(response));
  }

  end(code: StatusCode, message = ""): void {
    this.#handler.onEnd(statusOf(code, message));
  }

  send(message: Uint8Array): boolean {
    this.#sent.push(message.slice());
    return true;
  }

  halfClose(): void {}
  cancel(): void {
    this.cancelled = true;
  }
  pause(): void {}
  resume(): void {}
}

/** A {@link Caller} for which a test acts as the server, call by call. */
export class ScriptedCaller implements ClosableCaller {
  readonly unaryCalls: PendingUnary[] = [];
  readonly streams: PendingStream[] = [];
  closed = false;

  unary(path: string, request: Uint8Array, options: CallOptions, callback: UnaryCallback): void {
    this.unaryCalls.push(new PendingUnary(path, request, options, callback));
  }

  stream(path: string, options: CallOptions, handler: ClientStreamHandler): ClientStream {
    const stream = new PendingStream(path, options, handler, `member${this.streams.length}`);
    this.streams.push(stream);
    return stream;
  }

  /** The oldest unary call that was not taken yet. */
  takeUnary(): PendingUnary {
    const call = this.unaryCalls.shift();
    if (call === undefined) throw new Error("no unary call is waiting");
    return call;
  }

  /** The latest stream. */
  get lastStream(): PendingStream {
    const stream = this.streams.at(-1);
    if (stream === undefined) throw new Error("no stream was opened");
    return stream;
  }

  close(): void {
    this.closed = true;
  }
}

/** Waits until the client has made a unary call. */
export async function untilCalled({ unaryCalls }: ScriptedCaller): Promise<void> {
  while (unaryCalls.length === 0) await new Promise(setImmediate);
}

/** Lets promises that are ready settle, without waiting for time. */
export async function settle(): Promise<void> {
  for (let turn = 0; turn < 20; turn += 1) await Promise.resolve();
}

/** Simulates a paused process: time advances, but no timer fires. */
export class StoppableClock extends VirtualClock {
  #stoppedForMs = 0;

  override nowMs(): number {
    return super.nowMs() + this.#stoppedForMs;
  }

  stopFor(ms: number): void {
    this.#stoppedForMs += ms;
  }
}
