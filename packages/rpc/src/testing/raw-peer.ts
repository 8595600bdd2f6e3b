import type { AddressInfo, Server } from "node:net";
import { type Clock, Status, seededPrng, VirtualClock } from "@conclave/base";
import { expect } from "vitest";
import { Channel, type ChannelOptions } from "../client/channel.ts";
import type {
  CallOptions,
  CallStatus,
  ClientStream,
  ServerStream,
  ServerStreamHandler,
} from "../grpc/call.ts";
import {
  Flag,
  FRAME_HEADER_BYTES,
  FrameType,
  PREFACE,
  readUint32,
  writeFrameHeader,
} from "../http2/frame.ts";
import { HpackDecoder, HpackEncoder } from "../http2/hpack.ts";
import type { ByteLink, LinkReceiver } from "../http2/link.ts";
import { clockTurn } from "../http2/turn.ts";
import { memoryLinks } from "../in-memory.ts";
import { createRpcServer, type RpcServer, type RpcServerOptions } from "../server/server.ts";

/** A received frame. */
interface SeenFrame {
  readonly type: number;
  readonly flags: number;
  readonly id: number;
  readonly payload: Buffer;
  /** For HEADERS: each field as `name: value`. */
  readonly fields: readonly string[];
}

type Fields = readonly (readonly [string, string])[];

/** The fields of a valid request, as h2load and grpc-js send them. */
export function requestFields(path: string, extra: Fields = []): Fields {
  return [
    [":method", "POST"],
    [":scheme", "http"],
    [":path", path],
    [":authority", "test"],
    ["te", "trailers"],
    ["content-type", "application/grpc"],
    ...extra,
  ];
}

export function frame(type: number, flags: number, id: number, payload: Uint8Array): Buffer {
  const bytes = Buffer.alloc(FRAME_HEADER_BYTES + payload.length);
  writeFrameHeader(bytes, 0, payload.length, type, flags, id);
  bytes.set(payload, FRAME_HEADER_BYTES);
  return bytes;
}

/** A message with its gRPC prefix. */
export function message(text: string | Uint8Array): Buffer {
  const body = Buffer.from(text);
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(body.length, 1);
  return Buffer.concat([prefix, body]);
}

export function uint32(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(values.length * 4);
  values.forEach((value, at) => {
    bytes.writeUInt32BE(value, at * 4);
  });
  return bytes;
}

export function settings(...pairs: readonly (readonly [number, number])[]): Buffer {
  const payload = Buffer.alloc(pairs.length * 6);
  pairs.forEach(([identifier, value], at) => {
    payload.writeUInt16BE(identifier, at * 6);
    payload.writeUInt32BE(value, at * 6 + 2);
  });
  return frame(FrameType.SETTINGS, 0, 0, payload);
}

/** A peer that sends arbitrary bytes over a link, and records the frames that it receives. */
export class RawPeer implements LinkReceiver {
  readonly frames: SeenFrame[] = [];
  closed = false;
  /** Number of chunks received. */
  chunks = 0;
  readonly #link: ByteLink;
  readonly #encoder = new HpackEncoder();
  readonly #decoder = new HpackDecoder({ headerListBytesMax: 1e9, headerListPairsMax: 1e9 });
  #isReadingOnce = false;
  #rest = Buffer.alloc(0);
  #prefaceLeft: number;

  constructor(link: ByteLink, options: { readonly isServer: boolean }) {
    this.#link = link;
    this.#prefaceLeft = options.isServer ? PREFACE.length : 0;
    link.start(this);
  }

  send(...frames: readonly Uint8Array[]): void {
    this.#link.write(frames.map((bytes) => Buffer.from(bytes)));
  }

  /** Preface and an empty SETTINGS, as every client starts. */
  sendPreface(...pairs: readonly (readonly [number, number])[]): void {
    this.send(PREFACE, settings(...pairs));
  }

