import { type ByteString, byteStringOf } from "@conclave/base";

/**
 * The layout of the state in the store. Each table has a one-byte prefix. Tables are loaded in prefix order, so leases are loaded before
 * their keys.
 *
 * | prefix | key | value |
 * |---|---|---|
 * | `a` | name | see {@link META} |
 * | `b` | alarm type (1 byte; if it needs more: 0, then 4 bytes), member id (8) | empty |
 * | `c` | lease id (8, two's complement) | granted TTL in seconds (8), then the name of its user if that user had limits |
 * | `d` | member id (8) | etcdserverpb.Member; a founder without peer URLs keeps its initial ones |
 * | `e` | id of a removed member (8) | empty |
 * | `f` | empty | whether authentication is enabled (0 or 1), auth revision: 8 bytes each |
 * | `g` | name of a user | revision of its password (8), authpb.User |
 * | `h` | name of a role | authpb.Role |
 * | `i` | empty | etcdserverpb.DowngradeInfo, during a downgrade |
 * | `j` | name of a user | conclavepb.UserResources: the limits of the user, if it has any |
 * | `k` | main revision (8), sub-revision (4) | mvccpb.KeyValue; without create revision it is a tombstone |
 *
 * All numbers are big-endian.
 */
export const TABLE = {
  meta: "a" as ByteString,
  alarm: "b" as ByteString,
  lease: "c" as ByteString,
  member: "d" as ByteString,
  removedMember: "e" as ByteString,
  auth: "f" as ByteString,
  user: "g" as ByteString,
  role: "h" as ByteString,
  downgrade: "i" as ByteString,
  limits: "j" as ByteString,
  revision: "k" as ByteString,
} as const;

export const META = {
  /** See `encodeApplied`. Written with every change of the state (etcd #13766, etcd #17780). */
  applied: `${TABLE.meta}applied` as ByteString,
  /** The compact revision, written when Compact is applied: 8 bytes. */
  compact: `${TABLE.meta}compact` as ByteString,
  /** The compact revision up to which superseded records have been removed: 8 bytes. */
  swept: `${TABLE.meta}swept` as ByteString,
  /** The highest version of a command batch that was applied: 8 bytes. Absent: 1. */
  batchVersion: `${TABLE.meta}batch-version` as ByteString,
  /** See {@link encodeClusterIdentity}. Absent until the cluster has an identity. */
  identity: `${TABLE.meta}identity` as ByteString,
} as const;

/** Bytes of a key in the revision table. */
export const REVISION_KEY_BYTES = 13;

const TWO_32 = 2 ** 32;

/** The record key for a revision. Built from character codes, which is five times faster than decoding a buffer. */
export function revisionKey(main: number, sub: number): ByteString {
  const high = Math.floor(main / TWO_32);
  return String.fromCharCode(
    0x6b,
    high >>> 24,
    (high >>> 16) & 0xff,
    (high >>> 8) & 0xff,
    high & 0xff,
    (main >>> 24) & 0xff,
    (main >>> 16) & 0xff,
    (main >>> 8) & 0xff,
    main & 0xff,
    (sub >>> 24) & 0xff,
    (sub >>> 16) & 0xff,
    (sub >>> 8) & 0xff,
    sub & 0xff,
  ) as ByteString;
}

export function mainOfRevisionKey(key: string): number {
  return uint32At(key, 1) * TWO_32 + uint32At(key, 5);
}

export function subOfRevisionKey(key: string): number {
  return uint32At(key, 9);
}

/** The same, for a key given as bytes. */
export function mainOfRevisionKeyBytes(key: Uint8Array): number {
  return uint32In(key, 1) * TWO_32 + uint32In(key, 5);
}

export function subOfRevisionKeyBytes(key: Uint8Array): number {
  return uint32In(key, 9);
}

/** Numbers, 8 bytes each, in one value. Requires: safe integers, not negative. */
export function encodeCounts(...counts: readonly number[]): Uint8Array {
  const bytes = new Uint8Array(8 * counts.length);
  let at = 0;
  for (const count of counts) {
    writeUint32(bytes, at, Math.floor(count / TWO_32));
    writeUint32(bytes, at + 4, count >>> 0);
    at += 8;
  }
  return bytes;
}

export function countAt(bytes: Uint8Array, position: number): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return view.getUint32(8 * position) * TWO_32 + view.getUint32(8 * position + 4);
}

/** A 64-bit identifier as 8 characters that sort as the unsigned number. */
export function idKey(id: bigint): ByteString {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigUint64(0, BigInt.asUintN(64, id));
  return byteStringOf(bytes);
}

export function leaseKey(id: bigint): ByteString {
  return TABLE.lease.concat(idKey(id));
}

export function memberKey(id: bigint): ByteString {
  return TABLE.member.concat(idKey(id));
}

export function removedMemberKey(id: bigint): ByteString {
  return TABLE.removedMember.concat(idKey(id));
}

/** An alarm type may be any 32-bit number, because etcd also stores unknown types. Requires: it is not 0 (NONE). */
export function alarmKey(alarm: number, member: bigint): ByteString {
  const isShort = alarm > 0 && alarm <= 0xff;
  const type = isShort
    ? String.fromCharCode(alarm)
    : String.fromCharCode(
        0,
        alarm >>> 24,
        (alarm >>> 16) & 0xff,
        (alarm >>> 8) & 0xff,
        alarm & 0xff,
      );
  return TABLE.alarm.concat(type as ByteString, idKey(member));
}

/** The inverse of {@link alarmKey}. */
export function alarmAt(key: string): { readonly alarm: number; readonly memberID: bigint } {
  const at = TABLE.alarm.length;
  const short = key.charCodeAt(at);
  if (short !== 0) return { alarm: short, memberID: idAt(key, at + 1) };
  return { alarm: uint32At(key, at + 1) | 0, memberID: idAt(key, at + 5) };
}

/** Reads an unsigned 64-bit number from `key` at offset `at`. */
export function idAt(key: string, at: number): bigint {
  return (BigInt(uint32At(key, at)) << 32n) | BigInt(uint32At(key, at + 4));
}

function writeUint32(target: Uint8Array, at: number, value: number): void {
  target[at] = value >>> 24;
  target[at + 1] = value >>> 16;
  target[at + 2] = value >>> 8;
  target[at + 3] = value;
}

function uint32At(key: string, at: number): number {
  return (
    ((key.charCodeAt(at) << 24) |
      (key.charCodeAt(at + 1) << 16) |
      (key.charCodeAt(at + 2) << 8) |
      key.charCodeAt(at + 3)) >>>
    0
  );
}

function uint32In(key: Uint8Array, at: number): number {
  return ((key[at]! << 24) | (key[at + 1]! << 16) | (key[at + 2]! << 8) | key[at + 3]!) >>> 0;
}
