import { whyUnsupported } from "@conclave/base";
import { checkNames } from "../config/check-kinds.ts";
import { electionTimeoutWarningOf } from "../config/election-timeout.ts";
import type { ServerConfig, ServerOptions } from "../config/options.ts";
import { resolveServerConfig } from "../config/resolve.ts";
import { refuseUnusedOptions, unusedSettingsOf } from "../config/unused-settings.ts";
import { embeddedResources, type HostResources } from "../observe/host-resources.ts";
import { type Logger, silentLogger } from "../observe/logger.ts";
import { embeddedLog } from "../process/embedded-log.ts";
import { CAN_SYNC_DIRECTORIES } from "../storage/disk/node-disk.ts";
import { RejoiningServer } from "./rejoining-server.ts";
import type { RunningServer } from "./running-server.ts";
import { startMember } from "./start-member.ts";

export type { RunningServer } from "./running-server.ts";

/** What a program can supply to {@link startServer} besides its options. */
export interface ServerServices {
  /**
   * Receives the server's log. Default: the log is written to `logOutputs`, or discarded if that is
   * not set either.
   */
  readonly logger?: Logger | undefined;
  /** Given if the member has the process to itself. @internal */
  readonly resources?: HostResources | undefined;
  /** Whether the program was invoked as `etcd`. @internal */
  readonly isEtcd?: boolean | undefined;
}

/**
 * Starts a cluster member in this process, with its data in a directory or in memory.
 * @throws TypeError for an option that is unknown or has no effect; ConfigError,
 *   DataDirectoryError, or the error from listening on a port. All resources are released on
 *   failure.
 */
export async function startServer(
  options: ServerOptions = {},
  services: ServerServices = {},
): Promise<RunningServer> {
  if (process.versions.bun !== undefined) {
    throw new Error(
      "a Conclave server cannot run on Bun, whose node:http does not serve existing sockets; " +
        'start it with Node ("conclave serve") and connect to it from Bun',
    );
  }
  const unsupported = whyUnsupported();
  if (unsupported !== null) throw new Error(unsupported);
  checkNames(services, ["logger", "resources", "isEtcd"]);
  const config = resolveServerConfig(options);
  // `conclave serve` reports unused settings itself, by the names under which the user gave them.
  const isEmbedded = services.resources === undefined;
  if (isEmbedded) refuseUnusedOptions(options, config);
  const { rejoinWithoutData, storage } = config;
  const isLogWanted = options.logOutputs !== undefined;
  const logger = services.logger ?? (isLogWanted ? embeddedLog(config) : silentLogger);
  if (isEmbedded) reportUnusedSettings(options, config, logger);
  const timeoutWarning = electionTimeoutWarningOf(config.electionTimeoutMs);
  if (timeoutWarning !== null) logger.warn(timeoutWarning);
  if (storage.kind === "directory" && !CAN_SYNC_DIRECTORIES) reportLimitedDurability(logger);
  const { resources = embeddedResources(), isEtcd = false } = services;
  const start = startMember.bind(null, { resources, isEtcd });
  if (!rejoinWithoutData) return start(options, logger);
  return RejoiningServer.start(options, storage, logger, start);
}

/** A CA that leaves some URLs unprotected is named even without a log. */
function reportUnusedSettings(options: ServerOptions, config: ServerConfig, logger: Logger): void {
  const labels = new Map(Object.keys(options).map((option) => [option, option]));
  for (const warning of unusedSettingsOf(options, config, labels)) {
    if (logger === silentLogger) process.emitWarning(warning, { code: "CONCLAVE_SETTING" });
    else logger.warn(warning);
  }
}

function reportLimitedDurability(logger: Logger): void {
  const warning =
    "Windows cannot sync directories, so a power failure may lose or damage this member's data; " +
    "run production members on Linux";
  if (logger === silentLogger) process.emitWarning(warning, { code: "CONCLAVE_DURABILITY" });
  else logger.warn(warning);
}
