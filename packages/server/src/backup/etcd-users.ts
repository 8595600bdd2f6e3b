import { type ByteString, byteStringOf, bytesOf, isError } from "@conclave/base";
import {
  batchVersionOf,
  CommandKind,
  countAt,
  encodeCounts,
  META,
  TABLE,
} from "@conclave/state-machine";
import { type BackupReader, recordsOf } from "./backup-reader.ts";
import { Bucket, type EtcdRecord, encodeUint64, readMain } from "./etcd-records.ts";

export type StateRecord = readonly [key: ByteString, value: Uint8Array];

const AUTH_ENABLED = "authEnabled";
const AUTH_REVISION = "authRevision";
/** Followed by the name of a user. etcd and earlier releases ignore these keys. */
const LIMITS_PREFIX = "conclaveLimits/";
/** Each of our user records starts with the revision of its password. Bytes. */
const SINCE_BYTES = 8;

const UNSAVABLE = "UnsavableRecord";
/** The part of a name that an error shows. Bytes. */
const SHOWN_BYTES = 64;

/** Whether a backup has failed for a record that its format cannot hold. The error may come from another thread. */
export function isUnsavable(error: unknown): boolean {
  return isError(error) && error.name === UNSAVABLE;
}

/**
 * Converts our user and role records to etcd's buckets.
 * @param keyBytesMax the limit of the file format
 * @throws Error if a name does not fit; see {@link isUnsavable}
 */
export function etcdUsers(
  records: readonly StateRecord[],
  keyBytesMax: number,
): ReadonlyMap<string, EtcdRecord[]> {
  const of = (table: string): readonly StateRecord[] => records.filter(([key]) => key[0] === table);
  const keyOf = (kind: string, key: string, prefix = ""): Buffer => {
    const name = bytesOf(key.slice(1) as ByteString);
    const bytesMax = keyBytesMax - prefix.length;
    if (name.length <= bytesMax) return Buffer.concat([Buffer.from(prefix), name]);
    const shown = JSON.stringify(`${name.subarray(0, SHOWN_BYTES)}…`);
    const message = `the ${kind} ${shown} has a name of ${name.length} bytes, and a backup can hold at most ${bytesMax}; delete it, or replace it with one that has a shorter name`;
    throw Object.assign(new Error(message), { name: UNSAVABLE });
  };
  return new Map<string, EtcdRecord[]>([
    [
      Bucket.auth,
      [
        ...of(TABLE.auth).flatMap(([, settings]): EtcdRecord[] => [
          [Buffer.from(AUTH_ENABLED), Uint8Array.of(countAt(settings, 0))],
          [Buffer.from(AUTH_REVISION), encodeUint64(countAt(settings, 1))],
        ]),
        ...of(TABLE.limits).map(
          ([key, limits]): EtcdRecord => [keyOf("limited user", key, LIMITS_PREFIX), limits],
        ),
      ],
    ],
    [Bucket.authRoles, of(TABLE.role).map(([key, role]) => [keyOf("role", key), role])],
    [
      Bucket.authUsers,
      of(TABLE.user).map(([key, user]) => [keyOf("user", key), user.subarray(SINCE_BYTES)]),
    ],
  ]);
}

/**
 * Converts etcd's user and role buckets to our records.
 * @param revisionMin the auth revision is raised to this, so that a new password also invalidates tokens issued after the backup
 */
export function* usersIn(reader: BackupReader, revisionMin: number): Generator<StateRecord> {
  const settings = new Map(
    [...recordsOf(reader, Bucket.auth)].map(([key, value]) => [`${key}`, value]),
  );
  const revisionBytes = settings.get(AUTH_REVISION);
  const revision = revisionBytes?.length === 8 ? readMain(revisionBytes) : 1;
  const isEnabled = settings.get(AUTH_ENABLED)?.[0] === 1;
  // The first revision shows that there has never been a user, which `--initial-users` relies on.
  const raised = revision > 1 ? Math.max(revision, revisionMin) : revision;
  if (settings.size > 0) yield [TABLE.auth, encodeCounts(isEnabled ? 1 : 0, raised)];
  for (const [name, user] of recordsOf(reader, Bucket.authUsers)) {
    yield [TABLE.user.concat(byteStringOf(name)), Buffer.concat([encodeCounts(revision), user])];
    const limits = settings.get(`${LIMITS_PREFIX}${name}`);
    if (limits === undefined) continue;
    yield [TABLE.limits.concat(byteStringOf(name)), limits];
    // Keeps members of earlier releases out, as the command that set the limits did.
    yield [META.batchVersion, encodeCounts(batchVersionOf(CommandKind.USER_LIMITS))];
  }
  for (const [name, role] of recordsOf(reader, Bucket.authRoles)) {
    yield [TABLE.role.concat(byteStringOf(name)), role];
  }
}
