import { bigintFromHalves, TWO_POW_32 } from "./int64.ts";

/** The input is not a valid message of the expected type. A partially decoded message is never returned. */
export class DecodeError extends Error {
  override readonly name: string = "DecodeError";
  /** Where reading stopped, in bytes from the start of the input. */
  readonly position: number;

  constructor(reason: string, position: number) {
    super(`${reason}, at byte ${position}`);
    this.position = position;
  }
}

/**
 * A well-formed message contains a counter (revision, term, size, watch id) outside JavaScript's safe integers. The protocol allows this,
 * but Conclave does not. Bounds in requests (`Reader.int64Bound`) never cause this error.
 */
export class UnsafeIntegerError extends DecodeError {
  override readonly name: string = "UnsafeIntegerError";
}

/** Maximum nesting depth of messages, including the outermost. A nested transaction adds two levels. Limits the stack that a request can use. */
export const NESTING_DEPTH_MAX = 202;

const VARINT_BYTES_MAX = 10;
const FIELD_NUMBER_MAX = 2 ** 29 - 1;
const LENGTH_DELIMITED = 2;
const GROUP_START = 3;
const GROUP_END = 4;

/** Shared by all empty `bytes` fields. */
export const EMPTY_BYTES = new Uint8Array(0);

/** `source[start, end)`, not copied. */
export function bytesBetween(source: Uint8Array, start: number, end: number): Uint8Array {
  if (start === end) return EMPTY_BYTES;
  return new Uint8Array(source.buffer, source.byteOffset + start, end - start);
}

/** Appends an item. Most lists have one, and pushing to an empty array allocates room for 17. */
export function withItem<T>(items: T[], item: T): T[] {
  if (items.length === 0) return [item];
  items.push(item);
  return items;
}

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/**
 * Reads protobuf's wire format from the caller's bytes without copying.
 *
 * Invariant: `position <= end <= input length`. `end` is the end of the innermost message, so each length is checked against its parent
 * before anything is allocated.
 */
export class Reader {
  position = 0;
  /** End of the message being read. */
  end: number;
  /** Whether a group was encountered among the unknown fields. */
  metGroup = false;
  private readonly input: Uint8Array;
  private depthLeft: number;
  /**
   * The two halves of the varint read last, as signed 32-bit numbers. After one larger number, such
   * as half of a lease id, V8 would treat them and every position as floating-point numbers.
   */
  private low = 0;
  private high = 0;

  constructor(input: Uint8Array, depthMax: number = NESTING_DEPTH_MAX) {
    this.input = input;
    this.end = input.length;
    this.depthLeft = depthMax - 1;
  }

  /** A reader of the message in `input[start, end)`. */
  static between(input: Uint8Array, start: number, end: number): Reader {
    const reader = new Reader(input);
    reader.position = start;
    reader.end = end;
    return reader;
  }

  /** Field number and wire type, as `number << 3 | wireType`, unsigned. */
  tag(): number {
    const position = this.position;
    if (position < this.end) {
      const byte = this.input[position]!;
      if (byte < 0x80) {
        this.position = position + 1;
        return byte;
      }
    }
    this.varint();
    if (this.high !== 0) throw this.error(`field number exceeds ${FIELD_NUMBER_MAX}`);
    return this.low >>> 0;
  }

  /**
   * Enters a message field, and returns the end of the enclosing message for {@link leave}.
   * @throws DecodeError if the field exceeds the remaining input or is nested too deeply.
   */
  enter(): number {
    if (this.depthLeft === 0) throw this.error("messages nested too deeply");
    this.depthLeft -= 1;
    return this.enterPacked();
  }

  leave(outerEnd: number): void {
    this.depthLeft += 1;
    this.end = outerEnd;
  }

  /** Like {@link enter}, for the numbers of a packed field. Close with {@link leavePacked}. */
  enterPacked(): number {
    const length = this.length();
    const outerEnd = this.end;
    this.end = this.position + length;
    return outerEnd;
  }

  leavePacked(outerEnd: number): void {
    this.end = outerEnd;
  }

  /** Returns a view of the input, which is valid while the input is unchanged. */
  bytes(): Uint8Array {
    return bytesBetween(this.input, this.passBytes(), this.position);
  }

  /** Skips a `bytes` field. @returns the start of its content, which ends at {@link position} */
  passBytes(): number {
    const length = this.length();
    const start = this.position;
    this.position = start + length;
    return start;
  }

  /** @throws DecodeError if the string is not valid UTF-8, which proto3 requires. */
  string(): string {
    const length = this.length();
    const start = this.position;
    const end = start + length;
    this.position = end;
    const input = this.input;
    for (let at = start; at < end; at += 1) {
      if (input[at]! >= 0x80) return this.utf8Slice(start, end);
    }
    return Buffer.prototype.latin1Slice.call(input, start, end);
  }

  bool(): boolean {
    this.varint();
    return (this.low | this.high) !== 0;
  }

  /** int32 and enums: the sender extends the sign to 64 bits, so the upper half is dropped. */
  int32(): number {
    this.varint();
    return this.low;
  }

  uint32(): number {
    this.varint();
    return this.low >>> 0;
  }

