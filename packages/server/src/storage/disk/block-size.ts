import { execFile } from "node:child_process";
import { promisify } from "node:util";

/** The result of `statfs`. Deno and Node 26.0 do not report `frsize`. */
interface FileSystemFacts {
  readonly type: number;
  readonly bsize: number;
  readonly frsize?: number;
}

/** The type of all FUSE file systems on Linux, virtiofs among them. */
export const FUSE_TYPE = 0x65735546;
const STAT_TIMEOUT_MS = 5_000;

/** Cached by path. A member queries only its data directory and its log. */
const fuseBlockBytes = new Map<string, Promise<number>>();

/**
 * The unit of the block counts that `statfs` reports for `path`: `frsize`. `bsize` is the preferred transfer size, which virtiofs reports
 * as 1 MiB beside blocks of 4 KiB. Without `frsize`, the `stat` program provides it.
 */
export async function blockBytesOf(
  path: string,
  { type, bsize, frsize }: FileSystemFacts,
): Promise<number> {
  if (frsize || type !== FUSE_TYPE) return frsize || bsize;
  const asked = fuseBlockBytes.getOrInsertComputed(path, () =>
    promisify(execFile)("stat", ["-f", "-c", "%S", "--", path], { timeout: STAT_TIMEOUT_MS }).then(
      ({ stdout }) => Number(stdout),
      () => 0,
    ),
  );
  return (await asked) || bsize;
}
