import { codeName, Status } from "@conclave/base";

/** An error as etcd sends it. Go clients match the message and other clients the code, so both are part of the protocol. */
export interface EtcdError {
  /** The gRPC status code that is actually sent. */
  readonly code: number;
  readonly message: string;
  /** Set if etcd's error table declares a different code from the one it sends. The code is lost inside the server, and clients expect UNKNOWN. */
  readonly declaredCode?: number;
}

const refusal =
  (code: number) =>
  (text: string): EtcdError => ({ code, message: `etcdserver: ${text}` });

export const invalidArgument = /* @__PURE__ */ refusal(Status.INVALID_ARGUMENT);
export const outOfRange = /* @__PURE__ */ refusal(Status.OUT_OF_RANGE);
export const resourceExhausted = /* @__PURE__ */ refusal(Status.RESOURCE_EXHAUSTED);
export const notFound = /* @__PURE__ */ refusal(Status.NOT_FOUND);
export const failedPrecondition = /* @__PURE__ */ refusal(Status.FAILED_PRECONDITION);
export const permissionDenied = /* @__PURE__ */ refusal(Status.PERMISSION_DENIED);
export const unauthenticated = /* @__PURE__ */ refusal(Status.UNAUTHENTICATED);
export const unavailable = /* @__PURE__ */ refusal(Status.UNAVAILABLE);
export const dataLoss = /* @__PURE__ */ refusal(Status.DATA_LOSS);
export const canceled = /* @__PURE__ */ refusal(Status.CANCELLED);
export const deadlineExceeded = /* @__PURE__ */ refusal(Status.DEADLINE_EXCEEDED);

/** An error that etcd sends as UNKNOWN, with the message unchanged. */
export const unknown = (message: string, declaredCode?: number): EtcdError =>
  declaredCode === undefined
    ? { code: Status.UNKNOWN, message }
    : { code: Status.UNKNOWN, message, declaredCode };

/** Formats an error as Go's gRPC library prints it. */
export function goErrorText(error: EtcdError): string {
  return `rpc error: code = ${codeName(error.code)} desc = ${error.message}`;
}
