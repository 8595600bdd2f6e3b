import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Answers } from "./answers.ts";
import type { Offered } from "./offered.ts";
import type { KeptMessage } from "./peer-messages.ts";
import { loadSdk, type Sdk } from "./released-sdk.ts";
import type { StoredData } from "./replayed-log.ts";
import type { StoredKey } from "./sdk-keys.ts";

const releases = fileURLToPath(new URL("releases/", import.meta.url));

/** A data directory that another commit wrote. */
export interface RecordedDirectory {
  /** `<commit>/<name>` */
  readonly name: string;
  readonly file: string;
  /** What that commit made of it. */
  readonly stored: StoredData;
  readonly answers: Answers;
}

export function recordedDirectories(): readonly RecordedDirectory[] {
  return readdirSync(releases).flatMap((commit) =>
    readdirSync(join(releases, commit))
      .filter((file) => file.endsWith(".data.gz"))
      .map((packed) => {
        const file = join(releases, commit, packed);
        const name = `${commit}/${packed.slice(0, -".data.gz".length)}`;
        return { name, file, ...JSON.parse(readFileSync(join(releases, `${name}.json`), "utf8")) };
      }),
  );
}

/** What members of a release said to each other. */
export interface RecordedConversation {
  readonly commit: string;
  readonly messages: readonly KeptMessage[];
}

export function recordedConversations(): readonly RecordedConversation[] {
  return readdirSync(releases)
    .map((commit) => ({ commit, file: join(releases, commit, "peers.json") }))
    .filter(({ file }) => existsSync(file))
    .map(({ commit, file }) => ({ commit, messages: JSON.parse(readFileSync(file, "utf8")) }));
}

/** What a release offered to scripts, dashboards and clients. */
export interface RecordedOffer {
  readonly commit: string;
  readonly offered: Offered;
}

export function recordedOffers(): readonly RecordedOffer[] {
  return readdirSync(releases)
    .map((commit) => ({ commit, file: join(releases, commit, "offered.json") }))
    .filter(({ file }) => existsSync(file))
    .map(({ commit, file }) => ({ commit, offered: JSON.parse(readFileSync(file, "utf8")) }));
}

export interface ReleasedSdk {
  readonly commit: string;
  readonly sdk: Sdk;
}

/** The SDKs of all releases. The first has no queues, jobs or rate limits. */
export function releasedSdks(): readonly ReleasedSdk[] {
  return commitsWith("sdk.cjs.gz").map(sdkOf);
}

/** The SDK of a release, and what it stores for each recipe. */
export interface RecordedSdk extends ReleasedSdk {
  readonly keys: Readonly<Record<string, readonly StoredKey[]>>;
}

/** The SDKs since 0.2.0. */
export function recordedSdks(): readonly RecordedSdk[] {
  return commitsWith("sdk-keys.json").map((commit) => ({
    ...sdkOf(commit),
    keys: JSON.parse(readFileSync(join(releases, commit, "sdk-keys.json"), "utf8")),
  }));
}

function sdkOf(commit: string): ReleasedSdk {
  return { commit, sdk: loadSdk(join(releases, commit, "sdk.cjs.gz")) };
}

function commitsWith(file: string): readonly string[] {
  return readdirSync(releases).filter((commit) => existsSync(join(releases, commit, file)));
}

/** The message of a failed comparison with a recorded data directory. */
export const DATA_REMEDY =
  "User data would be lost or misread. Keep reading what this release wrote. " +
  "A new format needs a new version and its own recording: see test/compat/golden/record.mjs";
