/** The contents of the recordings. */
import { readFileSync } from "node:fs";
import type * as fencing from "@conclave/client/fencing";
import { isFullSuite } from "../../support/full.ts";
import {
  type FormatKind,
  LAST_RELEASE,
  PARTNER_RELEASES,
  releaseIndex,
} from "../../support/releases.ts";
import type { Answers } from "./answers.ts";
import type { Offered } from "./offered.ts";
import { readPackedJson } from "./packed-json.ts";
import type { KeptMessage } from "./peer-messages.ts";
import { loadSdk, type Sdk } from "./released-sdk.ts";
import type { StoredData } from "./replayed-log.ts";
import type { StoredKey } from "./sdk-keys.ts";

/** The last release, and the first recording of each format of one kind. `--with full` checks all recordings. */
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
        const content = readPackedJson<Content>(releaseIndex.pathOf(version, `${name}.json.gz`));
        return [{ name: `${version}/${name}`, file }, content];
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

export function recordedKeys(): readonly RecordedKeys[] {
  return having("sdk-keys.json.gz", checkedVersions("sdk")).map((version) => ({
    version,
    keys: readPackedJson(releaseIndex.pathOf(version, "sdk-keys.json.gz")),
  }));
}

export interface ReleasedSdk {
  readonly version: string;
  readonly sdk: Sdk;
}

export function releasedSdk(version: string): ReleasedSdk {
  return { version, sdk: loadSdk(releaseIndex.pathOf(version, "sdk.cjs.gz")) };
}

/** The SDKs that can run beside the current one. */
export function releasedSdks(): readonly ReleasedSdk[] {
  return PARTNER_RELEASES.map(({ version }) => releasedSdk(version));
}

export interface ReleasedFencing extends ReleasedSdk {
  readonly fencing: typeof fencing;
}

export function releasedFencing(): readonly ReleasedFencing[] {
  return releasedSdks().map(({ version, sdk }) => ({
    version,
    sdk,
    fencing: loadSdk(releaseIndex.pathOf(version, "fencing.cjs.gz")) as unknown as typeof fencing,
  }));
}

export interface RecordedSchema {
  readonly version: string;
  /** The SQL that users have copied into their migration tools. */
  readonly migration: string;
}

/** The schemas for PostgreSQL of all releases that have one. */
export function recordedSchemas(): readonly RecordedSchema[] {
  return having("fencing.sql", ALL_VERSIONS).map((version) => ({
    version,
    migration: readFileSync(releaseIndex.pathOf(version, "fencing.sql"), "utf8"),
  }));
}

/** The message of a failed comparison with a recorded data directory. */
export const DATA_REMEDY =
  "User data would be lost or misread. Keep reading what this release wrote. " +
  "A new format needs a new version and its own recording: see test/compat/golden/record.ts";
