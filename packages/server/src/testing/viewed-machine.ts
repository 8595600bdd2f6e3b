import { Histogram, VirtualClock } from "@conclave/base";
import type { StateMachine } from "@conclave/state-machine";
import type { Member } from "../member/member.ts";
import type { ReadWaiter } from "../member/requests/read-gate.ts";
import { silentLogger } from "../observe/logger.ts";
import { Boundary } from "../reporting/boundary.ts";
import { MemberView } from "../reporting/member-view.ts";

/** The view of a follower that consists of a state machine, on a virtual clock. */
export function viewedMachine(machine: Partial<Record<keyof StateMachine, unknown>>) {
  const clock = new VirtualClock();
  const ticks: ((nowMs: number) => void)[] = [];
  const reads: ReadWaiter[] = [];
  const raft = { leader: 2n, term: 1, commitIndex: 0, progress: [] };
  const member = {
    id: 1n,
    clusterId: 1n,
    state: { machine, loadCount: 0, whenLoaded: (callback: () => void) => callback() },
    consensus: {
      raft,
      isLeading: false,
      wal: { writeDurations: new Histogram([1]) },
      readLinearizable: (read: ReadWaiter) => reads.push(read),
    },
    peers: { links: { connected: [] } },
    leases: { processes: { find: () => null }, remaining() {}, partLeft: () => null },
    leaseEnds: { recent: [] },
    limits: { accounts: new Map() },
    onTick: (callback: (nowMs: number) => void) => ticks.push(callback),
  };
  const boundary = new Boundary(clock, silentLogger);
  const view = new MemberView(member as unknown as Member, boundary);
  const tickAfter = (ms: number): void => {
    clock.advance(ms);
    for (const tick of ticks) tick(clock.nowMs());
  };
  return { view, boundary, clock, raft, reads, tickAfter, state: member.state };
}
