/**
 * Searches for cycles of waiting tasks. After a while, a task that holds locks and waits for
 * another announces that wait in its held entries (`deadlock-announcements.ts`), and then follows
 * the announcements of others (`wait-graph.ts`). This file decides when, and what a cycle means.
 *
 * - A `certain` wait is known to block the holder. The youngest entry of a cycle of these is
 *   refused, so exactly one task gives up.
 * - A `possible` wait is any request inside the body of a lock. One that the body awaits through a
 *   queue or a stream looks the same as one that it does not await, and only the first blocks it,
 *   so a cycle of these causes only a warning.
 */
import { assert, type Timer } from "@conclave/base";
import type { ClientContext } from "../../etcd/context.ts";
import {
  entryFacts,
  ownerOf,
  type QueuedEntry,
} from "../../ownership/acquisition/queued-entries.ts";
import type { Hold } from "../../ownership/holds/hold.ts";
import type { Entry, Grant } from "../../ownership/mutex/mutex.ts";
import { queuePrefix } from "../../ownership/mutex/order.ts";
import { DeadlockError } from "../../support/errors/errors.ts";
import { warn } from "../../support/errors/warn.ts";
import { Backoff } from "../../support/runtime/retry.ts";
import { Announcements, type CertainWait, type PossibleWait } from "./deadlock-announcements.ts";
import { remedyBesidesReentry } from "./self-wait.ts";
import { awaitedHolds } from "./task-holds.ts";
import { WaitGraph } from "./wait-graph.ts";

/**
 * Waits that become due within this time share a search, because they are usually in the same
 * queues, ms.
 */
const TICK_MS = 250;
/** The delays before the searches for a certain wait, ms. Most waits end before the first. */
const FIRST_SEARCH_MS = 1_000;
const SEARCH_INTERVAL_MAX_MS = 15_000;
/**
 * The same for a possible wait. It is announced after half of this time, so that every wait of a
 * cycle is announced before the youngest searches.
 */
const POSSIBLE_INTERVAL_MS = 5_000;
/**
 * Delay before the next search for each step of the last one, ms. It bounds a client's request
 * rate, however long the chains are.
 */
const PAUSE_PER_STEP_MS = 60;
/** The most waits in one search. */
const BATCH_WAITS_MAX = 1_000;

interface Times {
  readonly announceAtMs: number;
  searchAtMs: number;
}

interface Certain extends CertainWait, Times {
  readonly backoff: Backoff;
  /** Rejects the request. */
  refuse(error: Error): void;
}

interface Possible extends PossibleWait, Times {}

type TrackedWait = Certain | Possible;

type State =
  | { readonly kind: "idle" }
  | { readonly kind: "scheduled"; readonly timer: Timer }
  | { readonly kind: "checking" };

const IDLE: State = { kind: "idle" };
const CHECKING: State = { kind: "checking" };

/** The waits of one client's tasks that hold locks. */
export class Deadlocks {
  readonly #context: ClientContext;
  readonly #announcements: Announcements;
  readonly #waits = new Set<TrackedWait>();
  /** The locks that a warning has named. */
  readonly #reported = new WeakSet<Hold>();
  #state = IDLE;

  constructor(context: ClientContext) {
    this.#context = context;
    this.#announcements = new Announcements(context);
  }

  /** Adds a possible wait for `names`. Dispose of the result when it has ended. */
  suspect(names: readonly string[], held: readonly Hold[]): Disposable | null {
    if (held.length === 0) return null;
    const searchAtMs = this.#context.runtime.clock.nowMs() + POSSIBLE_INTERVAL_MS;
    const announceAtMs = searchAtMs - POSSIBLE_INTERVAL_MS / 2;
    return this.#add({ kind: "possible", names, held, announceAtMs, searchAtMs });
  }

