import type { Sample } from "@conclave/console";
import type { MemberView } from "../../reporting/member-view.ts";
import type { Report } from "../../reporting/report.ts";

/** The sampling interval. Milliseconds. */
const INTERVAL_MS = 10_000;
/** One hour of samples. */
const SAMPLES_MAX = 360;

/** Counters since the member started. */
interface Counts {
  readonly atMs: number;
  readonly requests: number;
  readonly writes: number;
  readonly logWrites: Float64Array;
}

/** The activity of the last hour, sampled every ten seconds even when no page is open. */
export class Samples {
  readonly #samples: Sample[] = [];
  readonly #countRequests: () => number;
  readonly #member: MemberView;
  #before: Counts;
  #writes = 0;
  /** The state at the previous tick. Null while it is being loaded. */
  #seen: { readonly loadCount: number; readonly revision: number } | null = null;

  /** @param countRequests returns the number of clients' requests since the member started */
  constructor(member: MemberView, report: Report, countRequests: () => number) {
    this.#countRequests = countRequests;
    this.#member = member;
    this.#countWrites();
    this.#before = this.#count();
    member.onTick(report, (nowMs) => {
      this.#countWrites();
      if (nowMs - this.#before.atMs >= INTERVAL_MS) this.#add();
    });
  }

  /** Each write takes a revision. A restore skips revisions, and a snapshot brings earlier ones. */
  #countWrites(): void {
    const { state, loadCount } = this.#member;
    const revision = state.revision - state.skippedRevisions;
    if (state.isLoaded && this.#seen?.loadCount === loadCount) {
      this.#writes += revision - this.#seen.revision;
    }
    this.#seen = state.isLoaded ? { loadCount, revision } : null;
  }

  #count(): Counts {
    const member = this.#member;
    return {
      atMs: member.nowMs(),
      requests: this.#countRequests(),
      writes: this.#writes,
      logWrites: member.logWriteDurations.counts.slice(),
    };
  }

  #add(): void {
    const before = this.#before;
    const now = this.#count();
    const seconds = (now.atMs - before.atMs) / 1_000;
    const rate = (count: number): number => Math.round((count / seconds) * 10) / 10;
    this.#samples.push({
      atMs: Date.now(),
      requests: rate(now.requests - before.requests),
      writes: rate(now.writes - before.writes),
      logWriteMs: p99Since(this.#member.logWriteDurations, before.logWrites),
    });
    if (this.#samples.length > SAMPLES_MAX) this.#samples.shift();
    this.#before = now;
  }

  get newest(): Sample | null {
    return this.#samples.at(-1) ?? null;
  }

  /** The samples after `last`, the oldest first. All of them if it is not among them. */
  after(last: Sample | null): readonly Sample[] {
    return this.#samples.slice(last === null ? 0 : this.#samples.lastIndexOf(last) + 1);
  }
}

/** In milliseconds, estimated as by Prometheus's `histogram_quantile`. Null if there were no observations. */
function p99Since(
  { upperBounds, counts }: MemberView["logWriteDurations"],
  before: Float64Array,
): number | null {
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
