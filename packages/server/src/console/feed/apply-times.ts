import type { Moment } from "@conclave/console";
import type { Member } from "../../member/member.ts";

/** A member that had no leader, or did not run, for longer than this may apply changes that are long past. Milliseconds. */
export const GAP_MS = 5_000;

/**
 * The time of the changes that this member applies. The log has no timestamps, so it is the time of
 * their arrival. After a start or a gap, that is only an upper bound until the member has caught up.
 */
export class ApplyTimes {
  readonly #member: Pick<Member, "clock" | "consensus">;
  /** When the member was last known to follow the cluster, by the monotonic clock. */
  #currentAtMs = Number.NEGATIVE_INFINITY;
  #isReading = false;

  constructor(member: Pick<Member, "clock" | "consensus" | "onTick">) {
    this.#member = member;
    member.onTick(() => this.#onTick());
  }

  /** The time of the change that is being applied. */
  now(): Moment {
    return { ms: Date.now(), isExact: this.#isCurrent };
  }

  get #isCurrent(): boolean {
    const { clock, consensus } = this.#member;
    return consensus.isLeading || clock.nowMs() - this.#currentAtMs <= GAP_MS;
  }

  #onTick(): void {
    const { clock, consensus } = this.#member;
    if (consensus.raft.leader === 0n || this.#isReading) return;
    if (this.#isCurrent) {
      this.#currentAtMs = clock.nowMs();
      return;
    }
    // A linearizable read completes when everything that was committed before it is applied here.
    this.#isReading = true;
    consensus.readLinearizable({
      onReadable: () => {
        this.#isReading = false;
        this.#currentAtMs = clock.nowMs();
      },
      onRefused: () => {
        this.#isReading = false;
      },
    });
  }
}
