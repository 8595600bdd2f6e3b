import type { Logger } from "../../observe/logger.ts";
import type { Ballast } from "../../storage/disk/ballast.ts";

export interface DiskSpace {
  /** Space available to this process. */
  readonly availableBytes: number;
  readonly totalBytes: number;
}

/** The fuller of a member's volumes. */
export interface MemberSpace extends DiskSpace {
  /** The volume of the state, if that is another one, because the log has its own. */
  readonly stateVolume?: DiskSpace;
}

/** The volume on which compacting and reclaiming need space, and free it. */
export function stateVolumeOf(space: MemberSpace): DiskSpace {
  return space.stateVolume ?? space;
}

const MIB = 1024 * 1024;

/** Interval between free space checks while little is written. Milliseconds. */
const CHECK_INTERVAL_MS = 1_000;
/** Growth of the state that triggers an immediate check, as a fraction of the reserve. The log and LevelDB write data several times. */
const GROWTH_PART = 1 / 8;
/** Space that new log segments and LevelDB compactions may need before an operator can react. Bytes. */
const RESERVE_BYTES = 128 * MIB;
/** On a small file system, the reserve is limited to this fraction. */
const RESERVE_PART = 0.1;
/** The NOSPACE alarm is cleared above this many reserves. Count. */
export const RESERVES_TO_CLEAR = 2;

/** Space that is reserved for when the disk is full. */
export interface ReservedSpace {
  /** Space that still has to be reserved. */
  readonly missingBytes: number;
  /** Called at each free space check. */
  onCheck(nowMs: number): Promise<void>;
}

export interface DiskSpaceWatchOptions {
  readonly check: () => Promise<MemberSpace>;
  /** Size of the state, which grows with what is written. */
  readonly stateBytes: () => number;
  /** Raises the NOSPACE alarm for this member. @returns false if it is raised already */
  readonly raise: () => boolean;
  /** Null if there is no ballast. */
  readonly ballast: ReservedSpace | null;
  readonly logger: Logger;
}

/** Free space that the log's next segments and LevelDB's merges need. Bytes. */
export function reserveOf(totalBytes: number): number {
  return Math.min(RESERVE_BYTES, totalBytes * RESERVE_PART);
}

/** Segments are preallocated, so a small reserve needs small segments. */
export function segmentBytesFor(reserveBytes: number): number {
  return MIB * Math.max(1, Math.floor(reserveBytes / 4 / MIB));
}

/** Raises the NOSPACE alarm before the disk is full, because a failed write to the log or the database ends the process. */
export class DiskSpaceWatch {
  readonly #o: DiskSpaceWatchOptions;
  #nextCheckMs = 0;
  #isChecking = false;
  #reserveBytes = RESERVE_BYTES;
  #stateBytes = 0;
  #space: MemberSpace | null = null;

  constructor(options: DiskSpaceWatchOptions) {
    this.#o = options;
  }

  /** The last reading. */
  get space(): MemberSpace | null {
    return this.#space;
  }

  /** Whether the alarm can be cleared: there is space for twice the reserve plus the ballast. */
  get hasRoom(): boolean {
    const neededBytes =
      RESERVES_TO_CLEAR * this.#reserveBytes + (this.#o.ballast?.missingBytes ?? 0);
    return this.#space !== null && this.#space.availableBytes > neededBytes;
  }

