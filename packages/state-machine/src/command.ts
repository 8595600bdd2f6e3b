import { assert, type ByteString, byteStringOf } from "@conclave/base";

/**
 * The commands of one Raft entry. An entry's data is a batch:
 *
 *     version (1 byte)  then for each command:
 *     kind (1)  origin (4)  sequence (8)  length (4)  body (length)
 *
 * For a command from an authenticated user, 128 is added to the kind, and the body is preceded by the user: length (2), name. Both are
 * included in the command's length.
 *
 * Numbers are big-endian. An entry without data is Raft's no-op or a membership change, and contains no commands.
 *
 * The version is the lowest that supports every command in the batch. A member that does not support it stops instead of skipping the
 * entry. A release with new kinds raises the version by one, and `consensus.propose` refuses them until every member supports it.
 *
 * Version 6 adds no kind. It is the lowest that a peer may announce.
 */
export const COMMAND_BATCH_VERSION = 6;

const HEADER_BYTES = 17;
const TWO_32 = 2 ** 32;
const OF_USER = 0x80;
const COMMANDS_OF_USERS_SINCE = 2;
const NO_USER = "" as ByteString;

/** Maximum size of a user name. */
export const USER_NAME_BYTES_MAX = 0xffff;

/** The command kinds and their body formats. */
export const CommandKind = {
  /** etcdserverpb.PutRequest, as received. The next five kinds also contain their etcd requests. */
  PUT: 1,
  DELETE_RANGE: 2,
  TXN: 3,
  COMPACT: 4,
  LEASE_GRANT: 5,
  LEASE_REVOKE: 6,
  /** See {@link encodeLeaseExpire}. */
  LEASE_EXPIRE: 7,
  /** etcdserverpb.AlarmRequest to activate or deactivate. */
  ALARM: 8,
  /** etcdserverpb.Member. Only the id, name and client URLs are used. */
  MEMBER_ATTRIBUTES: 9,
  /** See {@link encodeAuthChange}. */
  AUTH: 10,
  /** etcdserverpb.DowngradeRequest to enable or cancel. */
  DOWNGRADE: 11,
  /** conclavepb.SetLimitsRequest. */
  USER_LIMITS: 20,
  /** Like TXN, but the NOSPACE alarm does not block it. */
  RESERVE_TXN: 21,
  /** See {@link encodeClusterIdentity}. Only the first one has an effect. */
  IDENTIFY: 22,
} as const;
export type CommandKind = (typeof CommandKind)[keyof typeof CommandKind];

/** The batch version that introduced each kind. A new kind needs a new version, because earlier releases do not support it. */
const KNOWN_SINCE: Readonly<Record<CommandKind, number>> = {
  [CommandKind.PUT]: 1,
  [CommandKind.DELETE_RANGE]: 1,
  [CommandKind.TXN]: 1,
  [CommandKind.COMPACT]: 1,
  [CommandKind.LEASE_GRANT]: 1,
  [CommandKind.LEASE_REVOKE]: 1,
  [CommandKind.LEASE_EXPIRE]: 1,
  [CommandKind.ALARM]: 1,
  [CommandKind.MEMBER_ATTRIBUTES]: 1,
  [CommandKind.AUTH]: 2,
  [CommandKind.DOWNGRADE]: 2,
  [CommandKind.USER_LIMITS]: 3,
  [CommandKind.RESERVE_TXN]: 4,
  [CommandKind.IDENTIFY]: 5,
};

/** The lowest batch version that can contain a command of this kind, with or without a user. */
export function batchVersionOf(kind: CommandKind, isOfUser = false): number {
  return isOfUser ? Math.max(KNOWN_SINCE[kind], COMMANDS_OF_USERS_SINCE) : KNOWN_SINCE[kind];
}

/**
 * Collects commands into a batch. Bytes are copied once, into a slab shared by consecutive batches. A batch returned by `take` is never
 * modified again.
 */
export class CommandBatch {
  readonly #batchBytesMax: number;
  readonly #slabBytes: number;
  #slab: Buffer;
  #start = 0;
  #end = 0;
  #count = 0;

  /**
   * @param batchBytesMax the maximum size of a batch of several commands; a larger command gets its own batch
   * @param slabBytes the allocation size
   */
  constructor(batchBytesMax: number, slabBytes: number = 256 * 1024) {
    this.#batchBytesMax = batchBytesMax;
    this.#slabBytes = slabBytes;
    this.#slab = Buffer.allocUnsafeSlow(slabBytes);
  }

  /** Number of commands in the open batch. */
  get count(): number {
    return this.#count;
  }

  get sizeBytes(): number {
    return this.#end - this.#start;
  }

