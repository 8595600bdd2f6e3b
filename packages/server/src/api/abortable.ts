import { Status, type StatusCode } from "@conclave/base";
import type { ServerStream } from "@conclave/rpc";
import { DecodeError, type MethodDescriptor } from "@conclave/wire";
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
  return serveAbortableStream(method, async (request, signal, caller, send) => {
    send(await serve(request, signal, caller));
  });
}

/** The same for a server-streaming method: `send` may be called many times. */
export function serveAbortableStream<Request, Response, ResponseInit>(
  method: MethodDescriptor<Request, Response, never, ResponseInit>,
  serve: (
    request: Request,
    signal: AbortSignal,
    caller: CallerOfStream,
    send: (response: ResponseInit) => void,
  ) => Promise<void>,
): GuardedOpener {
  return (stream) => new AbortableCall(stream, method, serve);
}

class AbortableCall<Request, Response, ResponseInit> implements GuardedHandler {
  readonly #stream: ServerStream;
  readonly #method: MethodDescriptor<Request, Response, never, ResponseInit>;
  readonly #serve: (
    request: Request,
    signal: AbortSignal,
    caller: CallerOfStream,
    send: (response: ResponseInit) => void,
  ) => Promise<void>;
  readonly #abort = new AbortController();
  #request: Request | null = null;

  constructor(
    stream: ServerStream,
    method: MethodDescriptor<Request, Response, never, ResponseInit>,
    serve: (
      request: Request,
      signal: AbortSignal,
      caller: CallerOfStream,
      send: (response: ResponseInit) => void,
    ) => Promise<void>,
  ) {
    this.#stream = stream;
    this.#method = method;
    this.#serve = serve;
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
