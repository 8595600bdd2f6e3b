/**
 * Warns of the deadlocks that `deadlock.ts` cannot prove. A request that a body awaits through a queue or a stream looks the same as
 * one that it does not await, and only the first blocks it, so neither may be refused.
 *
 * After a while, the names that such a request waits for are written into the entries of the enclosing locks (`mayWaitFor`). A search
 * follows them from holder to holder, in any process, until it reaches one of those locks.
 */
import type { Timer } from "@conclave/base";
import type { ClientContext } from "../context.ts";
import type { Hold } from "../ownership/hold.ts";
import { isEntry, queuePrefix } from "../ownership/order.ts";
import { annotate } from "./deadlock.ts";
import { entryFacts, type StandingEntry, standingIn } from "./query.ts";

const TICK_MS = 1_000;
/** The age of a wait at which it is announced, ms. Every wait of a cycle is announced before the youngest searches. */
const ANNOUNCE_AFTER_MS = 2_500;
/** The time until the first search for a wait, and between searches, ms. */
const SEARCH_EVERY_MS = 5_000;
/** The most names in one announcement, entries read from one queue, and queues in one search. */
const NAMES_MAX = 64;

interface Wait {
  readonly names: readonly string[];
  readonly held: readonly Hold[];
  readonly sinceMs: number;
  searchAtMs: number;
}

type Fronts = Map<string, readonly StandingEntry[]>;

/** The waits of one client that other locks enclose. */
export class PossibleDeadlocks {
  readonly #context: ClientContext;
  readonly #waits = new Set<Wait>();
  /** What is stored in the entries of enclosing locks, as JSON. */
  readonly #announced = new Map<Hold, string>();
  readonly #reported = new WeakSet<Hold>();
  #state: Timer | "checking" | null = null;

  constructor(context: ClientContext) {
    this.#context = context;
  }

  /** Dispose of the result when the wait has ended. */
  add(names: readonly string[], held: readonly Hold[]): Disposable | null {
    if (held.length === 0) return null;
    const sinceMs = this.#context.runtime.clock.nowMs();
    const wait = { names, held, sinceMs, searchAtMs: sinceMs + SEARCH_EVERY_MS };
    this.#waits.add(wait);
    this.#schedule();
    return { [Symbol.dispose]: () => this.#waits.delete(wait) && this.#schedule() };
  }

  #schedule(): void {
    const { runtime, closed } = this.#context;
    if (this.#state === "checking") return;
    if (this.#waits.size + this.#announced.size > 0 && !closed.aborted) {
      this.#state ??= runtime.clock.setTimer(TICK_MS, () => void this.#check());
      return;
    }
    this.#state?.cancel();
    this.#state = null;
  }

  async #check(): Promise<void> {
    this.#state = "checking";
    const nowMs = this.#context.runtime.clock.nowMs();
    const long = [...this.#waits].filter(({ sinceMs }) => nowMs - sinceMs >= ANNOUNCE_AFTER_MS);
    await this.#announce(long);
    const fronts: Fronts = new Map();
    for (const wait of long.filter(({ searchAtMs }) => searchAtMs <= nowMs)) {
      wait.searchAtMs = nowMs + SEARCH_EVERY_MS;
      await this.#search(wait, fronts).catch(() => {});
    }
    this.#state = null;
    this.#schedule();
  }

  /** Also removes the names that are no longer waited for. */
  #announce(waits: readonly Wait[]): Promise<unknown> {
    const wanted = new Map([...this.#announced.keys()].map((hold) => [hold, new Set<string>()]));
    for (const { names, held } of waits) {
      for (const hold of held.filter(({ isOver, isTerm }) => !isOver && !isTerm)) {
        const all = wanted.get(hold) ?? new Set();
        for (const name of names) if (all.size < NAMES_MAX) all.add(name);
        wanted.set(hold, all);
      }
    }
    const writes = [...wanted].map(async ([hold, names]) => {
      const mayWaitFor = names.size > 0 ? [...names] : undefined;
      if (this.#announced.get(hold) === JSON.stringify([...names])) return;
      // A removal is tried only once. A write with an unknown outcome has to be removed too.
      if (mayWaitFor) this.#announced.set(hold, "");
      else this.#announced.delete(hold);
      const write = (key: string) =>
        annotate(this.#context, key, hold.fence.revision, { mayWaitFor });
      const isStored = (await Promise.all(hold.keys.map(write))).every(Boolean);
      if (isStored && mayWaitFor) this.#announced.set(hold, JSON.stringify(mayWaitFor));
    });
    return Promise.allSettled(writes);
  }

  async #search(wait: Wait, fronts: Fronts): Promise<void> {
    const held = wait.held.filter((hold) => !hold.isOver && !this.#reported.has(hold));
    const paths = new Map(held.length > 0 ? wait.names.map((name) => [name, [name]]) : []);
    for (const [name, path] of paths) {
      for (const { key, kv } of await this.#holdersOf(name, fronts)) {
        const hold = held.find(({ keys }) => keys.includes(key));
        if (hold !== undefined && this.#waits.has(wait)) return this.#warn(hold, path);
        const { mayWaitFor, names } = entryFacts(kv) ?? {};
        const announced = [mayWaitFor].flat();
        for (const next of [...announced, names].flat()) {
          if (typeof next !== "string" || paths.has(next) || paths.size >= NAMES_MAX) continue;
          // An entry for several names may hold this one while it waits for another.
          const holders = announced.includes(next) ? [] : await this.#holdersOf(next, fronts);
          if (holders.every((each) => each.kv.createRevision !== kv.createRevision))
            paths.set(next, [...path, next]);
        }
      }
    }
  }

  async #holdersOf(name: string, fronts: Fronts): Promise<readonly StandingEntry[]> {
    if (!fronts.has(name)) {
      fronts.set(name, []); // If the read fails, the other waits do not repeat it.
      const limits = { sort: { by: "create" }, limit: NAMES_MAX } as const;
      const { items } = await this.#context.kv.getAll({ prefix: queuePrefix(name) }, limits);
      fronts.set(name, standingIn(name, items.filter(isEntry)));
    }
    return fronts.get(name)!.filter(({ isWaiting }) => !isWaiting);
  }

  #warn(hold: Hold, path: readonly string[]): void {
    this.#reported.add(hold);
    const waits = path.map((name) => JSON.stringify(name)).join(", whose holder is waiting for ");
    const message =
      `possible deadlock: a request that was made under the lock ${JSON.stringify(hold.name)} is waiting for ${waits}. ` +
      "If the lock's callback awaits this request, neither can finish. Make the request outside the callback, or lock all names in one request";
    process.emitWarning(message, { code: "CONCLAVE_DEADLOCK" });
  }
}
