import type { ByteString } from "@conclave/base";
import {
  type ClusterMember,
  encodeTombstone,
  hashOfBytes,
  isSurelyLive,
  KeyValueView,
  LEASE_TTL_SECONDS_MAX,
  REVISION_KEY_BYTES,
} from "@conclave/state-machine";
import { AlarmMember, type AlarmMemberInit, KeyValue, StoredLease } from "@conclave/wire";
import { SnapshotDamage } from "./snapshot-damage.ts";

/**
 * The contents of etcd's buckets. All numbers are big-endian; `revision` is main u64, `_`, sub u64.
 *
 * | bucket | key | value |
 * |---|---|---|
 * | `key` | revision, then `t` if the key was deleted | mvccpb.KeyValue, with only the key for a deletion |
 * | `lease` | id u64 | leasepb.Lease |
 * | `alarm` | etcdserverpb.AlarmMember | empty |
 * | `members` | id in hex | the member as JSON |
 * | `meta` | `consistent_index`, `term` | u64 |
 * | | `scheduledCompactRev`, `finishedCompactRev` | revision |
 * | | `confState` | voters and learners as JSON |
 * | | `conclave` | added by Conclave: see `backup-origin.ts` |
 * | `auth` | `authEnabled` | one byte |
 * | | `conclaveLimits/`, then a user's name | conclavepb.UserResources; etcd ignores it |
 * | `authUsers`, `authRoles` | name | authpb.User, authpb.Role |
 *
 * `storageVersion` in `meta` and `clusterVersion` in `cluster` are omitted, because etcd rejects a file of a later version than its own.
 */
export const Bucket = {
  alarm: "alarm",
  auth: "auth",
  authRoles: "authRoles",
  authUsers: "authUsers",
  cluster: "cluster",
  /** Only in increments. See `increment-file.ts`. */
  increment: "increment",
  key: "key",
  lease: "lease",
  members: "members",
  membersRemoved: "members_removed",
  meta: "meta",
} as const;

export const MetaKey = {
  index: "consistent_index",
  term: "term",
  scheduledCompact: "scheduledCompactRev",
  finishedCompact: "finishedCompactRev",
  membership: "confState",
  /** Conclave's own: see `backup-origin.ts`. */
  origin: "conclave",
  /** Conclave's own: see {@link encodeClusterIdentity}. */
  identity: "conclaveIdentity",
  /** Conclave's own: see `backup-writer.ts`. */
  writer: "conclaveWriter",
} as const;

export const REVISION_BYTES = 17;
const TOMBSTONE_MARK = 0x74;

/** The most by which a revision record is larger in etcd's format than in ours. Bytes. */
export const REVISION_GROWTH_BYTES = REVISION_BYTES + 1 - REVISION_KEY_BYTES;

export type EtcdRecord = readonly [key: Uint8Array, value: Uint8Array];

/** Converts our revision records to etcd's format. The fields describe the last record read. */
export class RevisionRecord {
  readonly #view = new KeyValueView();
  readonly #live = encodeRevision(1);
  readonly #deleted = Buffer.from("00000000_00000000t").fill(0, 9, 13);
  key: Buffer = this.#live;
  /** The value is `source[start, end)`. */
  source: Uint8Array = this.#live;
  start = 0;
  end = 0;

  /** Before the first record, the revision of an empty store. */
  get main(): number {
    return readMain(this.key);
  }

  /** Converts the record with `key` and the value `source[start, end)`. */
  read(key: Uint8Array, source: Uint8Array, start: number, end: number): this {
    const view = this.#view;
    const isTombstone = !isSurelyLive(source, start) && view.read(source, start, end).isTombstone;
    const target = isTombstone ? this.#deleted : this.#live;
    for (let at = 0; at < 8; at += 1) target[at] = key[at + 1]!;
    for (let at = 13; at < REVISION_BYTES; at += 1) target[at] = key[at - 4]!;
    this.key = target;
    this.source = source;
    this.start = start;
    this.end = end;
    if (!isTombstone) return this;
    this.source = KeyValue.encode({ key: Buffer.from(view.key(), "latin1") });
    this.start = 0;
    this.end = this.source.length;
    return this;
  }
}

/** A record of etcd's bucket `key`, read in place. Reused: valid until the next `read`. */
export class EtcdRevision {
  main = 0;
  sub = 0;
  isTombstone = false;
  /** A placeholder that only raises the revision, as written by `etcdutl snapshot restore --bump-revision`. */
  isMark = false;
  readonly #view = new KeyValueView();
  #pair: Uint8Array = NO_BYTES;
  #start = 0;
  #end = 0;

