import type { Watcher } from "./watch-stream.ts";

/** Number of lagging watchers whose catch-up plans are kept. The others repeat their lookup. */
export const PLANS_MAX = 64;

/**
 * Limits the memory of catch-up plans. A plan that is in use is kept. Streams take
 * turns, so otherwise each plan could be dropped just before its next step, and none would finish.
 */
export class KeptPlans {
  /** Watchers with a plan, the oldest plan first. */
  readonly #kept = new Set<Watcher>();
  /** Watchers whose lookup takes several steps, and found no room. */
  readonly #waiting = new Set<Watcher>();

  get watchers(): Iterable<Watcher> {
    return this.#kept;
  }

  /** Whether the next step of a watcher would be in vain, because its plan could not be kept. */
  mustWait(watcher: Watcher): boolean {
    if (!this.#waiting.has(watcher) || this.#kept.size < PLANS_MAX) return false;
    return this.#newestIdle() === null;
  }

  /** Keeps the plan of a watcher. At the limit, it drops an idle plan, or else this one. */
  add(watcher: Watcher): void {
    this.#waiting.delete(watcher);
    this.#kept.add(watcher);
    if (this.#kept.size <= PLANS_MAX) return;
    const dropped = this.#newestIdle() ?? watcher;
    this.#kept.delete(dropped);
    if (dropped.plan!.nextKey !== null) this.#waiting.add(dropped);
    dropped.plan = null;
  }

  delete(watcher: Watcher): void {
    this.#kept.delete(watcher);
    this.#waiting.delete(watcher);
  }

  /**
   * A plan that its stream will not use in its next turn. The newest is chosen, so that the older
   * lookups finish even if all streams are full now and then.
   */
  #newestIdle(): Watcher | null {
    let newest: Watcher | null = null;
    for (const watcher of this.#kept) {
      const [next] = watcher.stream.lagging;
      if (next !== watcher || !watcher.stream.isWritable) newest = watcher;
    }
    return newest;
  }
}
