import { nextChance } from "@conclave/base";
import { inDoubt, OperationLimit, orAborted } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import { type Comparison, compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { type Op, op, type RangeResult } from "../kv/op.ts";
import { Batches, type Entry } from "./batches.ts";
import { jobBytes, type QueueCounts, type QueueKeys, type StoredJob } from "./format.ts";
import { Ledger } from "./ledger.ts";

/** Jobs of a page, on average: so many keys, and those of jobs that are gone, are passed by who looks for the next one. */
const PAGE_JOBS = 512;
/** Jobs of one client that wait to be written. Beyond it `add` rejects with LOCAL_QUEUE_FULL. */
export const UNWRITTEN_MAX = 20_000;
/** How long it may take to learn what became of a transaction, ms. */
const SETTLE_LIMIT_MS = 30_000;

/** A job on its way into the queue, or from one part of it to another. */
export interface Placement {
  readonly job: StoredJob;
  /** Where it waits; null: it is delayed. */
  readonly line: number | null;
  /** It must be the only one that ever had it, as long as ids are remembered. */
  readonly newId?: string | undefined;
  /** The key that it leaves, and where it was counted. */
  readonly from?: { readonly key: string; readonly counted: keyof QueueCounts | null };
}

type Placing = Entry<Placement, boolean>;

/** The page of a line that takes new jobs. */
interface Tail {
  readonly page: number;
  readonly modRevision: number;
}

const NO_TAIL: Tail = { page: 0, modRevision: 0 };

/** Puts jobs into lines, or among the delayed ones. */
export class Intake {
  readonly #context: ClientContext;
  readonly #keys: QueueKeys;
  readonly #ledger: Ledger;
  readonly #tails = new Map<number, Tail>();
  readonly #batches = new Batches<Placement, boolean>({
    costOf: ({ job, from }) => ({
      ops: 1 + Number(job.header.id !== undefined) + Number(from !== undefined),
      bytes: job.payload.length,
    }),
    idOf: ({ job }) => job.header.id,
    write: (entries) => this.#placeAll(entries),
  });

  constructor(context: ClientContext, keys: QueueKeys) {
    this.#context = context;
    this.#keys = keys;
    this.#ledger = new Ledger(context, keys);
  }

  /**
   * Resolves with whether it was placed: not if its id is known, or it is no longer where it came from.
   * @throws ConclaveError
   */
  async place(placement: Placement, signal?: AbortSignal): Promise<boolean> {
    if (this.#batches.waiting >= UNWRITTEN_MAX) {
      const message = `${UNWRITTEN_MAX} jobs of this client wait to be written: await some of them before you add more`;
      throw new ConclaveError("LOCAL_QUEUE_FULL", "not-applied", message);
    }
    const entry = this.#batches.add(placement);
    if (signal === undefined) return entry.settled.promise;
    try {
      return await orAborted(entry.settled.promise, signal);
    } catch (error) {
      if (!signal.aborted || this.#batches.withdraw(entry)) throw error;
      throw inDoubt(error, "the job may be added all the same");
    }
  }

  async #placeAll(entries: readonly Placing[]): Promise<void> {
    const { runtime, closed } = this.#context;
    const limits = { signal: closed, timeoutMs: SETTLE_LIMIT_MS };
    using limit = new OperationLimit(runtime.clock, "adding jobs", limits);
    let left = entries;
    while (left.length > 0) left = await this.#try(left, limit.signal);
  }

  /** Returns those that have to be tried again. */
  async #try(batch: readonly Placing[], signal: AbortSignal): Promise<readonly Placing[]> {
    const conditions: Comparison[] = [];
    const writes: Op<unknown>[] = [];
    const otherwise: Op<unknown>[] = [];
    const change = { waiting: 0, delayed: 0, running: 0, dead: 0 };
    const lines = [...new Set(batch.flatMap(({ item: { line } }) => line ?? []))];
    const turned = new Map<number, number>();
    for (const line of lines) {
      const tail = this.#tails.get(line) ?? NO_TAIL;
      const key = this.#keys.of(`tail/${line}`);
      conditions.push(compare({ key }).modRevision.eq(tail.modRevision));
      otherwise.push(op.get(key));
      const page = this.#nextPage(tail, batch.length);
      if (page === null) continue;
      turned.set(line, page);
      writes.push(op.put(key, String(page)));
    }
    for (const { item } of batch) {
      const { job, line, newId, from } = item;
      if (newId !== undefined) {
        const key = this.#keys.id(newId);
        conditions.push(compare({ key }).absent());
        otherwise.push(op.getAll({ key }, { countOnly: true }));
      }
      if (from !== undefined) {
        conditions.push(compare({ key: from.key }).exists());
        otherwise.push(op.getAll({ key: from.key }, { countOnly: true }));
        writes.push(op.delete(from.key));
        if (from.counted !== null) change[from.counted] -= 1;
      }
      change[line === null ? "delayed" : "waiting"] += 1;
      const key = this.#keyOf(item);
      const { id } = job.header;
      writes.push(op.put(key, jobBytes(job.header, job.payload)));
      if (id !== undefined) writes.push(op.put(this.#keys.id(id), this.#keys.pathOf(key)));
    }
    const done = await this.#ledger.commit({ conditions, writes, otherwise, change }, signal);
    if (!done.isDone) return this.#sortOut(batch, lines, done.results);
    for (const [line, page] of turned) this.#tails.set(line, { page, modRevision: done.revision });
    for (const { settled } of batch) settled.resolve(true);
    return [];
  }

  /** After a condition failed: what is known now, and who need not try again. */
  #sortOut(
    batch: readonly Placing[],
    lines: readonly number[],
    results: readonly unknown[],
  ): readonly Placing[] {
    let at = 0;
    for (const line of lines) {
      const tail = results[at++] as KeyValue | null;
      const { text, modRevision } = tail ?? { text: "0", modRevision: 0 };
      this.#tails.set(line, { page: Number(text), modRevision });
    }
    const isThere = () => (results[at++] as RangeResult).count > 0;
    return batch.filter(({ item: { newId, from }, settled }) => {
      const isKnown = newId !== undefined && isThere();
      const isGone = from !== undefined && !isThere();
      if (isKnown || isGone) settled.resolve(false);
      return !isKnown && !isGone;
    });
  }

  #keyOf({ job: { uid, header }, line }: Placement): string {
    if (line === null) return this.#keys.later(header.due ?? 0, uid);
    return this.#keys.page(line, this.#tails.get(line)?.page ?? 0) + uid;
  }

  /**
   * What `tail` is to say from now on, null if it stays. Nobody counts a page: each job ends it by the same small chance, so that
   * pages are of about the same size, however many clients add.
   */
  #nextPage({ page, modRevision }: Tail, jobs: number): number | null {
    if (nextChance(this.#context.runtime.prng, jobs / PAGE_JOBS)) return page + 1;
    return modRevision === 0 ? page : null;
  }
}
