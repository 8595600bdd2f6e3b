import { pause } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import { type Comparison, compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { type Op, op } from "../kv/op.ts";
import { Backoff, isUncertain } from "../retry.ts";
import { drawNonce } from "../runtime.ts";
import type { Cell, QueueCounts, QueueKeys } from "./format.ts";

/** One transaction. */
export interface Step {
  readonly conditions: readonly Comparison[];
  readonly writes: readonly Op<unknown>[];
  /** Reads that tell which condition failed. */
  readonly otherwise: readonly Op<unknown>[];
  /** What it changes in the numbers of jobs. */
  readonly change: Partial<QueueCounts>;
}

export type Committed =
  | {
      readonly isDone: true;
      readonly revision: number;
      /** Of the writes; null if they were lost with the answer. */
      readonly results: readonly unknown[] | null;
    }
  | { readonly isDone: false; readonly revision: number; readonly results: readonly unknown[] };

const SETTLE_RETRY_MIN_MS = 50;
const SETTLE_RETRY_MAX_MS = 1_000;
const NO_JOBS: QueueCounts = { waiting: 0, delayed: 0, running: 0, dead: 0 };

/**
 * Commits the transactions of one writer, one after the other, each exactly once, and counts jobs on the way.
 *
 * Every transaction also writes the writer's own cell, and demands that it is as the last one left it. So nobody runs into
 * anybody over a counter; and if an answer is lost, the cell tells whether the transaction took effect. If it did not,
 * writing the cell again makes sure that it never will.
 */
export class Ledger {
  readonly #context: ClientContext;
  readonly #keys: QueueKeys;
  #key = "";
  /** Of the cell; 0 while it does not exist. */
  #modRevision = 0;
  #counts = NO_JOBS;

  constructor(context: ClientContext, keys: QueueKeys) {
    this.#context = context;
    this.#keys = keys;
    this.#beginCell();
  }

  /**
   * Requires: the one before is over.
   * @throws ConclaveError; with outcome `"unknown"` only if `signal` aborted before the end could be learned
   */
  async commit(step: Step, signal: AbortSignal): Promise<Committed> {
    for (;;) {
      const counts = sumOf(this.#counts, step.change);
      const nonce = drawNonce(this.#context.runtime.prng);
      try {
        const { succeeded, revision, results } = await this.#context
          .txn()
          .if(this.#isAsLeft(), ...step.conditions)
          .then(this.#put(nonce, counts), ...step.writes)
          .else(op.get(this.#key), ...step.otherwise)
          .commit({ signal });
        const [own, ...others] = results as readonly unknown[];
        if (succeeded) {
          this.#modRevision = revision;
          this.#counts = counts;
          return { isDone: true, revision, results: others };
        }
        if (((own as KeyValue | null)?.modRevision ?? 0) === this.#modRevision) {
          return { isDone: false, revision, results: others };
        }
        // The cell was idle for long, and was added to the total.
        this.#beginCell();
      } catch (error) {
        if (!isUncertain(error)) throw error;
        const revision = await this.#settle(nonce, error as ConclaveError, signal);
        if (revision === null) continue;
        this.#modRevision = revision;
        this.#counts = counts;
        return { isDone: true, revision, results: null };
      }
    }
  }

  /** The revision at which the transaction with `nonce` took effect; null if it did not, and never will. */
  async #settle(nonce: string, error: ConclaveError, signal: AbortSignal): Promise<number | null> {
    const { clock, prng } = this.#context.runtime;
    const backoff = new Backoff(prng, SETTLE_RETRY_MIN_MS, SETTLE_RETRY_MAX_MS);
    // A store without space has answered: nothing is under way, and nothing can be written.
    const isFull = error.code === "NO_SPACE";
    while (!signal.aborted) {
      try {
        const cell = isFull ? await this.#read(signal) : await this.#void(nonce, signal);
        if (cell === "void") return null;
        if (cell !== null && (cell.json() as Cell).nonce === nonce) return cell.modRevision;
        if (isFull && (cell?.modRevision ?? 0) === this.#modRevision) {
          throw new ConclaveError("NO_SPACE", "not-applied", error.message, { cause: error });
        }
        break; // It was added to the total meanwhile, with or without this transaction.
      } catch (settling) {
        if (settling instanceof ConclaveError && settling.cause === error) throw settling;
        await pause(clock, backoff.nextDelayMs(), signal).catch(() => {});
      }
    }
    this.#beginCell();
    throw error;
  }

  #read(signal: AbortSignal): Promise<KeyValue | null> {
    return this.#context.kv.get(this.#key, { signal });
  }

  async #void(nonce: string, signal: AbortSignal): Promise<KeyValue | null | "void"> {
    const mark = `void ${nonce}`;
    const { succeeded, revision, results } = await this.#context
      .txn()
      .if(this.#isAsLeft())
      .then(this.#put(mark, this.#counts))
      .else(op.get(this.#key))
      .commitAs("idempotent", { signal });
    if (succeeded) {
      this.#modRevision = revision;
      return "void";
    }
    const [cell] = results;
    if (cell === null || (cell.json() as Cell).nonce !== mark) return cell;
    this.#modRevision = cell.modRevision;
    return "void";
  }

  #beginCell(): void {
    this.#key = this.#keys.of(`count/${drawNonce(this.#context.runtime.prng)}`);
    this.#modRevision = 0;
    this.#counts = NO_JOBS;
  }

  #isAsLeft(): Comparison {
    return compare({ key: this.#key }).modRevision.eq(this.#modRevision);
  }

  #put(nonce: string, counts: QueueCounts): Op<unknown> {
    return op.put(this.#key, JSON.stringify({ nonce, ...counts } satisfies Cell));
  }
}

export function sumOf(counts: QueueCounts, change: Partial<QueueCounts>): QueueCounts {
  return {
    waiting: counts.waiting + (change.waiting ?? 0),
    delayed: counts.delayed + (change.delayed ?? 0),
    running: counts.running + (change.running ?? 0),
    dead: counts.dead + (change.dead ?? 0),
  };
}

export { NO_JOBS };
