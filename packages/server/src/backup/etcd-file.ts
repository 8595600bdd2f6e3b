import { createHash } from "node:crypto";
import {
  alarmAt,
  type ClusterMember,
  countAt,
  idAt,
  META,
  revisionKey,
  TABLE,
} from "@conclave/state-machine";
import { checkOtherRecords, RevisionsCheck } from "../member/state/records-check.ts";
import type { RecordVisitor } from "../storage/level-files/read-tables.ts";
import type { StateSnapshot } from "../storage/state/state-store.ts";
import { type BackupOrigin, encodeOrigin } from "./backup-origin.ts";
import { BoltWriter, type BucketSize, KEY_BYTES_MAX, PAGE_BYTES, pagesFor } from "./bolt-writer.ts";
import {
  Bucket,
  type EtcdRecord,
  encodeRevision,
  encodeUint64,
  etcdAlarm,
  etcdLease,
  etcdMember,
  etcdMembership,
  MetaKey,
  REVISION_BYTES,
  REVISION_GROWTH_BYTES,
  RevisionRecord,
} from "./etcd-records.ts";
import { etcdUsers, type StateRecord } from "./etcd-users.ts";
import {
  type BackupBase,
  baseRecords,
  INCREMENT_KEY_BYTES_MAX,
  IncrementWriter,
} from "./increment-file.ts";

/** A backup ends with the SHA-256 of its preceding bytes. */
export const CHECKSUM_BYTES = 32;

/** Information for a backup that is not in the state's records. */
export interface StateFacts {
  /** An upper bound of the snapshot's revision table. */
  readonly revisions: BucketSize;
  readonly members: ReadonlyMap<bigint, ClusterMember>;
  readonly voters: readonly bigint[];
  readonly learners: readonly bigint[];
  readonly origin: BackupOrigin;
  /** The sum of the member's in-memory hashes of all records that are not revisions. */
  readonly otherRecordsHash: number;
  /** Hexadecimal id of the writer of a scheduled backup. */
  readonly writer?: string;
  /** -1: nothing was ever compacted. */
  readonly compactRevision: number;
  /** Null for a full backup. */
  readonly base: BackupBase | null;
}

/** The part of a snapshot's interface that a backup uses. */
export type StateSource = Pick<StateSnapshot, "applied" | "visit" | "scan">;

/** A state as the file that `etcdctl snapshot save` writes, or as an increment. */
export interface EtcdFile {
  /** Includes the checksum. Null if unknown in advance. */
  readonly sizeBytes: number | null;
  /** Produced on demand. Each piece has about 64 KiB, or the size of a larger value. */
  readonly pieces: AsyncIterable<Uint8Array>;
}

/**
 * Streams a snapshot in etcd's format. If its records differ from the member's memory, this fails before the checksum, without which the
 * file is not a backup. The caller closes the snapshot after the last piece.
 */
export async function etcdFileOf(snapshot: StateSource, facts: StateFacts): Promise<EtcdFile> {
  const { base } = facts;
  await checkOtherRecords(snapshot, facts.otherRecordsHash);
  const small = await smallBuckets(snapshot, facts);
  const ready: Uint8Array[] = [];
  const write = (piece: Uint8Array) => ready.push(piece);
  const writer =
    base === null
      ? new BoltWriter({ pages: await pagesOf(snapshot, small, facts), write })
      : new IncrementWriter(write);
  async function* pieces(): AsyncGenerator<Uint8Array> {
    for (const [name, records] of small) {
      writer.beginBucket(name);
      for (const record of records) writer.put(...record);
      writer.endBucket();
    }
    writer.beginBucket(Bucket.lease);
    for await (const chunk of scan(snapshot, TABLE.lease)) {
      for (const [key, value] of chunk) writer.put(...etcdLease(idAt(key, 1), countAt(value, 0)));
      yield* ready.splice(0);
    }
    writer.endBucket();
    writer.beginBucket(Bucket.key);
    const record = new RevisionRecord();
    const first = base === null ? TABLE.revision : revisionKey(base.revision + 1, 0);
    const check = new RevisionsCheck(facts.revisions.bytes);
    const addRevision: RecordVisitor = (key, _, source, start, end) => {
      check.add(key, source, start, end);
      record.read(key, source, start, end);
      writer.put(record.key, record.source, record.start, record.end);
    };
    for await (const _ of snapshot.visit(addRevision, first)) yield* ready.splice(0);
    check.end(facts.origin.revisionsHash);
    // A restore or a compaction can leave the store's revision without a record. etcd's
    // `--bump-revision` counts from the last record, so it would issue fences again.
    if (base === null && facts.compactRevision > record.main) {
      writer.put(encodeRevision(facts.compactRevision), new Uint8Array(0));
    }
    writer.endBucket();
    yield* ready.splice(0);
    yield* writer.end();
  }
  return {
    sizeBytes: writer.sizeBytes === null ? null : writer.sizeBytes + CHECKSUM_BYTES,
    pieces: withChecksum(pieces()),
  };
}

