import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { isIP, type Socket } from "node:net";
import { type InputBudget, type PeerAddress, peerOf, type WebRequest } from "@conclave/rpc";
import type { WebSocketServer } from "ws";
import { hostOf } from "../config/addresses.ts";
import type { EtcdVersion } from "../config/values.ts";
import type { Logger } from "../observe/logger.ts";
import { ANONYMOUS, type Audience, type MetricsRegistry } from "../observe/metrics.ts";
import type { Boundary } from "../reporting/boundary.ts";
import { GuardedRequest } from "./guarded-request.ts";
import {
  answerHealth,
  answerProbe,
  type HealthSource,
  type HttpAnswer,
  type HttpQuery,
  probePaths,
  textAnswer,
} from "./health.ts";
import { HttpCounts } from "./http-counts.ts";
import { ArrivingBodies, Http1Request } from "./http1-request.ts";
import { UnreadOutput } from "./unread-output.ts";
import {
  createWebSocketServer,
  type WebSocketOptions,
  WebSocketRequest,
} from "./web-socket-request.ts";

/** Limits for HTTP/1 clients. */
interface HttpLimits {
  /** Time limit for receiving a request's headers. */
  readonly headersTimeoutMs: number;
  /** Time limit for receiving a whole request, unless it is a stream. */
  readonly requestTimeoutMs: number;
  /** Milliseconds a health check may wait for a read before it counts as failed. */
  readonly answerTimeoutMs: number;
  /** Milliseconds a connection may be idle between requests. */
  readonly idleTimeoutMs: number;
  /** Bytes of all headers of a request. */
  readonly headerBytesMax: number;
  /** Output that waits for HTTP/1 and WebSocket clients, over all connections. HTTP/2 has a budget of its own. */
  readonly outputBytesMax: number;
}

export const defaultHttpLimits: HttpLimits = {
  headersTimeoutMs: 10_000,
  requestTimeoutMs: 30_000,
  answerTimeoutMs: 7_000, // etcd's request timeout: 5 s and two election timeouts
  idleTimeoutMs: 60_000,
  headerBytesMax: 16 * 1024,
  outputBytesMax: Infinity, // a member lowers it to a share of its memory
};

export interface HttpServiceOptions {
  readonly health: HealthSource;
  readonly version: EtcdVersion;
  /** For example "3.6.0". Null until the cluster has a leader. */
  readonly clusterVersion: () => string | null;
  readonly metrics: MetricsRegistry;
  /** Identifies the caller of `/metrics`. By default it is anonymous. */
  readonly audienceOf?: (request: EndpointRequest) => Promise<Audience>;
  /** Shared by the services of one server. By default the counts are not exported. */
  readonly counts?: HttpCounts;
  readonly logger: Logger;
  readonly boundary: Boundary;
  /** Host names accepted in plain HTTP requests, such as the advertised ones, besides localhost and IP addresses. */
  readonly hostNames: readonly string[];
  /** Whether health, version and metrics also require one of these names. Default false. */
  readonly isLimitedToHosts?: boolean;
  readonly limits?: HttpLimits;
  /** The maximum size of a WebSocket message, and the memory for those that are arriving. */
  readonly messageLimits: { readonly bytesMax: number; readonly budget: InputBudget };
  /** Receives each request first. Default: none. */
  readonly gateway?: HttpGateway;
  /** The response for all other paths. Default: 404. */
  readonly otherwise?: HttpAnswer;
}

/** A handler for additional paths. */
export interface HttpGateway {
  /** @returns false, without touching the request, if the handler does not serve its path */
  answer(request: GuardedRequest): boolean;
}

export interface EndpointRequest
  extends HttpQuery,
    Pick<WebRequest, "method" | "host" | "headers" | "peer"> {}

interface Endpoint {
  /** Whether any method is accepted, as for etcd's `/metrics`. Other endpoints require GET. */
  readonly takesAnyMethod?: boolean;
  answer(request: EndpointRequest): HttpAnswer | Promise<HttpAnswer>;
}

