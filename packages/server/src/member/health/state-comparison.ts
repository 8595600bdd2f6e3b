import type { LogIndex, MemberId } from "@conclave/raft";
import { type StateMachine, WHOLE_CLUSTER } from "@conclave/state-machine";
import { AlarmType } from "@conclave/wire";
import type { Logger } from "../../observe/logger.ts";
import type { StateReport } from "../../peer/peer-bodies.ts";
import { formatId } from "../../peer/peer-protocol.ts";
import type { ClusterAlarms } from "./alarms.ts";

/** Interval between the leader's state comparisons, each of which costs a kilobyte per member. Milliseconds. */
export const STATE_COMPARISON_INTERVAL_MS = 5_000;

export interface StateComparisonOptions {
  readonly self: MemberId;
  readonly machine: StateMachine;
  readonly alarms: ClusterAlarms;
  readonly logger: Logger;
  readonly isLeading: () => boolean;
  /** Whether this member's files are known to be damaged. */
  readonly hasDamagedFiles: () => boolean;
  readonly voters: () => readonly MemberId[];
  /** Where this member's own state was copied: {@link StateReport.copiedAt}. */
  readonly copiedAt: () => LogIndex | null;
  /** Requests a member's report; null if it is unreachable or does not support the call. */
  readonly ask: (member: MemberId, answer: (report: StateReport | null) => void) => void;
  /** Notifies a member, possibly this one, that its copied state was confirmed at an index. */
  readonly confirm: (member: MemberId, index: LogIndex) => void;
}

/**
 * The leader compares the states of all voters. It raises a CORRUPT alarm for a member whose state differs from the majority's, and clears
 * the alarm once the states agree again. If no state has a majority, the alarm is for the whole cluster.
 */
export class StateComparison {
  readonly #o: StateComparisonOptions;
  #isUnderWay = false;
  /** Rounds in which at least two states were compared, and differences found in them. Counts. */
  rounds = 0;
  differences = 0;

  constructor(options: StateComparisonOptions) {
    this.#o = options;
  }

