/** Operators run offline commands under `sudo`, and a member cannot open files that belong to root. */
import { lchown, lstat, readdir, realpath, stat } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

/** The owner of a directory, or of its nearest ancestor that exists. Null unless this process runs as root, and the owner is another user. */
export async function ownerOf(path: string): Promise<Owner | null> {
  if (process.getuid?.() !== 0) return null;
  const found = await stat(path).catch(() => null);
  if (found === null) return ownerOf(dirname(resolve(path)));
  return found.uid === 0 ? null : { uid: found.uid, gid: found.gid };
}

/** The first directory that is created on the way to `path`; the path itself if it exists. */
export async function firstMissingOf(path: string): Promise<string> {
  const parent = dirname(resolve(path));
  return (await stat(parent).catch(() => null)) === null ? firstMissingOf(parent) : path;
}

/** Changes the owner of root's files in and below the paths, without following links. */
export async function giveTo(owner: Owner, ...paths: readonly string[]): Promise<void> {
  for (const path of paths) {
    // A running member may delete its files.
    const found = await lstat(path).catch(() => null);
    if (found?.isDirectory()) {
      for (const name of await readdir(path)) await giveTo(owner, join(path, name));
    }
    if (found?.uid === 0) await lchown(path, owner.uid, owner.gid);
  }
}

/** Runs `task`, and then gives root's files in the directories to their owners. Also if it fails, because even opening a database writes. */
export async function keepingOwners<T>(
  directories: readonly string[],
  task: () => Promise<T>,
): Promise<T> {
  try {
    return await task();
  } finally {
    for (const directory of directories) {
      const path = await realpath(directory).catch(() => null);
      const owner = path === null ? null : await ownerOf(path);
      if (path !== null && owner !== null) await giveTo(owner, path);
    }
  }
}