  /**
   * Settles as `waiting` does, unless the task holds other locks and is the victim of a deadlock.
   * The caller then discards the entry, which also ends `waiting`.
   * @param within the locks that the task is known to hold; if empty, they are looked for
   * @throws DeadlockError
   */
  async detect(entry: Entry, waiting: Promise<Grant>, within: readonly Hold[]): Promise<Grant> {
    const held = within.length > 0 ? within : await awaitedHolds(this.#context, waiting);
    // No search could come back to a wait that is announced in no entry.
    if (entry.keys.length === 1 && held.every(({ isTerm }) => isTerm)) return await waiting;
    const { clock, prng } = this.#context.runtime;
    const backoff = new Backoff(prng, FIRST_SEARCH_MS, SEARCH_INTERVAL_MAX_MS);
    const atMs = clock.nowMs() + backoff.nextDelayMs();
    const { promise: refused, reject: refuse } = Promise.withResolvers<never>();
    const times = { announceAtMs: atMs, searchAtMs: atMs };
    using _wait = this.#add({ kind: "certain", entry, held, backoff, refuse, ...times });
    return await Promise.race([waiting, refused]);
  }

  #add(wait: TrackedWait): Disposable {
    this.#waits.add(wait);
    this.#schedule();
    const remove = (): void => {
      if (this.#waits.delete(wait)) this.#schedule();
    };
    return { [Symbol.dispose]: remove };
  }

  get #hasWork(): boolean {
    if (this.#context.closed.aborted) return false;
    return this.#waits.size > 0 || !this.#announcements.isEmpty;
  }

  /** Runs the timer exactly while there is work, because it keeps the process alive. */
  #schedule(delayMs = TICK_MS): void {
    // A check calls this when it ends.
    if (this.#state.kind === "checking") return;
    if (!this.#hasWork) this.#setState(IDLE);
    else if (this.#state.kind === "idle") {
      const timer = this.#context.runtime.clock.setTimer(delayMs, () => void this.#check());
      this.#setState({ kind: "scheduled", timer });
    }
  }

  #setState(state: State): void {
    if (this.#state.kind === "scheduled") this.#state.timer.cancel();
    this.#state = state;
    this.#context.runtime.checkAfterStep?.(this);
  }

  assertInvariants(): void {
    assert(this.#state.kind !== "idle" || !this.#hasWork, "every wait is checked eventually");
  }

  /** An announcement or a search that fails is repeated later; the waits continue. */
  async #check(): Promise<void> {
    assert(this.#state.kind === "scheduled", "one check runs at a time");
    this.#setState(CHECKING);
    const nowMs = this.#context.runtime.clock.nowMs();
    const long = [...this.#waits].filter(({ announceAtMs }) => announceAtMs <= nowMs);
    const writes = await Promise.allSettled(this.#announcements.update(long));
    const due = long.filter(({ searchAtMs }) => searchAtMs <= nowMs).slice(0, BATCH_WAITS_MAX);
    const certain = due.filter((wait) => wait.kind === "certain");
    const possible = due.filter((wait) => wait.kind === "possible");
    const graphs = {
      certain: new WaitGraph(this.#context),
      possible: new WaitGraph(this.#context),
    };
    await Promise.allSettled([
      refuseVictims(graphs.certain, certain),
      this.#warnOfCycles(graphs.possible, possible),
    ]);
    for (const wait of due) this.#postponeSearch(wait, graphs[wait.kind].steps);
    this.#setState(IDLE);
    const hasFailed = writes.some(({ status }) => status === "rejected");
    this.#schedule(hasFailed ? FIRST_SEARCH_MS : TICK_MS);
  }

  #postponeSearch(wait: TrackedWait, steps: number): void {
    const intervalMs = wait.kind === "certain" ? wait.backoff.nextDelayMs() : POSSIBLE_INTERVAL_MS;
    const pauseMs = Math.max(intervalMs, steps * PAUSE_PER_STEP_MS);
    wait.searchAtMs = this.#context.runtime.clock.nowMs() + pauseMs;
  }

  async #warnOfCycles(graph: WaitGraph, due: readonly Possible[]): Promise<void> {
    const waits = due.filter(({ held }) => held.some((hold) => this.#mayReport(hold)));
    await graph.read(waits.flatMap(({ names }) => names).map(queuePrefix), Infinity);
    // A wait that has ended during the read was not part of a deadlock.
    for (const { names, held } of waits.filter((wait) => this.#waits.has(wait))) {
      for (const hold of held) this.#warnIfAwaited(hold, names, graph);
    }
  }

  #mayReport(hold: Hold): boolean {
    return !hold.isOver && !this.#reported.has(hold);
  }

  /** Warns if the holders of `names` are waiting for `hold`, directly or through others. */
  #warnIfAwaited(hold: Hold, names: readonly string[], graph: WaitGraph): void {
    if (!this.#mayReport(hold)) return;
    const queues = graph.chainTo(names, hold.keys);
    if (queues === null) return;
    this.#reported.add(hold);
    const chain = queues.map((name) => JSON.stringify(name)).join(", whose holder is waiting for ");
    const message =
      `possible deadlock: a request that was made under the lock ${JSON.stringify(hold.name)} is waiting for ${chain}. ` +
      "If the lock's callback awaits this request, neither can finish. Make the request outside the callback, or lock all names in one request";
    warn("CONCLAVE_DEADLOCK", message);
  }
}

/** Refuses each of these waits that is the youngest of a cycle. */
async function refuseVictims(graph: WaitGraph, waits: readonly Certain[]): Promise<void> {
  // None of these entries could be the victim of a cycle through a younger one.
  const youngest = Math.max(...waits.map(({ entry }) => entry.createRevision));
  const keys = waits.flatMap(({ entry }) => entry.keys);
  await graph.read(keys, youngest);
  for (const { entry, held, refuse } of waits) {
    const cycle = await graph.cycleOf(entry);
    if (cycle !== null) refuse(deadlockError(entry, held, cycle));
  }
}

function deadlockError(
  victim: Entry,
  held: readonly Hold[],
  cycle: readonly QueuedEntry[],
): DeadlockError {
  const waiters = cycle.map(({ name, key, kv, waitingOn }) => {
    return { name, key, ...ownerOf(entryFacts(kv) ?? {}), waitingOn: waitingOn() };
  });
  const own = held.find(({ names }) => names.includes(cycle[0]!.name));
  const remedy = own && remedyBesidesReentry(own.claim, victim.claim);
  return new DeadlockError(victim.names.join(", "), waiters, remedy);
}
