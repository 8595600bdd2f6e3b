/** A scheduled backup is named `MEMBER-TIME.db` or `.inc`. Its copy is named `MEMBER-TIME-rREVISION`, so that a listing shows the newest. */

export const FULL = ".db";
export const INCREMENT = ".inc";

const NAME = /^(.+)-(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\d\.\d{3}Z)(?:-r(\d+))?(\.[^/]+)$/;

export interface BackupName {
  readonly name: string;
  /** As {@link memberInName} encodes it. */
  readonly member: string;
  /** Wall clock. */
  readonly timeMs: number;
  /** Null unless the file is a copy. */
  readonly revision: number | null;
  /** Starts with a dot. */
  readonly ending: string;
}

export const memberInName = (member: string): string => encodeURIComponent(member);

/** Without the ending. The names of one member sort chronologically. */
export const stemOf = (member: string, time: Date): string =>
  `${memberInName(member)}-${time.toISOString().replaceAll(":", "-")}`;

export const copyNameOf = ({ name, ending }: BackupName, revision: number): string =>
  `${name.slice(0, -ending.length)}-r${revision}${ending}`;

export function parseName(name: string): BackupName | null {
  const [, member = "", hour, minute, second, revision, ending = ""] = NAME.exec(name) ?? [];
  const timeMs = Date.parse(`${hour}:${minute}:${second}`);
  if (ending === "" || Number.isNaN(timeMs)) return null;
  return {
    name,
    member,
    timeMs,
    revision: revision === undefined ? null : Number(revision),
    ending,
  };
}

/** The names that have one of the endings, the oldest first. */
export function backupsAmong(
  names: readonly string[],
  endings: readonly string[] = [FULL, INCREMENT],
): BackupName[] {
  return names
    .toSorted()
    .flatMap((name) => parseName(name) ?? [])
    .filter(({ ending }) => endings.includes(ending))
    .sort((a, b) => a.timeMs - b.timeMs);
}

/** Splits one member's backups before each full one. Only the first chain can lack its full backup. */
export function chainsOf<File extends BackupName>(files: readonly File[]): File[][] {
  const chains: File[][] = [];
  for (const file of files) {
    if (file.ending === FULL || chains.length === 0) chains.push([]);
    chains.at(-1)!.push(file);
  }
  return chains;
}
