import { systemClock } from "@conclave/base";
import type { MemberId } from "@conclave/raft";
import { startBackups } from "../backup/start-backups.ts";
import { bootstrap } from "../bootstrap/bootstrap.ts";
import { findLatestBackups, refusalOfOutdatedData } from "../bootstrap/outdated-data.ts";
import { SecondClusterCheck } from "../bootstrap/second-cluster.ts";
import type { ServerOptions } from "../config/options.ts";
import { resolveServerConfig } from "../config/resolve.ts";
import { ClientListeners } from "../listeners/client-listeners.ts";
import { Listeners } from "../listeners/listeners.ts";
import type { Member } from "../member/member.ts";
import type { Logger } from "../observe/logger.ts";
import { MetricsRegistry } from "../observe/metrics.ts";
import { peerDial } from "../peer/peer-channels.ts";
import { Boundary } from "../reporting/boundary.ts";
import { StateCorruption } from "../storage/disk/errors.ts";
import type { MemberProfile } from "../storage/member-profile.ts";
import { registerCertificateMetrics } from "../tls/certificate-metrics.ts";
import { type AssembledMember, assembleMember, type MemberHost } from "./assemble-member.ts";
import { hasPeerSettings } from "./closed-peer-port.ts";
import { registerDiskMetrics } from "./disk-metrics.ts";
import { Failure } from "./failure.ts";
import type { Joining, RejoinableServer } from "./rejoining-server.ts";
import { type OpenParts, stopMember } from "./stop-member.ts";
import { openSystemHost, type Program, type Startup } from "./system-host.ts";

/** Starts a member on this machine. Nothing is left open if that fails. */
export async function startMember(
  program: Program,
  options: ServerOptions,
  logger: Logger,
  joining: Joining = {},
): Promise<RejoinableServer> {
  const config = resolveServerConfig(options);
  const clock = systemClock({ keepsProcessAlive: true });
  const failure = new Failure(logger, config.rejoinWithoutData);
  // The ports come first, so that one in use is reported before anything has changed.
  const listeners = await Listeners.open(config, clock, logger, program.resources);
  const parts: OpenParts = { listeners };
  const startup = { ...program, config, clock, logger, failure, parts };
  try {
    const services = { dial: peerDial(parts.listeners.peerTls), clock, logger, ...joining };
    const profile = await bootstrap(config, options, services);
    const secondCluster = await SecondClusterCheck.begin(config, profile, services);

    const { host, assembled } = await openMember(startup, profile, !hasPeerSettings(options));
    parts.assembled = assembled;
    const { member, ready } = assembled;
    await secondCluster.beforeAnswering(member.consensus.raft);

    if (member.membership.isAlone && host.disk.storage.wal.lastIndex > 0) {
      await refuseOutdatedData(startup, assembled, profile.name);
    }

    servePeers(startup, assembled);
    await secondCluster.finish();
    const boundary = new Boundary(clock, logger);
    const metrics = new MetricsRegistry((error) => boundary.record("metrics", error));
    boundary.registerMetric(metrics);
    await startUpkeep(startup, assembled, profile.name, metrics);
    serveClients(startup, assembled, host.network.clientUrls, metrics, boundary);

    member.start();
    // A single member is ready almost at once. Any other may have to wait for its peers.
    if (member.membership.isAlone) await failure.race(ready);
    return new Server(parts, assembled, failure.happened);
  } catch (error) {
    await stopMember(parts, failure.happened);
    throw error;
  }
}

/**
 * Some damage shows only when the state is loaded. The files are then opened again, which repairs
 * or refuses them. A separate check would read every healthy state twice.
 */
