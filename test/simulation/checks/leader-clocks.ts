import type { SimulatedMember } from "@conclave/testing/cluster";

type Clocked = Pick<SimulatedMember, "clockRate" | "jumpClock">;

/** In virtual milliseconds. */
interface Timeline {
  /** `toMs` is Infinity while the member leads. */
  readonly leaderships: { readonly fromMs: number; toMs: number }[];
  readonly jumps: { readonly atMs: number; readonly byMs: number }[];
}

/** Leases expire by the leader's clock, so a follower's fast clock excuses nothing. */
export class LeaderClocks {
  readonly #timelines = new Map<Clocked, Timeline>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Requires: it is called for every member after every event. */
  onRole(member: Clocked, isLeader: boolean): void {
    const { leaderships } = this.#timelines.get(member) ?? this.#follow(member);
    const last = leaderships.at(-1);
    const wasLeader = last?.toMs === Infinity;
    if (wasLeader && !isLeader) last.toMs = this.#nowMs();
    if (isLeader && !wasLeader) leaderships.push({ fromMs: this.#nowMs(), toMs: Infinity });
  }

  /** The most time that the leaders can have counted in an interval. */
  longestMs(fromMs: number, toMs: number): number {
    const rates: number[] = [];
    let gainedMs = 0;
    let jumpedMs = 0;
    for (const [{ clockRate }, { leaderships, jumps }] of this.#timelines) {
      for (const leadership of leaderships) {
        const startMs = Math.max(fromMs, leadership.fromMs);
        const endMs = Math.min(toMs, leadership.toMs);
        if (endMs < startMs) continue;
        rates.push(clockRate);
        // A slow leader that is already deposed takes no time from its successor.
        gainedMs += (endMs - startMs) * Math.max(0, clockRate - 1);
        for (const { atMs, byMs } of jumps) if (atMs >= startMs && atMs <= endMs) jumpedMs += byMs;
      }
    }
    const lengthMs = toMs - fromMs;
    return Math.min(lengthMs + gainedMs, lengthMs * Math.max(0, ...rates)) + jumpedMs;
  }

  #follow(member: Clocked): Timeline {
    const timeline: Timeline = { leaderships: [], jumps: [] };
    const jumpClock = member.jumpClock.bind(member);
    member.jumpClock = (byMs) => {
      timeline.jumps.push({ atMs: this.#nowMs(), byMs });
      jumpClock(byMs);
    };
    this.#timelines.set(member, timeline);
    return timeline;
  }
}
