import { Status, type StatusCode } from "@conclave/base";
import type { ServerStream } from "@conclave/rpc";
import type { KeyRange } from "@conclave/state-machine";
import { DecodeError, type EtcdError, type MethodDescriptor } from "@conclave/wire";
import { EtcdFailure } from "../errors/etcd-failure.ts";
import type { GuardedHandler, GuardedOpener } from "./call-guard.ts";

/** The reason of a call's signal if its client was told to repeat the call on another member. */
export const REROUTED: Error = new Error("the call was rerouted to another member");

type CallerOfStream = Pick<ServerStream, "user" | "peer">;

/**
 * Serves a long-running unary method with an async function, whose signal aborts when the call is cancelled. A thrown error becomes the
 * status. etcd errors are sent as UNKNOWN, because etcd's lock and election services use an in-process client and lose the code.
 */
export function serveAbortable<Request, Response, ResponseInit>(
  method: MethodDescriptor<Request, Response, never, ResponseInit>,
  serve: (request: Request, signal: AbortSignal, caller: CallerOfStream) => Promise<ResponseInit>,
): GuardedOpener {
  const serveOnce: ServeStream<Request, ResponseInit> = async (request, signal, caller, send) => {
    send(await serve(request, signal, caller));
  };
  return serveAbortableStream(method, serveOnce, null);
}

type ServeStream<Request, ResponseInit> = (
  request: Request,
  signal: AbortSignal,
  caller: CallerOfStream,
  send: (response: ResponseInit) => void,
) => Promise<void>;

/**
 * The same for a server-streaming method: `send` may be called many times.
 * @param followedBy the keys whose changes a request's responses reveal
 */
export function serveAbortableStream<Request, Response, ResponseInit>(
  method: MethodDescriptor<Request, Response, never, ResponseInit>,
  serve: ServeStream<Request, ResponseInit>,
  followedBy: ((request: Request) => KeyRange) | null,
): GuardedOpener {
  return (stream) => new AbortableCall(stream, method, serve, followedBy);
}

class AbortableCall<Request, Response, ResponseInit> implements GuardedHandler {
  readonly #stream: ServerStream;
  readonly #method: MethodDescriptor<Request, Response, never, ResponseInit>;
  readonly #serve: ServeStream<Request, ResponseInit>;
  readonly #followedBy: ((request: Request) => KeyRange) | null;
  readonly #abort = new AbortController();
  #request: Request | null = null;
  #followed: KeyRange | null = null;

  constructor(
    stream: ServerStream,
    method: MethodDescriptor<Request, Response, never, ResponseInit>,
    serve: ServeStream<Request, ResponseInit>,
    followedBy: ((request: Request) => KeyRange) | null,
  ) {
    this.#stream = stream;
    this.#method = method;
    this.#serve = serve;
    this.#followedBy = followedBy;
  }

  onMessage(message: Uint8Array): void {
    try {
      this.#request = this.#method.request.decode(Uint8Array.from(message));
    } catch (error) {
      this.#end(error);
    }
  }

  onHalfClose(): void {
    if (this.#request === null) {
      this.#stream.end(Status.INTERNAL, "no request message");
      return;
    }
    this.#followed = this.#followedBy?.(this.#request) ?? null;
    const send = (response: ResponseInit): void => {
      this.#stream.send(this.#method.response.encode(response));
    };
    this.#serve(this.#request, this.#abort.signal, this.#stream, send).then(
      () => this.#stream.end(Status.OK),
      (error: unknown) => this.#end(error),
    );
  }

  onCancel(): void {
    this.#abort.abort();
  }

  onReroute(): void {
    this.#abort.abort(REROUTED);
  }

  endForbidden(refusalOf: (range: KeyRange) => EtcdError | null): void {
    const refusal = this.#followed && refusalOf(this.#followed);
    if (refusal === null) return;
    this.#end(new EtcdFailure(refusal));
    this.#abort.abort();
  }

  onDrain(): void {}

  #end(error: unknown): void {
    if (this.#abort.signal.aborted) return;
    const [code, message] = statusOf(error);
    this.#stream.end(code, message);
  }
}

function statusOf(error: unknown): [StatusCode, string] {
  if (error instanceof EtcdFailure) return [Status.UNKNOWN, error.message];
  if (error instanceof DecodeError) return [Status.INTERNAL, error.message];
  throw error; // a bug: an unhandled rejection ends the process
}