async function openMember(
  startup: Startup,
  profile: MemberProfile,
  closesPeerPort: boolean,
  stateDamage?: StateCorruption,
): Promise<{ readonly host: MemberHost; readonly assembled: AssembledMember }> {
  const { config, failure, parts } = startup;
  const host = { ...(await openSystemHost(startup, profile, stateDamage)), closesPeerPort };
  try {
    return { host, assembled: await failure.race(assembleMember(config, profile, host)) };
  } catch (error) {
    if (!(error instanceof StateCorruption) || stateDamage !== undefined) throw error;
    await parts.held?.close();
    await parts.storage?.close();
    delete parts.held;
    delete parts.storage;
    return openMember(startup, profile, closesPeerPort, error);
  }
}

/**
 * A member with peers is rejected by them if its directory is an old copy. A sole member has only
 * its backups as evidence. Its revision is known once it has applied its log.
 */
async function refuseOutdatedData(
  { config, logger, failure }: Startup,
  { member, catchUp }: AssembledMember,
  storedName: string,
): Promise<void> {
  if (config.backupSchedule === null) return;
  const latest = await findLatestBackups(config.backupSchedule, [config.name, storedName], logger);
  catchUp.require(() => {
    const refusal = refusalOfOutdatedData(member.state.machine, latest);
    if (refusal !== null) failure.report(refusal);
    return refusal === null;
  });
}

function servePeers({ parts }: Startup, { peerServer }: AssembledMember): void {
  for (const listener of parts.listeners.peer) {
    listener.serve({
      onHttp2: (socket, firstBytes) => peerServer.acceptSocket(socket, firstBytes),
      onHttp1: (socket) => socket.destroy(),
    });
  }
}

/** Starts the backups, and the monitoring of certificates, the audit log and the disks. */
async function startUpkeep(
  { config, logger, parts }: Startup,
  { member, catchUp }: AssembledMember,
  storedName: string,
  metrics: MetricsRegistry,
): Promise<void> {
  const { listeners, auditLog } = parts;
  registerCertificateMetrics(metrics, listeners.certificates);
  member.onTick((nowMs) => {
    for (const certificate of listeners.certificates) certificate.onTick(nowMs);
  });
  if (auditLog !== undefined) {
    const help = "1 while the audit log cannot be written.";
    const name = "conclave_audit_log_failing";
    metrics.add({ name, type: "gauge", help }, () => Number(auditLog.isFailing));
  }
  parts.backups = await startBackups(config, storedName, member, catchUp, logger, metrics);
  registerDiskMetrics(metrics, config, parts.backups?.room);
}

function serveClients(
  { config, logger, parts }: Startup,
  { member, catchUp, clientApi }: AssembledMember,
  clientUrls: readonly string[],
  metrics: MetricsRegistry,
  boundary: Boundary,
): void {
  const { listeners } = parts;
  const options = { config, clientUrls, member, catchUp, clientApi, metrics, boundary, logger };
  parts.clientListeners = new ClientListeners({ ...options, slots: listeners.slots });
  parts.clientListeners.open(listeners.client, listeners.metrics, listeners.http);
}

class Server implements RejoinableServer {
  readonly clientUrls: readonly string[];
  readonly peerUrls: readonly string[];
  readonly metricsUrls: readonly string[];
  readonly clientHttpUrls: readonly string[];
  readonly ready: Promise<void>;
  readonly failed: Promise<Error>;
  readonly #parts: OpenParts;
  readonly #member: Member;
  #closing: Promise<void> | null = null;

  constructor(parts: OpenParts, { member, ready }: AssembledMember, failed: Promise<Error>) {
    this.#parts = parts;
    this.#member = member;
    this.clientUrls = parts.listeners.client.map(({ urlText }) => urlText);
    this.peerUrls = parts.listeners.peer.map(({ urlText }) => urlText);
    this.metricsUrls = parts.listeners.metrics.map(({ urlText }) => urlText);
    this.clientHttpUrls = parts.listeners.http.map(({ urlText }) => urlText);
    this.ready = ready;
    this.failed = failed;
  }

  get refusedBlank(): MemberId | null {
    const { peers, id } = this.#member;
    return peers.isBlank ? id : null;
  }

  close(): Promise<void> {
    this.#closing ??= stopMember(this.#parts, this.failed);
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
