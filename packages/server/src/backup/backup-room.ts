import { assert, type Clock } from "@conclave/base";
import { type DiskSpace, RESERVES_TO_CLEAR } from "../member/resources/disk-space.ts";
import type { Logger } from "../observe/logger.ts";
import { type BackupDirectory, removeChain, sizeOf } from "./backup-directory.ts";
import { floorOf, mibOf, RESERVES, reportedSpaceOf } from "./backup-space.ts";

/** The part of the floor above which a member clears its NOSPACE alarm. */
const DATA_PART = 2 / 3;
assert(DATA_PART === RESERVES_TO_CLEAR / RESERVES, "the alarm is cleared at this part");

export interface BackupRoomOptions {
  readonly directory: Pick<BackupDirectory, "path" | "chains" | "dispensable">;
  /** The directories of the state and the log; none for an in-memory member. */
  readonly dataPaths: readonly string[];
  /** How long a shortage must last before a backup is deleted for it. */
  readonly lastingMs: number;
  readonly clock: Clock;
  readonly now: () => Date;
  readonly signal: AbortSignal;
  readonly logger: Logger;
}

/**
 * The space that backups may use. More is made by deleting this member's oldest chains, but only
 * for a shortage that is measured, has lasted, and ends by deleting them. The newest complete chain
 * is never deleted.
 */
export class BackupRoom {
  readonly #o: BackupRoomOptions;
  /** Concurrent calls would each delete for the same shortage. */
  #last: Promise<unknown> = Promise.resolve();
  #space: DiskSpace | null = null;
  /**
   * The free space during the last `lastingMs`, corrected for the backups that were written and
   * deleted since. Only other files can end a shortage by themselves.
   */
  #readings: { readonly timeMs: number; availableBytes: number }[] = [];

  constructor(options: BackupRoomOptions) {
    this.#o = options;
    this.#restartReadings();
  }

  /** The last reading. A network volume that hangs must not occupy a second thread for the metrics. */
  get space(): DiskSpace | null {
    return this.#space;
  }

  floorBytes(): Promise<number> {
    return floorOf(this.#o.directory.path, this.#o.dataPaths);
  }

  /** Makes room for a backup. @returns whether `bytes` are free above the floor */
  async make(bytes: number): Promise<boolean> {
    return this.#free(bytes + (await this.floorBytes()));
  }

  /** Makes room for the data, if it is on the same volume. Call it often, to take readings. */
  async makeForData(): Promise<void> {
    await this.#free(DATA_PART * (await this.floorBytes()));
  }

  /** Whether `bytes` would be free above the floor without the older chains. Deletes nothing. */
  async canMake(bytes: number): Promise<boolean> {
    const missingBytes = bytes + (await this.floorBytes()) - (await this.#measure());
    return missingBytes <= 0 || missingBytes <= (await this.#olderBytes());
  }

  onWritten(sizeBytes: number): void {
    this.#correctReadings(-sizeBytes);
  }

  #free(neededBytes: number): Promise<boolean> {
    const freeing = this.#last.then(() => this.#deleteFor(neededBytes));
    this.#last = freeing.catch(() => {});
    return freeing;
  }

  async #deleteFor(neededBytes: number): Promise<boolean> {
    const { directory, now, signal, logger } = this.#o;
    // Counted from the sizes, because some file systems report freed space late.
    let missingBytes = neededBytes - (await this.#measure());
    if (missingBytes <= 0) return true;
    const hasLasted = (): boolean =>
      this.#readings.every(({ availableBytes }) => availableBytes < neededBytes);
    if (!hasLasted() || (await this.#olderBytes()) < missingBytes) return false;
    const chains = await directory.dispensable(now(), signal);
    if ((await sizeOf(chains.flat())) < missingBytes) {
      // The newest chain is damaged. Finding an intact one is too slow to repeat at each reading.
      this.#restartReadings();
      return false;
    }
    for (const chain of chains) {
      if (!hasLasted()) break;
      const sizeBytes = await sizeOf(chain);
      await removeChain(chain);
      logger.warn(
        "deleted the oldest backups early for lack of space; enlarge their volume, or lower --snapshot-keep",
        { path: chain[0]!.path, files: chain.length, sizeMiB: mibOf(sizeBytes) },
      );
      this.#correctReadings(sizeBytes);
      missingBytes -= sizeBytes;
    }
    return missingBytes <= 0;
  }

  /** @returns the free space, or Infinity if the file system does not report it */
  async #measure(): Promise<number> {
    const { directory, clock, lastingMs } = this.#o;
    this.#space = await reportedSpaceOf(directory.path);
    const availableBytes = this.#space?.availableBytes ?? Number.POSITIVE_INFINITY;
    const timeMs = clock.nowMs();
    // The last reading before the period stays, so that the readings cover all of it.
    const first = this.#readings.findLastIndex((each) => each.timeMs <= timeMs - lastingMs);
    this.#readings = [...this.#readings.slice(Math.max(0, first)), { timeMs, availableBytes }];
    return availableBytes;
  }

  /** Nothing is known about earlier times, so no shortage has lasted yet. */
  #restartReadings(): void {
    this.#readings = [{ timeMs: this.#o.clock.nowMs(), availableBytes: Number.POSITIVE_INFINITY }];
  }

  #correctReadings(freedBytes: number): void {
    for (const reading of this.#readings) reading.availableBytes += freedBytes;
  }

  async #olderBytes(): Promise<number> {
    const chains = await this.#o.directory.chains(this.#o.now());
    return sizeOf(chains.slice(0, -1).flat());
  }
}
