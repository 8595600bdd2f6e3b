import type { ByteString } from "@conclave/base";
import type { Moment, TermEnding, TermResult } from "@conclave/console";
import type { LeaseProcess } from "@conclave/wire";

/** Ended terms that are kept for one election. Beyond it, its oldest is forgotten. Count. */
export const TERMS_MAX = 50;
/** Ended terms that are kept for all elections together. Beyond it, the oldest is forgotten. Count. */
export const ALL_TERMS_MAX = 20_000;

/** A key in the queue of an election. */
export interface Candidate {
  readonly key: ByteString;
  readonly lease: bigint;
  /** Its create revision. */
  readonly fence: number;
  /** The beginning of its latest value. */
  value: string;
  /** Null until it is known. */
  process: LeaseProcess | null;
}

export interface Term {
  readonly candidate: Candidate;
  readonly start: Moment;
}

export type Ending = TermEnding | TermResult;

export interface EndedTerm extends Term {
  readonly end: Moment;
  readonly ending: Ending;
}

export interface Election {
  /** The common prefix of its keys. */
  readonly prefix: ByteString;
  /** In the order of their fences. */
  readonly candidates: Map<ByteString, Candidate>;
  /** Null if there is no candidate. Otherwise it is the term of the first one. */
  current: Term | null;
  /** Oldest first. */
  readonly ended: EndedTerm[];
  /** No term that ended after this time is missing. Milliseconds since 1970. */
  knownSinceMs: number;
}

/** The current and the recent terms of all elections, computed from the arrival and the departure of their candidates. */
export class TermHistory {
  /** By prefix: those with a candidate or an ended term. */
  readonly elections = new Map<ByteString, Election>();
  /** {@link Election.knownSinceMs} for the elections that are not listed. */
  knownSinceMs: number;
  candidateCount = 0;
  /** Oldest first. */
  readonly #ended = new Map<EndedTerm, Election>();
  /** The revision in which each current term began. */
  readonly #startRevisions = new WeakMap<Term, number>();

  constructor(nowMs: number) {
    this.knownSinceMs = nowMs;
  }

  candidateOf(key: ByteString): Candidate | undefined {
    return this.elections.get(prefixOf(key))?.candidates.get(key);
  }

  /** Requires: its fence is not below that of another candidate of its election. */
  add(candidate: Candidate, at: Moment): void {
    const prefix = prefixOf(candidate.key);
    const election = this.elections.get(prefix) ?? this.#open(prefix);
    election.candidates.set(candidate.key, candidate);
    this.candidateCount += 1;
    election.current ??= { candidate, start: at };
  }

  /** Requires: the candidate was added. */
  remove({ key }: Candidate, ending: Ending, at: Moment, revision: number): void {
    const election = this.elections.get(prefixOf(key))!;
    const { current, candidates } = election;
    candidates.delete(key);
    this.candidateCount -= 1;
    if (current?.candidate.key !== key) return;
    const [next] = candidates.values();
    election.current = next === undefined ? null : { candidate: next, start: at };
    if (election.current !== null) this.#startRevisions.set(election.current, revision);
    // A candidate that leaves in the same revision as its predecessor has never led.
    if (this.#startRevisions.get(current) !== revision) this.#keep(election, current, ending, at);
  }

  /** Gives the place of a candidate to another process. Requires: a candidate with that key was added. */
  replace(candidate: Candidate, at: Moment): void {
    const election = this.elections.get(prefixOf(candidate.key))!;
    const { current } = election;
    election.candidates.set(candidate.key, candidate);
    if (current?.candidate.key !== candidate.key) return;
    election.current = { candidate, start: at };
    this.#keep(election, current, "resumed", at);
  }

  #open(prefix: ByteString): Election {
    const { knownSinceMs } = this;
    const election = { prefix, candidates: new Map(), current: null, ended: [], knownSinceMs };
    this.elections.set(prefix, election);
    return election;
  }

  #keep(election: Election, { candidate, start }: Term, ending: Ending, end: Moment): void {
    const term = { candidate, start, end, ending };
    election.ended.push(term);
    this.#ended.set(term, election);
    if (election.ended.length > TERMS_MAX) this.#forgetOldestOf(election);
    else if (this.#ended.size > ALL_TERMS_MAX) {
      const [oldest] = this.#ended.values();
      this.#forgetOldestOf(oldest!);
    }
  }

  #forgetOldestOf(election: Election): void {
    const term = election.ended.shift()!;
    this.#ended.delete(term);
    election.knownSinceMs = Math.max(election.knownSinceMs, term.end.ms);
    if (election.ended.length > 0 || election.current !== null) return;
    this.elections.delete(election.prefix);
    this.knownSinceMs = Math.max(this.knownSinceMs, term.end.ms);
  }
}

export function prefixOf(key: ByteString): ByteString {
  return key.slice(0, key.lastIndexOf("/") + 1);
}
