/** Sends an HTTP request to one instance, and tells whether a failed one can have arrived. */
import { subscribe } from "node:diagnostics_channel";
import { fetchPastStaleConnections } from "./stale-connections.ts";

export type Sent =
  { readonly response: Response } | { readonly error: unknown; readonly mayHaveArrived: boolean };

/** Codes of a failed connection attempt in Node and Bun. Deno has no codes. */
const NOT_CONNECTED: ReadonlySet<unknown> = new Set([
  "ECONNREFUSED",
  "EHOSTUNREACH",
  "ENETUNREACH",
  "ENOTFOUND",
  "EAI_AGAIN",
  "UND_ERR_CONNECT_TIMEOUT",
  "ConnectionRefused",
  "FailedToOpenSocket",
]);
/** Messages for an address that `fetch` refuses in Node, and for a failed connection in Deno. */
const NOT_SENT =
  /^(bad port|unknown scheme)$|URL that includes credentials|client error \(Connect\)/;
const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
/** What a redirect removes when it changes the method, and the origin (the Fetch Standard, "HTTP-redirect fetch"). */
const BODY_HEADERS = /^content-(encoding|language|length|location|type)$/;
const ORIGIN_HEADERS = /^(authorization|proxy-authorization|cookie|host)$/;

/**
 * The errors of the connections that Node's `fetch` could not open. Their codes do not show that: a
 * reset or a TLS error can occur during the handshake, or after the request. Null until first needed.
 */
let connectErrors: WeakSet<object> | null = null;

function observeConnectErrors(): WeakSet<object> {
  const errors = new WeakSet<object>();
  subscribe("undici:client:connectError", (message) => errors.add(Object(Object(message).error)));
  return errors;
}

export const isStream = (body: unknown): boolean => Symbol.asyncIterator in Object(body);

/** A header has one character for each byte. */
const percentEncoded = (byte: string): string =>
  `%${byte.charCodeAt(0).toString(16).toUpperCase()}`;

/** Never rejects. @param isSafe whether the request has no side effects, so that it may be repeated */
export async function sendOnce(url: string, init: RequestInit, isSafe = false): Promise<Sent> {
  const { redirect = "follow" } = init;
  let isInDoubt = false;
  try {
    if (isSafe) {
      const send = isStream(init.body) ? fetch : fetchPastStaleConnections;
      return { response: await send(url, init) };
    }
    connectErrors ??= observeConnectErrors();
    // If a connection closes before the response, Bun sends the request again unless the connection was new. So does Deno, unless
    // the body is a stream or a Blob. It sends an empty Blob in chunks, which some servers reject.
    if ("Bun" in globalThis) init = { ...init, keepalive: false };
    if ("Deno" in globalThis && !isStream(init.body)) {
      const request = new Request(url, init);
      const body = await request.blob();
      if (body.size > 0) init = { ...init, headers: request.headers, body };
      else isInDoubt = true;
    }
    // The error of a redirect that `fetch` cannot follow looks like that of a request that was never sent.
    const first = redirect === "follow" ? "manual" : redirect;
    const response = await fetch(url, { ...init, redirect: first });
    isInDoubt = true;
    return { response: redirect === "follow" ? await follow(response, url, init) : response };
  } catch (error) {
    return { error, mayHaveArrived: URL.canParse(url) && (isInDoubt || !isConnectFailure(error)) };
  }
}

/** Follows a redirect as `fetch` does. */
async function follow(response: Response, from: string, init: RequestInit): Promise<Response> {
  const { status } = response;
  const location = REDIRECTS.has(status) ? response.headers.get("location") : null;
  if (location === null) return response;
  void response.body?.cancel().catch(() => {});
  const to = new URL(location.replace(/[\x80-\xff]/g, percentEncoded), from);
  if (!/^https?:$/.test(to.protocol) || (status !== 303 && isStream(init.body)))
    throw new TypeError(`the redirect to ${to} cannot be followed`);
  const isGet = status === 303 || (status < 303 && init.method?.toUpperCase() === "POST");
  const isForeign = to.origin !== new URL(from).origin;
  const headers = [...new Headers(init.headers)].filter(
    ([name]) => !(isGet && BODY_HEADERS.test(name)) && !(isForeign && ORIGIN_HEADERS.test(name)),
  );
  const last = await fetch(to.href, {
    ...init,
    headers,
    ...(isGet && { method: "GET", body: null }),
  });
  return Object.defineProperty(last, "redirected", { value: true });
}

function isConnectFailure(error: unknown): boolean {
  const cause: NodeJS.ErrnoException = Object(Object(error).cause ?? error);
  if (connectErrors?.has(cause)) return true;
  const { code, syscall, message } = cause;
  if (syscall === "read" || syscall === "write") return false; // A host can also become unreachable later.
  return NOT_CONNECTED.has(code) || NOT_SENT.test(message);
}
