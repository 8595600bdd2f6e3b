import { access, readlink, rm, rmdir } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { type ByteString, systemClock } from "@conclave/base";
import { type Entry, membershipOf } from "@conclave/raft";
import {
  batchVersionOf,
  CommandKind,
  encodeCounts,
  leaseKey,
  META,
  revisionKey,
} from "@conclave/state-machine";
import { KeyValue } from "@conclave/wire";
import type { ServerConfig } from "../config/options.ts";
import { initialIds } from "../config/resolve.ts";
import { restoredLeaseId } from "../member/leases/restored-leases.ts";
import { reserveOf } from "../member/resources/disk-space.ts";
import { encodeRestartEntry, restartRevision } from "../member/state/restart-revision.ts";
import {
  isIgnoredEntry,
  MEMBER,
  makeDirectories,
  REJECTED,
  takeLock,
  UNFINISHED_RESTORE,
} from "../storage/data-directory.ts";
import { DataDirectoryError, errorCode, textOf } from "../storage/disk/errors.ts";
import { firstMissingOf, giveTo, ownerOf } from "../storage/disk/file-owner.ts";
import { diskSpaceOf, nodeDisk } from "../storage/disk/node-disk.ts";
import { placeLog } from "../storage/log-place.ts";
import type { MemberProfile } from "../storage/member-profile.ts";
import { openStorage } from "../storage/recovery.ts";
import { levelDatabases } from "../storage/state/level-database.ts";
import type { DurableStateStore } from "../storage/state/state-store.ts";
import { recordsOf } from "./backup-reader.ts";
import { Bucket, EtcdRevision, readEtcdLease } from "./etcd-records.ts";
import { type StateRecord, usersIn } from "./etcd-users.ts";
import { markRestored } from "./restored-member.ts";
import type { BackupContent } from "./snapshot-file.ts";
import type { SnapshotSurvey } from "./snapshot-survey.ts";

/** Log index and term at which a restored cluster begins. */
const FIRST = 1;
/** Estimates for the space check: LevelDB's overhead during compactions, and the initial size of the log. */
const STATE_FACTOR = 1.5;
const LOG_BYTES = 64 * 1024 * 1024;

/** Part of the cluster ID. 2.0.0 derives other lease IDs, and has " expire" here. */
const LEASE_VARIANTS = { expire: " expire by id", keep: "", drop: " drop" } as const;

/** The TTL of a lease that keys refer to, but that is not in the backup. */
export const LOST_LEASE_SECONDS = 60;

export interface RestoreOptions {
  /** Describes this member and the other initial members. */
  readonly config: ServerConfig;
  readonly path: string;
  /** Where the log goes; null: within `path`. */
  readonly walPath: string | null;
  /** Revisions to skip, so that none is issued twice; all earlier ones are then compacted. Null: see {@link restartRevision}. */
  readonly revisionsSkipped: number | null;
  /**
   * - "expire": leases get new ids, so no client can renew them, and their keys last for one TTL, unless revoked.
   *   A client that could renew its lease would never learn that its later locks are gone.
   * - "keep": for a planned move, in which nothing was written after the backup.
   * - "drop": omits leases and their keys.
   */
  readonly leases: "expire" | "keep" | "drop";
  /** Changes the records of users and roles. Members with different values of `id` form different clusters. */
  readonly users?:
    | {
        readonly id: string;
        readonly change: (records: Iterable<StateRecord>) => Iterable<StateRecord>;
      }
    | undefined;
  /** Whether the peer URLs were given explicitly. */
  readonly hasExplicitPeerUrls?: boolean;
}

export interface RestoredMember {
  readonly profile: MemberProfile;
  /** The revision at which this member would continue. Several members agree on one: see {@link restartEntryOf}. */
  readonly revision: number;
}

/**
 * Creates a data directory from a verified snapshot. All members of the new cluster must be restored from the same file. The cluster and
 * member ids derive from its digest, so they differ from those of the old cluster and of any cluster restored from another file.
 * @throws DataDirectoryError, after removing anything it created
 */
export async function restoreSnapshot(
  file: BackupContent,
  survey: SnapshotSurvey,
  options: RestoreOptions,
): Promise<RestoredMember> {
  const { path, walPath, revisionsSkipped } = options;
  const parent = { parentId: file.identity?.id ?? 0n, parentRevision: survey.revision };
  const profile = { ...profileOf(file, options), parent };
  const revision =
    revisionsSkipped === null
      ? restartRevision(survey.revision, Date.now())
      : survey.revision + revisionsSkipped;
  const existed = await checkFree(path);
  const logPlaceExisted = walPath === null || (await checkEmpty(walPath));
  await checkSpace(path, survey);
  const unfinished = join(path, UNFINISHED_RESTORE);
  const owner = await ownerOf(path);
  const places = [unfinished, ...(walPath === null ? [] : [walPath])];
  const created = await Promise.all(places.map(firstMissingOf));
  try {
    await makeDirectories(nodeDisk, resolve(unfinished));
    await writeMember(unfinished, { profile, revision }, file, survey, options);
    if (profile.members.length === 1) {
      await markRestored(join(unfinished, MEMBER), options.hasExplicitPeerUrls ?? true);
    }
    if (owner !== null) await giveTo(owner, ...created);
    if (await hasOnlyRejection(path)) await remove(join(path, MEMBER));
    await nodeDisk.rename(join(unfinished, MEMBER), join(path, MEMBER));
    await rmdir(unfinished);
    await nodeDisk.syncDirectory(path);
    return { profile, revision };
  } catch (error) {
    if (walPath !== null) await (logPlaceExisted ? empty(walPath) : remove(walPath));
    await remove(existed ? unfinished : path);
    throw error;
  }
}

