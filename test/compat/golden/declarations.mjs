// @ts-check
/** Assembles recorded declarations for the compiler. The files of a release import each other, but are stored in several folders. */
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { releaseIndex } from "../../support/releases.mjs";

/**
 * Replaces the contents of a folder with the declarations of some releases, each in a folder that is named after its version.
 * @param {readonly { version: string }[]} releases
 * @param {string} target below `test/`, where the compiler finds the current packages
 */
export function copyDeclarations(releases, target) {
  rmSync(target, { recursive: true, force: true });
  for (const { version } of releases) {
    const names = releaseIndex.filesOf(version).filter((name) => name.startsWith("declarations/"));
    for (const name of names) {
      cpSync(releaseIndex.pathOf(version, name), join(target, version, name));
    }
  }
}