const tableAfter = (key: string): string => String.fromCharCode(key.charCodeAt(0) + 1);

const scan = (snapshot: StateSource, table: string) => snapshot.scan(table, tableAfter(table));

async function identityOf(snapshot: StateSource): Promise<Uint8Array | null> {
  for await (const chunk of scan(snapshot, TABLE.meta)) {
    for (const [key, value] of chunk) if (key === META.identity) return value;
  }
  return null;
}

/** The buckets that grow only with members and users. Includes empty ones, which etcd cannot create in a file opened read-only. */
async function smallBuckets(
  snapshot: StateSource,
  { members, voters, learners, origin, writer, compactRevision, base }: StateFacts,
): Promise<ReadonlyMap<string, readonly EtcdRecord[]>> {
  const alarms: EtcdRecord[] = [];
  for await (const chunk of scan(snapshot, TABLE.alarm)) {
    for (const [key] of chunk) alarms.push(etcdAlarm(alarmAt(key)));
  }
  const { applied } = snapshot;
  const meta = new Map<string, Buffer>([
    [MetaKey.index, encodeUint64(applied === null ? 0 : countAt(applied, 0))],
    [MetaKey.term, encodeUint64(applied === null ? 0 : countAt(applied, 1))],
    [MetaKey.membership, etcdMembership(voters, learners)],
  ]);
  if (compactRevision >= 0) {
    // Records that have not been swept yet are unreadable in etcd too, and its next compaction removes them.
    const revision = encodeRevision(compactRevision);
    meta.set(MetaKey.scheduledCompact, revision);
    meta.set(MetaKey.finishedCompact, revision);
  }
  meta.set(MetaKey.origin, encodeOrigin(origin, meta));
  const identity = await identityOf(snapshot);
  if (identity !== null) meta.set(MetaKey.identity, Buffer.from(identity));
  if (writer !== undefined) meta.set(MetaKey.writer, Buffer.from(writer, "hex"));
  const users: StateRecord[] = [];
  for (const table of [TABLE.auth, TABLE.user, TABLE.role, TABLE.limits]) {
    for await (const chunk of scan(snapshot, table)) users.push(...chunk);
  }
  return new Map<string, readonly EtcdRecord[]>([
    [Bucket.cluster, []],
    [Bucket.membersRemoved, []],
    ...etcdUsers(users, base === null ? KEY_BYTES_MAX : INCREMENT_KEY_BYTES_MAX),
    [Bucket.alarm, sorted(alarms)],
    [Bucket.members, sorted([...members].map(([id, member]) => etcdMember(id, member)))],
    [Bucket.meta, sorted([...meta].map(([name, value]) => [Buffer.from(name), value]))],
    ...(base === null ? [] : [[Bucket.increment, baseRecords(base)] as const]),
  ]);
}

const sorted = (records: readonly EtcdRecord[]): EtcdRecord[] =>
  [...records].sort(([a], [b]) => Buffer.compare(a, b));

function sizeOf(records: readonly EtcdRecord[]): BucketSize {
  const bytes = records.reduce((sum, [key, value]) => sum + key.length + value.length, 0);
  const keyBytesMax = records.reduce((most, [key]) => Math.max(most, key.length), 0);
  return { records: records.length, bytes, keyBytesMax };
}

/** Allows for the leases, users and members, and for changes before the backup starts. Bytes. */
const SMALL_BUCKETS_BYTES = 256 * 1024;

/** An estimate of the size of a full backup. An increment is smaller, because the state still has all its revisions. */
export function fullBytesOf({ records, bytes }: BucketSize): number {
  const pages = pagesFor({ records, bytes: bytes + records * REVISION_GROWTH_BYTES });
  return pages * PAGE_BYTES + SMALL_BUCKETS_BYTES;
}

/** An upper bound of the pages that the whole state needs. */
async function pagesOf(
  snapshot: StateSource,
  small: ReadonlyMap<string, readonly EtcdRecord[]>,
  { revisions: { records, bytes } }: StateFacts,
): Promise<number> {
  const sizes: readonly BucketSize[] = [
    ...[...small.values()].map(sizeOf),
    await leasesOf(snapshot),
    // An empty record may follow the revisions.
    { records: records + 1, bytes: bytes + records * REVISION_GROWTH_BYTES + REVISION_BYTES },
  ];
  return sizes.reduce((sum, size) => sum + pagesFor(size), 0);
}

/** Counts the leases in the snapshot, because the live count may already differ. */
async function leasesOf(snapshot: StateSource): Promise<BucketSize> {
  let records = 0;
  for await (const chunk of scan(snapshot, TABLE.lease)) records += chunk.length;
  return { records, bytes: records * LEASE_BYTES_MAX };
}

/** The id as key, and a value of two tagged varints of up to ten bytes. */
const LEASE_BYTES_MAX = 8 + 22;

async function* withChecksum(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const hash = createHash("sha256");
  for await (const piece of pieces) {
    hash.update(piece);
    yield piece;
  }
  yield hash.digest();
}
