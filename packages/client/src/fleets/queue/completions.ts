import { asOutcome, type Comparison, compare } from "../../etcd/kv/compare.ts";
import { type Op, op, type RangeResult } from "../../etcd/kv/op.ts";
import { AgreedClock } from "../../etcd/session/agreed-clock.ts";
import { isFull } from "../../etcd/session/full-store.ts";
import { hasCode } from "../../support/errors/errors.ts";
import { putJob } from "./add-batcher.ts";
import { Batcher, type Entry } from "./batcher.ts";
import type { Claim, ClaimedJob } from "./claimer.ts";
import { type Header, initialHeader, NO_JOBS, type StoredJob } from "./format.ts";
import { Ledger, type LedgerTxn } from "./ledger.ts";
import type { QueueParts } from "./parts.ts";
import type { WorkerRegistration } from "./registration.ts";

/** Characters of an error that are stored with a job. */
const ERROR_CHARS_MAX = 2_000;
/** Replaces an error that does not fit within the user's storage limit or the quota. */
export const ERROR_OMITTED = "omitted: no space";

/** What happens to a job after an attempt. */
export type AttemptResult =
  | { readonly kind: "done" }
  | { readonly kind: "dead"; readonly error: string }
  | {
      readonly kind: "retry";
      readonly error: string;
      readonly delayMs: number;
      /** The flags of the same names in the job's header. */
      readonly flags?: Pick<Header, "first" | "alone">;
      /** The attempt does not count against `retries`. */
      readonly isSpared?: boolean;
    };

export interface Completion extends Pick<ClaimedJob, "job" | "key" | "createRevision"> {
  readonly result: AttemptResult;
  /** Null if the sweeper deletes the claim. */
  readonly claim: Claim | null;
  /** The handler may have committed `job.done`. */
  readonly mayBeDone: boolean;
  /** The handler may have reported progress. */
  readonly mayHaveProgress: boolean;
}

type Batch = readonly Entry<Completion, boolean>[];

/** A failed attempt may have committed `job.done` first, in which case the job is finished. */
const needsDoneCheck = ({ mayBeDone, result }: Completion): boolean =>
  mayBeDone && result.kind !== "done";

/** Whether the result has an error or a lease for its id, which are left out if space is short. */
const hasExtras = ({ item }: Batch[number]): boolean =>
  item.result.kind !== "done" || item.job.header.id !== undefined;