  block(fields: Fields): Buffer {
    this.#encoder.begin();
    for (const [name, value] of fields) this.#encoder.field(name, value);
    return Buffer.from(this.#encoder.end());
  }

  headers(id: number, flags: number, fields: Fields): Buffer {
    return frame(FrameType.HEADERS, flags, id, this.block(fields));
  }

  stopReading(): void {
    this.#link.pause();
  }

  goOnReading(): void {
    this.#isReadingOnce = false;
    this.#link.resume();
  }

  /** Reads the pending input, then pauses again. */
  readOnce(): void {
    this.#isReadingOnce = true;
    this.#link.resume();
  }

  disconnect(): void {
    this.#link.destroy();
  }

  onBytes(chunk: Buffer): void {
    this.chunks += 1;
    if (this.#isReadingOnce) this.#link.pause();
    let bytes = Buffer.concat([this.#rest, chunk]);
    const skipped = Math.min(this.#prefaceLeft, bytes.length);
    this.#prefaceLeft -= skipped;
    bytes = bytes.subarray(skipped);
    while (bytes.length >= FRAME_HEADER_BYTES) {
      const end = FRAME_HEADER_BYTES + bytes.readUIntBE(0, 3);
      if (bytes.length < end) break;
      const id = readUint32(bytes, 5) & 0x7fffffff;
      this.onFrame(bytes[3]!, bytes[4]!, id, bytes.subarray(FRAME_HEADER_BYTES, end));
      bytes = bytes.subarray(end);
    }
    this.#rest = bytes;
  }

  /** Records a frame. A peer that receives too many to keep overrides this. */
  protected onFrame(type: number, flags: number, id: number, bytes: Buffer): void {
    const payload = Buffer.from(bytes);
    let fields: string[] = [];
    if (type === FrameType.HEADERS) {
      this.#decoder.decode(payload, 0, payload.length);
      fields = this.#decoder.fields.map(({ name, value }) => `${name}: ${value}`);
    }
    this.frames.push({ type, flags, id, payload, fields });
  }

  onWritten(): void {}

  onClosed(): void {
    this.closed = true;
  }

  of(type: number, id?: number): SeenFrame[] {
    return this.frames.filter((seen) => seen.type === type && (id === undefined || seen.id === id));
  }

  /** The last GOAWAY received, or null. */
  get goAway(): { readonly code: number; readonly text: string; readonly lastId: number } | null {
    const seen = this.of(FrameType.GOAWAY).at(-1);
    if (seen === undefined) return null;
    const { payload } = seen;
    const lastId = payload.readUInt32BE(0);
    return { code: payload.readUInt32BE(4), text: payload.toString("utf8", 8), lastId };
  }

  /** The RST_STREAM codes received on a stream. */
  resets(id: number): number[] {
    return this.of(FrameType.RST_STREAM, id).map(({ payload }) => payload.readUInt32BE(0));
  }

  /** All DATA received on a stream. */
  body(id: number): Buffer {
    return Buffer.concat(this.of(FrameType.DATA, id).map(({ payload }) => payload));
  }

  /** All header and trailer fields received on a stream. */
  fieldsOf(id: number): string[] {
    return this.of(FrameType.HEADERS, id).flatMap(({ fields }) => [...fields]);
  }
}

/** A raw peer, and the link for the other end. */
export function rawPeer(
  clock: Clock,
  options: { readonly isServer: boolean },
): { readonly peer: RawPeer; readonly link: ByteLink } {
  const [ours, theirs] = memoryLinks(clockTurn(clock));
  return { peer: new RawPeer(ours, options), link: theirs };
}

/** Listens on a free port of the loopback interface. */
export function listenLocally(server: Server): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(0, "127.0.0.1", () => resolve((server.address() as AddressInfo).port));
  });
}

export interface RawClient {
  readonly clock: VirtualClock;
  readonly server: RpcServer;
  readonly peer: RawPeer;
  /** Sends frames, and runs both sides until they are idle. */
  say(...frames: readonly Uint8Array[]): void;
}

/**
 * A raw peer connected to a server with three methods: `/t.S/Echo` (unary), `/t.S/Never` (unary, never answered) and `/t.S/Chat` (a stream
 * that echoes messages until half-close).
 */
export function rawClient(options: RpcServerOptions = {}): RawClient {
  const clock = new VirtualClock();
  const server = createRpcServer({ clock, atTurnEnd: clockTurn(clock), ...options })
    .unary("/t.S/Echo", (call, message) => call.reply(message))
    .unary("/t.S/Never", () => {})
    .stream("/t.S/Chat", chat);
  const { peer, link } = rawPeer(clock, { isServer: false });
  server.acceptLink(link);
  const say = (...frames: readonly Uint8Array[]): void => {
    if (frames.length > 0) peer.send(...frames);
    clock.advance(0);
  };
  return { clock, server, peer, say };
}

export function chat(stream: ServerStream): ServerStreamHandler {
  return {
    onMessage: (message) => {
      stream.send(message);
    },
    onHalfClose: () => stream.end(Status.OK),
    onCancel: () => {},
    onDrain: () => {},
  };
}

/** Like {@link rawClient}, after the preface and SETTINGS have been exchanged. */
export function greetedClient(options: RpcServerOptions = {}): RawClient {
  const client = rawClient(options);
  client.peer.sendPreface();
  client.say();
  return client;
}

const { END_HEADERS, END_STREAM } = Flag;
export const HEAD = [
  [":status", "200"],
  ["content-type", "application/grpc"],
] as const;
export const OK = [["grpc-status", "0"]] as const;

interface Ended {
  status: CallStatus | null;
  response: string | null;
}

/** A channel whose server is a raw peer. Each connection gets a new peer. */
export class RawServer {
  readonly clock = new VirtualClock();
  readonly peers: RawPeer[] = [];
  readonly channel: Channel;

  constructor(options: Partial<ChannelOptions> = {}, serverSettings: Buffer = settings()) {
    this.channel = new Channel({
      endpoints: ["raw:1"],
      clock: this.clock,
      atTurnEnd: clockTurn(this.clock),
      prng: seededPrng(1),
      dial: (_target, result) => {
        const timer = this.clock.setTimer(0, () => {
          const { peer, link } = rawPeer(this.clock, { isServer: true });
          this.peers.push(peer);
          result.onLink(link);
          peer.send(serverSettings);
        });
        return () => timer.cancel();
      },
      ...options,
    });
  }

  get peer(): RawPeer {
    return this.peers.at(-1)!;
  }

  call(options: CallOptions = {}, request: Buffer = Buffer.from("ask")): Ended {
    const ended: Ended = { status: null, response: null };
    this.channel.unary("/t.S/Ask", request, options, (status, response) => {
      expect(ended.status).toBeNull(); // exactly once
      ended.status = status;
      ended.response = response === null ? null : Buffer.from(response).toString();
    });
    expect(ended.status).toBeNull(); // never synchronously
    this.clock.advance(0);
    return ended;
  }

  open(options: CallOptions = {}): { stream: ClientStream; seen: string[]; ended: Ended } {
    const seen: string[] = [];
    const ended: Ended = { status: null, response: null };
    const stream = this.channel.stream("/t.S/Open", options, {
      onOpen: (metadata) => seen.push(`open ${metadata.get("a") ?? ""}`),
      onMessage: (text) => seen.push(`message ${Buffer.from(text).toString()}`),
      onDrain: () => seen.push("drain"),
      onEnd: (status) => {
        expect(ended.status).toBeNull();
        ended.status = status;
      },
    });
    this.clock.advance(0);
    return { stream, seen, ended };
  }

  say(...frames: readonly Uint8Array[]): void {
    this.peer.send(...frames);
    this.clock.advance(0);
  }

  /** Sends a successful response. */
  answer(id: number, text = "answer"): void {
    this.say(
      this.peer.headers(id, END_HEADERS, HEAD),
      frame(FrameType.DATA, 0, id, message(text)),
      this.peer.headers(id, END_HEADERS | END_STREAM, OK),
    );
  }
}
