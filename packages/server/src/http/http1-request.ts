import type { IncomingMessage, ServerResponse } from "node:http";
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

/** Adapts an HTTP/1 request to the interface that HTTP/2 requests have. */
export class Http1Request implements WebRequest, Metadata {
  onCancel: (() => void) | null = null;
  readonly peer: PeerAddress;
  readonly #request: IncomingMessage;
  readonly #response: ServerResponse;
  readonly #arriving: ArrivingBodies;
  readonly #unread: UnreadOutput;
  #isBodyRead = false;

  constructor(
    request: IncomingMessage,
    response: ServerResponse,
    peer: PeerAddress,
    arriving: ArrivingBodies,
    unread: UnreadOutput,
  ) {
    this.#unread = unread;
    this.#request = request;
    this.#response = response;
    this.#arriving = arriving;
    this.peer = peer;
    // A watch may be idle for days, so only a client that does not read its pending output is disconnected.
    response.on("timeout", (socket: Socket) => {
      if (response.writableLength > 0) socket.destroy();
    });
    response.once("close", () => {
      const { onCancel } = this;
      this.onCancel = null;
      if (!response.writableFinished) onCancel?.();
    });
  }

  get method(): string {
    return this.#request.method ?? "";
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

  get(name: string): string | undefined {
    const value = this.#request.headers[name];
    return Array.isArray(value) ? value.join(", ") : value;
  }

  *entries(): IterableIterator<readonly [string, string]> {
    for (const name of Object.keys(this.#request.headers)) yield [name, this.get(name)!];
  }

  readBody(reader: BodyReader, isStream = false): void {
    const request = this.#request;
    this.#isBodyRead = true;
    if (request.headers.expect !== undefined) this.#response.writeContinue();
    if (!isStream) this.#arriving.add(request);
    request.on("data", (chunk: Buffer) => reader.onBody(chunk));
    request.on("end", () => {
      this.#arriving.delete(request);
      reader.onBodyEnd();
    });
  }

  pause(): void {
    this.#request.pause();
  }

  resume(): void {
    this.#request.resume();
  }

  answer({ status, headers, body }: WebAnswer): void {
    const length = ["content-length", String(Buffer.byteLength(body))] as const;
    this.begin({ status, headers: [...headers, length] });
    this.#response.end(body);
    this.#unread.afterWrite(this.#response, this.#request.socket);
  }

  begin({ status, headers }: WebHead): void {
    if (this.#response.destroyed) return;
    // The connection cannot be reused if the body is not read to its end.
    const isLast = !(this.#isBodyRead && this.#request.complete) && this.#hasBody;
    const fields = isLast ? [...headers, ["connection", "close"] as const] : headers;
    this.#response.writeHead(status, fields.flat());
  }

  get #hasBody(): boolean {
    const { "content-length": length, "transfer-encoding": encoding } = this.#request.headers;
    return encoding !== undefined || (length !== undefined && length !== "0");
  }

  write(piece: Buffer): boolean {
    const isWritable = this.#response.write(piece);
    if (!isWritable) this.#unread.afterWrite(this.#response, this.#request.socket);
    return isWritable;
  }

  end(): void {
    this.#response.end();
  }

  abort(): void {
    this.#response.destroy();
  }

  set onDrain(callback: (() => void) | null) {
    this.#response.removeAllListeners("drain");
    if (callback !== null) this.#response.on("drain", callback);
  }
}

/** Enforces a time limit on request bodies. Without it, a client could keep a partial body in memory indefinitely. */
export class ArrivingBodies {
  readonly #requests = new Set<IncomingMessage>();
  /** The requests that were incomplete at the previous check. */
  #seen = new Set<IncomingMessage>();
  readonly #timer: NodeJS.Timeout;

  /** @param timeoutMs a request is ended after one to two times this period */
  constructor(timeoutMs: number) {
    this.#timer = setInterval(() => this.#endLate(), timeoutMs).unref();
  }

  add(request: IncomingMessage): void {
    this.#requests.add(request);
  }

  delete(request: IncomingMessage): void {
    this.#requests.delete(request);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #endLate(): void {
    for (const request of this.#seen) {
      if (!this.#requests.delete(request)) continue;
      request.socket.end("HTTP/1.1 408 Request Timeout\r\nConnection: close\r\n\r\n");
      request.destroy();
    }
    this.#seen = new Set(this.#requests);
  }
}
