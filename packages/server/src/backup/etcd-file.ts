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
import type { RecordVisitor } from "../storage/level-files/read-tables.ts";
import type { StateSnapshot } from "../storage/state/state-store.ts";
import { type BackupOrigin, encodeOrigin } from "./backup-origin.ts";
import { BoltWriter, type BucketSize, pagesFor } from "./bolt-writer.ts";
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
  REVISION_GROWTH_BYTES,
  RevisionRecord,
} from "./etcd-records.ts";
import { etcdUsers } from "./etcd-users.ts";
import { type BackupBase, baseRecords, IncrementWriter } from "./increment-file.ts";

/** A saved file ends with the SHA-256 of all before it. */
export const CHECKSUM_BYTES = 32;

/** What the records of a state do not say. */
export interface StateFacts {
  /** At least what the snapshot holds in the table of revisions. */
  readonly revisions: BucketSize;
  readonly members: ReadonlyMap<bigint, ClusterMember>;
  readonly voters: readonly bigint[];
  readonly learners: readonly bigint[];
  readonly origin: BackupOrigin;
  /** Hexadecimal id of who writes it on a schedule. */
  readonly writer?: string;
  /** -1: nothing was ever compacted. */
  readonly compactRevision: number;
  /** Null: everything is to be in the file. */
  readonly base: BackupBase | null;
}

/** What is read of a snapshot. */
export interface StateSource extends Pick<StateSnapshot, "get" | "scan"> {
  /** Visits the records in [from, to) in place. Yields now and then. Absent where records are not at hand. */
  visit?(from: string, to: string, visit: RecordVisitor): AsyncIterable<void>;
}

/** A state as the file that `etcdctl snapshot save` writes, or as an increment. */
export interface EtcdFile {
  /** Checksum included. Null: only its end tells. */
  readonly sizeBytes: number | null;
  /** Each piece is made when it is asked for, and has about 64 KiB, or the largest value. */
  readonly pieces: AsyncIterable<Uint8Array>;
}

/** Turns a snapshot into etcd's file while it is read. The snapshot stays the caller's to close, after the last piece. */
export async function etcdFileOf(snapshot: StateSource, facts: StateFacts): Promise<EtcdFile> {
  const { base } = facts;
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
    const visiting = visitFrom(snapshot, first, (key, _, source, start, end) => {
      record.read(key, source, start, end);
      writer.put(record.key, record.source, record.start, record.end);
    });
    for await (const _ of visiting) yield* ready.splice(0);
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

/** Visits the records of a table from a key on, in place where they can be. */
async function* visitFrom(
  snapshot: StateSource,
  first: string,
  visit: RecordVisitor,
): AsyncGenerator<void> {
  const end = tableAfter(first);
  if (snapshot.visit !== undefined) {
    yield* snapshot.visit(first, end, visit);
    return;
  }
  for await (const chunk of snapshot.scan(first, end)) {
    for (const [key, value] of chunk) {
      visit(Buffer.from(key, "latin1"), key.length, value, 0, value.length);
    }
    yield;
  }
}

/** Buckets that grow with members and users only. etcd makes those that it misses, but not in a file that it only reads. */
async function smallBuckets(
  snapshot: StateSource,
  { members, voters, learners, origin, writer, compactRevision, base }: StateFacts,
): Promise<ReadonlyMap<string, readonly EtcdRecord[]>> {
  const alarms: EtcdRecord[] = [];
  for await (const chunk of scan(snapshot, TABLE.alarm)) {
    for (const [key] of chunk) alarms.push(etcdAlarm(alarmAt(key)));
  }
  const applied = snapshot.get(META.applied);
  const meta = new Map<string, Buffer>([
    [MetaKey.index, encodeUint64(applied === undefined ? 0 : countAt(applied, 0))],
    [MetaKey.term, encodeUint64(applied === undefined ? 0 : countAt(applied, 1))],
    [MetaKey.membership, etcdMembership(voters, learners)],
  ]);
  if (compactRevision >= 0) {
    // What a sweep has not removed yet cannot be read at etcd either, and goes with its next compaction.
    const revision = encodeRevision(compactRevision);
    meta.set(MetaKey.scheduledCompact, revision);
    meta.set(MetaKey.finishedCompact, revision);
  }
  meta.set(MetaKey.origin, encodeOrigin(origin, meta));
  if (writer !== undefined) meta.set(MetaKey.writer, Buffer.from(writer, "hex"));
  const users: (readonly [string, Uint8Array])[] = [];
  for (const table of [TABLE.auth, TABLE.user, TABLE.role, TABLE.limits]) {
    for await (const chunk of scan(snapshot, table)) users.push(...chunk);
  }
  return new Map<string, readonly EtcdRecord[]>([
    [Bucket.cluster, []],
    [Bucket.membersRemoved, []],
    ...etcdUsers(users),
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

/** Pages that are enough for the whole state. */
async function pagesOf(
  snapshot: StateSource,
  small: ReadonlyMap<string, readonly EtcdRecord[]>,
  { revisions: { records, bytes } }: StateFacts,
): Promise<number> {
  const sizes: readonly BucketSize[] = [
    ...[...small.values()].map(sizeOf),
    await leasesOf(snapshot),
    { records, bytes: bytes + records * REVISION_GROWTH_BYTES },
  ];
  return sizes.reduce((sum, size) => sum + pagesFor(size), 0);
}

/** Counted beforehand: leases come and go at any time, and the snapshot alone knows which it holds. */
async function leasesOf(snapshot: StateSource): Promise<BucketSize> {
  let records = 0;
  for await (const chunk of scan(snapshot, TABLE.lease)) records += chunk.length;
  return { records, bytes: records * LEASE_BYTES_MAX };
}

/** Id and lease: two numbers of up to ten bytes, each after a tag. */
const LEASE_BYTES_MAX = 8 + 22;

async function* withChecksum(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const hash = createHash("sha256");
  for await (const piece of pieces) {
    hash.update(piece);
    yield piece;
  }
  yield hash.digest();
}
