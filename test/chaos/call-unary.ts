import type { Caller, CallStatus } from "@conclave/rpc";
import type { MethodDescriptor } from "@conclave/wire";

export interface CallResult<Response> {
  readonly status: CallStatus;
  readonly response: Response | null;
}

/** Sends one call, without retries. Never rejects: errors are reported in the status. */
export function callUnary<Request, Response, RequestInit, ResponseInit>(
  caller: Caller,
  method: MethodDescriptor<Request, Response, RequestInit, ResponseInit>,
  init: RequestInit,
  timeoutMs: number,
): Promise<CallResult<Response>> {
  return new Promise((resolve) => {
    caller.unary(method.path, method.request.encode(init), { timeoutMs }, (status, bytes) => {
      resolve({ status, response: bytes === null ? null : method.response.decode(bytes) });
    });
  });
}
