/**
 * A server or a middlebox may have closed idle connections, which shows only when they are used
 * again. Node's `fetch` then fails, although a new connection would work. Bun and Deno retry.
 */
import { subscribe } from "node:diagnostics_channel";
import type { Socket } from "node:net";

/** Each repetition removes one connection from the pool. Count. */
const REPETITIONS_MAX = 100;
const CLOSED_CODES: ReadonlySet<unknown> = new Set(["ECONNRESET", "EPIPE", "UND_ERR_SOCKET"]);

/** The errors of requests on connections that had carried an earlier response. Null until first needed. */
let reuseErrors: WeakSet<object> | null = null;

function observeReuseErrors(): WeakSet<object> {
  const [requests, errors] = [new WeakSet<object>(), new WeakSet<object>()];
  subscribe("undici:client:sendHeaders", (message) => {
    const { request, socket } = message as { request: object; socket?: Socket };
    if (socket?.bytesRead) requests.add(request);
  });
  subscribe("undici:request:error", (message) => {
    const { request, error } = message as { request: object; error: unknown };
    if (requests.has(request)) errors.add(Object(error));
  });
  return errors;
}

/** `fetch`, repeated while it fails on reused connections. Requires: the request may be sent twice. */
export async function fetchPastStaleConnections(url: string, init: RequestInit): Promise<Response> {
  reuseErrors ??= observeReuseErrors();
  for (let repetitions = 0; ; repetitions += 1) {
    try {
      return await fetch(url, init);
    } catch (error) {
      const { cause } = Object(error);
      const isStale = reuseErrors.has(cause) && CLOSED_CODES.has(cause.code);
      if (!isStale || repetitions === REPETITIONS_MAX) throw error;
    }
  }
}
