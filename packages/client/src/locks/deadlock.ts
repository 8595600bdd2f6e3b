import type { Timer } from "@conclave/base";
import type { ClientContext } from "../context.ts";
import { type ConclaveError, DeadlockError, type WaitingLock } from "../errors.ts";
import { compare } from "../kv/compare.ts";
import { op } from "../kv/op.ts";
import type { QueueEntry } from "../ownership/entry.ts";
import { Backoff } from "../retry.ts";
import { entryFacts, ownerOf, type StandingEntry } from "./query.ts";
import { WaitGraph } from "./wait-graph.ts";

/** Most waits end by themselves before anybody has to look, ms. */
const LOOK_AFTER_MS = 1_000;
const LOOK_AGAIN_MAX_MS = 15_000;
/** Waits of one client that are due within this time are looked at together, ms. */
const LOOK_TOGETHER_MS = 250;
/** Waits that are looked at together. Count. */
const TOGETHER_MAX = 1_000;
/** The pause after each step of a search, ms: so a client asks for no more in a second, however long the way is that it follows. */
const PAUSE_PER_STEP_MS = 60;

/**
 * Looks for a circle of tasks that wait for each other, on behalf of a task that holds locks and waits for another.
 *
 * Once it has waited for a while, its held entries say which entry it waits with (`waitsWith`): by that, whoever waits for
 * one of them finds the next queue to look at. The youngest entry in a circle is the victim, so exactly one of them gives up.
 */
export class DeadlockWatch {
  readonly entry: QueueEntry;
  readonly #context: ClientContext;
  readonly #heldKeys: ReadonlyMap<string, number>;
  readonly #controller = new AbortController();
  readonly #backoff: Backoff;
  #dueAtMs = 0;
  #isAnnounced = false;

  /** @param heldKeys the entries that the task holds meanwhile, each with its create revision */
  constructor(context: ClientContext, entry: QueueEntry, heldKeys: ReadonlyMap<string, number>) {
    this.entry = entry;
    this.#context = context;
    this.#heldKeys = heldKeys;
    this.#backoff = new Backoff(context.runtime.prng, LOOK_AFTER_MS, LOOK_AGAIN_MAX_MS);
    this.lookLater();
    context.shared(CircleSearches).add(this);
  }

  /** Aborts with a {@link DeadlockError} if the entry is the victim of a circle. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  isDue(nowMs: number): boolean {
    return nowMs >= this.#dueAtMs;
  }

  lookLater(pauseMinMs = 0): void {
    const pauseMs = Math.max(pauseMinMs, this.#backoff.nextDelayMs());
    this.#dueAtMs = this.#context.runtime.clock.nowMs() + pauseMs;
  }

  /** Writes into the held entries which entry their task waits with. */
  async announce(): Promise<void> {
    if (this.#isAnnounced) return;
    // What is announced stays when the wait is over. It has to name an entry that is gone then, not one of another task.
    this.entry.nonce = null;
    for (const [key, createRevision] of this.#heldKeys) {
      const found = await this.#context.kv.get(key);
      if (found?.createRevision !== createRevision) continue;
      const value = JSON.stringify({ ...entryFacts(found), waitsWith: this.entry.keys });
      await this.#context
        .txn()
        .if(compare({ key }).modRevision.eq(found.modRevision))
        .then(op.put(key, value, { leaseId: found.leaseId }))
        .commit();
    }
    this.#isAnnounced = true;
  }

  giveUp(circle: readonly StandingEntry[]): void {
    this.#controller.abort(deadlockError(this.entry, circle));
  }

  /** The wait is over. */
  close(): void {
    this.#context.shared(CircleSearches).remove(this);
  }
}

/** The searches of one client. Tasks that wait at the same time are looked at together, for mostly they wait in the same queues. */
class CircleSearches {
  readonly #context: ClientContext;
  readonly #waits = new Set<DeadlockWatch>();
  #timer: Timer | null = null;
  #isLooking = false;

  constructor(context: ClientContext) {
    this.#context = context;
  }

  add(wait: DeadlockWatch): void {
    this.#waits.add(wait);
    this.#lookLater();
  }

  remove(wait: DeadlockWatch): void {
    this.#waits.delete(wait);
    if (this.#waits.size > 0) return;
    this.#timer?.cancel();
    this.#timer = null;
  }

  #lookLater(): void {
    if (this.#timer !== null || this.#isLooking || this.#waits.size === 0) return;
    const { clock } = this.#context.runtime;
    this.#timer = clock.setTimer(LOOK_TOGETHER_MS, () => void this.#look());
  }

  async #look(): Promise<void> {
    this.#timer = null;
    this.#isLooking = true;
    const { clock } = this.#context.runtime;
    const nowMs = clock.nowMs();
    const due = [...this.#waits].filter((wait) => wait.isDue(nowMs)).slice(0, TOGETHER_MAX);
    let steps = 0;
    try {
      await Promise.allSettled(due.map((wait) => wait.announce()));
      if (due.length > 0) steps = await this.#findVictims(due);
    } catch {
      // A search that failed is repeated; the waits themselves go on.
    }
    for (const wait of due) wait.lookLater(steps * PAUSE_PER_STEP_MS);
    this.#isLooking = false;
    this.#lookLater();
  }

  /** @returns how many steps it took */
  async #findVictims(waits: readonly DeadlockWatch[]): Promise<number> {
    const entries = waits.map(({ entry }) => entry);
    const graph = await WaitGraph.read(this.#context, entries);
    for (const wait of waits) {
      const keys = graph.circleOf(wait.entry);
      const circle = keys && (await graph.entriesOf(keys));
      if (circle !== null && this.#waits.has(wait)) wait.giveUp(circle);
    }
    return graph.steps;
  }
}

function deadlockError(entry: QueueEntry, circle: readonly StandingEntry[]): ConclaveError {
  const cycle: WaitingLock[] = circle.map((waiting) => {
    const { name, key, kv } = waiting;
    return { name, key, ...ownerOf(entryFacts(kv) ?? {}), waitingOn: waiting.waitingOn() };
  });
  return new DeadlockError(entry.names.join(", "), cycle);
}
