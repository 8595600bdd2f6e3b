import { pause } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { type Op, op, type RangeResult } from "../kv/op.ts";
import { Backoff } from "../retry.ts";
import { type Company, companyOf } from "./company.ts";
import { byOrder, type Candidate, headIn, isBehind, NO_HEAD } from "./contents.ts";
import type { Claim } from "./endings.ts";
import {
  ALONE_LINE,
  type Head,
  headText,
  jobFrom,
  type QueueKeys,
  type StoredJob,
  uidOf,
} from "./format.ts";
import { Ledger } from "./ledger.ts";
import type { Post } from "./post.ts";
import { readTogether } from "./read.ts";

/** Jobs that are taken by one transaction. Count. */
const TAKEN_MAX = 110;
/** For so long a worker goes by what it has seen of the lines, ms: then it looks whether something more urgent has come. */
const SEEN_FRESH_MS = 50;
/** Pauses between attempts to read what was taken, ms. */
const RETRY_MIN_MS = 50;
const RETRY_MAX_MS = 1_000;

/** A job that was taken. */
export interface Taken {
  readonly job: StoredJob;
  readonly key: string;
  /** Of that key. */
  readonly createRevision: number;
  /** The revision at which it was taken: larger than at any time before. */
  readonly fence: number;
  readonly claim: Claim;
  /** The company is closed for it: who runs it opens that again. */
  readonly isAlone: boolean;
}

export type Take =
  | { readonly kind: "taken"; readonly jobs: readonly Taken[] }
  /** Nothing waits; `revision`: as of then. */
  | { readonly kind: "empty" | "paused"; readonly revision: number }
  /** Another worker was quicker. */
  | { readonly kind: "fought" }
  /** The post is gone. */
  | { readonly kind: "lost" };

/** What was seen of a line. */
interface Line {
  readonly line: number;
  readonly head: Head;
  /** Of the key that says it; 0 if there is none. */
  readonly headRevision: number;
  readonly tailPage: number;
  /** Jobs of the head's page that nobody had taken, the first first. */
  readonly waiting: readonly Candidate[];
}

/** Takes jobs from the heads of the lines for one worker. */
export class Taker {
  readonly #context: ClientContext;
  readonly #keys: QueueKeys;
  readonly #ledger: Ledger;
  readonly #post: Post;
  readonly #lost: AbortSignal;
  readonly #company: Company;
  #lines: readonly Line[] = [];
  #seenAtMs = Number.NEGATIVE_INFINITY;
  #claims = 0;

  /** `lost` aborts when the post is. */
  constructor(context: ClientContext, keys: QueueKeys, post: Post, lost: AbortSignal) {
    this.#context = context;
    this.#keys = keys;
    this.#post = post;
    this.#lost = lost;
    this.#company = companyOf(context);
    this.#ledger = new Ledger(context, keys);
  }

  /** Takes up to `count` jobs; none while the company is closed. Once it asks for them, `signal` ends nothing: they may be ours, and have to be run. @throws ConclaveError */
  async take(count: number, signal: AbortSignal): Promise<Take> {
    const isFresh = this.#nowMs() - this.#seenAtMs < SEEN_FRESH_MS;
    if (!isFresh || !this.#lines.some(isAwaited)) {
      const seen = await this.#look(signal);
      if (seen !== null) return seen;
    }
    const line = this.#lines.find(isAwaited);
    if (line === undefined) return { kind: "fought" };
    if (!this.#company.isOpen) return { kind: "taken", jobs: [] };
    return line.line === ALONE_LINE ? this.#claimAlone(line) : this.#claim(line, count);
  }

  async #claimAlone(line: Line): Promise<Take> {
    this.#company.close();
    let isOurs = false;
    try {
      const take = await this.#claim(line, 1);
      isOurs = take.kind === "taken" && take.jobs.length > 0;
      return take;
    } finally {
      if (!isOurs) this.#company.open();
    }
  }

