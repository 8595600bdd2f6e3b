/**
 * The headers or trailers of a call, with lowercase names. Values of names that end in `-bin` remain base64-encoded. The values of a
 * repeated name are joined with ", " (gRPC over HTTP/2, "Custom-Metadata").
 */
export interface Metadata {
  get(name: string): string | undefined;
  entries(): IterableIterator<readonly [string, string]>;
}

/** Returns the first value of a repeated name. Requires: its values do not contain ", ". */
export function firstValueOf(metadata: Metadata, name: string): string | undefined {
  const joined = metadata.get(name);
  const end = joined?.indexOf(", ") ?? -1;
  return end < 0 ? joined : joined?.slice(0, end);
}

/** The classification of a header field, computed once when it is decoded. */
export const FieldKind = {
  REGULAR: 0,
  METHOD: 1,
  SCHEME: 2,
  PATH: 3,
  AUTHORITY: 4,
  STATUS: 5,
  CONTENT_TYPE: 6,
  CONTENT_LENGTH: 7,
  TE: 8,
  GRPC_TIMEOUT: 9,
  GRPC_ENCODING: 10,
  GRPC_STATUS: 11,
  GRPC_MESSAGE: 12,
  /** Makes the whole message malformed (RFC 9113 8.2, 8.3): the stream is reset. */
  MALFORMED: 13,
} as const;

export type FieldKind = (typeof FieldKind)[keyof typeof FieldKind];

const KINDS = new Map<string, FieldKind>([
  [":method", FieldKind.METHOD],
  [":scheme", FieldKind.SCHEME],
  [":path", FieldKind.PATH],
  [":authority", FieldKind.AUTHORITY],
  [":status", FieldKind.STATUS],
  ["content-type", FieldKind.CONTENT_TYPE],
  ["content-length", FieldKind.CONTENT_LENGTH],
  ["te", FieldKind.TE],
  ["grpc-timeout", FieldKind.GRPC_TIMEOUT],
  ["grpc-encoding", FieldKind.GRPC_ENCODING],
  ["grpc-status", FieldKind.GRPC_STATUS],
  ["grpc-message", FieldKind.GRPC_MESSAGE],
  // Connection-specific fields, which HTTP/2 forbids (RFC 9113 8.2.2).
  ["connection", FieldKind.MALFORMED],
  ["keep-alive", FieldKind.MALFORMED],
  ["proxy-connection", FieldKind.MALFORMED],
  ["transfer-encoding", FieldKind.MALFORMED],
  ["upgrade", FieldKind.MALFORMED],
]);

/** Overhead of an entry in the dynamic table and in SETTINGS_MAX_HEADER_LIST_SIZE (RFC 7541 4.1, RFC 9113 6.5.2). */
export const ENTRY_OVERHEAD = 32;

/** A decoded field. All requests that reference the same table entry share one object. */
export class HeaderField {
  readonly name: string;
  /** One character per byte. */
  readonly value: string;
  readonly kind: FieldKind;
  /** The size as defined by RFC 7541 4.1. */
  readonly sizeBytes: number;

  constructor(name: string, value: string) {
    this.name = name;
    this.value = value;
    this.kind = kindOf(name, value);
    this.sizeBytes = name.length + value.length + ENTRY_OVERHEAD;
  }
}

function kindOf(name: string, value: string): FieldKind {
  if (!isValidValue(value)) return FieldKind.MALFORMED;
  const known = KINDS.get(name);
  if (known === FieldKind.TE) return value === "trailers" ? known : FieldKind.MALFORMED;
  if (known !== undefined) return known;
  return isValidName(name) ? FieldKind.REGULAR : FieldKind.MALFORMED;
}

/** A regular name has no colon, no upper case, nothing at or below space or above 0x7e (RFC 9113 8.2.1). */
function isValidName(name: string): boolean {
  if (name.length === 0) return false;
  for (let at = 0; at < name.length; at += 1) {
    const octet = name.charCodeAt(at);
    if (octet <= 0x20 || octet >= 0x7f || octet === 0x3a) return false;
    if (octet >= 0x41 && octet <= 0x5a) return false;
  }
  return true;
}

