import { nextBelow, type Prng } from "@conclave/base";
import type { LogIndex, LogPosition, Term } from "./message.ts";

/**
 * The state of a member whose disk lost entries that it may have acknowledged, until its log contains them again. This follows
 * protocol-aware recovery (PAR, CTRL); see docs/inside/why-repair-is-safe.md. In short:
 *
 * - The member votes as if its log were intact, so only for a candidate whose log reaches the mark. It does not campaign.
 * - It acknowledges only entries that it has, and tells the leader to discard its earlier acknowledgements.
 * - It ignores any commit index that the leader may have derived from those acknowledgements.
 *
 * The term and vote are intact. A member that lost them does not reach this point.
 */
export class Recovery {
  /** Identifies this boot to leaders. Random, so that a message about an earlier loss is not mistaken for one about this loss. */
  readonly id: number;
  /** Upper bound of all entries that this member ever acknowledged. Only decreases. */
  #mark: LogPosition;
  /** How far the log has been verified, since this boot, against the leader of `#verifiedTerm`. */
  #verifiedTerm: Term = 0;
  #verifiedIndex: LogIndex = 0;

  constructor(mark: LogPosition, prng: Prng) {
    this.#mark = mark;
    this.id = 1 + nextBelow(prng, 2 ** 31) * 2 ** 21 + nextBelow(prng, 2 ** 21);
  }

  get mark(): LogPosition {
    return this.#mark;
  }

  /** Whether a log that ends at this position contains everything that this member acknowledged (Raft 5.4.1). */
  isCoveredBy(term: Term, index: LogIndex): boolean {
    if (term !== this.#mark.term) return term > this.#mark.term;
    return index >= this.#mark.index;
  }

  verifiedIn(term: Term): LogIndex {
    return this.#verifiedTerm === term ? this.#verifiedIndex : 0;
  }

  verify(term: Term, index: LogIndex): void {
    this.#verifiedIndex = Math.max(this.verifiedIn(term), index);
    this.#verifiedTerm = term;
  }

  /** The leader of the mark's term knows how far it had sent, and no later entry of that term can have been acknowledged. */
  lower(leaderTerm: Term, lastIndex: LogIndex): void {
    if (leaderTerm !== this.#mark.term) return;
    this.#mark = { term: leaderTerm, index: Math.min(this.#mark.index, lastIndex) };
  }
}
