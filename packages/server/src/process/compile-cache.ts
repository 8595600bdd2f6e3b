/**
 * Keeps the compiled code of the modules that are loaded from now on in the user's cache
 * directory. Node's default is the shared temporary directory, where others could plant code. For
 * the same reason, root does not use the directory of another user, whose `HOME` it may inherit.
 */
export function maybeCacheCompiledCode({ XDG_CACHE_HOME, HOME }: NodeJS.ProcessEnv): void {
  const owned = XDG_CACHE_HOME || HOME;
  // Deno has its own cache, and would ask for permission to read the directory.
  if (!owned?.startsWith("/") || process.versions.deno !== undefined) return;
  try {
    const { uid, mode } = process.getBuiltinModule("node:fs").statSync(owned);
    if (uid !== process.geteuid?.() || (mode & 0o022) !== 0) return;
    const directory = XDG_CACHE_HOME ? `${owned}/conclave` : `${owned}/.cache/conclave`;
    process.getBuiltinModule("node:module").enableCompileCache(directory);
  } catch {
    // Without the cache, the command is only slower.
  }
}
