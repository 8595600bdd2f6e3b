import { Status } from "@conclave/base";
import type { DirectCall, DirectCaller, InputBudget } from "@conclave/rpc";
import { bytesOfJson, JsonError, parseJson, ValueSplitter } from "@conclave/wire/json";
import type { GuardedRequest } from "../http/guarded-request.ts";
import { CallFailed, type Headers, invalidArgument } from "./errors.ts";
import type { Route } from "./routes.ts";

/** The context for translating one HTTP request to a gRPC call and back. */
export interface ExchangeOptions {
  readonly request: GuardedRequest;
  readonly route: Route;
  /** The response headers. */
  readonly headers: Headers;
  /** Maximum size of the body, or of one value in a stream. */
  readonly jsonBytesMax: number;
  readonly budget: InputBudget;
  readonly call: (caller: DirectCaller) => DirectCall;
}

/** @throws CallFailed */
export function messageOf(route: Route, text: string): Buffer {
  try {
    return bytesOfJson(route.request, text === "" ? null : parseJson(text));
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof JsonError)) throw error;
    throw invalidArgument(error.message);
  }
}

/**
 * Parses the first message in a body. As in etcd, the rest is ignored.
 * @throws CallFailed
 */
export function firstMessage(route: Route, text: string): Buffer {
  try {
    return messageOf(route, text);
  } catch (error) {
    const [first] = new ValueSplitter(Number.POSITIVE_INFINITY).push(Buffer.from(text));
    if (first === undefined || first.length === text.length) throw error;
    return messageOf(route, first);
  }
}

export function tooLarge(bytesMax: number): CallFailed {
  return new CallFailed(Status.RESOURCE_EXHAUSTED, `JSON larger than max (${bytesMax} bytes)`);
}

/** Joins a response that was sent in two parts. */
export function joined(message: Uint8Array, rest: Uint8Array | undefined): Uint8Array {
  return rest === undefined ? message : Buffer.concat([message, rest]);
}
