/** The parts of a member, for `@conclave/testing`, which supplies its own clock, randomness, disk and network. No semver. */
export type { InitialUser } from "./auth/initial-users-file.ts";
export type { Secrets } from "./auth/secrets.ts";
export type { ServerConfig } from "./config/options.ts";
export { resolveServerConfig } from "./config/resolve.ts";
export {
  type AssembledMember,
  assembleMember,
  type InternalLimits,
  type MemberHost,
} from "./lifecycle/assemble-member.ts";
export { Member as MemberNode } from "./member/member.ts";
export type { MembershipRequest } from "./member/membership/membership-rules.ts";
export { JOIN_WAIT_MS, JoinTimeout, MemberRemoved } from "./member/membership/own-membership.ts";
export { Capacity, UNLIMITED_HOST } from "./member/resources/capacity.ts";
export { encodeRestartEntry } from "./member/state/restart-revision.ts";
export { type Logger, silentLogger } from "./observe/logger.ts";
export { PEER_BACKOFF } from "./peer/peer-channels.ts";
export type { PeerCaller } from "./peer/peer-connection.ts";
export { PeerHeader, PeerPath, parseId } from "./peer/peer-protocol.ts";
export { reportingRefusals } from "./peer/refusal-dial.ts";
export { knownPeersFile, recordBoot } from "./storage/boot-record.ts";
export type { Disk, DiskFile } from "./storage/disk/disk.ts";
export { type CrashMode, DiskImage, type DiskOperation } from "./storage/disk/disk-image.ts";
export { DataDirectoryError, StorageFailure, WalCorruption } from "./storage/disk/errors.ts";
export { MemoryDisk, systemError } from "./storage/disk/memory-disk.ts";
export { membersOfState } from "./storage/find-state.ts";
export {
  decodeGroupHeader,
  decodeSegmentHeader,
  GROUP_HEADER_BYTES,
  groupStride,
  SEGMENT_HEADER_BYTES,
} from "./storage/log/wal-format.ts";
export { DAMAGED_SUFFIX } from "./storage/log/wal-segments.ts";
export type { StorageOptions } from "./storage/open-log.ts";
export { openLog, type RecoveredMember } from "./storage/open-log.ts";
export { MemberStorage, type StoragePlace } from "./storage/recovery.ts";
export {
  firstRecordsOf,
  type HeldRecords,
  type KeyRange,
  recordsInMemory,
} from "./storage/state/held-records.ts";
export type { LevelBatch, LevelDatabase } from "./storage/state/level-database.ts";
export { LevelStore } from "./storage/state/level-store.ts";
export type { DurableStateStore, StateSnapshot } from "./storage/state/state-store.ts";
export { dropStoredDigests } from "./storage/state/write-chain.ts";
export { TokenFile } from "./storage/token-file.ts";