const remove = (path: string): Promise<void> => rm(path, { recursive: true, force: true });

async function empty(directory: string): Promise<void> {
  for (const name of await namesIn(directory)) await remove(join(directory, name));
}

const namesIn = async (directory: string): Promise<readonly string[]> =>
  (await nodeDisk.list(directory)).filter((name) => !isIgnoredEntry(name));

/** Each member reads its own clock, so several members have to agree on a revision that comes from the clock. */
const needsAgreement = ({ config, revisionsSkipped }: RestoreOptions): boolean =>
  revisionsSkipped === null && config.initialMembers.length > 1;

function profileOf(file: BackupContent, options: RestoreOptions): MemberProfile {
  const { config, leases, users } = options;
  // Members that begin with different logs, leases or users must not form one cluster.
  const variant = `${needsAgreement(options) ? " restart" : ""}${LEASE_VARIANTS[leases]}${users?.id ?? ""}`;
  const initialClusterToken = `${config.initialClusterToken} ${file.digest}${variant}`;
  const { clusterId, memberId, memberIds } = initialIds({ ...config, initialClusterToken });
  const members = config.initialMembers.map(({ name, peerUrls }, at) => {
    return { id: memberIds[at]!, name, peerUrls: peerUrls.map(({ text }) => text) };
  });
  return { clusterId, memberId, name: config.name, members };
}

/** @returns whether the directory exists. @throws DataDirectoryError unless a member can be created there */
async function checkFree(path: string): Promise<boolean> {
  try {
    if ((await namesIn(path)).includes(UNFINISHED_RESTORE))
      await removeUnfinished(join(path, UNFINISHED_RESTORE));
  } catch (error) {
    if (errorCode(error) === "ENOENT") return false;
    throw unusable(path, error);
  }
  return (await hasOnlyRejection(path)) || checkEmpty(path);
}

/** A member that waits to rejoin has no data, only the record that it was rejected. */
async function hasOnlyRejection(path: string): Promise<boolean> {
  const names = (await namesIn(path)).filter((name) => name !== UNFINISHED_RESTORE);
  if (names.join() !== MEMBER) return false;
  return (await namesIn(join(path, MEMBER)).catch(() => [])).join() === REJECTED;
}

/** @returns whether the directory exists. @throws DataDirectoryError if it is not empty */
async function checkEmpty(path: string): Promise<boolean> {
  try {
    if ((await namesIn(path)).length === 0) return true;
  } catch (error) {
    if (errorCode(error) === "ENOENT") return false;
    throw unusable(path, error);
  }
  const message = `${path} is not empty: restore into a new directory, and keep the old directory until the new cluster works`;
  throw new DataDirectoryError("FOREIGN", message);
}

function unusable(path: string, error: unknown): DataDirectoryError {
  if (error instanceof DataDirectoryError) return error;
  const message = `${path} cannot be used: ${textOf(error)}`;
  return new DataDirectoryError("UNWRITABLE", message, { cause: error });
}

/** Removes the remains of an interrupted restore. @throws DataDirectoryError if it is still running */
async function removeUnfinished(path: string): Promise<void> {
  const lock = join(path, MEMBER, "lock");
  const isBegun = await access(lock).then(
    () => true,
    () => false,
  );
  if (isBegun) {
    const held = await takeLock(nodeDisk, levelDatabases, path, lock).catch((cause: unknown) => {
      if (errorCode(cause) !== "LOCKED") throw cause;
      throw new DataDirectoryError("LOCKED", `another restore is writing to ${dirname(path)}`, {
        cause,
      });
    });
    await held.close();
  }
  // Also remove a log that is linked to another directory.
  const logPlace = await readlink(join(path, MEMBER, "wal")).catch(() => null);
  if (logPlace !== null) await empty(logPlace);
  await rm(path, { recursive: true });
}

async function checkSpace(path: string, { contentBytes }: SnapshotSurvey): Promise<void> {
  const space = await spaceFor(resolve(path));
  const neededBytes = contentBytes * STATE_FACTOR + LOG_BYTES + reserveOf(space.totalBytes);
  if (space.availableBytes >= neededBytes) return;
  const [needed, left] = [neededBytes, space.availableBytes].map((bytes) =>
    Math.ceil(bytes / 1024 ** 2),
  );
  const message = `${path} requires ${needed} MiB for this snapshot, but its disk has only ${left} MiB free`;
  throw new DataDirectoryError("UNWRITABLE", message);
}

