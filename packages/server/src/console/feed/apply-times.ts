import type { Moment } from "@conclave/console";
import type { MemberView } from "../../reporting/member-view.ts";
import type { Report } from "../../reporting/report.ts";

/** A member that had no leader, or did not run, for longer than this may apply changes that are long past. Milliseconds. */
export const GAP_MS = 5_000;

/**
 * The time of the changes that this member applies. The log has no timestamps, so it is the time of
 * their arrival. After a start or a gap, that is only an upper bound until the member has caught up.
 */
export class ApplyTimes {
  readonly #member: MemberView;
  /** When the member was last known to follow the cluster, by the monotonic clock. */
  #currentAtMs = Number.NEGATIVE_INFINITY;
  #isReading = false;

  constructor(member: MemberView, report: Report) {
    this.#member = member;
    member.onTick(report, () => this.#onTick(report));
  }

  /** The time of the change that is being applied. */
  now(): Moment {
    return { ms: Date.now(), isExact: this.#isCurrent };
  }

  get #isCurrent(): boolean {
    return this.#member.isLeading || this.#member.nowMs() - this.#currentAtMs <= GAP_MS;
  }

  #onTick(report: Report): void {
    const member = this.#member;
    if (member.raft.leader === 0n || this.#isReading) return;
    if (this.#isCurrent) {
      this.#currentAtMs = member.nowMs();
      return;
    }
    this.#isReading = true;
    member.whenCaughtUp(report, (isCaughtUp) => {
      this.#isReading = false;
      if (isCaughtUp) this.#currentAtMs = member.nowMs();
    });
  }
}
