import { nextChance } from "@conclave/base";
import type { ClientContext } from "../../etcd/context.ts";
import { type Comparison, compare } from "../../etcd/kv/compare.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { type Op, op, type RangeResult } from "../../etcd/kv/op.ts";
import { AgreedClock } from "../../etcd/session/agreed-clock.ts";
import { inDoubt, orAborted } from "../../support/async/abort.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { retry } from "../../support/runtime/retry.ts";
import { drawNonce, wallNowMs } from "../../support/runtime/runtime.ts";
import { Batcher, type Entry } from "./batcher.ts";
import { expireIds } from "./finished-ids.ts";
import {
  encodeJob,
  NO_JOBS,
  padded,
  type QueueCounts,
  type QueueKeys,
  type StoredJob,
} from "./format.ts";
import { Ledger } from "./ledger.ts";

/** The average number of jobs in a page. A worker that looks for the next job scans one page. */
const PAGE_JOBS = 512;
/** Jobs of one client and queue that wait to be written. Beyond it `add` rejects with LOCAL_QUEUE_FULL. */
const UNWRITTEN_MAX = 20_000;
/** How long a batch may take, including the resolution of a lost response. */
export const BATCH_TIMEOUT_MS = 30_000;

/** A job that enters the queue, or moves within it. */
export interface Placement {
  readonly job: StoredJob;
  /** Null: the job is delayed. */
  readonly lane: number | null;
  /** The job is placed only if this id is free, or belongs to a dead letter that it may replace. */
  readonly newId?: string | undefined;
  /** The revision at which {@link newId} was given to a dead letter. Default: it is not in use. */
  readonly deadSince?: number | undefined;
  /** The key that the job leaves, and the state in which it was counted there. */
  readonly from?: { readonly key: string; readonly counted: keyof QueueCounts | null };
}

type Batch = readonly Entry<Placement, boolean>[];

/** The page of a lane that receives new jobs. */
interface Tail {
  readonly page: number;
  readonly modRevision: number;
}

const NO_TAIL: Tail = { page: 0, modRevision: 0 };

/** What a failed transaction has read, by the key of each of its conditions. */
type ConflictReads = ReadonlyMap<string, unknown>;

