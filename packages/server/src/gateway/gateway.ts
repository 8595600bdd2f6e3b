import type { Clock } from "@conclave/base";
import { Status } from "@conclave/base";
import { callDirectly, parseTimeoutMs, type RpcServer, type WebRequest } from "@conclave/rpc";
import { type GuardedRequest, INTERNAL_ERROR } from "../http/guarded-request.ts";
import { HostCheck } from "../http/http-service.ts";
import type { OpenCall } from "../reporting/guard-calls.ts";
import { CallMetadata } from "./call-metadata.ts";
import {
  CallFailed,
  errorText,
  type Headers,
  httpStatusOf,
  invalidArgument,
  JSON_HEADERS,
  refuse,
  streamErrorText,
  TEXT_HEADERS,
} from "./errors.ts";
import { answerEvents } from "./event-stream.ts";
import type { ExchangeOptions } from "./exchange.ts";
import { openApi } from "./openapi.ts";
import { type Route, routes } from "./routes.ts";
import { SiteCheck } from "./site-check.ts";
import { StreamExchange } from "./stream-exchange.ts";
import { answerKey } from "./text-keys.ts";
import { queryOf, type TextRequest } from "./text-request.ts";
import { UnaryExchange } from "./unary-exchange.ts";

export interface GatewayOptions {
  /** The server whose methods are called, with their guards, limits and deadlines. */
  readonly server: RpcServer;
  readonly clock: Clock;
  /** The emulated etcd version. */
  readonly version: string;
  /** Host names that web pages may use, besides localhost and IP addresses. */
  readonly hostNames: readonly string[];
  /** Whether clients other than browsers must also use one of these names. */
  readonly isLimitedToHosts: boolean;
  /** The origins of web pages that may use the API. */
  readonly origins: readonly string[];
  /** The last revision that a restore or a recovery took over; 0 if there was none. */
  readonly inheritedRevision: () => number;
  /**
   * Loads the handler of `/discovery/prometheus`, which needs the formats of the SDK. It has a
   * report of its own, and must guard its calls with that.
   */
  readonly loadDiscovery: () => Promise<(text: TextRequest) => void>;
}

const TEXT_KEYS = "/v3/text/keys/";
const TEXT_WATCH = "/v3/text/watch";
const DISCOVERY = "/discovery/prometheus";
const NOT_LOADED = "The files of this member were replaced while it was running; restart it.\n";
const OPEN_API = "/openapi.json";

/** Base64 adds a third. The rest allows for field names and whitespace. */
export function jsonBytesMaxOf(server: RpcServer): number {
  return 2 * server.limits.messageBytesMax;
}

/**
 * The HTTP API below `/v3`: the gRPC methods in JSON, as in etcd's gateway, and keys as text. Every request goes through the same handlers as
 * a gRPC call.
 */
export class Gateway {
  readonly #o: GatewayOptions;
  readonly #sites: SiteCheck;
  /** The OpenAPI document, generated on first use. */
  #description: string | null = null;

  constructor(options: GatewayOptions) {
    this.#o = options;
    const hosts = new HostCheck(options.hostNames);
    this.#sites = new SiteCheck(hosts, options.isLimitedToHosts, options.origins);
  }

  /** @returns false, without touching the request, if the gateway does not serve its path */
  answer(request: GuardedRequest): boolean {
    const isOurs = request.path.startsWith("/v3") || request.path.startsWith(DISCOVERY);
    if (!isOurs && request.path !== OPEN_API) return false;
    const refusal = this.#sites.refusalOf(request);
    if (refusal !== null) {
      request.answer({ status: refusal.status, headers: TEXT_HEADERS, body: refusal.text });
      return true;
    }
    const cors = this.#sites.corsOf(request);
    if (request.method === "OPTIONS") request.answer({ status: 200, headers: cors, body: "" });
    else this.#serve(request, cors);
    return true;
  }

