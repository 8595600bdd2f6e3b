import { type Event, EventType } from "@conclave/wire";
import { OperationLimit } from "../abort.ts";
import { must, type Rules } from "../arguments.ts";
import type { ClientContext } from "../context.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { textOf } from "../kv/keys.ts";
import { invalidValueError } from "../kv/value-codec.ts";
import { CALL_RULES, type CallOptions, limitsOf } from "../limits.ts";
import { isTimeout, LOOK_MS, withFinding } from "../locks/explain-timeout.ts";
import { disagreementError } from "../ownership/order.ts";
import { retry } from "../retry.ts";
import { drawNonce } from "../runtime.ts";
import { transact } from "../transact/transact.ts";
import type { Transaction } from "../transact/transaction.ts";
import { untilEvent } from "../watch/until-event.ts";
import { type Count, countTogether } from "./latch-counts.ts";
import {
  countedAmong,
  type Name,
  noNames,
  onlyRecent,
  placeOfOlder,
  shownNames,
} from "./latch-names.ts";

/** What {@link Latch.countDown} takes. */
export interface CountDownOptions extends CallOptions {
  /**
   * Who counts: the second time that this name counts down changes nothing, so that a process that crashed and came back is
   * one. Default: every call counts.
   */
  readonly by?: string;
}

/**
 * A number that is counted down to 0, and then stays there: those who wait are let through, and whoever comes later
 * goes through at once. Kept under one key until {@link remove}, and not tied to any session: what was counted
 * counts, whoever dies. Made by {@link Client.latch}.
 */
export interface Latch {
  /**
   * Counts down by one, exactly once, and returns what is left; 0 if nothing was.
   * @throws ConclaveError FAILED_PRECONDITION if the latch was begun with another count, or neither says one
   * @example
   * ```ts
   * const caches = ["prices", "stock"].map(async (cache) => {
   *   // … load it, then
   *   await client.latch("warm", { count: 2 }).countDown({ by: cache });
   * });
   * await client.latch("warm").wait({ timeout: "1m" });
   * await Promise.all(caches);
   * ```
   */
  countDown(options?: CountDownOptions): Promise<number>;
  /**
   * Waits until it is at 0, also before anyone has begun to count. Default: as long as it takes.
   * @throws ConclaveError TIMEOUT, CANCELLED; FAILED_PRECONDITION if it was begun with another count; INVALID_VALUE if its key
   *   holds something else
   */
  wait(options?: CallOptions): Promise<void>;
  /**
   * What is left to count; null if nobody has begun and no count was given.
   * @throws as `wait` does
   * @example
   * ```ts
   * const latch = client.latch("warm", { count: 3 });
   * await latch.countDown({ by: "prices" });
   * console.log(await latch.left()); // 2
   * await latch.remove(); // begin anew, with another count
   * ```
   */
  left(options?: CallOptions): Promise<number | null>;
  /**
   * Deletes it. Who waits goes on waiting, for another count.
   * @throws ConclaveError, with outcome `"unknown"` if it may have been deleted
   */
  remove(options?: CallOptions): Promise<void>;
}

const RULES: Rules<CountDownOptions> = { ...CALL_RULES, by: 0 };

interface LatchState {
  readonly count: number;
  readonly left: number;
  /** Who counted down under a name, as far as the value holds them. */
  readonly by: readonly Name[];
}

/** The {@link Latch} of one key. */
export class KeyLatch implements Latch {
  readonly #context: ClientContext;
  readonly #key: string;
  readonly #count: number | undefined;

  constructor(context: ClientContext, key: string, count: number | undefined) {
    this.#context = context;
    this.#key = key;
    this.#count = count;
  }

