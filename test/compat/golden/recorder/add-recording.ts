/** Adds recorded files to the index. */

import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Recording, ReleaseIndex } from "../../../support/releases.ts";
import { filesIn } from "../../../support/releases.ts";

/**
 * Appends a recording, and stores those of its files that differ from the previous release's.
 * @param index is outdated afterwards
 * @param recording with a version that the index does not list
 * @param recorded the folder with all its files
 */
export function addRecording(
  index: ReleaseIndex,
  recording: Omit<Recording, "unchanged">,
  recorded: string,
) {
  const previous = index.releases.at(-1)?.version;
  const isUnchanged = (name: string) =>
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
