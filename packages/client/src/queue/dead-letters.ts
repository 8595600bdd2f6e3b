import { checkOptions, must, mustCount, type Rules } from "../arguments.ts";
import type { ClientContext } from "../context.ts";
import { compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { type Op, op } from "../kv/op.ts";
import { CALL_RULES, type CallOptions, limitsOf } from "../limits.ts";
import { type Header, jobFrom, type QueueKeys } from "./format.ts";
import type { Intake } from "./intake.ts";
import { Ledger } from "./ledger.ts";
import type { NewJobs } from "./new-jobs.ts";
import { readTogether } from "./read.ts";

/** A job that failed for good. */
export interface DeadLetter<T> {
  /** Names it in the queue. */
  readonly key: string;
  /** As given by who added it; null if it had none. */
  readonly id: string | null;
  /** Undefined if it is not valid, which may be why the job is here. */
  readonly value: T | undefined;
  /** As it was stored. */
  readonly bytes: Uint8Array;
  /** From 1, which goes first, to 9. */
  readonly priority: number;
  /** How often it was tried. */
  readonly attempts: number;
  /** Why the last attempt failed. */
  readonly error: string;
  /** By the clock of who added it. */
  readonly addedAt: Date;
}

/** Which dead letters are listed. */
export interface DeadLetterOptions extends CallOptions {
  /** Most to return. Default 100. */
  readonly limit?: number;
  /** The `key` of the last one that was seen. Default: from the oldest on. */
  readonly after?: string;
}

/** A dead letter, its `key`, or the `id` that its job was added with. */
type DeadLetterName = Pick<DeadLetter<unknown>, "key"> | string;

const DEAD_KEY = /^dead\/\d+\//;
const RULES: Rules<DeadLetterOptions> = { ...CALL_RULES, limit: "number", after: 0 };
const LIMIT_DEFAULT = 100;
/** Letters that are deleted at once. Count. */
const DELETED_MAX = 40;

/**
 * Jobs that failed for good: after their last attempt, by {@link Job.abort}, or because their value could not be read. They stay until
 * somebody looks after them, and so do their ids.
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
  readonly #context: ClientContext;
  readonly #keys: QueueKeys;
  readonly #jobs: NewJobs<T>;
  readonly #intake: Intake;
  readonly #ledger: Ledger;
  #deleting: Promise<unknown> = Promise.resolve();

  /** @internal */
  constructor(context: ClientContext, keys: QueueKeys, jobs: NewJobs<T>, intake: Intake) {
    this.#context = context;
    this.#keys = keys;
    this.#jobs = jobs;
    this.#intake = intake;
    this.#ledger = new Ledger(context, keys);
  }

  /** The oldest first. @throws ConclaveError */
  async list(options: DeadLetterOptions = {}): Promise<readonly DeadLetter<T>[]> {
    checkOptions(options, RULES);
    const { limit = LIMIT_DEFAULT, after, timeout, signal } = options;
    mustCount(limit >= 1, "limit", "1 or more", limit);
    const range = this.#keys.of("dead/");
    const from = after === undefined ? range : `${this.#keys.of(after)}\0`;
    const { items } = await this.#context.kv.getAll(
      { from, to: this.#keys.of("dead0") },
      { limit, ...(timeout !== undefined && { timeout }), ...(signal && { signal }) },
    );
    return items.map((pair) => this.#letterOf(pair));
  }

  /**
   * Gives them all their attempts again: letters of {@link list}, or ids of their jobs.
   * @returns how many were still there @throws TypeError; ConclaveError
   */
  async retry(letters: Iterable<DeadLetterName>): Promise<number> {
    const keys = await this.#keysOf(letters);
    const placed = await Promise.all(
      keys.map(async (key) => {
        const pair = await this.#context.kv.get(key);
        if (pair === null) return false;
        const { uid, header, payload } = jobFrom(key, pair.value);
        const { id, priority, at } = header;
        const fresh: Header = { ...(id !== undefined && { id }), priority, at };
        const job = { uid, header: fresh, payload };
        return this.#intake.place({ job, line: priority, from: { key, counted: "dead" } });
      }),
    );
    return placed.filter(Boolean).length;
  }

  /** Takes what {@link retry} takes. Their ids can be added again. @returns how many were still there @throws TypeError; ConclaveError */
  async delete(letters: Iterable<DeadLetterName>): Promise<number> {
    const keys = await this.#keysOf(letters);
    let deleted = 0;
    for (let at = 0; at < keys.length; at += DELETED_MAX) {
      const deleting = this.#deleting.then(() => this.#delete(keys.slice(at, at + DELETED_MAX)));
      this.#deleting = deleting.catch(() => {});
      deleted += await deleting;
    }
    return deleted;
  }

  /** Of those that are there, for all that is known. */
  async #keysOf(letters: Iterable<DeadLetterName>): Promise<readonly string[]> {
    // A text is a list, too: of its letters.
    const isList = typeof letters === "object" && letters !== null && Symbol.iterator in letters;
    must(isList, "letters", "a list of dead letters or of their ids", letters);
    const all = [...letters];
    for (const letter of all) {
      const isId = typeof letter === "string" && letter !== "";
      const isLetter = typeof letter === "object" && DEAD_KEY.test(letter?.key);
      must(isId || isLetter, "each of letters", "a dead letter or the id of one", letter);
    }
    const keys = await Promise.all(all.map((letter) => this.#keyOf(letter)));
    return [...new Set(keys.flatMap((key) => key ?? []))];
  }

  async #keyOf(letter: DeadLetterName): Promise<string | null> {
    const name = typeof letter === "string" ? letter : letter.key;
    if (DEAD_KEY.test(name)) return this.#keys.of(name);
    const place = await this.#context.kv.get(this.#keys.id(name));
    return place !== null && DEAD_KEY.test(place.text) ? this.#keys.of(place.text) : null;
  }

  async #delete(keys: readonly string[]): Promise<number> {
    const limits = limitsOf({ signal: this.#context.closed });
    for (;;) {
      const { results } = await readTogether(
        this.#context,
        limits,
        ...keys.map((key) => op.get(key)),
      );
      const there = results.flatMap((pair) => pair ?? []);
      if (there.length === 0) return 0;
      const writes = there.flatMap((pair): Op<unknown>[] => {
        const { id } = jobFrom(pair.keyText, pair.value).header;
        return [op.delete(pair.key), ...(id === undefined ? [] : [op.delete(this.#keys.id(id))])];
      });
      const done = await this.#ledger.commit(
        {
          conditions: there.map(({ key, modRevision }) =>
            compare({ key }).modRevision.eq(modRevision),
          ),
          writes,
          otherwise: [],
          change: { dead: -there.length },
        },
        this.#context.closed,
      );
      if (done.isDone) return there.length;
    }
  }

  #letterOf(pair: KeyValue): DeadLetter<T> {
    const { header, payload } = jobFrom(pair.keyText, pair.value);
    let value: T | undefined;
    try {
      value = this.#jobs.codec.decode({ keyText: pair.keyText, value: payload });
    } catch {
      // It says so by being undefined.
    }
    return {
      key: pair.keyText.slice(this.#keys.prefix.length),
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
