import type { RpcServer } from "@conclave/rpc";
import type { AuditLog } from "../auth/audit-log.ts";
import { authenticationOf } from "../auth/authentication.ts";
import type { Callers } from "../auth/callers.ts";
import type { Secrets } from "../auth/secrets.ts";
import type { ServerConfig } from "../config/options.ts";
import type { Member } from "../member/member.ts";
import { limitsInForce } from "../member/resources/limits-in-force.ts";
import type { Logger } from "../observe/logger.ts";
import { rateLimited } from "../observe/rate-limited.ts";
import { registerAuthService } from "./auth-service.ts";
import { registerClusterService } from "./cluster-service.ts";
import { registerElectionService } from "./election-service.ts";
import { FailoverService } from "./failover-service.ts";
import { HealthService } from "./health-service.ts";
import { registerKvService } from "./kv-service.ts";
import { createLayers, type HoldingLayers, type LayersOptions } from "./layers.ts";
import { registerLeaseService } from "./lease-service.ts";
import { registerLockService } from "./lock-service.ts";
import { registerMaintenanceService } from "./maintenance-service.ts";
import { MemberClient } from "./member-client.ts";
import { ProtectedMode } from "./protected-mode.ts";
import { QueueCleanup } from "./queue-cleanup.ts";
import { registerWatchService } from "./watch-service.ts";
import { WriteQueue } from "./write-queue.ts";

/** What the services need from the machine, which may be simulated. */
export interface ServiceHost {
  readonly logger: Logger;
  readonly auditLog: AuditLog | null;
  /** The time that clients compare their clocks with. Null: like etcd, the member sends none. */
  readonly wallMs: (() => number) | null;
  readonly secrets: Secrets;
}

/** Registers all client services of a member, behind the layers of layers.ts. */
export function registerServices(
  server: RpcServer,
  member: Member,
  catchUp: LayersOptions["catchUp"],
  config: ServerConfig,
  host: ServiceHost,
): Services {
  const { logger, auditLog, wallMs } = host;
  const { keysMax, copiedBytesMax, bufferBytesMax } = limitsInForce(config, member.capacity.limits);
  const limits = {
    requestBytesMax: config.maxRequestBytes,
    txnOpsMax: config.maxTxnOps,
    requestKeysMax: keysMax,
    responseBytesMax: config.maxResponseBytes,
    bufferBytesMax,
  };
  const { machine, defer } = member.state;
  const writes = new WriteQueue({
    machine,
    consensus: member.consensus,
    whenLoaded: (callback) => member.state.whenLoaded(callback),
    costMax: limits.requestKeysMax,
    copiedBytesMax,
    defer,
  });
  const { callers, passwords, signIn } = authenticationOf(config, member, host, catchUp.done);
  const { electionTimeoutMs, trustNetwork } = config;
  const protectedMode = new ProtectedMode({
    trustNetwork,
    listenClientUrls: config.listenClientUrls,
    users: machine.users,
    catchUp,
    logger: rateLimited(logger, member.clock),
  });
  const layers = createLayers({
    server,
    member,
    catchUp,
    callers,
    auditLog,
    electionTimeoutMs,
    protectedMode,
  });
  const { methods, guard } = layers;
  const client = new MemberClient(member, limits);
  registerKvService(methods, member, limits, writes, layers.admission, wallMs);
  registerWatchService(methods, member, callers);
  registerLeaseService(methods, member, guard, writes);
  new FailoverService(member, logger).register(methods, server);
  const cleanup = new QueueCleanup(member.clock);
  member.onTick((nowMs) => cleanup.onTick(nowMs));
  registerLockService(methods, client, cleanup);
  registerElectionService(methods, client, cleanup);
  registerClusterService(methods, member, guard);
  registerMaintenanceService(methods, member, {
    version: config.emulatedVersion,
    quotaBytes: config.quotaBackendBytes,
  });
  const health = new HealthService(
    () => member.health.refusal === null && member.health.stall.stage === null,
  );
  health.register(methods);
  member.onTick(() => health.onTick());
  registerAuthService(methods, { member, passwords, signIn });
  return { ...layers, callers };
}

/** What the listeners need of the services. */
export interface Services extends HoldingLayers {
  readonly callers: Callers;
}