  /** Called at every heartbeat interval. */
  onTick(nowMs: number): void {
    const stateBytes = this.#o.stateBytes();
    const isGrowing = stateBytes - this.#stateBytes > this.#reserveBytes * GROWTH_PART;
    if ((nowMs < this.#nextCheckMs && !isGrowing) || this.#isChecking) return;
    this.#stateBytes = stateBytes;
    this.#nextCheckMs = nowMs + CHECK_INTERVAL_MS;
    this.#isChecking = true;
    const done = (): void => {
      this.#isChecking = false;
    };
    // Errors are ignored: such a file system also fails the next write, which reports it.
    this.#o
      .check()
      .then(
        (space) => this.#onSpace(space, nowMs),
        () => {},
      )
      .finally(done);
  }

  #onSpace(space: MemberSpace, nowMs: number): void {
    const { availableBytes, totalBytes } = space;
    const { logger, ballast } = this.#o;
    this.#space = space;
    this.#reserveBytes = reserveOf(totalBytes);
    const availableMiB = Math.floor(availableBytes / MIB);
    if (availableBytes < this.#reserveBytes && this.#o.raise()) {
      logger.warn(
        "disk almost full; raising the NOSPACE alarm, which refuses writes: free space on the disk",
        {
          availableMiB,
        },
      );
    }
    ballast?.onCheck(nowMs).catch(() => {});
  }
}

/** A disk with less than this fraction of the reserve counts as full. Startup writes a LevelDB table and possibly a log segment. */
const FULL_PART = 1 / 2;
/** The disk must stay full this long before the ballast is deleted, or the cause would consume that space too. Milliseconds. */
const DROP_DELAY_MS = 5_000;
/** With less free space than this many reserves, the ballast is written at once. Count. */
const RESERVES_TO_SPARE = 10;
/** With more free space it is written after this time, so that a short run writes none. Milliseconds. */
const FILL_DELAY_MS = 60_000;

/** Deletes the ballast when the disk is full, and writes it again when there is enough room. */
export class BallastController implements ReservedSpace {
  readonly #ballast: Ballast;
  readonly #check: () => Promise<DiskSpace>;
  readonly #logger: Logger;
  #firstCheckMs: number | null = null;
  /** Null: the disk is not full. */
  #fullSinceMs: number | null = null;
  #isFilling = false;

  /** @param check reports on the ballast's disk, which may differ from the log's */
  constructor(ballast: Ballast, check: () => Promise<DiskSpace>, logger: Logger) {
    this.#ballast = ballast;
    this.#check = check;
    this.#logger = logger;
  }

  get missingBytes(): number {
    return this.#ballast.isWhole ? 0 : this.#ballast.sizeBytes;
  }

  /** The space that {@link dropToFree} can free. */
  get heldBytes(): number {
    return this.#ballast.sizeBytes - this.missingBytes;
  }

  /** Also called before the member opens its files, because opening needs space. */
  async dropIfFull(): Promise<void> {
    if (isFull(await this.#check())) await this.#drop();
  }

  /** Deletes the ballast if that frees at least `bytes`. @returns whether it did */
  async dropToFree(bytes: number): Promise<boolean> {
    if (!this.#ballast.isWhole || this.#ballast.sizeBytes < bytes) return false;
    await this.#drop();
    return true;
  }

  async #drop(): Promise<void> {
    if (!(await this.#ballast.drop())) return;
    this.#logger.warn(
      "disk full; the member released its reserve file member/ballast to keep running: free space on the disk",
      {
        ballastMiB: Math.floor(this.#ballast.sizeBytes / 1024 ** 2),
      },
    );
  }

  /** Drops or fills the ballast as needed. A failure is retried at the next check. */
  async onCheck(nowMs: number): Promise<void> {
    const space = await this.#check();
    this.#firstCheckMs ??= nowMs;
    this.#fullSinceMs = isFull(space) ? (this.#fullSinceMs ?? nowMs) : null;
    if (this.#isFilling) return;
    if (this.#fullSinceMs !== null) {
      if (nowMs - this.#fullSinceMs >= DROP_DELAY_MS) await this.dropIfFull();
    } else if (!this.#ballast.isWhole && this.#isTimeToFill(space, nowMs - this.#firstCheckMs)) {
      this.#isFilling = true;
      await this.#ballast.fill().catch(() => {});
      this.#isFilling = false;
    }
  }

  stop(): void {
    this.#ballast.stop();
  }

  #isTimeToFill({ availableBytes, totalBytes }: DiskSpace, runningMs: number): boolean {
    const reserveBytes = reserveOf(totalBytes);
    if (availableBytes < this.#ballast.sizeBytes + RESERVES_TO_CLEAR * reserveBytes) return false;
    return availableBytes <= RESERVES_TO_SPARE * reserveBytes || runningMs >= FILL_DELAY_MS;
  }
}

function isFull({ availableBytes, totalBytes }: DiskSpace): boolean {
  return availableBytes < reserveOf(totalBytes) * FULL_PART;
}
