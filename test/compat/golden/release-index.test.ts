// @module-tag compatibility
// @module-tag needs/node

import { spawnSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { root } from "../../../scripts/commands.ts";
import { FORMAT_KINDS, filesIn, ReleaseIndex, releaseIndex } from "../../support/releases.ts";
import { addRecording } from "./recorder/add-recording.ts";

const { recordings } = releaseIndex;

/** The file that a recording must have to be the first of a format. */
const FILE_OF_KIND = {
  data: "alone.data.gz",
  backups: "saved.backups.gz",
  peers: "peers.json",
  sdk: "sdk-keys.json.gz",
};

test("only the index names the commit of a release", () => {
  const patterns = recordings.flatMap(({ commit }) => ["-e", commit]);
  const args = ["grep", "--no-index", "--exclude-standard", "-I", "-l", "-F", ...patterns];
  const { stdout, stderr } = spawnSync("git", args, { cwd: root, encoding: "utf8" });
  const remedy = "name the version instead; test/support/releases.ts gives its commit";
  expect(stdout.trim().split("\n"), `${stderr}${remedy}`).toEqual([
    "test/compat/golden/releases/index.json",
  ]);
});

test("the index lists each folder once", () => {
  const listed = ["index.json", ...recordings.map(({ version }) => version)];
  expect(readdirSync(releaseIndex.folder).sort()).toEqual(listed.sort());
});

test.each(recordings)("$version contains the formats that it is the first of", (recording) => {
  expect(FORMAT_KINDS).toEqual(expect.arrayContaining(Object.keys(recording.newFormats)));
  for (const [kind, file] of Object.entries(FILE_OF_KIND)) {
    if (kind in recording.newFormats)
      expect(releaseIndex.filesOf(recording.version)).toContain(file);
  }
});

test("a release stores exactly those files that differ from the previous release's", () => {
  const bytesOf = (version: string, name: string) =>
    readFileSync(releaseIndex.pathOf(version, name));
  for (const [at, { version, unchanged }] of releaseIndex.releases.slice(1).entries()) {
    const previous = releaseIndex.releases[at]!.version;
    const earlierFiles = releaseIndex.filesOf(previous);
    const equal = releaseIndex
      .filesOf(version)
      .filter((name) => earlierFiles.includes(name))
      .filter((name) => bytesOf(version, name).equals(bytesOf(previous, name)));
    expect(equal, version).toEqual(unchanged);
  }
});

test("an added recording takes its unchanged files from earlier releases, and from no other commit", () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "release-index-"));
  writeFileSync(join(directory.path, "index.json"), "[]");
  const add = (version: string, isRelease: boolean, files: Record<string, string>) => {
    const recorded = join(directory.path, `recorded-${version}`);
    mkdirSync(join(recorded, "types"), { recursive: true });
    for (const [name, text] of Object.entries(files)) writeFileSync(join(recorded, name), text);
    const recording = { version, commit: "", isRelease, newFormats: {} };
    addRecording(new ReleaseIndex(directory.path), recording, recorded);
  };
  const last = { "types/constant": "a", changed: "c", restored: "a", added: "a" };
  add("1", true, { "types/constant": "a", changed: "a", restored: "a", removed: "a" });
  add("2", true, { "types/constant": "a", changed: "b", restored: "b", removed: "a" });
  add("2+between", false, { "types/constant": "b", changed: "c" });
  add("3", true, last);

  const index = new ReleaseIndex(directory.path);
  const read = (name: string) => [name, readFileSync(index.pathOf("3", name), "utf8")];
  expect(Object.fromEntries(index.filesOf("3").map(read))).toEqual(last);
  expect(filesIn(join(directory.path, "3")).sort()).toEqual(["added", "changed", "restored"]);
});