function ignore(): void {}

const UNKNOWN_PEER: PeerAddress = { remoteAddress: "", remotePort: 0, certificateName: null };

/**
 * Everything that a client port serves besides gRPC: health, probes, version, metrics and the gateway. It does not listen itself. The listener
 * inspects the first bytes and passes on the sockets that do not use HTTP/2.
 */
export class HttpService {
  readonly #server: Server;
  readonly #unread: UnreadOutput;
  readonly #limits: HttpLimits;
  readonly #hostCheck: HostCheck;
  readonly #isLimitedToHosts: boolean;
  readonly #endpoints: ReadonlyMap<string, Endpoint>;
  readonly #gateway: HttpGateway | null;
  readonly #otherwise: HttpAnswer;
  readonly #counts: HttpCounts;
  readonly #logger: Logger;
  readonly #boundary: Boundary;
  readonly #sockets = new Map<Socket, PeerAddress>();
  /** The responses to pipelined requests that wait for their turn. Node does not close them with their connection. */
  readonly #pipelined = new WeakMap<Socket, Set<ServerResponse>>();
  readonly #arriving: ArrivingBodies;
  readonly #messageLimits: HttpServiceOptions["messageLimits"];
  #webSockets: WebSocketServer | null = null;
  #isClosed = false;

  constructor(options: HttpServiceOptions) {
    this.#limits = options.limits ?? defaultHttpLimits;
    this.#messageLimits = options.messageLimits;
    this.#hostCheck = new HostCheck(options.hostNames);
    this.#isLimitedToHosts = options.isLimitedToHosts ?? false;
    this.#counts = options.counts ?? new HttpCounts();
    this.#endpoints = endpointsOf(options, this.#counts);
    this.#gateway = options.gateway ?? null;
    this.#otherwise = options.otherwise ?? textAnswer(404, "404 page not found\n");
    this.#logger = options.logger;
    this.#boundary = options.boundary;
    this.#unread = new UnreadOutput(this.#limits.outputBytesMax);
    this.#arriving = new ArrivingBodies(this.#limits.requestTimeoutMs);
    const serverOptions = {
      headersTimeout: this.#limits.headersTimeoutMs,
      requestTimeout: 0, // Streams have no time limit. ArrivingBodies enforces it for other requests.
      keepAliveTimeout: this.#limits.idleTimeoutMs,
      maxHeaderSize: this.#limits.headerBytesMax,
      // How often Node checks the headers timeout.
      connectionsCheckingInterval: Math.min(1_000, this.#limits.headersTimeoutMs),
      // Other upgrades, as by `curl --http2`, continue with HTTP/1.1 (RFC 9110 7.8).
      shouldUpgradeCallback: WebSocketRequest.isRequested,
    };
    this.#server = createServer(serverOptions);
    const serve = (request: IncomingMessage, response: ServerResponse): void => {
      const peer = this.#sockets.get(request.socket) ?? UNKNOWN_PEER;
      if (response.socket === null) {
        const waiting = this.#pipelined.getOrInsertComputed(request.socket, () => new Set());
        waiting.add(response);
        response.once("socket", () => waiting.delete(response));
      }
      this.onWebRequest(new Http1Request(request, response, peer, this.#arriving, this.#unread));
    };
    this.#server.on("request", serve);
    // `100 Continue` is sent by the handler that reads the body.
    this.#server.on("checkContinue", serve);
    this.#server.on("upgrade", (request: IncomingMessage, socket: Socket, head: Buffer) =>
      this.#serveWebSocket(request, socket, head),
    );
    this.#server.timeout = this.#limits.idleTimeoutMs;
    // Node starts to enforce the headers timeout on this event, but this server never listens.
    this.#server.emit("listening");
  }

  #serveWebSocket(request: IncomingMessage, socket: Socket, head: Buffer): void {
    const peer = this.#sockets.get(socket) ?? UNKNOWN_PEER;
    const { bytesMax, budget: shared } = this.#messageLimits;
    const budget: WebSocketOptions["budget"] = {
      // It may shed a gRPC call.
      reserve: (arriving, bytes) =>
        guarded.report.call(() => guarded.sendToCore(() => shared.reserve(arriving, bytes))),
      release: (arriving) => shared.release(arriving),
    };
    const unread = this.#unread;
    const upgraded = new WebSocketRequest({ request, socket, head, peer, unread, budget });
    const guarded: GuardedRequest = new GuardedRequest(upgraded, this.#boundary);
    void guarded.report.run(async () => {
      this.#webSockets ??= await createWebSocketServer(bytesMax);
      upgraded.server = this.#webSockets;
      this.#serve(guarded);
    });
  }

  /** Takes over a connection. `received` are bytes already read from it. */
  accept(socket: Socket, received?: Uint8Array): void {
    if (this.#isClosed) {
      socket.destroy();
      return;
    }
    this.#sockets.set(socket, peerOf(socket));
    socket.once("close", () => {
      this.#sockets.delete(socket);
      for (const response of this.#pipelined.get(socket) ?? []) response.destroy().emit("close");
    });
    this.#server.emit("connection", socket);
    // Node 26 pauses its parser behind an unsent response, but still passes it decrypted records,
    // and then destroys the connection. A listener makes it read through the stream, which waits.
    if ("encrypted" in socket) (socket as Socket).on("data", ignore).off("data", ignore);
    if (received !== undefined && received.length > 0) socket.unshift(received);
  }

  /** The number of open connections. */
  get connectionCount(): number {
    return this.#sockets.size;
  }

  /** Closes each connection after its current response. Resolves when all are closed. */
  async drain(): Promise<void> {
    this.#server.keepAliveTimeout = 1;
    this.#server.closeIdleConnections();
    const closed = (socket: Socket) => new Promise((resolve) => socket.once("close", resolve));
    await Promise.all([...this.#sockets.keys()].map(closed));
  }

  /** Closes all connections and accepts no more. */
  close(): void {
    this.#isClosed = true;
    this.#arriving.close();
    this.#server.close();
    for (const socket of this.#sockets.keys()) socket.destroy();
  }

  /** Handles a request over any HTTP version. */
  readonly onWebRequest = (request: WebRequest): void => {
    this.#serve(new GuardedRequest(request, this.#boundary));
  };

  #serve(request: GuardedRequest): void {
    const { report } = request;
    const isServed = report.call(() => this.#gateway?.answer(request));
    if (isServed !== true) void report.run(() => this.#answer(request));
  }

  async #answer(request: WebRequest): Promise<void> {
    const startedMs = performance.now();
    const waiting = new AbortController();
    // The timer keeps the signal alive, whereas `AbortSignal.timeout` may be garbage-collected early.
    const timer = setTimeout(() => waiting.abort(), this.#limits.answerTimeoutMs);
    request.onCancel = () => waiting.abort();
    const answering = this.#findAnswer(request, waiting.signal).finally(() => clearTimeout(timer));
    const { status, contentType, headers, body } = await answering;
    waiting.abort();
    this.#counts.onAnswer(request.method, status, performance.now() - startedMs);
    if (status === 503 && body !== this.#otherwise.body) {
      this.#logger.warn("health check failed", { path: request.path, reason: body });
    }
    const fields = Object.entries({ "content-type": contentType, ...headers });
    request.answer({
      status,
      headers: fields.map(([name, value]) => [name.toLowerCase(), value]),
      body,
    });
  }

  async #findAnswer(
    { method, path: url, host, headers, peer }: WebRequest,
    signal: AbortSignal,
  ): Promise<HttpAnswer> {
    const [path = "", query = ""] = splitOnce(url, "?");
    const endpoint = this.#endpoints.get(path);
    const isForAll = endpoint !== undefined && !this.#isLimitedToHosts;
    if (!isForAll && !this.#hostCheck.allows(host)) {
      this.#logger.warn(
        "rejected an HTTP request: its host name is not allowed; see --host-whitelist",
        { host },
      );
      return textAnswer(421, misdirectedText(host ?? ""));
    }
    if (endpoint === undefined) return this.#otherwise;
    if (method !== "GET" && endpoint.takesAnyMethod !== true) {
      return textAnswer(405, "Method Not Allowed\n", { Allow: "GET" });
    }
    try {
      const request = { query: new URLSearchParams(query), signal, method, host, headers, peer };
      return await endpoint.answer(request);
    } catch (error) {
      this.#logger.error("an HTTP request failed with an internal error", {
        path,
        error: error as Error,
      });
      return textAnswer(500, "Internal Server Error\n");
    }
  }
}

function endpointsOf(options: HttpServiceOptions, counts: HttpCounts): Map<string, Endpoint> {
  const { health, version } = options;
  const endpoints = new Map<string, Endpoint>([
    ["/health", { answer: (request) => answerHealth(health, request, counts) }],
    ["/version", { answer: () => answerVersion(version, options.clusterVersion()) }],
    ["/metrics", { takesAnyMethod: true, answer: (request) => answerMetrics(options, request) }],
  ]);
  for (const [path, probe] of probePaths) {
    endpoints.set(path, { answer: (request) => answerProbe(health, probe, request, counts) });
  }
  return endpoints;
}

async function answerMetrics(
  { metrics, audienceOf }: HttpServiceOptions,
  request: EndpointRequest,
): Promise<HttpAnswer> {
  const audience = (await audienceOf?.(request)) ?? ANONYMOUS;
  const contentType = "text/plain; version=0.0.4; charset=utf-8";
  return { status: 200, contentType, body: await metrics.scrape(audience) };
}

function splitOnce(text: string, separator: string): [string, string] {
  const position = text.indexOf(separator);
  if (position === -1) return [text, ""];
  return [text.slice(0, position), text.slice(position + separator.length)];
}

/**
 * Protects against DNS rebinding (CVE-2018-1099): a web page whose host name resolves to this machine could read and write keys through the
 * browser. Such a request has the attacker's host name, so unknown names get only health, version and metrics. IP addresses and localhost
 * cannot be rebound, and are always allowed.
 */
export class HostCheck {
  readonly #names: ReadonlySet<string>;
  readonly #isAnyAllowed: boolean;

  /** @param names hosts without a port; "*" disables the check */
  constructor(names: Iterable<string>) {
    this.#names = new Set(["localhost", ...[...names].map((name) => name.toLowerCase())]);
    this.#isAnyAllowed = this.#names.has("*");
  }

  /** @param header the Host header. HTTP/1.0 may omit it, but browsers never do. */
  allows(header: string | undefined): boolean {
    if (this.#isAnyAllowed || header === undefined) return true;
    const host = (hostOf(header) ?? "").replace(/\.$/, "").toLowerCase();
    return isIP(host) !== 0 || this.#names.has(host);
  }
}

/** The response for a rejected host name. It names the flags, because the client may be legitimate. */
export function misdirectedText(header: string): string {
  return [
    `This server does not accept requests for the host name ${JSON.stringify(header)}.`,
    "Otherwise a web page could reach it through a DNS name of its own (DNS rebinding, CVE-2018-1099).",
    "To allow the name, advertise it (--advertise-client-urls) or list it (--host-whitelist).",
    "",
  ].join("\n");
}

/** From this minor version on, `/version` includes the storage version. */
const STORAGE_SINCE_MINOR = 6;

/**
 * `/version` in etcd's format. Clients choose API paths and features by it, so it reports "not_decided", as etcd does, until the cluster has
 * agreed on a version.
 */
function answerVersion(version: EtcdVersion, cluster: string | null): HttpAnswer {
  const versions = {
    etcdserver: version.text,
    etcdcluster: cluster ?? "not_decided",
    ...(version.minor >= STORAGE_SINCE_MINOR ? { storage: cluster ?? "unknown" } : {}),
  };
  return { status: 200, contentType: "application/json", body: JSON.stringify(versions) };
}
