import { assert } from "@conclave/base";
import { createRpcServer, type RpcServer, type RpcServerOptions } from "@conclave/rpc";
import { VALUE_CACHE_BYTES_MAX_DEFAULT } from "@conclave/state-machine";
import type { ServiceHost } from "../api/services.ts";
import type { AuditLog } from "../auth/audit-log.ts";
import { initialUsersOf } from "../auth/initial-users.ts";
import type { InitialUser } from "../auth/initial-users-file.ts";
import type { ServerConfig } from "../config/options.ts";
import { REQUEST_BYTES_MAX } from "../config/resolve.ts";
import { ClientApi } from "../listeners/client-api.ts";
import { redirectClients } from "../listeners/redirect-clients.ts";
import { Member } from "../member/member.ts";
import type { MemberOptions } from "../member/member-options.ts";
import { CatchUp } from "../member/readiness/catch-up.ts";
import { IdentityProposal } from "../member/readiness/identity-proposal.ts";
import type { Capacity } from "../member/resources/capacity.ts";
import { limitsInForce } from "../member/resources/limits-in-force.ts";
import { DEFAULT_LOG_LIMITS } from "../member/resources/log-truncator.ts";
import { PEER_SERVER_LIMITS } from "../peer/peer-channels.ts";
import { DIRECT_BYTES_MAX } from "../storage/disk/direct-file.ts";
import { GROUP_BYTES_USUAL } from "../storage/log/wal.ts";
import { GROUP_BODY_BYTES_MAX } from "../storage/log/wal-format.ts";
import type { MemberProfile } from "../storage/member-profile.ts";
import { closedUntilPeers } from "./closed-peer-port.ts";

// These constants are in layers that do not import each other.
assert(GROUP_BYTES_USUAL <= DIRECT_BYTES_MAX, "a full group of the log must be one direct write");
assert(
  2 * REQUEST_BYTES_MAX <= GROUP_BODY_BYTES_MAX,
  "the largest request must fit a group of the log",
);

/** The disk, network, clock and randomness of a member. They are either real or simulated. */
export interface MemberHost
  extends Omit<ServiceHost, "auditLog">,
    Pick<MemberOptions, "clock" | "defer" | "prng" | "initialRevision" | "onFatal" | "onRemoved"> {
  readonly disk: Pick<MemberOptions, "storage" | "diskSpace" | "diskAlarmMark" | "ballast">;
  readonly network: Pick<MemberOptions, "dial" | "clientUrls" | "peerUrls" | "listedPeerUrls">;
  readonly capacity: Capacity;
  /** Whether peers are refused until one has been added. Default: false. */
  readonly closesPeerPort?: boolean;
  /** Called only if the cluster has never had users. Null if none are configured. */
  readonly readInitialUsers: (() => Promise<readonly InitialUser[]>) | null;
  /** Creates the file, so it is called only once the state and the users have been accepted. */
  readonly openAuditLog: (() => Promise<AuditLog>) | null;
  /** Draws the id that this member proposes for the cluster's identity. */
  readonly drawIdentityId: () => bigint;
}

/** Limits that have no flag. The simulator lowers them, so that short runs reach them. */
export interface InternalLimits {
  readonly member?: Pick<MemberOptions, "raft" | "logLimits" | "valueCacheBytesMax">;
  readonly peers?: RpcServerOptions["limits"];
  readonly clients?: RpcServerOptions["limits"];
}

/** A member with its services. The caller passes connections to its two servers, and starts it. */
export interface AssembledMember {
  readonly member: Member;
  readonly peerServer: RpcServer;
  readonly clientApi: ClientApi;
  readonly catchUp: CatchUp;
  /** Resolves when the member has published its URLs, and serves all calls. */
  readonly ready: Promise<void>;
}

/**
 * Puts a member together, for `startServer` and for the simulator. Everything that a peer or a
 * gRPC client can observe belongs here, so that the simulator tests it.
 * @throws MemberRemoved; ConfigError for unusable initial users or an unusable audit log
 */
export async function assembleMember(
  config: ServerConfig,
  profile: MemberProfile,
  host: MemberHost,
  limits: InternalLimits = {},
): Promise<AssembledMember> {
  const { clock, defer, logger, capacity } = host;
  const { memoryBytes } = capacity;
  if (memoryBytes !== Infinity) {
    logger.info("memory limits", { memoryBytes, ...limitsInForce(config, capacity.limits) });
  }
  const member = await Member.create({ ...optionsOf(config, profile, host), ...limits.member });

  const users = await initialUsersOf(host.readInitialUsers, member, logger, host.onFatal);
  const auditLog = host.openAuditLog && (await host.openAuditLog());
  const proposal = new IdentityProposal(member, profile.parent, host.drawIdentityId, logger);
  const startsWithState = member.state.machine.appliedIndex > 0;
  const catchUp = new CatchUp(member.consensus, startsWithState, users, proposal);
  member.onTick(() => proposal.onTick());
  member.onTick(() => catchUp.check());
  const ready = member.membership.published.then(() => {
    catchUp.check();
    return catchUp.done;
  });

  const peerServer = createRpcServer({
    clock,
    atTurnEnd: defer,
    limits: { ...PEER_SERVER_LIMITS, ...limits.peers },
  });
  member.registerPeerMethods(
    host.closesPeerPort ? closedUntilPeers(peerServer, member) : peerServer,
  );
  redirectClients(peerServer, "members", host.network.clientUrls);
  const clientApi = new ClientApi({
    config,
    member,
    catchUp,
    host: { ...host, auditLog },
    limits: limits.clients,
  });
  return { member, peerServer, clientApi, catchUp, ready };
}

function optionsOf(config: ServerConfig, profile: MemberProfile, host: MemberHost): MemberOptions {
  const { disk, network, clock, defer, prng, logger, capacity, onFatal, onRemoved } = host;
  return {
    ...disk,
    ...network,
    clock,
    defer,
    prng,
    logger,
    capacity,
    onFatal,
    onRemoved,
    id: profile.memberId,
    clusterId: profile.clusterId,
    name: profile.name,
    founders: profile.members,
    contacts: profile.contacts ?? [],
    clusterToken: config.initialClusterToken,
    initialRevision: host.initialRevision,
    strictReconfigCheck: config.strictReconfigCheck,
    maxLearners: config.maxLearners,
    heartbeatIntervalMs: config.heartbeatIntervalMs,
    electionTimeoutMs: config.electionTimeoutMs,
    preVote: config.preVote,
    snapshotCount: config.snapshotCount,
    logLimits: {
      ...DEFAULT_LOG_LIMITS,
      cutBytes: capacity.cacheBytes(DEFAULT_LOG_LIMITS.cutBytes),
      spanBytes: capacity.cacheBytes(DEFAULT_LOG_LIMITS.spanBytes),
      neededBytesMax: capacity.bufferBytes(DEFAULT_LOG_LIMITS.neededBytesMax),
    },
    valueCacheBytesMax: capacity.cacheBytes(VALUE_CACHE_BYTES_MAX_DEFAULT),
    quotaBytes: config.quotaBackendBytes,
    indexBytesMax: limitsInForce(config, capacity.limits).indexBytesMax,
    historyRetention: config.historyRetention,
    watchResponseBytesMax: limitsInForce(config, capacity.limits).bufferBytesMax,
    watchProgressIntervalMs: config.watchProgressNotifyIntervalMs,
    slowRequestMs: config.warningApplyDurationMs,
  };
}
