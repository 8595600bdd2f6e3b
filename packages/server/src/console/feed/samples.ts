import type { Histogram } from "@conclave/base";
import type { Sample } from "@conclave/console";
import type { RpcServer } from "@conclave/rpc";
import type { Member } from "../../member/member.ts";

/** The sampling interval. Milliseconds. */
const INTERVAL_MS = 10_000;
/** One hour of samples. */
const SAMPLES_MAX = 360;

/** Counters since the member started. */
interface Counts {
  readonly atMs: number;
  readonly requests: number;
  readonly revision: number;
  readonly logWrites: Float64Array;
}

/** The activity of the last hour, sampled every ten seconds even when no page is open. */
export class Samples {
  readonly #samples: Sample[] = [];
  readonly #server: Pick<RpcServer, "methods">;
  readonly #member: Pick<Member, "clock" | "consensus" | "onTick" | "state">;
  #before: Counts;

  constructor(
    server: Pick<RpcServer, "methods">,
    member: Pick<Member, "clock" | "consensus" | "onTick" | "state">,
  ) {
    this.#server = server;
    this.#member = member;
    this.#before = this.#count();
    member.onTick((nowMs) => {
      if (nowMs - this.#before.atMs >= INTERVAL_MS) this.#add();
    });
  }

  #count(): Counts {
    const { clock, consensus, state } = this.#member;
    let requests = 0;
    for (const { counts } of this.#server.methods.values()) requests += counts.messagesReceived;
    const logWrites = consensus.wal.writeDurations.counts.slice();
    return { atMs: clock.nowMs(), requests, revision: state.machine.revision, logWrites };
  }

  #add(): void {
    const before = this.#before;
    const now = this.#count();
    const seconds = (now.atMs - before.atMs) / 1_000;
    // The revision can decrease when the state is replaced.
    const rate = (count: number): number => Math.round((Math.max(0, count) / seconds) * 10) / 10;
    const { writeDurations } = this.#member.consensus.wal;
    this.#samples.push({
      atMs: Date.now(),
      requests: rate(now.requests - before.requests),
      writes: rate(now.revision - before.revision),
      logWriteMs: p99Since(writeDurations, before.logWrites),
    });
    if (this.#samples.length > SAMPLES_MAX) this.#samples.shift();
    this.#before = now;
  }

  get newest(): Sample | null {
    return this.#samples.at(-1) ?? null;
  }

  /** A function that returns each sample once, the oldest first. */
  reader(): () => readonly Sample[] {
    let last: Sample | null = null;
    return () => {
      const from = last === null ? 0 : this.#samples.lastIndexOf(last) + 1;
      last = this.newest;
      return this.#samples.slice(from);
    };
  }
}

/** In milliseconds, estimated as by Prometheus's `histogram_quantile`. Null if there were no observations. */
function p99Since({ upperBounds, counts }: Histogram, before: Float64Array): number | null {
  const since = counts.map((count, bucket) => count - before[bucket]!);
  let left = 0.99 * since.reduce((sum, count) => sum + count, 0);
  if (left === 0) return null;
  const bucket = since.findIndex((count) => {
    left -= count;
    return left <= 0;
  });
  const lower = upperBounds[bucket - 1] ?? 0;
  const upper = upperBounds[bucket] ?? lower;
  const part = 1 + left / since[bucket]!;
  return Math.round((lower + (upper - lower) * part) * 10_000) / 10;
}
