import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { isIP, type Socket } from "node:net";
import { type PeerAddress, peerOf, type WebRequest } from "@conclave/rpc";
import type { EtcdVersion } from "../config/values.ts";
import type { Logger } from "../observe/logger.ts";
import type { MetricsRegistry } from "../observe/metrics.ts";
import {
  answerHealth,
  answerProbe,
  type HealthSource,
  type HttpAnswer,
  type HttpQuestion,
  probePaths,
  textAnswer,
} from "./health.ts";
import { HttpCounts } from "./http-counts.ts";
import { ArrivingBodies, Http1Request } from "./http1-request.ts";
import { UnreadOutput } from "./unread-output.ts";
import { WebSocketRequest } from "./web-socket-request.ts";

/** How much a client of the HTTP/1 side may take. */
interface HttpLimits {
  /** Milliseconds for a request's headers to arrive whole. */
  readonly headersTimeoutMs: number;
  /** Milliseconds for a whole request to arrive, unless it is a stream of them. */
  readonly requestTimeoutMs: number;
  /** Milliseconds a health check may wait for a read before it counts as failed. */
  readonly answerTimeoutMs: number;
  /** Milliseconds a connection may be idle between requests. */
  readonly idleTimeoutMs: number;
  /** Bytes of all headers of a request. */
  readonly headerBytesMax: number;
  /** Connections at once; more are closed on arrival. */
  readonly connectionsMax: number;
}

export const defaultHttpLimits: HttpLimits = {
  headersTimeoutMs: 10_000,
  requestTimeoutMs: 30_000,
  answerTimeoutMs: 7_000, // etcd's request timeout: 5 s and two election timeouts
  idleTimeoutMs: 60_000,
  headerBytesMax: 16 * 1024,
  connectionsMax: 10_000,
};

export interface HttpServiceOptions {
  readonly health: HealthSource;
  readonly version: EtcdVersion;
  /** For example "3.6.0". Null: the cluster has not agreed on one, for no leader's term began. */
  readonly clusterVersion: () => string | null;
  readonly metrics: MetricsRegistry;
  /** Shared by the services of one server. Default: nobody is told. */
  readonly counts?: HttpCounts;
  readonly logger: Logger;
  /** Names that plain HTTP answers to, besides localhost and any address: those advertised, say. */
  readonly hostNames: readonly string[];
  /** Whether health, version and metrics are told to those names only. Default: they are told to everybody. */
  readonly isLimitedToHosts?: boolean;
  readonly limits?: HttpLimits;
  /** What is asked first. Default: nothing. */
  readonly gateway?: HttpGateway;
  /** Called for each connection that is closed as it comes, because there are too many. */
  readonly onRefused?: () => void;
}

/** Serves paths of its own. */
export interface HttpGateway {
  /** @returns false if the path is none of its own; then the request is untouched */
  answer(request: WebRequest): boolean;
}

interface Endpoint {
  /** Whether it is answered whatever the method: etcd's `/metrics` is. Others want GET. */
  readonly takesAnyMethod?: boolean;
  answer(question: HttpQuestion): HttpAnswer | Promise<HttpAnswer>;
}

const NOBODY: PeerAddress = { remoteAddress: "", remotePort: 0, certificateName: null };

/**
 * What a client port serves beside gRPC: health, probes, version, metrics and the gateway. It does not listen: whoever
 * owns the port looks at the first bytes and hands over sockets that do not speak HTTP/2.
 */
export class HttpService {
  readonly #server: Server;
  readonly #unread = new UnreadOutput();
  readonly #limits: HttpLimits;
  readonly #hostCheck: HostCheck;
  readonly #isLimitedToHosts: boolean;
  readonly #endpoints: ReadonlyMap<string, Endpoint>;
  readonly #gateway: HttpGateway | null;
  readonly #counts: HttpCounts;
  readonly #logger: Logger;
  readonly #onRefused: () => void;
  readonly #sockets = new Map<Socket, PeerAddress>();
  readonly #arriving: ArrivingBodies;
  #isClosed = false;