/** No NUL, CR or LF anywhere, no space or tab at either end (RFC 9113 8.2.1). */
function isValidValue(value: string): boolean {
  for (let at = 0; at < value.length; at += 1) {
    const octet = value.charCodeAt(at);
    if (octet === 0 || octet === 10 || octet === 13) return false;
  }
  if (value.length === 0) return true;
  const first = value.charCodeAt(0);
  const last = value.charCodeAt(value.length - 1);
  return first !== 0x20 && first !== 0x09 && last !== 0x20 && last !== 0x09;
}

/** Throws a TypeError for an invalid field, so that a caller's mistake does not become a protocol error at the peer. */
export function requireValidField(name: string, value: string): void {
  if (!isValidName(name) || RESERVED_NAME.test(name))
    throw new TypeError(`invalid metadata name: ${name}`);
  if (!isValidValue(value) || !ONE_OCTET_EACH.test(value)) {
    throw new TypeError(
      `invalid metadata value for ${name}; binary values require a name ending in -bin`,
    );
  }
}

const RESERVED_NAME =
  /^(?:te|content-type|connection|keep-alive|transfer-encoding|upgrade|grpc-.*)$/;
const ONE_OCTET_EACH = /^[\x20-\x7e]*$/;

/** Metadata as a list of fields. Scanning a few shared objects is cheaper than building a Map. */
export class HeaderList implements Metadata {
  readonly #fields: readonly HeaderField[];

  constructor(fields: readonly HeaderField[]) {
    this.#fields = fields;
  }

  get(name: string): string | undefined {
    let found: string | undefined;
    for (const field of this.#fields) {
      if (field.name !== name) continue;
      found = found === undefined ? field.value : `${found}, ${field.value}`;
    }
    return found;
  }

  *entries(): IterableIterator<readonly [string, string]> {
    const seen = new Set<string>();
    for (const { name } of this.#fields) {
      if (seen.has(name)) continue;
      seen.add(name);
      yield [name, this.get(name)!];
    }
  }
}

export const NO_METADATA: Metadata = new HeaderList([]);

/** Decodes bytes as latin1. Faster than the documented `toString("latin1")`. */
export function latin1(bytes: Uint8Array, start: number, end: number): string {
  return Buffer.prototype.latin1Slice.call(bytes, start, end);
}

/** The static table (RFC 7541 Appendix A), in order from index 1. */
// biome-ignore format: a table
const ENTRIES: readonly (readonly [string, string])[] = [
  [":authority", ""], [":method", "GET"], [":method", "POST"], [":path", "/"], [":path", "/index.html"],
  [":scheme", "http"], [":scheme", "https"], [":status", "200"], [":status", "204"], [":status", "206"],
  [":status", "304"], [":status", "400"], [":status", "404"], [":status", "500"], ["accept-charset", ""],
  ["accept-encoding", "gzip, deflate"], ["accept-language", ""], ["accept-ranges", ""], ["accept", ""],
  ["access-control-allow-origin", ""], ["age", ""], ["allow", ""], ["authorization", ""], ["cache-control", ""],
  ["content-disposition", ""], ["content-encoding", ""], ["content-language", ""], ["content-length", ""],
  ["content-location", ""], ["content-range", ""], ["content-type", ""], ["cookie", ""], ["date", ""], ["etag", ""],
  ["expect", ""], ["expires", ""], ["from", ""], ["host", ""], ["if-match", ""], ["if-modified-since", ""],
  ["if-none-match", ""], ["if-range", ""], ["if-unmodified-since", ""], ["last-modified", ""], ["link", ""],
  ["location", ""], ["max-forwards", ""], ["proxy-authenticate", ""], ["proxy-authorization", ""], ["range", ""],
  ["referer", ""], ["refresh", ""], ["retry-after", ""], ["server", ""], ["set-cookie", ""],
  ["strict-transport-security", ""], ["transfer-encoding", ""], ["user-agent", ""], ["vary", ""], ["via", ""],
  ["www-authenticate", ""],
];

/** HPACK index `i` is element `i - 1`. */
export const STATIC_TABLE: readonly HeaderField[] = ENTRIES.map(
  ([name, value]) => new HeaderField(name, value),
);

/** The first index of the dynamic table (RFC 7541 2.3.3). */
export const DYNAMIC_INDEX_MIN = STATIC_TABLE.length + 1;
