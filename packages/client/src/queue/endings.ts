import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import { type Comparison, compare } from "../kv/compare.ts";
import { type Op, op, type RangeResult } from "../kv/op.ts";
import { Batches, type Entry } from "./batches.ts";
import { type Header, jobBytes, type QueueKeys, type StoredJob } from "./format.ts";
import type { IdMemory } from "./id-memory.ts";
import { Ledger, type Step } from "./ledger.ts";

/** Bytes of an error's text that are kept with a job. */
const ERROR_CHARS_MAX = 2_000;

/** How an attempt ended, and what becomes of the job. */
export type Ending =
  | { readonly kind: "done" }
  /**
   * Another attempt, not before `dueMs`. `isFirst`: before the jobs that never ran; `isAlone`: with none beside it. `isSpared`: the one that
   * ended does not count.
   */
  | {
      readonly kind: "again";
      readonly dueMs: number;
      readonly error: string;
      readonly isFirst: boolean;
      readonly isAlone?: boolean;
      readonly isSpared?: boolean;
    }
  | { readonly kind: "dead"; readonly error: string };

/** What a worker took at once. */
export interface Claim {
  readonly key: string;
  /** Jobs of it that are not ended. */
  left: number;
}

export interface Ended {
  readonly job: StoredJob;
  readonly key: string;
  /** Of that key: the same job may stand there again, later. */
  readonly createRevision: number;
  readonly ending: Ending;
  /** Null: it is deleted by who rescues its jobs. */
  readonly claim: Claim | null;
  /** A transaction of the handler's may have finished it. */
  readonly mayBeOver: boolean;
  /** Something is known of its progress. */
  readonly hasProgress: boolean;
}

type EndedEntry = Entry<Ended, boolean>;

interface Terms {
  /** Everything ends only while this holds; null: each only while its job is there. */
  readonly guard: Comparison | null;
  readonly ids: IdMemory;
  readonly wallMs: () => number;
  readonly signal: AbortSignal;
}

