import type { WritePurpose } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { asOutcome, type Comparison, compare, withPurpose } from "../../etcd/kv/compare.ts";
import { jsonIn, type KeyValue } from "../../etcd/kv/key-value.ts";
import { type Op, op } from "../../etcd/kv/op.ts";
import { assertHadSpace, isFull } from "../../etcd/session/full-store.ts";
import { Patience } from "../../etcd/transport/patience.ts";
import { isUncertain, retry } from "../../support/runtime/retry.ts";
import { drawNonce } from "../../support/runtime/runtime.ts";
import { addCounts, type Counter, NO_JOBS, type QueueCounts, type QueueKeys } from "./format.ts";

export interface LedgerTxn {
  readonly conditions: readonly Comparison[];
  readonly writes: readonly Op<unknown>[];
  /** Reads that show which condition failed. */
  readonly otherwise?: readonly Op<unknown>[];
  readonly change?: Partial<QueueCounts>;
  /** Default: `finishing` for a worker, which can only drain the queue; none for other writers. */
  readonly purpose?: WritePurpose | undefined;
  /** Whether its conditions can still be true after it has been applied, so that only the counter prevents a repetition. */
  readonly needsCounter?: boolean;
}

export type LedgerResult = { readonly revision: number } & (
  | { readonly succeeded: true; readonly results: readonly unknown[] | null } // Null: the response was lost.
  | { readonly succeeded: false; readonly results: readonly unknown[] }
);

/** The worker on whose behalf a ledger writes. */
export interface LedgerOwner {
  /** Receives each error that delays the resolution of a lost response. */
  report(error: unknown): void;
  /** The outcome of a transaction will never be known. */
  abandon(): void;
}

/**
 * Commits the transactions of one writer, each at most once, and counts jobs.
 *
 * Every transaction also writes the writer's own counter, and requires that it is unchanged since the previous one. So writers
 * never conflict over a count, and after a lost response the counter shows whether the transaction was applied. If it was not,
 * rewriting the counter ensures that the late request fails.
 */
export class Ledger {
  readonly #context: ClientContext;
  readonly #keys: QueueKeys;
  readonly #owner: LedgerOwner | undefined;
  readonly #commits: Patience;
  readonly #rewrites: Patience;
  #key = "";
  /** The mod revision of the counter; 0 while it does not exist. */
  #modRevision = 0;
  #counts = NO_JOBS;

  constructor(context: ClientContext, keys: QueueKeys, owner?: LedgerOwner) {
    this.#context = context;
    this.#keys = keys;
    this.#owner = owner;
    this.#commits = new Patience(context.transport);
    this.#rewrites = new Patience(context.transport);
    this.#startCounter();
  }

  /** The timeout of the next commit, as a multiple of the client's. */
  get patience(): number {
    return this.#commits.factor;
  }

  /**
   * Requires: the previous commit has settled.
   * @throws ConclaveError; with outcome `"unknown"` only if `signal` aborted, or the counter was deleted, before the outcome was known
   */
  async commit(txn: LedgerTxn, signal: AbortSignal): Promise<LedgerResult> {
    const { purpose = this.#owner && "finishing" } = txn;
    for (;;) {
      // An absent counter proves nothing: it may have been written, and then merged or removed with the queue.
      if (txn.needsCounter && this.#modRevision === 0)
        await this.commit({ conditions: [], writes: [], purpose }, signal);
      const counts = addCounts(this.#counts, txn.change ?? null);
      const nonce = drawNonce(this.#context.runtime.prng);
      const marks = purpose ? [withPurpose(this.#key, purpose)] : [];
      try {
        const request = this.#context
          .txn()
          .if(this.#isUnchanged(), ...txn.conditions, ...marks)
          .then(this.#put(nonce, counts), ...txn.writes)
          .else(op.get(this.#key), ...(txn.otherwise ?? []));
        const { succeeded, revision, results } = await this.#commits.run(signal, (limits) =>
          request.commitAs("once", { ...limits, isReroutable: true }),
        );
        const [counter, ...others] = results as readonly unknown[];
        if (succeeded) {
          this.#modRevision = revision;
          this.#counts = counts;
        } else if (!this.#isCurrent(counter as KeyValue | null)) {
          this.#startCounter(); // It was idle, and the sweeper merged it into the total.
          continue;
        }
        return { succeeded, revision, results: others };
      } catch (error) {
        if (!isUncertain(error)) throw error;
        if (!(await this.#wasApplied(nonce, error, signal))) continue;
        this.#counts = counts;
        return { succeeded: true, revision: this.#modRevision, results: null };
      }
    }
  }

  /** Resolves the outcome of the transaction with `nonce`. Ensures: if false, it never will be applied. */
  async #wasApplied(nonce: string, error: unknown, signal: AbortSignal): Promise<boolean> {
    const { kv, runtime } = this.#context;
    const voided = `void ${nonce}`;
    const retryIf = (failure: unknown): boolean => {
      this.#owner?.report(failure);
      return true;
    };
    // A full store has responded, so no request is in flight; and it would refuse the rewrite.
    const counter = await retry(runtime, { signal, retryIf }, () =>
      isFull(error) ? kv.get(this.#key, { signal }) : this.#rewrite(voided, signal),
    ).catch(() => undefined);
    const found = jsonIn<Counter>(counter)?.nonce;
    if (counter && (found === nonce || found === voided)) {
      this.#modRevision = counter.modRevision;
      return found === nonce;
    }
    if (counter !== undefined && this.#isCurrent(counter)) assertHadSpace(error);
    this.#startCounter();
    this.#owner?.abandon();
    throw error;
  }

  /** Writes `nonce` to the counter if it is unchanged, and returns the counter. */
  async #rewrite(nonce: string, signal: AbortSignal): Promise<KeyValue | null> {
    const request = this.#context
      .txn()
      .if(this.#isUnchanged(), withPurpose(this.#key, "finishing"), asOutcome(this.#key))
      .then(this.#put(nonce, this.#counts), op.get(this.#key))
      .else(op.get(this.#key));
    const { results } = await this.#rewrites.run(signal, (limits) =>
      request.commitAs("idempotent", limits),
    );
    return results.at(-1) as KeyValue | null;
  }

  #startCounter(): void {
    this.#key = this.#keys.of(`count/${drawNonce(this.#context.runtime.prng)}`);
    this.#modRevision = 0;
    this.#counts = NO_JOBS;
  }

  #isCurrent(counter: KeyValue | null): boolean {
    return (counter?.modRevision ?? 0) === this.#modRevision;
  }

  #isUnchanged(): Comparison {
    return compare({ key: this.#key }).modRevision.eq(this.#modRevision);
  }

  #put(nonce: string, counts: QueueCounts): Op<unknown> {
    return op.put(this.#key, JSON.stringify({ nonce, ...counts } satisfies Counter));
  }
}