  #serve(request: GuardedRequest, cors: Headers): void {
    const { path: url } = request;
    const end = url.indexOf("?");
    const path = end === -1 ? url : url.slice(0, end);
    const route = routes.get(path);
    if (route !== undefined) {
      if (request.method === "POST") this.#call(request, route, cors);
      else refuseText(request, 405, "Method Not Allowed\n", [["allow", "POST"], ...cors]);
      return;
    }
    if (path === OPEN_API) {
      this.#description ??= openApi(this.#o.version);
      request.answer({ status: 200, headers: [...JSON_HEADERS, ...cors], body: this.#description });
      return;
    }
    if (path.startsWith(TEXT_KEYS) || path === TEXT_WATCH || path === DISCOVERY) {
      this.#serveText(request, path, end === -1 ? "" : url.slice(end + 1), cors);
    } else refuseText(request, 404, "Not Found\n", cors);
  }

  #serveText(request: GuardedRequest, path: string, parameters: string, cors: Headers): void {
    const { server, inheritedRevision } = this.#o;
    const { report } = request;
    request.failureAnswer = () => ({
      status: 500,
      headers: [...TEXT_HEADERS, ...cors],
      body: `${INTERNAL_ERROR}\n`,
    });
    try {
      const query = queryOf(parameters);
      const open = this.#openerOf(request);
      const text = { request, report, open: request.guardCalls(open), query, cors };
      if (path === TEXT_WATCH) answerEvents(text);
      else if (path === DISCOVERY) {
        const refuse = () => refuseText(request, 503, NOT_LOADED, cors);
        const serve = (answer: (text: TextRequest) => void) => answer({ ...text, open });
        void report.run(() => this.#o.loadDiscovery().then(report.guard(serve), refuse));
      } else {
        const limits = { bytesMax: server.limits.messageBytesMax, budget: server.inputBudget };
        answerKey(text, bytesOfPath(path.slice(TEXT_KEYS.length)), { limits, inheritedRevision });
      }
    } catch (error) {
      if (!(error instanceof CallFailed)) throw error;
      refuseText(request, httpStatusOf(error.code), `${error.message}\n`, cors);
    }
  }

  #call(request: GuardedRequest, route: Route, cors: Headers): void {
    const headers = cors.length === 0 ? JSON_HEADERS : [...JSON_HEADERS, ...cors];
    const textOf = route.answers === "many" ? streamErrorText : errorText;
    request.failureAnswer = () => ({
      status: 500,
      headers,
      body: textOf(Status.INTERNAL, INTERNAL_ERROR),
    });
    const timeout = request.headers.get("grpc-timeout");
    const timeoutMs = timeout === undefined ? Number.POSITIVE_INFINITY : parseTimeoutMs(timeout);
    if (timeoutMs === null) {
      refuse(request, Status.INVALID_ARGUMENT, `invalid grpc-timeout: ${timeout}`, headers);
      return;
    }
    const open = request.guardCalls(this.#openerOf(request, timeoutMs));
    const options: ExchangeOptions = {
      request,
      route,
      headers,
      jsonBytesMax: jsonBytesMaxOf(this.#o.server),
      budget: this.#o.server.inputBudget,
      call: (caller) => open(route.path, caller),
    };
    if (route.answers === "many") new StreamExchange(options);
    else new UnaryExchange(options);
  }

  #openerOf(request: WebRequest, timeoutMs = Number.POSITIVE_INFINITY): OpenCall {
    const { server, clock } = this.#o;
    const { headers, peer } = request;
    const metadata = new CallMetadata(headers);
    return (path, caller) =>
      callDirectly(server, { path, metadata, peer, deadlineMs: clock.nowMs() + timeoutMs }, caller);
  }
}

function refuseText(request: WebRequest, status: number, body: string, headers: Headers): void {
  request.answer({ status, headers: [...TEXT_HEADERS, ...headers], body });
}

/**
 * Decodes the key in a path, whose bytes may be percent-encoded.
 * @throws CallFailed
 */
function bytesOfPath(path: string): Buffer {
  if (/%(?![0-9a-fA-F]{2})/.test(path)) {
    throw invalidArgument("a % in a key must be written %25");
  }
  const octet = (_: string, hex: string) => String.fromCharCode(Number.parseInt(hex, 16));
  return Buffer.from(path.replace(/%([0-9a-fA-F]{2})/g, octet), "latin1");
}