  /** Reads the key `bytes[key, value)` with the value `bytes[value, end)`. @throws SnapshotDamage */
  read(bytes: Buffer, key: number, value: number, end: number): this {
    const length = value - key;
    this.isTombstone = length === REVISION_BYTES + 1 && bytes[value - 1] === TOMBSTONE_MARK;
    if (length !== REVISION_BYTES && !this.isTombstone)
      throw new SnapshotDamage("a record's key is not a revision");
    const main = readCountBE(bytes, key);
    this.main = main;
    this.sub = readCountBE(bytes, key + 9);
    this.#pair = bytes;
    this.#start = value;
    this.#end = end;
    // Proclaim can store the empty key, whose deletion has an empty value too.
    this.isMark = end === value && !this.isTombstone;
    const view = this.#view;
    try {
      view.read(bytes, value, end);
    } catch (cause) {
      throw new SnapshotDamage(`the record of revision ${main} cannot be read`, { cause });
    }
    const isRight = this.isTombstone
      ? view.keyLength > 0 || end === value
      : view.modRevision === main && view.createRevision > 0;
    if (!this.isMark && (this.sub >= 2 ** 32 || !isRight))
      throw new SnapshotDamage(`the record of revision ${main} is inconsistent with its key`);
    return this;
  }

  get lease(): bigint {
    return this.#view.lease;
  }

  key(): ByteString {
    return this.#view.key();
  }

  /** A copy of the key-value pair in the format of our revision table. */
  pair(): Uint8Array {
    if (this.isTombstone) return encodeTombstone(this.key(), this.main);
    return Buffer.from(this.#pair.subarray(this.#start, this.#end));
  }

  /** The hash of {@link pair} that members keep in memory. */
  pairHash(): number {
    if (this.isTombstone) return hashOfBytes(this.pair(), this.sub);
    return hashOfBytes(this.#pair, this.sub, this.#start, this.#end);
  }
}

/** @throws SnapshotDamage */
export function readEtcdLease(value: Buffer): { readonly id: bigint; readonly ttlSeconds: number } {
  const { ID, TTL } = checked(() => StoredLease.decode(value), "a lease");
  if (ID !== 0n && TTL > 0 && TTL <= LEASE_TTL_SECONDS_MAX) return { id: ID, ttlSeconds: TTL };
  throw new SnapshotDamage("a lease has no id or no TTL");
}

function checked<T>(read: () => T, what: string): T {
  try {
    return read();
  } catch (cause) {
    throw new SnapshotDamage(`${what} cannot be read`, { cause });
  }
}

/** The main part of the revision at `at`. Requires: 8 bytes or more. */
export function readMain(bytes: Buffer, at = 0): number {
  return readCountBE(bytes, at);
}

function readCountBE(bytes: Buffer, at: number): number {
  const count = bytes.readUInt32BE(at) * 2 ** 32 + bytes.readUInt32BE(at + 4);
  if (Number.isSafeInteger(count)) return count;
  throw new SnapshotDamage("a revision exceeds the maximum");
}

export function encodeRevision(main: number): Buffer {
  const target = Buffer.alloc(REVISION_BYTES);
  target.writeBigUInt64BE(BigInt(main));
  target[8] = 0x5f;
  return target;
}

export function encodeUint64(value: number | bigint): Buffer {
  const target = Buffer.alloc(8);
  target.writeBigUInt64BE(BigInt.asUintN(64, BigInt(value)));
  return target;
}

export function etcdLease(id: bigint, ttlSeconds: number): EtcdRecord {
  const lease = { ID: BigInt.asIntN(64, id), TTL: ttlSeconds };
  return [encodeUint64(id), StoredLease.encode(lease)];
}

export function etcdAlarm(alarm: AlarmMemberInit): EtcdRecord {
  return [AlarmMember.encode(alarm), NO_BYTES];
}

const NO_BYTES = new Uint8Array(0);

export function etcdMember(id: bigint, member: ClusterMember): EtcdRecord {
  const { name, peerUrls: peerURLs, clientUrls: clientURLs, isLearner } = member;
  const rest = JSON.stringify({ peerURLs, ...(isLearner && { isLearner }), name, clientURLs });
  // JSON.stringify cannot encode 64-bit integers.
  return [Buffer.from(id.toString(16)), Buffer.from(`{"id":${id},${rest.slice(1)}`)];
}

export function etcdMembership(voters: readonly bigint[], learners: readonly bigint[]): Buffer {
  const learning = learners.length === 0 ? "" : `"learners":[${learners.join()}],`;
  return Buffer.from(`{"voters":[${voters.join()}],${learning}"auto_leave":false}`);
}
