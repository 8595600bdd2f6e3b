/** Node adds a file of 1 MB for each of its versions and each installation, and removes none. */
const FILES_MAX = 16;

/**
 * Keeps the compiled code of the modules that are loaded from now on in the user's cache
 * directory. Node's default is the shared temporary directory, where others could plant code. For
 * the same reason, root does not use the directory of another user, whose `HOME` it may inherit.
 */
export function maybeCacheCompiledCode({ XDG_CACHE_HOME, HOME }: NodeJS.ProcessEnv): void {
  let directory = XDG_CACHE_HOME || HOME;
  // Deno has its own cache, and would ask for permission to read the directory.
  if (!directory?.startsWith("/") || process.versions.deno !== undefined) return;
  try {
    if (!isOwn(directory)) return;
    for (const name of XDG_CACHE_HOME ? ["conclave"] : [".cache", "conclave"]) {
      directory += `/${name}`;
      // Node would create it with the permissions that the umask allows.
      process.getBuiltinModule("node:fs").mkdirSync(directory, { mode: 0o700, recursive: true });
      if (!isOwn(directory)) return;
    }
    maybeEmpty(directory);
    process.getBuiltinModule("node:module").enableCompileCache(directory);
  } catch {
    // Without the cache, the command is only slower.
  }
}

/** Removes Node's folders, which are named after its version, if they have too many files. */
function maybeEmpty(directory: string): void {
  const { readdirSync, rmSync } = process.getBuiltinModule("node:fs");
  const folders = readdirSync(directory)
    .filter((name) => /^v\d+\.\d+\.\d+-\w+-[0-9a-f]{8}-\d+$/.test(name))
    .map((name) => `${directory}/${name}`);
  if (folders.flatMap((folder) => readdirSync(folder)).length <= FILES_MAX) return;
  for (const folder of folders) rmSync(folder, { recursive: true });
}

/** Whether the directory belongs to this user, and no other can write to it. */
function isOwn(directory: string): boolean {
  const { uid, mode } = process.getBuiltinModule("node:fs").statSync(directory);
  return uid === process.geteuid?.() && (mode & 0o022) === 0;
}
