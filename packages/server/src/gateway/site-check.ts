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
 * Keeps web pages of other sites from using the API, which is open to anyone who can reach the port. A browser sends requests to localhost for
 * any page, but identifies the page: with `Origin` on requests that can change something, and with `Sec-Fetch-Site` on the others. Other
 * clients send neither, and are served under any host name.
 */
export class SiteCheck {
  readonly #hosts: HostCheck;
  readonly #isLimitedToHosts: boolean;
  readonly #origins: ReadonlySet<string>;

  /**
   * @param isLimitedToHosts whether clients other than browsers must also use a name in `hosts`
   * @param origins of pages that may use the API, such as `https://console.example`; "*" allows all
   */
  constructor(hosts: HostCheck, isLimitedToHosts: boolean, origins: Iterable<string>) {
    this.#hosts = hosts;
    this.#isLimitedToHosts = isLimitedToHosts;
    this.#origins = new Set(origins);
  }

  #isListed(origin: string | undefined): origin is string {
    return origin !== undefined && (this.#origins.has("*") || this.#origins.has(origin));
  }

  /** The CORS headers that let a page of a listed origin read the response. */
  corsOf({ headers }: WebRequest): Headers {
    const origin = headers.get("origin");
    if (!this.#isListed(origin)) return [];
    return [["access-control-allow-origin", origin], ...CORS_HEADERS];
  }

  refusalOf({
    method,
    host,
    headers,
  }: Pick<WebRequest, "method" | "host" | "headers">): SiteRefusal | null {
    const origin = headers.get("origin");
    const isKnownHost = this.#hosts.allows(host);
    if (this.#isLimitedToHosts && !isKnownHost) return misdirected(host);
    if (this.#isListed(origin)) return null;
    // After DNS rebinding, the attacker's page appears to have the same origin.
    const isRead = method === "GET" || method === "HEAD";
    const mayBePage = isRead ? mayBeReadByPage(headers) : origin !== undefined;
    if (mayBePage && !isKnownHost) return misdirected(host);
    const site = headers.get("sec-fetch-site");
    const isOwnPage = site === undefined || site === "same-origin" || site === "none";
    if (isOwnPage && (origin === undefined || hostOf(origin) === host?.toLowerCase())) return null;
    if (origin !== undefined && isOwnPage)
      return { status: 403, text: hostMismatchText(origin, host) };
    return { status: 403, text: crossSiteText(origin) };
  }
}

/**
 * Whether a web page may have sent a GET. A browser sends `Origin` with a POST, but not with a same-origin GET. Over plain HTTP a page can
 * suppress the other signs, but not `Accept-Encoding` (Fetch standard, "forbidden request-header"), which requests compression unless there is
 * a `Range`.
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

/** An origin without its scheme, which can be ignored because a port serves only one. */
function hostOf(origin: string): string {
  return origin.replace(/^https?:\/\//, "").toLowerCase();
}

/** For an origin that differs from the host although the request is not marked as cross-site. The usual cause is a proxy that rewrites `Host`. */
function hostMismatchText(origin: string, host: string | undefined): string {
  return [
    `A web page from ${JSON.stringify(origin)} may not use this server, which was addressed as ${JSON.stringify(host ?? "")}.`,
    "If there is a proxy, configure it to forward the Host header (nginx: proxy_set_header Host $http_host).",
    "To let web pages from another site use the API, list their origin (--cors).",
    "",
  ].join("\n");
}

function crossSiteText(origin: string | undefined): string {
  const page =
    origin === undefined
      ? "A web page from another site"
      : `A web page from ${JSON.stringify(origin)}`;
  return `${page} may not use this server. To allow it, list its origin (--cors).\n`;
}
