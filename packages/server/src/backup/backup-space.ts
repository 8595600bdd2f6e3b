import { stat } from "node:fs/promises";
import { dirname } from "node:path";
import { assert } from "@conclave/base";
import { type DiskSpace, RESERVES_TO_CLEAR, reserveOf } from "../member/resources/disk-space.ts";
import { errorCode } from "../storage/disk/errors.ts";
import { diskSpaceOf } from "../storage/disk/node-disk.ts";
import type { EtcdFile } from "./etcd-file.ts";

const MIB = 1024 * 1024;
/** The NOSPACE alarm is cleared above two reserves, and the ballast may need a third. Count. */
export const RESERVES = 3;
assert(RESERVES === RESERVES_TO_CLEAR + 1, "backups must leave room to clear the alarm");
/** Interval of free space checks while a backup is written. Bytes. */
const CHECK_BYTES = MIB;

export const mibOf = (bytes: number): number => Math.ceil(bytes / MIB);

/** Null if the file system does not report its size, like many that are mounted with FUSE. */
export async function reportedSpaceOf(path: string): Promise<DiskSpace | null> {
  try {
    const space = await diskSpaceOf(path);
    return space.totalBytes > 0 ? space : null;
  } catch (error) {
    if (errorCode(error) === "ENOSYS" || errorCode(error) === "ENOTSUP") return null;
    throw error;
  }
}

/** The free space that backups must leave in their directory: none, unless it shares its space with one of `dataPaths`. Bytes. */
export async function floorOf(directory: string, dataPaths: readonly string[]): Promise<number> {
  const [own, ...others] = await Promise.all([directory, ...dataPaths].map(volumeOf));
  if (!own) return 0;
  // The subvolumes of Btrfs and the datasets of ZFS are separate devices with common free space.
  const isShared = others.some(
    (other) =>
      other !== null &&
      (other.device === own.device || Math.abs(other.availableBytes - own.availableBytes) < MIB),
  );
  return isShared ? RESERVES * reserveOf(own.totalBytes) : 0;
}

async function volumeOf(path: string): Promise<(DiskSpace & { device: number }) | null> {
  const space = await reportedSpaceOf(path);
  return space && { ...space, device: (await stat(path)).dev };
}

/** Ends a file with an error before it leaves less than `floorBytes` free. The size of an increment is unknown, and others write too. */
export function leavingFree(file: EtcdFile, path: string, floorBytes: number): EtcdFile {
  async function* pieces(): AsyncGenerator<Uint8Array> {
    let [writtenBytes, checkedBytes] = [0, 0];
    for await (const piece of file.pieces) {
      if (writtenBytes + piece.length > checkedBytes) {
        const space = await reportedSpaceOf(dirname(path));
        const availableBytes = space?.availableBytes ?? Number.POSITIVE_INFINITY;
        const neededBytes = Math.max(piece.length, (file.sizeBytes ?? 0) - writtenBytes);
        if (availableBytes - floorBytes < neededBytes) {
          const kept =
            floorBytes > 0 ? `, of which ${mibOf(floorBytes)} MiB are kept for the data` : "";
          throw new Error(
            `skipped for lack of space: the backup needs at least ${mibOf(writtenBytes + neededBytes)} MiB, and its volume has ${Math.floor((availableBytes + writtenBytes) / MIB)} MiB free${kept}; enlarge the volume, or delete other files, such as backups from before a restore`,
          );
        }
        checkedBytes = writtenBytes + Math.min(CHECK_BYTES, availableBytes - floorBytes);
      }
      writtenBytes += piece.length;
      yield piece;
    }
  }
  return { sizeBytes: file.sizeBytes, pieces: pieces() };
}
