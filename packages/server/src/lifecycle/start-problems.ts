import { constants } from "node:fs";
import { access } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { isError, systemClock } from "@conclave/base";
import { checkOwnPlace } from "../config/initial-cluster.ts";
import type { ServerConfig, ServerOptions } from "../config/options.ts";
import type { EndpointUrl } from "../config/values.ts";
import { Listener } from "../listeners/listener.ts";
import { findDirectoryProblem, profileOf } from "../storage/data-directory.ts";
import { DataDirectoryError } from "../storage/disk/errors.ts";
import { nodeDisk } from "../storage/disk/node-disk.ts";
import { levelDatabases } from "../storage/state/level-database.ts";
import { readTlsFiles } from "../tls/read-tls-files.ts";

/** Settings that hold listen URLs. */
type ListenSetting = keyof ServerOptions & keyof ServerConfig;

/**
 * Finds further reasons why a member cannot start: unusable files, addresses in use, or another member's data directory. Called after a failed
 * start, so that all problems are reported together.
 * @param options the valid options
 * @param isComplete whether all options were valid. If not, a missing option may just be misspelled, so its default is not checked.
 */
export async function findStartProblems(
  config: ServerConfig,
  options: ServerOptions,
  isComplete: boolean,
): Promise<readonly Error[]> {
  const shouldCheck = (setting: keyof ServerOptions): boolean =>
    isComplete || options[setting] !== undefined;
  const urls = (
    [
      "listenClientUrls",
      "listenPeerUrls",
      "listenMetricsUrls",
      "listenClientHttpUrls",
    ] satisfies ListenSetting[]
  )
    .filter(shouldCheck)
    .flatMap((setting) => config[setting]);
  const { clientTls, peerTls, peerClientTls, storage } = config;
  const { path, walPath } = storage.kind === "directory" ? storage : { path: null, walPath: null };
  const checks = [
    ...[clientTls, peerTls, peerClientTls].map((tls) => tls && problemOf(readTlsFiles(tls))),
    ...urls.map((url) => problemOf(listenOnce(url))),
    path !== null && shouldCheck("dataDirectory") ? directoryProblem(path) : null,
    walPath !== null ? writingProblem(resolve(walPath)) : null,
    path !== null && shouldCheck("initialCluster") ? ownPlaceProblem(config, resolve(path)) : null,
  ];
  return (await Promise.all(checks)).filter((problem) => problem !== null);
}

async function directoryProblem(path: string): Promise<Error | null> {
  const found = await findDirectoryProblem(nodeDisk, levelDatabases, path);
  return found ?? writingProblem(path);
}

async function writingProblem(path: string): Promise<Error | null> {
  const refusal = await problemOf(access(await existingPartOf(path), constants.W_OK));
  return (
    refusal && new DataDirectoryError("UNWRITABLE", `${path} cannot be used: ${refusal.message}`)
  );
}

/** A member with data reads its cluster from the data directory. */
async function ownPlaceProblem(config: ServerConfig, path: string): Promise<Error | null> {
  const profile = await profileOf(nodeDisk, path).catch(() => null);
  if (profile !== null || config.discovery !== null) return null;
  return problemOf((async () => checkOwnPlace(config))());
}

/** The directory itself, or its nearest existing ancestor. */
async function existingPartOf(path: string): Promise<string> {
  const exists = (await problemOf(access(path))) === null;
  return exists || dirname(path) === path ? path : existingPartOf(dirname(path));
}

async function listenOnce(url: EndpointUrl): Promise<void> {
  const listener = await Listener.listen(url, systemClock({ keepsProcessAlive: false }));
  listener.close();
}

function problemOf(attempt: Promise<unknown>): Promise<Error | null> {
  return attempt.then(
    () => null,
    (error: unknown) => (isError(error) ? error : new Error(String(error))),
  );
}
