import { readdir } from "node:fs/promises";
import { dirname } from "node:path";
import { type BackupName, backupsAmong, memberInName } from "../backup/backup-names.ts";
import { Remote } from "../backup/rclone.ts";
import type { ServerConfig } from "../config/options.ts";
import { ConfigError } from "../config/values.ts";
import { errorCode, textOf } from "../storage/disk/errors.ts";

/** rclone itself waits five minutes for a server that has accepted the connection. */
const LIST_TIMEOUT_MS = 30_000;

export interface BackupFinding {
  /** For the operator. */
  readonly text: string;
  /** Whether this member itself wrote a backup. */
  readonly hasRun: boolean;
}

/** Looks for evidence of an earlier cluster. @throws ConfigError */
export async function findBackups({
  backupSchedule,
  initialMembers,
  name,
}: ServerConfig): Promise<BackupFinding | null> {
  if (backupSchedule === null) return null;
  const { directory, copyTo } = backupSchedule;
  const members = initialMembers.map((member) => memberInName(member.name));
  const isListed = ({ member }: BackupName): boolean => members.includes(member);
  const findingIn = (place: string, backups: readonly BackupName[]): BackupFinding | null => {
    if (backups.length === 0) return null;
    const hasRun = backups.some(({ member }) => member === memberInName(name));
    const listed = backups.findLast(isListed);
    const whose = listed === undefined ? "of a member with another name" : "of this cluster";
    const example = (listed ?? backups.at(-1)!).name;
    return { text: `${place} has backups ${whose}, such as ${example}`, hasRun };
  };
  const names = await namesIn(directory).catch((error: unknown) => {
    throw new ConfigError("snapshotDirectory", `cannot be used: ${textOf(error)}`);
  });
  // A member that is named after its machine has another name once that is replaced.
  const local = findingIn(directory, backupsAmong(names));
  if (local !== null || copyTo === null) return local;
  const copies = await listCopies(copyTo, LIST_TIMEOUT_MS);
  if (typeof copies === "string") return { text: copies, hasRun: false };
  // Several clusters may share a bucket.
  return findingIn("--snapshot-copy-to", backupsAmong([...copies]).filter(isListed));
}

/** A local directory that does not exist yet has no backups. */
export function namesIn(directory: string): Promise<string[]> {
  return readdir(directory).catch((error: unknown) => {
    if (errorCode(error) === "ENOENT") return [];
    throw error;
  });
}

/** @returns the names of the files, or why backups may be hidden there */
export async function listCopies(
  copyTo: string,
  timeoutMs: number,
): Promise<readonly string[] | string> {
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    if (copyTo.startsWith("/")) return await namesIn(copyTo);
    const copies = await new Remote(copyTo, process.env).list(signal);
    if (copies !== null) return [...copies.keys()];
    if (await isNewDirectory(copyTo, signal)) return [];
    // A misspelled bucket hides the backups.
    return "the bucket or directory of --snapshot-copy-to does not exist; correct it, or create it for a first installation";
  } catch (error) {
    const reason = signal.aborted ? "it does not answer" : textOf(error);
    return `--snapshot-copy-to cannot be checked for backups (${reason}); correct that first`;
  }
}

/** Whether only the last directory of a missing remote is missing, as at a first installation. */
async function isNewDirectory(remote: string, signal: AbortSignal): Promise<boolean> {
  const parent = dirname(remote);
  const hasBucket = /:.*[^:/]$/.test(parent);
  return hasBucket && (await new Remote(parent, process.env).list(signal)) !== null;
}
