/** Frame opcodes (RFC 6455 5.2). */
export const Opcode = {
  CONTINUATION: 0,
  TEXT: 1,
  BINARY: 2,
  CLOSE: 8,
  PING: 9,
  PONG: 10,
} as const;

/** Maximum payload of a control frame (RFC 6455 5.5). */
const CONTROL_BYTES_MAX = 125;

export interface FrameReceiver {
  /** A part of a message. The receiver owns the bytes. */
  onPart(part: Buffer): void;
  onMessageEnd(): void;
  onControl(opcode: number, payload: Buffer): void;
}

/** The peer violated the WebSocket protocol. */
export class FrameError extends Error {
  override readonly name = "FrameError";
}

/** Parses a client's frames. Messages are passed on as they arrive and are never buffered, whatever length they declare. */
export class FrameReader {
  readonly #receiver: FrameReceiver;
  #rest: Buffer = Buffer.alloc(0);
  /** The current frame; null between frames. */
  #frame: { readonly isLast: boolean; readonly mask: Buffer } | null = null;
  #bytesLeft = 0;
  #maskAt = 0;

  constructor(receiver: FrameReceiver) {
    this.#receiver = receiver;
  }

  /** @throws FrameError */
  read(chunk: Buffer): void {
    this.#rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    while (this.#frame === null ? this.#readHeader() : this.#readPayload(this.#frame));
  }

  /** @returns false if the header of the next frame is incomplete */
  #readHeader(): boolean {
    const bytes = this.#rest;
    if (bytes.length < 2) return false;
    const [first, second] = [bytes[0]!, bytes[1]!];
    if ((first & 0x70) !== 0) throw new FrameError("a reserved bit is set");
    if ((second & 0x80) === 0) throw new FrameError("a client's frame is not masked");
    const short = second & 0x7f;
    const lengthBytes = short === 127 ? 8 : short === 126 ? 2 : 0;
    const headBytes = 2 + lengthBytes + 4;
    if (bytes.length < headBytes) return false;
    const length = lengthBytes === 0 ? short : readLength(bytes, lengthBytes);
    const mask = bytes.subarray(headBytes - 4, headBytes);
    const [opcode, isLast] = [first & 0x0f, (first & 0x80) !== 0];
    if (opcode >= Opcode.CLOSE) return this.#control(opcode, isLast, headBytes, length, mask);
    if (opcode > Opcode.BINARY) throw new FrameError(`unknown opcode ${opcode}`);
    this.#rest = bytes.subarray(headBytes);
    this.#frame = { isLast, mask };
    this.#bytesLeft = length;
    this.#maskAt = 0;
    return true;
  }

  #control(opcode: number, isLast: boolean, start: number, length: number, mask: Buffer): boolean {
    if (!isLast || length > CONTROL_BYTES_MAX) throw new FrameError("a control frame is too long");
    if (this.#rest.length < start + length) return false;
    const payload = unmasked(this.#rest.subarray(start, start + length), mask, 0);
    this.#rest = this.#rest.subarray(start + length);
    this.#receiver.onControl(opcode, payload);
    return true;
  }

  /** @returns false if the frame is incomplete */
  #readPayload({ isLast, mask }: { readonly isLast: boolean; readonly mask: Buffer }): boolean {
    const part = this.#rest.subarray(0, this.#bytesLeft);
    this.#rest = this.#rest.subarray(part.length);
    this.#bytesLeft -= part.length;
    if (part.length > 0) this.#receiver.onPart(unmasked(part, mask, this.#maskAt));
    this.#maskAt = (this.#maskAt + part.length) % 4;
    if (this.#bytesLeft > 0) return false;
    this.#frame = null;
    if (isLast) this.#receiver.onMessageEnd();
    return true;
  }
}

function readLength(bytes: Buffer, lengthBytes: 2 | 8): number {
  if (lengthBytes === 2) return bytes.readUInt16BE(2);
  const length = bytes.readBigUInt64BE(2);
  if (length > BigInt(Number.MAX_SAFE_INTEGER)) throw new FrameError("a frame is too long");
  return Number(length);
}

function unmasked(bytes: Buffer, mask: Buffer, maskAt: number): Buffer {
  const plain = Buffer.allocUnsafe(bytes.length);
  for (let at = 0; at < bytes.length; at += 1) plain[at] = bytes[at]! ^ mask[(at + maskAt) % 4]!;
  return plain;
}

/** Encodes an unmasked server frame. Unless `isLast`, the message continues in the next frame. */
export function frameOf(opcode: number, payload: Buffer, isLast = true): Buffer {
  const { length } = payload;
  const head = Buffer.alloc(length < 126 ? 2 : length < 2 ** 16 ? 4 : 10);
  head[0] = (isLast ? 0x80 : 0) | opcode;
  if (length < 126) head[1] = length;
  else if (length < 2 ** 16) {
    head[1] = 126;
    head.writeUInt16BE(length, 2);
  } else {
    head[1] = 127;
    head.writeBigUInt64BE(BigInt(length), 2);
  }
  return Buffer.concat([head, payload]);
}
