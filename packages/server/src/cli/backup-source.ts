/** How commands find the backup that an operator means. */
import { stat } from "node:fs/promises";
import { basename } from "node:path";
import { type CompleteChain, fetchNewest, newestIn } from "../backup/newest-chain.ts";
import { Remote } from "../backup/rclone.ts";
import { SnapshotDamage } from "../backup/snapshot-damage.ts";
import { isRemote, REMOTE_RULE } from "../config/resolve.ts";
import type { ProcessHost } from "./process-host.ts";
import { UsageError } from "./usage.ts";

const noteTo =
  (host: ProcessHost) =>
  (text: string): void =>
    host.printError(`conclave: ${text}\n`);

function announced(host: ProcessHost, chain: CompleteChain): CompleteChain {
  const { paths, revision } = chain;
  noteTo(host)(`the newest complete backup is ${basename(paths.at(-1)!)}, at revision ${revision}`);
  return chain;
}

/** @returns the path itself, or for a directory the last file of its newest complete chain. @throws SnapshotDamage */
export async function backupAt(host: ProcessHost, path: string): Promise<string> {
  // Opening the file reports why it cannot be read.
  if ((await stat(path).catch(() => null))?.isDirectory() !== true) return path;
  return announced(host, await newestIn(path, noteTo(host))).paths.at(-1)!;
}

/** @throws UsageError, RcloneError */
export async function fetchBackup(
  host: ProcessHost,
  remote: string,
  directory: string,
): Promise<CompleteChain> {
  if (!isRemote(remote)) throw new UsageError(`the place of the backups ${REMOTE_RULE}`);
  try {
    return announced(
      host,
      await fetchNewest(new Remote(remote, host.environment), directory, noteTo(host)),
    );
  } catch (error) {
    throw error instanceof SnapshotDamage ? new UsageError(error.message) : error;
  }
}
