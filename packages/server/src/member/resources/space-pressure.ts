import { assert } from "@conclave/base";
import { DEFAULT_REQUEST_BYTES_MAX } from "@conclave/wire";
import { type MemberSpace, reserveOf, stateVolumeOf } from "./disk-space.ts";

/**
 * How urgently history has to make room.
 * - "low": history beyond the retention should not wait for its usual interval.
 * - "critical": writes are refused, or soon will be, and removing younger history prevents that.
 */
export type SpacePressure = "none" | "low" | "critical";

/** Space under the quota is low, or critical, if history takes this many times as much as is free. */
const LOW_FACTOR = 3;
const CRITICAL_FACTOR = 15;
/** From here on, a user's history counts against its storage limit, so its writes may be refused. */
const CRITICAL_FACTOR_WITH_LIMITS = 7;
/** The index is smaller than the quota, so writes take less time to use up the same part of it. */
const CRITICAL_FACTOR_OF_INDEX = 7;
/** History of this fraction of the index's limit goes even if that makes no room for writes. */
const INDEX_HISTORY_PART_MAX = 1 / 8;
/** Disk space is low below this many reserves. The alarm is raised below one. */
const LOW_RESERVES = 4;
const CRITICAL_RESERVES = 2;
/**
 * Below this many, history goes whichever program took the space. Waiting for the alarm is too
 * late, because that ends only at two reserves, or three if the rewrite has needed the ballast.
 */
const LAST_RESERVES = 1.25;
/**
 * Between the two, it goes once the store has grown by this fraction of the space above the lower
 * one. Growth counts from when space became low, so a store that fills the disk is not delayed.
 */
const CRITICAL_GROWTH_PART = 1 / 8;

const HEADROOM_PART = 1 / 64;
/** More than a request of the largest default size. Bytes. */
const HEADROOM_BYTES_MIN = 2 * 1024 * 1024;
assert(HEADROOM_BYTES_MIN > DEFAULT_REQUEST_BYTES_MAX, "a request must fit the headroom");

/** How much of the quota must be free before its alarm is cleared. */
export function headroomOf(quotaBytes: number): number {
  const headroomBytes = Math.max(HEADROOM_PART * quotaBytes, HEADROOM_BYTES_MIN);
  return Math.ceil(Math.min(headroomBytes, quotaBytes / 2));
}

export function isWellBelowQuota(sizeBytes: number, quotaBytes: number): boolean {
  return sizeBytes + headroomOf(quotaBytes) <= quotaBytes;
}

interface Use {
  readonly sizeBytes: number;
  /** The part of the size that compactions can remove. */
  readonly historyBytes: number;
}

export interface StoreUse extends Use {
  /** Whether some user has a storage limit. */
  readonly hasUserLimits: boolean;
}

/**
 * @param quotaBytes Infinity if unlimited
 * @param isRefusing whether the alarm waits for room under the quota
 */
export function quotaPressure(
  use: StoreUse,
  quotaBytes: number,
  isRefusing: boolean,
): SpacePressure {
  const criticalFactor = use.hasUserLimits ? CRITICAL_FACTOR_WITH_LIMITS : CRITICAL_FACTOR;
  return pressureOf(use, quotaBytes, isRefusing, criticalFactor);
}

/** Like {@link quotaPressure}. Deletes enlarge a full index, so its history is always bounded. */
export function indexPressure(use: Use, bytesMax: number): SpacePressure {
  const { sizeBytes, historyBytes } = use;
  const isOverfull = sizeBytes >= bytesMax && historyBytes >= INDEX_HISTORY_PART_MAX * bytesMax;
  return isOverfull ? "critical" : pressureOf(use, bytesMax, false, CRITICAL_FACTOR_OF_INDEX);
}

function pressureOf(
  { sizeBytes, historyBytes }: Use,
  bytesMax: number,
  isRefusing: boolean,
  criticalFactor: number,
): SpacePressure {
  // Negative if that much must be removed before writes are accepted.
  const freeBytes = bytesMax - sizeBytes - (isRefusing ? headroomOf(bytesMax) : 0);
  if (historyBytes === 0 || historyBytes < LOW_FACTOR * freeBytes) return "none";
  const wouldHelp = freeBytes + historyBytes >= 0;
  return wouldHelp && historyBytes >= criticalFactor * freeBytes ? "critical" : "low";
}

/** The pressure on the volume of the state. Other programs use it too, so little free space does not mean that it is running out. */
export class DiskPressure {
  /** The store's smallest size since the volume has been low; Infinity while it is not. */
  #smallestBytes = Number.POSITIVE_INFINITY;

  /** Call it regularly. @param isRefusing whether the alarm waits for room on the fuller volume */
  next(use: StoreUse, space: MemberSpace, isRefusing: boolean): SpacePressure {
    const { sizeBytes, historyBytes } = use;
    const { availableBytes, totalBytes } = stateVolumeOf(space);
    const reserveBytes = reserveOf(totalBytes);
    // The alarm watches only the fuller volume, and a compaction frees only that of the state.
    const isBelow = (reserves: number): boolean =>
      space.availableBytes < reserves * reserveOf(space.totalBytes) &&
      availableBytes < reserves * reserveBytes;
    const isLow = isBelow(LOW_RESERVES);
    this.#smallestBytes = isLow
      ? Math.min(this.#smallestBytes, sizeBytes)
      : Number.POSITIVE_INFINITY;
    // History that is smaller than the reserve is not what fills a disk. A larger one may free more
    // than its size, because the rewrite also drops the garbage of earlier compactions.
    if (!isLow || historyBytes < reserveBytes) return "none";
    const spareBytes = availableBytes - LAST_RESERVES * reserveBytes;
    const grownBytes = sizeBytes - this.#smallestBytes;
    const isFilling = isBelow(CRITICAL_RESERVES) && grownBytes >= CRITICAL_GROWTH_PART * spareBytes;
    // A compaction shrinks the store before it frees any space, so the growth must not start again.
    if (isFilling) this.#smallestBytes = 0;
    return isFilling || (isRefusing && space.stateVolume === undefined) ? "critical" : "low";
  }
}
