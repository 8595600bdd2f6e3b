import { Status } from "@conclave/base";
import type { CallStatus } from "@conclave/rpc";
import type { ClosableCaller } from "./transport.ts";

/** The word outside a host name, a TLS alert, or a TLS connection that the server closes, as it does to reject a client's certificate. */
const CERTIFICATE_REJECTED =
  /(?<![\w./-])certificate(?![\w-]|\.\w|:\d)| alert \w+ |https:\S+: (connection closed|(read|write) E)/;

function withCause(status: CallStatus): CallStatus {
  const { code, cause, message } = status;
  const isOutage = code === Status.UNAVAILABLE || code === Status.DEADLINE_EXCEEDED;
  const isRejected = isOutage && cause === undefined && CERTIFICATE_REJECTED.test(message);
  return isRejected ? { ...status, cause: "certificate" } : status;
}

/** A custom transport, such as grpc-js, describes a failure only as text. This derives the cause, so that nothing else reads that text. */
export function withCauses(caller: ClosableCaller): ClosableCaller {
  return {
    members: caller.members,
    unary: (methodPath, request, options, callback) =>
      caller.unary(methodPath, request, options, (status, bytes) =>
        callback(withCause(status), bytes),
      ),
    stream: (methodPath, options, handler) =>
      caller.stream(methodPath, options, {
        ...handler,
        onEnd: (status) => handler.onEnd(withCause(status)),
      }),
    close: () => caller.close(),
  };
}
