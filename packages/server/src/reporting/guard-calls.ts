import type { DirectCall, DirectCaller } from "@conclave/rpc";
import { type Boundary, SourceFailed } from "./boundary.ts";
import type { Report } from "./report.ts";

/** Calls a gRPC method, identified by its path, on behalf of an HTTP request. */
export type OpenCall = (path: string, caller: DirectCaller) => DirectCall;

/**
 * Puts the boundary into calls of the API: an exception of the caller ends the report, and one of
 * the service ends the process. The calls are cancelled when the report ends.
 * @param open must not be guarded already, because any exception of it is fatal
 */
export function guardCalls(boundary: Boundary, report: Report, open: OpenCall): OpenCall {
  const send = (action: () => void): void => {
    if (report.isRunning) boundary.sendToCore(action);
  };
  return (path, caller) => {
    if (!report.isRunning) throw new SourceFailed("the request has ended");
    const guarded = guardedCaller(report, caller);
    const call = boundary.sendToCore(() => open(path, guarded));
    const cancel = (): void => boundary.sendToCore(() => call.cancel());
    // A report can fail within a callback of the call, which must return first.
    report.atEnd(() => queueMicrotask(cancel));
    return {
      request: (message) => send(() => call.request(message)),
      requestsEnd: () => send(() => call.requestsEnd()),
      drained: () => send(() => call.drained()),
      cancel() {
        if (!report.hasFailed) cancel();
      },
    };
  };
}

function guardedCaller(report: Report, caller: DirectCaller): DirectCaller {
  const onMessage = report.guard(caller.onMessage.bind(caller));
  const onPiece = report.guard(caller.onPiece.bind(caller));
  const isWritable = report.guard(() => caller.writable);
  return {
    onMessage: (message, rest) => onMessage(message, rest) ?? false,
    onPiece: (piece) => onPiece(piece) ?? false,
    onEnd: report.guard(caller.onEnd.bind(caller)),
    pause: report.guard(() => caller.pause()),
    resume: report.guard(() => caller.resume()),
    get writable() {
      return isWritable() ?? false;
    },
  };
}
