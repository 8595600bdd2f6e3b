import { assert } from "@conclave/base";
import { NESTING_DEPTH_MAX, Reader } from "./reader.ts";
import { Writer } from "./writer.ts";

/** A message or its encoded bytes, which are copied unchanged into the enclosing message. */
export type Encodable<T> = T | Uint8Array;

/**
 * Encodes and decodes one message type. `Init` is the input type for encoding: absent fields take their defaults, and {@link Encodable}
 * fields may already be encoded.
 */
export interface MessageCodec<Message, Init = Message> {
  /** Full protobuf name, like `etcdserverpb.RangeRequest`. */
  readonly typeName: string;
  /** Fills in defaults recursively. Bytes and strings are shared with `init`. */
  create(init?: Init): Message;
  /** The caller owns the result, which may be part of a larger ArrayBuffer. @throws RangeError if a number is out of range. */
  encode(message: Init): Uint8Array;
  /** Like {@link encode}, but prepends fields that are already encoded. */
  encodeAfter(fields: Uint8Array, message: Init): Uint8Array;
  /** Appends to the writer. @returns the number of bytes written. @throws RangeError like {@link encode}. */
  encodeTo(writer: Writer, message: Init): number;
  /**
   * The `bytes` fields of the result are views of the input. Do not modify the input while the message is in use.
   * @throws DecodeError if the input is malformed, or nested deeper than `depthMax` messages.
   */
  decode(bytes: Uint8Array, depthMax?: number): Message;
}

/** The generated functions of one message type. */
interface MessageFunctions<Message, Init> {
  readonly typeName: string;
  create(init: Init): Message;
  /** First encoding pass: returns the size in bytes, and records the sizes of nested messages in the writer. */
  size(writer: Writer, message: Init): number;
  /** Second pass. Requires: the writer has capacity for the size from the first pass. */
  write(writer: Writer, message: Init): void;
  /** Reads fields up to the reader's end. */
  read(reader: Reader): Message;
}

const EMPTY_INIT = {};
const NO_BYTES = new Uint8Array(0);

/** Used by `encode`. Only its list of sizes is reused; the caller owns each buffer. */
const ownWriter = new Writer();

export function messageCodec<Message, Init extends object>(
  functions: MessageFunctions<Message, Init>,
): MessageCodec<Message, Init> {
  const { typeName, create, size, write, read } = functions;

  const encodeTo = (writer: Writer, message: Init): number => {
    writer.clearSizes();
    const count = size(writer, message);
    writer.reserve(count);
    const start = writer.position;
    write(writer, message);
    assert(writer.position === start + count, "encoded length differs from the computed length");
    return count;
  };

  const encodeAfter = (fields: Uint8Array, message: Init): Uint8Array => {
    ownWriter.clearSizes();
    const count = fields.length + size(ownWriter, message);
    const bytes = Buffer.allocUnsafe(count);
    if (fields.length > 0) bytes.set(fields);
    ownWriter.bytes = bytes;
    ownWriter.position = fields.length;
    write(ownWriter, message);
    assert(ownWriter.position === count, "encoded length differs from the computed length");
    ownWriter.bytes = NO_BYTES;
    return bytes;
  };

  const decode = (bytes: Uint8Array, depthMax: number = NESTING_DEPTH_MAX): Message =>
    read(new Reader(bytes, depthMax));

  return {
    typeName,
    create: (init?: Init) => create(init ?? (EMPTY_INIT as Init)),
    encode: (message) => encodeAfter(NO_BYTES, message),
    encodeAfter,
    encodeTo,
    decode,
  };
}

export function isEncoded<T>(message: Encodable<T>): message is Uint8Array {
  return ArrayBuffer.isView(message);
}

/** @throws TypeError if several members of a oneof are set, because all but one would be lost. */
export function requireOneMember(oneof: string, count: number): void {
  if (count > 1) throw new TypeError(`only one field of ${oneof} may be set; received ${count}`);
}

/** A service method: its path and its request and response types. */
export interface MethodDescriptor<
  Request,
  Response,
  RequestInit = Request,
  ResponseInit = Response,
> {
  /** The `:path` of its calls, like `/etcdserverpb.KV/Range`. */
  readonly path: string;
  readonly request: MessageCodec<Request, RequestInit>;
  readonly response: MessageCodec<Response, ResponseInit>;
  /** Whether the client sends any number of requests, rather than one. */
  readonly requestStream: boolean;
  readonly responseStream: boolean;
}

/** A method with unknown message types. */
export type AnyMethod = MethodDescriptor<unknown, unknown, never, never>;

/** The methods of a service by name. */
export type ServiceDescriptor = Readonly<Record<string, AnyMethod>>;
