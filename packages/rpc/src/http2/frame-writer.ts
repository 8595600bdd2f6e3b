import { assert } from "@conclave/base";
import {
  type ErrorCode,
  Flag,
  FRAME_BYTES_DEFAULT,
  FRAME_HEADER_BYTES,
  FrameType,
  writeFrameHeader,
  writeUint32,
} from "./frame.ts";
import type { ByteLink } from "./link.ts";

/** Size of the chunks that output is collected in: two of the largest frames we send. */
const OUTPUT_CHUNK_BYTES = 2 * (FRAME_HEADER_BYTES + FRAME_BYTES_DEFAULT);
/** Chunks kept for reuse by all connections of the process: 8 MiB, what sixteen busy ones hold together. */
const POOLED_CHUNKS_MAX = 256;
/** Output up to this size does not get a new chunk. Twice as much still comes from Node's own pool of small buffers. Bytes. */
const SMALL_OUTPUT_BYTES = 2_000;

const pool: Buffer[] = [];
const EMPTY = Buffer.alloc(0);

/**
 * An event for thousands of watchers empties the pool. New chunks for all of them would cost more time in garbage collection
 * than the writes take, so they get small buffers.
 */
function borrowChunk(bytesMin: number): Buffer {
  if (pool.length > 0) return pool.pop()!;
  return bytesMin <= SMALL_OUTPUT_BYTES
    ? Buffer.allocUnsafe(2 * bytesMin)
    : Buffer.allocUnsafeSlow(OUTPUT_CHUNK_BYTES);
}

/** @param view a chunk or a small buffer, or the beginning of one */
function returnChunk(view: Buffer): void {
  if (pool.length >= POOLED_CHUNKS_MAX) return;
  if (view.length === OUTPUT_CHUNK_BYTES) pool.push(view);
  else if (view.buffer.byteLength === OUTPUT_CHUNK_BYTES) pool.push(Buffer.from(view.buffer));
}

/**
 * Collects what a connection has to say in chunks of a shared pool, and hands all of it to the link at once. An idle
 * connection holds none. At most one write is under way; what comes meanwhile waits here and is the next write.
 */
export class Output {
  /** The chunk being filled, from `end` on. Write only what `reserve` gave. */
  bytes: Buffer = EMPTY;
  end = 0;
  /** Bytes not yet taken by the link, those of the write under way included. */
  bufferedBytes = 0;
  /** Bytes ever handed to the link. */
  writtenBytes = 0;

  readonly #link: ByteLink;
  #full: Buffer[] = [];
  /** Chunks that the link reads from, while a write is under way. */
  #inFlight: Buffer[] = [];
  #inFlightBytes = 0;
  #closed = false;

  constructor(link: ByteLink) {
    this.#link = link;
  }

  /** Takes `length` bytes of {@link bytes} for the caller to fill, at the position returned. */
  reserve(length: number): number {
    assert(length <= OUTPUT_CHUNK_BYTES, "no frame is larger than an output chunk");
    let at = this.end;
    if (at + length > this.bytes.length) {
      const filled = this.bytes;
      if (at + length > OUTPUT_CHUNK_BYTES) {
        this.#full.push(filled.subarray(0, at));
        at = 0;
      }
      this.bytes = borrowChunk(at + length);
      if (at > 0) filled.copy(this.bytes, 0, 0, at); // It was a small buffer.
    }
    this.end = at + length;
    this.bufferedBytes += length;
    return at;
  }

  get writing(): boolean {
    return this.#inFlight.length > 0;
  }

  /** Hands everything collected to the link, unless it is still busy with the write before. */
  flush(): void {
    if (this.#closed || this.#inFlight.length > 0 || this.bufferedBytes === 0) return;
    const chunks = this.#full;
    if (this.end > 0) chunks.push(this.bytes.subarray(0, this.end));
    this.bytes = EMPTY;
    this.end = 0;
    this.#full = [];
    this.#inFlight = chunks;
    this.#inFlightBytes = this.bufferedBytes;
    this.writtenBytes += this.bufferedBytes;
    if (this.#link.write(chunks)) this.onWritten();
  }

  /** The link is done with the write under way. */
  onWritten(): void {
    for (const chunk of this.#inFlight) returnChunk(chunk);
    this.#inFlight = [];
    this.bufferedBytes -= this.#inFlightBytes;
    this.#inFlightBytes = 0;
  }

  /** Drops what was not written. The chunks of a write under way are left to the garbage collector. */
  close(): void {
    this.#closed = true;
    for (const chunk of this.#full) returnChunk(chunk);
    returnChunk(this.bytes);
    this.#full = [];
    this.#inFlight = [];
    this.bytes = EMPTY;
    this.end = 0;
    this.bufferedBytes = 0;
    this.#inFlightBytes = 0;
  }
}

/** Text after the code of a GOAWAY, at most. Octets. */
const DEBUG_BYTES_MAX = 1024;

/** Writes all frames but DATA into the output of a connection. */
export class FrameWriter {
  readonly #output: Output;

  constructor(output: Output) {
    this.#output = output;
  }

  /** A header block as HEADERS and as many CONTINUATIONs as it takes. */
  headers(id: number, endStream: boolean, block: Buffer): void {
    let type: number = FrameType.HEADERS;
    let flags = endStream ? Flag.END_STREAM : 0;
    for (let from = 0; from === 0 || from < block.length; from += FRAME_BYTES_DEFAULT) {
      const to = Math.min(from + FRAME_BYTES_DEFAULT, block.length);
      if (to === block.length) flags |= Flag.END_HEADERS;
      const body = this.#begin(to - from, type, flags, id);
      block.copy(this.#output.bytes, body, from, to);
      type = FrameType.CONTINUATION;
      flags = 0;
    }
  }

  reset(id: number, code: ErrorCode): void {
    const body = this.#begin(4, FrameType.RST_STREAM, 0, id);
    writeUint32(this.#output.bytes, body, code);
  }

  settingsAck(): void {
    this.#begin(0, FrameType.SETTINGS, Flag.ACK, 0);
  }

  windowUpdate(id: number, increment: number): void {
    const body = this.#begin(4, FrameType.WINDOW_UPDATE, 0, id);
    writeUint32(this.#output.bytes, body, increment);
  }

  /** `payload`: eight octets. */
  ping(ack: boolean, payload: Uint8Array): void {
    const body = this.#begin(8, FrameType.PING, ack ? Flag.ACK : 0, 0);
    this.#output.bytes.set(payload, body);
  }

  goAway(lastStreamId: number, code: ErrorCode, text: string): void {
    const debug = Buffer.from(text, "utf8").subarray(0, DEBUG_BYTES_MAX);
    const body = this.#begin(8 + debug.length, FrameType.GOAWAY, 0, 0);
    const out = this.#output.bytes;
    out.set(debug, writeUint32(out, writeUint32(out, body, lastStreamId), code));
  }

  /** An empty DATA frame that ends the stream. */
  endStream(id: number): void {
    this.#begin(0, FrameType.DATA, Flag.END_STREAM, id);
  }

  raw(bytes: Uint8Array): void {
    const at = this.#output.reserve(bytes.length);
    this.#output.bytes.set(bytes, at);
  }

  /** @returns where the payload goes. */
  #begin(length: number, type: number, flags: number, id: number): number {
    const at = this.#output.reserve(FRAME_HEADER_BYTES + length);
    return writeFrameHeader(this.#output.bytes, at, length, type, flags, id);
  }
}
