import nodeModule from "node:module";
import { textOf } from "../disk/errors.ts";

type LevelModule = Pick<typeof import("level"), "Level">;

/** The copy of `level` beside the built server, written by scripts/prebuilt-level.ts. */
const PREBUILT = "./level/index.cjs";

/**
 * Loads LevelDB from the copy that ships in the package. The sources, a bundled program and a platform without a prebuilt binary
 * have no usable copy, and import an installed `level` instead.
 */
export async function loadLevel(): Promise<LevelModule> {
  try {
    return nodeModule.createRequire(import.meta.url)(PREBUILT);
  } catch (prebuiltError) {
    try {
      return await import("level");
    } catch (installedError) {
      // No `cause`: `isCorruption` would take a missing library for a missing database file.
      const reasons = [prebuiltError, installedError].map(
        (error) => textOf(error).trim().split("\n")[0],
      );
      throw new Error(`cannot load LevelDB (${reasons.join("; ")}); run "npm install level@10"`);
    }
  }
}
