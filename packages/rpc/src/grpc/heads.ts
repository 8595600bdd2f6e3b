import { Status, type StatusCode } from "@conclave/base";
import {
  FieldKind,
  type HeaderField,
  HeaderList,
  latin1,
  type Metadata,
  NO_METADATA,
} from "../http2/header-field.ts";
import type { HpackDecoder } from "../http2/hpack.ts";

/** Units of `grpc-timeout` in ms (gRPC over HTTP/2, "Timeout"). */
const UNIT_MS: Readonly<Record<string, number>> = {
  H: 3_600_000,
  M: 60_000,
  S: 1_000,
  m: 1,
  u: 1e-3,
  n: 1e-6,
};

/** Parses a `grpc-timeout` value (1 to 8 digits and a unit) into ms. Returns null if it is malformed. */
export function parseTimeoutMs(value: string): number | null {
  const unitMs = UNIT_MS[value.slice(-1)];
  if (unitMs === undefined || value.length < 2 || value.length > 9) return null;
  let count = 0;
  for (let at = 0; at < value.length - 1; at += 1) {
    const digit = value.charCodeAt(at) - 48;
    if (digit < 0 || digit > 9) return null;
    count = count * 10 + digit;
  }
  return count * unitMs;
}

/** Formats a `grpc-timeout` in the finest unit that fits in eight digits, rounding up. */
export function formatTimeout(timeoutMs: number): string {
  if (timeoutMs <= 0) return "0n";
  for (const unit of ["u", "m", "S", "M"]) {
    const count = Math.ceil(timeoutMs / UNIT_MS[unit]!);
    if (count < 1e8) return `${count}${unit}`;
  }
  return `${Math.min(Math.ceil(timeoutMs / UNIT_MS.H!), 99_999_999)}H`;
}

/** Percent-encodes for `grpc-message`: UTF-8, with only 0x20 to 0x7e except `%` left as they are. */
export function encodeGrpcMessage(text: string): string {
  if (isPlain(text)) return text;
  let encoded = "";
  for (const octet of Buffer.from(text, "utf8")) {
    if (octet >= 0x20 && octet <= 0x7e && octet !== 0x25) encoded += String.fromCharCode(octet);
    else encoded += `%${octet < 16 ? "0" : ""}${octet.toString(16).toUpperCase()}`;
  }
  // A field value must not start or end with a space (RFC 9113 8.2.1).
  return encoded.replace(/^ | $/g, "%20");
}

function isPlain(text: string): boolean {
  for (let at = 0; at < text.length; at += 1) {
    const unit = text.charCodeAt(at);
    if (unit < 0x20 || unit > 0x7e || unit === 0x25) return false;
  }
  return !text.startsWith(" ") && !text.endsWith(" ");
}

/** Reverses {@link encodeGrpcMessage}. Invalid escapes are kept as they are, so that no text is lost. */
export function decodeGrpcMessage(encoded: string): string {
  if (!encoded.includes("%")) return Buffer.from(encoded, "latin1").toString("utf8");
  const octets: number[] = [];
  for (let at = 0; at < encoded.length; at += 1) {
    const hex = encoded.slice(at + 1, at + 3);
    if (encoded[at] === "%" && /^[0-9a-fA-F]{2}$/.test(hex)) {
      octets.push(Number.parseInt(hex, 16));
      at += 2;
    } else {
      octets.push(encoded.charCodeAt(at) & 255);
    }
  }
  return Buffer.from(octets).toString("utf8");
}

/** Number of parsed header blocks cached per connection. */
const CACHED_BLOCKS_MAX = 16;
/** Longer blocks are not cached. */
const CACHED_BLOCK_BYTES_MAX = 512;

/** A parsed header block, shared by all messages with identical header bytes. */
interface CacheableHead {
  /** The block is unlikely to recur, and is not cached. */
  readonly passing: boolean;
}

/**
 * Decodes header blocks, and caches the results by their bytes: while the decoder's table is unchanged, equal bytes decode to equal fields.
 * gRPC peers send the same few blocks repeatedly.
 */