  /**
   * @param user the authenticated user; empty for internal commands, or if authentication is disabled
   * @returns false, without appending, if the batch is full: call `take`, then retry
   */
  append(
    kind: CommandKind,
    origin: number,
    sequence: number,
    body: Uint8Array,
    user: ByteString = NO_USER,
  ): boolean {
    assert(origin >>> 0 === origin, "origin must be an unsigned 32-bit integer");
    assert(
      Number.isSafeInteger(sequence) && sequence >= 0,
      "sequence must be a non-negative safe integer",
    );
    assert(user.length <= USER_NAME_BYTES_MAX, "the user name is too long");
    const userBytes = user === "" ? 0 : 2 + user.length;
    const needed = HEADER_BYTES + userBytes + body.length;
    if (this.#count > 0 && this.sizeBytes + needed > this.#batchBytesMax) return false;
    this.#reserve(needed + 1);
    const slab = this.#slab;
    let at = this.#end;
    if (this.#count === 0) {
      slab[at] = 1;
      at += 1;
    }
    const version = batchVersionOf(kind, userBytes > 0);
    if (version > slab[this.#start]!) slab[this.#start] = version;
    slab[at] = userBytes === 0 ? kind : kind | OF_USER;
    slab.writeUInt32BE(origin, at + 1);
    slab.writeUInt32BE(Math.floor(sequence / TWO_32), at + 5);
    slab.writeUInt32BE(sequence >>> 0, at + 9);
    slab.writeUInt32BE(userBytes + body.length, at + 13);
    if (userBytes > 0) {
      slab.writeUInt16BE(user.length, at + HEADER_BYTES);
      // Names are short, so a loop is faster than a native call.
      for (let nth = 0; nth < user.length; nth += 1) {
        slab[at + HEADER_BYTES + 2 + nth] = user.charCodeAt(nth);
      }
    }
    slab.set(body, at + HEADER_BYTES + userBytes);
    this.#end = at + needed;
    this.#count += 1;
    return true;
  }

  /** Returns the batch, which may be empty, and starts the next. */
  take(): Uint8Array {
    const batch = this.#slab.subarray(this.#start, this.#end);
    this.#start = this.#end;
    this.#count = 0;
    return batch;
  }

  #reserve(bytes: number): void {
    if (this.#end + bytes <= this.#slab.length) return;
    const open = this.#slab.subarray(this.#start, this.#end);
    this.#slab = Buffer.allocUnsafeSlow(Math.max(this.#slabBytes, open.length + bytes));
    this.#slab.set(open);
    this.#start = 0;
    this.#end = open.length;
  }
}

/** A reusable iterator over the commands of an entry. Bodies are read in place: `data[bodyStart, bodyEnd)`. */
export class CommandReader {
  /** The batch version, or 0 for an empty entry. */
  version = 0;
  kind = 0;
  origin = 0;
  sequence = 0;
  /** The authenticated user. Empty for internal commands, or if authentication was disabled. */
  user = NO_USER;
  bodyStart = 0;
  bodyEnd = 0;
  data: Uint8Array = new Uint8Array(0);
  #at = 0;
  #lastUser = NO_USER;

  reset(data: Uint8Array): void {
    this.data = data;
    this.#at = 0;
    this.version = data[0] ?? 0;
    if (data.length === 0) return;
    // An unknown version means that this member is older than its cluster, and would diverge if it continued.
    const isKnown = this.version >= 1 && this.version <= COMMAND_BATCH_VERSION;
    assert(isKnown, `unknown version ${data[0]} of a command batch`);
    this.#at = 1;
  }

  next(): boolean {
    const { data } = this;
    const at = this.#at;
    if (at === data.length) return false;
    assert(at + HEADER_BYTES <= data.length, "truncated command header");
    this.kind = data[at]!;
    this.origin = uint32At(data, at + 1);
    this.sequence = uint32At(data, at + 5) * TWO_32 + uint32At(data, at + 9);
    this.bodyStart = at + HEADER_BYTES;
    this.bodyEnd = this.bodyStart + uint32At(data, at + 13);
    assert(this.bodyEnd <= data.length, "truncated command body");
    this.#at = this.bodyEnd;
    this.user = NO_USER;
    if (this.kind >= OF_USER) this.#readUser(data);
    return true;
  }

  /** If the user field is malformed, the kind keeps its flag, so the command is refused as unknown. */
  #readUser(data: Uint8Array): void {
    const start = this.bodyStart + 2;
    if (start > this.bodyEnd) return;
    const end = start + data[start - 2]! * 256 + data[start - 1]!;
    if (end > this.bodyEnd) return;
    this.kind -= OF_USER;
    // Consecutive commands usually have the same user.
    if (!isTextAt(data, start, end, this.#lastUser))
      this.#lastUser = byteStringOf(data, start, end);
    this.user = this.#lastUser;
    this.bodyStart = end;
  }

  /** A view of the body. */
  body(): Uint8Array {
    return this.data.subarray(this.bodyStart, this.bodyEnd);
  }
}

/** Leases that the leader of `term` considers expired. Ignored if applied in another term (etcd #12528). */
export interface LeaseExpire {
  readonly term: number;
  readonly leases: readonly bigint[];
}

/** Term (8 bytes), then lease ids (8 bytes each). */
export function encodeLeaseExpire(expire: LeaseExpire): Uint8Array {
  const bytes = new Uint8Array(8 + 8 * expire.leases.length);
  const view = new DataView(bytes.buffer);
  view.setBigUint64(0, BigInt(expire.term));
  expire.leases.forEach((id, i) => {
    view.setBigInt64(8 + 8 * i, id);
  });
  return bytes;
}

export function decodeLeaseExpire(bytes: Uint8Array): LeaseExpire {
  assert(bytes.length >= 8 && bytes.length % 8 === 0, "truncated lease expiry command");
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const leases: bigint[] = [];
  for (let at = 8; at < bytes.length; at += 8) leases.push(view.getBigInt64(at));
  return { term: Number(view.getBigUint64(0)), leases };
}

function isTextAt(data: Uint8Array, start: number, end: number, text: ByteString): boolean {
  if (text.length !== end - start) return false;
  for (let at = start; at < end; at += 1) {
    if (data[at] !== text.charCodeAt(at - start)) return false;
  }
  return true;
}

function uint32At(data: Uint8Array, at: number): number {
  return ((data[at]! << 24) | (data[at + 1]! << 16) | (data[at + 2]! << 8) | data[at + 3]!) >>> 0;
}
