import type { WebRequest } from "@conclave/rpc";
import { type HostCheck, misdirectedText } from "../http/http-service.ts";
import type { Headers } from "./errors.ts";

const CORS_HEADERS: Headers = [
  ["access-control-allow-methods", "POST, GET, OPTIONS, PUT, DELETE"],
  [
    "access-control-allow-headers",
    "accept, content-type, authorization, if-match, if-none-match, last-event-id",
  ],
  ["access-control-expose-headers", "etag"],
  ["vary", "Origin"],
];

/** Headers that browsers send with a GET, and most programs do not. */
const SENT_BY_BROWSERS = ["accept-language", "referer", "origin", "sec-fetch-site"];

/** Why a request is not served. */
export interface SiteRefusal {
  readonly status: 403 | 421;
  readonly text: string;
}

/**
 * Keeps web pages of others out of the API, which whoever reaches the port may use. A browser sends its user's requests to localhost for
 * any page, but says which page it is for: `Origin` comes with all that changes something, `Sec-Fetch-Site` with the rest. A program sends
 * neither and is served whatever name it found the server by.
 */
export class SiteCheck {
  readonly #hosts: HostCheck;
  readonly #isLimitedToHosts: boolean;
  readonly #origins: ReadonlySet<string>;

  /**
   * @param isLimitedToHosts whether programs, too, have to use a name of `hosts`
   * @param origins of pages that may use the API, such as `https://console.example`; "*": all
   */
  constructor(hosts: HostCheck, isLimitedToHosts: boolean, origins: Iterable<string>) {
    this.#hosts = hosts;
    this.#isLimitedToHosts = isLimitedToHosts;
    this.#origins = new Set(origins);
  }

  #isListed(origin: string | undefined): origin is string {
    return origin !== undefined && (this.#origins.has("*") || this.#origins.has(origin));
  }

  /** What lets a listed page read the answer. */
  corsOf({ headers }: WebRequest): Headers {
    const origin = headers.get("origin");
    if (!this.#isListed(origin)) return [];
    return [["access-control-allow-origin", origin], ...CORS_HEADERS];
  }

  refusalOf({ method, host, headers }: WebRequest): SiteRefusal | null {
    const origin = headers.get("origin");
    const isKnownHost = this.#hosts.allows(host);
    if (this.#isLimitedToHosts && !isKnownHost) return misdirected(host);
    if (this.#isListed(origin)) return null;
    // The page of a name that was made to resolve to this machine asks as if it were ours.
    const isRead = method === "GET" || method === "HEAD";
    const mayBePage = isRead ? mayBeReadByPage(headers) : origin !== undefined;
    if (mayBePage && !isKnownHost) return misdirected(host);
    const site = headers.get("sec-fetch-site");
    const isOwnPage = site === undefined || site === "same-origin" || site === "none";
    if (isOwnPage && (origin === undefined || hostOf(origin) === host?.toLowerCase())) return null;
    if (origin !== undefined && isOwnPage)
      return { status: 403, text: elsewhereText(origin, host) };
    return { status: 403, text: foreignText(origin) };
  }
}

/**
 * Whether a page may have sent a GET: a browser names the origin of a POST, but not of a GET of the same site. Over plain HTTP a
 * page can hide the other signs, but not `Accept-Encoding` (Fetch standard, "forbidden request-header"). That asks for compression, except
 * with a `Range`.
 */
function mayBeReadByPage(headers: WebRequest["headers"]): boolean {
  const encoding = headers.get("accept-encoding") ?? "identity";
  return (
    encoding !== "identity" ||
    headers.get("range") !== undefined ||
    headers.get("user-agent")?.startsWith("Mozilla/") === true ||
    SENT_BY_BROWSERS.some((name) => headers.get(name) !== undefined)
  );
}

function misdirected(host: string | undefined): SiteRefusal {
  return { status: 421, text: misdirectedText(host ?? "") };
}

/** `http://localhost:2379` without its scheme: one port speaks one. */
function hostOf(origin: string): string {
  return origin.replace(/^https?:\/\//, "").toLowerCase();
}

/** A page that calls itself ours, or does not say: the usual cause is a proxy that asks in its own words. */
function elsewhereText(origin: string, host: string | undefined): string {
  return [
    `A page of ${JSON.stringify(origin)} may not use this server, which was addressed as ${JSON.stringify(host ?? "")}.`,
    "If there is a proxy, configure it to forward the Host header (nginx: proxy_set_header Host $http_host).",
    "To let pages of another site use the API, list their origin (--cors).",
    "",
  ].join("\n");
}

function foreignText(origin: string | undefined): string {
  const page =
    origin === undefined ? "A page of another site" : `A page of ${JSON.stringify(origin)}`;
  return `${page} may not use this server. To allow it, list its origin (--cors).\n`;
}