export class HeaderCache<Head extends CacheableHead> {
  readonly #decoder: HpackDecoder;
  readonly #heads = new Map<string, Head>();
  readonly #parse: (fields: readonly HeaderField[]) => Head;
  /** The table generation for which the cache is valid. */
  #generation = 0;

  constructor(decoder: HpackDecoder, parse: (fields: readonly HeaderField[]) => Head) {
    this.#decoder = decoder;
    this.#parse = parse;
  }

  /** @returns null if the header list exceeds its limits. Throws the decoder's errors. */
  read(block: Buffer, start: number, end: number): Head | null {
    const decoder = this.#decoder;
    if (this.#generation !== decoder.tableGeneration) {
      this.#heads.clear();
      this.#generation = decoder.tableGeneration;
    }
    const isCacheable = end - start <= CACHED_BLOCK_BYTES_MAX;
    const key = isCacheable ? latin1(block, start, end) : "";
    const known = isCacheable ? this.#heads.get(key) : undefined;
    if (known !== undefined) return known;
    decoder.decode(block, start, end);
    if (decoder.overflowed) return null;
    const head = this.#parse(decoder.fields);
    const isTableUnchanged = this.#generation === decoder.tableGeneration;
    if (isCacheable && isTableUnchanged && !head.passing) {
      if (this.#heads.size >= CACHED_BLOCKS_MAX) this.#heads.clear();
      this.#heads.set(key, head);
    }
    return head;
  }
}

/** The parsed headers of a request. */
export interface RequestHead extends CacheableHead {
  readonly method: string;
  readonly path: string;
  /** From `:authority`, else `host`. */
  readonly host: string | undefined;
  readonly metadata: Metadata;
  /** From `grpc-timeout`, or null. */
  readonly timeoutMs: number | null;
  readonly encoding: string | null;
  /** -1 without `content-length`. */
  readonly contentLength: number;
  readonly verdict: HeadVerdict;
}

/**
 * How a request is handled: as a "call", as "malformed", which is a stream error (RFC 9113 8.1.1), or with an error response (gRPC over
 * HTTP/2, "Requests", requires status 415 for another content-type).
 */
type HeadVerdict = "call" | "malformed" | "not-post" | "not-grpc" | "bad-timeout";

/** The required pseudo-headers must be present, once each and before the regular fields (RFC 9113 8.3.1). */
export function readRequestHead(fields: readonly HeaderField[]): RequestHead {
  let method: string | null = null;
  let scheme = false;
  let authority: string | undefined;
  let path = "";
  let contentType = "";
  let contentLength = -1;
  let encoding: string | null = null;
  let timeout: string | null = null;
  let malformed = false;
  let pseudoFields = 0;
  for (let at = 0; at < fields.length; at += 1) {
    const field = fields[at]!;
    const { kind, value } = field;
    if (kind >= FieldKind.METHOD && kind <= FieldKind.STATUS) {
      if (pseudoFields < at) malformed = true; // after a regular field
      pseudoFields += 1;
    }
    switch (kind) {
      case FieldKind.METHOD:
        if (method !== null) malformed = true;
        method = value;
        break;
      case FieldKind.SCHEME:
        if (scheme) malformed = true;
        scheme = true;
        break;
      case FieldKind.PATH:
        if (path !== "" || value === "") malformed = true;
        path = value;
        break;
      case FieldKind.AUTHORITY:
        if (authority !== undefined) malformed = true;
        authority = value;
        break;
      case FieldKind.STATUS:
      case FieldKind.MALFORMED:
        malformed = true;
        break;
      case FieldKind.CONTENT_TYPE:
        contentType = value;
        break;
      case FieldKind.CONTENT_LENGTH:
        contentLength = parseLength(value, contentLength);
        if (contentLength < 0) malformed = true;
        break;
      case FieldKind.GRPC_TIMEOUT:
        timeout = value;
        break;
      case FieldKind.GRPC_ENCODING:
        encoding = value;
        break;
      default:
    }
  }
  if (method === null || !scheme || path === "") malformed = true;
  const timeoutMs = timeout === null ? null : parseTimeoutMs(timeout);
  let verdict: HeadVerdict = "call";
  if (malformed) verdict = "malformed";
  else if (method !== "POST") verdict = "not-post";
  else if (!isGrpc(contentType)) verdict = "not-grpc";
  else if (timeout !== null && timeoutMs === null) verdict = "bad-timeout";
  const regular = fields.slice(pseudoFields);
  const metadata = regular.length === 0 || malformed ? NO_METADATA : new HeaderList(regular);
  const passing = timeout !== null;
  const isCall = verdict === "call";
  const host = isCall ? authority : (authority ?? metadata.get("host"));
  return {
    passing,
    method: method ?? "",
    path,
    host,
    metadata,
    timeoutMs,
    encoding,
    contentLength,
    verdict,
  };
}

/** Returns -1 unless the value is a number that agrees with any earlier content-length (RFC 9110 8.6). */
function parseLength(value: string, before: number): number {
  if (!/^\d{1,15}$/.test(value)) return -1;
  const length = Number(value);
  return before === -1 || before === length ? length : -1;
}

/** `application/grpc`, alone or with a `+` or `;` suffix. */
function isGrpc(contentType: string): boolean {
  if (contentType === "application/grpc") return true;
  return contentType.startsWith("application/grpc+") || contentType.startsWith("application/grpc;");
}

/** A header block that a server sent: response headers, trailers, or both in one. */
export interface ResponseHead extends CacheableHead {
  /** `:status`, 0 if there was none, as in trailers. */
  readonly httpStatus: number;
  readonly isGrpc: boolean;
  /** From `grpc-status`, or null. */
  readonly code: StatusCode | null;
  readonly message: string;
  readonly encoding: string | null;
  readonly contentLength: number;
  readonly metadata: Metadata;
  readonly malformed: boolean;
}

export function readResponseHead(fields: readonly HeaderField[]): ResponseHead {
  let httpStatus = 0;
  let contentType = "";
  let code: StatusCode | null = null;
  let message = "";
  let encoding: string | null = null;
  let contentLength = -1;
  let malformed = false;
  let pseudoFields = 0;
  for (let at = 0; at < fields.length; at += 1) {
    const { kind, value } = fields[at]!;
    switch (kind) {
      case FieldKind.STATUS:
        if (at > 0 || !/^[1-5]\d\d$/.test(value)) malformed = true;
        httpStatus = Number(value);
        pseudoFields = 1;
        break;
      case FieldKind.METHOD:
      case FieldKind.SCHEME:
      case FieldKind.PATH:
      case FieldKind.AUTHORITY:
      case FieldKind.MALFORMED:
        malformed = true;
        break;
      case FieldKind.CONTENT_TYPE:
        contentType = value;
        break;
      case FieldKind.CONTENT_LENGTH:
        if (/^\d{1,15}$/.test(value)) contentLength = Number(value);
        else malformed = true;
        break;
      case FieldKind.GRPC_STATUS:
        code = statusCode(value);
        break;
      case FieldKind.GRPC_MESSAGE:
        message = decodeGrpcMessage(value);
        break;
      case FieldKind.GRPC_ENCODING:
        encoding = value;
        break;
      default:
    }
  }
  const regular = fields.slice(pseudoFields);
  const metadata = regular.length === 0 ? NO_METADATA : new HeaderList(regular);
  return {
    passing: message !== "",
    httpStatus,
    isGrpc: isGrpc(contentType),
    code,
    message,
    encoding,
    contentLength,
    metadata,
    malformed,
  };
}

/** An undefined code is treated as UNKNOWN. */
function statusCode(value: string): StatusCode {
  const code = /^\d{1,3}$/.test(value) ? Number(value) : Status.UNKNOWN;
  return code <= Status.UNAUTHENTICATED ? (code as StatusCode) : Status.UNKNOWN;
}

/** The status for an HTTP response that is not gRPC ("HTTP to gRPC Status Code Mapping"). */
export function codeOfHttpStatus(httpStatus: number): StatusCode {
  switch (httpStatus) {
    case 400:
      return Status.INTERNAL;
    case 401:
      return Status.UNAUTHENTICATED;
    case 403:
      return Status.PERMISSION_DENIED;
    case 404:
      return Status.UNIMPLEMENTED;
    case 429:
    case 502:
    case 503:
    case 504:
      return Status.UNAVAILABLE;
    default:
      return Status.UNKNOWN;
  }
}