  /** Starts a round if this member is the leader and none is in progress. */
  compare(): void {
    const { machine, self } = this.#o;
    const voters = this.#o.voters();
    if (!this.#o.isLeading() || this.#isUnderWay || voters.length < 2) return;
    this.#isUnderWay = true;
    // Taken both now and after the responses arrive, so that an idle cluster is compared at its last index.
    const before = machine.checkpoints();
    const reports: MemberReport[] = [];
    const others = voters.filter((id) => id !== self);
    let awaited = others.length;
    for (const member of others) {
      this.#o.ask(member, (report) => {
        if (report !== null) reports.push({ member, ...report });
        awaited -= 1;
        if (awaited > 0) return;
        this.#isUnderWay = false;
        if (!this.#o.isLeading()) return;
        const checkpoints = [...before, ...machine.checkpoints()];
        reports.push({ member: self, checkpoints, copiedAt: this.#o.copiedAt() });
        this.#act(compareStates(reports, voters.length));
      });
    }
  }

  #act({ agreeing, differing, confirmed, isProven, undecidedIndex }: ComparisonResult): void {
    for (const { member, index } of confirmed) this.#o.confirm(member, index);
    const { alarms, logger } = this.#o;
    if (agreeing.length > 0 || undecidedIndex !== null) this.rounds += 1;
    for (const { member, index } of differing) {
      this.differences += 1;
      if (!alarms.raise(AlarmType.CORRUPT, member)) continue;
      logger.error(
        "state of a member differs from the majority's state; raising the CORRUPT alarm",
        {
          member: formatId(member),
          index,
        },
      );
    }
    if (undecidedIndex !== null) {
      this.differences += 1;
      if (!alarms.raise(AlarmType.CORRUPT, WHOLE_CLUSTER)) return;
      const text =
        "states of the members differ and no state has a majority; raising the CORRUPT alarm for the whole cluster";
      logger.error(text, { index: undecidedIndex });
      return;
    }
    for (const member of this.#toRelease(agreeing))
      this.#clear(member, "state of a member equals the majority's state again");
    if (isProven) this.#clear(WHOLE_CLUSTER, "a majority of the members has equal states again");
  }

  /**
   * A leader with damaged files compares only if no other voter can take over. If the damaged
   * voters left the quarantine together, each would return to it, expecting a repair by the others.
   */
  #toRelease(agreeing: readonly MemberId[]): readonly MemberId[] {
    const { machine, self } = this.#o;
    const isFirst = this.#o.hasDamagedFiles() && machine.isAlarmRaisedFor(AlarmType.CORRUPT, self);
    return isFirst && agreeing.includes(self) ? [self] : agreeing;
  }

  #clear(member: MemberId, text: string): void {
    if (!this.#o.alarms.clear(AlarmType.CORRUPT, member)) return;
    this.#o.logger.info(`${text}; clearing the CORRUPT alarm`, { member: formatId(member) });
  }
}

export interface MemberReport extends StateReport {
  readonly member: MemberId;
}

export interface MemberAtIndex {
  readonly member: MemberId;
  readonly index: LogIndex;
}

/** The result of comparing the reports of the reachable members. */
export interface ComparisonResult {
  /** Members with the majority's state, at the newest index at which they can be compared. */
  readonly agreeing: readonly MemberId[];
  /** Members whose state differs from the majority's, and the index of the difference. */
  readonly differing: readonly MemberAtIndex[];
  /** Agreeing members whose copied state is now confirmed, and the index of the confirmation. */
  readonly confirmed: readonly MemberAtIndex[];
  /** Whether the correct state is known: a majority agrees, not counting unconfirmed copies. */
  readonly isProven: boolean;
  /** The newest index at which states differ and none is known to be correct, or null. */
  readonly undecidedIndex: LogIndex | null;
}

/**
 * Compares states at equal applied indexes, newest first. A state is correct if more than half of all voters have it, counting those that
 * did not respond, because a minority may hold the damaged state. A copied state is not independent evidence: it counts only after an index
 * at which it was confirmed, or if all voters agree.
 */
export function compareStates(
  reports: readonly MemberReport[],
  voterCount: number,
): ComparisonResult {
  const digests = digestsByIndex(reports);
  const indexes = [...digests.keys()].sort((a, b) => b - a);
  const copies = new Map(
    reports.flatMap(({ member, copiedAt }) => (copiedAt === null ? [] : [[member, copiedAt]])),
  );
  const isIndependent = independenceOf(copies, digests, indexes, voterCount);
  const undecided = new Set(reports.map(({ member }) => member));
  const agreeing: MemberId[] = [];
  const differing: MemberAtIndex[] = [];
  const confirmed: MemberAtIndex[] = [];
  /** Members of a majority that includes copies, at an index where no state differs. */
  const unproven = new Set<MemberId>();
  const result = { agreeing, differing, confirmed };
  let isProven = false;
  for (const index of indexes) {
    if (undecided.size === 0) break;
    const digestOf = digests.get(index)!;
    const own = [...digestOf].filter(([member]) => isIndependent(member, index));
    const isUnanimous = new Set(digestOf.values()).size === 1;
    const counted = isUnanimous && digestOf.size === voterCount ? [...digestOf] : own;
    const right = majorityDigest(
      counted.map(([, digest]) => digest),
      voterCount,
    );
    if (right !== null) {
      isProven = true;
      for (const [member, digest] of digestOf) {
        if (!undecided.delete(member)) continue;
        if (digest !== right) differing.push({ member, index });
        else {
          agreeing.push(member);
          if (copies.has(member)) confirmed.push({ member, index });
        }
      }
    } else if (!isUnanimous) return { ...result, isProven, undecidedIndex: index };
    else if (2 * digestOf.size > voterCount) {
      for (const member of digestOf.keys()) unproven.add(member);
    }
  }
  agreeing.push(...[...unproven].filter((member) => undecided.has(member)));
  return { ...result, isProven, undecidedIndex: null };
}

/**
 * Returns a predicate for whether a member's state is independent evidence at an index. A confirmed copy has applied later entries by
 * itself, so it counts after the index of its confirmation.
 */
function independenceOf(
  copies: ReadonlyMap<MemberId, LogIndex>,
  digests: ReadonlyMap<LogIndex, ReadonlyMap<MemberId, number>>,
  indexes: readonly LogIndex[],
  voterCount: number,
): (member: MemberId, index: LogIndex) => boolean {
  const rightAt = new Map<MemberId, LogIndex>();
  const isIndependent = (member: MemberId, index: LogIndex): boolean =>
    !copies.has(member) || index > (rightAt.get(member) ?? Number.POSITIVE_INFINITY);
  for (const index of indexes.toReversed()) {
    const digestOf = [...digests.get(index)!];
    const own = digestOf.filter(([member]) => isIndependent(member, index));
    const right = majorityDigest(
      own.map(([, digest]) => digest),
      voterCount,
    );
    if (right === null) continue;
    for (const [member, digest] of digestOf) {
      const copiedAt = copies.get(member);
      const isRight = copiedAt !== undefined && copiedAt <= index && digest === right;
      if (isRight && !rightAt.has(member)) rightAt.set(member, index);
    }
  }
  return isIndependent;
}

function digestsByIndex(reports: readonly MemberReport[]): Map<number, Map<MemberId, number>> {
  const byIndex = new Map<number, Map<MemberId, number>>();
  for (const { member, checkpoints } of reports) {
    for (const { index, digest } of checkpoints) {
      const digestOf = byIndex.getOrInsertComputed(index, () => new Map<MemberId, number>());
      digestOf.set(member, digest);
    }
  }
  return byIndex;
}

function majorityDigest(digests: readonly number[], voterCount: number): number | null {
  const counts = new Map<number, number>();
  for (const digest of digests) counts.set(digest, (counts.get(digest) ?? 0) + 1);
  for (const [digest, count] of counts) if (2 * count > voterCount) return digest;
  return null;
}