/** Records the results of attempts, many in one transaction. A job that another worker has taken over is left alone. */
export class Completions {
  readonly #queue: QueueParts;
  readonly #signal: AbortSignal;
  readonly #guard: Comparison | undefined;
  readonly #ledger: Ledger;
  readonly #batcher = new Batcher<Completion, boolean>({
    costOf: ({ job, result, claim, mayBeDone, mayHaveProgress }) => ({
      ops:
        1 +
        1 / (claim?.left ?? 1) + // The last job of a claim deletes the claim.
        Number(job.header.id !== undefined) +
        Number(result.kind !== "done") +
        Number(mayBeDone) +
        Number(mayHaveProgress),
      bytes: result.kind === "done" ? 0 : job.payload.length,
    }),
    write: (batch) => this.#write(batch),
  });

  /** @param worker guards every transaction. The sweeper has none, and checks the key of each job instead. */
  constructor(queue: QueueParts, signal: AbortSignal, worker?: WorkerRegistration) {
    this.#queue = queue;
    this.#signal = signal;
    this.#guard = worker?.guard;
    this.#ledger = new Ledger(queue.context, queue.keys, worker);
  }

  /** Returns whether the job was recorded as done. @throws ConclaveError */
  complete(completion: Completion): Promise<boolean> {
    return this.#batcher.add(completion).settled.promise;
  }

  async #write(batch: Batch): Promise<void> {
    const { finishedIds } = this.#queue;
    let storesExtras = batch.some(hasExtras);
    for (let left = batch; left.length > 0;) {
      try {
        left = await this.#commit(left, storesExtras);
      } catch (error) {
        if (storesExtras && isFull(error)) {
          storesExtras = false;
          finishedIds.onNoSpace();
        } else if (hasCode(error, "LEASE_NOT_FOUND")) finishedIds.onLeaseNotFound();
        else throw error;
      }
    }
    for (const { settled } of batch) settled.resolve(false);
  }

  /** Returns the entries that need another transaction. */
  async #commit(batch: Batch, storesExtras: boolean): Promise<Batch> {
    const outcome = await this.#ledger.commit(await this.#txnOf(batch, storesExtras), this.#signal);
    if (outcome.succeeded) {
      for (const { item, settled } of batch) {
        if (item.claim !== null) item.claim.left -= 1;
        settled.resolve(item.result.kind === "done");
      }
      return [];
    }
    let at = 0;
    const nextCreateRevision = (): number =>
      (outcome.results[at++] as RangeResult).items[0]?.createRevision ?? 0;
    let hasGuardFailed = true;
    const left = batch.flatMap(({ item, settled }): Batch => {
      const isOurs = this.#guard !== undefined || nextCreateRevision() === item.createRevision;
      const isDone = needsDoneCheck(item) && nextCreateRevision() > 0;
      hasGuardFailed &&= isOurs && !isDone;
      if (!isOurs) return [];
      return [{ item: isDone ? { ...item, result: { kind: "done" } } : item, settled }];
    });
    return hasGuardFailed ? [] : left;
  }

  async #txnOf(batch: Batch, storesExtras: boolean): Promise<LedgerTxn> {
    const { context, keys, finishedIds } = this.#queue;
    // Retries and finished ids are dated. A failed check must not keep a result from being recorded.
    if (batch.some(hasExtras)) {
      const clock = context.singleton(AgreedClock);
      await clock.check(keys.of("paused"), this.#signal).catch(() => {});
    }
    const conditions = this.#guard === undefined ? [] : [this.#guard];
    if (!storesExtras) conditions.push(asOutcome(keys.of("paused")));
    const writes: Op<unknown>[] = [];
    const otherwise: Op<unknown>[] = [];
    const change = { ...NO_JOBS, running: -batch.length };
    const doneIds: string[] = [];
    const countByClaim = new Map<Claim, number>();
    const requireCreatedAt = (key: string, revision: number): void => {
      conditions.push(compare({ key }).createRevision.eq(revision));
      otherwise.push(op.getAll({ key }, { keysOnly: true }));
    };
    for (const { item } of batch) {
      const { key, job, result, claim } = item;
      if (this.#guard === undefined) requireCreatedAt(key, item.createRevision);
      const doneKey = keys.of(`over/${job.uid}`);
      if (needsDoneCheck(item)) requireCreatedAt(doneKey, 0);
      else if (item.mayBeDone) writes.push(op.delete(doneKey));
      if (item.mayHaveProgress) writes.push(op.delete(keys.of(`progress/${job.uid}`)));
      writes.push(op.delete(key));
      if (claim !== null) countByClaim.set(claim, (countByClaim.get(claim) ?? 0) + 1);
      if (job.header.removed === true) {
        change.waiting += 1; // Both the removal and the claim subtracted it.
      } else if (result.kind !== "done") {
        change[result.kind === "dead" ? "dead" : "delayed"] += 1;
        const stored = storesExtras ? result : { ...result, error: ERROR_OMITTED };
        writes.push(...this.#putFailed(job, stored));
      } else if (job.header.id !== undefined) doneIds.push(job.header.id);
    }
    writes.push(...(await finishedIds.finish(doneIds)));
    for (const [claim, count] of countByClaim) {
      if (claim.left === count) writes.push(op.delete(claim.key));
    }
    const purpose = storesExtras ? "optional" : "finishing";
    return { conditions, writes, otherwise, change, purpose };
  }

  #putFailed(job: StoredJob, result: Exclude<AttemptResult, { kind: "done" }>): Op<unknown>[] {
    const { context, keys } = this.#queue;
    const nowMs = context.singleton(AgreedClock).nowMs();
    const isSpared = result.kind === "retry" && result.isSpared === true;
    const spared = (job.header.spared ?? 0) + Number(isSpared);
    const header: Header = {
      ...initialHeader(job.header),
      attempt: (job.header.attempt ?? 0) + 1,
      ...(spared > 0 && { spared }),
      error: result.error.slice(0, ERROR_CHARS_MAX),
    };
    if (result.kind === "dead") {
      return putJob(keys, keys.at("dead", nowMs, job.uid), { ...job, header });
    }
    const due = nowMs + result.delayMs;
    const delayed = { ...job, header: { ...header, due, ...result.flags } };
    return putJob(keys, keys.at("later", due, job.uid), delayed);
  }
}