/** Ends attempts, many in one transaction. Resolves with false for what is not ours to end any more. */
export class Endings {
  readonly #keys: QueueKeys;
  readonly #terms: Terms;
  readonly #ledger: Ledger;
  readonly #batches = new Batches<Ended, boolean>({
    costOf: ({ job, ending, claim, mayBeOver, hasProgress }) => ({
      ops:
        // The last one of a claim deletes that too.
        1 +
        1 / (claim?.left ?? 1) +
        Number(job.header.id !== undefined) +
        Number(ending.kind !== "done") +
        Number(mayBeOver) +
        Number(hasProgress),
      bytes: ending.kind === "done" ? 0 : job.payload.length,
    }),
    write: (entries) => this.#endAll(entries),
  });

  constructor(context: ClientContext, keys: QueueKeys, terms: Terms) {
    this.#keys = keys;
    this.#terms = terms;
    this.#ledger = new Ledger(context, keys);
  }

  /** @throws ConclaveError with outcome `"unknown"` if its end could not be learned before the signal aborted */
  end(ended: Ended): Promise<boolean> {
    return this.#batches.add(ended).settled.promise;
  }

  async #endAll(entries: readonly EndedEntry[]): Promise<void> {
    let left = entries;
    while (left.length > 0) {
      try {
        left = await this.#try(left);
      } catch (error) {
        // The lease by which ids are remembered ran out early: another is granted.
        const isLease = error instanceof ConclaveError && error.code === "LEASE_NOT_FOUND";
        if (!isLease) throw error;
        this.#terms.ids.forgetLease();
      }
    }
  }

  async #try(batch: readonly EndedEntry[]): Promise<readonly EndedEntry[]> {
    const { guard, signal } = this.#terms;
    const step = await this.#stepOf(batch);
    const done = await this.#ledger.commit(step, signal);
    if (done.isDone) {
      for (const { item, settled } of batch) {
        if (item.claim !== null) item.claim.left -= 1;
        settled.resolve(true);
      }
      return [];
    }
    let at = 0;
    const revisionNow = () => (done.results[at++] as RangeResult).items[0]?.createRevision ?? 0;
    const left: EndedEntry[] = [];
    let isSame = true;
    for (const { item, settled } of batch) {
      const isOurs = guard !== null || revisionNow() === item.createRevision;
      const isOver = isChecked(item) && revisionNow() > 0;
      if (isOurs) left.push(isOver ? { item: finished(item), settled } : { item, settled });
      else settled.resolve(false);
      isSame &&= isOurs && !isOver;
    }
    if (!isSame) return left;
    // What failed is the guard.
    for (const { settled } of left) settled.resolve(false);
    return [];
  }

  async #stepOf(batch: readonly EndedEntry[]): Promise<Step> {
    const { guard, ids } = this.#terms;
    const conditions: Comparison[] = guard === null ? [] : [guard];
    const writes: Op<unknown>[] = [];
    const otherwise: Op<unknown>[] = [];
    const change = { waiting: 0, delayed: 0, running: -batch.length, dead: 0 };
    const ended = new Map<Claim, number>();
    const check = (key: string, condition: Comparison) => {
      conditions.push(condition);
      otherwise.push(op.getAll({ key }, { keysOnly: true }));
    };
    for (const { item } of batch) {
      const { key, createRevision, job, ending, claim, mayBeOver, hasProgress } = item;
      if (guard === null) check(key, compare({ key }).createRevision.eq(createRevision));
      const over = this.#keys.of(`over/${job.uid}`);
      if (isChecked(item)) check(over, compare({ key: over }).absent());
      else if (mayBeOver) writes.push(op.delete(over));
      if (hasProgress) writes.push(op.delete(this.#keys.of(`progress/${job.uid}`)));
      writes.push(op.delete(key));
      if (claim !== null) ended.set(claim, (ended.get(claim) ?? 0) + 1);
      if (job.header.removed === true) {
        change.waiting += 1; // It was taken off when the job was removed, and again when it was taken.
        continue;
      }
      if (ending.kind === "done") {
        if (job.header.id !== undefined) writes.push(await ids.finished(job.header.id));
        continue;
      }
      change[ending.kind === "dead" ? "dead" : "delayed"] += 1;
      writes.push(...this.#putBack(job, ending));
    }
    for (const [claim, count] of ended) {
      if (claim.left === count) writes.push(op.delete(claim.key));
    }
    return { conditions, writes, otherwise, change };
  }

  #putBack({ uid, header, payload }: StoredJob, ending: Exclude<Ending, { kind: "done" }>) {
    const { id, priority, at, attempt = 0 } = header;
    const spared =
      (header.spared ?? 0) + Number(ending.kind === "again" && ending.isSpared === true);
    const error = ending.error.slice(0, ERROR_CHARS_MAX);
    const tried: Header = {
      ...(id !== undefined && { id }),
      priority,
      at,
      attempt: attempt + 1,
      ...(spared > 0 && { spared }),
      error,
    };
    const put = (key: string, header: Header): Op<unknown>[] => [
      op.put(key, jobBytes(header, payload)),
      ...(id === undefined ? [] : [op.put(this.#keys.id(id), this.#keys.pathOf(key))]),
    ];
    if (ending.kind === "dead") return put(this.#keys.dead(this.#terms.wallMs(), uid), tried);
    const { dueMs: due, isFirst, isAlone } = ending;
    return put(this.#keys.later(due, uid), {
      ...tried,
      due,
      ...(isFirst && { first: true }),
      ...(isAlone && { alone: true }),
    });
  }
}

/** Whether the handler may have finished what is to be done again. */
const isChecked = ({ mayBeOver, ending }: Ended): boolean => mayBeOver && ending.kind !== "done";

const finished = (item: Ended): Ended => ({ ...item, ending: { kind: "done" } });
