import type { LeaseExpiry } from "@conclave/state-machine";

/** Leases in one checkpoint, which takes 16 bytes for each. Those closest to their expiry come first. Count. */
export const CHECKPOINT_LEASES_MAX = 10_000;
/** The interval between checkpoints is at least this fraction of the time since the election, so a stable cluster writes very few. */
const INTERVAL_FRACTION = 1 / 4;

type Deadlines = Pick<LeaseExpiry, "usedMs" | "earliestUnrenewed">;

/**
 * Decides, for one term of a leader, which leases are checkpointed and when. Only leases that existed at the election and have not been
 * renewed since are included, so a lease that is in use costs at most one write per term.
 */
export class LeaseCheckpointer {
  readonly #expiry: Deadlines;
  readonly #electedMs: number;
  readonly #intervalMsMin: number;
  /** The leases of the next checkpoint, ordered by their deadlines. */
  #unrenewed = new Set<bigint>();
  /** Whether further leases may be waiting for a place among those. */
  #hasMore: boolean;
  /** Leases of a proposed checkpoint whose renewal is not yet in the log. */
  readonly #checkpointed = new Set<bigint>();
  #dueMs: number;

  /** @param isNeeded false if no other member could use a checkpoint */
  constructor(expiry: Deadlines, isNeeded: boolean, nowMs: number, intervalMsMin: number) {
    this.#expiry = expiry;
    this.#hasMore = isNeeded;
    this.#electedMs = nowMs;
    this.#intervalMsMin = intervalMsMin;
    this.#dueMs = nowMs;
  }

  /** Whether a checkpoint is due. If so, schedules the next one. */
  takeDue(nowMs: number): boolean {
    if (nowMs < this.#dueMs) return false;
    if (this.#hasMore && this.#unrenewed.size < CHECKPOINT_LEASES_MAX) {
      this.#unrenewed = new Set(this.#expiry.earliestUnrenewed(CHECKPOINT_LEASES_MAX));
      this.#hasMore = this.#unrenewed.size === CHECKPOINT_LEASES_MAX;
    }
    if (this.#unrenewed.size === 0) return false;
    const intervalMs = (nowMs - this.#electedMs) * INTERVAL_FRACTION;
    this.#dueMs = nowMs + Math.max(this.#intervalMsMin, intervalMs);
    return true;
  }

  /** Returns the used times for a checkpoint, which the caller proposes unless there are none. */
  takeTimes(nowMs: number): Map<bigint, number> {
    const times = new Map<bigint, number>();
    for (const id of this.#unrenewed) {
      const usedMs = this.#expiry.usedMs(id, nowMs);
      if (usedMs === 0) continue;
      times.set(id, usedMs);
      this.#checkpointed.add(id);
    }
    return times;
  }

  /** @returns whether the renewal must be in the log before it is acknowledged */
  onRenewed(id: bigint): boolean {
    this.#unrenewed.delete(id);
    return this.#checkpointed.has(id);
  }

  /** The log contains a renewal or the end of the lease. */
  forget(id: bigint): void {
    this.#unrenewed.delete(id);
    this.#checkpointed.delete(id);
  }

  /** The state was replaced. */
  forgetAll(): void {
    this.#hasMore = false;
    this.#unrenewed.clear();
    this.#checkpointed.clear();
  }
}