  /** Returns what there is to say if there is nothing to take. */
  async #look(signal: AbortSignal): Promise<Take | null> {
    const exhausted = this.#lines.filter((line) => !isAwaited(line));
    const { revision, results } = await readTogether(
      this.#context,
      { signal },
      op.getAll(this.#keys.of("tail/")),
      op.getAll(this.#keys.of("head/")),
      op.get(this.#keys.of("paused")),
      ...exhausted.map(({ line, head }) => this.#pageOf(line, head)),
    );
    const [tails, heads, paused, ...pages] = results as unknown as [
      RangeResult,
      RangeResult,
      KeyValue | null,
      ...RangeResult[],
    ];
    if (paused !== null) return { kind: "paused", revision };
    const headOf = new Map(heads.items.map((pair) => [uidOf(pair.keyText), pair]));
    const lines: Line[] = [];
    for (const tail of tails.items) {
      const line = Number(uidOf(tail.keyText));
      const pair = headOf.get(String(line));
      const head = headIn(pair);
      const known = this.#lines.find((each) => each.line === line);
      const now = { line, head, headRevision: pair?.modRevision ?? 0, tailPage: Number(tail.text) };
      // What was seen of the same page stays true, but for what others have taken: new jobs come behind it.
      const isSamePage = known?.head.page === head.page;
      const left = isSamePage ? known.waiting.filter((job) => isBehind(job, head)) : [];
      const page = isSamePage ? pages[exhausted.indexOf(known)] : undefined;
      lines.push(
        left.length > 0 ? { ...now, waiting: left } : await this.#lineOf(now, page, signal),
      );
    }
    this.#lines = lines.sort((a, b) => a.line - b.line);
    this.#seenAtMs = this.#nowMs();
    return lines.some(isAwaited) ? null : { kind: "empty", revision };
  }

  /** Goes on to the first page in which somebody waits. */
  async #lineOf(
    seen: Omit<Line, "waiting">,
    read: RangeResult | undefined,
    signal: AbortSignal,
  ): Promise<Line> {
    let { head } = seen;
    let page = read;
    for (;;) {
      if (page === undefined) {
        const { results } = await readTogether(
          this.#context,
          { signal },
          this.#pageOf(seen.line, head),
        );
        [page] = results;
      }
      const waiting = page.items
        .map(({ keyText: key, createRevision }) => ({ key, uid: uidOf(key), createRevision }))
        .filter((job) => isBehind(job, head))
        .sort(byOrder);
      if (waiting.length > 0 || head.page >= seen.tailPage) return { ...seen, head, waiting };
      head = { ...NO_HEAD, page: head.page + 1 };
      page = undefined;
    }
  }

  #pageOf(line: number, { page, revision }: Head): Op<RangeResult> {
    const minCreateRevision = revision === 0 ? undefined : revision;
    return op.getAll(this.#keys.page(line, page), {
      keysOnly: true,
      ...(minCreateRevision !== undefined && { minCreateRevision }),
    });
  }

  async #claim(line: Line, count: number): Promise<Take> {
    const jobs = line.waiting.slice(0, Math.min(count, TAKEN_MAX));
    const last = jobs.at(-1)!;
    const head: Head = { page: line.head.page, revision: last.createRevision, uid: last.uid };
    const headKey = this.#keys.of(`head/${line.line}`);
    const paused = this.#keys.of("paused");
    this.#claims += 1;
    const key = this.#keys.of(`run/${this.#post.name}/${this.#claims}`);
    const jobsAt = this.#keys.of("job/").length;
    const names = jobs.map((job) => job.key.slice(jobsAt));
    const reads = jobs.map((job) => op.get(job.key));
    const done = await this.#ledger.commit(
      {
        conditions: [
          compare({ key: headKey }).modRevision.eq(line.headRevision),
          compare({ key: paused }).absent(),
          this.#post.guard,
        ],
        writes: [op.put(headKey, headText(head)), op.put(key, JSON.stringify(names)), ...reads],
        otherwise: [op.get(this.#post.key)],
        change: { waiting: -jobs.length, running: jobs.length },
      },
      this.#lost,
    );
    if (!done.isDone) {
      this.#seenAtMs = Number.NEGATIVE_INFINITY;
      return { kind: done.results[0] === null ? "lost" : "fought" };
    }
    const { revision } = done;
    const waiting = line.waiting.slice(jobs.length);
    const left: Line = { ...line, head, headRevision: revision, waiting };
    this.#lines = this.#lines.map((each) => (each === line ? left : each));
    const pairs = done.results?.slice(2) ?? (await this.#readAgain(reads));
    const claim: Claim = { key, left: jobs.length };
    const taken = (pairs as readonly (KeyValue | null)[]).flatMap((pair) => {
      if (pair === null) return [];
      const { keyText: key, createRevision, value } = pair;
      const isAlone = line.line === ALONE_LINE;
      return [{ job: jobFrom(key, value), key, createRevision, fence: revision, claim, isAlone }];
    });
    claim.left = taken.length;
    return { kind: "taken", jobs: taken };
  }

  /** The jobs are ours, and the answer that had them was lost. */
  async #readAgain(reads: readonly Op<KeyValue | null>[]): Promise<readonly unknown[]> {
    const signal = this.#lost;
    const { clock, prng } = this.#context.runtime;
    const backoff = new Backoff(prng, RETRY_MIN_MS, RETRY_MAX_MS);
    for (;;) {
      try {
        const { results } = await readTogether(this.#context, { signal }, ...reads);
        return results;
      } catch (error) {
        if (signal.aborted) throw error;
        await pause(clock, backoff.nextDelayMs(), signal);
      }
    }
  }

  #nowMs(): number {
    return this.#context.runtime.clock.nowMs();
  }
}

const isAwaited = ({ waiting }: Line): boolean => waiting.length > 0;
