import { type IncomingMessage, STATUS_CODES } from "node:http";
import type { Socket } from "node:net";
import { PassThrough } from "node:stream";
import type {
  ArrivingRequest,
  BodyReader,
  InputBudget,
  Metadata,
  PeerAddress,
  WebAnswer,
  WebHead,
  WebRequest,
} from "@conclave/rpc";
import type { WebSocket, WebSocketServer } from "ws";
import type { UnreadOutput } from "./unread-output.ts";

const LINE_END = 0x0a;
const [NORMAL_CLOSURE, TRY_AGAIN_LATER] = [1_000, 1_013];
/** A message is read in parts, so that a stream can pause between the requests in it. */
const PART_BYTES = 64 * 1024;
/** The header of a client's ping or pong. */
const CONTROL_HEADER_BYTES = 6;

/** Loads `ws`, which a member needs only for its first WebSocket. */
export async function createWebSocketServer(maxPayload: number): Promise<WebSocketServer> {
  const { WebSocketServer } = await import("ws");
  // A slow client may take any time to read a response. The socket's timeout ends a stalled one.
  const options = { noServer: true, clientTracking: false, maxPayload, closeTimeout: 2 ** 31 - 1 };
  return new WebSocketServer(options);
}

export interface WebSocketOptions {
  readonly request: IncomingMessage;
  readonly socket: Socket;
  /** The bytes already received after the request's headers. */
  readonly head: Buffer;
  readonly peer: PeerAddress;
  readonly unread: UnreadOutput;
  /** Counts the messages that have not been passed on yet. */
  readonly budget: Pick<InputBudget, "reserve" | "release">;
}

/**
 * Presents a WebSocket as a POST, as etcd's gateway does, so that a browser can use bidirectional
 * streams. Incoming messages form the body, and each line of the response is one message. A request
 * that is rejected before its body is read is never upgraded.
 */
export class WebSocketRequest implements WebRequest, Metadata, ArrivingRequest {
  readonly method = "POST";
  readonly peer: PeerAddress;
  onCancel: (() => void) | null = null;
  onDrain: (() => void) | null = null;
  /** Must be set before the body is read or a streamed response begins. */
  server: WebSocketServer | null = null;
  readonly #o: WebSocketOptions;
  readonly #request: IncomingMessage;
  readonly #socket: Socket;
  readonly #body = new PassThrough();
  #isUpgradeTried = false;
  /** Null before the upgrade, and after an invalid handshake, which `ws` has answered. */
  #webSocket: WebSocket | null = null;
  #isStream = false;
  /** Bytes received since the last complete message. */
  #arrivingBytes = 0;

  constructor(options: WebSocketOptions) {
    const { socket } = options;
    this.#o = options;
    this.#request = options.request;
    this.#socket = socket;
    this.peer = options.peer;
    socket.on("timeout", () => {
      // The client is not reading, or not closing its side.
      if (socket.writableLength > 0 || socket.writableEnded) socket.destroy();
    });
    socket.on("error", () => {}); // 'close' follows
    socket.on("close", () => this.#cancel());
    socket.on("drain", () => this.onDrain?.());
  }

  static isRequested({ headers }: IncomingMessage): boolean {
    return (
      headers.upgrade?.toLowerCase() === "websocket" && headers["sec-websocket-key"] !== undefined
    );
  }

  #cancel(): void {
    this.#body.destroy();
    this.#o.budget.release(this);
    const { onCancel } = this;
    this.onCancel = null;
    onCancel?.();
  }

  get path(): string {
    return this.#request.url ?? "";
  }

  get host(): string | undefined {
    return this.#request.headers.host;
  }

  get headers(): Metadata {
    return this;
  }

  /** A browser cannot set headers on a WebSocket, so it passes its token as subprotocols: `["Bearer", token]`. */
  get(name: string): string | undefined {
    const { headers } = this.#request;
    const value = headers[name];
    if (value !== undefined) return Array.isArray(value) ? value.join(", ") : value;
    if (name !== "authorization") return undefined;
    return headers["sec-websocket-protocol"]?.replace(/, */, " ") || undefined;
  }