/** Writes jobs to their lanes or to the delayed set, many in one transaction. */
export class AddBatcher {
  readonly #context: ClientContext;
  readonly #keys: QueueKeys;
  readonly #ledger: Ledger;
  readonly #nonce: string;
  #count = 0;
  readonly #tails = new Map<number, Tail>();
  readonly #batcher = new Batcher<Placement, boolean>({
    costOf: ({ job, from }) => ({
      ops: 1 + Number(job.header.id !== undefined) + Number(from !== undefined),
      bytes: job.payload.length,
    }),
    idOf: ({ job }) => job.header.id ?? job.uid,
    write: (batch) => this.#write(batch),
  });

  constructor(context: ClientContext, keys: QueueKeys) {
    this.#context = context;
    this.#keys = keys;
    this.#ledger = new Ledger(context, keys);
    this.#nonce = drawNonce(context.runtime.prng);
  }

  /** Whether jobs are waiting for their batch. */
  get hasBacklog(): boolean {
    return this.#batcher.waiting > 0;
  }

  /** The count orders the jobs of one transaction, which share a revision. */
  nextUid(): string {
    return `${this.#nonce}-${padded(++this.#count, 9)}`;
  }

  /** Resolves with false if the job's id is taken, or its `from` key is gone. @throws ConclaveError */
  async place(placement: Placement, signal?: AbortSignal): Promise<boolean> {
    if (this.#batcher.waiting >= UNWRITTEN_MAX) {
      const message = `${UNWRITTEN_MAX} jobs of this client are waiting to be written; await some of them before you add more`;
      throw new ConclaveError("LOCAL_QUEUE_FULL", "not-applied", message);
    }
    const entry = this.#batcher.add(placement);
    if (signal === undefined) return entry.settled.promise;
    try {
      return await orAborted(entry.settled.promise, signal);
    } catch (error) {
      if (!signal.aborted || this.#batcher.withdraw(entry)) throw error;
      throw inDoubt(error, "the job may still be added");
    }
  }

  async #write(batch: Batch): Promise<void> {
    const { closed, connection } = this.#context;
    // Nobody would receive the timeout of a move. The sweeper would only repeat it.
    const isSlowMove = batch.every(({ item }) => item.from !== undefined) && !connection.outage;
    const timeoutMs = BATCH_TIMEOUT_MS * (isSlowMove ? this.#ledger.patience : 1);
    const limits = { signal: closed, timeoutMs };
    using limit = this.#context.limit("adding jobs", limits);
    const clock = this.#context.singleton(AgreedClock);
    const isNewDelay = ({ lane, from }: Placement): boolean => lane === null && from === undefined;
    if (batch.some(({ item }) => isNewDelay(item))) {
      await clock.check(this.#keys.of("paused"), limit.signal).catch(() => {}); // The write reports an outage.
    }
    let left: Batch = batch.map(({ item, settled }) => ({
      item: isNewDelay(item) ? { ...item, job: corrected(item.job, clock.correctionMs) } : item,
      settled,
    }));
    while (left.length > 0) left = await this.#commit(left, limit.signal);
  }

  /** Returns the entries that need another transaction. */
  async #commit(batch: Batch, signal: AbortSignal): Promise<Batch> {
    const { runtime } = this.#context;
    const conditions: Comparison[] = [];
    const writes: Op<unknown>[] = [];
    // A failed transaction does not say which condition was false, so it reads the key of each.
    const reads = new Map<string, Op<unknown>>();
    const change = { ...NO_JOBS };
    const lanes = [...new Set(batch.flatMap(({ item: { lane } }) => lane ?? []))];
    const newPages = new Map<number, number>();
    for (const lane of lanes) {
      const tail = this.#tails.get(lane) ?? NO_TAIL;
      const key = this.#tailKeyOf(lane);
      conditions.push(compare({ key }).modRevision.eq(tail.modRevision));
      reads.set(key, op.get(key));
      // Each job ends the page with the same small probability, so no writer has to count the page.
      const endsPage = nextChance(runtime.prng, batch.length / PAGE_JOBS);
      if (!endsPage && tail.modRevision !== 0) continue;
      const page = tail.page + Number(endsPage);
      newPages.set(lane, page);
      writes.push(op.put(key, String(page)));
    }
    for (const { item } of batch) {
      const { job, lane, newId, deadSince = 0, from } = item;
      if (newId !== undefined) {
        const key = this.#keys.id(newId);
        conditions.push(compare({ key }).modRevision.eq(deadSince));
        reads.set(key, op.get(key));
      }
      if (from !== undefined) {
        conditions.push(compare({ key: from.key }).exists());
        reads.set(from.key, op.getAll({ key: from.key }, { countOnly: true }));
        writes.push(op.delete(from.key));
        if (from.counted !== null) change[from.counted] -= 1;
      }
      change[lane === null ? "delayed" : "waiting"] += 1;
      writes.push(...putJob(this.#keys, this.#keyOf(item), job));
    }
    const purpose = batch.every(({ item }) => item.from !== undefined) ? "finishing" : undefined;
    const readExpired = op.getAll(this.#keys.upTo("expiry", wallNowMs(runtime)));
    const otherwise = [readExpired, ...reads.values()];
    const txn = { conditions, writes, otherwise, change, purpose, needsCounter: true } as const;
    const result = await this.#ledger.commit(txn, signal);
    if (!result.succeeded) {
      const [{ items }, ...results] = result.results as [RangeResult, ...unknown[]];
      const expired = await retry(runtime, { signal }, () =>
        expireIds(this.#context, this.#keys, items, signal),
      );
      if (expired) return batch;
      const found = new Map(reads.keys().map((key, index) => [key, results[index]]));
      this.#updateTails(lanes, found);
      return this.#settleRefused(batch, found);
    }
    const modRevision = result.revision;
    for (const [lane, page] of newPages) this.#tails.set(lane, { page, modRevision });
    for (const { settled } of batch) settled.resolve(true);
    return [];
  }

  #updateTails(lanes: readonly number[], found: ConflictReads): void {
    for (const lane of lanes) {
      const pair = pairAt(found, this.#tailKeyOf(lane));
      const tail = pair && { page: Number(pair.text), modRevision: pair.modRevision };
      this.#tails.set(lane, tail ?? NO_TAIL);
    }
  }

  /** Resolves the entries that cannot be placed with false. @returns the others */
  #settleRefused(batch: Batch, found: ConflictReads): Batch {
    const remaining: Entry<Placement, boolean>[] = [];
    for (const { item, settled } of batch) {
      const id = item.newId === undefined ? null : pairAt(found, this.#keys.id(item.newId));
      const isTaken = id !== null && !this.#mayTakeId(item, id.text);
      const isGone = item.from !== undefined && !existsAt(found, item.from.key);
      if (isTaken || isGone) settled.resolve(false);
      else remaining.push({ item: { ...item, deadSince: id?.modRevision }, settled });
    }
    return remaining;
  }

  /**
   * A new job takes the id of any dead letter. A letter takes only its own: otherwise an older job
   * would run instead of the latest one, and reserve the id.
   * @param location the path of the job that has the id
   */
  #mayTakeId({ from }: Placement, location: string): boolean {
    if (from?.counted === "dead") return location === this.#keys.pathOf(from.key);
    return location.startsWith("dead/");
  }

  #tailKeyOf(lane: number): string {
    return this.#keys.of(`tail/${lane}`);
  }

  #keyOf({ job: { uid, header }, lane }: Placement): string {
    if (lane === null) return this.#keys.at("later", header.due ?? 0, uid);
    return this.#keys.page(lane, this.#tails.get(lane)?.page ?? 0) + uid;
  }
}

/** Requires: the key was read with `op.get`. */
function pairAt(found: ConflictReads, key: string): KeyValue | null {
  return found.get(key) as KeyValue | null;
}

/** Requires: the key was only counted, which avoids reading a job's payload. */
function existsAt(found: ConflictReads, key: string): boolean {
  return (found.get(key) as RangeResult).count > 0;
}

/** Shifts the due time of a new job, which was computed with the local clock, by that clock's correction. */
export function corrected(job: StoredJob, correctionMs: number): StoredJob {
  const { due } = job.header;
  return due === undefined ? job : { ...job, header: { ...job.header, due: due + correctionMs } };
}

/** Writes a job to `key`, and points its id there. */
export function putJob(keys: QueueKeys, key: string, job: StoredJob): Op<unknown>[] {
  const put = op.put(key, encodeJob(job.header, job.payload));
  const { id } = job.header;
  return id === undefined ? [put] : [put, op.put(keys.id(id), keys.pathOf(key))];
}
