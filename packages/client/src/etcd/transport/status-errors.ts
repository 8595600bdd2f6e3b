import { Status, type StatusCode } from "@conclave/base";
import type { CallOptions, CallStatus } from "@conclave/rpc";
import { LIMIT_EXCEEDED, quarantined } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import {
  CompactedError,
  ConclaveError,
  type ErrorCode,
  type Outcome,
} from "../../support/errors/errors.ts";
import { SDK_WORDING, type Wording } from "../../support/errors/wording.ts";
import { CertificateError, ReroutedError } from "../../support/runtime/retry.ts";

/**
 * The effect of retrying a request.
 * - `read`: it changes nothing, so its outcome is never unknown
 * - `idempotent`: a repetition has no effect (it carries a lease ID, a nonce or a condition), or it sets an administrative value again
 * - `once`: applying it twice may have a different result
 */
export type Effect = "read" | "idempotent" | "once";

interface Meaning {
  readonly code: ErrorCode;
  readonly outcome: Outcome;
  /** What distinguishes it from other errors with its code. */
  readonly reason?: "token" | "auth-disabled";
}

/** The cluster has no authentication, so calls need no token. */
export class AuthDisabledError extends ConclaveError {}

const refused = (code: ErrorCode): Meaning => ({ code, outcome: "not-applied" });

const inDoubt = (code: ErrorCode): Meaning => ({ code, outcome: "unknown" });

const TOKEN_REFUSED: Meaning = { ...refused("UNAUTHENTICATED"), reason: "token" };

/**
 * Errors that etcd's API identifies only by their exact text. Most occur before the server proposes the request, so nothing
 * was applied. The space quota is checked again when the request is applied, and a member that exceeds it may raise the
 * alarm after it has applied the write.
 */
const ERROR_BY_TEXT: ReadonlyMap<string, Meaning> = new Map([
  [EtcdErrors.compacted.message, refused("COMPACTED")],
  [EtcdErrors.futureRevision.message, refused("FUTURE_REVISION")],
  [EtcdErrors.noSpace.message, inDoubt("NO_SPACE")],
  [EtcdErrors.leaseNotFound.message, refused("LEASE_NOT_FOUND")],
  [EtcdErrors.leaseExists.message, refused("ALREADY_EXISTS")],
  [EtcdErrors.keyNotFound.message, refused("KEY_NOT_FOUND")],
  [EtcdErrors.requestTooLarge.message, refused("TOO_LARGE")],
  [EtcdErrors.tooManyRequests.message, refused("TOO_MANY_REQUESTS")],
  [EtcdErrors.noLeader.message, refused("NO_LEADER")],
  [EtcdErrors.corrupt.message, refused("CORRUPT")],
  [quarantined.message, refused("UNAVAILABLE")],
  // Voting members serve the request, so it is retried on another endpoint.
  [EtcdErrors.notSupportedForLearner.message, refused("UNAVAILABLE")],
  // Raft drops a proposal before it is in any log (go.etcd.io/raft, ErrProposalDropped).
  [EtcdErrors.proposalDropped.message, refused("UNAVAILABLE")],
  [EtcdErrors.notPrimaryLessor.message, refused("UNAVAILABLE")],
  // A membership change that would endanger the quorum.
  [EtcdErrors.unhealthy.message, refused("FAILED_PRECONDITION")],
  [EtcdErrors.notEnoughStartedMembers.message, refused("FAILED_PRECONDITION")],
  [EtcdErrors.leaderTransferTimeout.message, inDoubt("TIMEOUT")],
  // etcd 3.4 sends Go's context errors without their codes. A cancellation that we did not request comes from a proxy or a stopping server.
  ["context deadline exceeded", inDoubt("TIMEOUT")],
  ["context canceled", inDoubt("UNAVAILABLE")],
  // etcd's gRPC proxy drops the code of this one.
  [EtcdErrors.permissionDenied.message, refused("PERMISSION_DENIED")],
  [EtcdErrors.noPasswordUser.message, refused("UNAUTHENTICATED")],
  [EtcdErrors.authFailed.message, refused("UNAUTHENTICATED")],
  [
    EtcdErrors.authNotEnabled.message,
    { ...refused("FAILED_PRECONDITION"), reason: "auth-disabled" },
  ],
  // The token is unknown, missing, or older than the last change to users and roles.
  [EtcdErrors.invalidAuthToken.message, TOKEN_REFUSED],
  [EtcdErrors.userEmpty.message, TOKEN_REFUSED],
  [EtcdErrors.authOldRevision.message, TOKEN_REFUSED],
]);

/** etcd 3.5 wraps the context's error if it has begun to read a range, and again in a transaction. */
function unwrappedTextOf({ code, message }: CallStatus): string {
  if (code !== Status.UNKNOWN) return message;
  return /rangeKeys: context cancelled: (.*)$/.exec(message)?.[1] ?? message;
}

/** Whether a new token may help. The server checks the token first, so the call was not applied. */
export const isTokenRefusal = ({ message }: Pick<CallStatus, "message">): boolean =>
  ERROR_BY_TEXT.get(message)?.reason === "token";

/** Limits of users and members. Their text continues with details after a colon. */
const ERROR_BY_LIMIT: ReadonlyMap<string | undefined, Meaning> = new Map([
  [LIMIT_EXCEEDED.storedBytes, refused("NO_SPACE")],
  [LIMIT_EXCEEDED.requestsPerSecond, refused("TOO_MANY_REQUESTS")],
]);

