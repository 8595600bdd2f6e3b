import type { DiskSpace } from "../member/disk-space.ts";
import type { Logger } from "../observe/logger.ts";
import { diskSpaceOf } from "../storage/disk/node-disk.ts";
import { type BackupDirectory, removeChain, sizeOf } from "./backup-directory.ts";
import { floorOf, mibOf } from "./backup-space.ts";

export interface BackupRoomOptions {
  readonly directory: BackupDirectory;
  /** The directories of the state and the log; none for an in-memory member. */
  readonly dataPaths: readonly string[];
  readonly now: () => Date;
  readonly signal: AbortSignal;
  readonly logger: Logger;
}

/** The space that backups may use. More is made by deleting this member's oldest chains, but never the newest complete one. */
export class BackupRoom {
  readonly #o: BackupRoomOptions;
  /** Concurrent calls would each delete for the same shortage. */
  #last: Promise<unknown> = Promise.resolve();
  #space: DiskSpace | null = null;

  constructor(options: BackupRoomOptions) {
    this.#o = options;
  }

  /** The last reading. A network volume that hangs must not occupy a second thread for the metrics. */
  get space(): DiskSpace | null {
    return this.#space;
  }

  floorBytes(): Promise<number> {
    return floorOf(this.#o.directory.path, this.#o.dataPaths);
  }

  /**
   * Makes room for `bytes` above the floor.
   * @param wanted "all": deletes nothing unless that is enough
   * @returns whether there is that much room
   */
  make(bytes: number, wanted: "all" | "any"): Promise<boolean> {
    const making = this.#last.then(() => this.#make(bytes, wanted));
    this.#last = making.catch(() => {});
    return making;
  }

  async #make(bytes: number, wanted: "all" | "any"): Promise<boolean> {
    const { directory, now, signal, logger } = this.#o;
    this.#space = await diskSpaceOf(directory.path);
    const { availableBytes } = this.#space;
    // Counted from the sizes, because some file systems report freed space late.
    let missingBytes = bytes + (await this.floorBytes()) - availableBytes;
    if (missingBytes <= 0) return true;
    const chains = await directory.dispensable(now(), signal);
    if (wanted === "all" && (await sizeOf(chains.flat())) < missingBytes) return false;
    for (const chain of chains) {
      const sizeBytes = await sizeOf(chain);
      await removeChain(chain);
      logger.warn(
        "deleted the oldest backups early for lack of space; enlarge their volume, or lower --snapshot-keep",
        { path: chain[0]!.path, files: chain.length, sizeMiB: mibOf(sizeBytes) },
      );
      missingBytes -= sizeBytes;
      if (missingBytes <= 0) return true;
    }
    return false;
  }
}
