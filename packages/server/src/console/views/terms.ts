import { utf8ByteString } from "@conclave/base";
import type {
  ElectionSummary,
  Failures,
  Summary,
  TermEnding,
  TermList,
  TermResult,
  TermRow,
} from "@conclave/console";
import type { Election, EndedTerm, Ending, Term } from "../feed/term-history.ts";
import type { ViewContext } from "../feed/view-context.ts";
import { ownerOfCandidate, ownerOfTerm } from "./owner.ts";
import { isReadable, readableQueue, readableQueues } from "./readable-queues.ts";
import { SUMMARY_ROWS_MAX } from "./rows.ts";

/** Elections without a leader in the list of elections. Count. */
const LEADERLESS_MAX = 50;
/** How long after the leader a standby that is stopped with it deletes its key. Milliseconds. */
const WITHDRAWAL_MS = 1_000;
/** Several times the longest backoff of a candidate. Milliseconds. */
const RECOVERY_MS = 20_000;
/** A term that has lasted longer has worked, so its failure starts a new series. Milliseconds. */
const FAILING_TERM_MS_MAX = 600_000;

/** An election that the user may not read looks like one that has had no leader. */
export function termsOf(context: ViewContext, name: string): TermList | null {
  const { terms } = context;
  if (terms === null) return null;
  const prefix = utf8ByteString(`${name}/`);
  const election = isReadable(context, { prefix }) ? terms.elections.get(prefix) : undefined;
  if (election === undefined)
    return { knownSinceMs: terms.knownSinceMs, rows: [], outages: [], unconfirmed: [] };
  const { knownSinceMs, ended, current } = election;
  const unconfirmed = ended.filter((_, at) => isUnconfirmed(context, ended, at));
  const rows = ended.filter((term) => !unconfirmed.includes(term)).map(endedRowOf);
  if (current !== null) rows.push(currentRowOf(context, current));
  const fromMs = rows[0]?.start.ms ?? knownSinceMs;
  return {
    knownSinceMs,
    rows: rows.reverse(),
    outages: context.outages.filter(({ endMs }) => endMs === null || endMs > fromMs).reverse(),
    unconfirmed: unconfirmed.map(endedRowOf).reverse(),
  };
}

/**
 * After an outage, the keys of lost sessions go one by one, so a standby's is briefly the oldest.
 * The same happens when all candidates stop together. Such a standby is not known to have led.
 */
function isUnconfirmed({ outages }: ViewContext, terms: readonly EndedTerm[], at: number): boolean {
  const { start, end, ending } = terms[at]!;
  if (terms[at - 1]?.end !== start) return false;
  if (ending === "deleted") return start.isExact && end.ms - start.ms < WITHDRAWAL_MS;
  if (ending !== "interrupted") return false;
  const outage = outages.findLast(({ startMs }) => startMs <= end.ms);
  return outage !== undefined && outage.startMs <= start.ms;
}

function endedRowOf({ candidate, start, end, ending }: EndedTerm): TermRow {
  const owner = ownerOfTerm(candidate);
  return { owner, fence: candidate.fence, start, end: { ...end, ...fieldsOf(ending) } };
}

function fieldsOf(ending: Ending): { ending: TermEnding; result?: TermResult } {
  const isResult = ending === "failed" || ending === "stopped" || ending === "returned";
  return isResult ? { ending: "resigned", result: ending } : { ending };
}

function currentRowOf(context: ViewContext, { candidate, start }: Term): TermRow {
  const entry = context.feed.entryOf(candidate.key);
  const owner = entry === undefined ? ownerOfTerm(candidate) : ownerOfCandidate(context, entry);
  return { owner, fence: candidate.fence, start, end: null };
}

/** The elections that have lost their last candidate and whose name contains `searched`, the latest first. */
export function leaderlessElections(context: ViewContext, searched: string): ElectionSummary[] {
  return leaderless(context)
    .filter((election) => searched === "" || nameOf(election).toLowerCase().includes(searched))
    .slice(0, LEADERLESS_MAX)
    .map((each) => leaderlessRowOf(context, each));
}

/** Those without a leader come first. */
export function summarizeElections(context: ViewContext): Summary<ElectionSummary> {
  const without = leaderless(context);
  const led = context.feed.cached(`led ${context.rights}`, () =>
    readableQueues(context).filter(({ isElection, isInternal }) => isElection && !isInternal),
  );
  const rows = without.slice(0, SUMMARY_ROWS_MAX).map((each) => leaderlessRowOf(context, each));
  for (const { name, prefix } of led.slice(0, SUMMARY_ROWS_MAX - rows.length)) {
    const [first, ...others] = readableQueue(context, name)?.entries ?? [];
    if (first === undefined) continue;
    const owner = ownerOfCandidate(context, first.kv);
    const since = context.terms?.elections.get(prefix)?.current?.start ?? null;
    const leader = { owner, lease: context.leaseTimes.of(first.kv.leaseId) };
    rows.push({ name, leader, since, ending: null, candidates: 1 + others.length });
  }
  return { total: without.length + led.length, lacking: without.length, rows };
}

/** Those that have failed twice in quick succession, until the next failure is clearly overdue. */
export function failingElections(context: ViewContext): Failures["elections"] {
  const failed = context.feed.cached(`failed ${context.rights}`, () =>
    [...(context.terms?.elections.values() ?? [])]
      .filter((election) => hasFailedTwice(election) && isReadable(context, election))
      .sort((a, b) => (a.prefix < b.prefix ? -1 : 1)),
  );
  const nowMs = Date.now();
  const failing = failed.filter(hasFailedTwice).filter(({ ended }) => {
    const { start, end } = ended.at(-1)!;
    const termMs = end.ms - start.ms;
    return termMs <= FAILING_TERM_MS_MAX && nowMs - end.ms < RECOVERY_MS + 2 * termMs;
  });
  return { total: failing.length, names: failing.slice(0, SUMMARY_ROWS_MAX).map(nameOf) };
}

const hasFailedTwice = ({ ended }: Election): boolean =>
  ended.at(-1)?.ending === "failed" && ended.at(-2)?.ending === "failed";

/** Every change of an election is also one of the queue feed. */
function leaderless(context: ViewContext): readonly Election[] {
  const all = context.feed.cached(`leaderless ${context.rights}`, () =>
    [...(context.terms?.elections.values() ?? [])]
      .filter((election) => isLeaderless(election) && isReadable(context, election))
      .sort((a, b) => b.ended.at(-1)!.end.ms - a.ended.at(-1)!.end.ms),
  );
  return all.filter(isLeaderless);
}

const isLeaderless = ({ current, ended }: Election): boolean =>
  current === null && ended.length > 0;

function leaderlessRowOf(context: ViewContext, election: Election): ElectionSummary {
  const { end, ending } = election.ended.findLast(
    (_, at, all) => !isUnconfirmed(context, all, at),
  )!;
  return { name: nameOf(election), leader: null, since: end, ...fieldsOf(ending), candidates: 0 };
}

function nameOf({ prefix }: Election): string {
  return Buffer.from(prefix.slice(0, -1), "latin1").toString();
}
