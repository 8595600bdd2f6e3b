import { isUtf8 } from "node:buffer";
import { byteStringOf, bytesOf, prefixEnd, Status } from "@conclave/base";
import type { WebRequest } from "@conclave/rpc";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { OpenCall } from "../reporting/guard-calls.ts";
import type { Report } from "../reporting/report.ts";
import {
  CallFailed,
  type Headers,
  headersOfError,
  httpStatusOf,
  invalidArgument,
  TEXT_HEADERS,
} from "./errors.ts";

/** A request to one of the plain-text endpoints. */
export interface TextRequest {
  readonly request: WebRequest;
  /** Runs the promises and timers of the request. */
  readonly report: Report;
  readonly open: OpenCall;
  readonly query: URLSearchParams;
  /** The CORS headers for the response. */
  readonly cors: Headers;
}

export function respond(
  { request, cors }: TextRequest,
  status: number,
  body: string | Buffer,
  headers: Headers = [],
): void {
  request.answer({ status, headers: [...TEXT_HEADERS, ...cors, ...headers], body });
}

/** Runs `work`, and responds with the error if it rejects with CallFailed. */
export function respondAsync(text: TextRequest, work: () => Promise<void>): void {
  void text.report.run(async () => {
    try {
      await work();
    } catch (error) {
      if (!(error instanceof CallFailed)) throw error;
      respondWithError(text, error);
    }
  });
}

/** An anonymous caller gets 401, so that a browser prompts for credentials. The JSON API keeps etcd's status. */
export function respondWithError(text: TextRequest, { code, message }: CallFailed): void {
  const isAnonymous = message === EtcdErrors.userEmpty.message;
  const effectiveCode = isAnonymous ? Status.UNAUTHENTICATED : code;
  const isTooLarge = message === EtcdErrors.requestTooLarge.message;
  const status = isTooLarge ? 413 : httpStatusOf(effectiveCode);
  respond(text, status, `${message}\n`, headersOfError(effectiveCode, []));
}

/**
 * Parses the query of a URL.
 * @param text the raw bytes as latin1
 * @throws CallFailed if the query is not UTF-8
 */
export function queryOf(text: string): URLSearchParams {
  const bytes = Buffer.from(text, "latin1");
  try {
    if (!isUtf8(bytes)) throw new URIError();
    decodeURIComponent(bytes.toString());
  } catch {
    throw invalidArgument(
      "parameters must be UTF-8, with bytes other than letters and digits encoded as %XX",
    );
  }
  return new URLSearchParams(bytes.toString());
}

/** @throws CallFailed for an unknown parameter, because a typo would change the meaning of the request */
export function checkNames(query: URLSearchParams, known: readonly string[]): void {
  for (const name of query.keys()) {
    if (known.includes(name)) continue;
    const may = known.length === 0 ? "none" : known.join(", ");
    throw invalidArgument(`unknown parameter ${JSON.stringify(name)}; this request takes ${may}`);
  }
}

const SWITCH: Readonly<Record<string, boolean>> = {
  "": true,
  true: true,
  1: true,
  false: false,
  0: false,
};

/** @throws CallFailed */
export function isOn(query: URLSearchParams, name: string): boolean {
  const value = query.get(name);
  if (value === null) return false;
  if (Object.hasOwn(SWITCH, value)) return SWITCH[value]!;
  throw invalidArgument(`${name} must be true or false; received ${JSON.stringify(value)}`);
}

/** Parses a revision, with or without the quotes of an ETag. */
export function revisionOf(text: string): number {
  const revision = Number(text.replace(/^"(.*)"$/, "$1"));
  if (Number.isSafeInteger(revision) && revision >= 0) return revision;
  throw invalidArgument(
    `a revision must be a non-negative integer; received ${JSON.stringify(text)}`,
  );
}

/** The start revision of a watch for the changes after a revision, or for new ones if that is 0. */
export function startAfter(revision: number): number {
  // No store reaches the largest revision, so the watch reports that the store is behind.
  return revision === 0 ? 0 : Math.min(revision + 1, Number.MAX_SAFE_INTEGER);
}

/** The range of all keys with a prefix. An empty prefix selects all keys. */
export function prefixRange(prefix: Buffer): {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
} {
  return {
    key: prefix.length === 0 ? Buffer.from([0]) : prefix,
    rangeEnd: bytesOf(prefixEnd(byteStringOf(prefix))),
  };
}
