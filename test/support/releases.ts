// @ts-check
/** Reads the index of the releases and of their recordings. Other files refer to them by version. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/**
 * Where a format appears: in the recorded data directories, backups, peer messages or keys of the SDK. `other` is for formats that no
 * recording contains, such as the files of a rejected member.
 */
export const FORMAT_KINDS = /** @type {const} */ (["data", "backups", "peers", "sdk", "other"]);

/** @typedef {(typeof FORMAT_KINDS)[number]} FormatKind */

/**
 * @typedef {object} Recording
 * @property {string} version unique, and the name of its folder. If several recordings have one version number, a label follows it: `0.2.0+shards`.
 * @property {string} commit whose code was recorded
 * @property {boolean} isRelease false for a commit between two releases, which was recorded for a new format
 * @property {Partial<Record<FormatKind, readonly string[]>>} newFormats those that no earlier recording has
 * @property {readonly string[]} unchanged its files that equal those of the previous release, and are not stored again
 */

/** The index, and the folders beside it. */
export class ReleaseIndex {
  /** @param {string} folder */
  constructor(folder) {
    this.folder = folder;
    this.file = join(folder, "index.json");
    /** Oldest first. @type {readonly Recording[]} */
    this.recordings = JSON.parse(readFileSync(this.file, "utf8"));
    this.releases = this.recordings.filter(({ isRelease }) => isRelease);
  }

  /** @param {string} version */
  get(version) {
    const recording = this.recordings.find((each) => each.version === version);
    if (recording === undefined) throw new RangeError(`${this.file} does not list ${version}`);
    return recording;
  }

  /** The names of a recording's files, wherever they are stored. @param {string} version */
  filesOf(version) {
    return [...filesIn(join(this.folder, version)), ...this.get(version).unchanged].sort();
  }

  /** Where a recording's file is stored. @param {string} version @param {string} name @returns {string} */
  pathOf(version, name) {
    const recording = this.get(version);
    if (!recording.unchanged.includes(name)) return join(this.folder, version, name);
    const earlier = this.recordings.slice(0, this.recordings.indexOf(recording));
    const previous = earlier.findLast(({ isRelease }) => isRelease);
    if (previous === undefined) throw new Error(`no release before ${version} has ${name}`);
    return this.pathOf(previous.version, name);
  }
}

/** Relative paths, with `/` on every platform. @param {string} folder */
export function filesIn(folder) {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => statSync(join(folder, name)).isFile())
    .map((name) => name.replaceAll("\\", "/"));
}

export const releaseIndex = new ReleaseIndex(
  fileURLToPath(new URL("../compat/golden/releases", import.meta.url)),
);

export const LAST_RELEASE = /** @type {Recording} */ (releaseIndex.releases.at(-1));

/** The releases whose members and SDKs can run beside the current ones, oldest first. */
export const PARTNER_RELEASES = releaseIndex.releases.slice(
  releaseIndex.releases.indexOf(releaseIndex.get("1.1.0")),
);
