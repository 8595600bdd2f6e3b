/** Tracks the requests of HTTP servers, so that a shutdown can finish them without failing any. */

import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Http2Session, IncomingHttpHeaders, ServerHttp2Stream } from "node:http2";
import { Server } from "node:net";
import { type Clock, systemClock, type Timer } from "@conclave/base";
import { AbandonedRequests } from "./abandoned-requests.ts";

type Request = Pick<IncomingMessage, "method" | "url">;
type Response = ServerResponse | ServerHttp2Stream;

/** The servers of `node:http` and `node:https` also have these methods. */
type HttpServer = Server & { closeIdleConnections?(): void; closeAllConnections?(): void };

/** Node publishes each request here, just before the server emits it. */
const REQUEST_START = "http.server.request.start";

export class HttpRequests implements Disposable {
  readonly abandoned: AbandonedRequests = new AbandonedRequests(systemClock());
  readonly #servers = new Set<HttpServer>();
  readonly #isWanted: (server: Server) => boolean;
  readonly #inProgress = new Map<Response, Request>();
  /** The open HTTP/2 connections. */
  readonly #sessions = new Set<Http2Session>();
  #isEndingConnections = false;
  #onChange = (): void => {};

  /**
   * @param servers the servers that are known already
   * @param isWanted whether to include another server of the process that receives a request
   */
  constructor(servers: readonly Server[], isWanted: (server: Server) => boolean) {
    this.#isWanted = isWanted;
    for (const server of servers) this.#add(server);
    subscribe(REQUEST_START, this.#onAnyRequest);
  }

  /** Describes each request in progress. */
  get inProgress(): readonly string[] {
    return [...this.#inProgress.values()].map(describe);
  }

  /** From now on, every response tells the caller to use a new connection for its next request. */
  endConnections(): void {
    this.#isEndingConnections = true;
    for (const response of this.#inProgress.keys()) endConnection(response);
  }

  /**
   * Accepts no more connections. The open ones stay open: an HTTP server's own `close` would end
   * those that are idle, and a request that is just being sent on one of them would fail.
   * @returns resolves when every connection has ended
   */
  async stopListening(): Promise<void> {
    const stop = (server: Server) =>
      new Promise((resolve) => {
        // On Bun, an HTTP server is not a `net.Server`.
        const { close } = server instanceof Server ? Server.prototype : (server as Server);
        close.call(server, resolve); // The only error is that it was closed already.
      });
    await Promise.all([...this.#servers].map(stop));
  }

  /** Resolves when no request is in progress, and there has been none for `quietMs`. */
  quiet(clock: Clock, quietMs: number): Promise<void> {
    const quiet = Promise.withResolvers<void>();
    let timer: Timer | null = null;
    this.#onChange = () => {
      timer?.cancel();
      if (this.#inProgress.size > 0) return;
      // After a stall, timers run before sockets are read. The second one lets a request in first.
      timer = clock.setTimer(quietMs, () => {
        timer = clock.setTimer(0, () => quiet.resolve());
      });
    };
    this.#onChange();
    return quiet.promise;
  }

  /** Closes the connections that carry no request. */
  closeUnused(): void {
    for (const session of this.#sessions) session.close(); // Its streams can still finish.
    for (const server of this.#servers) {
      // Early releases of Node 26, Bun and Deno do not count a connection as idle before its first
      // request.
      if (this.#inProgress.size === 0) server.closeAllConnections?.();
      else server.closeIdleConnections?.();
    }
  }

  [Symbol.dispose](): void {
    unsubscribe(REQUEST_START, this.#onAnyRequest);
    for (const server of this.#servers) {
      server.off("request", this.#onRequest);
      server.off("stream", this.#onStream).off("session", this.#onSession);
    }
  }

  #add(server: Server): void {
    if (this.#servers.has(server)) return;
    this.#servers.add(server);
    // These come first, because a handler may respond at once.
    server.prependListener("stream", this.#onStream).prependListener("session", this.#onSession);
    // The first listener for requests turns on the compatibility API of an HTTP/2 server, which
    // sends trailers of its own. That would crash a program that handles streams itself.
    const isHttp2 = "updateSettings" in server;
    if (!isHttp2 || server.listenerCount("request") > 0) {
      server.prependListener("request", this.#onRequest);
    }
  }

  readonly #onAnyRequest = (message: unknown): void => {
    const { server } = message as { readonly server: Server };
    if (!this.#servers.has(server) && this.#isWanted(server)) this.#add(server);
  };

  readonly #onRequest = (request: IncomingMessage, response: ServerResponse): void => {
    const onClose = (): void => {
      // A response that has begun is a stream, and an incomplete request has started no work.
      if (response.headersSent || response.writableEnded || !request.complete) return;
      this.abandoned.add(request.method ?? "", response);
    };
    if (request.httpVersionMajor === 2) {
      response.once("close", onClose);
      return; // Its stream is tracked.
    }
    const track = () => this.#track(request, response, onClose);
    if (this.#isEndingConnections) endConnection(response);
    // A pipelined response waits for the socket, and is never closed if the connection ends first.
    if (response.socket === null) response.once("socket", track);
    else track();
  };

  readonly #onStream = (stream: ServerHttp2Stream, headers: IncomingHttpHeaders): void => {
    if (stream.session !== undefined) this.#onSession(stream.session);
    if (this.#isEndingConnections) endConnection(stream);
    this.#track({ method: headers[":method"], url: headers[":path"] }, stream);
  };

  readonly #onSession = (session: Http2Session): void => {
    if (this.#sessions.has(session)) return;
    this.#sessions.add(session);
    session.once("close", () => this.#sessions.delete(session));
  };

  #track(request: Request, response: Response, onClose?: () => void): void {
    this.#inProgress.set(response, request);
    this.#onChange();
    response.once("close", () => {
      onClose?.();
      this.#inProgress.delete(response);
      this.#onChange();
    });
  }
}

/** Omits the query, which can contain secrets. */
function describe({ method, url = "" }: Request): string {
  return `the request ${method} ${url.split("?")[0]}`;
}

function endConnection(response: Response): void {
  if ("respond" in response) response.session?.close();
  else if (!response.headersSent) response.setHeader("connection", "close");
}
