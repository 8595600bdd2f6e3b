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

  /** The most time that can have passed on the clocks of the members that led in this interval. */
  longestMs(fromMs: number, toMs: number): number {
    const leaders = [...this.#timelines].filter(([, { leaderships }]) =>
      leaderships.some((each) => each.fromMs <= toMs && each.toMs >= fromMs),
    );
    if (leaders.length === 0) return toMs - fromMs;
    const rate = Math.max(...leaders.map(([{ clockRate }]) => clockRate));
    const jumps = leaders
      .flatMap(([, timeline]) => timeline.jumps)
      .filter(({ atMs }) => atMs >= fromMs && atMs <= toMs);
    return (toMs - fromMs) * rate + jumps.reduce((sum, { byMs }) => sum + byMs, 0);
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
