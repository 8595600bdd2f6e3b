// @ts-check
/** Adds recorded files to the index. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { filesIn } from "../../../support/releases.ts";

/**
 * Appends a recording, and stores those of its files that differ from the previous release's.
 * @param {import("../../../support/releases.ts").ReleaseIndex} index is outdated afterwards
 * @param {Omit<import("../../../support/releases.ts").Recording, "unchanged">} recording with a version that the index does not list
 * @param {string} recorded the folder with all its files
 */
export function addRecording(index, recording, recorded) {
  const previous = index.releases.at(-1)?.version;
  /** @param {string} name */
  const isUnchanged = (name) =>
    previous !== undefined &&
    index.filesOf(previous).includes(name) &&
    readFileSync(index.pathOf(previous, name)).equals(readFileSync(join(recorded, name)));

  const files = filesIn(recorded).sort();
  const unchanged = files.filter(isUnchanged);
  const target = join(index.folder, recording.version);
  mkdirSync(target);
  for (const name of files) {
    if (!unchanged.includes(name)) cpSync(join(recorded, name), join(target, name));
  }
  const recordings = [...index.recordings, { ...recording, unchanged }];
  writeFileSync(index.file, `${JSON.stringify(recordings, null, 2)}\n`);
}
