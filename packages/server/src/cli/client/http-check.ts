/** The HTTP health check of `conclave register`. */
import type { IncomingMessage } from "node:http";
import type { RequestOptions } from "node:https";
import { onDemand } from "@conclave/rpc";
import { UsageError } from "../usage.ts";

const REDIRECT_STATUSES: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
/** Redirects that one check follows. Count. */
const REDIRECTS_MAX = 10;

/** Parses the values of `--check-header`. @throws UsageError, which does not show the value because it may be a secret */
export function headersOf(lines: readonly string[] = []): Record<string, string> {
  const headers = new Headers();
  for (const line of lines) {
    const [, name = "", value = ""] = /^\s*([^:]+):([\t\x20-\x7e\x80-\xff]*)\s*$/.exec(line) ?? [];
    try {
      headers.append(name, value);
    } catch {
      throw new UsageError('--check-header must be "NAME: VALUE", such as "Host: shop.example"');
    }
  }
  return Object.fromEntries(headers);
}

/**
 * Passes on a status from 200 to 399, and follows redirects on the same host. A redirect that
 * cannot be followed, or that ends in a status from 400 to 499, passes with one warning: a page
 * that asks for a sign-in says nothing against the instance's health.
 * @param timeoutMs the time limit of the check. Another port gets half of it, because it may be filtered
 */
export function httpCheck(
  first: URL,
  options: RequestOptions & { readonly headers: Record<string, string> },
  timeoutMs: number,
): (signal: AbortSignal) => Promise<void> {
  let hasWarned = false;
  const warn = (why: string): void => {
    const problem = `${shown(first)} passes without an answer: its redirect cannot be followed, because ${why}`;
    if (!hasWarned) process.emitWarning(`${problem}; check the final path, or add --check-header`);
    hasWarned = true;
  };
  return async (signal) => {
    let url = first;
    let response = await request(url, { ...options, signal });
    for (let count = 0; REDIRECT_STATUSES.has(response.statusCode!); count += 1) {
      if (count === REDIRECTS_MAX) return warn(`it has more than ${REDIRECTS_MAX} steps`);
      const target = targetOf(response.headers.location, url, options.headers.host);
      if (typeof target === "string") return warn(target);
      url = target;
      const isElsewhere = url.origin !== first.origin;
      const limit = isElsewhere ? [AbortSignal.timeout(Math.ceil(timeoutMs / 2))] : [];
      try {
        response = await request(url, { ...options, signal: AbortSignal.any([signal, ...limit]) });
      } catch (error) {
        if (!isElsewhere || signal.aborted) throw error;
        return warn(limit[0]!.aborted ? `${shown(url)} timed out` : (error as Error).message);
      }
    }
    const { statusCode = 0 } = response;
    const isClientError = statusCode >= 400 && statusCode < 500;
    if (isClientError && url !== first) return warn(`${shown(url)} returned ${statusCode}`);
    if (statusCode < 200 || statusCode >= 400)
      throw new Error(`${shown(url)} returned ${statusCode}`);
  };
}

/** The URL to request after a redirect, or why there is none. `host` is the value of the `Host` header, if one was given. */
function targetOf(location: string | undefined, from: URL, host: string | undefined): URL | string {
  if (location === undefined || !URL.canParse(location, from.href))
    return "it has no valid Location";
  const to = new URL(location, from);
  // A server builds absolute URLs from the Host header.
  const named = `${from.protocol}//${host}`;
  if (host !== undefined && URL.canParse(named) && to.origin === new URL(named).origin) {
    Object.assign(to, { hostname: from.hostname, port: from.port });
  }
  // Credentials and headers go neither to another host, nor from HTTPS to HTTP.
  if (to.hostname !== from.hostname || ![from.protocol, "https:"].includes(to.protocol)) {
    return `it leads to ${to.protocol}//${to.host}`;
  }
  return Object.assign(to, { username: from.username, password: from.password });
}

/** Resolves with the head of the response. */
function request(url: URL, options: RequestOptions): Promise<IncomingMessage> {
  const { get } = url.protocol === "https:" ? onDemand.https : onDemand.http;
  return new Promise((resolve, reject) => {
    // A connection that is kept alive would pass while the server accepts no new ones.
    get(url, { ...options, agent: false }, (response) => resolve(response.destroy())).on(
      "error",
      (error: NodeJS.ErrnoException) =>
        reject(new Error(`${shown(url)} failed: ${error.message || error.code}`)),
    );
  });
}

/** Omits credentials and the query. */
const shown = ({ origin, pathname }: URL): string => `GET ${origin}${pathname}`;
