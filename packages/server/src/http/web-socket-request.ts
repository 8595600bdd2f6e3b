import { createHash } from "node:crypto";
import { type IncomingMessage, STATUS_CODES } from "node:http";
import type { Socket } from "node:net";
import type {
  BodyReader,
  Metadata,
  PeerAddress,
  WebAnswer,
  WebHead,
  WebRequest,
} from "@conclave/rpc";
import type { UnreadOutput } from "./unread-output.ts";
import {
  FrameError,
  FrameReader,
  type FrameReceiver,
  frameOf,
  Opcode,
} from "./web-socket-frames.ts";

/** RFC 6455 1.3. */
const GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
const LINE_END = 0x0a;
const [NORMAL_CLOSURE, PROTOCOL_ERROR] = [1_000, 1_002];

/**
 * Presents a WebSocket as a POST, as etcd's gateway does, so that a browser can use bidirectional streams. Incoming messages form the body,
 * and each line of the response is one message. A request that is rejected before its body is read is never upgraded.
 */
export class WebSocketRequest implements WebRequest, Metadata, FrameReceiver {
  readonly method = "POST";
  readonly peer: PeerAddress;
  onCancel: (() => void) | null = null;
  onDrain: (() => void) | null = null;
  readonly #request: IncomingMessage;
  readonly #socket: Socket;
  readonly #unread: UnreadOutput;
  readonly #guard: (work: () => void) => void;
  readonly #frames = new FrameReader(this);
  #reader: BodyReader | null = null;
  #isStream = false;
  #isAccepted = false;
  #isInMessage = false;

  /**
   * @param head the bytes already received after the request's headers
   * @param guard runs the parsing of frames behind the boundary
   */
  constructor(
    request: IncomingMessage,
    socket: Socket,
    head: Buffer,
    peer: PeerAddress,
    unread: UnreadOutput,
    guard: (work: () => void) => void,
  ) {
    this.#guard = guard;
    this.#unread = unread;
    this.#request = request;
    this.#socket = socket;
    this.peer = peer;
    socket.on("timeout", () => {
      if (socket.writableLength > 0) socket.destroy(); // The client is not reading.
    });
    socket.on("error", () => {}); // 'close' follows
    socket.on("close", () => this.#cancel());
    socket.on("drain", () => this.onDrain?.());
    if (head.length > 0) socket.unshift(head);
  }

  static isRequested({ headers }: IncomingMessage): boolean {
    return (
      headers.upgrade?.toLowerCase() === "websocket" && headers["sec-websocket-key"] !== undefined
    );
  }

  #cancel(): void {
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
    const value = this.#request.headers[name];
    if (value !== undefined) return Array.isArray(value) ? value.join(", ") : value;
    return name === "authorization" ? this.#protocols.replace(", ", " ") || undefined : undefined;
  }

  get #protocols(): string {
    return this.#request.headers["sec-websocket-protocol"] ?? "";
  }

  *entries(): IterableIterator<readonly [string, string]> {
    for (const name of Object.keys(this.#request.headers)) yield [name, this.get(name)!];
  }

  readBody(reader: BodyReader, isStream = false): void {
    this.#reader = reader;
    this.#isStream = isStream;
    this.#accept();
    this.#socket.on("data", (chunk: Buffer) => this.#guard(() => this.#read(chunk)));
  }

  #accept(): void {
    if (this.#isAccepted) return;
    this.#isAccepted = true;
    const key = this.#request.headers["sec-websocket-key"]!;
    const answer = createHash("sha1")
      .update(key + GUID)
      .digest("base64");
    const [protocol] = this.#protocols.split(",");
    const agreed = protocol === "" ? "" : `Sec-WebSocket-Protocol: ${protocol}\r\n`;
    this.#socket.write(
      `HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n` +
        `Sec-WebSocket-Accept: ${answer}\r\n${agreed}\r\n`,
    );
  }

  #read(chunk: Buffer): void {
    try {
      this.#frames.read(chunk);
    } catch (error) {
      if (!(error instanceof FrameError)) throw error;
      this.#close(PROTOCOL_ERROR);
      this.#cancel();
    }
  }

  onPart(part: Buffer): void {
    this.#reader?.onBody(part);
  }

  /** For a single-request method, one message is the whole body. */
  onMessageEnd(): void {
    if (this.#isStream) return;
    const reader = this.#reader;
    this.#reader = null;
    reader?.onBodyEnd();
  }

  onControl(opcode: number, payload: Buffer): void {
    if (opcode === Opcode.PING && !this.#socket.writableNeedDrain) {
      this.#socket.write(frameOf(Opcode.PONG, payload));
    } else if (opcode === Opcode.CLOSE) {
      this.#close(NORMAL_CLOSURE);
      this.#cancel();
    }
  }

  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  answer({ status, headers, body }: WebAnswer): void {
    if (this.#isAccepted) {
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
    this.#accept();
  }

  write(piece: Buffer): boolean {
    if (this.#socket.writableEnded) return true;
    const isLast = piece.at(-1) === LINE_END;
    const opcode = this.#isInMessage ? Opcode.CONTINUATION : Opcode.TEXT;
    this.#isInMessage = !isLast;
    const isWritable = this.#socket.write(
      frameOf(opcode, isLast ? piece.subarray(0, -1) : piece, isLast),
    );
    if (!isWritable) this.#unread.afterWrite(this.#socket, this.#socket);
    return isWritable;
  }

  end(): void {
    this.onCancel = null;
    this.#close(NORMAL_CLOSURE);
  }

  #close(code: number): void {
    if (this.#socket.writableEnded) return;
    this.#socket.end(frameOf(Opcode.CLOSE, Buffer.from([code >> 8, code & 0xff])));
  }

  abort(): void {
    this.#socket.destroy();
  }
}
