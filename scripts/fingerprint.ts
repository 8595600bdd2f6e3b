/** A step is skipped if its input files have not changed since it last succeeded. */
import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { root } from "./commands.ts";

/**
 * Hashes the names and contents of the given files, and of all files in the given folders.
 * Modification times are ignored, because a clone or a checkout changes them.
 * @param paths relative to the repository root; they need not exist
 * @param from the root
 */
export function fingerprintOf(paths: readonly string[], from: string = root): string {
  // Not Node's version: the bundles have a fixed target, and the native modules use Node-API.
  const hash = createHash("sha256").update(`${process.platform} ${process.arch}`);
  for (const path of paths.flatMap((path) => filesAt(join(from, path))).sort()) {
    const content = readFileSync(path);
    hash.update(`\n${JSON.stringify(relative(from, path))} ${content.length}\n`).update(content);
  }
  return hash.digest("hex");
}

/** @returns the file itself, or all files in the folder except tests */
function filesAt(path: string): string[] {
  try {
    return readdirSync(path, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile() && !entry.name.endsWith(".test.ts"))
      .map((entry) => join(entry.parentPath, entry.name));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOTDIR") return [path];
    if (code === "ENOENT") return [];
    throw error;
  }
}

/** @param stamp a file */
export function isStamped(stamp: string, fingerprint: string) {
  try {
    return readFileSync(stamp, "utf8") === fingerprint;
  } catch {
    return false;
  }
}

export function writeStamp(stamp: string, fingerprint: string) {
  mkdirSync(dirname(stamp), { recursive: true });
  writeFileSync(stamp, fingerprint);
}
