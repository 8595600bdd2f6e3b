/**
 * Connections that show every byte that they receive. They do so below HTTP, because a client of
 * HTTP/2 silently drops a frame for a stream that it has cancelled.
 */
import http from "node:http";
import http2 from "node:http2";
import net from "node:net";
import { Duplex } from "node:stream";
import tls from "node:tls";
import { WebSocket } from "ws";

/**
 * A GOAWAY frame with ENHANCE_YOUR_CALM. The HTTP/2 client of Node 24 sends it, and ends its
 * session without an error, after it has discarded many frames of streams that it had cancelled.
 */
const CLIENT_GIVES_UP = Buffer.from("000008070000000000000000000000000b", "hex");

export interface Route {
  readonly url: string;
  /** The certificate of the CA, for an `https` URL. */
  readonly ca: Buffer;
  /** Receives everything that arrives, after decryption. */
  onBytes(chunk: Buffer): void;
  /** How long to stop reading after a chunk. */
  pauseMs(): number;
  /** Called if the client itself ends the connection. */
  onGivenUp(): void;
}

export interface Request {
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Without a body, the method is GET. */
  readonly body?: Buffer;
  /** Cancels the request. */
  readonly signal: AbortSignal;
  onBody(chunk: Buffer): void;
}

/** The status of gRPC or else of HTTP, or null if the response was cut. */
export interface Ending {
  readonly status: number | null;
  readonly text: string;
}

export interface Link {
  exchange(request: Request): Promise<Ending>;
  cut(): void;
}

/** The windows of a stream and of the connection. The latter is at least 65,535. */
export interface Windows {
  readonly streamBytes: number;
  readonly connectionBytes: number;
}

/** Connects, and returns the stream for the protocol's client. */
function dial(route: Route, protocol: "h2" | "http/1.1"): Duplex {
  const { url, ca, onBytes, pauseMs, onGivenUp } = route;
  const address = { host: "127.0.0.1", port: Number(new URL(url).port) };
  const socket = url.startsWith("https:")
    ? tls.connect({ ...address, ca, ALPNProtocols: [protocol] })
    : net.connect(address);
  const tap = new Duplex({
    read() {},
    write(chunk: Buffer, _, done) {
      if (chunk.includes(CLIENT_GIVES_UP)) queueMicrotask(onGivenUp);
      socket.write(chunk, () => done());
    },
    final: (done) => void socket.end(done),
    destroy(error, done) {
      socket.destroy();
      done(error);
    },
  });
  socket.setNoDelay().on("data", (chunk: Buffer) => {
    onBytes(chunk);
    tap.push(chunk);
    const ms = pauseMs();
    if (ms === 0) return;
    socket.pause();
    setTimeout(() => socket.resume(), ms);
  });
  socket.on("end", () => tap.push(null)).on("error", (error) => tap.destroy(error));
  return tap.on("error", () => {}); // The requests report it.
}

export function http2Link(route: Route, { streamBytes, connectionBytes }: Windows): Link {
  const tap = dial(route, "h2");
  const session = http2.connect(route.url, {
    createConnection: () => tap,
    settings: { initialWindowSize: streamBytes },
    maxSessionMemory: 1_000,
  });
  let failure = "the connection has ended";
  session.on("error", (error) => {
    failure = error.message;
  });
  session.on("connect", () => session.destroyed || session.setLocalWindowSize(connectionBytes));
  const exchange = ({ path, headers, body, signal, onBody }: Request): Promise<Ending> =>
    new Promise((resolve) => {
      if (session.destroyed || session.closed) return resolve({ status: null, text: failure });
      const method = body ? "POST" : "GET";
      const stream = session.request({ ":method": method, ":path": path, ...headers }, { signal });
      const fields: http2.IncomingHttpHeaders = {};
      let text = "";
      const keep = (more: http2.IncomingHttpHeaders): void => void Object.assign(fields, more);
      stream.on("response", keep).on("trailers", keep).on("data", onBody);
      stream.on("error", (error) => {
        text = error.message;
      });
      stream.on("close", () => {
        const status = fields[headers.te === undefined ? ":status" : "grpc-status"];
        const isWhole = status !== undefined && text === "" && stream.readableEnded;
        resolve({
          status: isWhole ? Number(status) : null,
          text: `${fields["grpc-message"] ?? text}`,
        });
      });
      if (body) stream.end(body);
    });
  return { exchange, cut: () => void tap.destroy() };
}

export function http1Link(route: Route): Link {
  const agent = new http.Agent({ keepAlive: true });
  // An agent expects these methods of a socket.
  const asSocket = { setKeepAlive() {}, setTimeout() {}, ref() {}, unref() {} };
  Object.assign(agent, {
    createConnection: () => Object.assign(dial(route, "http/1.1"), asSocket),
  });
  const { hostname, port } = new URL(route.url);
  const exchange = ({ path, headers, body, signal, onBody }: Request): Promise<Ending> =>
    new Promise((resolve) => {
      const method = body ? "POST" : "GET";
      const request = http.request({ hostname, port, agent, method, path, headers, signal });
      request.on("error", ({ message }) => resolve({ status: null, text: message }));
      request.on("response", (response) => {
        response.on("data", onBody).on("close", () => {
          resolve({ status: response.readableEnded ? response.statusCode! : null, text: "" });
        });
      });
      request.end(body);
    });
  return { exchange, cut: () => agent.destroy() };
}

/** Each request opens a WebSocket, and each message becomes a line of the response. */
export function webSocketLink(route: Route): Link {
  const sockets = new Set<WebSocket>();
  const exchange = ({ path, headers, body, signal, onBody }: Request): Promise<Ending> =>
    new Promise((resolve) => {
      const createConnection = () => dial(route, "http/1.1") as net.Socket;
      const url = route.url.replace("http", "ws") + path;
      const socket = new WebSocket(url, { headers, createConnection, perMessageDeflate: false });
      sockets.add(socket);
      signal.addEventListener("abort", () => socket.terminate());
      socket.on("open", () => socket.send(`${body}`));
      socket.on("message", (message) => onBody(Buffer.from(`${`${message}`.trimEnd()}\n`)));
      socket.on("error", ({ message }) => resolve({ status: null, text: message }));
      socket.on("close", (code) => resolve({ status: null, text: `closed with ${code}` }));
    });
  const cut = (): void => {
    for (const socket of sockets) socket.terminate();
  };
  return { exchange, cut };
}