  constructor(options: HttpServiceOptions) {
    this.#limits = options.limits ?? defaultHttpLimits;
    this.#hostCheck = new HostCheck(options.hostNames);
    this.#isLimitedToHosts = options.isLimitedToHosts ?? false;
    this.#counts = options.counts ?? new HttpCounts();
    this.#endpoints = endpointsOf(options, this.#counts);
    this.#gateway = options.gateway ?? null;
    this.#logger = options.logger;
    this.#onRefused = options.onRefused ?? (() => {});
    this.#arriving = new ArrivingBodies(this.#limits.requestTimeoutMs);
    this.#server = createServer({
      headersTimeout: this.#limits.headersTimeoutMs,
      requestTimeout: 0, // a stream may send requests for as long as it likes; other bodies are watched over here
      keepAliveTimeout: this.#limits.idleTimeoutMs,
      maxHeaderSize: this.#limits.headerBytesMax,
      // How often node looks for headers that take too long.
      connectionsCheckingInterval: Math.min(1_000, this.#limits.headersTimeoutMs),
    });
    const serve = (request: IncomingMessage, response: ServerResponse): void => {
      const peer = this.#sockets.get(request.socket) ?? NOBODY;
      this.onWebRequest(new Http1Request(request, response, peer, this.#arriving, this.#unread));
    };
    this.#server.on("request", serve);
    // A client that asks before it sends a body is told to go on by whoever reads that.
    this.#server.on("checkContinue", serve);
    this.#server.on("upgrade", (request: IncomingMessage, socket: Socket, head: Buffer) => {
      const peer = this.#sockets.get(socket) ?? NOBODY;
      if (WebSocketRequest.isMeant(request)) {
        this.onWebRequest(new WebSocketRequest(request, socket, head, peer, this.#unread));
      } else this.#serveWithoutUpgrade(request, socket, head);
    });
    this.#server.timeout = this.#limits.idleTimeoutMs;
    // Node starts to watch over slow headers when it begins to listen, which this server never does.
    this.#server.emit("listening");
  }

  /** Node hands over whoever asks for another protocol, such as `curl --http2`. It goes on in the one that it has (RFC 9110 7.8). */
  #serveWithoutUpgrade({ method, url, rawHeaders }: IncomingMessage, socket: Socket, head: Buffer) {
    let lines = `${method} ${url} HTTP/1.1\r\n`;
    for (let at = 0; at < rawHeaders.length; at += 2) {
      const name = rawHeaders[at]!;
      if (!/^(upgrade|connection|http2-settings)$/i.test(name))
        lines += `${name}: ${rawHeaders[at + 1]}\r\n`;
    }
    socket.unshift(Buffer.concat([Buffer.from(`${lines}\r\n`, "latin1"), head]));
    this.#server.emit("connection", socket);
  }

