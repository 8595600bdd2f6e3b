import type { LeaseTime } from "@conclave/console";
import { timedEntryLease } from "@conclave/wire";
import type { MemberView } from "../../reporting/member-view.ts";

/** How often the time of a displayed lease is refreshed. Milliseconds. */
const FRESH_MS = 1_000;
/** Cached leases. Beyond it, the cache is cleared. Count. */
const KNOWN_MAX = 10_000;

interface Known {
  queriedMs: number;
  left: number | null;
}

/** Caches the remaining time of displayed leases for all pages. Only the leader knows it, and is queried once a second for each. */
export class LeaseTimes {
  readonly #member: MemberView;
  readonly #known = new Map<bigint, Known>();

  constructor(member: MemberView) {
    this.#member = member;
  }

  of(id: bigint): LeaseTime {
    const member = this.#member;
    if (this.#known.size >= KNOWN_MAX) this.#known.clear();
    const asked = this.#known.getOrInsertComputed(id, () => ({
      queriedMs: Number.NEGATIVE_INFINITY,
      left: null,
    }));
    // Without a leader nobody can renew a lease, and the last known time means nothing.
    if (member.raft.leader === 0n) asked.left = null;
    else if (member.nowMs() - asked.queriedMs >= FRESH_MS) {
      asked.queriedMs = member.nowMs();
      const report = member.beginReport("console", () => this.#known.delete(id));
      member.queryLeaseTime(report, id, (remainingSeconds) => {
        asked.left = Math.max(0, remainingSeconds);
      });
    }
    const granted = member.state.lease(id)?.ttlSeconds ?? 0;
    const time = { id: BigInt.asUintN(64, id).toString(16), left: asked.left, granted };
    return this.#isTimed(id) ? { ...time, isTimed: true } : time;
  }

  /** A timed lock has a lease for its names alone. While it waits, it is on the one in its key. */
  #isTimed(id: bigint): boolean {
    const [key] = this.#member.state.keysOnLease(id);
    if (key === undefined) return false;
    const waitingLease = timedEntryLease(key);
    return waitingLease !== null && waitingLease !== id;
  }
}
