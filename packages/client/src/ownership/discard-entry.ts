import { pause } from "../abort.ts";
import { compare } from "../kv/compare.ts";
import { op } from "../kv/op.ts";
import { Backoff } from "../runtime.ts";
import type { Session } from "../session/session.ts";
import type { Coordination } from "./coordination.ts";
import type { ReleaseOptions } from "./pending-releases.ts";

/** How long the entry of a lost session is asked for, ms. If no member answers for as long, it goes with its lease. */
const LOST_FOR_MS = 60_000;
/** Pauses between attempts, ms. */
const RETRY_MIN_MS = 50;
const RETRY_MAX_MS = 1_000;

/** What an entry rests on. */
export interface Footing {
  readonly session: Session;
  readonly leaseId: bigint;
}

/**
 * Has an entry deleted in the background that nobody waits or works with any more, also after its session was lost. Its lease may
 * stand for long then: a server that restarts gives every lease its whole time again, and whoever asks anew would wait
 * behind the old entry.
 */
export function discardEntry(
  coordination: Coordination,
  { session, leaseId }: Footing,
  key: string,
  options: Omit<ReleaseOptions, "onLost">,
): void {
  const onLost = () => void deleteFromLostLease(coordination, key, leaseId);
  coordination.pendingReleases.add(session, key, { ...options, onLost });
}

/** Never rejects. A term that another process has resumed meanwhile has the same key, on another lease, and stays. */
async function deleteFromLostLease(
  coordination: Coordination,
  key: string,
  leaseId: bigint,
): Promise<void> {
  const { closed } = coordination;
  const { clock, prng } = coordination.runtime;
  const backoff = new Backoff(prng, RETRY_MIN_MS, RETRY_MAX_MS);
  const endMs = clock.nowMs() + LOST_FOR_MS;
  while (!closed.aborted && clock.nowMs() < endMs) {
    try {
      await coordination
        .txn()
        .if(compare({ key }).leaseId.eq(leaseId))
        .then(op.delete(key))
        .commit({ signal: closed });
      return;
    } catch {
      await pause(clock, backoff.nextDelayMs(), closed).catch(() => {});
    }
  }
}