  async countDown(options: CountDownOptions = {}): Promise<number> {
    using limit = this.#limit("counting down", options);
    const { by } = options;
    const isName = by === undefined || typeof by === "string" || Number.isSafeInteger(by);
    must(isName, "by", "text", by);
    const latch = `${this.#count} ${this.#key}`;
    const count = { by };
    const write = (counts: readonly (Count | null)[]) => this.#countAll(counts);
    return await countTogether(this.#context, latch, count, write, limit.signal);
  }

  async wait(options: CallOptions = {}): Promise<void> {
    try {
      await this.#untilOpen(options);
    } catch (error) {
      throw isTimeout(error) ? await withFinding(error, () => this.#counted()) : error;
    }
  }

  /** Who has counted down, in words. */
  async #counted(): Promise<string> {
    const pair = await this.#context.kv.get(this.#key, { timeout: LOOK_MS });
    if (pair === null) return "nobody has counted down";
    const { count, left, by } = this.#stateOf(pair.text);
    const names = by.length === 0 ? "" : ` (${shownNames(by)})`;
    return `${count - left} of ${count} have counted down${names}`;
  }

  async #untilOpen(options: CallOptions): Promise<void> {
    using limit = this.#limit("waiting for", options);
    const { kv, hub, namespace, lifecycle, runtime } = this.#context;
    limit.alsoEndWith(lifecycle.signal);
    const { signal } = limit;
    let isPatient = options.timeout !== undefined;
    for (;;) {
      const look = () => kv.getAll({ key: this.#key }, { signal });
      const { items, revision } = await (isPatient ? retry(runtime, { signal }, look) : look());
      isPatient = true;
      if (this.#isOpen(items[0])) return;
      const spec = { ...namespace.rangeOf({ key: this.#key }), startRevision: revision + 1 };
      // Seen in an event, for it may have been removed since, as latches are that have served.
      let hasOpened = false;
      await untilEvent(signal, (resolve, onFailed) => {
        const onEvents = (events: readonly Event[]) => {
          const puts = events.filter(({ type }) => type === EventType.PUT);
          const states = puts.map(({ kv }) => parsed(textOf(kv!.value)));
          hasOpened ||= states.some((state) => state?.left === 0);
          // A look tells what is wrong with a value that cannot be read.
          if (hasOpened || states.includes(null)) resolve();
        };
        return [hub.open(spec, { onEvents, onFailed })];
      });
      if (hasOpened) return;
    }
  }

  async left(options: CallOptions = {}): Promise<number | null> {
    const pair = await this.#context.kv.get(this.#key, options);
    return pair === null ? (this.#count ?? null) : this.#stateOf(pair.text).left;
  }

  async remove(options: CallOptions = {}): Promise<void> {
    const { kv } = this.#context;
    const { previous } = await kv.delete(this.#key, { ...options, previous: true });
    const place = placeOfOlder(parsed(previous[0]?.text ?? "")?.by ?? []);
    if (place !== null) await kv.deleteAll({ prefix: place }, options);
  }

  async #countAll(counts: readonly (Count | null)[]): Promise<readonly number[]> {
    const { closed, runtime } = this.#context;
    const nonce = drawNonce(runtime.prng);
    const asked = counts.map((count) => count?.by);
    const body = async (tx: Transaction) => {
      const text = await tx.get(this.#key);
      const before = text === null ? this.#begun() : this.#stateOf(text);
      const { names, known } = await countedAmong(tx, before.by, asked);
      const { left, added, lefts } = countedDown(before.left, names, counts.slice(0, known));
      if (left !== before.left) {
        const by =
          left === 0 ? noNames(before.by) : onlyRecent(tx, [...before.by, ...added], nonce);
        tx.put(this.#key, JSON.stringify({ ...before, left, by }));
      }
      return lefts;
    };
    const { value } = await transact(this.#context, body, { signal: closed });
    return value;
  }

  #isOpen(pair: KeyValue | undefined): boolean {
    return pair !== undefined && this.#stateOf(pair.text).left === 0;
  }

  #begun(): LatchState {
    const count = this.#count;
    if (count !== undefined) return { count, left: count, by: [] };
    throw disagreementError(this.#key, "nobody has begun to count, so a count has to be given");
  }

  #stateOf(text: string): LatchState {
    const state = parsed(text);
    if (state === null) throw invalidValueError(this.#key, "it is no latch");
    if (this.#count !== undefined && this.#count !== state.count) {
      throw disagreementError(this.#key, `it counts from ${state.count}, not from ${this.#count}`);
    }
    return state;
  }

  #limit(what: string, options: CallOptions): OperationLimit {
    const { clock } = this.#context.runtime;
    return new OperationLimit(
      clock,
      `${what} ${JSON.stringify(this.#key)}`,
      limitsOf(options, RULES),
    );
  }
}

/** Counts one after the other. What is left after each, and in the end, and the names that were added to those that have counted. */
function countedDown(before: number, counted: Set<Name>, counts: readonly (Count | null)[]) {
  const added: Name[] = [];
  let left = before;
  const lefts = counts.map((count) => {
    const isCounted = count === null || (count.by !== undefined && counted.has(count.by));
    if (isCounted || left === 0) return left;
    if (count.by !== undefined) {
      counted.add(count.by);
      added.push(count.by);
    }
    left -= 1;
    return left;
  });
  return { left, added, lefts };
}

function parsed(text: string): LatchState | null {
  try {
    const { count, left, by } = JSON.parse(text);
    const isLatch = Number.isSafeInteger(count) && Number.isSafeInteger(left) && Array.isArray(by);
    return isLatch ? { count, left, by } : null;
  } catch {
    return null;
  }
}
