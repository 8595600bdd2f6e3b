import { once } from "node:events";
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  constants,
  createServer,
  type Http2Server,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from "node:http2";
import type { AddressInfo } from "node:net";

/** One message of a call between members, as it was on the wire. */
export interface RecordedMessage {
  readonly path: string;
  readonly isRequest: boolean;
  /** The first in its direction. */
  readonly isFirst: boolean;
  /** The headers that identify the caller. */
  readonly headers: Readonly<Record<string, string>>;
  /** With its checksum. */
  readonly bytes: Buffer;
}

/**
 * Member addresses are stored in the recorded data, so they must not belong to another process when a test opens it. Linux accepts every
 * address of the loopback network.
 */
const HOST = "127.77.0.1";

/** A proxy in front of a member's peer port that records the messages. */
export class PeerRecorder implements AsyncDisposable {
  readonly url: string;
  readonly #server: Http2Server;
  readonly #memberUrl: string;
  readonly #onMessage: (message: RecordedMessage) => void;
  readonly #sessions = new Set<ServerHttp2Session | ClientHttp2Session>();

  private constructor(
    server: Http2Server,
    memberUrl: string,
    onMessage: (message: RecordedMessage) => void,
  ) {
    this.#server = server;
    this.#memberUrl = memberUrl;
    this.#onMessage = onMessage;
    this.url = `http://${HOST}:${(server.address() as AddressInfo).port}`;
    server.on("session", (session) => this.#serve(session));
  }

  static async inFrontOf(
    memberUrl: string,
    onMessage: (message: RecordedMessage) => void,
  ): Promise<PeerRecorder> {
    const server = createServer().listen(0, HOST);
    await once(server, "listening");
    return new PeerRecorder(server, memberUrl, onMessage);
  }

  /** Each session gets its own upstream connection, and closing either closes the other. */
  #serve(session: ServerHttp2Session): void {
    const member = connect(this.#memberUrl);
    for (const [one, other] of [
      [session, member],
      [member, session],
    ] as const) {
      this.#sessions.add(one);
      one.on("error", () => {});
      one.once("close", () => {
        this.#sessions.delete(one);
        other.destroy();
      });
    }
    session.on("stream", (stream, headers) => this.#pass(stream, headers, member));
  }

  #pass(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, member: ClientHttp2Session): void {
    const path = String(headers[":path"]);
    const call = member.request(headers);
    const callerHeaders = Object.fromEntries(
      Object.entries(headers).filter(([name]) => name.startsWith("conclave-")),
    ) as Record<string, string>;
    const record = (isRequest: boolean) => (bytes: Buffer, isFirst: boolean) =>
      this.#onMessage({ path, isRequest, isFirst, headers: callerHeaders, bytes });
    eachMessage(stream, record(true));
    eachMessage(call, record(false));
    answer(stream, call);
    stream.pipe(call);
    stream.on("error", () => {});
    call.on("error", () => {});
    stream.once("close", () => call.close(constants.NGHTTP2_CANCEL));
    call.once("close", () => {
      // A call that ended normally still has trailers to send.
      if (call.rstCode !== constants.NGHTTP2_NO_ERROR) stream.close(call.rstCode);
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const session of this.#sessions) session.destroy();
    this.#server.close();
    await once(this.#server, "close");
  }
}

/** Forwards the response headers, messages and trailers. */
function answer(stream: ServerHttp2Stream, call: ClientHttp2Stream): void {
  let trailers = {};
  call.on("trailers", (received) => {
    trailers = received;
  });
  call.on("response", (received, flags) => {
    if (stream.destroyed) return;
    if ((flags & constants.NGHTTP2_FLAG_END_STREAM) !== 0) {
      stream.respond(received, { endStream: true });
      return;
    }
    stream.respond(received, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers(trailers));
    call.pipe(stream);
  });
}

const PREFIX_BYTES = 5;

/** Splits a stream into gRPC messages: a flag byte, a 4-byte length, and the payload. */
function eachMessage(
  stream: ServerHttp2Stream | ClientHttp2Stream,
  onMessage: (bytes: Buffer, isFirst: boolean) => void,
): void {
  let received = Buffer.alloc(0);
  let isFirst = true;
  stream.on("data", (chunk: Buffer) => {
    received = Buffer.concat([received, chunk]);
    while (received.length >= PREFIX_BYTES) {
      const end = PREFIX_BYTES + received.readUInt32BE(1);
      if (received.length < end) return;
      onMessage(Buffer.from(received.subarray(PREFIX_BYTES, end)), isFirst);
      isFirst = false;
      received = received.subarray(end);
    }
  });
}
