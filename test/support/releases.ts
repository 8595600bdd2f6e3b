/**
 * Reads the index of the releases and of their recordings. Other files refer to them by version.
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/**
 * Where a format appears: in the recorded data directories, backups, peer messages or keys of the
 * SDK. `other` is for formats that no recording contains, such as the files of a rejected member.
 */
export const FORMAT_KINDS = ["data", "backups", "peers", "sdk", "other"] as const;

export type FormatKind = (typeof FORMAT_KINDS)[number];

export interface Recording {
  /**
   * Unique, and the name of its folder. If several recordings have one version number, a label
   * follows it: `0.2.0+shards`.
   */
  readonly version: string;
  /** Whose code was recorded. */
  readonly commit: string;
  /** False for a commit between two releases, which was recorded for a new format. */
  readonly isRelease: boolean;
  /** Those that no earlier recording has. */
  readonly newFormats: Partial<Record<FormatKind, readonly string[]>>;
  /** Its files that equal those of the previous release, and are not stored again. */
  readonly unchanged: readonly string[];
}

/** The index, and the folders beside it. */
export class ReleaseIndex {
  readonly folder: string;
  readonly file: string;
  /** Oldest first. */
  readonly recordings: readonly Recording[];
  readonly releases: readonly Recording[];

  constructor(folder: string) {
    this.folder = folder;
    this.file = join(folder, "index.json");
    this.recordings = JSON.parse(readFileSync(this.file, "utf8"));
    this.releases = this.recordings.filter(({ isRelease }) => isRelease);
  }

  get(version: string) {
    const recording = this.recordings.find((each) => each.version === version);
    if (recording === undefined) throw new RangeError(`${this.file} does not list ${version}`);
    return recording;
  }

  /** The names of a recording's files, wherever they are stored. */
  filesOf(version: string) {
    return [...filesIn(join(this.folder, version)), ...this.get(version).unchanged].sort();
  }

  /** Where a recording's file is stored. */
  pathOf(version: string, name: string): string {
    const recording = this.get(version);
    if (!recording.unchanged.includes(name)) return join(this.folder, version, name);
    const earlier = this.recordings.slice(0, this.recordings.indexOf(recording));
    const previous = earlier.findLast(({ isRelease }) => isRelease);
    if (previous === undefined) throw new Error(`no release before ${version} has ${name}`);
    return this.pathOf(previous.version, name);
  }
}

/** Relative paths, with `/` on every platform. */
export function filesIn(folder: string) {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => statSync(join(folder, name)).isFile())
    .map((name) => name.replaceAll("\\", "/"));
}

export const releaseIndex = new ReleaseIndex(
  fileURLToPath(new URL("../compat/golden/releases", import.meta.url)),
);

export const LAST_RELEASE = releaseIndex.releases.at(-1) as Recording;

/** The releases whose members and SDKs can run beside the current ones, oldest first. */
export const PARTNER_RELEASES = releaseIndex.releases.slice(
  releaseIndex.releases.indexOf(releaseIndex.get("1.1.0")),
);