  *entries(): IterableIterator<readonly [string, string]> {
    for (const name of Object.keys(this.#request.headers)) yield [name, this.get(name)!];
  }

  readBody(reader: BodyReader, isStream = false): void {
    this.#isStream = isStream;
    this.#body.on("data", (part: Buffer) => reader.onBody(part));
    this.#body.on("end", () => reader.onBodyEnd());
    this.#upgrade();
  }

  #upgrade(): void {
    if (this.#isUpgradeTried) return;
    this.#isUpgradeTried = true;
    const { request, socket, head, budget } = this.#o;
    const idleTimeoutMs = socket.timeout ?? 0;
    this.server!.handleUpgrade(request, socket, head, (webSocket) => {
      this.#webSocket = webSocket;
      socket.setTimeout(idleTimeoutMs); // `ws` has cleared it
      socket.prependListener("data", (chunk: Buffer) => {
        this.#arrivingBytes += chunk.length;
        // `ws` discards the input after an error.
        if (!this.#body.destroyed) budget.reserve(this, this.#arrivingBytes);
      });
      const onControl = (payload: Buffer): void => {
        this.#arrivingBytes -= CONTROL_HEADER_BYTES + payload.length;
      };
      webSocket.on("ping", onControl).on("pong", onControl);
      webSocket.on("message", (message: Buffer) => this.#onMessage(message));
      webSocket.on("error", () => this.#cancel()); // `ws` closes with the code of the violation
      this.#body.on("drain", () => {
        budget.release(this);
        webSocket.resume();
      });
    });
  }

  #onMessage(message: Buffer): void {
    const body = this.#body;
    this.#arrivingBytes = 0;
    for (let at = 0; at < message.length && body.writable; at += PART_BYTES) {
      body.write(message.subarray(at, at + PART_BYTES));
    }
    // For a single-request method, one message is the whole body.
    if (!this.#isStream) body.end();
    if (body.writableNeedDrain) this.#webSocket!.pause();
    else this.#o.budget.release(this);
  }

  /** `ws` frees an incomplete message only with its connection. */
  shed(): void {
    this.#webSocket!.close(TRY_AGAIN_LATER);
    this.#socket.destroy();
  }

  pause(): void {
    this.#body.pause();
  }

  resume(): void {
    this.#body.resume();
  }

  answer({ status, headers, body }: WebAnswer): void {
    if (this.#isUpgradeTried) {
      this.write(Buffer.from(body));
      this.end();
      return;
    }
    const fields = [
      ...headers,
      ["content-length", Buffer.byteLength(body)],
      ["connection", "close"],
    ];
    const lines = fields.map(([name, value]) => `${name}: ${value}\r\n`).join("");
    this.#socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ""}\r\n${lines}\r\n`);
    this.#socket.end(body);
  }

  /** A WebSocket has no status. An error is reported in the first message. */
  begin(_head: WebHead): void {
    this.#upgrade();
  }

  write(piece: Buffer): boolean {
    const webSocket = this.#webSocket;
    if (webSocket === null || webSocket.readyState !== webSocket.OPEN) return false;
    const fin = piece.at(-1) === LINE_END;
    webSocket.send(fin ? piece.subarray(0, -1) : piece, { binary: false, fin });
    if (!this.#socket.writableNeedDrain) return true;
    this.#o.unread.afterWrite(this.#socket, this.#socket);
    return false;
  }

  end(): void {
    this.onCancel = null;
    this.#body.removeAllListeners("end").end().resume(); // discards the remaining input
    this.#webSocket?.close(NORMAL_CLOSURE);
    this.#webSocket?.resume();
    this.#socket.end();
  }

  abort(): void {
    this.#socket.destroy();
  }
}
