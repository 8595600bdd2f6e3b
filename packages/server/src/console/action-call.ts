import { Status } from "@conclave/base";
import type { MethodDescriptor } from "@conclave/wire";
import { CallFailed } from "../gateway/errors.ts";

/** Calls a method as the console's user. Rejects with CallFailed. */
export type Ask = <Request, Response, RequestInit>(
  method: MethodDescriptor<Request, Response, RequestInit, never>,
  message: RequestInit,
) => Promise<Response>;

export const GONE: CallFailed = new CallFailed(
  Status.ABORTED,
  "nothing was changed: the item was deleted or recreated after it was displayed",
);

export const CHANGED: CallFailed = new CallFailed(
  Status.ABORTED,
  "nothing was changed: the item was changed or deleted after it was displayed",
);

export function invalid(problem: string): CallFailed {
  return new CallFailed(Status.INVALID_ARGUMENT, problem);
}

/** Turns an etcd error message into a sentence. */
export function asSentence(message: string): string {
  const text = message.replace(/^etcdserver: |^auth: /, "");
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`.replace(/\.\.$/, ".");
}
