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

/** The size of an output chunk: two frames of the maximum size. */
const OUTPUT_CHUNK_BYTES = 2 * (FRAME_HEADER_BYTES + FRAME_BYTES_DEFAULT);
/** Size of the process-wide chunk pool: 8 MiB, enough for sixteen busy connections. */
const POOLED_CHUNKS_MAX = 256;
/** Output up to this size does not allocate a chunk. Twice this size still comes from Node's pool of small buffers. */
const SMALL_OUTPUT_BYTES = 2_000;
assert(2 * SMALL_OUTPUT_BYTES < 4 * 1024, "Node pools only buffers of less than 4 KiB");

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

/** @param view a chunk or a small buffer, or a prefix of one */
function returnChunk(view: Buffer): void {
  if (pool.length >= POOLED_CHUNKS_MAX) return;
  if (view.length === OUTPUT_CHUNK_BYTES) pool.push(view);
  else if (view.buffer.byteLength === OUTPUT_CHUNK_BYTES) pool.push(Buffer.from(view.buffer));
}

/**
 * Collects a connection's output in pooled chunks, and writes them to the link together. An idle connection holds no chunks. At most one
 * write is in progress, and later output is buffered for the next.
 */
export class Output {
  /** The chunk being filled. Write only to the range that `reserve` returned. */
  bytes: Buffer = EMPTY;
  end = 0;
  /** Bytes that the link has not accepted yet, including the write in progress. */
  bufferedBytes = 0;
  /** Total bytes passed to the link. */
  writtenBytes = 0;

  readonly #link: ByteLink;
  #full: Buffer[] = [];
  /** The chunks of the write in progress. */
  #inFlight: Buffer[] = [];
  #inFlightBytes = 0;
  #closed = false;

  constructor(link: ByteLink) {
    this.#link = link;
  }

  /** Reserves `length` bytes of {@link bytes} for the caller to fill, and returns their offset. */
  reserve(length: number): number {
    assert(length <= OUTPUT_CHUNK_BYTES, "a frame must fit in an output chunk");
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

  /** Writes the buffered output, unless a write is still in progress. */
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

  /** The write in progress has completed. */
  onWritten(): void {
    for (const chunk of this.#inFlight) returnChunk(chunk);
    this.#inFlight = [];
    this.bufferedBytes -= this.#inFlightBytes;
    this.#inFlightBytes = 0;
  }

  /** Discards unwritten output. The chunks of a write in progress are left to the garbage collector. */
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

/** Maximum size of the debug data in a GOAWAY frame. */
const DEBUG_BYTES_MAX = 1024;

/** Writes all frames other than message DATA to a connection's output. */
export class FrameWriter {
  readonly #output: Output;

  constructor(output: Output) {
    this.#output = output;
  }

  /** Writes a header block as HEADERS, followed by CONTINUATION frames if necessary. */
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

  /** `payload` must be eight bytes. */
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

  /** @returns the offset of the payload. */
  #begin(length: number, type: number, flags: number, id: number): number {
    const at = this.#output.reserve(FRAME_HEADER_BYTES + length);
    return writeFrameHeader(this.#output.bytes, at, length, type, flags, id);
  }
}
