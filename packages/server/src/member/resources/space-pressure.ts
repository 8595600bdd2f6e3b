import { type DiskSpace, reserveOf } from "./disk-space.ts";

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
/** Below that, it is critical once the store itself has taken this fraction of what is left until the alarm. */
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
  /** Whether this member's NOSPACE alarm is raised. */
  readonly isAlarmRaised: boolean;
  /** Whether some user has a storage limit. */
  readonly hasUserLimits: boolean;
}

/** @param quotaBytes Infinity if unlimited */
export function quotaPressure(use: StoreUse, quotaBytes: number): SpacePressure {
  const { sizeBytes, historyBytes } = use;
  const isRefusing = use.isAlarmRaised && !isWellBelowQuota(sizeBytes, quotaBytes);
  // Negative if that much must be removed before writes are accepted.
  const freeBytes = quotaBytes - sizeBytes - (isRefusing ? headroomOf(quotaBytes) : 0);
  if (historyBytes === 0 || historyBytes < LOW_FACTOR * freeBytes) return "none";
  const criticalFactor = use.hasUserLimits ? CRITICAL_FACTOR_WITH_LIMITS : CRITICAL_FACTOR;
  const wouldHelp = freeBytes + historyBytes >= 0;
  return wouldHelp && historyBytes >= criticalFactor * freeBytes ? "critical" : "low";
}

/** The pressure on the volume of the state. Other programs use it too, so little free space does not mean that it is running out. */
export class DiskPressure {
  /** The store's smallest size since the volume has had less than {@link CRITICAL_RESERVES}; Infinity while it has more. */
  #smallestBytes = Number.POSITIVE_INFINITY;

  /** Call it regularly. */
  next(use: StoreUse, { availableBytes, totalBytes }: DiskSpace): SpacePressure {
    const { sizeBytes, historyBytes, isAlarmRaised } = use;
    const reserveBytes = reserveOf(totalBytes);
    // An alarm ends only when the ballast, which is as large as the reserve, fits too.
    const isShort = availableBytes < (CRITICAL_RESERVES + (isAlarmRaised ? 1 : 0)) * reserveBytes;
    this.#smallestBytes = isShort
      ? Math.min(this.#smallestBytes, sizeBytes)
      : Number.POSITIVE_INFINITY;
    // History that is smaller than the reserve is not what fills a disk.
    if (historyBytes < reserveBytes || availableBytes >= LOW_RESERVES * reserveBytes) return "none";
    const grownBytes = sizeBytes - this.#smallestBytes;
    const isFilling = grownBytes >= CRITICAL_GROWTH_PART * (availableBytes - reserveBytes);
    const wouldHelp = availableBytes + historyBytes >= CRITICAL_RESERVES * reserveBytes;
    return isShort && wouldHelp && (isAlarmRaised || isFilling) ? "critical" : "low";
  }
}
