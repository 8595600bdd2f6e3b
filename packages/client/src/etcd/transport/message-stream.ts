import { Status } from "@conclave/base";
import type {
  Caller,
  CallOptions,
  CallStatus,
  ClientStream,
  ClientStreamHandler,
} from "@conclave/rpc";
import type { MethodDescriptor } from "@conclave/wire";
import type { ConclaveError } from "../../support/errors/errors.ts";
import type { Wording } from "../../support/errors/wording.ts";
import { errorOfStatus, protocolError, remoteCancelAsOutage } from "./status-errors.ts";

/** The client's end of a typed stream. */
export interface MessageStream<Request> {
  /** Null until the stream is opened. */
  readonly endpoint: string | null;
  send(message: Request): void;
  /** Tells the server that nothing more will be sent. Some servers do not respond before that. */
  halfClose(): void;
  /** Ends the stream without notifying its handler. */
  cancel(): void;
  /** Applies backpressure to the server. Messages in flight still arrive. */
  pause(): void;
  resume(): void;
}

export interface MessageHandler<Response> {
  /** The message and its bytes belong to the handler. */
  onMessage(message: Response): void;
  /** Called once, as the last callback, unless the stream was cancelled or `onDone` was called. */
  onEnd(error: ConclaveError): void;
  /** The server ended the stream without an error. If this is omitted, such an end is reported to `onEnd`. */
  onDone?(): void;
  /** As for {@link TokenStreamHandler}. */
  onNewToken?(): void;
  /** As for {@link TokenStreamHandler}. */
  readonly keepsToken?: boolean;
}

/** The handler of an authenticated stream. */
export interface TokenStreamHandler extends ClientStreamHandler {
  /** The token has changed, and the stream continues with the old one. If this is omitted, the stream ends and its owner reopens it. */
  onNewToken?(): void;
  /** Whether to sign in first only if the token was rejected, because that needs a leader. */
  readonly keepsToken?: boolean;
}

/** A stream that ends with `error` without being opened. */
export function refusedStream(
  handler: MessageHandler<never>,
  error: ConclaveError,
): MessageStream<unknown> {
  let over = false;
  queueMicrotask(() => {
    if (!over) handler.onEnd(error);
  });
  const nothing = () => {};
  const cancel = () => {
    over = true;
  };
  return {
    endpoint: null,
    send: nothing,
    halfClose: nothing,
    cancel,
    pause: nothing,
    resume: nothing,
  };
}

/** Sees what happens on a stream before its handler does. */
export interface StreamObserver<Response> {
  onMessage(message: Response, endpoint: string | null): void;
  onFailed(error: ConclaveError, status: CallStatus): void;
}

/** Messages are decoded from a copy, because they outlive the callback. */
export function openMessageStream<Request, Response, RequestInit, ResponseInit>(
  caller: Caller,
  method: MethodDescriptor<Request, Response, RequestInit, ResponseInit>,
  options: CallOptions,
  handler: MessageHandler<Response>,
  observer: StreamObserver<Response>,
  wording: Wording,
): MessageStream<RequestInit> {
  let over = false;
  const end = (error: ConclaveError) => {
    if (over) return;
    over = true;
    handler.onEnd(error);
  };
  const errorOf = (status: CallStatus) => errorOfStatus(status, "read", method.path, 0, wording);
  const { onNewToken, keepsToken = false } = handler;
  const bytesHandler: TokenStreamHandler = {
    onMessage: (bytes) => {
      if (over) return;
      let message: Response;
      try {
        message = method.response.decode(new Uint8Array(bytes));
      } catch (cause) {
        end(protocolError(method.path, "read", cause));
        stream.cancel();
        return;
      }
      observer.onMessage(message, stream.endpoint);
      if (!over) handler.onMessage(message);
    },
    onEnd: (status) => {
      if (status.code !== Status.OK || handler.onDone === undefined) {
        // A proxy may cancel an idle stream, so that does not count against the member.
        if (!over) observer.onFailed(errorOf(status), status);
        end(errorOf(remoteCancelAsOutage(status, options, 0)));
      } else if (!over) {
        over = true;
        handler.onDone();
      }
    },
    ...(onNewToken && { onNewToken }),
    keepsToken,
  };
  const stream: ClientStream = caller.stream(method.path, options, bytesHandler);
  return {
    get endpoint() {
      return stream.endpoint;
    },
    send: (message) => {
      if (!over) stream.send(method.request.encode(message));
    },
    halfClose: () => stream.halfClose(),
    cancel: () => {
      if (over) return;
      over = true;
      stream.cancel();
    },
    pause: () => stream.pause(),
    resume: () => stream.resume(),
  };
}
