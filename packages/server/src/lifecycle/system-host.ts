/** The real disk, network, clock and randomness of a member. The simulator has its own. */
import { randomBytes } from "node:crypto";
import { join, resolve } from "node:path";
import { type Clock, seededPrng } from "@conclave/base";
import { eventLoopTurn } from "@conclave/rpc";
import { AuditLog } from "../auth/audit-log.ts";
import { readInitialUsers } from "../auth/initial-users-file.ts";
import { Passwords } from "../auth/passwords.ts";
import { systemSecrets } from "../auth/secrets.ts";
import { prepareDisk, startDiskThread } from "../bootstrap/prepare-disk.ts";
import type { ServerConfig } from "../config/options.ts";
import { isEncrypted } from "../config/values.ts";
import { withPort } from "../listeners/listener.ts";
import { drawIdentityId } from "../member/readiness/identity-number.ts";
import { restartRevision } from "../member/state/restart-revision.ts";
import type { HostResources } from "../observe/host-resources.ts";
import { isFileOutput, pathOfOutput } from "../observe/log-outputs.ts";
import type { Logger } from "../observe/logger.ts";
import { markForced } from "../offline/force-new-cluster.ts";
import { peerChannels } from "../peer/peer-channels.ts";
import { MEMBER } from "../storage/data-directory.ts";
import type { StateCorruption } from "../storage/disk/errors.ts";
import { diskSpaceOf, nodeDisk } from "../storage/disk/node-disk.ts";
import { DiskAlarmMark } from "../storage/disk-alarm-mark.ts";
import { HeldDirectory } from "../storage/held-directory.ts";
import { placeLog } from "../storage/log-place.ts";
import type { MemberProfile } from "../storage/member-profile.ts";
import type { StorageOptions } from "../storage/open-log.ts";
import { openStorage, openVolatileStorage } from "../storage/recovery.ts";
import type { MemberHost } from "./assemble-member.ts";
import type { Failure } from "./failure.ts";
import type { OpenParts } from "./stop-member.ts";

/** The process in which a member runs. */
export interface Program {
  readonly resources: HostResources;
  /** Whether it was invoked as `etcd`, whose scripts and tests expect the first revision to be 1. */
  readonly isEtcd: boolean;
}

/** What the steps of a start share. */
export interface Startup extends Program {
  readonly config: ServerConfig;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly failure: Failure;
  readonly parts: OpenParts;
}

/** Opens the member's files, and adds them to `parts`. @throws DataDirectoryError, ConfigError */
export async function openSystemHost(
  startup: Startup,
  profile: MemberProfile,
  stateDamage?: StateCorruption,
): Promise<MemberHost> {
  const { config, clock, logger, failure, parts } = startup;
  const { auditLogFile, initialUsersFile: usersFile, bcryptCost } = config;
  const defer = eventLoopTurn(() => parts.listeners.accepts.maybeExtendTurn());
  const disk = await openDisk(startup, {
    identity: profile,
    stateDamage,
    clock,
    onFatal: failure.report,
    onRepair: (message) => logger.warn(message),
    // Writing the log may block the event loop, so send this turn's other output first.
    schedule: (task) => defer(() => defer(task)),
  });
  return {
    disk,
    network: networkOf(startup, defer),
    clock,
    wallMs: Date.now,
    defer,
    prng: seededPrng(randomBytes(6).readUIntBE(0, 6)),
    // The fences of a new cluster must exceed those of any cluster that it replaces.
    initialRevision: startup.isEtcd ? undefined : () => restartRevision(1, Date.now()),
    secrets: systemSecrets(),
    drawIdentityId: () => drawIdentityId(Date.now()),
    readInitialUsers:
      usersFile === null ? null : () => readInitialUsers(usersFile, new Passwords(bcryptCost)),
    capacity: parts.listeners.capacity,
    logger,
    openAuditLog: auditLogFile === null ? null : () => openAuditLog(startup, auditLogFile),
    onFatal: failure.report,
    onRemoved: failure.reportRemoval,
  };
}

async function openAuditLog(
  { config, clock, logger, parts }: Startup,
  path: string,
): Promise<AuditLog> {
  // The member's log keeps its file open, so it would go on writing to one that was rotated away.
  const isShared = config.logOutputs.some(
    (output) => isFileOutput(output) && resolve(pathOfOutput(output)) === resolve(path),
  );
  if (isShared && config.logRotation !== null) {
    logger.warn(
      `the audit log does not count toward the size at which ${path} is rotated, because that file is also in --log-outputs; give the audit log its own file`,
    );
  }
  parts.auditLog = await AuditLog.open(path, clock, logger, isShared ? null : config.logRotation);
  return parts.auditLog;
}

async function openDisk(startup: Startup, options: StorageOptions): Promise<MemberHost["disk"]> {
  const { config, resources, logger, failure, parts } = startup;
  if (config.storage.kind === "memory") {
    parts.storage = await failure.race(openVolatileStorage(options));
    return { storage: parts.storage };
  }
  const { path, walPath } = config.storage;
  const prepared = await prepareDisk(path, logger);
  const opening = openStorage(path, {
    ...options,
    ...prepared?.storage,
    ...(walPath !== null && { placeLog: (at) => placeLog(at, walPath) }),
    thread: startDiskThread(resources, logger),
    oversizedWriteBytes: resources.memoryBytes / 4,
  });
  parts.storage = await failure.race(opening);
  const held = await HeldDirectory.open(join(path, MEMBER));
  parts.held = held;
  if (config.forceNewCluster) await markForced(path);
  return {
    storage: parts.storage,
    diskSpace: async () => {
      const loss = await held.findLoss();
      if (loss !== null) {
        failure.report(loss);
        parts.assembled?.member.stop();
      }
      const [stateVolume, logVolume] = await Promise.all([
        diskSpaceOf(path),
        diskSpaceOf(join(path, MEMBER, "wal")),
      ]);
      const isLogFuller = logVolume.availableBytes < stateVolume.availableBytes;
      return isLogFuller ? { ...logVolume, stateVolume } : stateVolume;
    },
    diskAlarmMark: await DiskAlarmMark.open(nodeDisk, join(path, MEMBER)),
    ...(prepared && { ballast: prepared.ballast }),
  };
}

function networkOf(
  { config, clock, parts }: Startup,
  defer: MemberHost["defer"],
): MemberHost["network"] {
  const { client, peer, peerTls } = parts.listeners;
  const { advertiseClientUrls, initialAdvertisePeerUrls: urls, listenPeerUrls } = config;
  // After a move to TLS, the settings may still name a plaintext URL, which no peer must use.
  const usable = (all: typeof urls): typeof urls =>
    listenPeerUrls.every(isEncrypted) ? all.filter(isEncrypted) : all;
  return {
    dial: peerChannels(peerTls, clock, defer),
    clientUrls: advertiseClientUrls.map((url) => withPort(url, client[0]?.port ?? 0)),
    peerUrls: usable(urls).map((url) => withPort(url, peer[0]?.port ?? 0)),
    listedPeerUrls: new Map(
      config.initialMembers.map(({ name, peerUrls }) => [
        name,
        usable(peerUrls).map(({ text }) => text),
      ]),
    ),
  };
}
