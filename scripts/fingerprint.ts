// @ts-check
/** A step is skipped if its input files have not changed since it last succeeded. */
import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { root } from "./commands.ts";

/**
 * Hashes the names and contents of the given files, and of all files in the given folders. Modification times are ignored, because a
 * clone or a checkout changes them.
 * @param {readonly string[]} paths relative to the repository root; they need not exist
 * @param {string} [from] the root
 * @returns {string}
 */
export function fingerprintOf(paths, from = root) {
  // Not Node's version: the bundles have a fixed target, and the native modules use Node-API.
  const hash = createHash("sha256").update(`${process.platform} ${process.arch}`);
  for (const path of paths.flatMap((path) => filesAt(join(from, path))).sort()) {
    const content = readFileSync(path);
    hash.update(`\n${JSON.stringify(relative(from, path))} ${content.length}\n`).update(content);
  }
  return hash.digest("hex");
}

/** @param {string} path @returns {string[]} the file itself, or all files in the folder except tests */
function filesAt(path) {
  try {
    return readdirSync(path, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile() && !entry.name.endsWith(".test.ts"))
      .map((entry) => join(entry.parentPath, entry.name));
  } catch (error) {
    const { code } = /** @type {NodeJS.ErrnoException} */ (error);
    if (code === "ENOTDIR") return [path];
    if (code === "ENOENT") return [];
    throw error;
  }
}

/** @param {string} stamp a file @param {string} fingerprint */
export function isStamped(stamp, fingerprint) {
  try {
    return readFileSync(stamp, "utf8") === fingerprint;
  } catch {
    return false;
  }
}

/** @param {string} stamp @param {string} fingerprint */
export function writeStamp(stamp, fingerprint) {
  mkdirSync(dirname(stamp), { recursive: true });
  writeFileSync(stamp, fingerprint);
}