/** The disk space of a directory, or of its nearest ancestor that exists. */
function spaceFor(path: string): ReturnType<typeof diskSpaceOf> {
  return diskSpaceOf(path).catch((error: unknown) => {
    if (errorCode(error) !== "ENOENT" || dirname(path) === path) throw error;
    return spaceFor(dirname(path));
  });
}

async function writeMember(
  path: string,
  restored: RestoredMember,
  file: BackupContent,
  survey: SnapshotSurvey,
  options: RestoreOptions,
): Promise<void> {
  const { promise: failed, reject: fail } = Promise.withResolvers<never>();
  failed.catch(() => {}); // handled where it is awaited
  const clock = systemClock({ keepsProcessAlive: true });
  const { profile } = restored;
  const { walPath } = options;
  const storage = await openStorage(path, {
    identity: profile,
    clock,
    onFatal: fail,
    ...(walPath !== null && { placeLog: (at) => placeLog(at, walPath) }),
  });
  try {
    const { store, wal } = storage;
    const entries = needsAgreement(options) ? [restartEntryOf(restored)] : [];
    const reached = entries.length > 0 ? survey.revision : restored.revision;
    await Promise.race([writeState(store, file, survey, reached, options), failed]);
    const membership = membershipOf(profile.members.map(({ id }) => id));
    const reset = { index: FIRST, term: FIRST, membership };
    // Every leader's term must be above the terms of all restart entries.
    const term = entries.length > 0 ? FIRST + profile.members.length : FIRST;
    // No term is used again, because clients take an unchanged term as proof that a lease was not reset.
    const hardState = { term: Math.max(term, survey.term), vote: 0n, commit: FIRST };
    const written = new Promise<void>((done) => wal.append({ reset, entries, hardState }, done));
    await Promise.race([written, failed]);
  } finally {
    await storage.close();
  }
}

/**
 * This member's proposal for the revision at which the cluster continues, as an uncommitted entry. Each member uses a different term, so
 * Raft treats the proposals as conflicting entries and commits the first leader's, before any client command.
 */
function restartEntryOf({ profile, revision }: RestoredMember): Entry {
  const rank = profile.members.filter(({ id }) => id <= profile.memberId).length;
  const data = encodeRestartEntry(revision);
  return { index: FIRST + 1, term: FIRST + rank, kind: "command", data };
}

async function writeState(
  store: DurableStateStore,
  file: BackupContent,
  { revision, compactRevision, leasedKeys, lostLeases }: SnapshotSurvey,
  reached: number,
  { config, revisionsSkipped, leases, users }: RestoreOptions,
): Promise<void> {
  const [dropsLeases, expiresLeases] = [leases === "drop", leases === "expire"];
  const put = (key: ByteString, value: Uint8Array): void => {
    store.put(key, value);
    store.seal(0);
  };
  const leaseIdOf = (id: bigint): bigint => (expiresLeases ? restoredLeaseId(id) : id);
  const pairOf = (stored: EtcdRevision): Uint8Array => {
    if (!expiresLeases || stored.isTombstone || stored.lease === 0n) return stored.pair();
    return KeyValue.encode({ ...KeyValue.decode(stored.pair()), lease: leaseIdOf(stored.lease) });
  };
  const isByClock = revisionsSkipped === null && reached > revision;
  const reader = file.open();
  if (!dropsLeases) {
    for (const [, value] of recordsOf(reader, Bucket.lease)) {
      const { id, ttlSeconds } = readEtcdLease(value);
      put(leaseKey(leaseIdOf(id)), encodeCounts(ttlSeconds));
    }
    for (const id of lostLeases) put(leaseKey(leaseIdOf(id)), encodeCounts(LOST_LEASE_SECONDS));
  }
  // Otherwise, sign-ins and `--initial-users` wait until every member has reported its version,
  // which a missing member never does. The records of the users may raise the version further.
  if (config.initialMembers.length > 1) {
    put(META.batchVersion, encodeCounts(batchVersionOf(CommandKind.AUTH)));
  }
  const userRecords = usersIn(reader, isByClock ? reached : 0);
  for (const record of users?.change(userRecords) ?? userRecords) put(...record);
  const stored = new EtcdRevision();
  const visiting = reader.visit(Bucket.key, (bytes, key, value, end) => {
    stored.read(bytes, key, value, end);
    if (stored.isMark || (dropsLeases && leasedKeys.has(stored.key()))) return;
    put(revisionKey(stored.main, stored.sub), pairOf(stored));
  });
  for (const _ of visiting) {
    if (store.isOverlayFull) await new Promise<void>((go) => store.whenBelowLimit(go));
  }
  const compacted = reached > revision ? reached : compactRevision;
  if (compacted >= 0) store.put(META.compact, encodeCounts(compacted));
  store.put(META.applied, encodeCounts(FIRST, FIRST, reached));
  store.seal(FIRST);
  await store.sync();
}