  /** @throws UnsafeIntegerError beyond the safe integers. */
  int64Number(): number {
    this.varint();
    const high = this.high;
    if (high === 0) return this.low >>> 0;
    return this.safe(high * TWO_POW_32 + (this.low >>> 0));
  }

  /** Clamps the value to the safe integers. For fields that are only compared with our own counters. */
  int64Bound(): number {
    this.varint();
    const high = this.high;
    if (high === 0) return this.low >>> 0;
    const value = high * TWO_POW_32 + (this.low >>> 0);
    return Math.max(Number.MIN_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, value));
  }

  /** @throws UnsafeIntegerError beyond the safe integers. */
  uint64Number(): number {
    this.varint();
    const high = this.high;
    if (high === 0) return this.low >>> 0;
    return this.safe((high >>> 0) * TWO_POW_32 + (this.low >>> 0));
  }

  int64Bigint(): bigint {
    this.varint();
    return bigintFromHalves(this.low, this.high, true);
  }

  uint64Bigint(): bigint {
    this.varint();
    return bigintFromHalves(this.low, this.high, false);
  }

  /** In decimal. */
  int64Text(): string {
    this.varint();
    return this.high === 0
      ? String(this.low >>> 0)
      : String(bigintFromHalves(this.low, this.high, true));
  }

  /** In decimal. */
  uint64Text(): string {
    this.varint();
    return this.high === 0
      ? String(this.low >>> 0)
      : String(bigintFromHalves(this.low, this.high, false));
  }

  /**
   * Skips an unknown field, such as one from a newer protocol version.
   * @param fieldNumbers the known fields. A tag with one of these numbers has the wrong wire type.
   */
  skip(tag: number, fieldNumbers: ReadonlySet<number>): void {
    const fieldNumber = tag >>> 3;
    if (fieldNumber === 0) throw this.error("invalid field number 0");
    if (fieldNumbers.has(fieldNumber)) {
      throw this.error(`field ${fieldNumber} has unexpected wire type ${tag & 7}`);
    }
    this.skipValue(tag);
  }

  private skipValue(tag: number): void {
    switch (tag & 7) {
      case 0:
        this.varint();
        return;
      case 1:
        this.advance(8);
        return;
      case LENGTH_DELIMITED:
        this.advance(this.length());
        return;
      case GROUP_START:
        this.skipGroup(tag >>> 3);
        return;
      case 5:
        this.advance(4);
        return;
      default:
        throw this.error(`invalid wire type ${tag & 7}`);
    }
  }

  /** Groups are deprecated, but an unknown field may still be one. */
  private skipGroup(fieldNumber: number): void {
    if (this.depthLeft === 0) throw this.error("groups nested too deeply");
    this.metGroup = true;
    this.depthLeft -= 1;
    for (;;) {
      const tag = this.tag();
      if ((tag & 7) === GROUP_END) {
        if (tag >>> 3 !== fieldNumber) throw this.error("end-group tag without a matching start");
        break;
      }
      if (tag >>> 3 === 0) throw this.error("invalid field number 0");
      this.skipValue(tag);
    }
    this.depthLeft += 1;
  }

  private advance(count: number): void {
    if (count > this.end - this.position) throw this.error("unexpected end of input");
    this.position += count;
  }

  /** Reads a length and checks that it fits in the current message. */
  private length(): number {
    this.varint();
    if (this.high !== 0 || this.low < 0 || this.low > this.end - this.position) {
      throw this.error("field length exceeds the end of the message");
    }
    return this.low;
  }

  /** Reads a varint into `low` and `high`. The usual case is kept short, so that V8 inlines it. */
  private varint(): void {
    const position = this.position;
    const byte = position < this.end ? this.input[position]! : this.truncated();
    if (byte >= 0x80) {
      this.longVarint();
      return;
    }
    this.low = byte;
    this.high = 0;
    this.position = position + 1;
  }

  private longVarint(): void {
    const input = this.input;
    const end = this.end;
    let position = this.position;
    const last = position + VARINT_BYTES_MAX - 1;
    let low = input[position]! & 0x7f;
    let high = 0;
    for (let shift = 7; ; shift += 7) {
      position += 1;
      const byte = position < end ? input[position]! : this.truncated();
      const bits = byte & 0x7f;
      if (shift < 28) {
        low |= bits << shift;
      } else if (shift === 28) {
        low |= bits << 28;
        high = bits >>> 4;
      } else {
        high |= bits << (shift - 32);
      }
      if (position === last && byte > 1) throw this.error("a varint is longer than 64 bits");
      if (byte < 0x80) break;
    }
    this.low = low;
    this.high = high;
    this.position = position + 1;
  }

  private utf8Slice(start: number, end: number): string {
    try {
      return utf8.decode(this.input.subarray(start, end));
    } catch {
      throw this.error("string is not valid UTF-8");
    }
  }

  private safe(value: number): number {
    if (Number.isSafeInteger(value)) return value;
    throw new UnsafeIntegerError("value is not a safe integer", this.position);
  }

  private truncated(): never {
    throw this.error("unexpected end of input");
  }

  private error(reason: string): DecodeError {
    return new DecodeError(reason, this.position);
  }
}
