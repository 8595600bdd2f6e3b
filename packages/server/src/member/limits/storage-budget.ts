import type { Footprint } from "@conclave/state-machine";

/** The reserve is this part of the limit, and at least {@link RESERVE_BYTES_MIN}. */
const RESERVE_PART = 1 / 10;
const RESERVE_BYTES_MIN = 64 * 1024;

/**
 * Decides whether a write fits a storage limit. Making room takes writes too: a queue worker registers, claims a job and updates a counter
 * before the job is deleted. Writes that delete a key or use a lease may therefore use a reserve above the limit. Writes that add nothing
 * may use a second one, which matters only if their credit was wrong, for example because another member got there first.
 */
export class StorageBudget {
  /** Bytes of admitted writes that are not applied yet. */
  pendingBytes = 0;
  /** The lowest usage since it went over the limit. The reserve starts here, so it also exists after a limit was lowered. */
  #baseBytes = Number.POSITIVE_INFINITY;

  /** @param addedBytes what the write adds to `storedBytes` */
  fits(limitBytes: number, storedBytes: number, addedBytes: number, write: Footprint): boolean {
    const usedBytes = storedBytes + this.pendingBytes;
    if (usedBytes <= limitBytes) this.reset();
    else this.#baseBytes = Math.min(this.#baseBytes, usedBytes);
    const isFree = addedBytes <= 0;
    if (!isFree && !write.hasDelete && !write.usesLease)
      return usedBytes + addedBytes <= limitBytes;
    const reserveBytes = Math.max(RESERVE_PART * limitBytes, RESERVE_BYTES_MIN);
    const baseBytes = usedBytes <= limitBytes ? limitBytes : this.#baseBytes;
    return usedBytes + addedBytes <= baseBytes + (isFree ? 2 : 1) * reserveBytes;
  }

  /** The next write over the limit finds a full reserve. */
  reset(): void {
    this.#baseBytes = Number.POSITIVE_INFINITY;
  }
}
