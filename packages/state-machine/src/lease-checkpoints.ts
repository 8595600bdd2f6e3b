import { encodeLeaseExpire, type LeaseExpire } from "./command.ts";

/** The term of a LEASE_EXPIRE command that is a checkpoint. No entry has this term, so the command expires nothing in any release. */
const CHECKPOINT_TERM = 0;

/** The used time that withdraws a lease's checkpoints for the rest of the term. */
export const RENEWED = 0;

/** How much of their TTL some leases have used, according to the leader. */
export interface LeaseCheckpoint {
  /** The leader's applied index when it measured the times. */
  readonly index: number;
  /** By lease id: whole milliseconds, or {@link RENEWED}. */
  readonly usedMs: ReadonlyMap<bigint, number>;
}

/** The body of a LEASE_EXPIRE command whose list holds the index, then pairs of a lease id and its used time. */
export function encodeLeaseCheckpoint({ index, usedMs }: LeaseCheckpoint): Uint8Array {
  const pairs = [...usedMs].flatMap(([id, ms]) => [id, BigInt(ms)]);
  return encodeLeaseExpire({ term: CHECKPOINT_TERM, leases: [BigInt(index), ...pairs] });
}

/** @returns null for an ordinary expiry */
export function leaseCheckpointOf({ term, leases }: LeaseExpire): LeaseCheckpoint | null {
  if (term !== CHECKPOINT_TERM || leases.length % 2 === 0) return null;
  const usedMs = new Map<bigint, number>();
  for (let at = 1; at < leases.length; at += 2) usedMs.set(leases[at]!, Number(leases[at + 1]));
  return { index: Number(leases[0]), usedMs };
}

/**
 * Collects the checkpoints in the log, so that the next leader continues to count where this one stopped. They are not part of the
 * replicated state: a member that lacks one gives the lease its full TTL, which is always safe.
 *
 * A checkpoint is valid for the next term in the log only. A leader in between may have renewed the lease without recording it, because it
 * lacked the checkpoint.
 */
export class LeaseCheckpoints {
  #term = 0;
  /** This member has applied every entry after this index since it was loaded, and all are of `#term`. */
  #observedAfterIndex = 0;
  /** Granted or renewed in this term. Invariant: this and the maps have only leases that exist. */
  #renewed = new Set<bigint>();
  #usedMs = new Map<bigint, number>();
  #inheritedMs = new Map<bigint, number>();

  /** The state was loaded as of this entry. */
  onLoaded(index: number, term: number): void {
    this.#usedMs = new Map();
    this.#beginTerm(index, term);
  }

  /** Call before the commands of each entry are applied. */
  onEntry(index: number, term: number): void {
    if (term !== this.#term) this.#beginTerm(index, term);
  }

  #beginTerm(index: number, term: number): void {
    this.#term = term;
    this.#observedAfterIndex = index;
    this.#renewed = new Set();
    this.#inheritedMs = this.#usedMs;
    this.#usedMs = new Map();
  }

  /** A checkpoint that follows may have been measured for an earlier lease with this id. */
  onGranted(id: bigint): void {
    this.#renewed.add(id);
  }

  onRevoked(id: bigint): void {
    this.#renewed.delete(id);
    this.#usedMs.delete(id);
    this.#inheritedMs.delete(id);
  }

  /** Times are ignored unless every renewal and grant since their measurement was observed. */
  record({ index, usedMs }: LeaseCheckpoint, hasLease: (id: bigint) => boolean): void {
    const isCurrent = index >= this.#observedAfterIndex;
    for (const [id, ms] of usedMs) {
      if (!hasLease(id) || this.#renewed.has(id)) continue;
      if (ms === RENEWED) {
        this.#renewed.add(id);
        this.#usedMs.delete(id);
      } else if (isCurrent) this.#usedMs.set(id, ms);
    }
  }

  /** The time that a lease had used when the previous term ended; 0 if unknown. Requires: an entry of the current term was applied. */
  inheritedMs(id: bigint): number {
    return this.#inheritedMs.get(id) ?? 0;
  }
}