/** The fallback for other texts. {@link outcomeOf} determines the outcome. */
const CODE_BY_STATUS: Readonly<Record<StatusCode, ErrorCode>> = {
  [Status.OK]: "PROTOCOL",
  [Status.CANCELLED]: "CANCELLED",
  [Status.UNKNOWN]: "UNKNOWN",
  [Status.INVALID_ARGUMENT]: "INVALID_ARGUMENT",
  [Status.DEADLINE_EXCEEDED]: "TIMEOUT",
  [Status.NOT_FOUND]: "FAILED_PRECONDITION",
  [Status.ALREADY_EXISTS]: "ALREADY_EXISTS",
  [Status.PERMISSION_DENIED]: "PERMISSION_DENIED",
  [Status.RESOURCE_EXHAUSTED]: "TOO_LARGE",
  [Status.FAILED_PRECONDITION]: "FAILED_PRECONDITION",
  [Status.ABORTED]: "FAILED_PRECONDITION",
  [Status.OUT_OF_RANGE]: "INVALID_ARGUMENT",
  [Status.UNIMPLEMENTED]: "UNIMPLEMENTED",
  [Status.INTERNAL]: "INTERNAL",
  [Status.UNAVAILABLE]: "UNAVAILABLE",
  [Status.DATA_LOSS]: "CORRUPT",
  [Status.UNAUTHENTICATED]: "UNAUTHENTICATED",
};

/**
 * Statuses that mean that the server rejected the request without applying it. An HTTP status does
 * not count: nginx responds with 404 if it loses its server and cannot find its error page.
 */
const REFUSING_STATUS: ReadonlySet<StatusCode> = new Set([
  Status.INVALID_ARGUMENT,
  Status.NOT_FOUND,
  Status.ALREADY_EXISTS,
  Status.PERMISSION_DENIED,
  Status.FAILED_PRECONDITION,
  Status.OUT_OF_RANGE,
  Status.UNIMPLEMENTED,
  Status.UNAUTHENTICATED,
]);

/** grpc-go's error for an oversized message. */
const OVERSIZE = /received message larger than max \((\d+) vs/;

/**
 * Whether the server rejected the request for its size. The same error can refer to the response of a request that was
 * applied; the size in the message distinguishes the two.
 */
function isOversizeRequest({ message }: CallStatus, requestBytes: number): boolean {
  return Number(OVERSIZE.exec(message)?.[1]) === requestBytes;
}

/** RESOURCE_EXHAUSTED stands for oversized messages, but also for rate limits and full queues. */
function codeOf({ code, message }: CallStatus): ErrorCode {
  const isOverload = code === Status.RESOURCE_EXHAUSTED && !/larger than/.test(message);
  return isOverload ? "TOO_MANY_REQUESTS" : CODE_BY_STATUS[code];
}

function outcomeOf(status: CallStatus, requestBytes: number): Outcome {
  if (status.isInferred) return "unknown";
  const isRefused = REFUSING_STATUS.has(status.code) || isOversizeRequest(status, requestBytes);
  return isRefused ? "not-applied" : "unknown";
}

/**
 * Reports a call that the server or a proxy has cancelled as an outage. Recent versions of
 * grpc-go cancel a call at its deadline, which can be before the client's own timer has fired.
 * A channel that closes cancels only the calls that it has not sent.
 */
export function remoteCancelAsOutage(
  status: CallStatus,
  { signal, timeoutMs = Number.POSITIVE_INFINITY }: CallOptions,
  elapsedMs: number,
): CallStatus {
  if (status.code !== Status.CANCELLED && unwrappedTextOf(status) !== "context canceled") {
    return status;
  }
  if (signal?.aborted || !status.mayHaveReachedServer) return status;
  if (elapsedMs < timeoutMs) return { ...status, code: Status.UNAVAILABLE };
  return { ...status, code: Status.DEADLINE_EXCEEDED, message: "context deadline exceeded" };
}

/** Returns the name in a method path, such as `KV/Range`. */
export const methodOf = (methodPath: string): string =>
  methodPath.slice(methodPath.lastIndexOf(".") + 1);

/** The error of a call that did not end with OK. `methodPath` names the method in the message. */
export function errorOfStatus(
  status: CallStatus,
  effect: Effect,
  methodPath: string,
  requestBytes = 0,
  wording: Wording = SDK_WORDING,
): ConclaveError {
  const text = unwrappedTextOf(status);
  const meaning = ERROR_BY_TEXT.get(text) ?? ERROR_BY_LIMIT.get(text.split(":", 1)[0]);
  const code = meaning?.code ?? codeOf(status);
  const known = status.mayHaveReachedServer ? meaning?.outcome : "not-applied";
  const outcome = effect === "read" ? "not-applied" : (known ?? outcomeOf(status, requestBytes));
  const lacksUser = status.message === EtcdErrors.userEmpty.message;
  const remedy = lacksUser ? `; authentication is enabled: connect with ${wording.auth}` : "";
  const message = `${methodOf(methodPath)}: ${status.message || code}${remedy}`;
  if (code === "COMPACTED") return new CompactedError(message, null);
  if (meaning?.reason === "auth-disabled") return new AuthDisabledError(code, outcome, message);
  if (status.cause === "certificate") return new CertificateError(code, outcome, message);
  return new (status.cause === "rerouted" ? ReroutedError : ConclaveError)(code, outcome, message);
}

export function protocolError(methodPath: string, effect: Effect, cause: unknown): ConclaveError {
  const outcome = effect === "read" ? "not-applied" : "unknown";
  return new ConclaveError("PROTOCOL", outcome, `${methodPath}: the response cannot be decoded`, {
    cause,
  });
}
