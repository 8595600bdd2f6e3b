import type { Timer } from "@conclave/base";
import { orAborted } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { type ConclaveError, DeadlockError, type WaitingLock } from "../errors.ts";
import { compare } from "../kv/compare.ts";
import { op } from "../kv/op.ts";
import type { Hold } from "../ownership/hold.ts";
import type { Entry, Grant } from "../ownership/mutex.ts";
import { Backoff } from "../retry.ts";
import { entryFacts, ownerOf, type StandingEntry } from "./query.ts";
import { awaitedHolds } from "./task-holds.ts";
import { WaitGraph } from "./wait-graph.ts";

/** Delay before the first search, ms. Most waits end sooner. */
const FIRST_SEARCH_MS = 1_000;
const SEARCH_INTERVAL_MAX_MS = 15_000;
/** Waits of one client that become due within this time share a search, ms. */
const SEARCH_BATCH_MS = 250;
/** The most waits in one search. */
const BATCH_WAITS_MAX = 1_000;
/**
 * Delay before the next search for each step of the last one, ms. It bounds a client's request rate, however long the chains
 * are.
 */
const PAUSE_PER_STEP_MS = 60;

/**
 * Settles as `waiting` does, unless the task holds other locks and is the victim of a deadlock. The caller then discards the entry,
 * which also ends `waiting`.
 * @throws DeadlockError
 */
export async function detectDeadlock(
  context: ClientContext,
  entry: Entry,
  waiting: Promise<Grant>,
  within: readonly Hold[],
): Promise<Grant> {
  const held = within.length > 0 ? within : await awaitedHolds(context, waiting);
  const heldKeys = new Map<string, number>();
  for (const { isTerm, keys, fence } of held) {
    for (const key of isTerm ? [] : keys) heldKeys.set(key, fence.revision);
  }
  // An entry for several names may hold one while it waits for the next.
  for (const key of entry.keys.length > 1 ? entry.keys : []) {
    heldKeys.set(key, entry.createRevision);
  }
  if (heldKeys.size === 0) return await waiting;
  const deadlock = new DeadlockWatch(context, entry, heldKeys);
  try {
    return await orAborted(waiting, deadlock.signal);
  } finally {
    deadlock.close();
  }
}

/**
 * Searches for a cycle of waiting tasks, on behalf of a task that holds locks and waits for another.
 *
 * After a delay, the task writes the key of its waiting entry into its held entries (`waitsWith`), which leads a search to
 * the next queue. The youngest entry of a cycle is the victim, so exactly one task gives up.
 */
class DeadlockWatch {
  readonly entry: Entry;
  readonly #context: ClientContext;
  readonly #heldKeys: ReadonlyMap<string, number>;
  readonly #controller = new AbortController();
  readonly #backoff: Backoff;
  #dueAtMs = 0;
  #isAnnounced = false;

  /** @param heldKeys the entries that the task holds meanwhile, each with its create revision */
  constructor(context: ClientContext, entry: Entry, heldKeys: ReadonlyMap<string, number>) {
    this.entry = entry;
    this.#context = context;
    this.#heldKeys = heldKeys;
    this.#backoff = new Backoff(context.runtime.prng, FIRST_SEARCH_MS, SEARCH_INTERVAL_MAX_MS);
    this.scheduleSearch();
    context.shared(CycleSearches).add(this);
  }

  /** Aborts with a {@link DeadlockError} if the entry is the victim. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  isDue(nowMs: number): boolean {
    return nowMs >= this.#dueAtMs;
  }

  scheduleSearch(pauseMinMs = 0): void {
    const pauseMs = Math.max(pauseMinMs, this.#backoff.nextDelayMs());
    this.#dueAtMs = this.#context.runtime.clock.nowMs() + pauseMs;
  }

  /** Records the keys of the waiting entry in the entries that the task holds. */
  async announce(): Promise<void> {
    if (this.#isAnnounced) return;
    // The announcement outlives the wait, so no other task may reuse the key that it names.
    this.entry.nonce = null;
    for (const [key, createRevision] of this.#heldKeys) {
      if (!(await annotate(this.#context, key, createRevision, { waitsWith: this.entry.keys })))
        return;
    }
    this.#isAnnounced = true;
  }

  giveUp(entriesInCycle: readonly StandingEntry[]): void {
    this.#controller.abort(deadlockError(this.entry, entriesInCycle));
  }

  /** Call when the wait has ended. */
  close(): void {
    this.#context.shared(CycleSearches).remove(this);
  }
}

/** Sets fields in the value of an entry, unless it is gone. @returns false if it was written concurrently */
export async function annotate(
  context: ClientContext,
  key: string,
  createRevision: number,
  fields: object,
): Promise<boolean> {
  const found = await context.kv.get(key);
  const facts = found?.createRevision === createRevision ? entryFacts(found) : null;
  if (found === null || facts === null) return true;
  const put = op.put(key, JSON.stringify({ ...facts, ...fields }), { leaseId: found.leaseId });
  const isUnchanged = compare({ key }).modRevision.eq(found.modRevision);
  return (await context.txn().if(isUnchanged).then(put).commit()).succeeded;
}

/** The searches of one client. Concurrent waits share a search, because they are usually in the same queues. */
class CycleSearches {
  readonly #context: ClientContext;
  readonly #waits = new Set<DeadlockWatch>();
  #timer: Timer | null = null;
  #isSearching = false;

  constructor(context: ClientContext) {
    this.#context = context;
  }

  add(wait: DeadlockWatch): void {
    this.#waits.add(wait);
    this.#scheduleSearch();
  }

  remove(wait: DeadlockWatch): void {
    this.#waits.delete(wait);
    if (this.#waits.size > 0) return;
    this.#timer?.cancel();
    this.#timer = null;
  }

  #scheduleSearch(): void {
    if (this.#timer !== null || this.#isSearching || this.#waits.size === 0) return;
    const { clock } = this.#context.runtime;
    this.#timer = clock.setTimer(SEARCH_BATCH_MS, () => void this.#look());
  }

  async #look(): Promise<void> {
    this.#timer = null;
    this.#isSearching = true;
    const { clock } = this.#context.runtime;
    const nowMs = clock.nowMs();
    const due = [...this.#waits].filter((wait) => wait.isDue(nowMs)).slice(0, BATCH_WAITS_MAX);
    let steps = 0;
    try {
      await Promise.allSettled(due.map((wait) => wait.announce()));
      if (due.length > 0) steps = await this.#findVictims(due);
    } catch {
      // A failed search is repeated later; the waits continue.
    }
    for (const wait of due) wait.scheduleSearch(steps * PAUSE_PER_STEP_MS);
    this.#isSearching = false;
    this.#scheduleSearch();
  }

  /** @returns how many steps it took */
  async #findVictims(waits: readonly DeadlockWatch[]): Promise<number> {
    const entries = waits.map(({ entry }) => entry);
    const graph = await WaitGraph.read(this.#context, entries);
    for (const wait of waits) {
      const keys = graph.cycleOf(wait.entry);
      const entriesInCycle = keys && (await graph.entriesOf(keys));
      if (entriesInCycle !== null && this.#waits.has(wait)) wait.giveUp(entriesInCycle);
    }
    return graph.steps;
  }
}

function deadlockError(entry: Entry, entriesInCycle: readonly StandingEntry[]): ConclaveError {
  const cycle: WaitingLock[] = entriesInCycle.map((waiting) => {
    const { name, key, kv } = waiting;
    return { name, key, ...ownerOf(entryFacts(kv) ?? {}), waitingOn: waiting.waitingOn() };
  });
  return new DeadlockError(entry.names.join(", "), cycle);
}
