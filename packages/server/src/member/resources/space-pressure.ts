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
/** Users with a limit are refused from here on. See docs/inside/thresholds.md. */
const CRITICAL_FACTOR_WITH_LIMITS = 7;
/** Disk space is low below this many reserves. The alarm is raised below one. */
const LOW_RESERVES = 4;
const CRITICAL_RESERVES = 2;
/**
 * Below that, it is critical once the store has grown by this fraction of what is left until the
 * alarm. Growth counts from when space became low, so a store that fills the disk is not delayed.
 */
const CRITICAL_GROWTH_PART = 1 / 8;

const HEADROOM_PART = 1 / 64;
/** More than a request of the largest default size. Bytes. */
const HEADROOM_BYTES_MIN = 2 * 1024 * 1024;

/** How much of the quota must be free before its alarm is cleared. */
export function headroomOf(quotaBytes: number): number {
  const headroomBytes = Math.max(HEADROOM_PART * quotaBytes, HEADROOM_BYTES_MIN);
  return Math.ceil(Math.min(headroomBytes, quotaBytes / 2));
}

export function isWellBelowQuota(sizeBytes: number, quotaBytes: number): boolean {
  return sizeBytes + headroomOf(quotaBytes) <= quotaBytes;
}

export interface StoreUse {
  readonly sizeBytes: number;
  readonly historyBytes: number;
  /** Whether some user has a storage limit. */
  readonly hasUserLimits: boolean;
}

/** How short the quota or the disk is. */
interface Shortage {
  readonly isLow: boolean;
  /** Writes are refused for lack of this space, or soon will be. */
  readonly isUrgent: boolean;
  /** How much must be removed to end the shortage. */
  readonly missingBytes: number;
}

/** History within the retention goes only if the shortage is urgent, and removing it is enough. */
function pressureOf({ isLow, isUrgent, missingBytes }: Shortage, use: StoreUse): SpacePressure {
  if (!isLow) return "none";
  return isUrgent && use.historyBytes >= missingBytes ? "critical" : "low";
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
  const { sizeBytes, historyBytes } = use;
  const freeBytes = quotaBytes - sizeBytes - (isRefusing ? headroomOf(quotaBytes) : 0);
  const criticalFactor = use.hasUserLimits ? CRITICAL_FACTOR_WITH_LIMITS : CRITICAL_FACTOR;
  const isLow = historyBytes > 0 && historyBytes >= LOW_FACTOR * freeBytes;
  const isUrgent = historyBytes >= criticalFactor * freeBytes;
  return pressureOf({ isLow, isUrgent, missingBytes: -freeBytes }, use);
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
    const isLow = availableBytes < LOW_RESERVES * reserveBytes;
    this.#smallestBytes = isLow
      ? Math.min(this.#smallestBytes, sizeBytes)
      : Number.POSITIVE_INFINITY;
    // History that is smaller than the reserve is not what fills a disk.
    if (historyBytes < reserveBytes) return "none";
    const missingBytes = CRITICAL_RESERVES * reserveBytes - availableBytes;
    const grownBytes = sizeBytes - this.#smallestBytes;
    const isFilling =
      missingBytes > 0 && grownBytes >= CRITICAL_GROWTH_PART * (availableBytes - reserveBytes);
    // A compaction shrinks the store before it frees any space, so the growth must not start again.
    if (isFilling) this.#smallestBytes = 0;
    const isUrgent = isFilling || (isRefusing && space.stateVolume === undefined);
    return pressureOf({ isLow, isUrgent, missingBytes }, use);
  }
}
