import { isUtf8 } from "node:buffer";
import { Status } from "@conclave/base";
import type { WebRequest } from "@conclave/rpc";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { prefixEnd, toBytes, toText } from "../api/member-client.ts";
import type { OpenCall } from "./direct-client.ts";
import { CallFailed, type Headers, headersOfError, httpStatusOf, TEXT_HEADERS } from "./errors.ts";

/** A request of somebody who reads the answer as it is. */
export interface TextRequest {
  readonly request: WebRequest;
  readonly open: OpenCall;
  readonly query: URLSearchParams;
  /** That let a listed page read the answer. */
  readonly cors: Headers;
}

export function say(
  { request, cors }: TextRequest,
  status: number,
  body: string | Buffer,
  headers: Headers = [],
): void {
  request.answer({ status, headers: [...TEXT_HEADERS, ...cors, ...headers], body });
}

/** Answers with what becomes of the work, if that is a refusal. */
export function answerBy(text: TextRequest, work: () => Promise<void>): void {
  work().catch((error: unknown) => {
    if (!(error instanceof CallFailed)) throw error; // a bug: an unhandled rejection ends the process
    sayFailure(text, error);
  });
}

/** Who said no name is asked for it, as a browser needs to be. etcd's own status for that stays in JSON. */
export function sayFailure(text: TextRequest, { code, message }: CallFailed): void {
  const isAnonymous = message === EtcdErrors.userEmpty.message;
  const told = isAnonymous ? Status.UNAUTHENTICATED : code;
  const isTooLarge = message === EtcdErrors.requestTooLarge.message;
  const status = isTooLarge ? 413 : httpStatusOf(told);
  say(text, status, `${message}\n`, headersOfError(told, []));
}

/**
 * The parameters of a URL.
 * @param text as it came: bytes as latin1
 * @throws CallFailed for what is no UTF-8: parameters are text
 */
export function queryOf(text: string): URLSearchParams {
  const bytes = Buffer.from(text, "latin1");
  try {
    if (!isUtf8(bytes)) throw new URIError();
    decodeURIComponent(bytes.toString());
  } catch {
    const problem =
      "parameters must be UTF-8, with bytes other than letters and digits encoded as %XX";
    throw new CallFailed(Status.INVALID_ARGUMENT, problem);
  }
  return new URLSearchParams(bytes.toString());
}

/** @throws CallFailed for a parameter that the request does not have: a typing error would change what it means */
export function checkNames(query: URLSearchParams, known: readonly string[]): void {
  for (const name of query.keys()) {
    if (known.includes(name)) continue;
    const may = known.length === 0 ? "none" : known.join(", ");
    const problem = `unknown parameter ${JSON.stringify(name)}; this request takes ${may}`;
    throw new CallFailed(Status.INVALID_ARGUMENT, problem);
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
  const problem = `${name} must be true or false, got ${JSON.stringify(value)}`;
  throw new CallFailed(Status.INVALID_ARGUMENT, problem);
}

/** Digits, with the quotes of an ETag or without. */
export function revisionOf(text: string): number {
  const revision = Number(text.replace(/^"(.*)"$/, "$1"));
  if (Number.isSafeInteger(revision) && revision >= 0) return revision;
  throw new CallFailed(Status.INVALID_ARGUMENT, `not a revision: ${JSON.stringify(text)}`);
}

/** All keys that start so; of an empty prefix: all keys. */
export function prefixRange(prefix: Buffer): {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
} {
  return {
    key: prefix.length === 0 ? Buffer.from([0]) : prefix,
    rangeEnd: toBytes(prefixEnd(toText(prefix))),
  };
}
