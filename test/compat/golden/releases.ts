/** The contents of the recordings. */
import { readFileSync } from "node:fs";
import type * as fencing from "@conclave/client/fencing";
import { isFullSuite } from "../../support/full.ts";
import { type FormatKind, LAST_RELEASE, releaseIndex } from "../../support/releases.mjs";
import type { Answers } from "./answers.ts";
import type { Offered } from "./offered.ts";
import type { KeptMessage } from "./peer-messages.ts";
import { loadSdk, type Sdk } from "./released-sdk.ts";
import type { StoredData } from "./replayed-log.ts";
import type { StoredKey } from "./sdk-keys.ts";

/** The last release, and the first recording of each format of one kind. The full suite checks all recordings. */
function checkedVersions(kind?: FormatKind): readonly string[] {
  return releaseIndex.recordings
    .filter((each) => isFullSuite || each === LAST_RELEASE || (kind && each.newFormats[kind]))
    .map(({ version }) => version);
}

const ALL_VERSIONS: readonly string[] = releaseIndex.recordings.map(({ version }) => version);

function having(file: string, versions: readonly string[]): readonly string[] {
  return versions.filter((version) => releaseIndex.filesOf(version).includes(file));
}

function jsonOf<Content>(version: string, file: string): Content {
  return JSON.parse(readFileSync(releaseIndex.pathOf(version, file), "utf8"));
}

interface PackedDirectory {
  /** `<version>/<name>` */
  readonly name: string;
  readonly file: string;
}

/** The packed directories whose names have this ending, each with the JSON file of the same name. */
function packedWith<Content>(ending: string, kind: FormatKind): [PackedDirectory, Content][] {
  return checkedVersions(kind).flatMap((version) =>
    releaseIndex
      .filesOf(version)
      .filter((packed) => packed.endsWith(ending))
      .map((packed): [PackedDirectory, Content] => {
        const name = packed.slice(0, -ending.length);
        const file = releaseIndex.pathOf(version, packed);
        return [{ name: `${version}/${name}`, file }, jsonOf(version, `${name}.json`)];
      }),
  );
}

/** What a recorded commit made of its data directory. */
interface DirectoryContent {
  readonly stored: StoredData;
  readonly answers: Answers;
}

export function recordedDirectories(): readonly (PackedDirectory & DirectoryContent)[] {
  const directories = packedWith<DirectoryContent>(".data.gz", "data");
  return directories.map(([packed, content]) => ({ ...packed, ...content }));
}

export interface RecordedBackups extends PackedDirectory {
  /** The member's responses at the time of each backup, by the name of its file. */
  readonly answers: Readonly<Record<string, Answers>>;
}

export function recordedBackups(): readonly RecordedBackups[] {
  const backups = packedWith<RecordedBackups["answers"]>(".backups.gz", "backups");
  return backups.map(([packed, answers]) => ({ ...packed, answers }));
}

/** What members of a release said to each other. */
export interface RecordedConversation {
  readonly version: string;
  readonly messages: readonly KeptMessage[];
}

export function recordedConversations(): readonly RecordedConversation[] {
  return having("peers.json", checkedVersions("peers")).map((version) => ({
    version,
    messages: jsonOf(version, "peers.json"),
  }));
}

/** What a release offered to scripts, dashboards and clients. */
export interface RecordedOffer {
  readonly version: string;
  readonly offered: Offered;
}

export function recordedOffers(): readonly RecordedOffer[] {
  return having("offered.json", checkedVersions()).map((version) => ({
    version,
    offered: jsonOf(version, "offered.json"),
  }));
}

/** What the SDK of a release stores for each recipe. */
export interface RecordedKeys {
  readonly version: string;
  readonly keys: Readonly<Record<string, readonly StoredKey[]>>;
}

function keysOf(version: string): RecordedKeys {
  return { version, keys: jsonOf(version, "sdk-keys.json") };
}

export function recordedKeys(): readonly RecordedKeys[] {
  return having("sdk-keys.json", checkedVersions("sdk")).map(keysOf);
}

export interface ReleasedSdk {
  readonly version: string;
  readonly sdk: Sdk;
}

export function releasedSdk(version: string): ReleasedSdk {
  return { version, sdk: loadSdk(releaseIndex.pathOf(version, "sdk.cjs.gz")) };
}

/** The SDKs of all releases, in every suite. The first has no queues, jobs or rate limits. */
export function releasedSdks(): readonly ReleasedSdk[] {
  return having("sdk.cjs.gz", ALL_VERSIONS).map(releasedSdk);
}

export type RecordedSdk = ReleasedSdk & RecordedKeys;

/** The SDKs since 0.2.0: all, or those among some versions. */
export function recordedSdks(versions = ALL_VERSIONS): readonly RecordedSdk[] {
  return having("sdk-keys.json", versions).map((version) => ({
    ...releasedSdk(version),
    ...keysOf(version),
  }));
}

export interface ReleasedFencing extends ReleasedSdk {
  /** The SQL that users have copied into their migration tools. */
  readonly migration: string;
  readonly fencing: typeof fencing;
}

/** The schemas for PostgreSQL since 0.8.0, each with its SDK. */
export function releasedFencing(): readonly ReleasedFencing[] {
  return having("fencing.sql", having("sdk.cjs.gz", ALL_VERSIONS)).map((version) => ({
    ...releasedSdk(version),
    migration: readFileSync(releaseIndex.pathOf(version, "fencing.sql"), "utf8"),
    fencing: loadSdk(releaseIndex.pathOf(version, "fencing.cjs.gz")) as unknown as typeof fencing,
  }));
}

/** The message of a failed comparison with a recorded data directory. */
export const DATA_REMEDY =
  "User data would be lost or misread. Keep reading what this release wrote. " +
  "A new format needs a new version and its own recording: see test/compat/golden/record.mjs";
