import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { refuseInBody } from "../../lifecycle/transaction-body.ts";
import { checkOptions, must, mustCount, type Rules } from "../../support/arguments/arguments.ts";
import { CALL_RULES, type CallOptions } from "../../support/arguments/limits.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { inDoubt } from "../../support/async/abort.ts";
import { decodeJob, initialHeader } from "./format.ts";
import type { QueueParts } from "./parts.ts";

/** A job that has failed permanently. */
export interface DeadLetter<T> {
  /** Identifies the letter within its queue. */
  readonly key: string;
  /** The id that the job was added with, or null. */
  readonly id: string | null;
  /** Undefined if the codec rejects it, which may be why the job failed. */
  readonly value: T | undefined;
  /** The value as it was stored. */
  readonly bytes: Uint8Array;
  /** From 1, the most urgent, to 9. */
  readonly priority: number;
  /** How often the job was started. */
  readonly attempts: number;
  /** Why the last attempt failed. */
  readonly error: string;
  /** When the job was added, by the producer's clock. */
  readonly addedAt: Date;
}

/** Selects a page of dead letters. */
export interface DeadLetterOptions extends CallOptions {
  /** The most letters to return. Default 100. */
  readonly limit?: number | undefined;
  /** The `key` of the last letter of the previous page. Default: start with the oldest. */
  readonly after?: string | undefined;
}

/** A dead letter, its `key`, or the `id` that its job was added with. */
type DeadLetterName = Pick<DeadLetter<unknown>, "key"> | string;

const DEAD_KEY = /^dead\/\d+\//;
const RULES: Rules<DeadLetterOptions> = { ...CALL_RULES, limit: "number", after: 0 };
/** Letters that are deleted in one transaction. Count. */
const DELETED_MAX = 40;

/**
 * Jobs that have failed permanently: after their last retry, by {@link Job.abort}, or because their value could not be decoded.
 * They stay until they are retried or deleted. A new job may take the id of a letter.
 *
 * @example
 * ```ts
 * const mails = client.queue<{ to: string }>("mails");
 * const first = await mails.dead.list({ limit: 20 });
 * const next = await mails.dead.list({ after: first.at(-1)?.key ?? "dead/" });
 * for (const letter of [...first, ...next]) {
 *   console.log(letter.id, letter.value?.to, letter.attempts, letter.error);
 *   console.log(letter.priority, letter.addedAt, letter.bytes.length);
 *   if (letter.value === undefined) await mails.dead.delete([letter]);
 *   else await mails.dead.retry([letter]);
 * }
 * ```
 */
export class DeadLetters<T> {
  readonly #queue: QueueParts<T>;

  /** @internal */
  constructor(queue: QueueParts<T>) {
    this.#queue = queue;
  }

  /** Lists letters, the oldest first. @throws ConclaveError */
  async list(options: DeadLetterOptions = {}): Promise<readonly DeadLetter<T>[]> {
    checkSurplus(arguments, 1);
    refuseInBody(this.#queue.context.lifecycle, "dead.list()");
    checkOptions(options, RULES);
    const { context, keys } = this.#queue;
    const { limit = 100, after, timeout, signal } = options;
    mustCount(limit >= 1, "limit", "at least 1", limit);
    const { items } = await context.kv.getAll(
      { from: keys.of(after === undefined ? "dead/" : `${after}\0`), to: keys.of("dead0") },
      { limit, ...(timeout !== undefined && { timeout }), ...(signal && { signal }) },
    );
    return items.map((pair) => this.#letterOf(pair));
  }

  /**
   * Queues jobs again with all their retries. Accepts letters from {@link list}, or the ids of their jobs.
   * A letter stays if its id belongs to a later job, or to that job's letter.
   * @returns how many were queued @throws TypeError; ConclaveError
   */
  async retry(letters: Iterable<DeadLetterName>): Promise<number> {
    checkSurplus(arguments, 1);
    refuseInBody(this.#queue.context.lifecycle, "dead.retry()");
    const { context, adds } = this.#queue;
    const placing = (await this.#keysOf(letters)).map(async (key) => {
      const pair = await context.kv.get(key);
      if (pair === null) return false;
      const stored = decodeJob(pair);
      const job = { ...stored, header: initialHeader(stored.header) };
      const { priority: lane, id: newId } = job.header;
      return adds.place({ job, lane, newId, from: { key, counted: "dead" } });
    });
    const results = await Promise.all(placing).catch((error: unknown) => {
      throw placing.length > 1 ? inDoubt(error, "other letters may have been retried") : error;
    });
    return results.filter(Boolean).length;
  }

  /**
   * Deletes letters. Accepts the same arguments as {@link retry}.
   * @returns how many still existed @throws TypeError; ConclaveError
   */
  async delete(letters: Iterable<DeadLetterName>): Promise<number> {
    checkSurplus(arguments, 1);
    refuseInBody(this.#queue.context.lifecycle, "dead.delete()");
    const { context, removals } = this.#queue;
    const keys = await this.#keysOf(letters);
    let deleted = 0;
    try {
      while (keys.length > 0) {
        deleted += await removals.removeDeadLetters(keys.splice(0, DELETED_MAX), context.closed);
      }
    } catch (error) {
      throw deleted > 0 ? inDoubt(error, `${deleted} letters were deleted`) : error;
    }
    return deleted;
  }

  /** The distinct keys that the arguments name. Ids that belong to no dead letter are skipped. */
  async #keysOf(letters: Iterable<DeadLetterName>): Promise<string[]> {
    const { context, keys } = this.#queue;
    // A string is iterable too, but is a mistake here.
    const isList = typeof letters === "object" && letters !== null && Symbol.iterator in letters;
    must(isList, "letters", "an array of dead letters or their ids", letters);
    const names = [...letters].map((letter) => {
      const isId = typeof letter === "string" && letter !== "";
      const isLetter = typeof letter === "object" && DEAD_KEY.test(letter?.key);
      must(isId || isLetter, "each element of letters", "a dead letter or its id", letter);
      return typeof letter === "string" ? letter : letter.key;
    });
    const pathOf = async (name: string): Promise<string> =>
      DEAD_KEY.test(name) ? name : ((await context.kv.get(keys.id(name)))?.text ?? "");
    const paths = new Set(await Promise.all(names.map(pathOf)));
    return [...paths].filter((path) => DEAD_KEY.test(path)).map((path) => keys.of(path));
  }

  #letterOf(pair: KeyValue): DeadLetter<T> {
    const { header, payload } = decodeJob(pair);
    let value: T | undefined;
    try {
      value = this.#queue.codec.decode({ keyText: pair.keyText, value: payload });
    } catch {
      // The value stays undefined.
    }
    return {
      key: this.#queue.keys.pathOf(pair.keyText),
      id: header.id ?? null,
      value,
      bytes: payload,
      priority: header.priority,
      attempts: header.attempt ?? 0,
      error: header.error ?? "",
      addedAt: new Date(header.at),
    };
  }
}
