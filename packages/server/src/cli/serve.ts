import { resolve } from "node:path";
import { isError, systemClock } from "@conclave/base";
import { version } from "../../package.json";
import type { ReadSettings } from "../config/command-line.ts";
import type { ServerConfig, ServerOptions } from "../config/options.ts";
import { type Resolution, resolveAsFarAsPossible } from "../config/resolve.ts";
import { unusedSettingsOf } from "../config/unused-settings.ts";
import { ConfigError } from "../config/values.ts";
import type { Logger } from "../observe/logger.ts";
import { type ExitCode, exitCodes, refusalOf, refusalsOf } from "../process/exit.ts";
import { MemberLog } from "../process/member-log.ts";
import type { ProcessHost } from "../process/process-host.ts";
import { DataDirectoryError } from "../storage/disk/errors.ts";
import { findRootFile, restoreOwners } from "../storage/disk/file-owner.ts";
import { withEtcdDirectory } from "./etcd-directory.ts";
import { readSettings } from "./read-settings.ts";
import { settingsShown } from "./settings-shown.ts";
import { readyText } from "./texts.ts";

/** A member that runs in this process. */
export interface StoppableServer {
  /** With the ports that were actually bound. */
  readonly clientUrls: readonly string[];
  readonly peerUrls: readonly string[];
  /** Resolves when the member serves clients. */
  readonly ready: Promise<void>;
  /** Resolves with the cause if the member has to stop. */
  readonly failed: Promise<Error>;
  /** Transfers leadership, flushes and stops. */
  close(): Promise<void>;
}

export type StartServer = (
  options: ServerOptions,
  services: { readonly logger: Logger; readonly isEtcd: boolean | undefined },
) => Promise<StoppableServer>;

/** See `findStartProblems`. */
export type FindStartProblems = (
  config: ServerConfig,
  options: ServerOptions,
  isComplete: boolean,
) => Promise<readonly Error[]>;

/** `conclave serve`. */
export async function serve(
  host: ProcessHost,
  args: readonly string[],
  start: StartServer,
  findStartProblems: FindStartProblems,
): Promise<ExitCode> {
  let onSecondSignal: (signal: string) => void = () => {};
  const stopSignal = firstStopSignal(host, (signal) => onSecondSignal(signal));
  const read = withEtcdDirectory(await readSettings(args, host.environment));
  // Programs that start etcd know only its flags, so they cannot ask for an open network.
  const defaults = host.isEtcd ? { trustNetwork: true } : {};
  const settings = { ...read, options: { ...defaults, ...read.options } };
  const resolution = resolveAsFarAsPossible(settings.options);
  const { log, problems } = openLog(host, resolution);
  onSecondSignal = (signal) =>
    log.logger.warn("received a second signal; stopping at once", { signal });
  const refuse = (errors: readonly unknown[]): ExitCode => {
    log.refuse(refusalsOf(errors, settings.labels));
    return refusalOf(errors[0]).exitCode;
  };
  const wrong = [...settings.problems, ...resolution.problems, ...problems];
  if (wrong.length > 0) {
    const others = await findStartProblems(resolution.config, resolution.options, false);
    return refuse([...wrong, ...others]);
  }
  const { storage } = resolution.config;
  const dataPath = storage.kind === "directory" ? storage.path : null;
  try {
    return await run(host, start, settings, resolution.config, log, stopSignal);
  } catch (error) {
    const isRefused = refusalOf(error).exitCode === exitCodes.refused;
    const others = isRefused
      ? await findStartProblems(resolution.config, settings.options, true)
      : [];
    const advice = dataPath === null ? null : await findRootFile(dataPath);
    const causes = advice === null ? [] : [new DataDirectoryError("UNWRITABLE", advice)];
    return refuse([error, ...others, ...causes]);
  } finally {
    // In a container, root may lack the capability, and the member must still stop normally.
    if (dataPath !== null) await restoreOwners(dataPath).catch(() => {});
  }
}

function openLog(host: ProcessHost, { config }: Resolution) {
  const clock = systemClock({ keepsProcessAlive: false });
  try {
    return { log: MemberLog.open(host, clock, config), problems: [] };
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const log = MemberLog.open(host, clock, { ...config, logOutputs: ["stderr"] });
    return { log, problems: [error] };
  }
}

/** Starts the member, reports readiness, and stops it on the first signal. A second signal ends the process. */
async function run(
  host: ProcessHost,
  start: StartServer,
  { options, labels, warnings }: ReadSettings,
  config: ServerConfig,
  log: MemberLog,
  stopSignal: Promise<string>,
): Promise<ExitCode> {
  const { logger } = log;
  const { storage, name } = config;
  const dataDirectory = storage.kind === "directory" ? resolve(storage.path) : null;
  logger.info(`starting conclave ${version}`, {
    name,
    dataDirectory,
    clientUrls: config.listenClientUrls.map(({ text }) => text),
    peerUrls: config.listenPeerUrls.map(({ text }) => text),
    settings: settingsShown(options),
  });
  // Ignored settings are reported at every log level.
  const unused = unusedSettingsOf(options, config, labels);
  for (const warning of [...warnings, ...unused]) log.unfiltered.warn(warning);
  host.onUncaughtError((error) => {
    const cause = isError(error) ? error : new Error(String(error));
    logger.fatal("unexpected error; stopping at once", { error: cause });
    host.exit(exitCodes.failed);
  });
  host.onStrayOutput((text) =>
    logger.warn("unexpected output from Node.js or a library", { text }),
  );
  const server = await start(options, { logger, isEtcd: host.isEtcd });
  host.stopWaitingForFiles();
  const { clientUrls, peerUrls } = server;
  void server.ready.then(() => {
    const hasConsole = config.enableGrpcGateway && config.listenClientHttpUrls.length === 0;
    const facts = { name, dataDirectory, clientUrls, peerUrls, hasConsole };
    if (log.isText && host.isTerminal) host.printLine(readyText(facts));
    else logger.info("ready to serve clients", { name, dataDirectory, clientUrls, peerUrls });
    host.tellServiceManager((problem) =>
      logger.warn("could not notify systemd that this member is ready", { problem }),
    );
  });
  const end = await Promise.race([stopSignal, server.failed]);
  // After a failure nothing is flushed or transferred: writes that cannot be stored must not be acknowledged.
  const isRemoved = isError(end) && end.name === "MemberRemoved";
  if (isError(end) && !isRemoved) return exitCodes.failed;
  logger.info("stopping", { reason: isRemoved ? "removed from the cluster" : end });
  await server.close();
  logger.info("stopped");
  return exitCodes.succeeded;
}

/** Under `npm start`, one Ctrl-C arrives twice: from the terminal, and a millisecond later from npm. Signals within this interval count as one. */
const SAME_SIGNAL_MS = 250;

function firstStopSignal(host: ProcessHost, onSecond: (signal: string) => void): Promise<string> {
  return new Promise((resolve) => {
    let firstMs: number | undefined;
    host.onStopSignal((signal) => {
      if (firstMs === undefined) {
        firstMs = host.nowMs();
        resolve(signal);
      } else if (host.nowMs() - firstMs > SAME_SIGNAL_MS) {
        onSecond(signal);
        host.exit(exitCodes.failed);
      }
    });
  });
}
