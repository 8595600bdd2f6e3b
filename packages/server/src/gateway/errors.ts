import { STATUS_CODES } from "node:http";
import { Status, type StatusCode } from "@conclave/base";
import type { WebRequest } from "@conclave/rpc";

/** The same mapping as in grpc-gateway. Other codes map to 500. */
const HTTP_STATUS: Readonly<Partial<Record<StatusCode, number>>> = {
  [Status.OK]: 200,
  [Status.CANCELLED]: 499,
  [Status.INVALID_ARGUMENT]: 400,
  [Status.DEADLINE_EXCEEDED]: 504,
  [Status.NOT_FOUND]: 404,
  [Status.ALREADY_EXISTS]: 409,
  [Status.PERMISSION_DENIED]: 403,
  [Status.RESOURCE_EXHAUSTED]: 429,
  [Status.FAILED_PRECONDITION]: 400,
  [Status.ABORTED]: 409,
  [Status.OUT_OF_RANGE]: 400,
  [Status.UNIMPLEMENTED]: 501,
  [Status.UNAVAILABLE]: 503,
  [Status.UNAUTHENTICATED]: 401,
};

/** A call that a service rejected, or that could not be made. */
export class CallFailed extends Error {
  override readonly name = "CallFailed";
  readonly code: StatusCode;

  constructor(code: StatusCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** For the `catch` of a call whose refusal needs no explanation. @throws any other error */
export function nullIfCallFailed(error: unknown): null {
  if (error instanceof CallFailed) return null;
  throw error;
}

export function invalidArgument(problem: string): CallFailed {
  return new CallFailed(Status.INVALID_ARGUMENT, problem);
}

export function clientDisconnected(): CallFailed {
  return new CallFailed(Status.CANCELLED, "the client disconnected");
}

export type Headers = readonly (readonly [string, string])[];

export const JSON_HEADERS: Headers = [
  ["content-type", "application/json"],
  ["x-content-type-options", "nosniff"],
  ["grpc-metadata-content-type", "application/grpc"],
];

export const TEXT_HEADERS: Headers = [
  ["content-type", "text/plain; charset=utf-8"],
  ["x-content-type-options", "nosniff"],
];

/** Disables buffering in a proxy. By default, nginx holds back a response until it has several KiB. */
export const UNBUFFERED: Headers = [["x-accel-buffering", "no"]];

/** The headers of a Server-Sent Events stream. */
export const EVENT_HEADERS: Headers = [
  ["content-type", "text/event-stream"],
  ["cache-control", "no-store"],
  ["x-content-type-options", "nosniff"],
  ...UNBUFFERED,
];

export function httpStatusOf(code: StatusCode): number {
  return HTTP_STATUS[code] ?? 500;
}

/** An error body with the field names of both etcd 3.5 and 3.6, because clients look for either. */
export function errorText(code: StatusCode, message: string): string {
  return `${JSON.stringify({ error: message, code, message, details: [] })}\n`;
}

/** Like {@link errorText}, for the last line of a stream. */
export function streamErrorText(code: StatusCode, message: string): string {
  const httpCode = httpStatusOf(code);
  const error = {
    grpc_code: code,
    http_code: httpCode,
    message,
    http_status: STATUS_CODES[httpCode] ?? "Client Closed Request",
    code,
    details: [],
  };
  return `${JSON.stringify({ error })}\n`;
}

/** RFC 7617 requires the realm, and some clients send no password without it. */
const CHALLENGE = 'Basic realm="conclave", charset="UTF-8"';

export function headersOfError(code: StatusCode, headers: Headers): Headers {
  return code === Status.UNAUTHENTICATED ? [...headers, ["www-authenticate", CHALLENGE]] : headers;
}

/** Responds with an error. */
export function refuse(
  request: WebRequest,
  code: StatusCode,
  message: string,
  headers: Headers,
): void {
  const body = errorText(code, message);
  request.answer({ status: httpStatusOf(code), headers: headersOfError(code, headers), body });
}