  /** Takes over a connection. `received` are bytes already read from it. */
  accept(socket: Socket, received?: Uint8Array): void {
    const isFull = this.#sockets.size >= this.#limits.connectionsMax;
    if (this.#isClosed || isFull) {
      socket.destroy();
      if (isFull) this.#onRefused();
      return;
    }
    this.#sockets.set(socket, peerOf(socket));
    socket.once("close", () => this.#sockets.delete(socket));
    this.#server.emit("connection", socket);
    if (received !== undefined && received.length > 0) socket.unshift(received);
  }

  /** Connections open now. */
  get connectionCount(): number {
    return this.#sockets.size;
  }

  /** Ends each connection once its answer has left. Resolves when there is none. */
  async drain(): Promise<void> {
    this.#server.keepAliveTimeout = 1;
    this.#server.closeIdleConnections();
    const closed = (socket: Socket) => new Promise((resolve) => socket.once("close", resolve));
    await Promise.all([...this.#sockets.keys()].map(closed));
  }

  /** Ends all connections and takes no more. */
  close(): void {
    this.#isClosed = true;
    this.#arriving.close();
    this.#server.close();
    for (const socket of this.#sockets.keys()) socket.destroy();
  }

  /** Answers a request, whichever version of HTTP it came over. */
  readonly onWebRequest = (request: WebRequest): void => {
    if (this.#gateway?.answer(request) !== true) void this.#answer(request);
  };

  async #answer(request: WebRequest): Promise<void> {
    const startedMs = performance.now();
    const waiting = new Wait(this.#limits.answerTimeoutMs);
    request.onCancel = () => waiting.end();
    const { status, contentType, headers, body } = await this.#findAnswer(request, waiting.signal);
    waiting.end();
    this.#counts.onAnswer(request.method, status, performance.now() - startedMs);
    if (status === 503) {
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
    { method, path: url, host }: WebRequest,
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
    if (endpoint === undefined) return textAnswer(404, "404 page not found\n");
    if (method !== "GET" && endpoint.takesAnyMethod !== true) {
      return textAnswer(405, "Method Not Allowed\n", { Allow: "GET" });
    }
    try {
      return await endpoint.answer({ query: new URLSearchParams(query), signal });
    } catch (error) {
      this.#logger.error("an HTTP request failed with an internal error", {
        path,
        error: error as Error,
      });
      return textAnswer(500, "Internal Server Error\n");
    }
  }
}

/** The time that an answer may take. A timer holds its signal: that of `AbortSignal.timeout` may be collected before. */
class Wait {
  readonly #ended = new AbortController();
  readonly #timer: NodeJS.Timeout;

  constructor(timeoutMs: number) {
    this.#timer = setTimeout(() => this.#ended.abort(), timeoutMs);
  }

  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  end(): void {
    clearTimeout(this.#timer);
    this.#ended.abort();
  }
}

function endpointsOf(options: HttpServiceOptions, counts: HttpCounts): Map<string, Endpoint> {
  const { health, version, metrics } = options;
  const endpoints = new Map<string, Endpoint>([
    ["/health", { answer: (question) => answerHealth(health, question, counts) }],
    ["/version", { answer: () => answerVersion(version, options.clusterVersion()) }],
    ["/metrics", { takesAnyMethod: true, answer: () => answerMetrics(metrics) }],
  ]);
  for (const [path, probe] of probePaths) {
    endpoints.set(path, { answer: (question) => answerProbe(health, probe, question, counts) });
  }
  return endpoints;
}

async function answerMetrics(metrics: MetricsRegistry): Promise<HttpAnswer> {
  const contentType = "text/plain; version=0.0.4; charset=utf-8";
  return { status: 200, contentType, body: await metrics.scrape() };
}

function splitOnce(text: string, separator: string): [string, string] {
  const position = text.indexOf(separator);
  if (position === -1) return [text, ""];
  return [text.slice(0, position), text.slice(position + separator.length)];
}

/**
 * DNS rebinding (CVE-2018-1099): a web page whose own name is made to resolve to this machine could read
 * and write here with the browser's help. Such a request names the attacker's host, so plain HTTP
 * tells only names it knows more than how the member does. An address cannot be rebound, and loopback is where it all starts.
 */
export class HostCheck {
  readonly #names: ReadonlySet<string>;
  readonly #isAnyAllowed: boolean;

  /** @param names hosts, without port; "*" switches the check off */
  constructor(names: Iterable<string>) {
    this.#names = new Set(["localhost", ...[...names].map((name) => name.toLowerCase())]);
    this.#isAnyAllowed = this.#names.has("*");
  }

  /** @param header the Host header as received; HTTP/1.0 may have none, and no browser speaks that */
  allows(header: string | undefined): boolean {
    if (this.#isAnyAllowed || header === undefined) return true;
    const host = hostOf(header);
    return isIP(host) !== 0 || this.#names.has(host);
  }
}

/** The host of a Host header: no port, no brackets, no dot at the end, in lower case. */
function hostOf(header: string): string {
  const bracketed = /^\[([^\]]*)\](?::\d*)?$/.exec(header);
  if (bracketed !== null) return bracketed[1] ?? "";
  return header.replace(/:\d*$/, "").replace(/\.$/, "").toLowerCase();
}

/** What a refused client reads. It names the flag, since it may be an operator's own. */
export function misdirectedText(header: string): string {
  return [
    `This server does not accept requests for the host name ${JSON.stringify(header)}.`,
    "Otherwise a web page could reach it through a DNS name of its own (DNS rebinding, CVE-2018-1099).",
    "To allow the name, advertise it (--advertise-client-urls) or list it (--host-whitelist).",
    "",
  ].join("\n");
}

/** Since this minor version `/version` tells the version of the storage too. */
const STORAGE_SINCE_MINOR = 6;

/**
 * `/version` as etcd words it. Clients pick API paths and features by it, so until the cluster has
 * agreed on a version it says so, in etcd's words.
 */
function answerVersion(version: EtcdVersion, cluster: string | null): HttpAnswer {
  const versions = {
    etcdserver: version.text,
    etcdcluster: cluster ?? "not_decided",
    ...(version.minor >= STORAGE_SINCE_MINOR ? { storage: cluster ?? "unknown" } : {}),
  };
  return { status: 200, contentType: "application/json", body: JSON.stringify(versions) };
}
