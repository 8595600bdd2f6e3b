import { quorumValue } from "./membership.ts";
import type { LogIndex } from "./message.ts";
import { appendOwn, NO_OP } from "./replication.ts";
import { type DiskStall, leadershipOf, type RaftState } from "./state.ts";

/**
 * A leader with a stalled disk applies nothing, but its heartbeats prevent an election. Replacing it helps only if the other voters can
 * commit without it, and much faster. If all disks are slow, as with shared storage, an election adds several slow writes during which no
 * lease can be renewed.
 *
 * The leader therefore compares its stall with the time that the others take to write an entry. Whenever they have been ahead of it for an
 * election timeout, it measures them with a new no-op, because their disks may have become slow just after its own, or may have recovered.
 */

/** Among equal disks, an entry may still wait on one member for a write in progress, or for a new log segment. */
const SLOWER_FACTOR = 3;
const UNMEASURED = { othersTicks: 0, aheadTicks: 0 } as const;

/** Called at every tick of a leader. */
export function tickDiskStall(state: RaftState): void {
  const leadership = leadershipOf(state);
  if (!state.unstable.isWriting) return;
  leadership.stall ??= { ticks: 0, index: state.log.lastIndex, ...UNMEASURED, isProbe: false };
  const { stall } = leadership;
  stall.ticks += 1;
  if (indexOfOthers(state) < stall.index) stall.othersTicks += 1;
  else stall.aheadTicks += 1;
  if (stall.aheadTicks < state.config.electionTicks || isOutpaced(state, 1)) return;
  // A new entry would outdate the log of a transfer's target.
  if (leadership.transfer !== null) return;
  const { index } = appendOwn(state, "command", NO_OP);
  leadership.stall = { ticks: stall.ticks, index, ...UNMEASURED, isProbe: true };
}

/** Whether another member would do better, because this leader's disk has held it back for that many election timeouts. */
export function isOutpaced(state: RaftState, electionTimeouts: number): boolean {
  const stall = state.leadership?.stall;
  return (
    stall?.isProbe === true &&
    lagTicks(state, stall) >= electionTimeouts * state.config.electionTicks
  );
}

/** The part of a stall that the speed of the other disks does not explain. */
function lagTicks(state: RaftState, { ticks, index, othersTicks }: DiskStall): number {
  return indexOfOthers(state) < index ? 0 : ticks - SLOWER_FACTOR * othersTicks;
}

/** The last index that a quorum without the leader holds. A member that waits for a snapshot is no obstacle: a successor could send it. */
function indexOfOthers(state: RaftState): LogIndex {
  const { progress } = leadershipOf(state);
  return quorumValue(state.log.memberships.current, (id) => {
    const member = progress.get(id);
    return member?.state === "snapshot" ? state.log.lastIndex : (member?.match ?? 0);
  });
}
