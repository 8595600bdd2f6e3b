import { once } from "node:events";
import { connect, type Socket } from "node:net";
import {
  Flag,
  FrameType,
  readUint32,
  Setting,
  WINDOW_BYTES_MAX,
} from "../../../packages/rpc/src/http2/frame.ts";
import { HpackDecoder, HpackEncoder } from "../../../packages/rpc/src/http2/hpack.ts";
import { SocketLink } from "../../../packages/rpc/src/http2/link.ts";
import {
  frame,
  message,
  RawPeer,
  requestFields,
  uint32,
} from "../../../packages/rpc/src/testing/raw-peer.ts";

const HEADER_LIMITS = { headerListBytesMax: 1 << 20, headerListPairsMax: 1_000 };
/** The flow-control window is replenished after this many bytes have been read. */
const WINDOW_UPDATE_BYTES = 2 ** 24;

export interface RawEvents {
  /** Called when a stream ends, with its gRPC status, or -1 if it was reset. */
  onEnd?(streamId: number, grpcStatus: number, text: string): void;
  onData?(streamId: number, payload: Buffer): void;
  onGoAway?(text: string): void;
  onClosed?(): void;
}

/** A raw peer that floods a member over a socket. It acknowledges settings and pings, and reports statuses instead of recording frames. */
export class RawConnection extends RawPeer implements Disposable {
  readonly socket: Socket;
  #nextId = 1;
  #unreturnedBytes = 0;
  readonly #events: RawEvents;
  /** The server's dynamic table is disabled, so a header block always has the same meaning and can be cached. */
  readonly #statuses = new Map<string, { readonly status: number; readonly text: string }>();
  readonly #blocks = new Map<string, Buffer>();

  private constructor(socket: Socket, events: RawEvents) {
    super(new SocketLink(socket), { isServer: false });
    this.socket = socket;
    this.#events = events;
  }

  static async open(
    port: number,
    events: RawEvents = {},
    options: { readonly windowBytes?: number } = {},
  ): Promise<RawConnection> {
    const socket = connect({ host: "127.0.0.1", port, noDelay: true });
    await once(socket, "connect");
    const connection = new RawConnection(socket, events);
    const windowBytes = options.windowBytes ?? WINDOW_BYTES_MAX;
    connection.sendPreface(
      [Setting.HEADER_TABLE_SIZE, 0],
      [Setting.INITIAL_WINDOW_SIZE, windowBytes],
    );
    connection.send(frame(FrameType.WINDOW_UPDATE, 0, 0, uint32(WINDOW_BYTES_MAX - 65_535)));
    return connection;
  }

  /** Sends the frames in one write. */
  override send(...frames: readonly Uint8Array[]): void {
    if (!this.closed) super.send(Buffer.concat(frames));
  }

  /** The frames of a unary call with its message. */
  call(path: string, body: Uint8Array): { readonly id: number; readonly bytes: Buffer } {
    const id = this.#takeId();
    const head = frame(FrameType.HEADERS, Flag.END_HEADERS, id, this.#block(path));
    const data = frame(FrameType.DATA, Flag.END_STREAM, id, message(body));
    return { id, bytes: Buffer.concat([head, data]) };
  }

  /** Opens a stream that stays open. */
  open(path: string): number {
    const id = this.#takeId();
    this.send(frame(FrameType.HEADERS, Flag.END_HEADERS, id, this.#block(path)));
    return id;
  }

  sendMessages(id: number, ...bodies: readonly Uint8Array[]): void {
    this.send(...bodies.map((body) => frame(FrameType.DATA, 0, id, message(body))));
  }

  reset(id: number): void {
    this.send(frame(FrameType.RST_STREAM, 0, id, uint32(8)));
  }

  override onClosed(): void {
    super.onClosed();
    this.#events.onClosed?.();
  }

  [Symbol.dispose](): void {
    this.disconnect();
  }

  #takeId(): number {
    const id = this.#nextId;
    this.#nextId += 2;
    return id;
  }

  #block(path: string): Buffer {
    let block = this.#blocks.get(path);
    if (block !== undefined) return block;
    const encoder = new HpackEncoder();
    encoder.setTableBytesMax(0);
    encoder.begin();
    for (const [name, value] of requestFields(path)) encoder.field(name, value);
    block = Buffer.from(encoder.end());
    this.#blocks.set(path, block);
    return block;
  }

  protected override onFrame(type: number, flags: number, id: number, payload: Buffer): void {
    switch (type) {
      case FrameType.HEADERS:
        if ((flags & Flag.END_STREAM) !== 0) this.#onTrailers(id, payload);
        break;
      case FrameType.DATA:
        this.#replenishWindow(payload.length);
        this.#events.onData?.(id, payload);
        break;
      case FrameType.RST_STREAM:
        this.#events.onEnd?.(id, -1, `reset ${readUint32(payload, 0)}`);
        break;
      case FrameType.SETTINGS:
        if ((flags & Flag.ACK) === 0) this.send(frame(FrameType.SETTINGS, Flag.ACK, 0, EMPTY));
        break;
      case FrameType.PING:
        if ((flags & Flag.ACK) === 0) this.send(frame(FrameType.PING, Flag.ACK, 0, payload));
        break;
      case FrameType.GOAWAY:
        this.#events.onGoAway?.(payload.toString("utf8", 8));
        break;
    }
  }

  #onTrailers(id: number, payload: Buffer): void {
    const block = payload.toString("latin1");
    let known = this.#statuses.get(block);
    if (known === undefined) {
      const decoder = new HpackDecoder(HEADER_LIMITS);
      decoder.decode(Uint8Array.from(payload), 0, payload.length);
      const field = (wanted: string) =>
        decoder.fields.find(({ name }) => name === wanted)?.value ?? "";
      known = { status: Number(field("grpc-status")), text: field("grpc-message") };
      this.#statuses.set(block, known);
    }
    this.#events.onEnd?.(id, known.status, known.text);
  }

  #replenishWindow(bytes: number): void {
    this.#unreturnedBytes += bytes;
    if (this.#unreturnedBytes < WINDOW_UPDATE_BYTES) return;
    this.send(frame(FrameType.WINDOW_UPDATE, 0, 0, uint32(this.#unreturnedBytes)));
    this.#unreturnedBytes = 0;
  }
}

const EMPTY = Buffer.alloc(0);
